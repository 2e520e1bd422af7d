package failover

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// recordFailover annotates the PersistentVolume, and creates the objects that are missing. It keeps its errors for the
// last step, because a write that Kubernetes denies is no reason to leave the image behind.
func (p *Promoter) recordFailover(ctx context.Context, t *Promotion) {
	annotations := map[string]string{v1alpha1.ReleasedAnnotation: ""}
	switch record := t.LastForcedFailover(); {
	case !t.Image.IsPrimary():
		annotations[v1alpha1.ForcedFailoverAnnotation] = pvc.Encode(t.newRecord(time.Now()))
		maps.Copy(annotations, t.UnusedAnnotation())
	case t.isOutdated:
		// The image is about to get writes that a resync in the usual direction would discard.
		annotations[v1alpha1.ForcedFailoverAnnotation] = pvc.Encode(t.newRecord(time.Now()))
	case record != nil && record.IsUndeleting:
		record.IsUndeleting = false
		annotations[v1alpha1.ForcedFailoverAnnotation] = pvc.Encode(record)
	}
	if t.volumeErr = t.DeleteFormerClaim(ctx, p.Writer(t.Side)); t.volumeErr == nil {
		t.volumeErr = change.WritePV(ctx, p.Runner, t.Side, annotations)
	}
	if t.volumeErr == nil && t.usableErr == nil && t.HasPV() {
		t.volumeErr = change.WriteCSIRecord(ctx, p.Runner, t.Side)
	}
	switch {
	case !t.IsDisplaced():
	case t.Owner.Release != nil && p.NamesVolumeOf(t.Owner):
		t.claimErr = obstacle.Refuse("another volume has its PVC in %s. To give the PVC to this one, run volume "+
			"rebind %[1]s %s", t.Cluster.Name, t.Owner.Arguments())
	case p.deletedNames.Has(t.Owner.Key):
		t.claimErr = obstacle.Refuse("two volumes have had its PVC name, and the images of one of them were deleted. "+
			"The other one may be an empty replacement. If this is the one that the application needs, run volume "+
			"rebind %s %s", t.Cluster.Name, t.Owner.Arguments())
	default:
		// The advice depends on the PersistentVolume, which may only just have been written.
		t.claimErr = t.CheckClaimName()
	}
	hasVolumeToBind := t.HasPV() || p.DryRun
	if t.claimErr == nil && hasVolumeToBind {
		t.claimErr = t.WriteClaim(ctx, p.Writer(t.Side))
	}
}

// recordDataTime corrects the annotation of the failover after the image has been given other data. Like
// recordFailover, it keeps its error for the last step.
func (p *Promoter) recordDataTime(ctx context.Context, t *Promotion, at rbd.DataTime) {
	record := t.LastForcedFailover()
	if record == nil {
		record = &volume.FailoverRecord{At: time.Now().UTC().Truncate(time.Second), ImageID: t.Image.ID}
	}
	record.Data = at
	if t.volumeErr == nil {
		t.volumeErr = change.WritePV(ctx, p.Runner, t.Side,
			map[string]string{v1alpha1.ForcedFailoverAnnotation: pvc.Encode(record)})
	}
}

func (t *Promotion) newRecord(now time.Time) volume.FailoverRecord {
	complete, _ := t.Image.NewestComplete()
	record := volume.FailoverRecord{
		At: now.UTC().Truncate(time.Second), ImageID: t.Image.ID, Snapshot: complete.ID, Data: t.DataTime,
		UnfinishedSnapshots: t.unfinishedSnapshots, WasOutdated: t.isOutdated,
	}
	if t.needsUndeletion() {
		record.ImageID, record.Snapshot, record.IsUndeleting = t.undeletion.ImageID, 0, true
		return record
	}
	if last := t.Image.NewestNonOrphan(); !last.IsOwn() && last.IsDemotion() {
		record.PeerDemoted = rbd.ParseTime(last.Timestamp)
	} else if earlier := t.LastForcedFailover(); earlier != nil && last.IsOwn() {
		record.PeerDemoted = earlier.PeerDemoted
	}
	return record
}

// saveData saves the right data of a half-copied image, before the promotion deletes the snapshot that has it. For
// any other copy that goes back to a set, it saves that data, so that a set that is unusable leaves the copy as it is.
func (p *Promoter) saveData(ctx context.Context, t *Promotion) error {
	switch {
	case t.recovery != nil:
		return save(p.ForLongRequest(ctx), p.Runner, t.Side, *t.recovery)
	case t.setPoint != nil && t.needsPromotion():
		if err := p.saveSetPoint(ctx, t); err != nil {
			return fmt.Errorf("%w. If that fails again, annotate the namespace in %s with %s=false to get its newest "+
				"copy, which may not fit together with the other volumes", err, t.Cluster.Name,
				v1alpha1.ConsistencyGroupAnnotation)
		}
	}
	return nil
}

// beginPromotions records the failover and saves the data of all volumes in the background, and then gets rbd-mirror
// out of the way if its peers are gone.
//
// That order matters. The restart ends the reports with the exact time of each copy, and if the link returns, the new
// daemon can replace the snapshot of an interrupted transfer. But Ceph 18 saves an image by copying it, which the other
// volumes can't wait for, so the restart goes ahead after preparationTimeout.
func (p *Promoter) beginPromotions(ctx context.Context, promotions []*Promotion) error {
	p.fence, p.handover = newFence(p.Runner), newHandover(p.Runner)
	p.deletedNames = sets.New[types.NamespacedName]()
	for _, t := range volume.Filter(promotions, (*Promotion).needsUndeletion) {
		if len(p.Namesakes(t.Owner)) > 0 {
			p.deletedNames.Insert(t.Owner.Key)
		}
	}
	var copies []*volume.Side
	bySpeed := map[bool][]*Promotion{}
	for _, t := range promotions {
		t.prepared, t.isSlow = make(chan struct{}), t.recovery != nil || t.isCopiedBack()
		bySpeed[t.isSlow] = append(bySpeed[t.isSlow], t)
		if t.needsPromotion() {
			copies = append(copies, t.Side)
		}
	}
	for _, group := range bySpeed {
		go volume.CallConcurrently(volume.MaxParallel, group, func(t *Promotion) error {
			defer close(t.prepared)
			t.preparationErr = p.prepare(ctx, t)
			return nil
		})
	}
	timeout, stop := context.WithTimeout(ctx, preparationTimeout)
	defer stop()
	blockers := findHopeless(ctx, copies)
	if len(blockers) == 0 {
		return nil
	}
	asked := time.Now()
	for _, t := range promotions {
		select {
		case <-t.prepared:
		case <-timeout.Done():
		}
	}
	if time.Since(asked) > answerValidity {
		blockers = findHopeless(ctx, copies)
	}
	p.fence.remove(ctx, blockers)
	return nil
}

func (p *Promoter) prepare(ctx context.Context, t *Promotion) error {
	if t.needsUndeletion() {
		// Its record needs the ID of an image that may not exist yet.
		return nil
	}
	if err := p.restrict(ctx, t, t.Image.ID); err != nil {
		return err
	}
	p.recordFailover(ctx, t)
	return p.saveData(ctx, t)
}

func awaitPreparation(_ context.Context, t *Promotion) error {
	<-t.prepared
	return t.preparationErr
}

// promote makes one attempt to promote a copy. A link that still works can deliver more data at any time, so Ceph is
// only asked to promote the snapshot of the plan. If the copy has moved on, the attempt ends with a pending error, and
// the next one plans again.
func (p *Promoter) promote(ctx context.Context, t *Promotion) error {
	ctx = p.ForLongRequest(ctx)
	before := t.Image
	if err := observe.ReadImage(ctx, t.Side); err != nil {
		return err
	}
	if t.Image.IsPrimary() {
		return nil
	}
	hasMoreData := t.Image.NewestNonOrphan() != t.plannedFrom
	mayBeDamaged := hasMoreData && t.recovery != nil && p.fence.hasRestarted(t.Side)
	switch {
	case mayBeDamaged && t.Image.ID == before.ID && !t.canTransferChangeSaved():
		// A transfer that goes on after a restart can skip an object, so the volume keeps the data that was saved
		// (findings/rbd-mirror-skips-an-object-when-it-resumes.sh).
		t.plannedFrom = t.Image.NewestNonOrphan()
	case hasMoreData:
		t.wasResumed = t.wasResumed || mayBeDamaged
		if err := p.planAgain(ctx, t); err != nil {
			return err
		}
	}
	// A transfer that still makes progress isn't stuck.
	if t.stuckAt.IsZero() || hasMoreData || t.Image.Progress != before.Progress {
		t.stuckAt = time.Now().Add(promotionTimeout)
	}
	stop := p.unblockWhenStuck(ctx, t)
	defer stop()
	return p.promoteAsPlanned(ctx, t)
}

// canTransferChangeSaved returns whether rbd-mirror has been copying a user snapshot. Unlike other data, that ends up
// in the snapshot that was saved.
func (t *Promotion) canTransferChangeSaved() bool {
	return slices.ContainsFunc(t.Image.UserSnapshots, func(s rbd.UserSnapshot) bool { return s.ID > t.plannedComplete })
}

// planAgain repeats the plan for a copy that has changed. If it has a different result, it shows that and prepares it.
func (p *Promoter) planAgain(ctx context.Context, t *Promotion) error {
	from, recovery := t.plannedFrom, t.recovery
	t.readPeer(ctx)
	if err := p.plan(ctx, t); err != nil {
		return err
	}
	if t.plannedFrom == from && ptr.Equal(t.recovery, recovery) {
		return nil
	}
	if t.setPoint != nil && t.hasFinalData() {
		t.setPoint, t.Set = nil, time.Time{}
		p.WarnOf(t, "the demotion of its original has arrived, so it keeps that data instead of going back to the set")
	}
	p.ShowPlan(t)
	return p.prepare(ctx, t)
}

// unblockWhenStuck gets rbd-mirror out of the way whenever it has held up this promotion for promotionTimeout. stop
// ends that, and waits for a restart that has begun.
func (p *Promoter) unblockWhenStuck(ctx context.Context, t *Promotion) (stop func()) {
	attempt, end := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		for time.Now().After(t.stuckAt) || run.Sleep(attempt, time.Until(t.stuckAt)) == nil {
			p.fence.remove(ctx, findBlockers(ctx, []*volume.Side{t.Side}))
			t.stuckAt = time.Now().Add(promotionTimeout)
		}
	})
	return func() {
		end()
		watching.Wait()
	}
}

// promoteAsPlanned makes one attempt to promote a copy, and returns a pending error if another attempt can succeed.
func (p *Promoter) promoteAsPlanned(ctx context.Context, t *Promotion) error {
	if err := p.checkIdle(ctx, t); err != nil {
		return err
	}
	if t.recovery != nil && t.canTransferChangeSaved() {
		// The transfer may have gone on since the plan, and has only now come to rest.
		if err := p.planAgain(ctx, t); err != nil {
			return err
		}
	}
	if err := p.hideIfRewritten(ctx, t); err != nil {
		return err
	}
	err := p.Change(ctx, t.Side, "promote the image by force", func() error {
		err := t.Pool().PromoteByForce(ctx, t.OpenName(), t.plannedFrom.ID, t.plannedFrom.Namespace.Complete)
		if rbd.HasNumber(err, rbd.PoolFull) {
			return err
		}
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
	return observe.ReadImage(ctx, t.Side)
}

// checkIdle returns a pending error while a client could still change the image. Ceph waits for rbd-mirror itself,
// except if the snapshot that the daemon is copying is a demotion.
func (p *Promoter) checkIdle(ctx context.Context, t *Promotion) error {
	if t.Image.Newest().IsOrphan() {
		// An earlier promotion can still be running.
		if err := observe.CheckNoClient(ctx, t.Side); err != nil {
			return err
		}
	}
	if !t.Image.IsHalfCopied() || p.DryRun {
		return nil
	}
	clients, err := observe.Clients(ctx, t.Side)
	if err == nil && len(clients) > 0 {
		return obstacle.Pending("rbd-mirror or another client in %s still has its image open", t.Cluster.Name)
	}
	return err
}

// hideIfRewritten hides an image that doesn't get its final data from the promotion. For a half-copied one, it notes
// what will have to be written back. For any other image, it undoes what an earlier attempt has prepared.
func (p *Promoter) hideIfRewritten(ctx context.Context, t *Promotion) error {
	if t.recovery == nil && t.setPoint == nil {
		return change.EndRecovery(ctx, p.Runner, t.Side)
	}
	if err := change.Hide(ctx, p.Runner, t.Side); err != nil || t.recovery == nil {
		return err
	}
	return p.Change(ctx, t.Side, "note which objects will have to be written back",
		func() error { return t.Pool().NoteDifferences(ctx, t.OpenName(), rbd.SavedName(t.ImageName)) })
}
