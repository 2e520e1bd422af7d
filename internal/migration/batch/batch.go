// Package batch is the method that leaves the restarts of OSDs to Rook. It marks their Deployments and starts one
// reconcile. Rook asks Ceph which OSDs are ok to stop, and updates those together. Admission gives each its address in
// that update.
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

// Method implements method.Interface. The first OSD restarts as with roll.Method, which also
// checks all OSDs after their restarts.
type Method struct{ roll.Method }

// minOSDs is the number of OSDs from which Rook asks Ceph before it stops one.
const minOSDs = 3

// IsFor implements method.Interface.
func (Method) SupportsType(kind rook.Type) bool { return kind == rook.OSD }

// IsSelected implements method.Interface.
func (Method) IsSelected(in method.Input) bool { return excludingSetting(in) == "" }

// excludedBy returns the setting because of which OSDs restart one at a time, or "".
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

// whyRookDoesNotAsk returns why Rook would stop the OSDs of this cluster without asking Ceph, or "".
func whyRookDoesNotAsk(in method.Input) string {
	if len(in.OSDs()) < minOSDs {
		return fmt.Sprintf("with fewer than %d OSDs, Rook wouldn't ask Ceph before stopping one", minOSDs)
	}
	return ""
}

// Needs implements method.Interface.
func (m Method) Needs(in method.Input) method.Needs {
	routes := in.RoutesTo(inventory.Filter(in.Daemons, inventory.Daemon.IsMarked))
	if m.IsSelected(in) && len(roll.Candidates(in)) > 0 {
		routes = append(routes, in.RoutesTo(firstMigrated(in))...)
	}
	return method.Needs{Routes: routes, Nodes: slices.ContainsFunc(in.Daemons, inventory.Daemon.IsMarked)}
}

// firstMigrated returns an OSD that is at its target, or none.
func firstMigrated(in method.Input) []inventory.Daemon {
	migrated := inventory.Filter(in.OSDs(), func(d inventory.Daemon) bool {
		return !in.Cluster.IsOffTarget(d) && !d.Rollout.HostNetwork
	})
	return migrated[:min(len(migrated), 1)]
}

// isForRook returns whether Rook should restart a daemon. An OSD that has lost its global IP doesn't wait for that.
func isBatchable(d inventory.Daemon) bool { return d.Daemon.Type == rook.OSD && !roll.IsRepair(d) }

// Begin implements method.Interface.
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

// Finish implements method.Interface.
func (Method) Finish(method.Input) (method.Step, reason.Reason) {
	return method.Step{}, reason.Reason{}
}
