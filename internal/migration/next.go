package migration

import (
	"maps"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/move"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/replace"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/roll"
)

// Methods returns the ways in which daemons get to their targets. A namespace uses the first one that is for the type
// of a daemon, and that it selects.
func Methods() []method.Interface {
	return []method.Interface{
		move.Method{},
		replace.Method{},
		roll.Method{},
	}
}

// Next returns the next step of a migration, and the reason for it.
func Next(f method.Input) (method.Step, reason.Reason) {
	if step, why := continued(f); why.Code != "" {
		return step, why
	}
	if why := f.SkipReason(); why.Code != "" {
		return method.Step{}, why
	}
	if step, isDue := noteMonHost(f); isDue {
		return step, reason.Reason{Code: reason.Settling}
	}
	daemons := remaining(f)
	if len(daemons) == 0 {
		return last(f)
	}
	next := daemons[0]
	m := f.MethodFor(next.Daemon.Type)
	if why, isBlocked := method.First(f, next, m.Preconditions(f, next)); isBlocked {
		return method.Step{Daemon: next.Daemon}, why
	}
	step, why := m.Begin(f, next)
	step.Method = m
	return step, why
}

// continued returns the step of the first method that has to act on what it has begun, or else the first wait.
func continued(f method.Input) (wait method.Step, waitsFor reason.Reason) {
	for _, m := range f.Methods {
		step, why := m.Continue(f)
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

// remaining returns the daemons to migrate, in their order.
func remaining(f method.Input) []inventory.Daemon {
	byRank := map[method.Rank][]inventory.Daemon{}
	for _, d := range inventory.Filter(f.Daemons, f.Remains) {
		rank := f.MethodFor(d.Daemon.Type).Rank(f, d)
		byRank[rank] = append(byRank[rank], d)
	}
	var all []inventory.Daemon
	for _, rank := range slices.Sorted(maps.Keys(byRank)) {
		all = append(all, byRank[rank]...)
	}
	return all
}

// blockedBy returns the first of the selected preconditions that blocks a daemon, or an empty Reason.
func blockedBy(f method.Input, d inventory.Daemon, isSelected func(method.Precondition) bool) reason.Reason {
	all := slices.Clone(f.MethodFor(d.Daemon.Type).Preconditions(f, d))
	why, _ := method.First(f, d, slices.DeleteFunc(all, func(p method.Precondition) bool { return !isSelected(p) }))
	return why
}

func isLasting(p method.Precondition) bool  { return p.IsLasting }
func isOfDaemon(p method.Precondition) bool { return p.IsOfDaemon }

func done(f method.Input) reason.Reason { return reason.Reason{Code: f.Cluster.Goal().Done} }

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
	return method.Step{}, done(f)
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
