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

// Plan describes what is left of a cluster's migration, and what its next step does or waits for.
type Plan struct {
	// Daemons lists the daemons that still have to be migrated, in order.
	Daemons []PlannedDaemon
	// Next and Why are the results of the Next function.
	Next method.Step
	Why  reason.Reason
	// Method is the method that the namespace uses for its mons, and Others lists the alternatives.
	Method MonMethod
	Others []MonMethod
	// OSDs describes how the OSDs will restart.
	OSDs method.Summary
}

// MonMethod describes a method for the mons, and how long the whole migration would take with it.
type MonMethod struct {
	method.Summary
	// Estimate is the expected duration of the whole migration, provided that nothing blocks it.
	Estimate time.Duration
	// Reconciles is the number of full reconciles that Rook runs during the migration. Estimate only includes them once
	// the duration of a reconcile has been observed.
	Reconciles int
}

// PlannedDaemon is a daemon that still has to be migrated.
type PlannedDaemon struct {
	Daemon rook.Daemon
	From   netip.Addr
	// To is the daemon's target. A mon that is replaced never gets there, because its replacement has an address of its
	// own.
	To         inventory.Target
	IsReplaced bool
	// Method is the name of the method that migrates the daemon.
	Method   string
	UnderWay bool
	// BlockedBy explains why this particular daemon can't be migrated. It is empty if the daemon isn't blocked.
	BlockedBy reason.Reason
}

// statusInterval is how often Rook updates Ceph's health in the CephCluster's status.
const statusInterval = time.Minute

// MakePlan returns the plan for the rest of the migration. Without a CephCluster, only Next and Why are set.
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
	// Ask the preferred method even if it isn't selected, because its summary then explains why not.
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

// estimate returns how long the migration would take with the given method for the mons. It assumes that every step is
// followed by a wait for a new CephCluster status.
func (p Plan) estimate(in method.Input, monMethod method.Interface) MonMethod {
	mons := p.Count()[rook.Mon]
	m := MonMethod{Summary: monMethod.Summary(in, mons)}
	switch mons {
	case 0:
	case in.List.Mons:
		// There are two pauses, because Rook has to read the other mons' addresses before the last mon. Each pause is
		// followed by two reconciles, since the first one changes the peer token and that starts the second.
		m.Reconciles = 4
	default:
		m.Reconciles = 2
	}
	steps := m.Steps + p.OSDs.Steps + p.Count()[rook.MDS] + p.Count()[rook.Mgr]
	m.Estimate = m.Duration + p.OSDs.Duration + time.Duration(steps)*(statusInterval+in.Settings.Settle) +
		time.Duration(m.Reconciles)*in.RookMemory.ReconcileTook
	return m
}

// Count returns the number of daemons of each type that still have to be migrated.
func (p Plan) Count() map[rook.Type]int {
	counts := map[rook.Type]int{}
	for _, m := range p.Daemons {
		counts[m.Daemon.Type]++
	}
	return counts
}
