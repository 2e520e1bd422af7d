package method

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// The health checks and flags with which the restart of an OSD can stop a PG, or leave it degraded. Without a mgr, the
// state of the PGs is outdated, and Rook reports the check "error" if the mons don't answer.
var (
	redundancyChecks = []string{
		"error", "MGR_DOWN", "PG_AVAILABILITY", "PG_DEGRADED", "OBJECT_UNFOUND", "PG_RECOVERY_FULL", "PG_BACKFILL_FULL",
	}
	recoveryFlags = []string{"noup", "norecover", "nobackfill"}
)

// outAfter is the default of mon_osd_down_out_interval. Whatever an OSD that has been down for longer means for the
// data, the PGs show it.
const outAfter = 10 * time.Minute

// RedundancyAtRisk reports only what the restart of an OSD would make worse. It takes the place of Calm for an OSD that
// clients can't use anyway.
func RedundancyAtRisk(in Input, osd inventory.Daemon) reason.Reason {
	var complaints []string
	for _, name := range slices.Concat(in.Health.Checks, in.Health.Flags) {
		if slices.Contains(redundancyChecks, name) || slices.Contains(recoveryFlags, name) {
			complaints = append(complaints, name)
		}
	}
	others := inventory.Filter(in.OSDs(), func(d inventory.Daemon) bool { return d.Daemon != osd.Daemon })
	isDead := func(d inventory.Daemon) bool {
		since := in.ChangedAt(d)
		return d.Rollout.Down && !since.IsZero() && in.Now.Sub(since) > outAfter
	}
	dead := len(inventory.Filter(others, isDead))
	if slices.Contains(in.Health.Checks, "OSD_DOWN") && max(in.Health.DownOSDs, 1) > dead {
		complaints = append(complaints, "OSD_DOWN")
	}
	return cmp.Or(
		When(len(complaints) > 0, reason.CephUnhealthy, "%s", strings.Join(complaints, ", ")),
		About(others, reason.Unavailable, "", func(d inventory.Daemon) bool {
			return !d.Rollout.Available && !isDead(d)
		}),
		in.settlingAfter(in.OSDs()),
	)
}
