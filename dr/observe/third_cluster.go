package observe

import (
	"context"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// ruleOutThirdCluster leaves a protected volume undecided if one of the two clusters isn't the peer of its pool. All
// that this cluster lacks would otherwise look like damage, such as a copy that has been deleted.
func ruleOutThirdCluster(ctx context.Context, v *volume.Volume) {
	home, other := v.From, v.To
	if home.PV == nil {
		home, other = other, home
	}
	if v.Protection != volume.Protected || home.PV == nil || other.PV != nil {
		return
	}
	var candidates []rbd.MirrorPool
	for _, pool := range other.Cluster.Pools() {
		if pool.PoolName != home.PoolName {
			continue
		}
		info, err := PoolInfo(ctx, pool)
		if err != nil {
			// This can be the peer. The callers report the error when they need the pool.
			return
		}
		candidates = append(candidates, info)
	}
	if len(candidates) == 0 {
		return
	}
	if own, err := PoolInfo(ctx, home); err == nil && haveOtherPeers(own, candidates) {
		v.Protection, v.Reason = volume.Undecided, otherPeerError(home, other.Cluster.Name)
	}
}

// haveOtherPeers returns whether a pool is connected to none of the candidates, although both sides have peers. A pool
// without a peer can be that of a cluster which has been rebuilt.
func haveOtherPeers(own rbd.MirrorPool, candidates []rbd.MirrorPool) bool {
	hasPeer := func(pool rbd.MirrorPool) bool { return len(pool.Peers) > 0 }
	isPeer := func(pool rbd.MirrorPool) bool { return own.Lists(pool) || pool.Lists(own) }
	return hasPeer(own) && slices.ContainsFunc(candidates, hasPeer) && !slices.ContainsFunc(candidates, isPeer)
}

func otherPeerError(s *volume.Side, other string) error {
	return obstacle.Refuse("pool %s in %s is connected to a cluster other than %s. Check the contexts", s.PoolName,
		s.Cluster.Name, other)
}
