package batch

import (
	"cmp"
	"fmt"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/roll"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// The actions that remove the marks of Step.Daemons.
const (
	// Unmark lets Rook try again when the cluster is healthy.
	Unmark method.Action = "remove the marks of the OSDs in"
	// TakeOver lets the leader restart them one at a time.
	TakeOver method.Action = "take over the OSDs that Rook skips in"
)

// progressTimeout is the time without a restart after which Rook gives up its own update.
const progressTimeout = 20 * time.Minute

// Continue implements method.Interface. Admission gives a marked OSD its address whatever has happened since, so only
// the removal of the marks stops Rook.
func (Method) Continue(f method.Input) (method.Step, reason.Reason) {
	osds := inventory.Filter(f.OSDs(), inventory.Daemon.IsMarked)
	if len(osds) == 0 || !f.Enabled || f.Cluster == nil {
		return method.Step{}, reason.Reason{}
	}
	end := func(action method.Action, cause string) (method.Step, reason.Reason) {
		return method.Step{Action: action, Daemons: osds}, reason.Reason{Code: reason.OSDUpdateStopped, Detail: cause}
	}
	if cause := cmp.Or(clusterProblem(f), osdProblem(f)); cause != "" {
		return end(Unmark, cause)
	}
	lastChange := f.LastChange(inventory.Filter(f.OSDs(), func(d inventory.Daemon) bool { return !d.IsMarked() }))
	since := f.Noted(osds[0].Export.Asked.At)
	idle := min(f.Now.Sub(lastChange), f.Now.Sub(since))
	// The phase is also Ready before the reconcile, while the operator works on another CephCluster.
	hasEnded := lastChange.After(since) && idle > 2*f.Settings.Settle
	switch {
	case f.Cluster.IsReady() && (hasEnded || idle > progressTimeout):
		return end(TakeOver, "Rook has skipped them, so they restart one at a time")
	case idle > progressTimeout:
		return end(Unmark, fmt.Sprintf("Rook has restarted none for %s; the log of its operator says why",
			progressTimeout))
	}
	return method.Step{}, marked(osds)
}

// clusterProblem returns the setting or state of the cluster because of which Rook has to stop, or "".
func clusterProblem(f method.Input) string {
	var none inventory.Daemon
	if why := cmp.Or(f.SkipReason(), method.Off(f, none), method.Skipped(f, none)); why.Code != "" {
		return "it " + why.String()
	}
	if f.Health.Status == rook.HealthError {
		return "Ceph reports " + rook.HealthError
	}
	return excludedBy(f)
}

// osdProblem returns the state of an OSD because of which Rook has to stop, or "".
func osdProblem(f method.Input) string {
	for _, d := range f.OSDs() {
		asked, problem := d.Export.Asked, method.RouteProblem(f, d)
		// An OSD that has just started is Ready before it listens.
		isStarting := !d.IsMarked() && problem.Code == reason.AddressUnchecked && !roll.IsOverdue(f, d)
		switch {
		case d.IsMarked() && (!f.Remains(d) || asked.Stage != "" && asked.For != f.TargetOf(d).IP):
			return d.Daemon.String() + " needs another address now"
		case d.IsMarked() && asked.Stage != inventory.Marked:
			return "the leader was interrupted while it changed the marks"
		case problem.Code != "" && !isStarting && (d.IsMarked() || d.IsUnconfirmed()):
			return d.Daemon.String() + " " + problem.String()
		case d.Rollout.Down && roll.IsOverdue(f, d):
			return d.Daemon.String() + " has not returned"
		}
	}
	return ""
}
