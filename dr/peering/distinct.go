package peering

import (
	"fmt"
	"net/netip"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// SiteAddresses is a site together with what is known about its global IPs.
type SiteAddresses struct {
	Site Site
	// Ranges are the CIDRs from which the site's global IPs come, or empty if they are unknown.
	Ranges  []netip.Prefix
	Daemons []inventory.Daemon
}

// GlobalRanges returns the ranges of the global IPs, or the single addresses of the daemons if the ranges are unknown.
func (s SiteAddresses) GlobalRanges() []netip.Prefix {
	if len(s.Ranges) > 0 {
		return s.Ranges
	}
	var addresses []netip.Prefix
	for _, d := range s.Daemons {
		if ip := d.Export.GlobalIP; ip.IsValid() {
			addresses = append(addresses, netip.PrefixFrom(ip, ip.BitLen()))
		}
	}
	return addresses
}

// CheckRanges returns an error if the global IPs of two sites overlap. A connection could then reach a daemon in its
// own cluster, and appear to work.
func CheckRanges(a, b SiteAddresses) error {
	rangesOfB := b.GlobalRanges()
	for _, ofA := range a.GlobalRanges() {
		for _, ofB := range rangesOfB {
			if ofA.Overlaps(ofB) {
				return fmt.Errorf("the global IPs of %s (%s) and of %s (%s) overlap. Check that the contexts select "+
					"two clusters, and give each its own range", a.Site.Name, ofA, b.Site.Name, ofB)
			}
		}
	}
	return nil
}

// CheckDistinct returns an error if two sites can't be told apart: they are the same Ceph cluster, their global IPs
// overlap, or they have the same cluster ID.
func CheckDistinct(a, b SiteAddresses) error {
	if a.Site.FSID != "" && a.Site.FSID == b.Site.FSID {
		return fmt.Errorf("%s and %s lead to the same Ceph cluster, with the fsid %s. Check that the contexts select "+
			"two clusters", a.Site.Name, b.Site.Name, a.Site.FSID)
	}
	if err := CheckRanges(a, b); err != nil {
		return err
	}
	if a.Site.ID == b.Site.ID {
		return fmt.Errorf("%s and %s both have the cluster ID %s, so change it in one of them. %s",
			a.Site.Name, b.Site.Name, a.Site.ID, advice.Installer{}.SetClusterID())
	}
	return nil
}
