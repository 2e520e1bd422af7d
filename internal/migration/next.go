package migration

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Action is the action of a step.
type Action string

// The actions.
const (
	// Wait changes nothing.
	Wait Action = ""
	// StopMon stores the start of the replacement, and stops the mon.
	StopMon Action = "stop mon"
	// StartMon stores that the replacement failed, and starts the mon again.
	StartMon Action = "start mon"
	// StoreProgress stores the result of the replacement of a mon.
	StoreProgress Action = "store progress"
	// WriteDaemon annotates a daemon, so that admission gives it the address Step.For.
	WriteDaemon Action = "write daemon"
	// StartMove creates the MonMove, ReverseMove turns it back, and EndMove deletes it. Each then does WriteList.
	StartMove   Action = "start the move of"
	ReverseMove Action = "reverse the move of"
	EndMove     Action = "end the move of"
	// WriteList writes the address of a mon that moves into Rook's mon endpoints.
	WriteList Action = "write the mon endpoints for"
	// NoteMonHost stores Step.MonHost.
	NoteMonHost Action = "store the progress of the mgrs in"
	// EvictMgr evicts Step.Pod.
	EvictMgr Action = "evict"
)

// Step is the next step of a migration.
type Step struct {
	Action Action
	// Daemon is the daemon to change or to wait for. It has no ID if the step is about the whole cluster.
	Daemon rook.Daemon
	// Migration is the new progress of the daemon.
	Migration inventory.Migration
	// For is the address that WriteDaemon gives, or none for the pod IP.
	For netip.Addr
	// Move is the move that the step is about, as it is after the step.
	Move    inventory.Move
	MonHost v1alpha1.MonHost
	Pod     inventory.Pod
}

// Next returns the next step of a migration, and the reason for it.
func Next(f Input) (Step, reason.Reason) {
	if why := f.SkipReason(); why.Code != "" {
		if mon, stopped := f.stoppedMon(); stopped && why.Code == reason.ClusterDeleting {
			// Rook no longer replaces it, and a deletion can hang for long.
			return Step{Action: StartMon, Daemon: mon.Daemon},
				reason.Reason{Code: reason.MonNotReplaced, Detail: "its CephCluster is being deleted"}
		}
		return Step{}, why
	}
	// An unusable MDS does not wait for a healthy cluster, because the cluster can be unhealthy without it.
	unusable, isUnusable := f.unusable()
	if step, why, isUnderWay := f.underWay(); isUnderWay {
		if step.Action == Wait && isUnusable {
			return f.restorePodIP(unusable)
		}
		return step, why
	}
	if mon, stopped := f.stoppedMon(); stopped {
		return Step{Action: StartMon, Daemon: mon.Daemon},
			reason.Reason{Code: reason.MonNotReplaced, Detail: "its record is lost"}
	}
	if isUnusable {
		return f.restorePodIP(unusable)
	}
	if step, isDue := f.noteMonHost(); isDue {
		return step, reason.Reason{Code: reason.Settling}
	}
	remaining := f.remaining()
	if len(remaining) == 0 {
		return f.last()
	}
	next := remaining[0]
	if why, isBlocked := f.blocker(next); isBlocked {
		return Step{Daemon: next.Daemon}, why
	}
	if next.Daemon.Type == rook.Mon && f.movesMons() {
		return f.startMove(next)
	}
	if next.Daemon.Type == rook.Mon {
		return f.stop(next, next.Export.Migration), reason.Reason{Code: reason.MonStopped}
	}
	if next.Disabled {
		return f.restorePodIP(next)
	}
	step := Step{
		Action: WriteDaemon, Daemon: next.Daemon, For: next.Export.GlobalIP,
		Migration: inventory.Migration{Failed: next.Export.Migration.Failed},
	}
	return step, reason.Reason{Code: reason.DaemonRestarts, Detail: step.For.String()}
}

// underWay returns the next step for a mon that moves or is being replaced.
func (f Input) underWay() (Step, reason.Reason, bool) {
	if f.Move != nil {
		step, why := f.followMove(*f.Move)
		return step, why, true
	}
	if mon, isUnderWay := f.migrating(); isUnderWay {
		step, why := f.follow(mon)
		return step, why, true
	}
	return Step{}, reason.Reason{}, false
}

// last returns the next step after all daemons have their addresses.
func (f Input) last() (Step, reason.Reason) {
	switch {
	case f.awaitsMonHost():
		return Step{}, reason.Reason{
			Code: reason.ClusterNotReady, Detail: "it has to write the new addresses of the mons",
		}
	case f.restartsMgrs():
		return f.nextMgr()
	}
	return Step{}, f.done()
}

func (f Input) done() reason.Reason {
	if f.rollsBack() {
		return reason.Reason{Code: reason.RollbackDone}
	}
	return reason.Reason{Code: reason.MigrationDone}
}

// isFinal returns whether no step can follow before an object changes. An MDS or mgr at its global IP can become
// unusable at any time.
func (f Input) isFinal() bool {
	_, why := Next(f)
	canFail := slices.ContainsFunc(f.Daemons, func(d inventory.Daemon) bool { return !d.Daemon.Type.IsMonOrOSD() })
	if f.Cluster == nil {
		return true
	}
	return why == f.done() && !f.restartsMgrs() && !f.Cluster.Paused() && !canFail
}

// restorePodIP returns the step that gives an MDS or mgr its pod IP again. One that was down at its global IP is tried
// again after a delay.
func (f Input) restorePodIP(d inventory.Daemon) (Step, reason.Reason) {
	step := Step{Action: WriteDaemon, Daemon: d.Daemon}
	if d.Disabled || f.isAddressReleased(d) {
		return step, reason.Reason{Code: reason.PodIPRestored}
	}
	before := d.Export.Migration
	if d.Rollout.AvailableSince.Sub(d.Export.Asked.At) > retryDelays[0] {
		// It has run at its global IP, so its node may have failed.
		before.Failed = 0
	}
	step.Migration = f.failed(before)
	return step, reason.Reason{
		Code: reason.NotStarted, Detail: "the next try is after " + clock(step.Migration.RetryAt),
	}
}

// disabledReason returns why no new step begins, or an empty Reason. A step that is under way continues.
func (f Input) disabledReason() reason.Reason {
	if f.Settings.Disabled {
		return reason.Reason{Code: reason.MigrationOff, Detail: "--migrate of the manager is false"}
	}
	if why := f.Cluster.NetworkProblem(); why.Code != "" {
		return why
	}
	if method := f.NamespaceSettings.UnknownMethod; method != "" {
		return reason.Reason{Code: reason.SettingInvalid, Detail: fmt.Sprintf("label %s is %q: set it to %s or %s",
			v1alpha1.MonMigrationLabel, method, v1alpha1.MonMigrationInPlace, v1alpha1.MonMigrationReplace)}
	}
	off := f.NamespaceSettings.Migrate == v1alpha1.MigrateDisabled ||
		f.NamespaceSettings.Migrate == v1alpha1.MigratePaused
	return when(off, reason.MigrationOff, "%s on the namespace is %s", v1alpha1.MigrateKey, f.NamespaceSettings.Migrate)
}

// stop returns the step that stops a mon, for the first time or again.
func (f Input) stop(mon inventory.Daemon, attempt inventory.Migration) Step {
	attempt.Since = f.Now.UTC().Truncate(time.Second)
	attempt.Generation = mon.Rollout.Generation
	attempt.RetryAt = time.Time{}
	attempt.Newest = ""
	for _, other := range f.mons() {
		if isLater(other.Daemon.ID, attempt.Newest) {
			attempt.Newest = other.Daemon.ID
		}
	}
	return Step{Action: StopMon, Daemon: mon.Daemon, Migration: attempt}
}
