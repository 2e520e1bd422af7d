package status

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the part of Decide that finds out why a copy is too old. The mgr of the original's cluster takes a
// snapshot, and the rbd-mirror of the copy's cluster then fetches it over the link.

// describeStop says whether rbd-mirror or the link has stopped, and is empty if nothing shows that.
func (c Copy) describeStop() string {
	return volume.Receiver{
		Cluster: c.Cluster, OriginalCluster: c.OriginalCluster, Daemon: c.Daemon, Report: c.Image.Report,
		IsDisconnected: c.IsDisconnected,
	}.DescribeStop()
}

// explainAge returns a refusal that names the part which keeps the copy from being newer. It returns nil if another
// problem already names it, or if the facts don't show one.
func explainAge(f Facts, now time.Time) error {
	if len(f.Copies) != 1 || f.Deletion != nil {
		return nil //nolint:nilerr // Decide has already listed the deletion.
	}
	c := f.Copies[0]
	if c.describeStop() != "" || c.Image.Report.State != rbd.Replaying {
		return nil
	}
	if c.IsOriginalLastKnown || !c.Original.Exists() {
		return obstacle.Refuse("the image in %[1]s couldn't be read, so either %[1]s or the link to it may be down. "+
			"If %[1]s is up, run connect, which tests the link", c.OriginalCluster)
	}
	next := slices.IndexFunc(c.Original.Snapshots,
		func(s rbd.Snapshot) bool { return s.IsOwn() && !c.Image.HasReceived(s.ID) })
	if next < 0 {
		return volume.CheckScheduleKept(c.OriginalCluster, c.Original, f.Interval, now)
	}
	taken := rbd.ParseTime(c.Original.Snapshots[next].Timestamp)
	switch {
	case now.Sub(taken) <= f.ExpectedInterval.Duration():
		// A recent snapshot is on its way, so whatever had stopped works again.
		return nil
	case c.Image.IsHalfCopied():
		return obstacle.Refuse("the transfer is too slow: %s is still receiving the snapshot of %s, and its "+
			"rbd-mirror reports %s. The volume needs more bandwidth or a longer interval (%s)",
			c.Cluster, taken.Format(time.RFC3339), c.Image.Report, advice.Docs+"use/protect.md#choose-the-rpo")
	}
	return obstacle.Refuse("rbd-mirror in %s hasn't begun to copy the snapshot of %s, so it may not reach all daemons "+
		"of %s: run connect, which tests the link", c.Cluster, taken.Format(time.RFC3339), c.OriginalCluster)
}
