package mcs

import (
	"context"
	"net/netip"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// SourceGlobalIngressIP names the source that reads Globalnet's GlobalIngressIP objects.
const SourceGlobalIngressIP = "GlobalIngressIP"

// ingressIPKind describes GlobalIngressIP. Globalnet creates one for each ServiceExport, and names it after the Service
// (submariner 0.19 pkg/globalnet/controllers).
var ingressIPKind = kube.Kind{
	Group: submarinerGroup, Kind: "GlobalIngressIP",
	Plural:   "globalingressips",
	Versions: []string{"v1"},
	Keep:     keepIngressIP,
	About:    kube.SameName,
	Indexes: map[string]client.IndexerFunc{allocatedIndex: func(o client.Object) []string {
		if object, ok := o.(*unstructured.Unstructured); ok {
			if ip, err := allocatedAddress(object, ""); err == nil {
				return []string{ip.String()}
			}
		}
		return nil
	}},
}

// keepIngressIP trims a GlobalIngressIP down to the fields that globalIngressIP needs. There is one such object per
// daemon, so to save memory it only keeps the conditions if they report a problem.
func keepIngressIP(object *unstructured.Unstructured) *unstructured.Unstructured {
	kept := kube.KeepIdentity(object)
	kube.CopyField(kept, object, allocatedIP...)
	if stringAt(object, serviceRefName) != object.GetName() {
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

// globalIngressIP reads the address from the Service's GlobalIngressIP. This is the most reliable source, because
// Globalnet writes it itself. If it says that no address is allocated, the other sources are ignored, as they may still
// have an old one.
func (*Provider) globalIngressIP(
	ctx context.Context, from kube.Reader, r resolver.Request, _ Membership,
) (netip.Addr, error) {
	key := types.NamespacedName{Namespace: r.Namespace, Name: r.Name}
	object, owner, err := read(ctx, from, ingressIPKind, key)
	if err != nil {
		return netip.Addr{}, err
	}
	if service := stringAt(object, serviceRefName); service != "" && service != r.Name {
		return netip.Addr{}, reason.Errorf(reason.NoAnswer, "%s belongs to Service %s", owner, service)
	}
	return allocatedAddress(object, owner)
}

// allocatedAddress returns the address in a GlobalIngressIP, or an error that says why it has none. owner is the
// object's name for use in messages.
func allocatedAddress(object *unstructured.Unstructured, owner string) (netip.Addr, error) {
	if object.GetDeletionTimestamp() != nil {
		return netip.Addr{}, reason.Errorf(reason.GlobalIPNotAllocated, "%s is being deleted", owner)
	}
	if c := kube.Latest(kube.Conditions(object), allocated); c != nil && c.Status == metav1.ConditionFalse {
		return netip.Addr{}, reason.Errorf(reason.GlobalIPNotAllocated,
			"%s: %s", owner, reason.Shorten(reason.Foreign(c.Reason+": "+c.Message), maxMessage))
	}
	ip := stringAt(object, allocatedIP)
	if ip == "" {
		return netip.Addr{}, reason.Errorf(reason.GlobalIPNotAllocated, "%s has no allocatedIP yet", owner)
	}
	return parseAddress(ip, owner)
}

// verifyUnique refuses an address for a new daemon while another GlobalIngressIP has it too. That happens while
// Globalnet moves an address from one Service to another. Both daemons could then take the address, each before the
// other's Deployment appears in the cache.
func (p *Provider) verifyUnique(ctx context.Context, answer resolver.Answer, req resolver.Request) *reason.Reason {
	if !req.New {
		return nil
	}
	found, err := p.cached.List(ctx, ingressIPKind.GroupKind, client.MatchingFields{allocatedIndex: answer.IP.String()})
	if err != nil {
		return reason.OfSource(err)
	}
	for i := range found {
		if other := client.ObjectKeyFromObject(&found[i]); other.Namespace != req.Namespace || other.Name != req.Name {
			return reason.Errorf(reason.UsedByAnother,
				"%s says %s, which is also allocated to GlobalIngressIP %s", answer.Source, answer.IP, other)
		}
	}
	return nil
}

// Allocations maps each address that Globalnet has allocated to the namespaces that it is allocated in.
func Allocations(ctx context.Context, from kube.Reader) (map[netip.Addr][]string, error) {
	found, err := from.List(ctx, ingressIPKind.GroupKind)
	namespaces := map[netip.Addr][]string{}
	for i := range found {
		if address, err := allocatedAddress(&found[i], ""); err == nil {
			namespaces[address] = append(namespaces[address], found[i].GetNamespace())
		}
	}
	return namespaces, err
}
