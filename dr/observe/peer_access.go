package observe

import (
	"context"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// IsWayClosed returns whether the pool is mirrored only in the direction opposite to that of the pair. Either cluster
// can show that, because closing the way back only changes one of them. A cluster that can't be read shows nothing.
func IsWayClosed(ctx context.Context, p volume.Pair) bool {
	return OnlyReceives(ctx, p.From) || isOnly(ctx, p.To, rbd.OnlySends)
}

// OnlyReceives is IsWayClosed for a caller that must not ask the other cluster.
func OnlyReceives(ctx context.Context, s *volume.Side) bool {
	if s.Cluster.Err != nil || !s.HasPool() {
		return false
	}
	isClosed, _ := Once(s, "way back of "+s.PoolName, func() (bool, error) { return s.Pool().IsWayBackClosed(ctx) })
	return isClosed || isOnly(ctx, s, rbd.OnlyReceives)
}

func isOnly(ctx context.Context, s *volume.Side, direction string) bool {
	if s.Cluster.Err != nil || !s.HasPool() {
		return false
	}
	pool, err := PoolInfo(ctx, s)
	return err == nil && pool.IsOnly(direction)
}

// OpenWay returns the command after which the pool is also mirrored in the direction of the pair.
func OpenWay(p volume.Pair) advice.Command {
	from := advice.Site{Context: p.From.Cluster.Name, Namespace: p.From.RookNamespace}
	to := advice.Site{Context: p.To.Cluster.Name, Namespace: p.To.RookNamespace}
	return advice.OpenWayBack(from, to, p.From.PoolName)
}

// CheckWayOpen refuses a pair for which IsWayClosed is true. The error has the command that opens the way, except for
// the volume agent, which doesn't know the names of the user's contexts.
func CheckWayOpen(ctx context.Context, p volume.Pair) error {
	if !IsWayClosed(ctx, p) {
		return nil
	}
	closed := fmt.Sprintf("the way back is closed, so pool %s isn't mirrored from %s to %s. If you trust %[3]s, "+
		"open it", p.From.PoolName, p.From.Cluster.Name, p.To.Cluster.Name)
	if p.From.Cluster.IsReadOnly || p.To.Cluster.IsReadOnly {
		return obstacle.Refuse("%s with connect --open-way-back", closed)
	}
	return advice.Error{Err: obstacle.Refuse("%s", closed), Command: OpenWay(p)}
}

// PeerAccess returns what the peers of the side's Ceph cluster can do there, which it only reads once. It fails for
// the volume agent, whose key can't list Ceph's users.
func PeerAccess(ctx context.Context, s *volume.Side) (rbd.PeerAccess, error) {
	return Once(s, "access of peers", func() (rbd.PeerAccess, error) {
		access, err := rbd.ReadPeerAccess(ctx, s.Pool().Call)
		return access, s.Cluster.Unreadable("read the keys of the peers", err)
	})
}

// CheckPeerReadsData refuses an image whose data pool the peer's key can't read. The volume agent doesn't need this
// check, because connect lets the peer read all data pools of the agent.
func CheckPeerReadsData(ctx context.Context, p volume.Pair) error {
	s, dataPool := p.From, p.From.Image.DataPool
	if dataPool == "" || dataPool == s.PoolName || p.To.Cluster.IsReadOnly {
		return nil
	}
	access, err := PeerAccess(ctx, s)
	if err != nil {
		return err
	}
	if access.HidesDataPool(s.PoolName, dataPool) {
		return obstacle.Refuse("its data is in pool %s, which the key of rbd-mirror in %s can't read: run connect "+
			"with --data-pool %[1]s", dataPool, p.To.Cluster.Name)
	}
	return nil
}
