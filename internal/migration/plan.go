package migration

import (
	"net/netip"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Plan is the remaining migration of a cluster, and what the next step waits for.
type Plan struct {
	Daemons []Planned
	// Next is the next step, and Why the reason for it.
	Next Step
	Why  reason.Reason
	// Method is the method that the namespace has chosen for its mons, with its estimate. Other is the other one.
	Method, Other Method
}

// Method is one way to give the mons their addresses.
type Method struct {
	// Name is a value of v1alpha1.MonMigrationLabel.
	Name string
	// Estimate is the duration of the whole migration, if nothing blocks it.
	Estimate time.Duration
	// Reconciles is the number of Rook's full reconciles in that time. Estimate includes them if the duration of one
	// was observed.
	Reconciles int
	// Obstacle is why the method is not possible, or empty.
	Obstacle reason.Reason
}

// Planned is a daemon to migrate.
type Planned struct {
	Daemon rook.Daemon
	From   netip.Addr
	// To is the new address, or none for a pod IP and for a mon that Rook replaces, whose successor gets another one.
	To       netip.Addr
	UnderWay bool
	// BlockedBy is why this daemon cannot be migrated, or empty.
	BlockedBy reason.Reason
}

// Durations that are not in the CephCluster.
const (
	// statusInterval is the time between two updates of Ceph's health by Rook.
	statusInterval = time.Minute
	// replacing is the longest that Rook took from the creation of a mon to the removal of the old one (measured, Rook
	// 1.20.6).
	replacing = 22 * time.Second
	// movingTime is the longest that a mon took from its restart to a full quorum (measured, Rook 1.20.6).
	movingTime = 30 * time.Second
)

// MakePlan returns the remaining migration.
func MakePlan(f Input) Plan {
	p := Plan{}
	p.Next, p.Why = Next(f)
	underWay, migrating := find(f.Daemons, func(d inventory.Daemon) bool {
		return d.Export.Migration.UnderWay() || d.Move != nil
	})
	if migrating {
		p.add(f, underWay, true)
	}
	for _, d := range f.remaining() {
		if !migrating || d.Daemon != underWay.Daemon {
			p.add(f, d, false)
		}
	}
	if f.Cluster == nil {
		return p
	}
	p.Method, p.Other = p.byReplacement(f), p.inPlace(f)
	if f.movesMons() {
		p.Method, p.Other = p.Other, p.Method
	}
	return p
}

func (p *Plan) add(f Input, d inventory.Daemon, underWay bool) {
	planned := Planned{Daemon: d.Daemon, From: d.Address, UnderWay: underWay, BlockedBy: blocked(f, d)}
	switch {
	case d.Move != nil:
		planned.From = d.Move.From
		planned.To = d.Move.To
	case d.Daemon.Type == rook.Mon && f.movesMons() && !underWay:
		planned.To = f.target(d)
	case d.Daemon.Type != rook.Mon && !d.Disabled:
		planned.To = d.Export.GlobalIP
	}
	p.Daemons = append(p.Daemons, planned)
}

func (p *Plan) byReplacement(f Input) Method {
	m := Method{Name: v1alpha1.MonMigrationReplace, Obstacle: noFailover(f, inventory.Daemon{})}
	if f.rollsBack() {
		m.Obstacle = reason.Reason{Code: reason.NoFailover, Detail: "a rollback only moves mons in place"}
	}
	mons := p.Count()[rook.Mon]
	switch {
	case mons == 0:
	case !f.Cluster.CanPause():
		m.Reconciles = 2 * mons
	case mons == f.List.Mons:
		// Before the last mon, Rook has to read the addresses of the others.
		m.Reconciles = 3
	default:
		m.Reconciles = 2
	}
	m.Estimate = p.estimate(f, m.Reconciles, f.Failover.Timeout+f.Failover.Interval+replacing)
	return m
}

func (p *Plan) inPlace(f Input) Method {
	m := Method{
		Name: v1alpha1.MonMigrationInPlace, Obstacle: f.moveObstacle(), Reconciles: p.byReplacement(f).Reconciles,
	}
	m.Estimate = p.estimate(f, m.Reconciles, movingTime)
	switch mons := p.Count()[rook.Mon]; {
	case mons > 0 && !f.Cluster.CanPause():
		m.Estimate += time.Duration(mons-1) * f.Settings.Spread
	case mons > 0 && mons == f.List.Mons:
		m.Estimate += f.Settings.Spread
	}
	return m
}

// estimate returns the duration of the migration, given that of one mon. After each daemon, the next waits for a status
// of the CephCluster.
func (p *Plan) estimate(f Input, reconciles int, perMon time.Duration) time.Duration {
	return time.Duration(p.Count()[rook.Mon])*perMon +
		time.Duration(len(p.Daemons))*(statusInterval+f.Settings.Settle) +
		time.Duration(reconciles)*f.RookMemory.ReconcileTook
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
