package failover

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the steps with which a forced failover chooses the recovery points for --as-of, and asks the user.

// rewind is the way of one volume back to a recovery point.
type rewind struct {
	// point is the one that the volume gets, and existing are all finished points of the volume.
	point    records.Point
	existing points.List
	// isRepeated is true if an earlier run has given the image this point, or has come so far that restoreData does.
	isRepeated bool
	// isCopyUnverified is true if the image is a copy whose newest data may be damaged.
	isCopyUnverified bool
}

func (f *forcedFailover) usesPoints() bool { return !f.choices.AsOf.IsZero() }

// choosePoint finds out whether an interrupted run was restoring a point, and chooses the point for --as-of.
func (f *forcedFailover) choosePoint(ctx context.Context, t *takeover) error {
	var interrupted *rbd.SavedPoint
	if t.Image.Phase() == rbd.Restoring {
		saved, err := readSaved(ctx, t.Side)
		if err != nil {
			return err
		}
		if saved != nil {
			interrupted = saved.Point
		}
	}
	if !f.usesPoints() {
		if interrupted != nil {
			// Finishing it here could leave the application's other volumes with their newest data.
			return obstacle.Refuse("a failover was interrupted while it took this volume back to a recovery point. "+
				"To finish it, run that command again for the same volumes, with %s", asOfFlags(interrupted.AsOf))
		}
		return nil
	}
	all, err := points.ReadOf(ctx, t.Side)
	if err != nil {
		return err
	}
	point, err := all.AsOf(f.choices.AsOf, t.Cluster.Name)
	if err != nil {
		return err
	}
	// Without the mgr, pauseAndHide would fail after the promotion.
	if _, err := observe.Schedule(ctx, t.Side); err != nil {
		return err
	}
	t.rewind = &rewind{point: point, existing: all.Finished(), isCopyUnverified: t.isUnverifiedCopy(ctx)}
	if interrupted != nil {
		t.rewind.isRepeated = interrupted.Image == point.Image
		return nil
	}
	return f.recognizeRepetition(ctx, t)
}

// isUnverifiedCopy applies the rule for the agent's points to the data that the promotion gives a copy.
func (t *takeover) isUnverifiedCopy(ctx context.Context) bool {
	if t.wasPrimary() {
		return false
	}
	restarted, err := observe.Once(t.Side, "last restart",
		func() (time.Time, error) { return t.RbdMirror().LastRestart(ctx) })
	mayBeTorn := t.recovery != nil && t.recovery.Alternative != 0
	isVerified := points.IsVerified(t.Owner.Verification, rbd.ParseTime(t.Image.Created), restarted)
	return err != nil || mayBeTorn || !isVerified
}

// recognizeRepetition keeps a second run of the same command from discarding the point's own data. It compares the
// data, because an application may have written to the volume since, and then the user does mean to go back again.
func (f *forcedFailover) recognizeRepetition(ctx context.Context, t *takeover) error {
	hasRunBefore := slices.ContainsFunc(t.rewind.existing, func(p records.Point) bool {
		return p.DiscardedFor.Equal(f.choices.AsOf)
	})
	if !hasRunBefore || t.Image.Phase() != rbd.Primary {
		return nil
	}
	point := t.rewind.point
	isEqual, err := t.Pool().HasKeptData(f.ForLongRequest(ctx), t.ImageName, point.Image, point.Kept)
	t.rewind.isRepeated = isEqual
	return t.Cluster.Unreadable("compare it with its recovery point", err)
}

// checkRewindSpace refuses to go back if that could fill a pool, which would block the writes to all of its volumes.
func checkRewindSpace(ctx context.Context, takeovers []*takeover) error {
	byCeph := map[string]volume.Demands{}
	for _, t := range takeovers {
		present, presentErr := t.Pool().Space(ctx, t.OpenName())
		past, pastErr := t.Pool().Space(ctx, t.rewind.point.Image)
		if err := errors.Join(presentErr, pastErr); err != nil {
			return t.Cluster.Unreadable("read the free space", err)
		}
		// The restore writes the point's data, and zeros over the rest of the present data, which is kept too.
		size := min(past.Used+present.Used, max(t.Image.Size, t.rewind.point.Kept.Size))
		byCeph[t.RookNamespace] = append(byCeph[t.RookNamespace], volume.Demand{Size: size, Free: present.Available})
		if demands := byCeph[t.RookNamespace]; !demands.Fit() {
			return obstacle.Refuse("going back can take %s or more in %s, and pool %s has only %s free. Add capacity, "+
				"or raise the pool's quota", volume.FormatBytes(demands.Size()), t.Cluster.Name, present.DataPool,
				volume.FormatBytes(present.Available))
		}
	}
	return nil
}

// awaitUnused refuses the volumes that a pod uses in a cluster that answers. A pending pod counts too, because it would
// mount the image as soon as that is primary.
func (f *forcedFailover) awaitUnused(ctx context.Context, takeovers []*takeover) error {
	var sides []*volume.Side
	for _, t := range takeovers {
		sides = append(sides, t.Side)
	}
	inPeer := run.AwaitInRounds(ctx, f.Runner, f.Timeout, sides, func() func(*volume.Side) error {
		readUsers := sync.OnceValues(func() (observe.Users,
			error) {
			return observe.ReadUsers(ctx, f.lost, f.Namespace)
		})
		return func(s *volume.Side) error {
			peer := f.peers[s.Spec()]
			if peer == nil {
				return nil
			}
			users, err := readUsers()
			if err != nil {
				return err
			}
			return peer.CheckNoPod(users.Pods)
		}
	})
	return errors.Join(inPeer, run.AwaitUnused(ctx, f.Runner, sides))
}

// confirmRewind shows what each volume gets and loses, and asks. Unlike after a disaster, one volume that can't take
// part stops them all, because an application shouldn't end up with some of its volumes in the past.
func (f *forcedFailover) confirmRewind(takeovers []*takeover) error {
	if f.Report().Err() != nil {
		return errors.New("nothing was changed, because --as-of only goes ahead if it can for all selected volumes")
	}
	var asPlanned []*takeover
	for _, t := range takeovers {
		f.showRewind(t)
		asPlanned = append(asPlanned, &takeover{Side: t.Side, dataTime: t.rewind.point.DataTime})
	}
	if !slices.ContainsFunc(takeovers, (*takeover).needsRewind) {
		return nil
	}
	for _, warning := range describeTimeSpreads(asPlanned) {
		f.Warn("%s", warning)
	}
	mayBePrimaryInPeer := func(t *takeover) bool { return t.peer == nil || t.peer.Image.IsPrimary() }
	if slices.ContainsFunc(takeovers, mayBePrimaryInPeer) {
		f.Warn("volumes that are primary in %[1]s stay writable there, so keep the application from running in "+
			"%[1]s. They need volume resync afterwards, which discards the data in %[1]s, including any writes that "+
			"haven't been mirrored.", f.lost.Name)
	}
	return f.RequireConfirmation(fmt.Sprintf("The volumes lose everything that was written after their recovery "+
		"points. Go back to these points in %s?", takeovers[0].Cluster.Name))
}

func (f *forcedFailover) showRewind(t *takeover) {
	point := t.rewind.point
	t.Owner.DataTime = new(point.DataTime)
	f.Say(t, "%s gets the data of the recovery point of %s", t.Cluster.Name, point)
	if point.IsUnverified {
		f.WarnOf(t, "the copy may have been damaged when this recovery point was taken. Check the data before you "+
			"use it")
	}
	if !point.DiscardedFor.IsZero() {
		f.WarnOf(t, "this recovery point is the state that a failover with --as-of has discarded, so it has whatever "+
			"made you go back then. No points are taken in %s while the volume is primary there", t.Cluster.Name)
	}
	switch {
	case t.rewind.isRepeated:
		f.Say(t, "an earlier run has already discarded the later data, so nothing more is discarded")
	case t.Image.IsPrimary():
		f.Say(t, "its present data in %s is discarded, and kept as a recovery point", t.Cluster.Name)
	default:
		f.showPlan(t)
	}
}

func (t *takeover) needsRewind() bool { return t.rewind != nil && !t.rewind.isRepeated }
