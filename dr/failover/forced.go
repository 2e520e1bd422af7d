package failover

import (
	"context"
	"errors"
	"slices"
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
//     volume that has no complete copy, or a doubt that the user doesn't accept (forced_doubts.go). After a kill,
//     nothing has changed. "retire" then deletes the standby PVCs that the released volumes still have.
//
//  3. "record" writes the time of the data into an annotation of the PV, and creates the PV, the PVC and the CSI
//     driver's record if they are missing. After a kill, the image is still a read-only copy that pods can't mount,
//     and mirroring goes on if the other cluster returns. Before all that, a copy that lacks the volume's allowed
//     ServiceAccounts and I/O limits gets them.
//
//  4. "save the data" saves the data of a half-copied image as IMAGE-rook-clusterset-saved. If rbd.PlanRecovery can't
//     be sure which snapshot has that data, the user is warned, and gets the other one as an image to keep. After a
//     kill, the volume's own image is still unchanged. The next run only reuses a saved image that was finished.
//
//     If no peer of the Ceph cluster answers, rbd-mirror is then restarted and its old process is blocklisted, because
//     it would never let go of the images. From here on, each volume goes at its own pace.
//
//  5. "promote" makes the image primary. It restarts rbd-mirror if that has kept the image open for 20 seconds
//     without any progress. If more data has arrived in the meantime, it first repeats the plan and steps 3 and 4, and
//     shows the new time.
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
//  9. "prepare for pods" prints "primary in CLUSTER", retries stuck VolumeAttachments, gives the PV and the PVC the
//     size of the image, and names the namespaces that are ready and the pods that wait. If the user will have to
//     replace the PV, it first stores that PV in the image. After a kill, the failover looks finished, but no snapshots
//     are scheduled, so later writes would never be mirrored back.
//
//  10. "schedule snapshots" finishes the failover. It also reports the problems that earlier steps have found with the
//     PV or the PVC, because those never keep an image from being promoted.
//
// A volume whose original has been deleted has no image to promote, so "undelete" replaces steps 3 to 5. That step
// first copies the right data into a new image, unless the copy in the trash can be used as it is. It then records the
// failover, gives the image the volume's name, and mirrors it as a primary image. A kill never leaves an image with
// wrong data under that name. If the image isn't mirrored yet, the record leads the next run to it.
//
// A volume of a consistency group goes back to the group's newest set, and is hidden from before step 5 until it has
// that data. Step 4 saves the set's point if the copy is complete. "restore the set" replaces step 7, and keeps the
// newest data as a recovery point before it overwrites that. A kill leaves the same phases as for a half-copied image.
//
// Step 2 is in forced_find.go and forced_plan.go, steps 3 to 5 are in forced_promote.go, and the rest is in
// forced_finish.go. forced_recovery.go has what steps 4 and 7 do with a half-copied image, forced_fence.go gets
// rbd-mirror out of the way, forced_deleted.go is about deleted volumes, and forced_sets.go about consistency groups.
//
// Package restore uses most of these steps too, and also hides an image while it overwrites it. Step 2 refuses an image
// that it has left hidden.

const (
	// probeTimeout is how long a forced failover tries the API server of the cluster that should be down.
	probeTimeout = 5 * time.Second
	// peerTimeout is how long it tries Ceph in that cluster, if the API server has answered.
	peerTimeout = 20 * time.Second
	// preparationTimeout is how long the volumes that could be promoted wait for the others to be recorded and saved.
	preparationTimeout = 10 * time.Second
	// answerValidity is how long it relies on the finding that no peer answers.
	answerValidity = 3 * time.Second
	// promotionTimeout is the time after which a promotion counts as stuck, if rbd-mirror still has the image open.
	promotionTimeout = 20 * time.Second
	// reportTimeout is long enough for rbd-mirror to renew its report and to store it.
	reportTimeout = 50 * time.Second
)

// Forced promotes the copies of the selected volumes in the second cluster, after the user has seen how old their data
// is. It never writes to the first cluster, which doesn't have to answer.
func Forced(ctx context.Context, o run.Options, from, to volume.Cluster, choices Options) run.Report {
	return o.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		p := &Promoter{Runner: r, Released: choices.Released}
		p.Wording = Wording{WarnOfAnswer: p.warnOfAnswer, ShowData: p.showData}
		promotions, err := p.Find(ctx, from, to)
		r.RecordError(err)
		run.Steps(ctx, r, promotions, p.steps())
		p.WarnOfClosedWayBack(ctx, promotions)
		return nil
	})
}

// steps returns the steps that are described at the top of this file.
func (p *Promoter) steps() []run.Step[*Promotion] {
	return slices.Concat(
		p.SelectionSteps(),
		[]run.Step[*Promotion]{
			{Name: "check", Each: p.findInTrash, IsIndependent: true},
			{Name: "read the sets", All: p.readSets, IsIndependent: true},
		},
		p.PlanningSteps(),
		[]run.Step[*Promotion]{
			{Name: "check", Each: refuseInterruptedRestore, IsIndependent: true},
			{Name: "check", All: p.doubtIfNothingMoves, IsIndependent: true},
			{Name: "choose the sets", All: p.chooseSets, IsIndependent: true},
			{Name: "confirm", All: p.showAndConfirm},
		},
		p.PromotionSteps(),
		[]run.Step[*Promotion]{
			{
				Name: "restore the set", Each: p.restoreSet, When: (*Promotion).goesBack, NeedsWrites: true,
				IsIndependent: true,
			},
			{Name: "prepare for pods", Each: p.HandToPods, NeedsWrites: true, IsIndependent: true},
			{Name: "schedule snapshots", Each: p.Schedule, IsIndependent: true},
		},
	)
}

// SelectionSteps lock the volumes, read their images, and leave out the released volumes that stay behind.
func (p *Promoter) SelectionSteps() []run.Step[*Promotion] {
	return []run.Step[*Promotion]{
		{Name: "lock", All: run.LockAvailable(p.Runner, volume.Destinations[*Promotion]), IsIndependent: true},
		{Name: "read", Each: p.read, IsIndependent: true},
		{Name: "choose the volumes", All: p.chooseReleased, IsIndependent: true},
	}
}

// PlanningSteps decide which data each copy gets, and refuse the volumes that have none. They only read.
func (p *Promoter) PlanningSteps() []run.Step[*Promotion] {
	return []run.Step[*Promotion]{
		{Name: "check", Each: p.check, IsIndependent: true},
		{Name: "check", Each: p.findDoubts, IsIndependent: true},
		{Name: "wait for the time", All: p.awaitReports, IsIndependent: true},
		{Name: "plan", Each: p.plan, IsIndependent: true},
	}
}

// PromotionSteps make each image primary with the planned data, so the user must have agreed by then. An image that has
// an InterruptedRestore, or that goes back to a set, stays hidden.
func (p *Promoter) PromotionSteps() []run.Step[*Promotion] {
	isSlow := func(t *Promotion) bool { return t.isSlow }
	// A dry run hasn't promoted the copies.
	isPromoted := func(t *Promotion) bool { return !p.DryRun || t.Image.IsPrimary() }
	mayReveal := func(t *Promotion) bool { return isPromoted(t) && !t.goesBack() }
	return []run.Step[*Promotion]{
		{Name: "retire", All: p.retireStaying, IsIndependent: true},
		{Name: "record", All: p.beginPromotions, IsIndependent: true},
		{Name: "save the data", Each: awaitPreparation, IsSlow: isSlow, IsIndependent: true},
		{Name: "undelete", Each: p.undelete, When: (*Promotion).needsUndeletion, IsIndependent: true},
		{Name: "promote", Each: p.promote, When: (*Promotion).needsPromotion, IsIndependent: true},
		{Name: "finish the promotion", Each: p.finishPromotion, When: isPromoted, IsIndependent: true},
		{Name: "restore the data", Each: p.restoreData, When: mayReveal, IsIndependent: true},
		{Name: "end shared history", Each: p.endSharedHistory, When: isPromoted, IsIndependent: true},
	}
}

// Promoter has the steps that promote copies by force. Forced and package restore both make their commands from them.
type Promoter struct {
	*run.Runner

	// Released says what becomes of released volumes.
	Released ReleasedChoice
	Wording  Wording
	// Lost is the first cluster. Find sets it.
	Lost *volume.Inventory

	// staying are the released volumes that aren't promoted.
	staying []*volume.Volume
	// takenNames are the PVCs that are known to have other data in the lost cluster than the copies of their names.
	takenNames sets.Set[types.NamespacedName]
	// deletedNames are the PVCs of the volumes that are undeleted beside a namesake.
	deletedNames sets.Set[types.NamespacedName]
	// sets has what the consistency groups among the selected namespaces have kept.
	sets map[string]keptSets
	// fence and handover are set when the user has agreed.
	fence    *fence
	handover *handover
}

// Wording has the messages that depend on what the command promotes the copies for. It doesn't change what the steps
// do.
type Wording struct {
	// WarnOfAnswer is called if the API server of the lost cluster answers, even if it denies the request. It can be
	// nil.
	WarnOfAnswer func(lost *volume.Inventory)
	// ShowData tells the user the DataTime of a copy, and what becomes of that data.
	ShowData func(*Promotion)
	// Flags are added to the advice on how to move a released volume.
	Flags string
}

// Promotion is the forced promotion of one volume.
type Promotion struct {
	// Side is the volume in the surviving cluster.
	*volume.Side

	// Peer is the volume in the other cluster if that cluster answers after all, and otherwise nil. The step "check"
	// also sets it to nil if only the API server answers, and not Ceph.
	Peer *volume.Side
	// InLost is like Peer, but only needs the API server to answer.
	InLost *volume.Side
	// DataTime is the time of the data that the promotion gives the volume.
	DataTime rbd.DataTime
	// Set is the ID of the set whose data the volume ends up with, or zero.
	Set time.Time
	// InterruptedRestore is the point that an interrupted run was writing to the image, or nil. ReadInterruptedRestore
	// sets it.
	InterruptedRestore *rbd.SavedPoint
	// IsUnscheduled is true if this run has left the image without a snapshot schedule, whatever it had before.
	IsUnscheduled bool

	// setPoint is the part of a set that the volume gets after its promotion, or nil.
	setPoint *records.Point
	// undeletion is where the data of a deleted volume is, and is nil for any other volume. trashed is its newest copy
	// in the trash, if there is one.
	undeletion *rbd.Origin
	trashed    rbd.Image
	// plannedFrom is the newest snapshot at the time of the plan. It is zero if the image was already primary then.
	plannedFrom rbd.Snapshot
	// plannedComplete is the ID of the newest complete snapshot at that time.
	plannedComplete uint64
	// wasResumed is true if a transfer has gone on after a forced failover may have restarted rbd-mirror in its middle.
	wasResumed bool
	// recovery says where the right data is. It is nil unless the image is half-copied.
	recovery *rbd.Recovery
	// prepared is closed when the failover has been recorded and the data saved, and preparationErr is the result.
	prepared       chan struct{}
	preparationErr error
	// isOutdated is true if the other cluster has taken the volume over from this image, or may have.
	isOutdated bool
	// isSlow is true if data has to be written back or copied, as far as that was known when the user agreed.
	isSlow bool
	// stuckAt is the time from which the promotion counts as stuck. It is zero before the first attempt.
	stuckAt time.Time
	// claimErr says why no pod can get the volume through its PVC, usableErr why no pod can mount it, and volumeErr why
	// its PersistentVolume couldn't be written. The last step reports them.
	claimErr, usableErr, volumeErr error
	// verificationErr says why the result of the last verification couldn't be read.
	verificationErr error
	// unfinishedSnapshots are the names of the user snapshots whose data hasn't arrived.
	unfinishedSnapshots []string
}

// WasPrimary returns whether the image was already primary at the time of the plan.
func (t *Promotion) WasPrimary() bool { return t.plannedFrom == (rbd.Snapshot{}) }

func (t *Promotion) needsPromotion() bool { return !t.Image.IsPrimary() && !t.needsUndeletion() }

// MayBeTorn returns whether an interrupted transfer has left it uncertain which snapshot has the right data.
func (t *Promotion) MayBeTorn() bool { return t.recovery != nil && t.recovery.Alternative != 0 }

// DeferredErr returns the problems with the PersistentVolume and the PVC, which the last step has to report.
func (t *Promotion) DeferredErr() error { return errors.Join(t.volumeErr, t.claimErr, t.usableErr) }
