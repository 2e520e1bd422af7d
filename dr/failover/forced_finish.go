package failover

import (
	"context"
	"errors"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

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
	if err := observe.CheckNoClient(ctx, t.Side); err != nil {
		return err
	}
	return f.Change(ctx, t.Side, "finish an interrupted promotion",
		func() error { return t.Pool().EndPromotion(ctx, t.OpenName()) })
}

// restoreData writes the saved data back into a hidden image and reveals it. It then reads the image again, because
// that changes its snapshots and can change its size.
func (f *forcedFailover) restoreData(ctx context.Context, t *takeover) error {
	ctx = f.ForLongRequest(ctx)
	if err := f.restore(ctx, t); err != nil {
		return err
	}
	return t.readPromoted(ctx)
}

// readPromoted reads an image that has been promoted, and refuses it if it is no longer primary.
func (t *takeover) readPromoted(ctx context.Context) error {
	if err := observe.ReadImage(ctx, t.Side); err != nil {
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
	return f.Change(ctx, t.Side, "end the history that it shares with the other cluster",
		func() error { return t.Pool().ReplaceSnapshots(f.ForLongRequest(ctx), t.OpenName()) })
}

// handToPods tells the user that the volume is ready, and removes what could delay its pods.
func (f *forcedFailover) handToPods(ctx context.Context, t *takeover) error {
	if t.usableErr != nil {
		// The user is told to delete the PersistentVolume, so the next run has to find it in the image. It is missing
		// there if the mirroring was set up by hand.
		if err := change.StorePVInImage(f.ForLongRequest(ctx), f.Runner, t.Side); err != nil {
			return err
		}
	}
	f.Conclude(t, "primary in %s", t.Cluster.Name)
	prepareForPods(ctx, f.Runner, t.Side)
	if t.claimErr == nil && t.HasClaim() {
		t.claimErr = t.CheckStillClaimed(ctx)
	}
	return nil
}

// schedule gives the image its snapshot schedule, and reports the problems that earlier steps have kept.
func (f *forcedFailover) schedule(ctx context.Context, t *takeover) error {
	ctx = f.ForLongRequest(ctx)
	every := t.Interval()
	if t.wasPrimary() {
		every = observe.CurrentInterval(ctx, t.Side)
	}
	ensure := change.EnsureSchedule
	if t.isUnscheduled {
		// EnsureSchedule would still see the schedule that this run has removed.
		ensure = change.AddSchedule
	}
	return errors.Join(ensure(ctx, f.Runner, t.Side, every), f.sendPoint(ctx, t), t.volumeErr, t.claimErr, t.usableErr)
}
