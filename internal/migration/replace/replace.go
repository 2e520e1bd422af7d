// Package replace is the method that stops a mon, so that Rook's failover replaces it by a new one at its target.
package replace

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Method implements method.Interface.
type Method struct{}

// IsFor implements method.Interface.
func (Method) IsFor(kind rook.Type) bool { return kind == rook.Mon }

// IsSelected implements method.Interface.
func (Method) IsSelected(method.Input) bool { return true }

// Takes implements method.Interface. A mon that has drifted from one global IP to another is only reported.
func (Method) Takes(f method.Input, mon inventory.Daemon) bool {
	return mon.LacksGlobalIP() || f.LeavesGlobalIP(mon)
}

// Rank implements method.Interface.
func (Method) Rank(f method.Input, mon inventory.Daemon) method.Rank {
	if method.Blocked(f, mon).Code != "" {
		return method.RankBlockedMon
	}
	return method.RankMon
}

// Needs implements method.Interface. Each step that reads pods or nodes also needs a healthy cluster.
func (m Method) Needs(f method.Input) method.Needs {
	hasWork := f.MethodFor(rook.Mon) == m && slices.ContainsFunc(f.Mons(), f.Remains)
	if !hasWork && !f.RookMemory.MonRestarts.NeedsFinal {
		return method.Needs{}
	}
	if _, isBlocked := method.First(f, inventory.Daemon{}, beforeEviction); isBlocked {
		return method.Needs{}
	}
	return method.Needs{Pods: []string{rook.MonApp}, Nodes: true}
}

// Preconditions implements method.Interface.
func (Method) Preconditions(method.Input, inventory.Daemon) []method.Precondition { return beforeStop }

// Begin implements method.Interface.
func (Method) Begin(f method.Input, mon inventory.Daemon) (method.Step, reason.Reason) {
	if step, why := restartsBefore(f, mon); why.Code != "" {
		return step, why
	}
	return stop(f, mon, mon.Export.Migration), reason.Reason{Code: reason.MonStopped}
}

// Continue implements method.Interface.
func (Method) Continue(f method.Input) (method.Step, reason.Reason) {
	skipReason := f.SkipReason().Code
	stopped, isStopped := stoppedMon(f)
	start := method.Step{Action: method.StartMon, Daemon: stopped.Daemon}
	switch mon, isUnderWay := migrating(f); {
	case isStopped && skipReason == reason.ClusterDeleting:
		// Rook no longer replaces it, and a deletion can hang for long.
		return start, reason.Reason{Code: reason.MonNotReplaced, Detail: "its CephCluster is being deleted"}
	case skipReason != "", f.Move != nil:
	case isUnderWay:
		return follow(f, mon)
	case isStopped:
		return start, reason.Reason{Code: reason.MonNotReplaced, Detail: "its record is lost"}
	}
	return method.Step{}, reason.Reason{}
}

// UnderWay implements method.Interface. A full reconcile would start the stopped mon.
func (Method) UnderWay(f method.Input) (method.Progress, bool) {
	mon, isUnderWay := migrating(f)
	if !isUnderWay {
		return method.Progress{}, false
	}
	since := mon.Export.Migration.Since
	isInTime := f.Now.Before(f.Noted(since).Add(replacementTimeout(f)))
	return method.Progress{
		Daemon: mon, From: mon.Address, Since: since, PausesRook: isInTime && !f.IsOff() && !f.NeedsReload(),
	}, true
}

// Outlook implements method.Interface.
func (Method) Outlook(f method.Input, daemons int) method.Outlook {
	// The longest that Rook took from the creation of a mon to the removal of the old one (measured, Rook 1.20.6).
	const replacing = 22 * time.Second
	return method.Outlook{
		Name: v1alpha1.MonMigrationReplace, How: "replaced by Rook", HowUnderWay: "being replaced",
		Replaces: true, Steps: daemons + restartsLeft(f, daemons), AtOnce: 1,
		Duration: time.Duration(daemons) * (f.Failover.Timeout + f.Failover.Interval + replacing),
		Obstacle: cmp.Or(noFailover(f, inventory.Daemon{}), replacesEarly(f, inventory.Daemon{})),
		Effects: fmt.Sprintf(
			"Rook replaces a mon %s after it was stopped (spec.healthCheck.daemonHealth.mon.timeout, or "+
				"ROOK_MON_OUT_TIMEOUT of its operator). If the mon is not replaced %s later, it is started again. The "+
				"other mons keep the quorum, so clients continue. Ceph reports MON_DOWN, so silence alerts for it. "+
				"Clients that you have configured with the addresses of the mons yourself need the new addresses "+
				"afterwards. Before the first replacement and after the last, all mons but one restart. That keeps "+
				"Ceph from giving one ID to two clients, which loses writes.", f.Failover.Timeout, f.Settings.Slack),
	}
}

// DryRun implements method.Interface.
func (Method) DryRun(ctx context.Context, w method.Writer, f method.Input, step method.Step) error {
	if step.Action == method.Evict {
		return method.EvictPod(ctx, client.NewDryRunClient(w.Client), f.Namespace, step.Pod)
	}
	return w.DryRun(ctx, f, step)
}

// Execute implements method.Interface.
func (m Method) Execute(ctx context.Context, w method.Writer, f method.Input, step method.Step) error {
	after := f.RookMemory
	switch step.Action {
	case BeginRestarts:
		// No mon must restart for a replacement that is denied.
		if err := w.DryRun(ctx, f, method.Step{Action: method.StopMon, Daemon: step.Daemon}); err != nil {
			return err
		}
		fallthrough
	case NoteRestarts:
		after.MonRestarts = step.MonRestarts
		return w.WriteMemory(ctx, f, after)
	case method.Evict:
		if err := m.DryRun(ctx, w, f, step); err != nil {
			return err
		}
		after.MonRestarts = step.MonRestarts
		if err := w.WriteMemory(ctx, f, after); err != nil {
			return err
		}
		return method.EvictPod(ctx, w.Client, f.Namespace, step.Pod)
	case method.StopMon:
		after.MonHost = v1alpha1.MonHost{Changing: true}
		after.MonRestarts.NeedsFinal = true
		if err := w.WriteMemory(ctx, f, after); err != nil {
			return err
		}
	default:
	}
	return w.Execute(ctx, f, step)
}
