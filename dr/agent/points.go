package agent

import (
	"cmp"
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// keepPoints takes and expires the recovery points, and notes their state in each volume.
func (r *round) keepPoints(ctx context.Context) error {
	var pools []*volume.Side
	peerImages := map[*observe.Pool]map[string]rbd.Image{}
	r.keeper.FirstCopies = nil
	for _, pool := range r.reading.Pools {
		if pool.Err == nil {
			pools = append(pools, pool.Local)
		}
		for _, claim := range records.MissingClaims.All(pool.PeerRecords) {
			if claim.Needs.Bytes > 0 && pool.IsPeerAgentAlive(r.now) {
				r.keeper.FirstCopies = append(r.keeper.FirstCopies, claim.Needs)
			}
		}
		peerImages[pool] = map[string]rbd.Image{}
		for name, entry := range pool.PeerImages() {
			peerImages[pool][name] = entry.Image
		}
	}
	ours := volume.Filter(r.volumes, func(v *agentVolume) bool { return v.pool != nil })
	var volumes []points.Volume
	for _, v := range ours {
		if v.role == PrimaryRole {
			last := records.ImageIn(v.pool.Records, v.From.ImageName, v.From.Image.Mirroring.GlobalID)
			v.primarySince = cmp.Or(last.PrimarySince, r.now.UTC().Truncate(time.Second))
		}
		described := v.describeForPoints()
		described.PeerImages = peerImages[v.pool]
		volumes = append(volumes, described)
	}

	r.keeper.WithLock, r.keeper.Release = r.withBriefLock, r.preflight.release
	states, err := r.keeper.Round(ctx, pools, volumes, r.now)
	for _, v := range ours {
		v.points = states[v.From.Location]
	}
	return err
}

func (v *agentVolume) describeForPoints() points.Volume {
	described := points.Volume{Pair: v.Reversed(), IsStandby: v.role == StandbyRole && v.Release == nil}
	if v.group != nil {
		described.IsInGroup, described.Parts, described.NewestSet = true, v.parts, v.group.newestSet
	}
	if !described.IsStandby {
		described.IsPrimary = v.role == PrimaryRole && !v.From.Image.IsHidden
		described.PrimarySince = v.primarySince
		described.IsMirroredBack = v.role == PrimaryRole && v.standby().IsRead && v.hasCompleteCopy()
		return described
	}
	hasOriginal := v.seen.Sites[1].IsRead && v.To.Image.IsPrimary()
	described.IsFollowing = hasOriginal && v.isSettled && v.pool.Rejected[v.From.ImageName] == nil
	described.Verification = v.lastVerification()
	replay := v.standby().Replay
	described.IsVerified = !replay.Suspicion.Exists() && described.Verification.CheckNotDamaged() == nil
	described.Torn = replay.Torn
	if v.From.PV != nil {
		described.Interval = v.From.Interval().Duration()
	}
	return described
}
