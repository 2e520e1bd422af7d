package resolver

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
)

// Membership is the identity of this cluster in the clusterset, and the ranges of global IPs.
type Membership struct {
	// ClusterID is empty if it is unknown.
	ClusterID string
	// GlobalCIDRs are the ranges of this cluster's global IPs. It is empty if they are unknown.
	GlobalCIDRs []netip.Prefix
	// PeerCIDRs are the ranges of each other cluster, by its ID.
	PeerCIDRs map[string][]netip.Prefix
	Origin    Origin
}

// Origin names the flag or the object that a value comes from.
type Origin struct{ ClusterID, GlobalCIDRs string }

// Overlaps describes the ranges of peers that overlap with this cluster's. The route to an address in both is
// undefined.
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
