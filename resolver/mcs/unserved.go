package mcs

import (
	"cmp"
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

// Unserved implements resolver.Inspector. Globalnet doesn't watch its own objects, so it doesn't repair them while it
// runs, and the ServiceExport stays Valid without them (measured with Submariner 0.19).
func (p *Provider) Unserved(
	ctx context.Context, cluster inventory.Cluster, daemons []inventory.Daemon,
) (map[string]reason.Reason, error) {
	objects, err := p.readServingObjects(ctx, cluster.Namespace)
	if err != nil {
		return nil, err
	}
	faults := map[string]reason.Reason{}
	for _, d := range daemons {
		if fault := objects.fault(d); fault != nil {
			faults[d.Daemon.Name()] = *fault
		}
	}
	return faults, nil
}

// servingObjects are the objects that forward the global IPs of one namespace, keyed by their names.
type servingObjects struct {
	exported, internal map[string]*corev1.Service
	ingressIPs         map[string]*unstructured.Unstructured
	// hasGlobalnet is false with another MCS implementation, which has neither of Globalnet's objects.
	hasGlobalnet bool
	// usesExternalIPs is false if no internal Service has an external IP, because Globalnet routes without them.
	usesExternalIPs bool
}

// readServingObjects reads the GlobalIngressIPs before the internal Services. Globalnet writes them in the opposite
// order, so a new allocation never seems to lack its Service.
func (p *Provider) readServingObjects(ctx context.Context, namespace string) (servingObjects, error) {
	in := client.InNamespace(namespace)
	exported := &corev1.ServiceList{}
	if err := p.cached.Objects.List(ctx, exported, in, client.UnsafeDisableDeepCopy); err != nil {
		return servingObjects{}, kube.Failed(err, "list the Services of daemons")
	}
	o := servingObjects{exported: services.ByName(exported.Items), ingressIPs: map[string]*unstructured.Unstructured{}}
	ingressIPs, err := p.cached.List(ctx, ingressIPKind.GroupKind, in)
	if err != nil {
		return servingObjects{}, err
	}
	for i := range ingressIPs {
		o.ingressIPs[ingressIPs[i].GetName()] = &ingressIPs[i]
	}
	if len(ingressIPs) == 0 {
		isConfigured, err := p.isGlobalnetConfigured(ctx)
		if err != nil {
			return servingObjects{}, err
		}
		if !isConfigured {
			return o, nil
		}
	}
	o.hasGlobalnet = true
	internal := &corev1.ServiceList{}
	err = p.internal.List(ctx, internal, in, client.HasLabels{exportedServiceLabel}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return servingObjects{}, kube.Failed(err, "list the internal Services of Globalnet")
	}
	o.internal = services.ByName(internal.Items)
	o.usesExternalIPs = slices.ContainsFunc(internal.Items, hasExternalIP)
	return o, nil
}

// isGlobalnetConfigured returns whether Globalnet's CRD is installed, and Submariner gives this cluster a global range.
func (p *Provider) isGlobalnetConfigured(ctx context.Context) (bool, error) {
	if _, isInstalled := p.cached.Installed.InstalledAs(ingressIPKind.GroupKind); !isInstalled {
		return false, nil
	}
	clusters, err := p.submarinerClusters(ctx)
	return slices.ContainsFunc(clusters, func(c submarinerCluster) bool {
		return !c.isSynced && len(c.ranges) > 0
	}), err
}

// fault returns the first object that is missing or wrong for a daemon, or nil. Each object is derived from the ones
// before it, so this is the one to repair first.
func (o servingObjects) fault(d inventory.Daemon) *reason.Reason {
	if service := o.exported[d.Daemon.Name()]; service != nil {
		if !selectsDaemon(service, d.Daemon) {
			return reason.Errorf(reason.ServiceUnexpected, "Service %s has the wrong selector", d.Daemon.Key())
		}
		if d.Daemon.Type == rook.Mon && !forwardsMsgr2(service) {
			return reason.Errorf(reason.ServiceUnexpected, "Service %s doesn't forward port %d to the mon",
				d.Daemon.Key(), rook.MonPortV2)
		}
	}
	if !o.hasGlobalnet {
		return nil
	}
	name := "GlobalIngressIP " + d.Daemon.Key().String()
	ingressIP := o.ingressIPs[d.Daemon.Name()]
	if ingressIP == nil {
		return reason.Errorf(reason.AllocationLost, "%s is missing", name)
	}
	address, err := allocatedAddress(ingressIP, name)
	if err != nil {
		// The leader reports the same state once it has looked the address up again.
		return reason.OfSource(err)
	}
	if address != d.Address {
		return reason.Errorf(reason.AllocationLost, "%s has %s instead of %s", name, address, d.Address)
	}
	return o.internalFault(d)
}

func (o servingObjects) internalFault(d inventory.Daemon) *reason.Reason {
	internalName := internalServiceName(d.Daemon.Name())
	name := "Service " + d.Daemon.Namespace + "/" + internalName
	internal := o.internal[internalName]
	switch {
	case internal == nil:
		return reason.Errorf(reason.InternalServiceBroken, "%s is missing", name)
	case internal.DeletionTimestamp != nil:
		return reason.Errorf(reason.InternalServiceDeleted, "%s is waiting for its finalizer", name)
	case o.usesExternalIPs && !slices.Equal(internal.Spec.ExternalIPs, []string{d.Address.String()}):
		return reason.Errorf(reason.InternalServiceBroken, "%s needs the external IP %s, but has %s",
			name, d.Address, cmp.Or(strings.Join(internal.Spec.ExternalIPs, ", "), "none"))
	}
	if exported := o.exported[d.Daemon.Name()]; exported != nil {
		if difference := services.Difference(internal, exported); difference != "" {
			return reason.Errorf(reason.InternalServiceBroken, "%s %s", name, difference)
		}
	}
	return nil
}

// selectsDaemon returns whether a Service selects a daemon by its type and ID. It allows other labels, because those in
// Rook's own Services depend on the release of Rook.
func selectsDaemon(service *corev1.Service, d rook.Daemon) bool {
	idLabel := cmp.Or(d.Type.IDLabel(), string(d.Type))
	return service.Spec.Selector[rook.AppLabel] == d.Type.App() && service.Spec.Selector[idLabel] == d.ID
}

// forwardsMsgr2 returns whether a mon's Service forwards the port that Rook gives every mon (rook v1.20
// pkg/operator/ceph/cluster/mon/service.go). A named target port counts as correct, because only the pod resolves it.
func forwardsMsgr2(service *corev1.Service) bool {
	return slices.ContainsFunc(service.Spec.Ports, func(port corev1.ServicePort) bool {
		reachesMon := port.TargetPort.IntVal == rook.MonPortV2 || port.TargetPort.StrVal != ""
		return port.Port == rook.MonPortV2 && reachesMon
	})
}
