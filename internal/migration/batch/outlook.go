package batch

import (
	"cmp"
	"fmt"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
)

// The longest that Rook took to reach the OSDs in a reconcile, and to restart those of one host (measured with Rook
// 1.20.6 and Ceph 20.2.4).
const (
	timeToOSDs  = 150 * time.Second
	timePerHost = 65 * time.Second
)

// Outlook implements method.Interface. It assumes that the failure domain is the host.
func (m Method) Outlook(in method.Input, daemons int) method.Outlook {
	forRook := inventory.Filter(in.Daemons, func(d inventory.Daemon) bool {
		return in.Remains(d) && (isForRook(d) || d.IsMarked())
	})
	if len(firstMigrated(in)) == 0 && len(forRook) > 0 {
		forRook = forRook[1:]
	}
	why := cmp.Or(excludedBy(in), whyRookDoesNotAsk(in))
	if why == "" && len(forRook) == 0 {
		why = "none remain that Rook can restart"
	}
	if why != "" {
		outlook := m.Method.Outlook(in, daemons)
		outlook.Effects += " Rook does not restart them host by host: " + why + "."
		return outlook
	}

	perHost := map[string]int{}
	for _, d := range forRook {
		perHost[d.Rollout.Host]++
	}
	updates := (len(forRook) + method.MaxRoutes - 1) / method.MaxRoutes
	outlook := method.Outlook{
		Name: "by-rook", How: "restarts once",
		Steps: daemons - len(forRook) + updates, Duration: time.Duration(updates) * timeToOSDs,
	}
	limit := in.OSDUpdates.Limit()
	for _, osds := range perHost {
		outlook.Duration += time.Duration((osds+limit-1)/limit) * timePerHost
		outlook.AtOnce = max(outlook.AtOnce, min(osds, limit))
	}
	between := "Between two hosts, Rook asks only ok-to-stop and does not wait for clean PGs, as in its upgrades."
	if in.OSDUpdates.WaitsForCleanPGs {
		between = "Between two hosts, Rook waits for clean PGs (spec.upgradeOSDRequiresHealthyPGs)."
	}
	outlook.Effects = fmt.Sprintf("The first restarts alone. Rook then restarts those of one host together: up to %d "+
		"at a time, or up to %d with a larger failure domain. %s For one at a time, set the label %s=%s.",
		outlook.AtOnce, limit, between, v1alpha1.OSDMigrationLabel, v1alpha1.OSDMigrationOneAtATime)
	return outlook
}
