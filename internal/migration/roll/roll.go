// Package roll is the method for OSDs, MDS daemons and mgrs. It annotates a Deployment, so that admission changes its
// address and the daemon restarts there.
package roll

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Method implements method.Interface.
type Method struct{}

// IsFor implements method.Interface.
func (Method) SupportsType(kind rook.Type) bool { return kind != rook.Mon }

// IsSelected implements method.Interface.
func (Method) IsSelected(method.Input) bool { return true }

// Takes implements method.Interface.
func (Method) Handles(method.Input, inventory.Daemon) bool { return true }

// Rank implements method.Interface.
func (Method) Rank(in method.Input, d inventory.Daemon) method.Rank {
	switch {
	case cmp.Or(blocked(in, d), failedBefore(in, d), method.RouteProblem(in, d)).Code != "":
		return method.RankBlocked
	case IsRepair(d):
		return method.RankLostOSD
	case in.LeavesGlobalIP(d):
		return method.RankBackToPodIP
	case len(in.Routes) >= method.MaxRoutes && in.Route(d).Verdict == reach.NotChecked:
		return method.RankNotChecked
	case d.Daemon.Type == rook.OSD:
		return method.RankOSD
	}
	return method.RankMDSOrMgr
}

// Needs implements method.Interface.
func (Method) Needs(in method.Input) method.Needs {
	_, isUnusable := findUnusable(in)
	isDisabled := func(d inventory.Daemon) bool {
		return in.NeedsMigration(d) && in.LeavesGlobalIP(d) && in.Cluster.WantsGlobalIPs()
	}
	return method.Needs{
		Routes: slices.Concat(in.RoutesTo(unconfirmed(in)), in.RoutesTo(Candidates(in))),
		Nodes:  isUnusable || len(unconfirmed(in)) > 0 || slices.ContainsFunc(in.Daemons, isDisabled),
	}
}

// IsRepair returns whether the daemon is an OSD that its clients can't use until it restarts: it advertises a global IP
// that it has lost, or one that doesn't work and that it has to leave.
func IsRepair(d inventory.Daemon) bool {
	return d.Daemon.Type == rook.OSD && (d.HasDrifted() || d.IsCutOff)
}

// Due returns the daemons that could restart now if their addresses work. The next one is first. The others follow
// host by host, so that method.MaxRoutes divides few hosts.
func Candidates(in method.Input) []inventory.Daemon {
	in.Routes = nil
	remaining := in.Remaining()
	if len(remaining) == 0 || remaining[0].Daemon.Type == rook.Mon {
		return nil
	}
	next := remaining[0]
	if _, isBlocked := method.FirstBlocker(in, next, Method{}.Preconditions(in, next)); isBlocked {
		return nil
	}
	slices.SortStableFunc(remaining[1:], func(a, b inventory.Daemon) int {
		return strings.Compare(a.Rollout.Host, b.Rollout.Host)
	})
	return inventory.Filter(remaining, func(d inventory.Daemon) bool {
		return d.Daemon.Type != rook.Mon && blocked(in, d).Code == ""
	})
}

// Preconditions implements method.Interface.
func (Method) Preconditions(in method.Input, d inventory.Daemon) []method.Precondition {
	switch {
	case IsRepair(d) && d.IsCutOff:
		return beforeCutOff
	case IsRepair(d):
		return beforeRepair
	case !in.LeavesGlobalIP(d):
		return beforeGlobalIP
	case in.Cluster.WantsGlobalIPs():
		return beforeDisabling
	}
	return beforeRollback
}

// Begin implements method.Interface.
func (Method) Begin(in method.Input, d inventory.Daemon) (step method.Step, why reason.Reason) {
	if in.LeavesGlobalIP(d) {
		step, why = restorePodIP(in, d)
	} else {
		step = method.Step{
			Action: method.AnnotateDaemon, Daemon: d.Daemon, Address: in.TargetOf(d).IP,
			Migration: inventory.Migration{Failed: d.Export.Migration.Failed},
		}
		why = reason.Reason{Code: reason.DaemonRestarts, Detail: step.Address.String()}
	}
	switch {
	case IsRepair(d) && d.IsCutOff:
		step.Exception = method.CutOff
	case IsRepair(d):
		step.Exception = method.OSDRepair
	}
	return step, why
}

// Continue implements method.Interface. An unusable MDS does not wait for a healthy cluster, because the cluster can be
// unhealthy without it.
func (Method) Continue(in method.Input) (method.Step, reason.Reason) {
	if in.SkipReason().Code != "" {
		return method.Step{}, reason.Reason{}
	}
	if d, isUnusable := findUnusable(in); isUnusable {
		step, why := restorePodIP(in, d)
		step.Exception = method.NotServing
		return step, why
	}
	if step, why := revert(in); why.Code != "" {
		return step, why
	}
	return confirm(in)
}

// UnderWay implements method.Interface. One write is the whole change.
func (Method) UnderWay(method.Input) (method.Progress, bool) { return method.Progress{}, false }

// Outlook implements method.Interface.
func (Method) Summary(_ method.Input, daemons int) method.Summary {
	return method.Summary{
		Name: v1alpha1.MethodRoll, Steps: daemons, AtOnce: 1,
		Effects: "They restart one at a time, and each restart waits until no PG is degraded.",
	}
}

// DryRun implements method.Interface.
func (Method) DryRun(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	return w.DryRun(ctx, in, step)
}

// Execute implements method.Interface.
func (Method) Execute(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	if step.Action == Confirm {
		return storeConfirmed(ctx, w, step.Daemons)
	}
	return w.Execute(ctx, in, step)
}
