package failover

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// A forced failover promotes the copies in the surviving cluster while the other cluster is down. It never writes to
// the lost cluster, and a volume that fails doesn't stop the others. Each volume gets the newest data that had arrived
// in full, and the user sees the time of that data, or an upper bound for it, before anything changes.
//
// If the disaster came between two transfers, the copy is complete and only has to be promoted. If it came during a
// transfer, the image is half-copied. Ceph 18 and 20 would roll such an image back by one transfer too many, possibly
// to an empty image (findings/rbd-mirror-snapshots-lag-by-one.sh). The command therefore saves the data in a second
// image, hides the volume's image, promotes it, writes the data back, and only then reveals it. A hidden image can only
// be opened as IMAGE-rook-clusterset-hidden, so a pod that waits for it can't mount it.
//
// The remedy for a kill is always to run the command again. The next run waits up to 30 seconds for the old lock to
// expire, and for any operation that is still running in the toolbox. These are the steps, and what a kill after each
// one leaves behind. The names in parentheses are the phases in package rbd.
//
//  1. "lock" keeps other commands away from the volumes. The lock is renewed until the command ends.
//
//  2. The steps from "read" to "confirm" only read, and then ask the user. They leave out released volumes, refuse a
//     volume that has no complete copy, and only warn of other doubts about the data. After a kill, nothing has
//     changed. "retire" then deletes the standby PVCs that the released volumes still have.
//
//  3. "record" writes the time of the data into an annotation of the PV, and creates the PV, the PVC and the CSI
//     driver's record if they are missing. After a kill, the image is still a read-only copy that pods can't mount,
//     and mirroring goes on if the other cluster returns.
//
//  4. "save the data" saves the data of a half-copied image as IMAGE-rook-clusterset-saved. If rbd.PlanRecovery can't
//     be sure which snapshot has that data, the user is warned, and gets the other one as an image to keep. After a
//     kill, the volume's own image is still unchanged. The next run only reuses a saved image that was finished.
//
//  5. "promote" makes the image primary. It restarts rbd-mirror if the promotions take more than 20 seconds. If more
//     data has arrived in the meantime, the loop in promoteAll first repeats the plan and steps 3 and 4, and shows the
//     new time.
//     After a kill, a complete copy has the right data, and pods can mount it (Primary).
//     A half-copied image is hidden and has the wrong data (Restoring). Pods can't mount it, and the other commands
//     refuse it. The saved image is now the only copy of its data, so nobody may delete that image.
//     A kill during this step can leave an image that isn't primary yet (Hidden or Orphaned), or that is primary but
//     not writable (Promoting). Pods can't mount any of these. If the other cluster returns while the image isn't
//     primary yet, any other command that changes the volume reveals a hidden image and removes the saved one.
//
//  6. "finish the promotion" makes the image writable if an earlier promotion was killed just before its end. A kill
//     leaves the same as after step 5.
//
//  7. "restore the data" writes the saved data back, reveals the image, and removes the saved image. From now on, every
//     image has the right data and can be mounted. A kill during this step never reveals an image with wrong data.
//
//  8. "end shared history" only concerns an image that had received the demotion of its peer in full, during a planned
//     failover that was interrupted. The peer may have later writes, so the step makes Ceph report a split-brain when
//     the peer returns. After a kill before this step, Ceph would call the peer a good copy instead, and only the
//     annotation of step 3 tells the other commands that it needs a resync.
//
//  9. "prepare for pods" prints "primary in CLUSTER", retries stuck VolumeAttachments, and gives the PV and the PVC the
//     size of the image. If the user will have to replace the PV, it first stores that PV in the image. After a kill,
//     the failover looks finished, but no snapshots are scheduled, so later writes would never be mirrored back.
//
//  10. "schedule snapshots" finishes the failover. It also reports the problems that earlier steps have found with the
//     PV or the PVC, because those never keep an image from being promoted.
//
// Step 2 is in forced_find.go and forced_plan.go, steps 3 to 5 are in forced_promote.go, and the rest is in
// forced_finish.go.
//
// With --as-of, nothing changes unless every volume has a recovery point and is unused (forced_as_of_plan.go). Three
// more steps then come between steps 8 and 9 (forced_as_of.go). They work on a primary image, so they also serve an
// image that was primary before, such as after a kill or when the user undoes a choice.
//
//   - "save the point" clones the point as IMAGE-rook-clusterset-saved. After a kill, the image is primary with its
//     newest data, and the next command that changes the volume removes the saved image.
//
//   - "hide" removes the image's snapshot schedule, which step 10 adds again, and hides the image (Restoring). From now
//     on, step 7 of the next run with --as-of finishes the work. A forced failover without it refuses the volume.
//
//   - "restore the point" is step 7 again. It keeps the image's data as a new point before it overwrites anything.
//     Step 10 then also takes a mirror snapshot, for a peer that follows the image.

const (
	// probeTimeout is how long a forced failover tries the API server of the cluster that should be down.
	probeTimeout = 5 * time.Second
	// peerTimeout is how long it tries Ceph in that cluster, if the API server has answered.
	peerTimeout = 20 * time.Second
	// promotionTimeout is the time after which a promotion is assumed to be waiting for the dead peer.
	promotionTimeout = 20 * time.Second
	// reportTimeout is long enough for rbd-mirror to renew its report and to store it.
	reportTimeout = 50 * time.Second
)

// Forced promotes the copies of the selected volumes in the second cluster, after the user has seen how old their data
// is. It never writes to the first cluster, which doesn't have to answer.
func Forced(ctx context.Context, o run.Options, from, to volume.Cluster, choices Options) run.Report {
	return o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		f := &forcedFailover{Runner: r, choices: choices}
		takeovers, err := f.findTakeovers(ctx, from, to)
		r.RecordError(err)
		run.Steps(ctx, r, takeovers, f.steps())
		f.showUndo(takeovers)
		return nil
	})
}

type forcedFailover struct {
	*run.Runner

	choices Options
	// lost is the first cluster, and peers are its volumes by their POOL/NAME if its API server answers.
	lost  *volume.Inventory
	peers map[string]*volume.Side
	// staying are the released volumes that aren't promoted.
	staying []*volume.Volume
	// takenNames are the PVCs that are known to have other data in the lost cluster than the copies of their names.
	takenNames sets.Set[types.NamespacedName]
}

// steps returns the steps that are described at the top of this file.
func (f *forcedFailover) steps() []run.Step[*takeover] {
	isCopy := func(t *takeover) bool { return !t.Image.IsPrimary() }
	// A dry run hasn't promoted the copies.
	isPromoted := func(t *takeover) bool { return !f.DryRun || t.Image.IsPrimary() }
	hasPoint := func(t *takeover) bool { return t.rewind != nil }
	needsRewind := (*takeover).needsRewind
	return []run.Step[*takeover]{
		{Name: "lock", All: run.LockAvailable(f.Runner, volume.Destinations[*takeover]), IsIndependent: true},
		{Name: "read", Each: f.read, IsIndependent: true},
		{Name: "choose the volumes", All: f.chooseReleased, IsIndependent: true},
		{Name: "check", Each: f.check, IsIndependent: true},
		{Name: "wait for the time", All: f.awaitReports, IsIndependent: true},
		{Name: "plan", Each: f.plan, IsIndependent: true},
		{Name: "choose the point", Each: f.choosePoint, IsIndependent: true},
		{Name: "check for pods", All: f.awaitUnused, When: hasPoint, IsIndependent: true},
		{Name: "check the space", All: checkRewindSpace, When: needsRewind},
		{Name: "confirm", All: f.showAndConfirm},
		{Name: "check for pods again", All: f.awaitUnused, When: hasPoint},
		{Name: "retire", All: f.retireStaying, IsIndependent: true},
		{Name: "record", Each: f.recordFailover, IsIndependent: true},
		{Name: "save the data", Each: f.saveData, IsIndependent: true},
		{Name: "promote", All: f.promoteAll, When: isCopy, IsIndependent: true},
		{Name: "finish the promotion", Each: f.finishPromotion, When: isPromoted, IsIndependent: true},
		{Name: "restore the data", Each: f.restoreData, When: isPromoted, IsIndependent: true},
		{Name: "end shared history", Each: f.endSharedHistory, When: isPromoted, IsIndependent: true},
		{Name: "save the point", Each: f.savePoint, When: needsRewind, IsIndependent: true},
		{Name: "hide", Each: f.pauseAndHide, When: needsRewind, IsIndependent: true},
		{Name: "restore the point", Each: f.restoreData, When: needsRewind, NeedsWrites: true, IsIndependent: true},
		{Name: "prepare for pods", Each: f.handToPods, NeedsWrites: true, IsIndependent: true},
		{Name: "schedule snapshots", Each: f.schedule, IsIndependent: true},
	}
}

// takeover is the forced promotion of one volume.
type takeover struct {
	// Side is the volume in the surviving cluster.
	*volume.Side

	// peer is the volume in the other cluster if that cluster answers after all, and otherwise nil.
	peer *volume.Side
	// plannedFrom is the newest snapshot at the time of the plan. It is zero if the image was already primary then.
	plannedFrom rbd.Snapshot
	// dataTime is the time of the data that the promotion gives the volume.
	dataTime rbd.DataTime
	// recovery says where the right data is. It is nil unless the image is half-copied.
	recovery *rbd.Recovery
	// claimErr says why no pod can get the volume through its PVC, usableErr why no pod can mount it, and volumeErr why
	// its PersistentVolume couldn't be written. The last step reports them.
	claimErr, usableErr, volumeErr error
	// verificationErr says why the result of the last verification couldn't be read.
	verificationErr error
	// unfinishedSnapshots are the names of the user snapshots whose data hasn't arrived.
	unfinishedSnapshots []string

	// rewind is nil without --as-of.
	rewind *rewind
	// discarded is the point that has the first state that this run has overwritten, or nil.
	discarded *records.PointSummary
	// isUnscheduled is true if this run has removed the image's snapshot schedule.
	isUnscheduled bool
}

// wasPrimary returns whether the image was already primary at the time of the plan.
func (t *takeover) wasPrimary() bool { return t.plannedFrom == (rbd.Snapshot{}) }
