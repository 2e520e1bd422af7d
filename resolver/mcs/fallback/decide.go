// Package fallback keeps daemons reachable inside their own cluster when the MCS implementation stops serving the
// global IPs that they advertise. It doesn't try to get those addresses back, which package mcs does.
//
// The leader serves such an address itself: it creates a LoadBalancer Service and writes the address into its status,
// which makes kube-proxy route it. Peers may still be unable to connect, so the fault continues to be reported.
package fallback

import (
	"maps"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// Input is everything that Decide needs to know about a namespace.
type Input struct {
	inventory.Snapshot
	// Ranges are the ranges in which the leader may serve addresses.
	Ranges []netip.Prefix
	// Services are the Services, in any namespace, that have an address in Ranges. They have been reduced by Trim.
	Services []corev1.Service
	// Allocations maps each address that Globalnet has allocated to the namespaces that it is allocated in.
	Allocations map[netip.Addr][]string
	// Unreachable lists the mons that answer at their ClusterIPs but not at their global IPs.
	Unreachable []rook.Daemon
	// IsWithoutGlobalnet is true if Globalnet doesn't run here, and isn't known to have run. Another implementation
	// needn't route an address through a Service, so a missing one isn't a fault.
	IsWithoutGlobalnet bool
}

// Step lists the writes to make for one daemon's fallback Service. They stop at the first failure.
type Step struct {
	Daemon rook.Daemon
	Remove *corev1.Service
	// Rival is set if Remove is deleted because another Service routes the same address and port to other pods. It is
	// that other Service.
	Rival  *corev1.Service
	Repair *services.Repair
	Apply  *corev1.Service
	// IsNew is true if Apply doesn't exist yet.
	IsNew bool
	// Serve is the Service whose status needs the address written into it.
	Serve *corev1.Service
}

// Decide returns the steps for a namespace, one for each daemon whose fallback Service has to change.
func Decide(in Input) []Step {
	d := decider{Input: in, at: map[netip.Addr][]*corev1.Service{}}
	for i := range in.Services {
		for _, address := range addressesOf(&in.Services[i]) {
			d.at[address] = append(d.at[address], &in.Services[i])
		}
	}
	if !in.Enabled {
		return d.removeConflicting()
	}
	d.isProbeFailing = d.hasUnreachableMon()
	daemons := map[string]inventory.Daemon{}
	for i := range in.Fallbacks {
		// Include existing fallback Services, because their daemons may be gone.
		if daemon, isFallback := inventory.DaemonOfBalancer(&in.Fallbacks[i], inventory.FallbackApp); isFallback {
			daemons[daemon.Name()] = inventory.Daemon{
				Daemon: daemon, Fallback: &in.Fallbacks[i],
			}
		}
	}
	for _, daemon := range in.Daemons {
		daemons[daemon.Daemon.Name()] = daemon
	}
	names := slices.Sorted(maps.Keys(daemons))
	// If two daemons advertise the same address, prefer the one whose recorded global IP it is.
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
	// at maps each address to the Services that have it, including those that earlier steps will create.
	at map[netip.Addr][]*corev1.Service
	// isProbeFailing is true if the network doesn't route the global IPs although all objects look correct.
	isProbeFailing bool
}

// advertised returns the address at which clients expect the daemon, or the zero value if there is none.
func advertised(d inventory.Daemon) netip.Addr {
	if d.Move != nil {
		// Keep serving the old address, because the mon returns to it if the move fails.
		return d.Move.Origin()
	}
	if d.Address.IsValid() {
		return d.Address
	}
	// The mon is stopped for maintenance or has lost its Deployment, so use its entry in the mon endpoints.
	return d.Listed
}

// hasUnreachableMon returns whether a mon doesn't answer even though a Service routes to it, as happens when kube-proxy
// ignores external IPs. Such a fault affects every daemon.
//
// Once the fallback Services exist, the mons answer again and the probe can no longer see the fault. So it is
// remembered in the cause annotation of these Services until an admin removes that.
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

// wanted returns the fallback Service that the daemon would need, annotated with the cause unless that is empty.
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

// compare looks at the other Services that have the address of a fallback Service. isServed is true if one of them
// routes to the same pods. rival is one that routes the same port to different pods, or nil.
func (d *decider) compare(own *corev1.Service) (isServed bool, rival *corev1.Service) {
	for _, other := range d.at[inventory.RequestedAddress(own)] {
		isSameNamespace := other.Namespace == own.Namespace
		switch {
		case isSameNamespace && other.Name == own.Name:
		case isSameNamespace && maps.Equal(other.Spec.Selector, own.Spec.Selector):
			// A Service that is being deleted doesn't count, because its endpoints are no longer updated.
			isServed = isServed || other.DeletionTimestamp == nil
		case sharePort(own, other) && d.isConfirmed(other, inventory.RequestedAddress(own)):
			rival = other
		}
	}
	return isServed, rival
}

// isConfirmed returns whether a load balancer or Globalnet has assigned the address to a Service. The Service's spec
// doesn't prove that, because any user can put an address into spec.externalIPs.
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

// step decides on one daemon's fallback Service. The first rule that applies wins:
//
//  1. A Service that isn't ours or is being deleted is left alone.
//  2. A Service is deleted if the daemon no longer advertises its address, or if it isn't of our load balancer class.
//  3. Nothing is done for an address outside the allowed ranges.
//  4. The Service is deleted if another one routes the same address and port to other pods.
//  5. Nothing is written if the daemon may not have a fallback Service, or if the address was never confirmed as its
//     global IP. An address that now belongs to a peer isn't served either, unless it already is, because the local
//     clients would lose the daemon.
//  6. A missing Service is created if nothing else serves the address, or if the mons are unreachable. That only
//     happens in a cluster that has or had Globalnet.
//  7. An existing Service is repaired and kept up to date. It stays even when Globalnet serves the address again.
func (d *decider) step(daemon inventory.Daemon) Step {
	existing := daemon.Fallback
	address := advertised(daemon)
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
	case d.IsWithoutGlobalnet && existing == nil:
		return Step{}
	case d.IsWithoutGlobalnet && daemon.Export.MayServe(address):
	case d.isProbeFailing:
		cause = v1alpha1.CauseMonsUnreachable
	case !isServed:
		cause = v1alpha1.CauseNotServed
	}
	if !d.mayWrite(daemon) {
		return Step{}
	}
	wanted := d.wanted(daemon, cause)
	// Any user of the namespace can create a Service, so only its status proves that the leader has accepted it.
	isAccepted := existing != nil && inventory.Serves(existing, address)
	// +guard=fallback-is-confirmed
	if !isAccepted && !daemon.Export.HasConfirmed(address) {
		return Step{}
	}
	if _, isOfPeer := resolver.Within(d.PeerRanges, address); isOfPeer && !isAccepted {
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

// mayWrite returns whether the daemon is allowed a fallback Service. It still is after the CephCluster or the CRDs of
// the MCS implementation have been deleted, because the daemon keeps running.
func (d *decider) mayWrite(daemon inventory.Daemon) bool {
	if !d.ClusterOrSettings().GivesGlobalIPs(daemon.Daemon.Type) && !daemon.Daemon.Type.IsMonOrOSD() {
		return false
	}
	if d.Cluster == nil {
		return true
	}
	return !d.Cluster.Provider.ChoosesAddresses && d.Cluster.Unsupported().Code == ""
}

// remove returns the step that deletes a Service, or an empty step if service is nil.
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

// removeConflicting returns the steps for a namespace that isn't enabled. We don't know its daemons, so a fallback
// Service is only removed if it would take traffic away from another Service.
func (d *decider) removeConflicting() []Step {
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
