// Package batch implements the migration method that marks the Deployments of OSDs and triggers a reconcile, so that
// Rook restarts as many of them at once as Ceph considers ok-to-stop. The webhook changes the addresses during Rook's
// update, and restarting single OSDs and verifying the new addresses belong in package roll.
package batch

import (
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/roll"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Method migrates OSDs by letting Rook restart them. It implements method.Interface. The embedded roll.Method restarts
// the first OSD and those that need a repair.
type Method struct{ roll.Method }

// minOSDs is the smallest number of OSDs with which Rook asks Ceph before it stops one.
const minOSDs = 3

// SupportsType reports whether the type is an OSD.
func (Method) SupportsType(kind rook.Type) bool { return kind == rook.OSD }

// IsSelected is true unless a setting requires the OSDs to restart one at a time.
func (Method) IsSelected(in method.Input) bool { return excludingSetting(in) == "" }

// excludingSetting describes the setting that requires the OSDs to restart one at a time, or returns "".
func excludingSetting(in method.Input) string {
	switch {
	case in.Cluster.Settings.OSDMethod != "":
		return "the namespace has the " + v1alpha1.OSDMigrationLabel + " label"
	case in.OSDUpdates.IgnoresCeph != "":
		return "with " + in.OSDUpdates.IgnoresCeph + ", Rook would stop OSDs that Ceph needs"
	case in.Settings.NoProbes:
		return "the manager doesn't test its connections to the daemons"
	}
	return ""
}

// whyRookDoesNotAsk explains why Rook would stop this cluster's OSDs without asking Ceph, or returns "".
func whyRookDoesNotAsk(in method.Input) string {
	if len(in.OSDs()) < minOSDs {
		return fmt.Sprintf("with fewer than %d OSDs, Rook wouldn't ask Ceph before stopping one", minOSDs)
	}
	return ""
}

// Needs requests connection tests for the marked OSDs and, before more are marked, for one OSD that has already been
// migrated. It also requests the nodes while any OSD is marked.
func (m Method) Needs(in method.Input) method.Needs {
	routes := in.RoutesTo(inventory.Filter(in.Daemons, inventory.Daemon.IsMarked))
	if m.IsSelected(in) && len(roll.Candidates(in)) > 0 {
		routes = append(routes, in.RoutesTo(firstMigrated(in))...)
	}
	return method.Needs{Routes: routes, Nodes: slices.ContainsFunc(in.Daemons, inventory.Daemon.IsMarked)}
}

// firstMigrated returns a slice with the first OSD that is at its target, or an empty slice. That OSD is the canary
// which shows that the new addresses work.
func firstMigrated(in method.Input) []inventory.Daemon {
	migrated := inventory.Filter(in.OSDs(), func(d inventory.Daemon) bool {
		return !in.Cluster.IsOffTarget(d) && !d.Rollout.HostNetwork
	})
	return migrated[:min(len(migrated), 1)]
}

// isBatchable reports whether the daemon's restart can be left to Rook. An OSD that needs a repair can't wait for
// Rook's reconcile.
func isBatchable(d inventory.Daemon) bool { return d.Daemon.Type == rook.OSD && !roll.IsRepair(d) }

// Begin returns the step that marks the OSDs whose new addresses work. It restarts next on its own instead if no
// migrated OSD is known to work yet, if next needs a repair, or if Rook wouldn't ask Ceph.
func (m Method) Begin(in method.Input, next inventory.Daemon) (method.Step, reason.Reason) {
	works := func(d inventory.Daemon) bool { return in.Route(d).Verdict == reach.Works }
	osds := inventory.Filter(roll.Candidates(in), func(d inventory.Daemon) bool { return isBatchable(d) && works(d) })
	if !isBatchable(next) || !slices.ContainsFunc(firstMigrated(in), works) || whyRookDoesNotAsk(in) != "" {
		return m.Method.Begin(in, next)
	}
	osds = osds[:min(len(osds), method.MaxRoutes)]
	return method.Step{Action: method.MarkOSDs, Daemons: osds}, markedReason(osds)
}

func markedReason(osds []inventory.Daemon) reason.Reason {
	return *reason.Errorf(reason.OSDUpdateStarted, "OSDs marked for restart: %d", len(osds))
}

// Finish never has anything to do. It hides the embedded method's Finish, because roll.Method already verifies all OSDs
// after their restarts.
func (Method) Finish(method.Input) (method.Step, reason.Reason) {
	return method.Step{}, reason.Reason{}
}
