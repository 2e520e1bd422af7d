package connect

import (
	"fmt"
	"net/netip"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/plugin/probe"
)

// Member is a cluster with its global IPs.
type Member struct {
	Site Site
	// Ranges are those of its global IPs. If they are unknown, the addresses of the daemons count.
	Ranges  []netip.Prefix
	Daemons []inventory.Daemon
}

func (m Member) forProbe() probe.Site {
	return probe.Site{Name: m.Site.Name, Ranges: m.Ranges, Snapshot: inventory.Snapshot{Daemons: m.Daemons}}
}

// CheckDistinct returns an error if two clusters are the same, or have overlapping ranges or the same ID.
func CheckDistinct(a, b Member) error {
	if a.Site.FSID != "" && a.Site.FSID == b.Site.FSID {
		return fmt.Errorf("%s and %s lead to the same Ceph cluster, with the fsid %s. Check that the contexts select "+
			"two clusters", a.Site.Name, b.Site.Name, a.Site.FSID)
	}
	if err := probe.CheckRanges(a.forProbe(), b.forProbe()); err != nil {
		return err
	}
	if a.Site.ID == b.Site.ID {
		return fmt.Errorf("%s and %s both have the cluster ID %s, so change it in one of them. %s",
			a.Site.Name, b.Site.Name, a.Site.ID, advice.Installer{}.SetClusterID())
	}
	return nil
}
