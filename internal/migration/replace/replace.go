// Package replace is the method that stops a mon, so that Rook's failover replaces it by a new one at its target.
package replace

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Method implements method.Interface.
type Method struct{}

// IsFor implements method.Interface.
func (Method) SupportsType(kind rook.Type) bool { return kind == rook.Mon }

// IsSelected implements method.Interface.
func (Method) IsSelected(method.Input) bool { return true }

// Takes implements method.Interface. A mon that has drifted from one global IP to another is only reported.
func (Method) Handles(in method.Input, mon inventory.Daemon) bool {
	return mon.LacksGlobalIP() || in.LeavesGlobalIP(mon)
}

// Rank implements method.Interface.
func (Method) Rank(in method.Input, mon inventory.Daemon) method.Rank {
	if cmp.Or(method.DaemonBlocked(in, mon), method.CannotStartOnItsNode(in, mon)).Code != "" {
		return method.RankBlockedMon
	}
	return method.RankMon
}

// Needs implements method.Interface.
func (Method) Needs(method.Input) method.Needs { return method.Needs{} }

// Preconditions implements method.Interface.
func (Method) Preconditions(method.Input, inventory.Daemon) []method.Precondition { return beforeStop }

// Begin implements method.Interface.
func (Method) Begin(in method.Input, mon inventory.Daemon) (method.Step, reason.Reason) {
	if step, why := restartsBefore(in, mon); why.Code != "" {
		return step, why
	}
	return stop(in, mon, mon.Export.Migration), reason.Reason{Code: reason.MonStopped}
}

// Continue implements method.Interface.
func (Method) Continue(in method.Input) (method.Step, reason.Reason) {
	skipReason := in.SkipReason().Code
	stopped, isStopped := stoppedMon(in)
	start := method.Step{Action: method.StartMon, Daemon: stopped.Daemon}
	switch mon, isUnderWay := monBeingReplaced(in); {
	case isStopped && skipReason == reason.ClusterDeleting:
		// Rook no longer replaces it, and a deletion can hang for long.
		return start, reason.Reason{Code: reason.MonNotReplaced, Detail: "its CephCluster is being deleted"}
	case skipReason != "", in.Move != nil:
	case isUnderWay:
		return follow(in, mon)
	case isStopped:
		return start, reason.Reason{Code: reason.MonNotReplaced, Detail: "its migration record was lost"}
	}
	return method.Step{}, reason.Reason{}
}

// UnderWay implements method.Interface. A full reconcile would start the stopped mon.
func (Method) UnderWay(in method.Input) (method.Progress, bool) {
	mon, isUnderWay := monBeingReplaced(in)
	if !isUnderWay {
		return method.Progress{}, false
	}
	since := mon.Export.Migration.Since
	isInTime := in.Now.Before(in.PastOrZero(since).Add(replacementTimeout(in)))
	return method.Progress{
		Daemon: mon, From: mon.Address, Since: since, PausesRook: isInTime && !in.IsBlockedBySettings() && !in.NeedsReload(),
	}, true
}

// Outlook implements method.Interface.
func (Method) Summary(in method.Input, daemons int) method.Summary {
	// The longest that Rook took from the creation of a mon to the removal of the old one (measured, Rook 1.20.6).
	const replacing = 22 * time.Second
	return method.Summary{
		Name:     v1alpha1.MethodReplace,
		Replaces: true, Steps: daemons + restartsLeft(in, daemons), AtOnce: 1,
		Duration: time.Duration(daemons) * (in.Failover.Timeout + in.Failover.Interval + replacing),
		Obstacle: cmp.Or(noFailover(in, inventory.Daemon{}), timeoutTooShort(in, inventory.Daemon{})),
		Effects: fmt.Sprintf(
			"Each mon is stopped, and Rook replaces it after %s (spec.healthCheck.daemonHealth.mon.timeout, or "+
				"ROOK_MON_OUT_TIMEOUT in the operator). If Rook hasn't done so %s later, the mon is started again. "+
				"The other mons keep the quorum, so clients keep working, but you may want to silence alerts for "+
				"MON_DOWN. Clients that you have configured with mon addresses yourself need the new addresses "+
				"afterwards. Before the first replacement and after the last, all mons but one restart. This keeps "+
				"Ceph from giving the same ID to two clients, which would lose writes.",
			in.Failover.Timeout, in.Settings.Slack),
	}
}

// DryRun implements method.Interface.
func (Method) DryRun(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	if step.Action == method.Evict {
		return method.EvictPod(ctx, client.NewDryRunClient(w.Client), in.Namespace, step.Pod)
	}
	return w.DryRun(ctx, in, step)
}

// Execute implements method.Interface.
func (m Method) Execute(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	after := in.RookMemory
	switch step.Action {
	case BeginRestarts:
		// No mon must restart for a replacement that is denied.
		if err := w.DryRun(ctx, in, method.Step{Action: method.StopMon, Daemon: step.Daemon}); err != nil {
			return err
		}
		fallthrough
	case StoreRestarts:
		after.MonRestarts = RoundOf(step)
		return w.WriteMemory(ctx, in, after)
	case method.Evict:
		if err := m.DryRun(ctx, w, in, step); err != nil {
			return err
		}
		after.MonRestarts = RoundOf(step)
		if err := w.WriteMemory(ctx, in, after); err != nil {
			return err
		}
		return method.EvictPod(ctx, w.Client, in.Namespace, step.Pod)
	case method.StopMon:
		after.MonHost = v1alpha1.MonHost{Changing: true}
		after.MonRestarts.NeedsFinal = true
		if err := w.WriteMemory(ctx, in, after); err != nil {
			return err
		}
	default:
	}
	return w.Execute(ctx, in, step)
}
