package loadbalancer

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// maxServed limits the served Services that are known of a namespace that is not enabled, and all that a command reads.
const maxServed = 2_000

// ServedOptions limits a cache to the Services of all namespaces whose status has an address in the ranges. No user can
// fill it, because each entry needs an answer of a load balancer.
func ServedOptions(ranges []netip.Prefix, scope *kube.Scope) cache.Options {
	isInside := func(address netip.Addr) bool {
		_, isInside := resolver.Within(ranges, address)
		return isInside
	}
	policy := kube.Policy{
		Subject: func(object metav1.Object) (string, bool) {
			service, _ := object.(*corev1.Service)
			return service.Namespace, slices.ContainsFunc(inventory.ServedAddresses(service), isInside)
		},
		Stub:     func(object client.Object) client.Object { return object },
		MaxStubs: maxServed,
	}
	return cache.Options{
		ReaderFailOnMissingInformer: true,
		NewInformer:                 scope.NewInformer(func(runtime.Object) kube.Policy { return policy }),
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

// addServed adds the addresses of other Services. The load balancer of the cluster serves any user, so such a Service
// only takes its own address. A routed one shows that an admin gave its namespace the range, also if that is disabled.
func (p *Provider) addServed(ctx context.Context, n *networks) (err error) {
	list := &corev1.ServiceList{}
	if p.clients.Served != nil {
		err = p.clients.Served.List(ctx, list, client.UnsafeDisableDeepCopy)
	} else {
		err = p.clients.Live.List(ctx, list, client.MatchingLabels{rook.AppLabel: inventory.ExportApp},
			client.Limit(maxServed))
	}
	if err != nil {
		return fmt.Errorf("list the LoadBalancer Services of other namespaces: %w", err)
	}
	// The order of a cache changes, and the message of a problem must not.
	slices.SortFunc(list.Items, func(a, b corev1.Service) int {
		return cmp.Or(strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.Name, b.Name))
	})
	n.held = map[netip.Addr]string{}
	for i := range list.Items {
		service := &list.Items[i]
		_, isExport := inventory.DaemonOfBalancer(service, inventory.ExportApp)
		if isExport && service.Namespace == p.namespace {
			continue
		}
		for _, address := range inventory.ServedAddresses(service) {
			owner := "Service " + service.Name + " of namespace " + service.Namespace
			n.held[address] = owner
			if isExport && inventory.IsRouted(service) {
				n.routed = append(n.routed, network{single(address), owner})
			}
		}
	}
	return nil
}
