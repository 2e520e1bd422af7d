package mcsstandin

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// announcement is the template data for the objects that describe the members of the clusterset.
type announcement struct {
	Version string
	Own     Peer
	Peers   []Peer
	Egress  []netip.Addr
	Gateway netip.Addr
	Now     metav1.Time
}

// Members returns this cluster and its peers.
func (a announcement) Members() []Peer { return append([]Peer{a.Own}, a.Peers...) }

func (s *Standin) announce(ctx context.Context) error {
	namespaces := []string{OperatorNamespace}
	if s.options.Broker {
		namespaces = append(namespaces, BrokerNamespace)
	}
	for _, name := range namespaces {
		namespace := &corev1.Namespace{Name: name}
		if err := s.client.Create(ctx, namespace); client.IgnoreAlreadyExists(err) != nil {
			return fmt.Errorf("create Namespace %s: %w", name, err)
		}
	}
	a := announcement{
		Version: s.options.Release.terms().version, Own: Peer{ClusterID: s.options.ClusterID},
		Peers: slices.Clone(s.options.Peers), Now: metav1.Now(),
	}
	if s.options.NoGlobalnet {
		for i := range a.Peers {
			a.Peers[i].GlobalCIDR = netip.Prefix{}
		}
	} else {
		a.Own.GlobalCIDR, a.Egress, a.Gateway = s.options.GlobalCIDR, s.egress, s.gateway
	}
	for _, o := range render("Announcement", a) {
		// Globalnet does not update the other objects, even if it is disabled later.
		changes := o.GetKind() == SubmarinerKind.Kind || o.GetKind() == ClusterKind.Kind
		if !changes && s.client.Get(ctx, client.ObjectKeyFromObject(o), o.DeepCopy()) == nil {
			continue
		}
		if err := s.put(ctx, o); err != nil {
			return fmt.Errorf("write the members of the clusterset: %w", err)
		}
	}
	return s.holdLeases(ctx)
}

// holdLeases creates the Leases of the gateway and of Globalnet. They outlast any test, so nothing has to renew them.
func (s *Standin) holdLeases(ctx context.Context) error {
	for _, name := range []string{"submariner-gateway-lock", "submariner-globalnet-lock"} {
		lease := &coordinationv1.Lease{
			Namespace: OperatorNamespace, Name: name,
			Spec: coordinationv1.LeaseSpec{
				HolderIdentity: new("gateway"), RenewTime: new(metav1.NowMicro()),
				LeaseDurationSeconds: new(int32(24 * 3600)),
			},
		}
		if err := s.client.Create(ctx, lease); client.IgnoreAlreadyExists(err) != nil {
			return fmt.Errorf("create Lease %s: %w", name, err)
		}
	}
	return nil
}

// adoptAllocations reads the addresses of earlier allocations.
func (s *Standin) adoptAllocations(ctx context.Context) error {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(GlobalIngressIPKind)
	if err := s.client.List(ctx, list); err != nil && !meta.IsNoMatchError(err) {
		return fmt.Errorf("list the GlobalIngressIPs: %w", err)
	}
	for i := range list.Items {
		o := &list.Items[i]
		text, _, _ := unstructured.NestedString(o.Object, "status", "allocatedIP")
		// Also adopt those without an address, so that they are deleted with their exports.
		r := &record{allocation: conditionsOf(o)}
		if address, err := netip.ParseAddr(text); err == nil && s.pool.Reserve(address) == nil {
			r.own = address
		}
		s.records[client.ObjectKeyFromObject(o)] = r
	}
	return nil
}
