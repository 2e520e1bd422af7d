package iprange

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/fields"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// maxServed limits how many LoadBalancer Services the kubectl plugin reads.
const maxServed = 2_000

// ServedOptions returns the options for a cache of the LoadBalancer Services in all namespaces.
func ServedOptions() cache.Options {
	return cache.Options{
		ReaderFailOnMissingInformer: true,
		NewInformer:                 kube.NewInformer,
		ByObject: map[client.Object]cache.ByObject{&corev1.Service{}: {
			Field:     fields.OneTermEqualSelector("spec.type", string(corev1.ServiceTypeLoadBalancer)),
			Transform: trimServed,
		}},
	}
}

func trimServed(object any) (any, error) {
	service, isService := object.(*corev1.Service)
	if !isService {
		return object, nil
	}
	trimmed := inventory.TrimService(service)
	trimmed.Labels = map[string]string{rook.AppLabel: trimmed.Labels[rook.AppLabel]}
	trimmed.OwnerReferences = nil
	trimmed.Spec = corev1.ServiceSpec{Type: trimmed.Spec.Type, LoadBalancerClass: trimmed.Spec.LoadBalancerClass}
	return trimmed, nil
}

// addServed adds the addresses of other LoadBalancer Services. Any user can get an address from the cluster's load
// balancer, so such a Service only blocks its own address. A Service in routed mode blocks any range that overlaps with
// it, because it proves that an admin gave that range to its namespace, even if the namespace is now disabled.
func (p *Provider) addServed(ctx context.Context, n *networks) (err error) {
	list := &corev1.ServiceList{}
	if p.clients.Served != nil {
		err = p.clients.Served.List(ctx, list, client.UnsafeDisableDeepCopy)
	} else {
		err = p.clients.Live.List(ctx, list, client.MatchingLabels{rook.AppLabel: inventory.ExportApp},
			client.Limit(maxServed))
	}
	if err != nil {
		return kube.Failed(err, "list the LoadBalancer Services of other namespaces")
	}
	// A cache returns objects in varying order. Sort them, so that the message of a problem stays the same.
	slices.SortFunc(list.Items, func(a, b corev1.Service) int {
		return cmp.Or(strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.Name, b.Name))
	})
	n.heldBy = map[netip.Addr]string{}
	for i := range list.Items {
		service := &list.Items[i]
		_, isExport := inventory.DaemonOfBalancer(service, inventory.ExportApp)
		if isExport && service.Namespace == p.namespace {
			continue
		}
		for _, address := range inventory.ServedAddresses(service) {
			owner := "Service " + service.Name + " of namespace " + service.Namespace
			n.heldBy[address] = owner
			if isExport && inventory.IsRouted(service) {
				n.routed = append(n.routed, network{single(address), owner})
			}
		}
	}
	return nil
}
