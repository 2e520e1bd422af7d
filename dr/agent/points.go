package agent

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// keepPoints takes and expires the recovery points, and notes their state in each volume.
func (r *round) keepPoints(ctx context.Context) error {
	var pools []*volume.Side
	peerImages := map[*poolState][]rbd.Image{}
	for _, pool := range r.pools {
		if pool.err == nil {
			pools = append(pools, pool.local)
		}
		for _, entry := range pool.peerImages.Entries() {
			peerImages[pool] = append(peerImages[pool], entry.Image)
		}
	}
	ours := volume.Filter(r.volumes, func(v *agentVolume) bool { return v.pool != nil && v.action != ignore })
	var volumes []points.Volume
	for _, v := range ours {
		described := r.describeForPoints(v)
		described.PeerImages = peerImages[v.pool]
		volumes = append(volumes, described)
	}
	r.keeper.WithLock = r.withBriefLock
	states, err := r.keeper.Round(ctx, pools, volumes, r.now)
	for _, v := range ours {
		v.points = states[v.From.Location]
	}
	return err
}

func (r *round) describeForPoints(v *agentVolume) points.Volume {
	described := points.Volume{Pair: v.Reversed(), IsStandby: v.role == StandbyRole && v.release == nil}
	if !described.IsStandby {
		return described
	}
	hasOriginal := v.peerReadErr == nil && v.deletionErr == nil && v.To.Image.IsPrimary()
	described.IsFollowing = hasOriginal && v.obstacle == nil
	if record := v.pool.lastVerification(v, r.now); record != nil {
		described.Verification = &record.Verification
	}
	described.IsVerified = points.IsVerified(described.Verification, rbd.ParseTime(v.From.Image.Created),
		r.copierRestarted(v))
	if v.From.PV != nil {
		described.Interval = v.From.Interval().Duration()
	}
	return described
}
