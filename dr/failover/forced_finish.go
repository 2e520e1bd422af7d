package failover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// endSharedHistory replaces the snapshots of an image that was promoted from a complete copy of its peer's demotion.
// Ceph would take that for a planned failover and let the peer follow, although nothing has checked the peer for writes
// after its demotion. After a kill before this write, only the annotation tells the other commands that the peer needs
// a resync.
func (f *forcedFailover) endSharedHistory(ctx context.Context, t *promotion) error {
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
	err := f.Change(ctx, t.Side, "end the history that it shares with the other cluster",
		func() error { return t.Pool().ReplaceSnapshots(f.ForLongRequest(ctx), t.OpenName()) })
	if err != nil {
		return err
	}
	return readPromoted(ctx, t.Side)
}

// handToPods tells the user that the volume is ready, and removes what could delay its pods.
func (f *forcedFailover) handToPods(ctx context.Context, t *promotion) error {
	if t.usableErr != nil {
		// The user is told to delete the PersistentVolume, so the next run has to find it in the image. It is missing
		// there if the mirroring was set up by hand.
		if err := change.StorePVInImage(f.ForLongRequest(ctx), f.Runner, t.Side); err != nil {
			return err
		}
	}
	f.ShowWithheldOf(t)
	f.Conclude(t, "primary in %s", t.Cluster.Name)
	prepareForPods(ctx, f.Runner, t.Side)
	if t.claimErr == nil && t.HasClaim() {
		t.claimErr = t.CheckStillClaimed(ctx)
	}
	if t.deferredErr() == nil {
		f.handover.markReady(ctx, t.Side)
	}
	return nil
}

// schedule gives the image its snapshot schedule, and reports the problems that earlier steps have kept, because those
// never keep an image from being promoted.
func (f *forcedFailover) schedule(ctx context.Context, t *promotion) error {
	ctx = f.ForLongRequest(ctx)
	ensure := change.EnsureSchedule
	if t.isUnscheduled {
		// EnsureSchedule would go by the schedules from the beginning of the run.
		ensure = change.AddSchedule
	}
	interval := t.Interval()
	if t.wasPrimary() {
		interval = observe.CurrentInterval(ctx, t.Side)
	}
	return errors.Join(ensure(ctx, f.Runner, t.Side, interval), f.sendPoint(ctx, t), t.deferredErr())
}

// sendPoint takes a mirror snapshot of an image that has gone back to the point that the user has asked for. A peer
// that follows the image would otherwise keep the discarded data until the next scheduled snapshot.
func (f *forcedFailover) sendPoint(ctx context.Context, t *promotion) error {
	mayBeInUse := t.found == rbd.Primary && t.discarded == nil
	if f.wish.IsNewest() || mayBeInUse {
		return nil
	}
	pool, err := observe.PoolInfo(ctx, t.Side)
	// Ceph only takes a mirror snapshot if the pool sends to a peer.
	if !slices.ContainsFunc(pool.Peers, func(p rbd.MirrorPeer) bool { return p.Direction != rbd.OnlyReceives }) {
		return err
	}
	return change.Mirroring(ctx, f.Runner, t.Side, "take a snapshot", "snapshot")
}

// showUndo says how to get back the data that has been discarded for a point.
func (f *forcedFailover) showUndo(promotions []*promotion) {
	for _, t := range volume.Filter(promotions, func(t *promotion) bool { return t.choice.Source == state.Point }) {
		undo := func(p records.PointSummary) string {
			return "run the failover with only " + t.Owner.Arguments() + " " + volume.AsOfFlags(points.UndoTime(p))
		}
		show := func(what string, p records.PointSummary) {
			f.Say(t, "%s is kept as a recovery point, which lacks any writes that never left %s. To get that data "+
				"back, %s", what, f.lost.Name, undo(p))
		}
		switch {
		case !t.choice.IsDefault:
			for _, p := range t.discardedEarlier() {
				show("the data that an earlier run has discarded", p)
			}
			if t.discarded != nil {
				show("the data that it had in "+t.Cluster.Name, *t.discarded)
			}
		case t.discarded == nil:
		case f.IsSummedUp():
			// Few users will want the newest copies of a whole site, so only the report has this.
			t.Owner.Notes = append(t.Owner.Notes, "to get its newest copy instead of the set, "+undo(*t.discarded))
		default:
			f.Say(t, "to get its newest copy instead of the set, %s", undo(*t.discarded))
		}
	}
}

// warnOfClosedWayBack tells the user if the volumes that are now primary can't be mirrored to the lost cluster when it
// returns.
func (f *forcedFailover) warnOfClosedWayBack(ctx context.Context, promotions []*promotion) {
	for _, t := range promotions {
		isPromoted := t.Image.IsPrimary() || f.DryRun
		if !isPromoted || !observe.OnlyReceives(ctx, t.Side) {
			continue
		}
		back := volume.Pair{From: t.Side, To: cmp.Or(t.Peer, f.lost.EmptySide())}
		f.WarnOfAll([]advice.Warning{{
			Text: fmt.Sprintf("The way back is closed for pool %s, so its volumes aren't mirrored to %s.", t.PoolName,
				f.lost.Name),
			Remedy:  fmt.Sprintf("Once %s is back and you trust it, open the way back before you resync", f.lost.Name),
			Command: observe.OpenWay(back),
		}})
	}
}
