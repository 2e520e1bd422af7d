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
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// finishPromotion makes a primary image writable if its promotion was killed just before the end.
func (p *Promoter) finishPromotion(ctx context.Context, t *Promotion) error {
	ctx = p.ForLongRequest(ctx)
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
	return p.Change(ctx, t.Side, "finish an interrupted promotion",
		func() error { return t.Pool().EndPromotion(ctx, t.OpenName()) })
}

// readPromoted reads an image that has been promoted, and refuses it if it is no longer primary.
func (t *Promotion) readPromoted(ctx context.Context) error {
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
func (p *Promoter) endSharedHistory(ctx context.Context, t *Promotion) error {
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
	return p.Change(ctx, t.Side, "end the history that it shares with the other cluster",
		func() error { return t.Pool().ReplaceSnapshots(p.ForLongRequest(ctx), t.OpenName()) })
}

// HandToPods tells the user that the volume is ready, and removes what could delay its pods.
func (p *Promoter) HandToPods(ctx context.Context, t *Promotion) error {
	if t.usableErr != nil {
		// The user is told to delete the PersistentVolume, so the next run has to find it in the image. It is missing
		// there if the mirroring was set up by hand.
		if err := change.StorePVInImage(p.ForLongRequest(ctx), p.Runner, t.Side); err != nil {
			return err
		}
	}
	p.ShowWithheldOf(t)
	p.Conclude(t, "primary in %s", t.Cluster.Name)
	prepareForPods(ctx, p.Runner, t.Side)
	if t.claimErr == nil && t.HasClaim() {
		t.claimErr = t.CheckStillClaimed(ctx)
	}
	if t.DeferredErr() == nil {
		p.handover.markReady(ctx, t.Side)
	}
	return nil
}

// Schedule gives the image its snapshot schedule, and reports the problems that earlier steps have kept.
func (p *Promoter) Schedule(ctx context.Context, t *Promotion) error {
	ctx = p.ForLongRequest(ctx)
	ensure := change.EnsureSchedule
	if t.IsUnscheduled {
		// EnsureSchedule would go by the schedules from the beginning of the run.
		ensure = change.AddSchedule
	}
	interval := t.Interval()
	if t.WasPrimary() {
		interval = observe.CurrentInterval(ctx, t.Side)
	}
	return errors.Join(ensure(ctx, p.Runner, t.Side, interval), t.DeferredErr())
}

// WarnOfClosedWayBack tells the user if the volumes that are now primary can't be mirrored to the lost cluster when it
// returns.
func (p *Promoter) WarnOfClosedWayBack(ctx context.Context, promotions []*Promotion) {
	for _, t := range promotions {
		isPromoted := t.Image.IsPrimary() || p.DryRun
		if !isPromoted || !observe.OnlyReceives(ctx, t.Side) {
			continue
		}
		back := volume.Pair{From: t.Side, To: cmp.Or(t.Peer, p.Lost.EmptySide())}
		p.WarnOfAll([]advice.Warning{{
			Text: fmt.Sprintf("The way back is closed for pool %s, so its volumes aren't mirrored to %s.", t.PoolName,
				p.Lost.Name),
			Remedy:  fmt.Sprintf("Once %s is back and you trust it, open the way back before you resync", p.Lost.Name),
			Command: observe.OpenWay(back),
		}})
	}
}
