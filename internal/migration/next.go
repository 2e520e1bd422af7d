package migration

import (
	"cmp"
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

// Methods returns the ways in which daemons get to their targets. A namespace uses the first one that is for the type
// of a daemon, and that it selects.
func Methods() []method.Interface {
	return []method.Interface{
		move.Method{},
		replace.Method{},
		batch.Method{},
		roll.Method{},
	}
}

// Next returns the next step of a migration, and the reason for it.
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
			// A repair only waits for a daemon that is still restarting. Everything else can last.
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

// waitsForFinish returns whether the methods finish their work before the next daemon gets its turn. A daemon that
// leaves its global IP goes first, unless it is blocked.
func waitsForFinish(in method.Input, next inventory.Daemon) bool {
	return next.Daemon.Type != rook.Mon && (!in.LeavesGlobalIP(next) || isRankedBlocked(in, next))
}

func isRankedBlocked(in method.Input, d inventory.Daemon) bool {
	return in.MethodFor(d.Daemon.Type).Rank(in, d) == method.RankBlocked
}

// gated returns the step, or the wait for method.Gate.
func applyGate(in method.Input, step method.Step, why reason.Reason) (method.Step, reason.Reason) {
	if blocker, isBlocked := method.Gate(in, step); isBlocked {
		return method.Step{Daemon: step.Daemon}, blocker
	}
	return step, why
}

// laterObstacle returns a lasting reason why daemons of another type cannot follow the first one. Its restart would
// then be in vain. Of those types, it checks each mon and the first of the other daemons. Single daemons that are
// blocked come last, and hold up no other.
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

// Continued returns the step of the first method that has to act on what it has begun, or else the first wait. The
// reason is empty if no step is under way.
func StepUnderWay(in method.Input) (wait method.Step, waitsFor reason.Reason) {
	for _, m := range in.Methods {
		step, why := m.Continue(in)
		if blocker, isBlocked := method.Gate(in, step); isBlocked {
			if _, isUnderWay := m.UnderWay(in); !isUnderWay {
				continue
			}
			step, why = method.Step{Daemon: step.Daemon}, blocker
		}
		if step.Action != method.Wait {
			step.Method = m
			return step, why
		}
		if waitsFor.Code == "" {
			wait, waitsFor = step, why
		}
	}
	return wait, waitsFor
}

// underWay returns the change that has begun and not ended, and its method. Without one, the method is nil.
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

// blockedBy returns the first of the selected preconditions that blocks a daemon, or an empty Reason.
func blockedBy(in method.Input, d inventory.Daemon, isSelected func(method.Precondition) bool) reason.Reason {
	all := slices.Clone(in.MethodFor(d.Daemon.Type).Preconditions(in, d))
	why, _ := method.FirstBlocker(in, d, slices.DeleteFunc(all, func(p method.Precondition) bool { return !isSelected(p) }))
	return why
}

func isLasting(p method.Precondition) bool   { return p.IsLasting }
func endsPause(p method.Precondition) bool   { return p.EndsPause }
func isPerDaemon(p method.Precondition) bool { return p.IsPerDaemon }

// done returns the state after the last step. The migration is only done if each address is the target, also that of a
// daemon which no method takes.
func finalState(in method.Input) reason.Reason {
	incomplete := method.ReasonListing(in.Daemons, reason.MigrationIncomplete, "", func(d inventory.Daemon) bool {
		if d.Listed.IsValid() && !d.Address.IsValid() && !d.Export.New {
			// The mon does not run now, and returns at this address.
			d.Deployed = true
			d.Address = d.Listed
		}
		return in.Cluster.IsOffTarget(d) && !in.IsLeftBehind(d)
	})
	return cmp.Or(incomplete, reason.Reason{Code: in.Cluster.Goal().Done})
}

// last returns the next step after all daemons have their addresses.
func finalStep(in method.Input) (method.Step, reason.Reason) {
	switch {
	case in.AwaitsMonHost():
		return method.Step{}, reason.Reason{
			Code: reason.ClusterNotReady, Detail: "Rook has to write the new mon addresses",
		}
	case mgrsNeedRestart(in):
		return nextMgrStep(in)
	}
	return method.Step{}, cmp.Or(stillRestarting(in), finalState(in))
}

// stillRestarting reports the daemons that restart at their pod IPs while the namespace asks for a rollback. A daemon
// that stays down does not count, because its address is not the cause.
func stillRestarting(in method.Input) reason.Reason {
	return method.ReasonListing(in.AtPodIPs, reason.Unavailable, "", func(d inventory.Daemon) bool {
		staysDown := d.Rollout.Replicas == 0 || d.Rollout.Down && roll.IsOverdue(in, d)
		return !in.Cluster.WantsGlobalIPs() && !d.Rollout.Available && !staysDown
	})
}

// isFinal returns whether no step can follow before an object changes. An MDS or mgr at its global IP can become
// unusable at any time.
func isIdle(in method.Input) bool {
	_, why := Next(in)
	canFail := slices.ContainsFunc(in.Daemons, func(d inventory.Daemon) bool { return !d.Daemon.Type.IsMonOrOSD() })
	if in.Cluster == nil {
		return true
	}
	return why == finalState(in) && !mgrsNeedRestart(in) && !in.Cluster.Paused() && !canFail
}
