package batch

import (
	"cmp"
	"fmt"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// The longest times that Rook took to get to the OSDs in a reconcile, and to restart the OSDs of one host (measured
// with Rook 1.20.6 and Ceph 20.2.4).
const (
	timeToOSDs  = 150 * time.Second
	timePerHost = 65 * time.Second
)

// Summary describes how the given number of OSDs will restart, assuming that the failure domain is the host. If they
// can't restart in batches, it returns the summary of roll.Method with an explanation.
func (m Method) Summary(in method.Input, daemons int) method.Summary {
	batchable := inventory.Filter(in.Daemons, func(d inventory.Daemon) bool {
		isLeftToRook := isBatchable(d) || d.IsMarked()
		return in.NeedsMigration(d) && isLeftToRook
	})
	if len(firstMigrated(in)) == 0 && len(batchable) > 0 {
		batchable = batchable[1:]
	}
	why := cmp.Or(excludingSetting(in), whyRookDoesNotAsk(in))
	if why == "" && len(batchable) == 0 {
		why = "none remain that Rook can restart"
	}
	if why != "" {
		summary := m.Method.Summary(in, daemons)
		summary.Effects += " The batch method, which restarts them host by host, isn't used: " + why + "."
		return summary
	}

	perHost := map[string]int{}
	for _, d := range batchable {
		perHost[d.Rollout.Host]++
	}
	updates := (len(batchable) + method.MaxRoutes - 1) / method.MaxRoutes
	summary := method.Summary{
		Name:  v1alpha1.MethodBatch,
		Steps: daemons - len(batchable) + updates, Duration: time.Duration(updates) * timeToOSDs,
	}
	limit := in.OSDUpdates.Limit()
	for _, osds := range perHost {
		summary.Duration += time.Duration((osds+limit-1)/limit) * timePerHost
		summary.AtOnce = max(summary.AtOnce, min(osds, limit))
	}
	between := "As in an upgrade, Rook moves on to the next host as soon as Ceph says that its OSDs are ok-to-stop, " +
		"without waiting for clean PGs."
	if in.OSDUpdates.WaitsForCleanPGs {
		between = "Before it moves on to the next host, Rook waits for clean PGs (spec.upgradeOSDRequiresHealthyPGs)."
	}
	summary.Effects = fmt.Sprintf("%s %s To restart each OSD separately instead, select the roll method with the "+
		"%s=%s label.", describeOrder(summary.AtOnce, limit), between, v1alpha1.OSDMigrationLabel,
		v1alpha1.MethodRoll)
	return summary
}

// describeOrder explains how many OSDs restart together. That is atOnce if the failure domain is the host, and never
// more than limit.
func describeOrder(atOnce, limit int) string {
	text := "One OSD restarts first, and Rook then restarts the others host by host."
	if atOnce > 1 {
		text += fmt.Sprintf(" Up to %d OSDs are down at the same time.", atOnce)
	}
	if limit > atOnce {
		text += fmt.Sprintf(" If your failure domain is larger than a host, as many as %d can restart together.", limit)
	}
	return text
}
