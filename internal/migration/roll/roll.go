// Package roll implements the migration method that restarts OSDs, MDS daemons and mgrs one at a time by annotating
// their Deployments, and that verifies or reverts the new address afterwards. The address itself is changed by the
// webhook, and restarting several OSDs at once belongs in package batch.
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

// Method migrates daemons by restarting them one at a time. It implements method.Interface.
type Method struct{}

// SupportsType reports whether the type is an OSD, MDS or mgr.
func (Method) SupportsType(kind rook.Type) bool { return kind != rook.Mon }

// IsSelected is always true, because this method is the fallback for all daemons except mons.
func (Method) IsSelected(method.Input) bool { return true }

// Handles is always true, because a restart can take these daemons from any address to any other.
func (Method) Handles(method.Input, inventory.Daemon) bool { return true }

// Rank puts repairs first and blocked daemons last.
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

// Needs requests connection tests for the daemons that have just restarted and for those that could restart next. It
// also requests the nodes if a daemon may have to return to its pod IP.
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

// IsRepair reports whether the daemon is an OSD that its clients can't use until it restarts. Such an OSD advertises
// either a global IP that it has lost, or one that doesn't work and that it has to leave anyway.
func IsRepair(d inventory.Daemon) bool {
	hasBrokenAddress := d.HasDrifted() || d.IsCutOff
	return d.Daemon.Type == rook.OSD && hasBrokenAddress
}

// Candidates returns the daemons that could restart now, provided that their global IPs work. The next daemon comes
// first. The others are sorted by host, so that cutting the list at method.MaxRoutes splits as few hosts as possible.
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

// Preconditions returns the checks before the daemon's restart, which depend on why its address changes.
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

// Begin returns the step that annotates the daemon's Deployment with its target address.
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

// Continue returns a daemon whose global IP doesn't work to its pod IP, and confirms the daemons whose new addresses do
// work. An unusable MDS or mgr doesn't wait for a healthy cluster, because the cluster may not become healthy without
// it.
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

// UnderWay never reports a change, because a single write is all that a daemon needs.
func (Method) UnderWay(method.Input) (method.Progress, bool) { return method.Progress{}, false }

// Summary describes restarting the given number of daemons one at a time.
func (Method) Summary(_ method.Input, daemons int) method.Summary {
	return method.Summary{
		Name: v1alpha1.MethodRoll, Steps: daemons, AtOnce: 1,
		Effects: "They restart one at a time, and each restart waits until no PG is degraded.",
	}
}

// DryRun tests the write of the annotation.
func (Method) DryRun(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	return w.DryRun(ctx, in, step)
}

// Execute performs Confirm itself, and leaves the shared actions to the Writer.
func (Method) Execute(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	if step.Action == Confirm {
		return storeConfirmed(ctx, w, step.Daemons)
	}
	return w.Execute(ctx, in, step)
}
