// Package roll is the method for OSDs, MDS daemons and mgrs. It annotates a Deployment, so that admission changes its
// address and the daemon restarts there.
package roll

import (
	"cmp"
	"context"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Method implements method.Interface.
type Method struct{}

// IsFor implements method.Interface.
func (Method) IsFor(kind rook.Type) bool { return kind != rook.Mon }

// IsSelected implements method.Interface.
func (Method) IsSelected(method.Input) bool { return true }

// Takes implements method.Interface.
func (Method) Takes(method.Input, inventory.Daemon) bool { return true }

// Rank implements method.Interface.
func (Method) Rank(f method.Input, d inventory.Daemon) method.Rank {
	switch {
	case cmp.Or(method.Blocked(f, d), failedBefore(f, d)).Code != "":
		return method.RankBlocked
	case f.LeavesGlobalIP(d):
		return method.RankBackToPodIP
	case d.Daemon.Type == rook.OSD:
		return method.RankOSD
	}
	return method.RankMDSOrMgr
}

// Needs implements method.Interface.
func (Method) Needs(method.Input) method.Needs { return method.Needs{} }

// Preconditions implements method.Interface.
func (Method) Preconditions(f method.Input, d inventory.Daemon) []method.Precondition {
	switch {
	case !f.LeavesGlobalIP(d):
		return beforeGlobalIP
	case f.Cluster.WantsGlobalIPs():
		return beforeDisabling
	}
	return beforeRollback
}

// Begin implements method.Interface.
func (Method) Begin(f method.Input, d inventory.Daemon) (method.Step, reason.Reason) {
	if f.LeavesGlobalIP(d) {
		return restorePodIP(f, d)
	}
	step := method.Step{
		Action: method.WriteDaemon, Daemon: d.Daemon, For: f.TargetOf(d).IP,
		Migration: inventory.Migration{Failed: d.Export.Migration.Failed},
	}
	return step, reason.Reason{Code: reason.DaemonRestarts, Detail: step.For.String()}
}

// Continue implements method.Interface. An unusable MDS does not wait for a healthy cluster, because the cluster can be
// unhealthy without it.
func (Method) Continue(f method.Input) (method.Step, reason.Reason) {
	if f.SkipReason().Code != "" {
		return method.Step{}, reason.Reason{}
	}
	if d, isUnusable := unusable(f); isUnusable {
		step, why := restorePodIP(f, d)
		step.Exception = method.NotServing
		return step, why
	}
	return method.Step{}, reason.Reason{}
}

// UnderWay implements method.Interface. One write is the whole change.
func (Method) UnderWay(method.Input) (method.Progress, bool) { return method.Progress{}, false }

// Outlook implements method.Interface.
func (Method) Outlook(method.Input, int) method.Outlook {
	return method.Outlook{How: "restarts once", WorksByHand: true}
}

// DryRun implements method.Interface.
func (Method) DryRun(ctx context.Context, w method.Writer, f method.Input, step method.Step) error {
	return w.DryRun(ctx, f, step)
}

// Execute implements method.Interface.
func (Method) Execute(ctx context.Context, w method.Writer, f method.Input, step method.Step) error {
	return w.Execute(ctx, f, step)
}
