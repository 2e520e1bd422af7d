package migration

import (
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/batch"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/move"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/replace"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/roll"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Methods returns all migration methods in order of preference. For each type of daemon, a namespace uses the first
// method that supports the type and is selected.
func Methods() []method.Interface {
	return []method.Interface{
		move.Method{},
		replace.Method{},
		batch.Method{},
		roll.Method{},
	}
}

// Next returns the next step of a namespace's migration, and the reason to report for it. If nothing can be done now,
// the step's action is method.Wait, and the reason says why.
//
// A change that is under way always comes first. After that, Next takes the first remaining daemon, and lets its method
// begin if all preconditions pass.
func Next(in method.Input) (method.Step, reason.Reason) {
	if step, why := StepUnderWay(in); why.Code != "" {
		return step, why
	}
	if why := in.SkipReason(); why.Code != "" {
		return method.Step{}, why
	}
	if step, isDue := storeMonHostStep(in); isDue {
		return step, reason.Reason{Code: reason.Settling}
	}
	daemons := in.Remaining()
	if len(daemons) == 0 || waitsForFinish(in, daemons[0]) {
		isRepair := len(daemons) > 0 && roll.IsRepair(daemons[0]) && !isRankedBlocked(in, daemons[0])
		for _, m := range in.Methods {
			step, why := m.Finish(in)
			// A repair only waits for a daemon that is still restarting, because any other wait can last indefinitely.
			isOvertaken := isRepair && why.Code != reason.DaemonRestarts
			if why.Code != "" && !isOvertaken {
				step.Method = m
				return applyGate(in, step, why)
			}
		}
	}
	if len(daemons) == 0 {
		step, why := finalStep(in)
		return applyGate(in, step, why)
	}
	next := daemons[0]
	if next.Daemon.Type == rook.OSD && isRankedBlocked(in, next) && mgrsNeedRestart(in) {
		// An OSD can wait for days, for example for a new disk. The mgrs must not keep the old mon addresses that long.
		step, why := nextMgrStep(in)
		if step, why = applyGate(in, step, why); step.Action != method.Wait {
			return step, why
		}
	}
	m := in.MethodFor(next.Daemon.Type)
	if why, isBlocked := method.FirstBlocker(in, next, m.Preconditions(in, next)); isBlocked {
		return method.Step{Daemon: next.Daemon}, why
	}
	step, why := m.Begin(in, next)
	step.Method = m
	if step.Exception == method.NoException || step.Exception == method.Replacement {
		if later, why := laterBlocker(in, daemons); why.Code != "" {
			return method.Step{Daemon: later}, why
		}
	}
	return applyGate(in, step, why)
}

// waitsForFinish reports whether the methods have to finish their earlier work before next is migrated. Mons never wait
// for that. Neither does a daemon that leaves its global IP, unless it is blocked anyway.
func waitsForFinish(in method.Input, next inventory.Daemon) bool {
	if next.Daemon.Type == rook.Mon {
		return false
	}
	return !in.LeavesGlobalIP(next) || isRankedBlocked(in, next)
}

func isRankedBlocked(in method.Input, d inventory.Daemon) bool {
	return in.MethodFor(d.Daemon.Type).Rank(in, d) == method.RankBlocked
}

// applyGate returns the step and its reason if method.Gate allows the step, and otherwise a wait with the gate's
// reason.
func applyGate(in method.Input, step method.Step, why reason.Reason) (method.Step, reason.Reason) {
	if blocker, isBlocked := method.Gate(in, step); isBlocked {
		return method.Step{Daemon: step.Daemon}, blocker
	}
	return step, why
}

// laterBlocker returns a daemon of another type than daemons[0] that a lasting problem would block, and that problem.
// Restarting the first daemon would be pointless if the migration couldn't be completed afterwards.
//
// It checks every mon, but only the first daemon of each other type. It skips daemons that are migrated in the opposite
// direction, and those that are blocked individually, which come last and don't hold up the others.
func laterBlocker(in method.Input, daemons []inventory.Daemon) (rook.Daemon, reason.Reason) {
	first := daemons[0]
	isChecked := map[rook.Type]bool{first.Daemon.Type: true}
	for _, d := range daemons {
		kind := d.Daemon.Type
		hasOtherGoal := in.LeavesGlobalIP(d) != in.LeavesGlobalIP(first)
		if isChecked[kind] || hasOtherGoal || isRankedBlocked(in, d) {
			continue
		}
		isChecked[kind] = kind != rook.Mon
		if why := blockedBy(in, d, isLasting); why.Code != "" {
			return d.Daemon, why
		}
	}
	return rook.Daemon{}, reason.Reason{}
}

// StepUnderWay returns the next step of a change that a method has already begun. A method that has something to do
// takes precedence over one that is only waiting. The reason is empty if no change is under way.
func StepUnderWay(in method.Input) (wait method.Step, waitsFor reason.Reason) {
	for _, m := range in.Methods {
		step, why := m.Continue(in)
		if blocker, isBlocked := method.Gate(in, step); isBlocked {
			if _, isUnderWay := m.UnderWay(in); !isUnderWay {
				continue
			}
			step = method.Step{Daemon: step.Daemon}
			why = blocker
		}
		if step.Action != method.Wait {
			step.Method = m
			return step, why
		}
		if waitsFor.Code == "" {
			wait = step
			waitsFor = why
		}
	}
	return wait, waitsFor
}

// changeUnderWay returns the change that has begun but isn't complete, and the method that it belongs to. The method is
// nil if there is no such change.
func changeUnderWay(in method.Input) (method.Progress, method.Interface) {
	if in.Cluster == nil {
		return method.Progress{}, nil
	}
	for _, m := range in.Methods {
		if p, isUnderWay := m.UnderWay(in); isUnderWay {
			return p, m
		}
	}
	return method.Progress{}, nil
}

// blockedBy returns the reason of the first precondition that blocks the daemon, or an empty Reason. It only evaluates
// the preconditions that isSelected accepts.
func blockedBy(in method.Input, d inventory.Daemon, isSelected func(method.Precondition) bool) reason.Reason {
	all := slices.Clone(in.MethodFor(d.Daemon.Type).Preconditions(in, d))
	selected := slices.DeleteFunc(all, func(p method.Precondition) bool { return !isSelected(p) })
	why, _ := method.FirstBlocker(in, d, selected)
	return why
}

func isLasting(p method.Precondition) bool   { return p.IsLasting }
func endsPause(p method.Precondition) bool   { return p.EndsPause }
func isPerDaemon(p method.Precondition) bool { return p.IsPerDaemon }

// finalState returns the state to report when no steps are left. The migration is only done if every daemon is at its
// target, including those that no method handles.
func finalState(in method.Input) reason.Reason {
	incomplete := method.ReasonListing(in.Daemons, reason.MigrationIncomplete, "", func(d inventory.Daemon) bool {
		if d.Listed.IsValid() && !d.Address.IsValid() && !d.Export.New {
			// This mon isn't running, but it will come back at the address in Rook's list.
			d.Deployed = true
			d.Address = d.Listed
		}
		return in.Cluster.IsOffTarget(d) && !in.IsLeftBehind(d)
	})
	if incomplete.Code != "" {
		return incomplete
	}
	return reason.Reason{Code: in.Cluster.Goal().Done}
}

// finalStep returns the next step once no daemon needs a new address any more.
func finalStep(in method.Input) (method.Step, reason.Reason) {
	switch {
	case in.AwaitsMonHost():
		return method.Step{}, reason.Reason{
			Code: reason.ClusterNotReady, Detail: "Rook has to write the new mon addresses",
		}
	case mgrsNeedRestart(in):
		return nextMgrStep(in)
	}
	if why := stillRestarting(in); why.Code != "" {
		return method.Step{}, why
	}
	return method.Step{}, finalState(in)
}

// stillRestarting reports the daemons that are still restarting at their pod IPs at the end of a rollback. It ignores a
// daemon that stays down, because the address can't be the cause of that.
func stillRestarting(in method.Input) reason.Reason {
	return method.ReasonListing(in.AtPodIPs, reason.Unavailable, "", func(d inventory.Daemon) bool {
		isDownTooLong := d.Rollout.Down && roll.IsOverdue(in, d)
		staysDown := d.Rollout.Replicas == 0 || isDownTooLong
		return !in.Cluster.WantsGlobalIPs() && !d.Rollout.Available && !staysDown
	})
}

// isIdle reports whether no step can become due until an object changes, so that the namespace doesn't have to be
// requeued. That is never true while an MDS or mgr is managed, because it can become unusable at its global IP at any
// time.
func isIdle(in method.Input) bool {
	_, why := Next(in)
	canFail := slices.ContainsFunc(in.Daemons, func(d inventory.Daemon) bool { return !d.Daemon.Type.IsMonOrOSD() })
	if in.Cluster == nil {
		return true
	}
	return why == finalState(in) && !mgrsNeedRestart(in) && !in.Cluster.Paused() && !canFail
}
