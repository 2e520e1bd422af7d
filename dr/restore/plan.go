package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/risk"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the steps that choose the recovery points and ask the user.

// choosePoint finds out whether an interrupted run was restoring a point, and chooses the point for --as-of.
func (r restorer) choosePoint(ctx context.Context, t *task) error {
	if err := t.ReadInterruptedRestore(ctx); err != nil {
		return err
	}
	all, err := points.ReadOf(ctx, t.Side)
	if err != nil {
		return err
	}
	eligible, err := points.ReadForAsOf(ctx, t.Side, r.asOf)
	if err != nil {
		return err
	}
	point, err := eligible.AsOf(r.asOf, t.Cluster.Name)
	if err != nil {
		for _, other := range r.Namesakes(t.Owner) {
			err = fmt.Errorf("%w. To take back only the other volume that has had this PVC, run the command with %s",
				err, other.Arguments())
		}
		return err
	}
	// Without the mgr, pauseAndHide would fail after the promotion.
	if _, err := observe.Schedule(ctx, t.Side); err != nil {
		return err
	}
	t.point = point
	t.existing = all.Finished()
	if t.isDeleted = !t.Image.Exists(); t.isDeleted {
		t.UndeleteFrom(point.Kept, point.DataTime)
		return nil
	}
	t.isCopyUnverified = !t.WasPrimary() && t.IsUnverified(ctx)
	if t.wasInterrupted() {
		t.isRepeated = t.InterruptedRestore.Image == point.Image
		return nil
	}
	return r.recognizeRepetition(ctx, t)
}

// recognizeRepetition keeps a second run of the same command from discarding the point's own data. It compares the
// data, because an application may have written to the volume since, and then the user does mean to go back again.
func (r restorer) recognizeRepetition(ctx context.Context, t *task) error {
	hasDiscarded := slices.ContainsFunc(t.existing, func(p records.Point) bool { return p.DiscardedFor.Equal(r.asOf) })
	// An undeletion discards nothing, so only its record shows it.
	record := t.LastForcedFailover()
	hasRunBefore := hasDiscarded || record != nil && record.Data.Time.Equal(t.point.Time)
	if !hasRunBefore || !t.Image.IsWritable() || t.Image.IsHidden {
		return nil
	}
	point := t.point
	isEqual, err := t.Pool().HasKeptData(r.ForLongRequest(ctx), t.ImageName, point.Image, point.Kept)
	t.isRepeated = isEqual
	return t.Cluster.Unreadable("compare it with its recovery point", err)
}

// checkSpace refuses to go back if that could fill a pool, which would block the writes to all of its volumes.
func checkSpace(ctx context.Context, tasks []*task) error {
	byCeph := map[string]volume.Demands{}
	for _, t := range tasks {
		past, err := t.Pool().Space(ctx, t.point.Image)
		if err != nil {
			return t.Cluster.Unreadable("read the free space", err)
		}
		size, err := t.sizeToWrite(ctx, past.Used)
		if err != nil {
			return t.Cluster.Unreadable("read its used size", err)
		}
		byCeph[t.RookNamespace] = append(byCeph[t.RookNamespace], volume.Demand{Size: size, Free: past.Available})
		if demands := byCeph[t.RookNamespace]; !demands.Fit() {
			return obstacle.Refuse("going back can take %s or more in %s, and pool %s has only %s free. Add capacity, "+
				"or raise the pool's quota", volume.FormatBytes(demands.Size()), t.Cluster.Name, past.DataPool,
				volume.FormatBytes(past.Available))
		}
	}
	return nil
}

// sizeToWrite returns how many bytes going back can add to the pool, given the used size of the point.
func (t *task) sizeToWrite(ctx context.Context, pointSize int64) (int64, error) {
	if !t.isDeleted {
		// The restore writes the point's data, and zeros over the rest of the present data, which is kept too.
		present, err := t.Pool().Space(ctx, t.OpenName())
		return min(pointSize+present.Used, max(t.Image.Size, t.point.Kept.Size)), err
	}
	copied, err := t.Pool().Space(ctx, rbd.UndeletingName(t.ImageName))
	if rbd.HasNumber(err, rbd.NotFound) {
		return pointSize, nil
	}
	return max(0, pointSize-copied.Used), err
}

// awaitUnused refuses the volumes that a pod uses in a cluster that answers. A pending pod counts too, because it would
// mount the image as soon as that is primary.
func (r restorer) awaitUnused(ctx context.Context, tasks []*task) error {
	inPeer := run.AwaitInRounds(ctx, r.Runner, r.Timeout, tasks, func() func(*task) error {
		readUsers := sync.OnceValues(func() (observe.Users, error) {
			return observe.ReadUsers(ctx, r.Lost, r.Namespace)
		})
		return func(t *task) error {
			if t.InLost == nil {
				return nil
			}
			users, err := readUsers()
			if err != nil {
				return err
			}
			return t.InLost.CheckNoPod(users.Pods)
		}
	})
	var sides []*volume.Side
	for _, t := range tasks {
		sides = append(sides, t.Side)
	}
	return errors.Join(inPeer, run.AwaitUnused(ctx, r.Runner, sides))
}

var errNotForAll = errors.New("nothing was changed, because --as-of only goes ahead if it can for all selected volumes")

// confirm shows what each volume gets and loses, and asks. Unlike after a disaster, one volume that can't take
// part stops them all, because an application shouldn't end up with some of its volumes in the past.
func (r restorer) confirm(ctx context.Context, tasks []*task) error {
	if r.Report().Err() != nil {
		return errNotForAll
	}
	var asPlanned []*failover.Promotion
	for _, t := range tasks {
		r.showPoint(t)
		asPlanned = append(asPlanned, &failover.Promotion{Side: t.Side, DataTime: t.point.DataTime, Set: t.point.Set})
	}
	doubtPoints(ctx, tasks)
	run.SettleDoubts(r.Runner, tasks, "take these volumes back in "+tasks[0].Cluster.Name)
	if r.Report().Err() != nil {
		return errNotForAll
	}
	if !slices.ContainsFunc(tasks, (*task).getsOtherData) {
		r.EndDigest()
		return nil
	}
	r.ShowTimes(asPlanned)
	risk.WarnOfPartialGroups(ctx, r.Runner, volume.Destinations(tasks))
	mayBePrimaryInPeer := func(t *task) bool { return !t.isDeleted && (t.Peer == nil || t.Peer.Image.IsPrimary()) }
	if slices.ContainsFunc(tasks, mayBePrimaryInPeer) {
		r.Warn("volumes that are primary in %[1]s stay writable there, so keep the application from running in "+
			"%[1]s. They need volume resync afterwards, which discards the data in %[1]s, including any writes that "+
			"haven't been mirrored.", r.Lost.Name)
	}
	return r.RequireConfirmation(fmt.Sprintf("The volumes lose everything that was written after their recovery "+
		"points. Go back to these points in %s?", tasks[0].Cluster.Name))
}

// doubtPoints doubts the points that may be damaged, and those of a consistency group that aren't from one set.
func doubtPoints(ctx context.Context, tasks []*task) {
	for _, t := range volume.Filter(tasks, (*task).getsOtherData) {
		t.DoubtIfPointDamaged(t.point)
		namespace := t.Owner.Key.Namespace
		isOfOtherSet := func(other *task) bool {
			return other.Owner.Key.Namespace == namespace && !other.point.Set.Equal(t.point.Set)
		}
		isInSet := !t.point.Set.IsZero() && !slices.ContainsFunc(tasks, isOfOtherSet)
		// The state that a failover has discarded is what the application had, and not a new combination.
		if isInSet || !t.point.DiscardedFor.IsZero() || len(group.Members(t.Cluster, namespace)) < 2 {
			continue
		}
		if annotations, err := observe.GroupAnnotations(ctx, t.Side); err != nil || annotations.IsOn() {
			t.Owner.AddDoubt(volume.Doubt{
				Kind: volume.NoSetDoubt, Remedy: "volume status -o json shows which points are from a set",
				Text: fmt.Sprintf("the consistency group %s gets recovery points that aren't from one set, and may "+
					"not fit together", namespace),
			})
		}
	}
}

func (r restorer) showPoint(t *task) {
	point := t.point
	t.Owner.DataTime = new(point.DataTime)
	r.SayDetail(t, "%s gets the data of the recovery point of %s", t.Cluster.Name, point)
	if doubt := point.Doubt(); doubt != "" {
		r.WarnOf(t, "%s", doubt)
	}
	if !point.DiscardedFor.IsZero() {
		r.WarnOf(t, "this recovery point is the state that a failover with --as-of has discarded, so it has whatever "+
			"made you go back then. No points are taken in %s while the volume is primary there", t.Cluster.Name)
	}
	switch {
	case t.isDeleted:
		r.Say(t, "its image in %s has been deleted, so the point is copied into a new one. The trash stays as it is",
			t.Cluster.Name)
	case t.isRepeated:
		r.Say(t, "an earlier run has already given it this data, so nothing more is discarded")
	case t.Image.IsPrimary():
		r.Say(t, "its present data in %s is discarded, and kept as a recovery point", t.Cluster.Name)
	default:
		r.ShowPlan(t.Promotion)
	}
}

// showDiscardedCopy tells the user that the data from a copy's promotion isn't what the volume ends up with.
func (r restorer) showDiscardedCopy(t *failover.Promotion) {
	r.Say(t, "the newest data in %s, as of %s, is discarded, and kept as a recovery point", t.Cluster.Name, t.DataTime)
}
