package resolver

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
)

// Membership describes this cluster's place in the clusterset: its ID, and the ranges of global IPs of all members.
type Membership struct {
	// ClusterID is empty if it is unknown.
	ClusterID string
	// GlobalCIDRs are the ranges that this cluster's global IPs come from, or empty if they are unknown.
	GlobalCIDRs []netip.Prefix
	// PeerCIDRs maps the ID of each other cluster to its ranges.
	PeerCIDRs map[string][]netip.Prefix
	Origin    Origin
	// HasGlobalnet is true if Submariner's Globalnet runs in this cluster.
	HasGlobalnet bool
}

// NameOfRange returns a name for a cluster that has no ID, from the first address of its range. That address never
// changes, and is different in each cluster.
func NameOfRange(first netip.Addr) string {
	return strings.Join(strings.FieldsFunc(first.String(), func(r rune) bool { return r == '.' || r == ':' }), "-")
}

// Origin names the flag or object that each value of a Membership was read from, for use in messages.
type Origin struct{ ClusterID, GlobalCIDRs string }

// Overlaps returns a description of each peer range that overlaps with one of this cluster's. It is undefined which
// cluster an address in both ranges is routed to.
func (m Membership) Overlaps() []string {
	var overlaps []string
	for _, peer := range slices.Sorted(maps.Keys(m.PeerCIDRs)) {
		for _, theirs := range m.PeerCIDRs[peer] {
			for _, own := range m.GlobalCIDRs {
				if theirs.Overlaps(own) {
					overlaps = append(overlaps, fmt.Sprintf("%s announces %s, this cluster has %s", peer, theirs, own))
				}
			}
		}
	}
	return overlaps
}

// PeerRanges returns the ranges that certainly belong to peers, because they don't overlap with one of this cluster's.
func (m Membership) PeerRanges() []netip.Prefix {
	var ranges []netip.Prefix
	for _, peer := range slices.Sorted(maps.Keys(m.PeerCIDRs)) {
		for _, theirs := range m.PeerCIDRs[peer] {
			if !slices.ContainsFunc(m.GlobalCIDRs, theirs.Overlaps) {
				ranges = append(ranges, theirs)
			}
		}
	}
	return ranges
}
