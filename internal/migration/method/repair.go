package method

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// The health checks and OSD flags with which restarting an OSD could make a PG unavailable or leave it degraded.
// MGR_DOWN is included because the state of the PGs is outdated without a mgr. "error" is the check that Rook reports
// when the mons don't answer.
var (
	redundancyChecks = []string{
		"error", "MGR_DOWN", "PG_AVAILABILITY", "PG_DEGRADED", "OBJECT_UNFOUND", "PG_RECOVERY_FULL", "PG_BACKFILL_FULL",
	}
	recoveryFlags = []string{"noup", "norecover", "nobackfill"}
)

// downOutInterval is the default of mon_osd_down_out_interval, after which Ceph marks a down OSD out. From then on, the
// state of the PGs shows whether the data still depends on that OSD.
const downOutInterval = 10 * time.Minute

// RedundancyAtRisk blocks the restart of an OSD only for problems that the restart would make worse. It is used instead
// of ClusterHealthy for an OSD that its clients can't use anyway.
func RedundancyAtRisk(in Input, osd inventory.Daemon) reason.Reason {
	var problems []string
	for _, name := range slices.Concat(in.Health.Checks, in.Health.Flags) {
		if slices.Contains(redundancyChecks, name) || slices.Contains(recoveryFlags, name) {
			problems = append(problems, name)
		}
	}
	others := inventory.Filter(in.OSDs(), func(d inventory.Daemon) bool { return d.Daemon != osd.Daemon })
	isLongDown := func(d inventory.Daemon) bool {
		since := in.ChangedAt(d)
		return d.Rollout.Down && !since.IsZero() && in.Now.Sub(since) > downOutInterval
	}
	longDown := len(inventory.Filter(others, isLongDown))
	if slices.Contains(in.Health.Checks, "OSD_DOWN") && max(in.Health.DownOSDs, 1) > longDown {
		problems = append(problems, "OSD_DOWN")
	}
	return cmp.Or(
		ReasonIf(len(problems) > 0, reason.CephUnhealthy, "%s", strings.Join(problems, ", ")),
		ReasonListing(others, reason.Unavailable, "", func(d inventory.Daemon) bool {
			return !d.Rollout.Available && !isLongDown(d)
		}),
		in.settlingAfter(in.OSDs()),
	)
}
