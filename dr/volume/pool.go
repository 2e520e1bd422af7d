package volume

import (
	"context"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// PoolInfo returns the mirroring mode and the peers of the side's pool, which it only reads once. A pool that doesn't
// exist counts as not mirrored.
func (s *Side) PoolInfo(ctx context.Context) (rbd.MirrorPool, error) {
	return Once(s, "info of "+s.PoolName, func() (rbd.MirrorPool, error) {
		info, err := s.Pool().MirrorInfo(ctx)
		return info, s.Cluster.Unreadable("ask Ceph", err)
	})
}

// PoolID returns Ceph's ID of the side's pool, which it only reads once. It refuses a pool that doesn't exist.
func (s *Side) PoolID(ctx context.Context) (int64, error) {
	return Once(s, "ID of "+s.PoolName, func() (int64, error) {
		id, err := s.Pool().ID(ctx)
		if rbd.HasNumber(err, rbd.NotFound) {
			return 0, obstacle.Refuse("%s has no pool %s: create it, and run connect", s.Cluster.Name, s.PoolName)
		}
		return id, s.Cluster.Unreadable("ask Ceph", err)
	})
}

// readPool is like PoolInfo, but refuses a pool that doesn't mirror individual images, or whose peers all have the
// wrong direction.
func (s *Side) readPool(ctx context.Context, wrongDirection string) (rbd.MirrorPool, error) {
	pool, err := s.PoolInfo(ctx)
	if err != nil {
		return pool, err
	}
	if pool.Mode != "image" {
		return pool, obstacle.Refuse("pool %s in %s has the mirroring mode %s, but these commands need image mode. "+
			"Check spec.mirroring of the CephBlockPool",
			s.PoolName, s.Cluster.Name, pool.Mode)
	}
	if !slices.ContainsFunc(pool.Peers, func(p rbd.MirrorPeer) bool { return p.Direction != wrongDirection }) {
		return pool, obstacle.Refuse("pool %s in %s has no peer for this direction: run connect. If the pool is "+
			"mirrored in the other direction only, run disconnect before that", s.PoolName, s.Cluster.Name)
	}
	return pool, nil
}

// CheckReceives refuses a pool that gets no data from a peer.
func (s *Side) CheckReceives(ctx context.Context) error {
	_, err := s.readPool(ctx, rbd.OnlySends)
	return err
}

// CheckPools refuses pools that don't mirror from the first cluster to the second. Ceph sends the data to the pool's
// peer, no matter which cluster the user has named.
func CheckPools(ctx context.Context, p Pair) error {
	sender, err := p.From.readPool(ctx, rbd.OnlyReceives)
	if err != nil {
		return err
	}
	receiver, err := p.To.readPool(ctx, rbd.OnlySends)
	if err != nil {
		return err
	}
	// One entry is enough, because the other pool can still list a site under its former name.
	if !sender.Lists(receiver) && !receiver.Lists(sender) {
		return obstacle.Refuse("pool %s in %s is connected to a cluster other than %s. Check the contexts",
			p.From.PoolName, p.From.Cluster.Name, p.To.Cluster.Name)
	}
	return nil
}
