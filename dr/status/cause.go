package status

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// explainAge returns a refusal that names the part which keeps the copy in a site from being newer. The mgr of the
// original's cluster takes a snapshot, and the rbd-mirror of the copy's cluster then fetches it over the link. It
// returns nil if another problem already names that part, or if nothing shows which it is.
func explainAge(d observe.Direction, applied, expected rbd.Interval, now time.Time) (causeKind, error) {
	copied, original := d.Here.Image, d.There.Image
	cluster, originalCluster := d.Here.Cluster.Name, d.There.Cluster.Name
	if receiverOf(d).DescribeStop() != "" || copied.Report.State != rbd.Replaying {
		return "", nil
	}
	if !d.There.IsRead || !original.Exists() {
		return "", obstacle.Refuse("the image in %[1]s couldn't be read, so either %[1]s or the link to it may be "+
			"down. If %[1]s is up, run connect, which tests the link", originalCluster)
	}

	next := slices.IndexFunc(original.Snapshots,
		func(s rbd.Snapshot) bool { return s.IsOwn() && !copied.HasReceived(s.ID) })
	if schedule := d.There.Schedule; next < 0 && schedule != nil && schedule.IsFallback() {
		return "", explainFallback(d.There)
	}
	if next < 0 {
		return stuckScheduler, volume.CheckScheduleKept(originalCluster, original, applied, now)
	}
	taken := rbd.ParseTime(original.Snapshots[next].Timestamp)
	switch {
	case now.Sub(taken) <= expected.Duration():
		// A recent snapshot is on its way, so whatever had stopped works again.
		return "", nil
	case copied.IsHalfCopied():
		return slowTransfer, obstacle.Refuse("the transfer is too slow: %s is still receiving the snapshot of %s, "+
			"and its rbd-mirror reports %s. The volume needs more bandwidth or a longer interval (%s)",
			cluster, taken.Format(time.RFC3339), copied.Report, advice.Docs+"use/protect.md#choose-the-rpo")
	}
	return transferNotBegun, obstacle.Refuse("rbd-mirror in %s hasn't begun to copy the snapshot of %s, so it may not "+
		"reach all daemons of %s: run connect, which tests the link",
		cluster, taken.Format(time.RFC3339), originalCluster)
}
