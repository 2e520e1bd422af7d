package resolver

import (
	"context"
	"net/netip"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

// SourceGlobalIngressIP is the name of the source with the allocations of Globalnet.
const SourceGlobalIngressIP = "GlobalIngressIP"

// ingressIPKind is the kind that Globalnet creates for each ServiceExport, with the name of its Service (submariner 0.19
// pkg/globalnet/controllers).
var ingressIPKind = kube.Kind{
	GroupKind: schema.GroupKind{Group: submarinerGroup, Kind: "GlobalIngressIP"},
	Plural:    "globalingressips",
	Versions:  []string{"v1"},
	Keep:      keepIngressIP,
	About: func(o metav1.Object) types.NamespacedName {
		return types.NamespacedName{Namespace: o.GetNamespace(), Name: o.GetName()}
	},
	Indexes: map[string]client.IndexerFunc{allocatedIndex: func(o client.Object) []string {
		if object, ok := o.(*unstructured.Unstructured); ok {
			if ip, err := allocatedAddress(object, ""); err == nil {
				return []string{ip.String()}
			}
		}
		return nil
	}},
}

// keepIngressIP keeps the fields that globalIngressIP reads. It only keeps conditions that report a problem, because there is one
// object for each daemon.
func keepIngressIP(object *unstructured.Unstructured) *unstructured.Unstructured {
	kept := kube.KeepIdentity(object)
	kube.CopyField(kept, object, allocatedIP...)
	if text(object, serviceRefName) != object.GetName() {
		kube.CopyField(kept, object, serviceRefName...)
	}
	if c := kube.Latest(kube.Conditions(object), allocated); c != nil && c.Status == metav1.ConditionFalse {
		kube.CopyField(kept, object, "status", "conditions")
	}
	return kept
}

var (
	serviceRefName = []string{"spec", "serviceRef", "name"}
	allocatedIP    = []string{"status", "allocatedIP"}
)

const (
	allocated      = "Allocated"
	allocatedIndex = "allocated-ip"
	maxMessage     = 1 << 10
)

// globalIngressIP is the best source, because Globalnet itself writes it. If it reports that no address is allocated, the other sources
// are ignored, because they can have an old address.
func (*Resolver) globalIngressIP(ctx context.Context, from kube.Reader, r Request, _ Membership) (netip.Addr, error) {
	key := types.NamespacedName{Namespace: r.Namespace, Name: r.Name}
	object, owner, err := read(ctx, from, ingressIPKind, key)
	if err != nil {
		return netip.Addr{}, err
	}
	if service := text(object, serviceRefName); service != "" && service != r.Name {
		return netip.Addr{}, reason.Errorf(reason.NoAnswer, "%s is of Service %s", owner, service)
	}
	return allocatedAddress(object, owner)
}

// allocatedAddress returns the address of a GlobalIngressIP, or why it has none. owner is its name for messages.
func allocatedAddress(object *unstructured.Unstructured, owner string) (netip.Addr, error) {
	if object.GetDeletionTimestamp() != nil {
		return netip.Addr{}, reason.Errorf(reason.GlobalIPNotAllocated, "%s is being deleted", owner)
	}
	if c := kube.Latest(kube.Conditions(object), allocated); c != nil && c.Status == metav1.ConditionFalse {
		return netip.Addr{}, reason.Errorf(reason.GlobalIPNotAllocated, "%s: %s", owner, reason.Shorten(c.Reason+": "+c.Message, maxMessage))
	}
	ip := text(object, allocatedIP)
	if ip == "" {
		return netip.Addr{}, reason.Errorf(reason.GlobalIPNotAllocated, "%s has no allocatedIP yet", owner)
	}
	return parseAddress(ip, owner)
}

// Allocated returns the address that Globalnet allocated for the Service, without verifying it.
func (r *Resolver) Allocated(ctx context.Context, req Request) (netip.Addr, error) {
	return r.globalIngressIP(ctx, r.cached, req, Membership{})
}

// verifyUnique returns why a daemon cannot take the address yet, or nil. While Globalnet moves an address, the GlobalIngressIPs of two
// Services have it. Both daemons could take it then, each before the cache has the Deployment of the other.
func (r *Resolver) verifyUnique(ctx context.Context, answer Answer, req Request) *reason.Error {
	if !req.New {
		return nil
	}
	found, err := r.cached.List(ctx, ingressIPKind.GroupKind, client.MatchingFields{allocatedIndex: answer.IP.String()})
	if err != nil {
		return reason.OfSource(err)
	}
	for i := range found {
		if other := client.ObjectKeyFromObject(&found[i]); other.Namespace != req.Namespace || other.Name != req.Name {
			return reason.Errorf(reason.UsedByAnother, "%s says %s, which GlobalIngressIP %s has too", answer.Source, answer.IP, other)
		}
	}
	return nil
}
