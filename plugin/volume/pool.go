package volume

import (
	"context"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// poolInfo returns the mirroring mode and the peers of the side's pool.
// A pool that doesn't exist isn't mirrored.
func (s *side) poolInfo(ctx context.Context) (rbd.MirrorPool, error) {
	return once(s, "info of "+s.poolName, func() (rbd.MirrorPool, error) {
		info, err := s.pool().MirrorInfo(ctx)
		return info, s.cluster.unreadable("ask Ceph", err)
	})
}

func (s *side) poolID(ctx context.Context) (int64, error) {
	return once(s, "ID of "+s.poolName, func() (int64, error) {
		id, err := s.pool().ID(ctx)
		if rbd.HasNumber(err, rbd.NotFound) {
			return 0, obstacle.Refuse("%s has no pool %s: create it, and run connect", s.cluster.Name, s.poolName)
		}
		return id, s.cluster.unreadable("ask Ceph", err)
	})
}

// readPool is like poolInfo, but refuses a pool that doesn't mirror individual images, or whose peers all have the
// wrong direction.
func (s *side) readPool(ctx context.Context, wrongDirection string) (rbd.MirrorPool, error) {
	pool, err := s.poolInfo(ctx)
	if err != nil {
		return pool, err
	}
	if pool.Mode != "image" {
		return pool, obstacle.Refuse("pool %s in %s has the mirroring mode %s, but these commands need image mode. "+
			"Check spec.mirroring of the CephBlockPool",
			s.poolName, s.cluster.Name, pool.Mode)
	}
	if !slices.ContainsFunc(pool.Peers, func(p rbd.MirrorPeer) bool { return p.Direction != wrongDirection }) {
		return pool, obstacle.Refuse("pool %s in %s has no peer for this direction: run connect. If the pool is "+
			"mirrored in the other direction only, run disconnect before that", s.poolName, s.cluster.Name)
	}
	return pool, nil
}

// checkReceives refuses a pool that gets no data from a peer.
func (s *side) checkReceives(ctx context.Context) error {
	_, err := s.readPool(ctx, rbd.OnlySends)
	return err
}

// checkPools refuses pools that don't mirror from the first cluster to the second. Ceph sends the data to the pool's
// peer, no matter which cluster the user has named.
func checkPools(ctx context.Context, p pair) error {
	sender, err := p.from.readPool(ctx, rbd.OnlyReceives)
	if err != nil {
		return err
	}
	receiver, err := p.to.readPool(ctx, rbd.OnlySends)
	if err != nil {
		return err
	}
	// One entry is enough, because the other pool can still list a site under its former name.
	if !sender.Lists(receiver) && !receiver.Lists(sender) {
		return obstacle.Refuse("pool %s in %s is connected to a cluster other than %s. Check the contexts",
			p.from.poolName, p.from.cluster.Name, p.to.cluster.Name)
	}
	return nil
}
