package main

import (
	"context"
	"maps"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

const (
	// allowedCIDR is --range-cidr of the manager, and the pool of MetalLB.
	allowedCIDR    = "10.200.0.0/16"
	cidrAnnotation = "rook-clusterset.io/cidr"
)

// addressRange is a range that an admin can give to a namespace, before and after its growth.
type addressRange struct{ small, grown netip.Prefix }

// addressRanges has one range for each cluster, and then a spare one for each. The first two grow downwards.
var addressRanges = []addressRange{
	{netip.MustParsePrefix("10.200.1.0/24"), netip.MustParsePrefix("10.200.0.0/23")},
	{netip.MustParsePrefix("10.200.2.64/26"), netip.MustParsePrefix("10.200.2.0/24")},
	{netip.MustParsePrefix("10.200.8.0/24"), netip.MustParsePrefix("10.200.8.0/23")},
	{netip.MustParsePrefix("10.200.12.0/24"), netip.MustParsePrefix("10.200.12.0/22")},
}

// highOSD is the ID of an OSD that has no address in a range with 64 addresses.
const highOSD = "40"

// rangeOf returns the range that contains an address.
func rangeOf(address netip.Addr) (addressRange, bool) {
	for _, r := range addressRanges {
		if r.grown.Contains(address) {
			return r, true
		}
	}
	return addressRange{}, false
}

func isInRange(address netip.Addr) bool {
	_, found := rangeOf(address)
	return found
}

// usedRange returns the range of the addresses that the daemons of a namespace advertise, or at which Rook lists its
// mons.
func (w *world) usedRange(namespace string) (addressRange, bool) {
	for _, key := range w.running.keys(namespace) {
		if r, found := rangeOf(w.running.at[key]); found {
			return r, true
		}
	}
	mons := w.listedMons(namespace)
	for _, id := range slices.Sorted(maps.Keys(mons)) {
		address, _ := netip.ParseAddr(mons[id])
		if r, found := rangeOf(address); found {
			return r, true
		}
	}
	return addressRange{}, false
}

// rightRange returns the range that an admin gives to a namespace to end a fault: the one that its daemons use, or else
// one that no other daemons use.
func (w *world) rightRange(c *simulatedCluster) addressRange {
	if used, found := w.usedRange(c.namespace); found {
		return used
	}
	own := slices.Index(w.clusters, c)
	for _, other := range w.clusters {
		if used, _ := w.usedRange(other.namespace); used == addressRanges[own] {
			return addressRanges[own+2]
		}
	}
	return addressRanges[own]
}

// rightCIDR returns the correct annotation of a namespace. A range that has grown stays so.
func (w *world) rightCIDR(c *simulatedCluster) string {
	r := w.rightRange(c)
	if c.hadCIDR[r.grown.String()] {
		return r.grown.String()
	}
	return r.small.String()
}

// setCIDR writes the annotation of a namespace; an empty value removes it. It returns whether that is a change.
func (w *world) setCIDR(ctx context.Context, c *simulatedCluster, cidr string) bool {
	namespace := w.namespace(c.namespace).DeepCopy()
	if namespace.Annotations[cidrAnnotation] == cidr {
		return false
	}
	namespace.Annotations = nil
	if cidr != "" {
		namespace.Annotations = map[string]string{cidrAnnotation: cidr}
	}
	c.hadCIDR[cidr] = true
	w.logf("an admin sets the range of %s to %q", c.namespace, cidr)
	w.noError(w.api.Update(asActor(ctx, actorAdmin), namespace))
	return true
}

func (w *world) namespace(name string) *corev1.Namespace {
	return w.store.get(namespaceKind, types.NamespacedName{Name: name}).(*corev1.Namespace)
}

func (w *world) removeRange(ctx context.Context) bool { return w.setCIDR(ctx, w.randomCluster(), "") }

// changeRange writes a spare range, that of the other cluster, or one that is malformed, too small or not allowed.
func (w *world) changeRange(ctx context.Context) bool {
	c := w.randomCluster()
	own := slices.Index(w.clusters, c)
	values := []string{
		addressRanges[own+2].small.String(), addressRanges[1-own].small.String(),
		"10.200.1.0", "10.200.1.0/28", "10.201.0.0/24",
	}
	return w.setCIDR(ctx, c, values[w.rng.IntN(len(values))])
}

func (w *world) growRange(ctx context.Context) bool {
	c := w.randomCluster()
	return w.setCIDR(ctx, c, w.rightRange(c).grown.String())
}

// restoreRanges corrects the annotation of each namespace.
func (w *world) restoreRanges(ctx context.Context) bool {
	changed := false
	for _, c := range w.clusters {
		changed = w.setCIDR(ctx, c, w.rightCIDR(c)) || changed
	}
	return changed
}

// repairRanges corrects the annotations, and lets a range grow that is too small for an OSD.
func (w *world) repairRanges(ctx context.Context) {
	for _, c := range w.clusters {
		if slices.Contains(c.osds, highOSD) {
			w.setCIDR(ctx, c, w.rightRange(c).grown.String())
		}
	}
	w.restoreRanges(ctx)
}
