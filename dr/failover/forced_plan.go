package failover

import (
	"context"
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/risk"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// check refuses a volume that has no data to promote.
func (p *Promoter) check(ctx context.Context, t *Promotion) error {
	if t.claimErr == nil {
		t.claimErr = t.CheckClaimable(ctx)
	}
	t.usableErr = observe.CheckUsable(ctx, t.Side, nil)
	if err := t.checkPromotable(); err != nil {
		return err
	}
	if !t.Image.IsPrimary() {
		// A pod may already be waiting to initialize the volume as soon as it is writable.
		if err := t.CheckNotInitialized(); err != nil {
			return err
		}
		if err := t.CheckAdopted(nil); err != nil {
			p.WarnOf(t, "%v", err)
		}
	}
	t.readPeer(ctx)
	t.readVerification(ctx)
	if last := t.Owner.Verification; last != nil && last.Result == volume.Equal {
		if restarted, err := observe.LastRestart(ctx, t.Side); err != nil || restarted.After(last.Time) {
			last.Result = volume.Outdated
		}
	}
	if t.LastForcedFailover() == nil || t.Image.IsPrimary() {
		return nil
	}
	// An interrupted run has saved the data of a half-copied image, whose transfer may have ended since.
	saved, err := readSaved(ctx, t.Side)
	complete, _ := t.Image.NewestComplete()
	t.wasResumed = saved != nil && saved.Point == nil && saved.Complete != complete.ID
	return err
}

// readVerification also asks the other cluster if that answers, because a result is recorded there first.
func (t *Promotion) readVerification(ctx context.Context) {
	verified := *t.Side
	if t.trashed.Exists() {
		verified.Image = t.trashed
	}
	sides := []*volume.Side{&verified}
	if t.Peer != nil {
		sides = append(sides, t.Peer)
	}
	t.Owner.Verification, t.verificationErr = records.LastVerification(ctx, sides...)
}

// checkPromotable returns nil for an image that is already primary, that has consistent data to promote, or that is
// about to be undeleted.
func (t *Promotion) checkPromotable() error {
	if t.needsUndeletion() {
		return nil
	}
	switch t.Image.Phase() {
	case rbd.Absent, rbd.Unmirrored, rbd.Unlinked, rbd.Journaled:
		// CheckMirrored has a refusal for each of these phases.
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
	case t.Peer != nil && volume.HasOverruled(t.Peer, t.Side) && !t.Image.NewestNonOrphan().IsOwn():
		return obstacle.Refuse("the image in %[1]s is a mix of its own version and that of %[2]s, which took the "+
			"volume over by force. Replace it with volume resync --discard %[1]s", t.Cluster.Name, t.Peer.Cluster.Name)
	case !hasCompleteData:
		return obstacle.Refuse("%s has no complete copy, so it isn't promoted", t.Cluster.Name)
	}
	return nil
}

// readPeer reads the image in the other cluster, which has the exact time of each snapshot. It forgets the peer if that
// fails, because Ceph can be down although the API server answers.
func (t *Promotion) readPeer(ctx context.Context) {
	if t.Peer == nil {
		return
	}
	// The pool is only read once, so that not every volume waits for a Ceph cluster that is down.
	_, err := observe.PoolInfo(toolbox.WithRequestTimeout(ctx, peerTimeout), t.Peer)
	if err != nil || observe.ReadImage(ctx, t.Peer) != nil ||
		t.Peer.Image.Mirroring.GlobalID != t.Image.Mirroring.GlobalID {
		t.Peer = nil
	}
}

// timeOfCopy returns the time of the newest complete copy, which has to exist. After an interrupted run, rbd-mirror no
// longer reports that time, so it comes from the annotation.
func (t *Promotion) timeOfCopy() rbd.DataTime {
	var peer rbd.Image
	if t.Peer != nil {
		peer = t.Peer.Image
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
//
// That can take half a minute, for which all volumes have to wait. So it is skipped if fewer than a tenth would gain.
func (p *Promoter) awaitReports(ctx context.Context, promotions []*Promotion) error {
	waiting := volume.Filter(promotions, func(t *Promotion) bool { return t.expectsReport() && !p.hasRecentSet(t) })
	if 10*len(waiting) < len(promotions) {
		return nil
	}
	_ = run.Await(ctx, p.Runner, min(p.Timeout, reportTimeout), waiting, func(t *Promotion) error {
		if !t.expectsReport() {
			return nil
		}
		if err := observe.Refresh(ctx, t.Side); err != nil {
			return err
		}
		if !t.expectsReport() {
			return nil
		}
		return obstacle.Pending("rbd-mirror in %s hasn't reported the time of the newest copy yet", t.Cluster.Name)
	})
	return nil
}

// expectsReport returns whether the next report of rbd-mirror should replace the upper bound for the time of the copy
// with an exact time.
func (t *Promotion) expectsReport() bool {
	isPromotableCopy := t.needsPromotion() && t.checkPromotable() == nil
	if !isPromotableCopy || t.Image.Report.State != rbd.Replaying {
		return false
	}
	at := t.timeOfCopy()
	return at.IsUpperBound && at.ClockAheadSeconds == 0
}

// plan decides which data a copy gets.
func (p *Promoter) plan(ctx context.Context, t *Promotion) error {
	if err := t.checkPromotable(); err != nil {
		return err
	}
	if !t.needsPromotion() {
		return nil
	}
	complete, _ := t.Image.NewestComplete()
	t.plannedFrom, t.plannedComplete = t.Image.NewestNonOrphan(), complete.ID
	t.DataTime = t.timeOfCopy()
	t.recovery = nil
	t.unfinishedSnapshots = t.Image.UnfinishedUserSnapshots()
	// An image that is hidden or orphaned can be half-copied too.
	if !t.Image.IsHalfCopied() {
		return nil
	}
	comparison, err := t.Pool().Compare(p.ForLongRequest(ctx), t.OpenName(), complete.ID, t.plannedFrom.ID)
	if err != nil {
		return t.Cluster.Unreadable("compare its snapshots", err)
	}
	recovery, isUsable := rbd.PlanRecovery(t.Image, comparison)
	if !isUsable {
		return obstacle.Refuse("%s has no complete copy, because an interrupted transfer overwrote part of the only "+
			"one. The volume isn't promoted (%s)", t.Cluster.Name, secondImagePage)
	}
	t.recovery = &recovery
	t.DataTime.IsUpperBound = t.DataTime.IsUpperBound || recovery.IsOlder
	return nil
}

// showData tells the user which data a volume gets from its promotion.
func (p *Promoter) showData(t *Promotion) {
	t.Owner.DataTime = new(t.finalTime())
	if !t.goesBack() {
		p.SayDetail(t, "%s has the data as of %s", t.Cluster.Name, t.DataTime)
		return
	}
	p.SayDetail(t, "%s has the data as of %s in a set, and keeps the copy of %s as a recovery point", t.Cluster.Name,
		t.finalTime(), t.DataTime)
	if t.setPoint != nil && t.setPoint.Doubt() != "" {
		p.WarnOf(t, "%s", t.setPoint.Doubt())
	}
}

// ShowPlan tells the user the time of a copy's data, and warns of any doubts about that data.
func (p *Promoter) ShowPlan(t *Promotion) {
	p.Wording.ShowData(t)
	if t.IsRenamed() {
		p.Say(t, "its PVC has been renamed in %s, so this PVC replaces %s in %s", p.Lost.Name, t.FormerName(),
			t.Cluster.Name)
	}
	if t.DataTime.ClockAheadSeconds > 0 {
		p.WarnOf(t, "%s", volume.DescribeClockSkew(t.DataTime, t.Cluster.Name))
	}
	for _, name := range t.unfinishedSnapshots {
		// The promotion removes the mirror snapshots, which are the only sign of that.
		p.WarnOf(t, "its snapshot %s hadn't arrived in full, so it has zeros or mixed data. Don't restore or "+
			"clone that snapshot", reason.Foreign(name))
	}
	if t.wasResumed {
		p.WarnOf(t, "rbd-mirror has been restarted in the middle of a transfer, and may have left a part of it out. "+
			"Check the data before you use it")
	}
	if !t.MayBeTorn() {
		return
	}
	doubt := "an interrupted transfer may have changed a part of this data"
	if t.recovery.IsOlder {
		doubt = "an interrupted transfer may have damaged the newest data, so the volume is restored from the " +
			"previous copy"
	}
	p.WarnOf(t, "%s. The other state is kept as image %s/%s (%s)",
		doubt, t.PoolName, t.recovery.AlternativeName(t.ImageName, t.Image.ID), secondImagePage)
}

// showInterrupted tells the user which data an interrupted run has chosen for an image that it has changed.
func (p *Promoter) showInterrupted(t *Promotion) {
	if earlier := t.LastForcedFailover(); earlier != nil {
		t.DataTime = earlier.Data
		t.unfinishedSnapshots = earlier.UnfinishedSnapshots
		p.ShowPlan(t)
	}
}

// showAndConfirm shows what will happen to each volume. It only asks if there is a copy to promote.
func (p *Promoter) showAndConfirm(ctx context.Context, promotions []*Promotion) error {
	// The user should know before the question which volumes stay behind.
	for _, refusal := range volume.SplitErrors(p.Report().Err()) {
		p.PrintLike("refusal", refusal.Error())
	}
	var copies []*Promotion
	for _, t := range promotions {
		t.doubtIfDamaged()
		switch t.Image.Phase() {
		case rbd.CompleteCopy, rbd.HalfCopied, rbd.Demoted, rbd.Orphaned, rbd.Hidden:
			copies = append(copies, t)
			p.ShowPlan(t)
			p.showVerification(t)
		case rbd.Absent:
			copies = append(copies, t)
			p.showUndeletion(t)
		case rbd.Restoring, rbd.Unmirrored, rbd.Unlinked:
			p.showInterrupted(t)
			if t.setPoint != nil && t.InterruptedRestore == nil {
				// The user may only have agreed to its newest copy.
				copies = append(copies, t)
			}
		case rbd.Promoting, rbd.Primary:
			p.Say(t, "it is already primary in %s and keeps its data. If it was also primary in the other cluster, it "+
				"lacks everything that was written there in that time", t.Cluster.Name)
		case rbd.Journaled, rbd.FirstCopy:
			// The plan has refused these.
		}
	}
	if len(copies) > 0 {
		p.warnOfAllCopies(ctx, copies, promotions)
	}
	run.SettleDoubts(p.Runner, promotions, "use these volumes in "+promotions[0].Cluster.Name)
	if !slices.ContainsFunc(copies, func(t *Promotion) bool { return t.Owner.IsActive() }) {
		p.EndDigest()
		return nil
	}
	return p.RequireConfirmation(
		fmt.Sprintf("All later writes are lost. The application must not serve users in the other "+
			"cluster, even when that cluster returns. Promote these volumes in %s?", copies[0].Cluster.Name))
}

// warnOfAllCopies shows what concerns the copies together. They are among all of the command's volumes.
func (p *Promoter) warnOfAllCopies(ctx context.Context, copies, all []*Promotion) {
	p.ShowTimes(withEarlierRuns(copies, all))
	risk.WarnOfPartialGroups(ctx, p.Runner, volume.Destinations(all))
	// The user may have named the wrong cluster as the lost one, and each pool can have a different peer.
	if i := slices.IndexFunc(copies, func(t *Promotion) bool { return t.Image.Report.HasLivePeer() }); i >= 0 {
		p.Warn("the peer of pool %s was still connected to %s a moment ago. Make sure that "+
			"it is the cluster that is down.", copies[i].PoolName, copies[i].Cluster.Name)
	}
}
