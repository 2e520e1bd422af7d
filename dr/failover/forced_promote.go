package failover

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// hide takes the first steps of a rewrite for a volume that gets a point.
func (f *forcedFailover) hide(ctx context.Context, t *promotion) error {
	d := &t.delivery
	if err := hideForPoint(ctx, f.Runner, d); err != nil {
		return err
	}
	// No peer follows the copies of a set after their promotion, so a disaster doesn't have to depend on the mgr.
	pausesSchedule := d.choice.GoesBack() && !d.choice.IsDefault && d.Image.Exists()
	if err := recordChoice(ctx, f.Runner, d, d.Image.ID, d.choice.IsWritten); err != nil || !pausesSchedule {
		return err
	}
	return unschedule(ctx, f.Runner, d)
}

// prepareAll records the failover and saves the data of all volumes in the background, and then gets rbd-mirror
// out of the way if its peers are gone.
//
// That order matters. The restart ends the reports with the exact time of each copy, and if the link returns, the new
// daemon can replace the snapshot of an interrupted transfer. But Ceph 18 saves an image by copying it, which the other
// volumes can't wait for, so the restart goes ahead after preparationTimeout.
func (f *forcedFailover) prepareAll(ctx context.Context, promotions []*promotion) error {
	f.retireStaying(ctx)
	f.fence, f.handover = newFence(f.Runner), newHandover(f.Runner)
	f.deletedNames = sets.New[types.NamespacedName]()
	for _, t := range promotions {
		if t.way() == state.Create && len(f.Namesakes(t.Owner)) > 0 {
			f.deletedNames.Insert(t.Owner.Key)
		}
	}
	var copies []*volume.Side
	bySpeed := map[bool][]*promotion{}
	for _, t := range promotions {
		isCopiedBack := !t.Image.Exists() && t.choice.Origin.NeedsCopy
		t.prepared, t.isSlow = make(chan struct{}), t.Newest.Source == state.HalfCopy || isCopiedBack
		bySpeed[t.isSlow] = append(bySpeed[t.isSlow], t)
		if t.isCopy() {
			copies = append(copies, t.Side)
		}
	}
	for _, group := range bySpeed {
		go volume.CallConcurrently(volume.MaxParallel, group, func(t *promotion) error {
			defer close(t.prepared)
			t.preparationErr = f.prepare(ctx, t)
			return nil
		})
	}
	timeout, stop := context.WithTimeout(ctx, preparationTimeout)
	defer stop()
	defer f.peers.stop()
	// An image that doesn't answer must not hold up the others.
	blockers := findBlockers(timeout, copies)
	f.peers.keepHopeless(timeout, blockers)
	if len(blockers) == 0 {
		return nil
	}
	for _, t := range promotions {
		select {
		case <-t.prepared:
		case <-timeout.Done():
		}
	}
	f.peers.keepHopeless(timeout, blockers)
	f.fence.remove(ctx, blockers)
	return nil
}

// prepare does everything that has to come before the promotion of a volume.
func (f *forcedFailover) prepare(ctx context.Context, t *promotion) error {
	ctx = f.ForLongRequest(ctx)
	if t.choice.Source != state.Point && t.Restore.Exists() && (t.isCopy() || !t.Image.Exists()) {
		// The record would describe data that the volume no longer has.
		if err := points.ForgetRestore(ctx, f.Runner, t.Side); err != nil {
			return err
		}
		t.Restore = records.Restore{}
	}
	if err := points.Supersede(ctx, f.Runner, t.Side, t.Kept()); err != nil {
		return err
	}
	if t.way() == state.Create {
		// Its record needs the ID of an image that may not exist yet.
		return nil
	}
	if err := f.restrict(ctx, t, t.Image.ID); err != nil {
		return err
	}
	f.recordFailover(ctx, t)
	if t.Newest.Source == state.HalfCopy {
		// A point has to wait until that data has been written back, which a dry run doesn't get to.
		if err := saveHalfCopy(ctx, f.Runner, &t.delivery); err != nil || !f.DryRun {
			return err
		}
	}
	if !t.choice.GoesBack() || t.found == rbd.Restoring {
		return nil
	}
	// A point that turns out to be unusable now leaves the image as it is.
	_, err := savePoint(ctx, f.Runner, &t.delivery)
	if err != nil && t.choice.IsDefault {
		return fmt.Errorf("%w. If that fails again, annotate the namespace in %s with %s=false to get its newest "+
			"copy, which may not fit together with the other volumes", err, t.Cluster.Name,
			v1alpha1.ConsistencyGroupAnnotation)
	}
	return err
}

// promote makes one attempt to promote a copy. A link that still works can deliver more data at any time, so Ceph is
// only asked to promote the snapshot that the choice went by. If the copy has moved on, the attempt ends with a pending
// error, and the next one chooses again. It restarts rbd-mirror if that keeps the image open without any progress.
//
// A kill can leave an image that isn't primary yet (rbd.Orphaned), or is primary but not writable (rbd.Promoting). Pods
// can't mount either.
func (f *forcedFailover) promote(ctx context.Context, t *promotion) error {
	before := t.Image
	// The promotion itself checks that a complete copy hasn't moved on, so only a further attempt has to read it.
	if isFirstAttempt := t.stuckAt.IsZero(); !isFirstAttempt || t.found != rbd.CompleteCopy {
		if err := observe.ReadImage(ctx, t.Side); err != nil {
			return err
		}
	}
	if t.Image.IsPrimary() {
		return nil
	}
	hasMoreData := t.Image.NewestNonOrphan() != t.plannedFrom
	mayBeDamaged := hasMoreData && t.Newest.Source == state.HalfCopy && !f.fence.restartOf(t.Side).IsZero()
	switch {
	case mayBeDamaged && t.Image.ID == before.ID && !t.canTransferChangeSaved():
		// A transfer that goes on after a restart can skip an object, so the volume keeps the data that was saved
		// (findings/rbd-mirror-skips-an-object-when-it-resumes.sh).
		t.plannedFrom = t.Image.NewestNonOrphan()
	case hasMoreData:
		t.wasResumed = t.wasResumed || mayBeDamaged
		if err := f.chooseAgain(ctx, t); err != nil {
			return err
		}
	}
	// A transfer that still makes progress isn't stuck.
	if t.stuckAt.IsZero() || hasMoreData || t.Image.Progress != before.Progress {
		t.stuckAt = time.Now().Add(promotionTimeout)
	}
	stop := f.unblockWhenStuck(ctx, t)
	defer stop()
	return f.promoteAsPlanned(ctx, t)
}

// canTransferChangeSaved returns whether rbd-mirror has been copying a user snapshot. Unlike other data, that ends up
// in the snapshot that was saved.
func (t *promotion) canTransferChangeSaved() bool {
	return slices.ContainsFunc(t.Image.UserSnapshots, func(s rbd.UserSnapshot) bool { return s.ID > t.plannedComplete })
}

// chooseAgain examines a copy that has changed. If the result is different, it shows that and prepares it.
func (f *forcedFailover) chooseAgain(ctx context.Context, t *promotion) error {
	from, recovery := t.plannedFrom, t.Newest.Recovery
	t.readPeer(ctx)
	if err := f.examine(ctx, t); err != nil {
		return err
	}
	if t.plannedFrom == from && t.Newest.Recovery == recovery {
		return nil
	}
	if t.choice = t.choice.Renew(t.Listing); t.choice.Err != nil {
		return t.choice.Err
	}
	f.showData(t)
	return f.prepare(ctx, t)
}

// unblockIfStuck passes on the error of a rewrite. If that has been waiting for promotionTimeout, it also gets
// rbd-mirror out of the way, which may have opened the image again before it noticed the promotion.
func (f *forcedFailover) unblockIfStuck(ctx context.Context, t *promotion, err error) error {
	if rbd.HasNumber(err, rbd.ReadOnly) && time.Now().After(t.stuckAt) {
		f.fence.remove(ctx, findBlockers(ctx, []*volume.Side{t.Side}))
		t.stuckAt = time.Now().Add(promotionTimeout)
	}
	return err
}

// unblockWhenStuck gets rbd-mirror out of the way whenever it has held up this promotion for promotionTimeout. stop
// ends that, and waits for a restart that has begun.
func (f *forcedFailover) unblockWhenStuck(ctx context.Context, t *promotion) (stop func()) {
	attempt, end := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		for time.Now().After(t.stuckAt) || run.Sleep(attempt, time.Until(t.stuckAt)) == nil {
			f.fence.remove(ctx, findBlockers(ctx, []*volume.Side{t.Side}))
			t.stuckAt = time.Now().Add(promotionTimeout)
		}
	})
	return func() {
		end()
		watching.Wait()
	}
}

// promoteAsPlanned makes one attempt to promote a copy, and returns a pending error if another attempt can succeed.
func (f *forcedFailover) promoteAsPlanned(ctx context.Context, t *promotion) error {
	if err := f.checkIdle(ctx, t); err != nil {
		return err
	}
	if t.Newest.Source == state.HalfCopy && t.canTransferChangeSaved() {
		// The transfer may have gone on since the plan, and has only now come to rest.
		if err := f.chooseAgain(ctx, t); err != nil {
			return err
		}
	}
	if err := f.hideIfRewritten(ctx, t); err != nil {
		return err
	}
	err := f.Change(ctx, t.Side, "promote the image by force", func() error {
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
func (f *forcedFailover) checkIdle(ctx context.Context, t *promotion) error {
	if t.Image.Newest().IsOrphan() {
		// An earlier promotion can still be running.
		if err := observe.CheckNoClient(ctx, t.Side); err != nil {
			return err
		}
	}
	if !t.Image.IsHalfCopied() || f.DryRun {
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
func (f *forcedFailover) hideIfRewritten(ctx context.Context, t *promotion) error {
	if t.way() == state.Promote {
		return change.EndRecovery(ctx, f.Runner, t.Side)
	}
	if err := change.Hide(ctx, f.Runner, t.Side); err != nil || t.Newest.Source != state.HalfCopy {
		return err
	}
	return f.Change(ctx, t.Side, "note which objects will have to be written back",
		func() error { return t.Pool().NoteDifferences(ctx, t.OpenName(), rbd.SavedName(t.ImageName)) })
}
