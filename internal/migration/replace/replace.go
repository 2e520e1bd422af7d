// Package replace implements the migration method that stops a mon, so that Rook's failover replaces it with a new mon
// at the target address, and it restarts the other mons to make that safe. It doesn't create the new mon or give it its
// address, which Rook and the webhook do.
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
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Method migrates mons by having Rook replace them. It implements method.Interface.
type Method struct{}

// SupportsType reports whether the type is a mon.
func (Method) SupportsType(kind rook.Type) bool { return kind == rook.Mon }

// IsSelected is always true, because this method is the fallback for mons.
func (Method) IsSelected(method.Input) bool { return true }

// Handles reports whether the mon has never had a global IP, or has to leave it. A mon that has drifted from one global
// IP to another is only reported, not replaced.
func (Method) Handles(in method.Input, mon inventory.Daemon) bool {
	return mon.LacksGlobalIP() || in.LeavesGlobalIP(mon)
}

// Rank puts a blocked mon behind the other mons.
func (Method) Rank(in method.Input, mon inventory.Daemon) method.Rank {
	if cmp.Or(method.DaemonBlocked(in, mon), method.CannotStartOnItsNode(in, mon)).Code != "" {
		return method.RankBlockedMon
	}
	return method.RankMon
}

// Needs is empty, because this method doesn't need anything beyond the usual input.
func (Method) Needs(method.Input) method.Needs { return method.Needs{} }

// Preconditions returns the checks before a mon is stopped.
func (Method) Preconditions(method.Input, inventory.Daemon) []method.Precondition { return beforeStop }

// Begin returns the step that stops the mon, or the next step of the restarts that have to precede it.
func (Method) Begin(in method.Input, mon inventory.Daemon) (method.Step, reason.Reason) {
	if step, why := restartsBefore(in, mon); why.Code != "" {
		return step, why
	}
	return stop(in, mon, mon.Export.Migration), reason.Reason{Code: reason.MonStopped}
}

// Continue follows the replacement that is under way. It also starts a stopped mon again if its record was lost or its
// CephCluster is being deleted.
func (Method) Continue(in method.Input) (method.Step, reason.Reason) {
	skipReason := in.SkipReason().Code
	stopped, isStopped := stoppedMon(in)
	start := method.Step{Action: method.StartMon, Daemon: stopped.Daemon}
	switch mon, isUnderWay := monBeingReplaced(in); {
	case isStopped && skipReason == reason.ClusterDeleting:
		// Rook won't replace the mon any more, and the deletion can be blocked for a long time.
		return start, reason.Reason{Code: reason.MonNotReplaced, Detail: "its CephCluster is being deleted"}
	case skipReason != "", in.Move != nil:
	case isUnderWay:
		return follow(in, mon)
	case isStopped:
		return start, reason.Reason{Code: reason.MonNotReplaced, Detail: "its migration record was lost"}
	}
	return method.Step{}, reason.Reason{}
}

// UnderWay returns the current replacement. Rook stays paused for it, because a full reconcile would start the stopped
// mon again.
func (Method) UnderWay(in method.Input) (method.Progress, bool) {
	mon, isUnderWay := monBeingReplaced(in)
	if !isUnderWay {
		return method.Progress{}, false
	}
	since := mon.Export.Migration.Since
	isInTime := in.Now.Before(in.PastOrZero(since).Add(replacementTimeout(in)))
	return method.Progress{
		Daemon: mon, From: mon.Address, Since: since,
		PausesRook: isInTime && !in.IsBlockedBySettings() && !in.NeedsReload(),
	}, true
}

// Summary describes replacing the given number of mons.
func (Method) Summary(in method.Input, daemons int) method.Summary {
	// The longest time that we measured from the creation of a mon to the removal of the old one, with Rook 1.20.6.
	const replacing = 22 * time.Second
	return method.Summary{
		Name:     v1alpha1.MethodReplace,
		Replaces: true, Steps: daemons + restartsLeft(in, daemons), AtOnce: 1,
		Duration: time.Duration(daemons) * (in.Failover.Timeout + in.Failover.Interval + replacing),
		Obstacle: cmp.Or(noFailover(in, inventory.Daemon{}), timeoutTooShort(in, inventory.Daemon{})),
		Effects: fmt.Sprintf(
			"Each mon is stopped, and Rook replaces it after %s (%s). "+
				"If Rook hasn't done so %s later, the mon is started again. "+
				"The other mons keep the quorum, so clients keep working, but you may want to silence alerts for "+
				"MON_DOWN. Clients that you have configured with mon addresses yourself need the new addresses "+
				"afterwards. Before the first replacement and after the last, all mons but one restart. This keeps "+
				"Ceph from giving the same ID to two clients, which would lose writes.",
			in.Failover.Timeout, in.Failover.TimeoutSetting(), in.Settings.Slack),
	}
}

// DryRun tests the eviction of a mon's pod, or the write that stops a mon.
func (Method) DryRun(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	if step.Action == method.Evict {
		return method.EvictPod(ctx, client.NewDryRunClient(w.Client), in.Namespace, step.Pod)
	}
	return w.DryRun(ctx, in, step)
}

// Execute performs a step. Before it evicts or stops a mon, it stores which restarts are done or will be needed, so
// that a new leader knows about them.
func (m Method) Execute(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	after := in.RookMemory
	switch step.Action {
	case BeginRestarts:
		// Don't restart any mon for a replacement that would be denied.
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

// TryWrites tries to stop the mon, and to evict its pod.
func (Method) TryWrites(ctx context.Context, api client.Client, in method.Input, mon inventory.Daemon) []error {
	errs := []error{method.TryStop(ctx, api, mon)}
	isOwn := func(pod inventory.Pod) bool { return pod.Deployment == mon.Daemon.Name() }
	// During a step, our own budget and Rook's both cover the pod, and the API server refuses to choose between them.
	if i := slices.IndexFunc(in.Pods, isOwn); i >= 0 && !in.Cluster.Paused() {
		errs = append(errs, method.TryEviction(ctx, api, in.Namespace, in.Pods[i]))
	}
	return errs
}
