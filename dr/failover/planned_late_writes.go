package failover

import (
	"context"
	"errors"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/verify"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// The kernel doesn't map a demoted image, but it goes on writing to one that it had already mapped (seen with Linux
// 6.12). That client can be gone again by the time we look, so only the data shows what it did. The comparison after
// the demotion finds such a write, and every other difference too. After a preparation, it is the only comparison while
// the application is down.

// checkLateWrites refuses demoted images that have data which their copies lack, or a client that can still write to
// them. The first time that a prepared failover finds a difference, it makes the volumes go back instead.
func (f *plannedFailover) checkLateWrites(ctx context.Context, moves []*move) error {
	err := f.checkDemotedEqual(ctx, moves)
	f.hasLateWrites = obstacle.IsRefused(err)
	return err
}

func (f *plannedFailover) checkDemotedEqual(ctx context.Context, moves []*move) error {
	hasNoClient := func(m *move) error { return observe.CheckNoClient(ctx, m.From) }
	if err := run.Await(ctx, f.Runner, min(f.Timeout, run.LateClientTimeout), moves, hasNoClient); err != nil {
		return err
	}
	if f.choices.SkipComparison {
		return volume.ForEach(moves, func(m *move) error { return f.checkUnwritten(ctx, m.From) })
	}
	err := verify.CompareCopies(ctx, f.Runner, moves, 0)
	different := volume.Filter(moves, (*move).Differs)
	mayGoBack := f.choices.WaitsForStop && !f.hasGoneBack
	if err == nil && len(different) > 0 && mayGoBack {
		f.mustGoBack = true
		return nil
	}
	return errors.Join(err, volume.ForEach(different, func(m *move) error {
		if err := f.checkUnwritten(ctx, m.From); obstacle.IsRefused(err) {
			return err
		}
		return obstacle.Refuse("the copy in %s lacks some of the writes in %s, although Ceph reports it as complete",
			m.To.Cluster.Name, m.From.Cluster.Name)
	}))
}

// checkUnwritten refuses an image that has changed since its demotion.
func (f *plannedFailover) checkUnwritten(ctx context.Context, s *volume.Side) error {
	hasChanged, err := s.Pool().HasChanged(f.ForLongRequest(ctx), s.OpenName(), s.Image.Newest().ID)
	if err != nil {
		return s.Cluster.Unreadable("compare the image with its last snapshot", err)
	}
	if hasChanged {
		return obstacle.Refuse("a client in %s has written to it after the demotion", s.Cluster.Name)
	}
	return nil
}

// goBack makes the volumes primary in the first cluster again, because a demoted image can't be repaired. They then
// leave that cluster in the same way as without a preparation.
func (f *plannedFailover) goBack(ctx context.Context, moves []*move) error {
	f.FlushProgress()
	f.Announce("A copy differs from its original, and it can only be repaired while the original is primary. The "+
		"volumes go back to %s for that, so the downtime will be longer. Keep the application stopped.",
		moves[0].From.Cluster.Name)
	return volume.ForEach(moves, func(m *move) error {
		// The comparison can have taken long.
		if err := observe.RefreshPair(ctx, m.Pair); err != nil {
			return err
		}
		if !m.isBetweenClusters() {
			return obstacle.Refuse("another client has promoted it in the meantime")
		}
		m.wasPrimary, m.wasEqual = true, false
		if err := change.Mirroring(ctx, f.Runner, m.From, "promote the image again", "promote"); err != nil {
			return err
		}
		return observe.Refresh(ctx, m.From)
	})
}
