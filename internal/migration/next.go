package migration

import (
	"cmp"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/batch"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/move"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/replace"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/roll"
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
func Next(f method.Input) (method.Step, reason.Reason) {
	if step, why := Continued(f); why.Code != "" {
		return step, why
	}
	if why := f.SkipReason(); why.Code != "" {
		return method.Step{}, why
	}
	if step, isDue := noteMonHost(f); isDue {
		return step, reason.Reason{Code: reason.Settling}
	}
	daemons := f.Remaining()
	if len(daemons) == 0 || daemons[0].Daemon.Type != rook.Mon && !f.LeavesGlobalIP(daemons[0]) {
		for _, m := range f.Methods {
			if step, why := m.Finish(f); why.Code != "" {
				step.Method = m
				return gated(f, step, why)
			}
		}
	}
	if len(daemons) == 0 {
		step, why := last(f)
		return gated(f, step, why)
	}
	next := daemons[0]
	m := f.MethodFor(next.Daemon.Type)
	if why, isBlocked := method.First(f, next, m.Preconditions(f, next)); isBlocked {
		return method.Step{Daemon: next.Daemon}, why
	}
	step, why := m.Begin(f, next)
	step.Method = m
	if step.Exception == method.NoException {
		if later, why := laterObstacle(f, daemons); why.Code != "" {
			return method.Step{Daemon: later}, why
		}
	}
	return gated(f, step, why)
}

// gated returns the step, or the wait for method.Gate.
func gated(f method.Input, step method.Step, why reason.Reason) (method.Step, reason.Reason) {
	if blocker, isBlocked := method.Gate(f, step); isBlocked {
		return method.Step{Daemon: step.Daemon}, blocker
	}
	return step, why
}

// laterObstacle returns a lasting reason why daemons of another type cannot follow the first one. Its restart would
// then be in vain. Of those types, it checks each mon and the first of the other daemons. Single daemons that are
// blocked come last, and hold up no other.
func laterObstacle(f method.Input, daemons []inventory.Daemon) (rook.Daemon, reason.Reason) {
	first := daemons[0]
	isChecked := map[rook.Type]bool{first.Daemon.Type: true}
	for _, d := range daemons {
		kind := d.Daemon.Type
		hasOtherGoal := f.LeavesGlobalIP(d) != f.LeavesGlobalIP(first)
		if isChecked[kind] || hasOtherGoal || f.MethodFor(kind).Rank(f, d) == method.RankBlocked {
			continue
		}
		isChecked[kind] = kind != rook.Mon
		if why := blockedBy(f, d, isLasting); why.Code != "" {
			return d.Daemon, why
		}
	}
	return rook.Daemon{}, reason.Reason{}
}

// Continued returns the step of the first method that has to act on what it has begun, or else the first wait. The
// reason is empty if no step is under way.
func Continued(f method.Input) (wait method.Step, waitsFor reason.Reason) {
	for _, m := range f.Methods {
		step, why := m.Continue(f)
		if blocker, isBlocked := method.Gate(f, step); isBlocked {
			if _, isUnderWay := m.UnderWay(f); !isUnderWay {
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
func underWay(f method.Input) (method.Progress, method.Interface) {
	if f.Cluster == nil {
		return method.Progress{}, nil
	}
	for _, m := range f.Methods {
		if p, isUnderWay := m.UnderWay(f); isUnderWay {
			return p, m
		}
	}
	return method.Progress{}, nil
}

// blockedBy returns the first of the selected preconditions that blocks a daemon, or an empty Reason.
func blockedBy(f method.Input, d inventory.Daemon, isSelected func(method.Precondition) bool) reason.Reason {
	all := slices.Clone(f.MethodFor(d.Daemon.Type).Preconditions(f, d))
	why, _ := method.First(f, d, slices.DeleteFunc(all, func(p method.Precondition) bool { return !isSelected(p) }))
	return why
}

func isLasting(p method.Precondition) bool  { return p.IsLasting }
func endsPause(p method.Precondition) bool  { return p.EndsPause }
func isOfDaemon(p method.Precondition) bool { return p.IsOfDaemon }

// done returns the state after the last step. The migration is only done if each address is the target, also that of a
// daemon which no method takes.
func done(f method.Input) reason.Reason {
	incomplete := method.About(f.Daemons, reason.MigrationIncomplete, "", func(d inventory.Daemon) bool {
		if d.Listed.IsValid() && !d.Address.IsValid() && !d.Export.New {
			// The mon does not run now, and returns at this address.
			d.Deployed = true
			d.Address = d.Listed
		}
		return f.Cluster.IsOffTarget(d) && !f.IsLeftBehind(d)
	})
	return cmp.Or(incomplete, reason.Reason{Code: f.Cluster.Goal().Done})
}

// last returns the next step after all daemons have their addresses.
func last(f method.Input) (method.Step, reason.Reason) {
	switch {
	case f.AwaitsMonHost():
		return method.Step{}, reason.Reason{
			Code: reason.ClusterNotReady, Detail: "it has to write the new addresses of the mons",
		}
	case restartsMgrs(f):
		return nextMgr(f)
	}
	return method.Step{}, cmp.Or(stillRestarting(f), done(f))
}

// stillRestarting reports the daemons that restart at their pod IPs while the namespace asks for a rollback. A daemon
// that stays down does not count, because its address is not the cause.
func stillRestarting(f method.Input) reason.Reason {
	return method.About(f.AtPodIPs, reason.Unavailable, "", func(d inventory.Daemon) bool {
		staysDown := d.Rollout.Replicas == 0 || d.Rollout.Down && roll.IsOverdue(f, d)
		return !f.Cluster.WantsGlobalIPs() && !d.Rollout.Available && !staysDown
	})
}

// isFinal returns whether no step can follow before an object changes. An MDS or mgr at its global IP can become
// unusable at any time.
func isFinal(f method.Input) bool {
	_, why := Next(f)
	canFail := slices.ContainsFunc(f.Daemons, func(d inventory.Daemon) bool { return !d.Daemon.Type.IsMonOrOSD() })
	if f.Cluster == nil {
		return true
	}
	return why == done(f) && !restartsMgrs(f) && !f.Cluster.Paused() && !canFail
}
