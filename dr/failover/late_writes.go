package failover

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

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
