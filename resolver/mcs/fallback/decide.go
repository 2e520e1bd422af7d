// Package fallback keeps daemons reachable in their own cluster while the MCS implementation does not serve the global
// IPs that they advertise. The leader then serves such an address itself, with a LoadBalancer Service whose status it
// writes. Peers may still not get through, so the fault stays reported.
package fallback

import (
	"maps"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/services"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// Input is the input of Decide.
type Input struct {
	inventory.Snapshot
	// Ranges are those in which the leader may serve addresses.
	Ranges []netip.Prefix
	// Services are those of all namespaces that have an address in the ranges, as Trim returns them.
	Services []corev1.Service
	// Allocations has the namespaces for which Globalnet has allocated each address.
	Allocations map[netip.Addr][]string
	// Unreachable are the mons that answer at their ClusterIPs, but not at their global IPs.
	Unreachable []rook.Daemon
}

// Step has the writes for the fallback Service of one daemon. The first failure ends it.
type Step struct {
	Daemon rook.Daemon
	Remove *corev1.Service
	// Rival is the Service with another backend because of which Remove is deleted, or nil.
	Rival  *corev1.Service
	Repair *services.Repair
	Apply  *corev1.Service
	// IsNew is true if Apply does not exist yet.
	IsNew bool
	// Serve is the Service whose status has to be written.
	Serve *corev1.Service
}

// Decide returns the steps for a namespace.
func Decide(in Input) []Step {
	d := decider{Input: in, at: map[netip.Addr][]*corev1.Service{}}
	for i := range in.Services {
		for _, address := range addressesOf(&in.Services[i]) {
			d.at[address] = append(d.at[address], &in.Services[i])
		}
	}
	if !in.Enabled {
		return d.removeRivalled()
	}
	d.isProbeFailing = d.hasUnreachableMon()
	daemons := map[string]inventory.Daemon{}
	for i := range in.Fallbacks {
		// The daemon can be gone.
		if daemon, isFallback := inventory.DaemonOfBalancer(&in.Fallbacks[i], inventory.FallbackApp); isFallback {
			daemons[daemon.Name()] = inventory.Daemon{
				Observed: inventory.Observed{Daemon: daemon}, Fallback: &in.Fallbacks[i],
			}
		}
	}
	for _, daemon := range in.Daemons {
		daemons[daemon.Daemon.Name()] = daemon
	}
	names := slices.Sorted(maps.Keys(daemons))
	// If two daemons advertise one address, the one that the sources named last comes first.
	slices.SortStableFunc(names, func(a, b string) int { return rank(daemons[a]) - rank(daemons[b]) })
	var steps []Step
	for _, name := range names {
		if s := d.step(daemons[name]); s != (Step{}) {
			s.Daemon = daemons[name].Daemon
			steps = append(steps, s)
		}
	}
	return steps
}

func rank(d inventory.Daemon) int {
	if advertised(d) == d.Export.GlobalIP {
		return 0
	}
	return 1
}

type decider struct {
	Input
	// at has the Services that have each address, with those that earlier steps create.
	at map[netip.Addr][]*corev1.Service
	// isProbeFailing is true if the network does not serve addresses that the objects say it does.
	isProbeFailing bool
}

// advertised returns the address at which clients look for the daemon, or none.
func advertised(d inventory.Daemon) netip.Addr {
	if d.Move != nil {
		// The mon starts there if the move fails.
		return d.Move.Origin()
	}
	if d.Address.IsValid() {
		return d.Address
	}
	// A mon is stopped for maintenance, or has lost its Deployment.
	return d.Listed
}

// hasUnreachableMon returns whether a mon does not answer although a Service leads to it, as with a kube-proxy that
// ignores external IPs. Then the same is true for all daemons. The fallback Services hide this from the probe, so their
// cause keeps it until an admin removes that.
func (d *decider) hasUnreachableMon() bool {
	for _, mon := range d.Daemons {
		if mon.Daemon.Type != rook.Mon {
			continue
		}
		if mon.FallbackCause() == v1alpha1.CauseMonsUnreachable {
			return true
		}
		if !slices.Contains(d.Unreachable, mon.Daemon) {
			continue
		}
		if isServed, rival := d.compare(d.wanted(mon, "")); isServed && rival == nil {
			return true
		}
	}
	return false
}

func (d *decider) wanted(daemon inventory.Daemon, cause string) *corev1.Service {
	b := services.Balancer{App: inventory.FallbackApp, Address: advertised(daemon), Class: v1alpha1.RoutedClass}
	if cause != "" {
		b.Annotations = map[string]string{v1alpha1.CauseAnnotation: cause}
	}
	wanted := services.NewBalancer(daemon.Daemon, d.ClusterOrSettings(), b)
	if daemon.Fallback != nil {
		services.KeepPorts(wanted, daemon.Fallback)
	}
	return wanted
}

// compare returns whether another Service leads from the address of a fallback Service to the same pods, and one that
// leads from the same address and port to other pods.
func (d *decider) compare(own *corev1.Service) (isServed bool, rival *corev1.Service) {
	for _, other := range d.at[inventory.RequestedAddress(own)] {
		isSameNamespace := other.Namespace == own.Namespace
		switch {
		case isSameNamespace && other.Name == own.Name:
		case isSameNamespace && maps.Equal(other.Spec.Selector, own.Spec.Selector):
			// A Service that is being deleted gets no new endpoints.
			isServed = isServed || other.DeletionTimestamp == nil
		case sharePort(own, other) && d.isConfirmed(other, inventory.RequestedAddress(own)):
			rival = other
		}
	}
	return isServed, rival
}

// isConfirmed returns whether a load balancer or Globalnet has given the address to a Service. Any user can write it
// into the external IPs.
func (d *decider) isConfirmed(service *corev1.Service, address netip.Addr) bool {
	return inventory.Serves(service, address) || slices.Contains(d.Allocations[address], service.Namespace)
}

func sharePort(a, b *corev1.Service) bool {
	return slices.ContainsFunc(a.Spec.Ports, func(port corev1.ServicePort) bool {
		return slices.ContainsFunc(b.Spec.Ports, func(other corev1.ServicePort) bool {
			return other.Port == port.Port && other.Protocol == port.Protocol
		})
	})
}

func (d *decider) step(daemon inventory.Daemon) Step {
	existing, address := daemon.Fallback, advertised(daemon)
	if existing != nil {
		if existing.DeletionTimestamp != nil || !v1alpha1.IsManaged(existing.Labels) {
			return Step{}
		}
		hasAddress := inventory.RequestedAddress(existing) == address || inventory.Serves(existing, address)
		if !hasAddress || !inventory.IsRouted(existing) {
			return d.remove(existing, nil)
		}
	}
	if _, isInside := resolver.Within(d.Ranges, address); !isInside {
		return Step{}
	}
	isServed, rival := d.compare(d.wanted(daemon, ""))
	// +guard=fallback-has-no-rival
	if rival != nil {
		return d.remove(existing, rival)
	}
	cause := ""
	switch {
	case d.isProbeFailing:
		cause = v1alpha1.CauseMonsUnreachable
	case !isServed:
		cause = v1alpha1.CauseNotServed
	}
	if !d.mayWrite(daemon) {
		return Step{}
	}
	wanted := d.wanted(daemon, cause)
	// Any user of the namespace can create a Service, so only its status shows that the leader has accepted it.
	isAccepted := existing != nil && inventory.Serves(existing, address)
	// +guard=fallback-is-confirmed
	if !isAccepted && !daemon.Export.HasConfirmed(address) {
		return Step{}
	}
	if existing == nil {
		if cause == "" {
			return Step{}
		}
		d.at[address] = append(d.at[address], asServed(wanted))
		return Step{Apply: wanted, IsNew: true, Serve: wanted}
	}
	if repair := services.PlanRepair(existing, wanted); repair != nil {
		return Step{Repair: repair}
	}
	var s Step
	if services.NeedsUpdate(existing, wanted, d.ClusterOrSettings().Settings) {
		s.Apply = wanted
	}
	if inventory.BalancerProblem(existing) != nil {
		s.Serve = existing
	}
	return s
}

// mayWrite returns whether the daemon may have a fallback Service. It may also have one after the CRDs of the MCS
// implementation or the CephCluster were deleted, because it still runs.
func (d *decider) mayWrite(daemon inventory.Daemon) bool {
	if !d.ClusterOrSettings().GivesGlobalIPs(daemon.Daemon.Type) && !daemon.Daemon.Type.IsMonOrOSD() {
		return false
	}
	return d.Cluster == nil || !d.Cluster.Provider.ChoosesAddresses && d.Cluster.Unsupported().Code == ""
}

// remove returns the step that deletes a Service, which can be nil.
func (d *decider) remove(service, rival *corev1.Service) Step {
	if service == nil {
		return Step{}
	}
	address := inventory.RequestedAddress(service)
	d.at[address] = slices.DeleteFunc(slices.Clone(d.at[address]), func(other *corev1.Service) bool {
		return other.Namespace == service.Namespace && other.Name == service.Name
	})
	return Step{Remove: service, Rival: rival}
}

// removeRivalled returns the steps for a namespace that is not enabled. Its daemons are unknown, so a fallback Service
// stays until it would take the traffic of another Service.
func (d *decider) removeRivalled() []Step {
	var steps []Step
	for i := range d.Services {
		service := &d.Services[i]
		daemon, _ := inventory.DaemonOfBalancer(service, inventory.FallbackApp)
		if !isServedFallback(service) || service.Namespace != d.Namespace || !v1alpha1.IsManaged(service.Labels) {
			continue
		}
		if _, rival := d.compare(service); rival != nil {
			s := d.remove(service, rival)
			s.Daemon = daemon
			steps = append(steps, s)
		}
	}
	return steps
}
