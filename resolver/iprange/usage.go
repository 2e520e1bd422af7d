package iprange

import (
	"fmt"
	"strconv"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// addressCount is how many addresses a cluster needs from each block of its range, and how many are available.
type addressCount struct {
	// Range is empty if the namespace doesn't have a valid range.
	Range      string     `json:"range,omitempty"`
	Mons       blockCount `json:"mons"`
	MgrsAndMDS blockCount `json:"mgrsAndMDS"`
	OSDs       blockCount `json:"osds"`
	// Services is the number of LoadBalancer Services.
	Services int `json:"services"`
}

type blockCount struct {
	Needed    uint64 `json:"needed"`
	Available uint64 `json:"available"`
}

// Usage implements resolver.Planner. It counts the addresses that the existing daemons need, plus a spare one for a mon
// failover. An OSD's address follows from its ID, so the highest ID determines how many the OSDs need.
func (p *Provider) Usage(s inventory.Snapshot) resolver.Usage {
	c := addressCount{Mons: blockCount{Available: monAddresses}, MgrsAndMDS: blockCount{Available: sharedAddresses}}
	if p.layout.Prefix.IsValid() {
		c.Range = p.layout.Prefix.String()
		c.OSDs.Available = p.layout.OSDs()
	}
	mons := 0
	for _, d := range s.Daemons {
		isWaiting := d.Export.Refused == reason.RangeFull
		needsAddress := d.Deployed || isWaiting
		if !needsAddress || s.TargetOf(d).Kind != inventory.GlobalIP {
			continue
		}
		switch d.Daemon.Type {
		case rook.Mon:
			mons++
			continue
		case rook.OSD:
			id, _ := strconv.ParseUint(d.Daemon.ID, 10, 64)
			c.OSDs.Needed = max(c.OSDs.Needed, id+1)
		case rook.MDS, rook.Mgr:
			c.MgrsAndMDS.Needed++
		}
		c.Services++
	}
	if s.Cluster.MonCount != 0 {
		mons = s.Cluster.MonCount
	}
	c.Mons.Needed = uint64(max(mons, 0)) + 1
	c.Services += mons
	return c
}

// String describes the counts in prose.
func (c addressCount) String() string {
	if c.Range == "" {
		return fmt.Sprintf("The cluster needs %d addresses for mons (including a spare for failover), %d for mgrs and "+
			"MDS daemons, and %d for OSDs, but the namespace doesn't have a valid range yet.",
			c.Mons.Needed, c.MgrsAndMDS.Needed, c.OSDs.Needed)
	}
	return fmt.Sprintf("In the range %s, the cluster needs %d of the %d addresses for mons (including a spare for "+
		"failover), %d of the %d for mgrs and MDS daemons, and %d of the %d for OSDs. It uses %d LoadBalancer "+
		"Services.", c.Range, c.Mons.Needed, c.Mons.Available, c.MgrsAndMDS.Needed, c.MgrsAndMDS.Available,
		c.OSDs.Needed, c.OSDs.Available, c.Services)
}

// Shortage implements resolver.Usage.
func (c addressCount) Shortage() string {
	switch {
	case c.Range == "":
	case c.OSDs.Needed > c.OSDs.Available:
		return fmt.Sprintf("The OSDs need %d addresses, but the range %s only has %d for them. Widen it in the %s "+
			"annotation of the namespace.", c.OSDs.Needed, c.Range, c.OSDs.Available, v1alpha1.CIDRAnnotation)
	case c.MgrsAndMDS.Needed > c.MgrsAndMDS.Available:
		return fmt.Sprintf("The mgrs and MDS daemons need %d addresses, but a range only has %d for them. Disable "+
			"the global IPs of one of these types.", c.MgrsAndMDS.Needed, c.MgrsAndMDS.Available)
	}
	return ""
}
