package failover

import (
	"context"
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file keeps volumes from going back to their points if that could fill a pool, which would block the writes to
// all of its volumes.

// checkCanGoBack refuses to go back if a pool lacks the room, or if the mgr isn't there to pause a schedule. The check
// can take as long as a comparison.
func checkCanGoBack(ctx context.Context, r *run.Runner, all []*delivery) error {
	all = volume.Filter(all, func(d *delivery) bool { return d.choice.GoesBack() })
	err := volume.ForEach(all, func(d *delivery) error {
		if _, err := d.Pool().FreeSpace(ctx, d.choice.Point.Image); err != nil {
			return d.Cluster.Unreadable("open its recovery point", err)
		}
		_, err := observe.Schedule(ctx, d.Side)
		return err
	})
	if err != nil {
		return err
	}
	var restorations []points.Restoration
	for _, d := range all {
		restorations = append(restorations, d.restoration())
	}
	shortage, err := points.FindShortage(r.ForLongRequest(ctx), restorations, points.ByData)
	if shortage != nil {
		return obstacle.Refuse("%s. Add capacity, raise the pool's quota, or select fewer volumes", shortage)
	}
	return err
}

// checkSetFits opens the points of a group's set, and returns the restorations of the earlier groups together with its
// own. If those don't fit, it returns the earlier ones and an error.
func checkSetFits(
	ctx context.Context, r *run.Runner, group []*promotion, earlier []points.Restoration,
) ([]points.Restoration, error) {
	changing := volume.Filter(group, func(t *promotion) bool { return t.choice.GoesBack() && !t.choice.IsInCopy })
	if len(changing) == 0 {
		return earlier, nil
	}
	err := volume.ForEach(changing, func(t *promotion) error {
		_, err := t.Pool().FreeSpace(ctx, t.choice.Point.Image)
		return t.Cluster.Unreadable("open its part of the set", err)
	})
	if err != nil {
		return earlier, volume.SplitErrors(err)[0]
	}
	all := slices.Clone(earlier)
	for _, t := range changing {
		all = append(all, t.restoration())
	}
	switch shortage, err := points.FindShortage(r.ForLongRequest(ctx), all, points.ByData); {
	case err != nil:
		return earlier, err
	case shortage != nil:
		return earlier, fmt.Errorf("pool %s has only %s free, which may not be enough to restore its set",
			shortage.Pool, volume.FormatBytes(shortage.Free))
	}
	return all, nil
}

func (d *delivery) restoration() points.Restoration {
	r := points.Restoration{Side: d.Side, Point: d.choice.Point, Receiver: points.FollowerOf(d.Side, d.Peer)}
	if d.choice.Wish.Returns {
		r.Receiver = d.Peer
	}
	return r
}
