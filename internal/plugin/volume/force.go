package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/toolbox"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// A forced failover promotes the copies in the surviving cluster while the other cluster is down. Each volume gets the
// newest data that had arrived in full, and the user sees the time of that data first. The command never writes to the
// lost cluster, and a volume that fails doesn't stop the others.
//
// If the disaster came between two transfers, the copy is complete and only has to be promoted. If it came during a
// transfer, the copy is half-copied, and Ceph's own promotion would roll it back too far, possibly to an empty image.
// The command therefore saves the right data in a second image, hides the volume's image from pods, promotes it,
// writes the data back, and only then lets pods see it again.
//
// The command can be killed at any point, and running it again always continues. These are the steps, and what a kill
// after each one leaves behind. Steps that are marked with * only do something for a half-copied image.
//
//	lock                  An entry in the ConfigMap of locks, which expires after 30 seconds. This is also true of
//	                      every later step.
//	check                 Nothing. These four steps only read. They refuse a volume that has no complete copy, work
//	wait for the time     out which data each volume will have and from when, and ask the user.
//	plan
//	confirm
//	record                An annotation on the PV with the time of the data, and the PV, the PVC and the CSI driver's
//	                      record if they were missing. The image is still a read-only copy, and mirroring goes on if
//	                      the other cluster returns. The annotation doesn't count until the image has been promoted.
//	save the data *       The image IMAGE-rook-clusterset-saved with the right data, and in doubtful cases a second
//	                      image with the other candidate. The volume's own image is unchanged. The next forced
//	                      failover reuses the saved image, and any other command that changes the volume removes it.
//	promote               A complete copy is now primary and has the right data, so pods can already mount it. A
//	                      half-copied image was hidden first. It is now primary and has the wrong data, but no pod can
//	                      mount it, and every other command refuses it. The saved image is the only copy of its data.
//	                      A kill during this step can leave an image that is hidden but not primary, which any command
//	                      that changes the volume reveals again. The promotion can also go on in the toolbox, or stop
//	                      just before it has made the image writable. rbd-mirror may have been restarted.
//	finish the promotion  The same as after promote, except that the image is certainly writable.
//	restore the data *    The image has the right data, pods can mount it, and the saved image is gone. A kill during
//	                      this step leaves the image hidden for as long as its data can be wrong.
//	end shared history    This only concerns an image whose peer had already been demoted by a planned failover. Ceph
//	                      now reports a split-brain when that peer returns. Before this step, Ceph would let the peer
//	                      follow, and only the annotation shows that the peer needs a resync.
//	prepare for pods      The PV and the PVC have the size of the image, and stuck VolumeAttachments are retried. The
//	                      user has seen "primary in CLUSTER". No snapshots are scheduled yet, so nothing would be
//	                      mirrored back until this command or volume resync has run again.
//	schedule snapshots    The finished failover. This step also reports the problems with the PV or the PVC that
//	                      earlier steps have found. They never keep an image from being promoted.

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

// ForceFailover promotes the selected volumes in the cluster to, after the user has seen the time of their data. It
// only reads from the cluster from, which doesn't have to answer.
func (o Options) ForceFailover(ctx context.Context, from, to Cluster) Report {
	return o.run(ctx, func(ctx context.Context, r *runner) error {
		f := forcedFailover{r}
		takeovers, err := f.findTakeovers(ctx, from, to)
		r.record(err)
		runSteps(ctx, r, takeovers, f.steps())
		return nil
	})
}

type forcedFailover struct{ *runner }

func (f forcedFailover) steps() []step[*takeover] {
	isCopy := func(t *takeover) bool { return !t.image.IsPrimary() }
	// Only a dry run gets past the promotion with an image that isn't primary.
	isPrimary := func(t *takeover) bool { return t.image.IsPrimary() }
	return []step[*takeover]{
		{name: "lock", all: f.lockAvailable, isIndependent: true},
		{name: "check", each: f.check, isIndependent: true},
		{name: "wait for the time", all: f.awaitReports, isIndependent: true},
		{name: "plan", each: f.plan, isIndependent: true},
		{name: "confirm", all: f.showAndConfirm},
		{name: "record", each: f.recordFailover, isIndependent: true},
		{name: "save the data", each: f.saveData, isIndependent: true},
		{name: "promote", all: f.promoteAll, when: isCopy, isIndependent: true},
		{name: "finish the promotion", each: f.finishPromotion, when: isPrimary, isIndependent: true},
		{name: "restore the data", each: f.restoreData, when: isPrimary, isIndependent: true},
		{name: "end shared history", each: f.endSharedHistory, when: isPrimary, isIndependent: true},
		{name: "prepare for pods", each: f.handToPods, needsWrites: true, isIndependent: true},
		{name: "schedule snapshots", each: f.schedule, isIndependent: true},
	}
}

// takeover is the forced promotion of one volume.
type takeover struct {
	// side is the volume in the surviving cluster.
	*side

	// peer is the volume in the other cluster if that cluster answers after all, and otherwise nil.
	peer *side
	// plannedFrom is the newest snapshot at the time of the plan. It is zero if the image was already primary then.
	plannedFrom rbd.Snapshot
	// dataTime is the time of the data that the volume will have.
	dataTime rbd.DataTime
	// recovery says where the right data is. It is nil unless the image is half-copied.
	recovery *rbd.Recovery
	// claimErr says why no pod can get the volume through its PVC, usableErr why no pod can mount it, and volumeErr why
	// its PersistentVolume couldn't be written. The last step reports them.
	claimErr, usableErr, volumeErr error
}

// findTakeovers returns the protected volumes of the surviving cluster, and an error for each one that it has to leave
// out.
func (f forcedFailover) findTakeovers(ctx context.Context, from, to Cluster) ([]*takeover, error) {
	probed := make(chan *inventory, 1)
	go func() {
		ctx, cancel := context.WithTimeoutCause(ctx, probeTimeout,
			fmt.Errorf("the API server didn't answer within %s", probeTimeout))
		defer cancel()
		probed <- readInventory(ctx, from, f.Namespace)
	}()
	survivor := readInventory(ctx, to, f.Namespace)
	if survivor.Err != nil {
		return nil, survivor.Err
	}
	found := f.find(ctx, newInventory(Cluster{Name: from.Name, Err: errors.New("it counts as down")}), survivor)
	peers := f.peersIn(<-probed)

	var takeovers []*takeover
	errs := []error{f.checkNames(found, isProtected)}
	for _, v := range found {
		switch {
		case v.protection == protected:
			err := v.completeObjects(ctx, "")
			if err == nil {
				// A Ceph cluster that doesn't answer must not keep the volumes of the others from being locked.
				_, err = v.to.poolInfo(ctx)
			}
			if err == nil {
				takeovers = append(takeovers, &takeover{side: v.to, peer: peers[v.to.spec()]})
			}
			errs = append(errs, failureOf(v, err))
		case len(f.Names) > 0:
			// checkNames has reported it.
		case v.protection == undecided:
			errs = append(errs, failureOf(v, v.reason))
		default:
			f.skip(v, "%v", v.reason)
		}
	}
	err := errors.Join(errs...)
	if len(takeovers) == 0 && err == nil {
		return nil, f.errNothingSelected(found, "protected volume")
	}
	return takeovers, err
}

// peersIn tells the user whether the lost cluster answers, and returns its volumes by their POOL/NAME.
func (f forcedFailover) peersIn(lost *inventory) map[string]*side {
	if lost.Err == nil || isDenied(lost.Err) {
		f.announce("Warning: %s still answers. If its Ceph works too, a failover without --force loses no "+
			"data. With --force, the volumes become writable in both clusters.", lost.Name)
	} else {
		f.announce("%s can't be reached: %v", lost.Name, lost.Err)
	}
	peers := map[string]*side{}
	for i := range lost.Volumes {
		if s, err := lost.sideOf(&lost.Volumes[i]); err == nil {
			peers[s.spec()] = s
		}
	}
	return peers
}

// lockAvailable locks the volumes in the surviving cluster. It refuses those that another command has locked, and goes
// on with the rest.
func (f forcedFailover) lockAvailable(ctx context.Context, takeovers []*takeover) error {
	sides := destinations(takeovers)
	err := f.lock(ctx, sides)
	if held, isHeld := errors.AsType[heldError](err); isHeld {
		var errs []error
		var others []*takeover
		for _, t := range takeovers {
			if slices.Contains(held.images, t.spec()) {
				errs = append(errs, failureOf(t, err))
			} else {
				others = append(others, t)
			}
		}
		if len(others) > 0 {
			errs = append(errs, f.lockAvailable(ctx, others))
		}
		return errors.Join(errs...)
	}
	for _, t := range takeovers {
		t.claimErr = t.CheckOneVolumePerClaim(objectsOf(sides))
	}
	return err
}

// check reads the image, and refuses one that has no data to promote.
func (f forcedFailover) check(ctx context.Context, t *takeover) error {
	if err := t.CheckUnmanaged(ctx); err != nil {
		return err
	}
	if err := t.read(ctx); err != nil {
		return err
	}
	if t.claimErr == nil {
		t.claimErr = t.CheckClaimable(ctx)
	}
	t.usableErr = t.checkUsable(ctx, nil)
	if err := t.checkPromotable(); err != nil {
		return err
	}
	t.readPeer(ctx)
	return nil
}

// checkPromotable returns nil for an image that is already primary, or that has consistent data to promote.
func (t *takeover) checkPromotable() error {
	phase := t.image.Phase()
	switch phase {
	case rbd.Absent, rbd.Unmirrored, rbd.Unlinked, rbd.Journaled:
		return t.checkMirrored()
	case rbd.Restoring, rbd.Promoting, rbd.Primary:
		return nil
	case rbd.FirstCopy, rbd.CompleteCopy, rbd.HalfCopied, rbd.Demoted, rbd.Orphaned, rbd.Hidden:
	}
	switch {
	case t.isDiscarded():
		return obstacle.Refuse("%s has no complete copy, but only the version that volume resync was about to "+
			"discard. To promote that one anyway, remove the annotation %s from PersistentVolume %s. Ceph will still "+
			"replace it with a new copy the next time it is demoted",
			t.cluster.Name, v1alpha1.DiscardedImageAnnotation, t.PV.Name)
	case t.peer != nil && t.peer.hasOverruled(t.side) && !t.image.LastCopy().IsOwn():
		return obstacle.Refuse("the image in %[1]s is a mix of its own version and that of %[2]s, which took the "+
			"volume over by force. Replace it with volume resync --discard %[1]s", t.cluster.Name, t.peer.cluster.Name)
	case phase == rbd.FirstCopy:
		return obstacle.Refuse("%s has no complete copy, so it isn't promoted", t.cluster.Name)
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
	_, err := t.peer.poolInfo(toolbox.WithRequestTimeout(ctx, peerTimeout))
	if err != nil || t.peer.read(ctx) != nil || t.peer.image.Mirroring.GlobalID != t.image.Mirroring.GlobalID {
		t.peer = nil
	}
}

// timeOfCopy returns the time of the newest complete copy, which has to exist. After an interrupted run, rbd-mirror no
// longer reports that time, so it comes from the annotation.
func (t *takeover) timeOfCopy() rbd.DataTime {
	var peer rbd.Image
	if t.peer != nil {
		peer = t.peer.image
	}
	complete, _ := t.image.NewestComplete()
	found := *t.image.DataTime(peer)
	if earlier := t.lastForcedFailover(); earlier != nil && earlier.Snapshot == complete.ID && found.IsUpperBound {
		return earlier.Data
	}
	return found
}

// awaitReports gives rbd-mirror the chance to report the exact time of a copy that has only just arrived. It never
// fails: without the report the user sees an upper bound, and the next step finds any other error again.
func (f forcedFailover) awaitReports(ctx context.Context, takeovers []*takeover) error {
	_ = await(ctx, f.runner, min(f.Timeout, reportTimeout), takeovers, func(t *takeover) error {
		if !t.expectsReport() {
			return nil
		}
		if err := t.refresh(ctx); err != nil {
			return err
		}
		if !t.expectsReport() {
			return nil
		}
		return obstacle.Pending("rbd-mirror in %s hasn't reported the time of the newest copy yet", t.cluster.Name)
	})
	return nil
}

func (t *takeover) expectsReport() bool {
	isPromotableCopy := !t.image.IsPrimary() && t.checkPromotable() == nil
	return isPromotableCopy && t.timeOfCopy().IsUpperBound && t.image.Report.State == rbd.Replaying
}

// plan decides which data a copy gets.
func (f forcedFailover) plan(ctx context.Context, t *takeover) error {
	if err := t.checkPromotable(); err != nil {
		return err
	}
	if t.image.IsPrimary() {
		return nil
	}
	t.plannedFrom, t.dataTime, t.recovery = t.image.LastCopy(), t.timeOfCopy(), nil
	// An image that is hidden or orphaned can be half-copied too.
	if !t.image.IsHalfCopied() {
		return nil
	}
	complete, _ := t.image.NewestComplete()
	comparison, err := t.pool().Compare(f.forLongRequest(ctx), t.openName(), complete.ID, t.plannedFrom.ID)
	if err != nil {
		return t.cluster.unreadable("compare its snapshots", err)
	}
	recovery, isUsable := rbd.PlanRecovery(t.image, comparison)
	if !isUsable {
		return obstacle.Refuse("%s has no complete copy, because an interrupted transfer overwrote part of the only "+
			"one. The volume isn't promoted (%s)", t.cluster.Name, secondImagePage)
	}
	t.recovery = &recovery
	t.dataTime.IsUpperBound = t.dataTime.IsUpperBound || recovery.IsOlder
	return nil
}

// showPlan tells the user which data a volume gets.
func (f forcedFailover) showPlan(t *takeover) {
	t.owner.data = new(t.dataTime)
	f.say(t, "%s has the data of %s", t.cluster.Name, t.dataTime)
	if t.recovery == nil || t.recovery.Alternative == 0 {
		return
	}
	doubt := "an interrupted transfer may have changed a part of this data"
	if t.recovery.IsOlder {
		doubt = "an interrupted transfer may have damaged the newest data, so the volume is restored from the " +
			"previous copy"
	}
	f.say(t, "warning: %s. The other state is kept as image %s/%s (%s)",
		doubt, t.poolName, t.recovery.AlternativeName(t.imageName, t.image.ID), secondImagePage)
}

// showAndConfirm shows what will happen to each volume. It only asks if there is a copy to promote.
func (f forcedFailover) showAndConfirm(_ context.Context, takeovers []*takeover) error {
	// The user should know before the question which volumes stay behind.
	for _, refusal := range splitErrors(f.report().Err()) {
		f.Print(refusal.Error())
	}
	var copies []*takeover
	for _, t := range takeovers {
		switch t.image.Phase() {
		case rbd.CompleteCopy, rbd.HalfCopied, rbd.Demoted, rbd.Orphaned, rbd.Hidden:
			copies = append(copies, t)
			f.showPlan(t)
		case rbd.Restoring:
			// An interrupted run has promoted it.
			if earlier := t.lastForcedFailover(); earlier != nil {
				t.dataTime = earlier.Data
				f.showPlan(t)
			}
		case rbd.Promoting, rbd.Primary:
			f.say(t, "it is already primary in %s and keeps its data. If it was also primary in the other cluster, it "+
				"lacks everything that was written there in that time", t.cluster.Name)
		case rbd.Absent, rbd.Unmirrored, rbd.Unlinked, rbd.Journaled, rbd.FirstCopy:
			// The plan has refused these.
		}
	}
	if len(copies) == 0 {
		return nil
	}
	// The first context can be mistyped, and another pool can have another peer.
	if i := slices.IndexFunc(copies, func(t *takeover) bool { return t.image.Report.HasLivePeer() }); i >= 0 {
		f.announce("Warning: the peer of pool %s was still connected to %s a moment ago. Make sure that "+
			"it is the cluster that is down.", copies[i].poolName, copies[i].cluster.Name)
	}
	return f.confirm(fmt.Sprintf("All later writes are lost. The application must not serve users in the other "+
		"cluster, even when that cluster returns. Promote these volumes in %s?", copies[0].cluster.Name))
}

// recordFailover annotates the PersistentVolume, and creates the objects that are missing. It keeps its errors for the
// last step, because a write that Kubernetes denies is no reason to leave the image behind.
func (f forcedFailover) recordFailover(ctx context.Context, t *takeover) error {
	annotations := map[string]string{}
	if !t.image.IsPrimary() {
		annotations[v1alpha1.ForcedFailoverAnnotation] = encode(t.newRecord(time.Now()))
	}
	t.volumeErr = f.writePV(ctx, t.side, annotations)
	if t.volumeErr == nil && t.usableErr == nil && t.HasPV() {
		t.volumeErr = f.writeCSIRecord(ctx, t.side)
	}
	if t.claimErr == nil && (t.HasPV() || f.DryRun) {
		t.claimErr = t.WriteClaim(ctx, f.writer(t.side))
	}
	return nil
}

func (t *takeover) newRecord(now time.Time) failoverRecord {
	complete, _ := t.image.NewestComplete()
	record := failoverRecord{
		At: now.UTC().Truncate(time.Second), ImageID: t.image.ID, Snapshot: complete.ID, Data: t.dataTime,
	}
	if last := t.image.LastCopy(); !last.IsOwn() && last.Namespace.State == "demoted" {
		record.PeerDemoted = rbd.ParseTime(last.Timestamp)
	} else if earlier := t.lastForcedFailover(); earlier != nil && last.IsOwn() {
		record.PeerDemoted = earlier.PeerDemoted
	}
	return record
}

// saveData saves the right data of a half-copied image, before the promotion deletes the snapshot that has it.
func (f forcedFailover) saveData(ctx context.Context, t *takeover) error {
	if t.recovery == nil {
		return nil
	}
	return f.save(f.forLongRequest(ctx), t.side, *t.recovery)
}

// promoteAll promotes the copies, and restarts the mirror daemons if that takes too long. A promotion waits for the
// daemon, which can wait for the dead peer forever, whereas a new daemon doesn't open any image without its peer.
// Unlike stopping the daemon, restarting it leaves nothing to undo if this command is interrupted.
func (f forcedFailover) promoteAll(ctx context.Context, copies []*takeover) error {
	done := make(chan error, 1)
	go func() {
		done <- await(ctx, f.runner, f.Timeout, copies, func(t *takeover) error {
			return f.tryPromotion(f.forLongRequest(ctx), t)
		})
	}()
	select {
	case err := <-done:
		return err
	case <-time.After(promotionTimeout):
	}
	restarted := sets.New[string]()
	for _, t := range copies {
		if restarted.Has(t.rookNamespace) {
			continue
		}
		restarted.Insert(t.rookNamespace)
		err := f.change(t.side, "the promotion waits, so restart rbd-mirror",
			func() error { return t.cephSite().KillRBDMirror(ctx) })
		if err != nil {
			f.announce("Warning: %v", err)
		}
	}
	return <-done
}

// tryPromotion makes one attempt to promote a copy, and returns a pending error if another attempt can succeed.
func (f forcedFailover) tryPromotion(ctx context.Context, t *takeover) error {
	if err := t.read(ctx); err != nil {
		return err
	}
	if t.image.IsPrimary() {
		return nil
	}
	if t.image.LastCopy() != t.plannedFrom {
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
	err := f.change(t.side, "promote by force", func() error {
		err := t.pool().PromoteByForce(ctx, t.openName(), t.plannedFrom.ID, t.plannedFrom.Namespace.Complete)
		if err != nil {
			return obstacle.PendingError{Err: err}
		}
		return nil
	})
	if err != nil {
		return err
	}
	return t.read(ctx)
}

// planAgain repeats the earlier steps for a copy that has received more data, because the link still works.
func (f forcedFailover) planAgain(ctx context.Context, t *takeover) error {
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
func (f forcedFailover) checkIdle(ctx context.Context, t *takeover) error {
	if t.image.Newest().IsOrphan() {
		// An earlier promotion can still be running.
		if err := t.checkNoClient(ctx); err != nil {
			return err
		}
	}
	if t.recovery == nil || f.DryRun {
		return nil
	}
	clients, err := t.clients(ctx)
	if err == nil && len(clients) > 0 {
		return obstacle.Pending("rbd-mirror or another client in %s still has its image open", t.cluster.Name)
	}
	return err
}

// hideIfHalfCopied hides a half-copied image. If the transfer has been completed since an earlier attempt, it undoes
// what that attempt has prepared instead.
func (f forcedFailover) hideIfHalfCopied(ctx context.Context, t *takeover) error {
	if t.recovery != nil {
		return f.hide(ctx, t.side)
	}
	return f.endRecovery(ctx, t.side)
}

// finishPromotion makes a primary image writable if its promotion was killed just before the end.
func (f forcedFailover) finishPromotion(ctx context.Context, t *takeover) error {
	ctx = f.forLongRequest(ctx)
	if err := t.read(ctx); err != nil {
		return err
	}
	if !t.image.HasReadOnlyFlag() {
		return nil
	}
	// The promotion can also still be running.
	if err := t.checkNoClient(ctx); err != nil {
		return err
	}
	return f.change(t.side, "finish an interrupted promotion",
		func() error { return t.pool().EndPromotion(ctx, t.openName()) })
}

// restoreData writes the saved data back into a hidden image and reveals it. It then reads the image again, because
// that changes its snapshots and can change its size.
func (f forcedFailover) restoreData(ctx context.Context, t *takeover) error {
	ctx = f.forLongRequest(ctx)
	if err := f.restore(ctx, t.side); err != nil {
		return err
	}
	return t.read(ctx)
}

// endSharedHistory replaces the snapshots of an image that was promoted from a complete copy of its peer's demotion.
// Ceph would take that for a planned failover and let the peer follow, although nothing has checked the peer for writes
// after its demotion.
func (f forcedFailover) endSharedHistory(ctx context.Context, t *takeover) error {
	record := t.lastForcedFailover()
	if record == nil || record.PeerDemoted.IsZero() {
		return nil
	}
	isPeersDemotion := func(s rbd.Snapshot) bool {
		return s.ID == record.Snapshot && s.IsCompleteCopy() && s.Namespace.State == "demoted"
	}
	if !slices.ContainsFunc(t.image.Snapshots, isPeersDemotion) {
		return nil
	}
	return f.change(t.side, "end the history that it shares with the other cluster",
		func() error { return t.pool().ReplaceSnapshots(f.forLongRequest(ctx), t.openName()) })
}

// handToPods tells the user that the volume is ready, and removes what could delay its pods.
func (f forcedFailover) handToPods(ctx context.Context, t *takeover) error {
	if t.usableErr != nil {
		// The user is told to delete the PersistentVolume, and protect may never have seen this image.
		if err := f.storePVInImage(f.forLongRequest(ctx), t.side); err != nil {
			return err
		}
	}
	f.conclude(t, "primary in %s", t.cluster.Name)
	f.prepareForPods(ctx, t.side)
	if t.claimErr == nil && t.HasClaim() {
		t.claimErr = t.CheckStillClaimed(ctx)
	}
	return nil
}

// schedule gives the image its snapshot schedule, and reports the problems that earlier steps have kept.
func (f forcedFailover) schedule(ctx context.Context, t *takeover) error {
	ctx = f.forLongRequest(ctx)
	every := t.interval()
	if wasPrimary := t.plannedFrom == (rbd.Snapshot{}); wasPrimary {
		every = t.currentInterval(ctx)
	}
	return errors.Join(f.ensureSchedule(ctx, t.side, every), t.volumeErr, t.claimErr, t.usableErr)
}
