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

// The actions that remove the marks from Step.Daemons.
const (
	// Unmark interrupts the update. The OSDs are marked again as soon as the cluster is healthy.
	Unmark method.Action = "remove the marks of the OSDs in"
	// UnmarkSkipped is for OSDs that Rook has skipped. It keeps their records, which delay the next attempt.
	UnmarkSkipped method.Action = "remove the marks of the OSDs that Rook skips in"
)

// progressTimeout is how long the marks stay without any OSD restarting. Rook gives up its own update after the same
// time.
const progressTimeout = 20 * time.Minute

// Continue watches Rook's update, and removes the marks if anything goes wrong. That is the only way to stop the
// update, because the webhook gives a marked OSD its new address no matter what has happened since it was marked.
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
	// Rook skips some of the OSDs on a cordoned node, but it would stop those on PVCs, which couldn't start again.
	isStuck := func(d inventory.Daemon) bool { return method.CannotStart(in, d).Code != "" }
	if stuck := inventory.Filter(osds, isStuck); len(stuck) > 0 {
		return method.Step{Action: Unmark, Daemon: stuck[0].Daemon, Daemons: stuck}, method.CannotStart(in, stuck[0])
	}
	lastChange := in.LastChange(inventory.Filter(in.OSDs(), func(d inventory.Daemon) bool { return !d.IsMarked() }))
	since := in.PastOrZero(osds[0].Export.Asked.At)
	idle := min(in.Now.Sub(lastChange), in.Now.Sub(since))
	// The Ready phase alone doesn't show that the update has ended. The CephCluster is also Ready before its reconcile,
	// while the operator is busy with another one.
	hasEnded := lastChange.After(since) && idle > 2*in.Settings.Settle
	isStalled := idle > progressTimeout
	isOver := hasEnded || isStalled
	switch {
	case in.Cluster.IsReady() && isOver:
		return end(UnmarkSkipped, "Rook skipped these OSDs")
	case isStalled:
		return end(Unmark, fmt.Sprintf("Rook hasn't restarted any OSD for %s; check the Rook operator's log",
			progressTimeout))
	}
	return method.Step{}, markedReason(osds)
}

// clusterProblem describes a setting or state of the cluster that requires stopping Rook's update, or returns "".
func clusterProblem(in method.Input) string {
	var none inventory.Daemon
	why := cmp.Or(in.SkipReason(), method.BlockedBySettings(in, none), method.ReconcileSkipped(in, none))
	if why.ClusterCause != 0 {
		return why.Explanation()
	}
	if why.Code != "" {
		return "it " + why.String()
	}
	if in.Health.Status == rook.HealthError {
		return "Ceph reports " + rook.HealthError
	}
	return excludingSetting(in)
}

// hasTargetChanged reports whether a marked OSD no longer needs the address for which it was marked.
func hasTargetChanged(in method.Input, osd inventory.Daemon) bool {
	if !in.NeedsMigration(osd) {
		return true
	}
	asked := osd.Export.Asked
	return asked.Stage != "" && asked.For != in.TargetOf(osd).IP
}

// osdProblem describes a state of an OSD that requires stopping Rook's update, or returns "".
func osdProblem(in method.Input) string {
	for _, d := range in.OSDs() {
		problem := method.RouteProblem(in, d)
		// An OSD that has just started is Ready before it accepts connections.
		isStarting := !d.IsMarked() && problem.Code == reason.AddressUnchecked && !roll.IsOverdue(in, d)
		isInUpdate := d.IsMarked() || d.IsUnconfirmed()
		switch {
		case d.IsMarked() && hasTargetChanged(in, d):
			return d.Daemon.String() + " now needs a different address"
		case d.IsMarked() && d.Export.Asked.Stage != inventory.Marked:
			return "the manager was interrupted while marking or unmarking the OSDs"
		case problem.Code != "" && !isStarting && isInUpdate:
			return d.Daemon.String() + " " + problem.String()
		case d.Rollout.Down && roll.IsOverdue(in, d):
			return d.Daemon.String() + " hasn't come back up"
		}
	}
	return ""
}
