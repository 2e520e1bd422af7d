package failover

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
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
//     data has arrived in the meantime, it first repeats the plan and steps 3 and 4, and shows the new time.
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

// Forced promotes the selected volumes in the cluster to, after the user has seen the time of their data. It
// only reads from the cluster from, which doesn't have to answer.
func Forced(ctx context.Context, o volume.Options, from, to volume.Cluster, choices Options) volume.Report {
	return o.Run(ctx, func(ctx context.Context, r *volume.Runner) error {
		f := &forcedFailover{Runner: r, choices: choices}
		takeovers, err := f.findTakeovers(ctx, from, to)
		r.RecordError(err)
		volume.RunSteps(ctx, r, takeovers, f.steps())
		return nil
	})
}

type forcedFailover struct {
	*volume.Runner

	choices Options
	// staying are the released volumes that aren't promoted.
	staying []*volume.Volume
}

// steps are independent if the failure of one volume doesn't stop the others. A dry run leaves out a step that needs
// the writes of earlier ones.
func (f *forcedFailover) steps() []volume.Step[*takeover] {
	isCopy := func(t *takeover) bool { return !t.Image.IsPrimary() }
	// A dry run hasn't promoted the copies.
	isPromoted := func(t *takeover) bool { return !f.DryRun || t.Image.IsPrimary() }
	return []volume.Step[*takeover]{
		{Name: "lock", All: volume.LockAvailable(f.Runner, volume.Destinations[*takeover]), IsIndependent: true},
		{Name: "read", Each: f.read, IsIndependent: true},
		{Name: "choose the volumes", All: f.chooseReleased, IsIndependent: true},
		{Name: "check", Each: f.check, IsIndependent: true},
		{Name: "wait for the time", All: f.awaitReports, IsIndependent: true},
		{Name: "plan", Each: f.plan, IsIndependent: true},
		{Name: "confirm", All: f.showAndConfirm},
		{Name: "retire", All: f.retireStaying, IsIndependent: true},
		{Name: "record", Each: f.recordFailover, IsIndependent: true},
		{Name: "save the data", Each: f.saveData, IsIndependent: true},
		{Name: "promote", All: f.promoteAll, When: isCopy, IsIndependent: true},
		{Name: "finish the promotion", Each: f.finishPromotion, When: isPromoted, IsIndependent: true},
		{Name: "restore the data", Each: f.restoreData, When: isPromoted, IsIndependent: true},
		{Name: "end shared history", Each: f.endSharedHistory, When: isPromoted, IsIndependent: true},
		{Name: "prepare for pods", Each: f.handToPods, NeedsWrites: true, IsIndependent: true},
		{Name: "schedule snapshots", Each: f.schedule, IsIndependent: true},
	}
}

// takeover is the forced promotion of one volume.
type takeover struct {
	// side is the volume in the surviving cluster.
	*volume.Side

	// peer is the volume in the other cluster if that cluster answers after all, and otherwise nil.
	peer *volume.Side
	// plannedFrom is the newest snapshot at the time of the plan. It is zero if the image was already primary then.
	plannedFrom rbd.Snapshot
	// dataTime is the time of the data that the volume will have.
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
}

// findTakeovers returns the protected volumes of the surviving cluster, and an error for each one that it has to leave
// out.
func (f *forcedFailover) findTakeovers(ctx context.Context, from, to volume.Cluster) ([]*takeover, error) {
	probed := make(chan *volume.Inventory, 1)
	go func() {
		ctx, cancel := context.WithTimeoutCause(ctx, probeTimeout,
			fmt.Errorf("the API server didn't answer within %s", probeTimeout))
		defer cancel()
		probed <- volume.ReadInventory(ctx, from, f.Namespace)
	}()
	survivor := volume.ReadInventory(ctx, to, f.Namespace)
	if survivor.Err != nil {
		return nil, errors.Join(survivor.Err, adviseOnOrder(survivor.Err, <-probed, to.Name))
	}
	found := volume.Find(ctx, f.Runner,
		volume.NewInventory(volume.Cluster{Name: from.Name, Err: errors.New("it counts as down")}), survivor)
	lost := <-probed
	peers := f.peersIn(lost)

	var takeovers []*takeover
	errs := []error{volume.CheckNames(f.Runner, found, volume.IsProtected)}
	for _, v := range found {
		switch {
		case v.Protection == volume.Protected:
			err := volume.CompleteObjects(ctx, v.Pair, "")
			if err == nil {
				// A Ceph cluster that doesn't answer must not keep the volumes of the others from being locked.
				_, err = v.To.PoolInfo(ctx)
			}
			if err == nil {
				takeovers = append(takeovers, &takeover{Side: v.To, peer: peers[v.To.Spec()]})
			}
			errs = append(errs, volume.FailureOf(v, err))
		case len(f.Names) > 0:
			// CheckNames has reported it.
		case v.Protection == volume.Undecided:
			errs = append(errs, volume.FailureOf(v, v.Reason))
		default:
			f.Skip(v, "%v", v.Reason)
		}
	}
	warnOfMissingCopies(ctx, f.Runner, lost, survivor, found)
	err := errors.Join(errs...)
	if len(takeovers) == 0 && err == nil {
		return nil, volume.ErrNothingSelected(f.Runner, found, "protected volume")
	}
	return takeovers, err
}

// adviseOnOrder reminds the user which cluster comes second, if that one doesn't answer.
func adviseOnOrder(err error, first *volume.Inventory, second string) error {
	switch {
	case !seemsDown(err, second):
		return nil
	case first.Err == nil:
		return fmt.Errorf("%[1]s answers, but %[2]s doesn't. The cluster that has survived comes second, so if %[2]s "+
			"is down, run the command with %[2]s before %[1]s", first.Name, second)
	}
	return fmt.Errorf("the cluster that has survived comes second, but neither %s nor %s answers. Check your "+
		"kubeconfig and your network", first.Name, second)
}

// peersIn tells the user whether the lost cluster answers, and returns its volumes by their POOL/NAME.
func (f *forcedFailover) peersIn(lost *volume.Inventory) map[string]*volume.Side {
	if lost.Err == nil || volume.IsDenied(lost.Err) {
		f.Warn("%s still answers. If its Ceph works too, a failover without --force loses no "+
			"data. With --force, the volumes become writable in both clusters.", lost.Name)
	} else {
		f.Announce("%s can't be reached: %v", lost.Name, lost.Err)
	}
	peers := map[string]*volume.Side{}
	for i := range lost.Volumes {
		if s, err := lost.SideOf(&lost.Volumes[i]); err == nil {
			peers[s.Spec()] = s
		}
	}
	return peers
}

func (f *forcedFailover) read(ctx context.Context, t *takeover) error {
	if err := t.CheckUnmanaged(ctx); err != nil {
		return err
	}
	return t.ReadImage(ctx)
}

// chooseReleased leaves out the released volumes, unless the user has asked for them.
func (f *forcedFailover) chooseReleased(_ context.Context, takeovers []*takeover) error {
	for _, t := range takeovers {
		t.Owner.Release = t.findRelease(time.Now())
	}
	for _, t := range takeovers {
		switch v := t.Owner; {
		case v.Release == nil:
		case f.choices.Released == MoveReleased && !volume.IsSuperseded(f.Runner, v):
			f.Say(v, "%s, and it gets a new one in %s", v.DescribeDeletion(), t.Cluster.Name)
		default:
			f.staying = append(f.staying, v)
		}
	}
	err := leaveBehind(f.Runner, f.choices.Released, f.staying, len(takeovers))
	remaining := volume.Filter(takeovers, func(t *takeover) bool { return !slices.Contains(f.staying, t.Owner) })
	for _, t := range remaining {
		t.claimErr = t.CheckOneVolumePerClaim(volume.ObjectsOf(volume.Destinations(remaining)))
	}
	return err
}

// findRelease is pair.FindRelease without the image in the other cluster. If that cluster's API server answers, it
// knows more than the last record.
func (t *takeover) findRelease(now time.Time) *pvc.Release {
	isHandedOver := t.Image.LastCopy().IsDemotion()
	if t.peer != nil && !t.Image.IsPrimary() && !isHandedOver {
		return t.peer.Release(t.RecordedRelease(), now)
	}
	return t.Owner.FindRelease(now)
}

// retireStaying only warns of a failure, which is no reason to leave the other volumes behind.
func (f *forcedFailover) retireStaying(ctx context.Context, _ []*takeover) error {
	standbys := volume.Filter(f.staying, func(v *volume.Volume) bool { return !v.To.Image.IsPrimary() })
	for _, err := range volume.SplitErrors(volume.Retire(ctx, f.Runner, standbys)) {
		f.Warn("an application may still find the PVC of a released volume: %v", err)
	}
	return nil
}

// check refuses a volume that has no data to promote.
func (f *forcedFailover) check(ctx context.Context, t *takeover) error {
	if t.claimErr == nil {
		t.claimErr = t.CheckClaimable(ctx)
	}
	t.usableErr = volume.CheckUsable(ctx, t.Side, nil)
	if err := t.checkPromotable(); err != nil {
		return err
	}
	t.Owner.Verification, t.verificationErr = volume.LastVerification(ctx, t.Side)
	t.readPeer(ctx)
	return nil
}

// checkPromotable returns nil for an image that is already primary, or that has consistent data to promote.
func (t *takeover) checkPromotable() error {
	switch t.Image.Phase() {
	case rbd.Absent, rbd.Unmirrored, rbd.Unlinked, rbd.Journaled:
		// This has the refusal for each of these phases.
		return t.CheckMirrored()
	case rbd.Restoring, rbd.Promoting, rbd.Primary:
		return nil
	case rbd.FirstCopy, rbd.CompleteCopy, rbd.HalfCopied, rbd.Demoted, rbd.Orphaned, rbd.Hidden:
		// These are checked below.
	}
	_, hasCompleteData := t.Image.NewestComplete()
	switch {
	case volume.IsDiscarded(t.Side):
		return obstacle.Refuse("%s has no complete copy, but only the version that volume resync was about to "+
			"discard. To promote that one anyway, remove the annotation %s from PersistentVolume %s. Ceph will still "+
			"replace it with a new copy the next time it is demoted",
			t.Cluster.Name, v1alpha1.DiscardedImageAnnotation, t.PV.Name)
	case t.peer != nil && volume.HasOverruled(t.peer, t.Side) && !t.Image.LastCopy().IsOwn():
		return obstacle.Refuse("the image in %[1]s is a mix of its own version and that of %[2]s, which took the "+
			"volume over by force. Replace it with volume resync --discard %[1]s", t.Cluster.Name, t.peer.Cluster.Name)
	case !hasCompleteData:
		return obstacle.Refuse("%s has no complete copy, so it isn't promoted", t.Cluster.Name)
	}
	return nil
}

// readPeer reads the image in the other cluster, which has the exact time of each snapshot. It forgets the peer if that
// fails, because Ceph can be down although the API server answers.
func (t *takeover) readPeer(ctx context.Context) {
	if t.peer == nil {
		return
	}
	// The pool is only read once, so that not every volume waits for a Ceph cluster that is down.
	_, err := t.peer.PoolInfo(toolbox.WithRequestTimeout(ctx, peerTimeout))
	if err != nil || t.peer.ReadImage(ctx) != nil || t.peer.Image.Mirroring.GlobalID != t.Image.Mirroring.GlobalID {
		t.peer = nil
	}
}

// timeOfCopy returns the time of the newest complete copy, which has to exist. After an interrupted run, rbd-mirror no
// longer reports that time, so it comes from the annotation.
func (t *takeover) timeOfCopy() rbd.DataTime {
	var peer rbd.Image
	if t.peer != nil {
		peer = t.peer.Image
	}
	complete, _ := t.Image.NewestComplete()
	found := *t.Image.DataTime(peer)
	if earlier := t.LastForcedFailover(); earlier != nil && earlier.Snapshot == complete.ID && found.IsUpperBound {
		return earlier.Data
	}
	return found
}

// awaitReports gives rbd-mirror the chance to report the exact time of a copy that has only just arrived. It never
// fails: without the report the user sees an upper bound, and the next step finds any other error again.
func (f *forcedFailover) awaitReports(ctx context.Context, takeovers []*takeover) error {
	_ = volume.Await(ctx, f.Runner, min(f.Timeout, reportTimeout), takeovers, func(t *takeover) error {
		if !t.expectsReport() {
			return nil
		}
		if err := t.Refresh(ctx); err != nil {
			return err
		}
		if !t.expectsReport() {
			return nil
		}
		return obstacle.Pending("rbd-mirror in %s hasn't reported the time of the newest copy yet", t.Cluster.Name)
	})
	return nil
}

func (t *takeover) expectsReport() bool {
	isPromotableCopy := !t.Image.IsPrimary() && t.checkPromotable() == nil
	if !isPromotableCopy || t.Image.Report.State != rbd.Replaying {
		return false
	}
	at := t.timeOfCopy()
	return at.IsUpperBound && at.ClockAheadSeconds == 0
}

// plan decides which data a copy gets.
func (f *forcedFailover) plan(ctx context.Context, t *takeover) error {
	if err := t.checkPromotable(); err != nil {
		return err
	}
	if t.Image.IsPrimary() {
		return nil
	}
	t.plannedFrom, t.dataTime, t.recovery = t.Image.LastCopy(), t.timeOfCopy(), nil
	t.unfinishedSnapshots = t.Image.UnfinishedUserSnapshots()
	// An image that is hidden or orphaned can be half-copied too.
	if !t.Image.IsHalfCopied() {
		return nil
	}
	complete, _ := t.Image.NewestComplete()
	comparison, err := t.Pool().Compare(f.ForLongRequest(ctx), t.OpenName(), complete.ID, t.plannedFrom.ID)
	if err != nil {
		return t.Cluster.Unreadable("compare its snapshots", err)
	}
	recovery, isUsable := rbd.PlanRecovery(t.Image, comparison)
	if !isUsable {
		return obstacle.Refuse("%s has no complete copy, because an interrupted transfer overwrote part of the only "+
			"one. The volume isn't promoted (%s)", t.Cluster.Name, secondImagePage)
	}
	t.recovery = &recovery
	t.dataTime.IsUpperBound = t.dataTime.IsUpperBound || recovery.IsOlder
	return nil
}

// showPlan tells the user which data a volume gets.
func (f *forcedFailover) showPlan(t *takeover) {
	t.Owner.DataTime = new(t.dataTime)
	f.Say(t, "%s has the data as of %s", t.Cluster.Name, t.dataTime)
	if t.dataTime.ClockAheadSeconds > 0 {
		f.WarnOf(t, "%s", volume.DescribeClock(t.dataTime, t.Cluster.Name))
	}
	for _, name := range t.unfinishedSnapshots {
		// The promotion removes the mirror snapshots, which are the only sign of that.
		f.WarnOf(t, "its snapshot %s hadn't arrived in full, so it has zeros or mixed data. Don't restore or "+
			"clone that snapshot", reason.Foreign(name))
	}
	if t.recovery == nil || t.recovery.Alternative == 0 {
		return
	}
	doubt := "an interrupted transfer may have changed a part of this data"
	if t.recovery.IsOlder {
		doubt = "an interrupted transfer may have damaged the newest data, so the volume is restored from the " +
			"previous copy"
	}
	f.WarnOf(t, "%s. The other state is kept as image %s/%s (%s)",
		doubt, t.PoolName, t.recovery.AlternativeName(t.ImageName, t.Image.ID), secondImagePage)
}

// showAndConfirm shows what will happen to each volume. It only asks if there is a copy to promote.
func (f *forcedFailover) showAndConfirm(_ context.Context, takeovers []*takeover) error {
	// The user should know before the question which volumes stay behind.
	for _, refusal := range volume.SplitErrors(f.Report().Err()) {
		f.Print(refusal.Error())
	}
	var copies []*takeover
	for _, t := range takeovers {
		switch t.Image.Phase() {
		case rbd.CompleteCopy, rbd.HalfCopied, rbd.Demoted, rbd.Orphaned, rbd.Hidden:
			copies = append(copies, t)
			f.showPlan(t)
			f.showVerification(t)
		case rbd.Restoring:
			// An interrupted run has promoted it.
			if earlier := t.LastForcedFailover(); earlier != nil {
				t.dataTime, t.unfinishedSnapshots = earlier.Data, earlier.UnfinishedSnapshots
				f.showPlan(t)
			}
		case rbd.Promoting, rbd.Primary:
			f.Say(t, "it is already primary in %s and keeps its data. If it was also primary in the other cluster, it "+
				"lacks everything that was written there in that time", t.Cluster.Name)
		case rbd.Absent, rbd.Unmirrored, rbd.Unlinked, rbd.Journaled, rbd.FirstCopy:
			// The plan has refused these.
		}
	}
	if len(copies) == 0 {
		return nil
	}
	for _, warning := range describeTimeSpreads(copies) {
		f.Warn("%s", warning)
	}
	// The user may have named the wrong cluster as the lost one, and each pool can have a different peer.
	if i := slices.IndexFunc(copies, func(t *takeover) bool { return t.Image.Report.HasLivePeer() }); i >= 0 {
		f.Warn("the peer of pool %s was still connected to %s a moment ago. Make sure that "+
			"it is the cluster that is down.", copies[i].PoolName, copies[i].Cluster.Name)
	}
	return f.RequireConfirmation(
		fmt.Sprintf("All later writes are lost. The application must not serve users in the other "+
			"cluster, even when that cluster returns. Promote these volumes in %s?", copies[0].Cluster.Name))
}

// recordFailover annotates the PersistentVolume, and creates the objects that are missing. It keeps its errors for the
// last step, because a write that Kubernetes denies is no reason to leave the image behind.
func (f *forcedFailover) recordFailover(ctx context.Context, t *takeover) error {
	annotations := map[string]string{v1alpha1.ReleasedAnnotation: ""}
	if !t.Image.IsPrimary() {
		annotations[v1alpha1.ForcedFailoverAnnotation] = volume.Encode(t.newRecord(time.Now()))
		maps.Copy(annotations, t.UnusedAnnotation())
	}
	t.volumeErr = volume.WritePV(ctx, f.Runner, t.Side, annotations)
	if t.volumeErr == nil && t.usableErr == nil && t.HasPV() {
		t.volumeErr = volume.WriteCSIRecord(ctx, f.Runner, t.Side)
	}
	if t.IsDisplaced() {
		// The advice depends on the PersistentVolume, which may only just have been written.
		t.claimErr = t.CheckClaimName()
	}
	if t.claimErr == nil && (t.HasPV() || f.DryRun) {
		t.claimErr = t.WriteClaim(ctx, f.Writer(t.Side))
	}
	return nil
}

func (t *takeover) newRecord(now time.Time) volume.FailoverRecord {
	complete, _ := t.Image.NewestComplete()
	record := volume.FailoverRecord{
		At: now.UTC().Truncate(time.Second), ImageID: t.Image.ID, Snapshot: complete.ID, Data: t.dataTime,
		UnfinishedSnapshots: t.unfinishedSnapshots,
	}
	if last := t.Image.LastCopy(); !last.IsOwn() && last.IsDemotion() {
		record.PeerDemoted = rbd.ParseTime(last.Timestamp)
	} else if earlier := t.LastForcedFailover(); earlier != nil && last.IsOwn() {
		record.PeerDemoted = earlier.PeerDemoted
	}
	return record
}

// saveData saves the right data of a half-copied image, before the promotion deletes the snapshot that has it.
func (f *forcedFailover) saveData(ctx context.Context, t *takeover) error {
	if t.recovery == nil {
		return nil
	}
	return save(f.ForLongRequest(ctx), f.Runner, t.Side, *t.recovery)
}

// promoteAll promotes the copies, and restarts the mirror daemons if that takes too long. A promotion waits for the
// daemon, which can wait for the lost cluster forever. A new daemon doesn't open any image until that cluster answers.
// Unlike stopping the daemon, restarting it leaves nothing to undo if this command is interrupted.
func (f *forcedFailover) promoteAll(ctx context.Context, copies []*takeover) error {
	done := make(chan error, 1)
	go func() {
		done <- volume.Await(ctx, f.Runner, f.Timeout, copies, func(t *takeover) error {
			return f.tryPromotion(f.ForLongRequest(ctx), t)
		})
	}()
	select {
	case err := <-done:
		return err
	case <-time.After(promotionTimeout):
	}
	restarted := sets.New[string]()
	for _, t := range copies {
		if restarted.Has(t.RookNamespace) {
			continue
		}
		restarted.Insert(t.RookNamespace)
		err := f.Change(t.Side, "unblock the promotion by restarting rbd-mirror",
			func() error { return t.RbdMirror().Kill(ctx) })
		if err != nil {
			f.Warn("%v", err)
		}
	}
	return <-done
}

// tryPromotion makes one attempt to promote a copy, and returns a pending error if another attempt can succeed.
func (f *forcedFailover) tryPromotion(ctx context.Context, t *takeover) error {
	if err := t.ReadImage(ctx); err != nil {
		return err
	}
	if t.Image.IsPrimary() {
		return nil
	}
	if t.Image.LastCopy() != t.plannedFrom {
		if err := f.planAgain(ctx, t); err != nil {
			return err
		}
	}
	if err := f.checkIdle(ctx, t); err != nil {
		return err
	}
	if err := f.hideIfHalfCopied(ctx, t); err != nil {
		return err
	}
	err := f.Change(t.Side, "promote the image by force", func() error {
		err := t.Pool().PromoteByForce(ctx, t.OpenName(), t.plannedFrom.ID, t.plannedFrom.Namespace.Complete)
		if err != nil {
			return obstacle.PendingError{Err: err}
		}
		// This is only reported if the command ends before it has told the user that the volume is ready.
		t.Owner.Conclusion = "promoted in " + t.Cluster.Name + ", but not finished: run the command again"
		return nil
	})
	if err != nil {
		return err
	}
	return t.ReadImage(ctx)
}

// planAgain repeats the earlier steps for a copy that has received more data, because the link still works.
func (f *forcedFailover) planAgain(ctx context.Context, t *takeover) error {
	t.readPeer(ctx)
	if err := f.plan(ctx, t); err != nil {
		return err
	}
	f.showPlan(t)
	if err := f.recordFailover(ctx, t); err != nil {
		return err
	}
	return f.saveData(ctx, t)
}

// checkIdle returns a pending error while a client could still change the image. Ceph waits for rbd-mirror itself,
// except if the snapshot that the daemon is copying is a demotion.
func (f *forcedFailover) checkIdle(ctx context.Context, t *takeover) error {
	if t.Image.Newest().IsOrphan() {
		// An earlier promotion can still be running.
		if err := t.CheckNoClient(ctx); err != nil {
			return err
		}
	}
	if t.recovery == nil || f.DryRun {
		return nil
	}
	clients, err := t.Clients(ctx)
	if err == nil && len(clients) > 0 {
		return obstacle.Pending("rbd-mirror or another client in %s still has its image open", t.Cluster.Name)
	}
	return err
}

// hideIfHalfCopied hides a half-copied image. If the transfer has been completed since an earlier attempt, it undoes
// what that attempt has prepared instead.
func (f *forcedFailover) hideIfHalfCopied(ctx context.Context, t *takeover) error {
	if t.recovery != nil {
		return hide(ctx, f.Runner, t.Side)
	}
	return volume.EndRecovery(ctx, f.Runner, t.Side)
}

// finishPromotion makes a primary image writable if its promotion was killed just before the end.
func (f *forcedFailover) finishPromotion(ctx context.Context, t *takeover) error {
	ctx = f.ForLongRequest(ctx)
	if err := t.readPromoted(ctx); err != nil {
		return err
	}
	if !t.Image.HasReadOnlyFlag() {
		return nil
	}
	// The promotion can also still be running.
	if err := t.CheckNoClient(ctx); err != nil {
		return err
	}
	return f.Change(t.Side, "finish an interrupted promotion",
		func() error { return t.Pool().EndPromotion(ctx, t.OpenName()) })
}

// restoreData writes the saved data back into a hidden image and reveals it. It then reads the image again, because
// that changes its snapshots and can change its size.
func (f *forcedFailover) restoreData(ctx context.Context, t *takeover) error {
	ctx = f.ForLongRequest(ctx)
	if err := restore(ctx, f.Runner, t.Side); err != nil {
		return err
	}
	return t.readPromoted(ctx)
}

// readPromoted reads an image that has been promoted, and refuses it if it is no longer primary.
func (t *takeover) readPromoted(ctx context.Context) error {
	if err := t.ReadImage(ctx); err != nil {
		return err
	}
	if !t.Image.IsPrimary() {
		return obstacle.Refuse("another client has demoted or removed its image in %s after the promotion. Check "+
			"volume status, and run this command again", t.Cluster.Name)
	}
	return nil
}

// endSharedHistory replaces the snapshots of an image that was promoted from a complete copy of its peer's demotion.
// Ceph would take that for a planned failover and let the peer follow, although nothing has checked the peer for writes
// after its demotion.
func (f *forcedFailover) endSharedHistory(ctx context.Context, t *takeover) error {
	record := t.LastForcedFailover()
	if record == nil || record.PeerDemoted.IsZero() {
		return nil
	}
	isPeersDemotion := func(s rbd.Snapshot) bool {
		return s.ID == record.Snapshot && s.IsCompleteCopy() && s.IsDemotion()
	}
	if !slices.ContainsFunc(t.Image.Snapshots, isPeersDemotion) {
		return nil
	}
	return f.Change(t.Side, "end the history that it shares with the other cluster",
		func() error { return t.Pool().ReplaceSnapshots(f.ForLongRequest(ctx), t.OpenName()) })
}

// handToPods tells the user that the volume is ready, and removes what could delay its pods.
func (f *forcedFailover) handToPods(ctx context.Context, t *takeover) error {
	if t.usableErr != nil {
		// The user is told to delete the PersistentVolume, so the next run has to find it in the image. It is missing
		// there if the mirroring was set up by hand.
		if err := volume.StorePVInImage(f.ForLongRequest(ctx), f.Runner, t.Side); err != nil {
			return err
		}
	}
	f.Conclude(t, "primary in %s", t.Cluster.Name)
	volume.PrepareForPods(ctx, f.Runner, t.Side)
	if t.claimErr == nil && t.HasClaim() {
		t.claimErr = t.CheckStillClaimed(ctx)
	}
	return nil
}

// schedule gives the image its snapshot schedule, and reports the problems that earlier steps have kept.
func (f *forcedFailover) schedule(ctx context.Context, t *takeover) error {
	ctx = f.ForLongRequest(ctx)
	every := t.Interval()
	if wasPrimary := t.plannedFrom == (rbd.Snapshot{}); wasPrimary {
		every = t.CurrentInterval(ctx)
	}
	return errors.Join(volume.EnsureSchedule(ctx, f.Runner, t.Side, every), t.volumeErr, t.claimErr, t.usableErr)
}
