package migration

import (
	"net/netip"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Plan is the remaining migration of a cluster, and what the next step waits for.
type Plan struct {
	Daemons []PlannedDaemon
	// Next is the next step, and Why the reason for it.
	Next method.Step
	Why  reason.Reason
	// Method is the method that the namespace has chosen for its mons, with its estimate. Others are the other ones.
	Method MonMethod
	Others []MonMethod
	// OSDs says how the OSDs restart.
	OSDs method.Summary
}

// Method is one way to give the mons their addresses.
type MonMethod struct {
	method.Summary
	// Estimate is the duration of the whole migration, if nothing blocks it.
	Estimate time.Duration
	// Reconciles is the number of Rook's full reconciles in that time. Estimate includes them if the duration of one
	// was observed.
	Reconciles int
}

// Planned is a daemon to migrate.
type PlannedDaemon struct {
	Daemon rook.Daemon
	From   netip.Addr
	// To is the target. A mon that is replaced never gets there, because its successor has another address.
	To         inventory.Target
	IsReplaced bool
	// Method is the name of the method that migrates the daemon.
	Method   string
	UnderWay bool
	// BlockedBy is why this daemon cannot be migrated, or empty.
	BlockedBy reason.Reason
}

// statusInterval is the time between two updates of Ceph's health by Rook.
const statusInterval = time.Minute

// MakePlan returns the remaining migration.
func MakePlan(in method.Input) Plan {
	p := Plan{}
	p.Next, p.Why = Next(in)
	if in.Cluster == nil {
		return p
	}
	change, m := changeUnderWay(in)
	if m != nil && change.Daemon.Daemon.ID != "" {
		current := planDaemon(in, m.Summary(in, 1), change.Daemon)
		current.From = change.From
		current.To.IP = change.To
		current.UnderWay = true
		p.Daemons = append(p.Daemons, current)
	}
	summaries := map[rook.Type]method.Summary{}
	for _, kind := range rook.Types() {
		summaries[kind] = in.MethodFor(kind).Summary(in, 1)
	}
	for _, d := range in.Remaining() {
		if d.Daemon != change.Daemon.Daemon {
			p.Daemons = append(p.Daemons, planDaemon(in, summaries[d.Daemon.Type], d))
		}
	}
	// The preferred method also says why it does not apply.
	preferred := slices.IndexFunc(in.Methods, func(m method.Interface) bool { return m.SupportsType(rook.OSD) })
	p.OSDs = in.Methods[preferred].Summary(in, p.Count()[rook.OSD])
	for _, m := range in.Methods {
		if m == in.MethodFor(rook.Mon) {
			p.Method = p.estimate(in, m)
		} else if m.SupportsType(rook.Mon) {
			p.Others = append(p.Others, p.estimate(in, m))
		}
	}
	return p
}

func planDaemon(in method.Input, summary method.Summary, d inventory.Daemon) PlannedDaemon {
	return PlannedDaemon{
		Daemon: d.Daemon, From: d.Address, To: in.TargetOf(d), IsReplaced: summary.Replaces, Method: summary.Name,
		BlockedBy: blockedBy(in, d, isPerDaemon),
	}
}

// estimate returns the duration of the migration with one method for the mons. After each step, the next waits for a
// status of the CephCluster.
func (p Plan) estimate(in method.Input, monMethod method.Interface) MonMethod {
	mons := p.Count()[rook.Mon]
	m := MonMethod{Summary: monMethod.Summary(in, mons)}
	switch mons {
	case 0:
	case in.List.Mons:
		// Before the last mon, Rook has to read the addresses of the others. Two reconciles follow each pause,
		// because the changed peer token starts the second.
		m.Reconciles = 4
	default:
		m.Reconciles = 2
	}
	steps := m.Steps + p.OSDs.Steps + p.Count()[rook.MDS] + p.Count()[rook.Mgr]
	m.Estimate = m.Duration + p.OSDs.Duration + time.Duration(steps)*(statusInterval+in.Settings.Settle) +
		time.Duration(m.Reconciles)*in.RookMemory.ReconcileTook
	return m
}

// Count returns the number of daemons to migrate.
func (p Plan) Count() map[rook.Type]int {
	counts := map[rook.Type]int{}
	for _, m := range p.Daemons {
		counts[m.Daemon.Type]++
	}
	return counts
}
