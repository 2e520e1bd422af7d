package batch

import (
	"cmp"
	"fmt"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/roll"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// The actions that remove the marks of Step.Daemons.
const (
	// Unmark lets Rook try again when the cluster is healthy.
	Unmark method.Action = "remove the marks of the OSDs in"
	// UnmarkSkipped keeps their records, which delay the next attempt.
	UnmarkSkipped method.Action = "remove the marks of the OSDs that Rook skips in"
)

// progressTimeout is the time without a restart after which Rook gives up its own update.
const progressTimeout = 20 * time.Minute

// Continue implements method.Interface. Admission gives a marked OSD its address whatever has happened since, so only
// the removal of the marks stops Rook.
func (Method) Continue(in method.Input) (method.Step, reason.Reason) {
	osds := inventory.Filter(in.OSDs(), inventory.Daemon.IsMarked)
	if len(osds) == 0 || !in.Enabled || in.Cluster == nil {
		return method.Step{}, reason.Reason{}
	}
	end := func(action method.Action, cause string) (method.Step, reason.Reason) {
		return method.Step{Action: action, Daemons: osds}, reason.Reason{Code: reason.OSDUpdateStopped, Detail: cause}
	}
	if cause := cmp.Or(clusterProblem(in), osdProblem(in)); cause != "" {
		return end(Unmark, cause)
	}
	// Rook skips some OSDs of a cordoned node, but it would stop those on PVCs.
	isStuck := func(d inventory.Daemon) bool { return method.CannotStart(in, d).Code != "" }
	if stuck := inventory.Filter(osds, isStuck); len(stuck) > 0 {
		return method.Step{Action: Unmark, Daemon: stuck[0].Daemon, Daemons: stuck}, method.CannotStart(in, stuck[0])
	}
	lastChange := in.LastChange(inventory.Filter(in.OSDs(), func(d inventory.Daemon) bool { return !d.IsMarked() }))
	since := in.PastOrZero(osds[0].Export.Asked.At)
	idle := min(in.Now.Sub(lastChange), in.Now.Sub(since))
	// The phase is also Ready before the reconcile, while the operator works on another CephCluster.
	hasEnded := lastChange.After(since) && idle > 2*in.Settings.Settle
	switch {
	case in.Cluster.IsReady() && (hasEnded || idle > progressTimeout):
		return end(UnmarkSkipped, "Rook skipped these OSDs")
	case idle > progressTimeout:
		return end(Unmark, fmt.Sprintf("Rook hasn't restarted any OSD for %s; check the Rook operator's log",
			progressTimeout))
	}
	return method.Step{}, markedReason(osds)
}

// clusterProblem returns the setting or state of the cluster because of which Rook has to stop, or "".
func clusterProblem(in method.Input) string {
	var none inventory.Daemon
	if why := cmp.Or(in.SkipReason(), method.BlockedBySettings(in, none), method.ReconcileSkipped(in, none)); why.Code != "" {
		return "it " + why.String()
	}
	if in.Health.Status == rook.HealthError {
		return "Ceph reports " + rook.HealthError
	}
	return excludingSetting(in)
}

// osdProblem returns the state of an OSD because of which Rook has to stop, or "".
func osdProblem(in method.Input) string {
	for _, d := range in.OSDs() {
		asked, problem := d.Export.Asked, method.RouteProblem(in, d)
		// An OSD that has just started is Ready before it listens.
		isStarting := !d.IsMarked() && problem.Code == reason.AddressUnchecked && !roll.IsOverdue(in, d)
		switch {
		case d.IsMarked() && (!in.NeedsMigration(d) || asked.Stage != "" && asked.For != in.TargetOf(d).IP):
			return d.Daemon.String() + " now needs a different address"
		case d.IsMarked() && asked.Stage != inventory.Marked:
			return "the manager was interrupted while marking or unmarking the OSDs"
		case problem.Code != "" && !isStarting && (d.IsMarked() || d.IsUnconfirmed()):
			return d.Daemon.String() + " " + problem.String()
		case d.Rollout.Down && roll.IsOverdue(in, d):
			return d.Daemon.String() + " hasn't come back up"
		}
	}
	return ""
}
