package manager_test

import (
	"context"
	"net/netip"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// natProvider is the provider for a network that translates each ClusterIP into a global IP. It stores nothing: the
// Service of a daemon is also its export.
type natProvider struct{ clients resolver.Clients }

func newNATProvider(_ v1alpha1.ManagerSettings, clients resolver.Clients) resolver.Provider {
	return natProvider{clients: clients}
}

// translated returns the global IP of a ClusterIP.
func translated(clusterIP netip.Addr) netip.Addr {
	bytes := clusterIP.As4()
	return netip.AddrFrom4([4]byte{243, 7, bytes[2], bytes[3]})
}

func (natProvider) Kinds() []kube.Kind { return nil }

func (natProvider) ExportKind() (schema.GroupVersionKind, bool) {
	return corev1.SchemeGroupVersion.WithKind("Service"), true
}

func (natProvider) Membership(context.Context) (resolver.Membership, error) {
	return resolver.Membership{GlobalCIDRs: []netip.Prefix{netip.MustParsePrefix("243.7.0.0/16")}}, nil
}

func (natProvider) Ensure(context.Context, types.NamespacedName) error { return nil }

func (natProvider) Release(context.Context, types.NamespacedName, resolver.Export) error { return nil }

func (p natProvider) Get(
	ctx context.Context, name types.NamespacedName, from resolver.Freshness,
) (resolver.Export, error) {
	service := &corev1.Service{}
	if err := p.reader(from).Get(ctx, name, service); err != nil {
		return resolver.Export{}, client.IgnoreNotFound(err)
	}
	return exportOf(service), nil
}

func (p natProvider) List(
	ctx context.Context, selected resolver.Selection, from resolver.Freshness,
) (map[types.NamespacedName]resolver.Export, error) {
	services := &corev1.ServiceList{}
	if err := p.reader(from).List(ctx, services, client.InNamespace(selected.Namespace)); err != nil {
		return nil, err
	}
	exports := map[types.NamespacedName]resolver.Export{}
	for _, service := range services.Items {
		exports[client.ObjectKeyFromObject(&service)] = exportOf(&service)
	}
	return exports, nil
}

func (natProvider) Lookup(_ context.Context, req resolver.Request) (resolver.Answer, error) {
	if len(req.ClusterIPs) == 0 {
		return resolver.Answer{}, reason.Errorf(reason.AddressUnknown, "Service %s has no ClusterIP", req.Name)
	}
	return resolver.Answer{IP: translated(req.ClusterIPs[0]), Source: "NAT"}, nil
}

func (p natProvider) reader(from resolver.Freshness) client.Reader {
	if from == resolver.Live {
		return p.clients.Live
	}
	return p.clients.Cached
}

func exportOf(service *corev1.Service) resolver.Export {
	return resolver.Export{
		Export:          inventory.Export{Kind: "Service", Exists: true, Managed: true, Valid: metav1.ConditionTrue},
		UID:             service.UID,
		ResourceVersion: service.ResourceVersion,
	}
}
