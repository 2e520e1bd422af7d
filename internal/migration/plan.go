package migration

import (
	"net/netip"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Plan is the remaining migration of a cluster, and what the next step waits for.
type Plan struct {
	Daemons []Planned
	// Next is the next step, and Why the reason for it.
	Next Step
	Why  inventory.State
	// AtLeast is the minimum duration, as far as it is known.
	AtLeast time.Duration
	// Reconciles is the number of Rook's full reconciles in that time. AtLeast includes them if the duration of one was
	// observed.
	Reconciles int
}

// Planned is a daemon to migrate.
type Planned struct {
	Daemon rook.Daemon
	From   netip.Addr
	// To is the new global IP, or none for a pod IP and for a mon, whose successor gets another one.
	To       netip.Addr
	UnderWay bool
	// BlockedBy is why this daemon cannot be migrated, or empty.
	BlockedBy inventory.State
}

// Durations that are not in the CephCluster.
const (
	// statusInterval is the time between two updates of Ceph's health by Rook.
	statusInterval = time.Minute
	// replacing is the longest that Rook took from the creation of a mon to the removal of the old one (measured, Rook
	// 1.20.6).
	replacing = 22 * time.Second
)

// MakePlan returns the remaining migration.
func MakePlan(f Input) Plan {
	p := Plan{}
	p.Next, p.Why = Next(f)
	underWay, migrating := f.migrating()
	if migrating {
		p.add(f, underWay, true)
	}
	for _, d := range f.remaining() {
		if !migrating || d.Daemon != underWay.Daemon {
			p.add(f, d, false)
		}
	}
	switch mons := p.Count()[rook.Mon]; {
	case f.Cluster == nil || mons == 0:
	case !f.Cluster.CanPause():
		p.Reconciles = 2 * mons
	case mons == f.List.Mons:
		// Before the last mon, Rook has to read the addresses of the others.
		p.Reconciles = 3
	default:
		p.Reconciles = 2
	}
	p.AtLeast += time.Duration(p.Reconciles) * f.RookMemory.ReconcileTook
	return p
}

func (p *Plan) add(f Input, d inventory.Daemon, underWay bool) {
	planned := Planned{Daemon: d.Daemon, From: d.Address, UnderWay: underWay, BlockedBy: blocked(f, d)}
	if d.Daemon.Type == rook.Mon {
		p.AtLeast += f.Failover.Timeout + f.Failover.Interval + replacing
	} else if !d.Disabled {
		planned.To = d.Export.GlobalIP
	}
	p.Daemons = append(p.Daemons, planned)
	p.AtLeast += statusInterval + f.Settings.Settle
}

// ByHand returns the input for an admin who does the next step: without the settings and the failed attempts that hold
// the leader.
func (f Input) ByHand() Input {
	f.NamespaceSettings.Migrate = ""
	f.Daemons = slices.Clone(f.Daemons)
	for i := range f.Daemons {
		f.Daemons[i].Denial = nil
		if progress := &f.Daemons[i].Export.Migration; f.Daemons[i].Daemon.Type == rook.Mon && !progress.UnderWay() {
			*progress = inventory.Migration{}
		}
	}
	return f
}

// Count returns the number of daemons to migrate.
func (p Plan) Count() map[rook.Type]int {
	counts := map[rook.Type]int{}
	for _, m := range p.Daemons {
		counts[m.Daemon.Type]++
	}
	return counts
}
