package migration

import (
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/roll"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Blocker is a problem that a step of the migration would have to wait for.
type Blocker struct {
	// Daemon is the first daemon that would have to wait. Its ID is empty if the whole cluster is skipped.
	Daemon rook.Daemon
	Why    reason.Reason
}

// Blockers returns every problem that would block one of the remaining steps if that step were due now. It leaves out
// the waits that are a normal part of a migration, and the fact that the admin has suspended it. The caller must have
// added the nodes to the input with ReadNodes.
func Blockers(in method.Input) []Blocker {
	if in.Cluster == nil {
		return nil
	}
	in.IncludeLaterSteps = true
	isBusy := hasRecentActivity(in)
	remaining := in.Remaining()
	ignored := []reason.Code{"", reason.Settling, reason.MonHostSpreading, reason.MigrationOff}
	if in.Floating || in.Failover.External || in.List.External {
		// Such a mon is a blocker of its own, and is also the reason why the numbers of mons differ.
		ignored = append(ignored, reason.MonCountDiffers)
	}
	var blockers []Blocker
	add := func(d rook.Daemon, why reason.Reason, isPerDaemon bool) {
		isKnown := !isPerDaemon && slices.ContainsFunc(blockers, func(b Blocker) bool {
			return b.Why.Code == why.Code && strings.HasPrefix(b.Why.Detail, why.Detail)
		})
		if !isKnown && !slices.Contains(ignored, why.Code) {
			blockers = append(blockers, Blocker{Daemon: d, Why: why})
		}
	}
	// addLasting adds the problems that block every restart, and that can't be the effect of an earlier restart.
	addLasting := func(d inventory.Daemon) {
		for _, check := range []method.Check{method.ReconcileSkipped, method.StatusOld, method.CephUnhealthy} {
			add(d.Daemon, check(withoutRestarts(in), d), false)
		}
	}
	// An unsupported setting also matters before there are any daemons.
	skip := in.SkipReason()
	isUnsupported := skip.ClusterCause != 0 && skip.Code.Class() == reason.Unhealthy
	if isUnsupported || len(remaining) > 0 {
		add(rook.Daemon{}, skip, false)
	}
	change, _ := changeUnderWay(in)
	if mon := change.Daemon; mon.Move != nil {
		needsNewPod := !mon.Rollout.Available || mon.Address != mon.Move.To
		if needsNewPod {
			add(mon.Daemon, method.CannotStart(in, mon), true)
		}
	}
	isChecked := map[rook.Type]bool{}
	for _, d := range remaining {
		if d.Daemon == change.Daemon.Daemon {
			continue
		}
		isFirst := !isChecked[d.Daemon.Type] || d.Daemon.Type == rook.Mon
		isChecked[d.Daemon.Type] = !roll.IsRepair(d)
		for _, p := range in.MethodFor(d.Daemon.Type).Preconditions(in, d) {
			isCheckedForType := !p.IsPerDaemon && !isFirst
			isNormalWait := isBusy && !p.EndsPause
			if isCheckedForType || isNormalWait {
				continue
			}
			why := p.Check(in, d)
			isOwnEffect := why.Code == reason.ClusterNotReady || why.Code == reason.CephUnhealthy
			if !isBusy || !isOwnEffect {
				add(d.Daemon, why, p.IsPerDaemon)
			}
		}
		if isBusy && isFirst && !d.HasDrifted() && !roll.IsRepair(d) {
			addLasting(d)
		}
	}
	for _, d := range restartedAfterMons(in, remaining) {
		add(d.Daemon, method.CannotStart(in, d), true)
		add(d.Daemon, method.DeploymentSkipped(in, d), true)
		if len(remaining) == 0 {
			addLasting(d)
		}
	}
	return blockers
}

// restartedAfterMons returns the mons and mgrs that keep their addresses, but still have to restart after the mons have
// been migrated.
func restartedAfterMons(in method.Input, remaining []inventory.Daemon) []inventory.Daemon {
	hasMons := slices.ContainsFunc(remaining, func(d inventory.Daemon) bool { return d.Daemon.Type == rook.Mon })
	mgrsWillRestart := func() bool { return hasMons || in.AwaitsMonHost() || mgrsNeedRestart(in) }
	return inventory.Filter(slices.Concat(in.Daemons, in.AtPodIPs), func(d inventory.Daemon) bool {
		isOldMgr := d.Daemon.Type == rook.Mgr && mgrsWillRestart()
		isOldMon := d.Daemon.Type == rook.Mon && in.RookMemory.MonRestarts.NeedsFinal
		needsRestart := isOldMgr || isOldMon
		return d.Deployed && !in.NeedsMigration(d) && !in.IsLeftBehind(d) && needsRestart
	})
}

// restartAftermath is how long the effects of a restart can remain visible in Ceph and Rook.
const restartAftermath = 5 * time.Minute

// hasRecentActivity reports whether the migration itself could be the reason why daemons are down or Rook is
// reconciling.
func hasRecentActivity(in method.Input) bool {
	if _, m := changeUnderWay(in); m != nil || in.Cluster.Paused() || in.List.Stale > 0 {
		return true
	}
	all := slices.Concat(in.Daemons, in.AtPodIPs)
	isRecent := func(at time.Time) bool { return in.Now.Sub(in.PastOrZero(at)) < restartAftermath }
	return isRecent(in.RookMemory.MonRestarts.Evicted.Time) || isRecent(in.RookMemory.TokenCorrectSince) ||
		slices.ContainsFunc(all, func(d inventory.Daemon) bool {
			isRestarting := d.IsUnconfirmed() && !roll.IsOverdue(in, d)
			return d.IsMarked() || isRestarting || isRecent(d.Export.Asked.At)
		})
}

// HasLastingHealthProblem reports whether Ceph's health blocks the migration because of something that restarting a
// daemon doesn't cause, such as the noout flag or a full OSD.
func HasLastingHealthProblem(in method.Input) bool {
	return method.CephUnhealthy(withoutRestarts(in), inventory.Daemon{}).Code != ""
}

// IsDownForAnotherCause reports whether the migration is waiting for a daemon that is down, although it hasn't
// restarted anything recently. step is the reason that the leader has reported. Data recovery alone doesn't count,
// because it can continue long after a restart.
func IsDownForAnotherCause(in method.Input, step reason.Code) bool {
	isDownInCeph := len(in.List.OutOfQuorum) > 0 || slices.ContainsFunc(in.Health.Checks, isDownCheck)
	isUnhealthyBecauseDown := step == reason.CephUnhealthy && isDownInCeph
	isDown := step == reason.Unavailable || step == reason.MonCountDiffers || isUnhealthyBecauseDown
	return isDown && !hasRecentActivity(in)
}

func isDownCheck(check string) bool { return strings.HasSuffix(check, "_DOWN") }

// withoutRestarts returns a copy of the input without the health problems that restarting a daemon causes.
func withoutRestarts(in method.Input) method.Input {
	in.List.OutOfQuorum = nil
	in.Health.Checks = slices.DeleteFunc(slices.Clone(in.Health.Checks), func(check string) bool {
		return isDownCheck(check) ||
			slices.Contains([]string{"PG_DEGRADED", "PG_AVAILABILITY", "FS_DEGRADED"}, check)
	})
	return in
}
