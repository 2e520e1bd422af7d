package failover

import (
	"context"
	"errors"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/verify"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// checkLateWrites refuses demoted images that have data which their copies lack.
func (f *plannedFailover) checkLateWrites(ctx context.Context, moves []*move) error {
	err := checkNoLateWrites(ctx, f.Runner, volume.Sources(moves))
	if err == nil && !f.choices.SkipComparison {
		err = f.checkDemotedEqual(ctx, moves)
	}
	f.hasLateWrites = obstacle.IsRefused(err)
	return err
}

// checkDemotedEqual compares the volumes once more, because a client can have come and gone since the comparison, or an
// earlier run can have demoted the image. A difference can't be repaired until the image is primary again.
func (f *plannedFailover) checkDemotedEqual(ctx context.Context, moves []*move) error {
	err := verify.CompareCopies(ctx, f.Runner, moves, 0)
	return errors.Join(err, volume.ForEach(volume.Filter(moves, (*move).Differs), func(m *move) error {
		return obstacle.Refuse("the copy in %s lacks some of the writes in %s, although Ceph reports it as complete",
			m.To.Cluster.Name, m.From.Cluster.Name)
	}))
}

// checkNoLateWrites refuses demoted images that have writes which the peer will never get, or a client that can still
// make some. The kernel doesn't map a demoted image, but it goes on writing to one that it had already mapped (seen
// with Linux 6.12). That client can be gone again by now, so only the data shows what it did.
func checkNoLateWrites(ctx context.Context, r *volume.Runner, demoted []*volume.Side) error {
	return volume.Await(ctx, r, min(r.Timeout, volume.LateClientTimeout), demoted, func(s *volume.Side) error {
		if err := s.CheckNoClient(ctx); err != nil {
			return err
		}
		hasChanged, err := s.Pool().HasChanged(r.ForLongRequest(ctx), s.OpenName(), s.Image.Newest().ID)
		if err != nil {
			return s.Cluster.Unreadable("compare the image with its last snapshot", err)
		}
		if hasChanged {
			return obstacle.Refuse("a client in %s has written to it after the demotion", s.Cluster.Name)
		}
		return nil
	})
}
