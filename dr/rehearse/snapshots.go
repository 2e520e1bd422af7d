package rehearse

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/risk"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file takes the snapshots of a rehearsal. Ordinary snapshots would leave a consistency group without a set until
// its next one, so a group gets sets.

// snapshotAll takes a mirror snapshot of each volume. It refuses them instead of waiting for a node, because waiting
// with the lock would hold up a failover.
func (s *site) snapshotAll(ctx context.Context, volumes []*rehearsedVolume) error {
	refuseToWait := func(err error) error {
		if obstacle.IsPending(err) {
			return obstacle.Refuse("%v. Run this command again when it is", err)
		}
		return err
	}
	inSet := volume.Filter(volumes,
		func(v *rehearsedVolume) bool { return v.isInGroup && observe.CheckCanBeInSet(ctx, v.From) == nil })
	if len(inSet) == 0 || len(volumes) == 1 || checkCanTakeSet(ctx, volume.Sources(inSet)) != nil {
		inSet = nil
	} else if err := s.takeSet(ctx, inSet); err != nil {
		return refuseToWait(err)
	}
	others := volume.Filter(volumes, func(v *rehearsedVolume) bool { return !slices.Contains(inSet, v) })
	return volume.ForEach(others, func(v *rehearsedVolume) error {
		err := change.SnapshotWhileInUse(ctx, s.Runner, v.Volume)
		v.snapshots = append(v.snapshots, v.From.Image.Newest())
		return refuseToWait(err)
	})
}

func (s *site) takeSet(ctx context.Context, volumes []*rehearsedVolume) error {
	sides := volume.Sources(volumes)
	if _, err := observe.CheckNodesReady(ctx, sides[0], sides[1:]...); err != nil {
		return err
	}
	if err := volume.ForEach(sides, func(m *volume.Side) error { return observe.Refresh(ctx, m) }); err != nil {
		return err
	}
	taken, err := change.TakeSet(ctx, s.Runner, sides, 0, false)
	for i, v := range volumes {
		snapshot := v.From.Image.Newest()
		if err == nil && !s.DryRun {
			snapshot = rbd.Snapshot{ID: taken.Snapshots[i], Timestamp: taken.Set.Format(time.ANSIC)}
		}
		v.snapshots = append(v.snapshots, snapshot)
	}
	return err
}

func checkCanTakeSet(ctx context.Context, sides []*volume.Side) error {
	if slices.ContainsFunc(sides, func(s *volume.Side) bool { return s.RookNamespace != sides[0].RookNamespace }) {
		return obstacle.Refuse("the volumes are in different Ceph clusters")
	}
	annotations, err := observe.GroupAnnotations(ctx, sides[0])
	if err != nil {
		return err
	}
	return observe.CheckCanTakeSet(ctx, sides, annotations)
}

// setIn returns the ID of the set that a snapshot of the copy holds, or zero. The caller has ruled out a restart of
// rbd-mirror.
func setIn(s *volume.Side, snapshot rbd.Snapshot) time.Time {
	for _, part := range group.PartsOf(s.Image, s.Claim.Namespace, group.Evidence{}) {
		if part.Snapshot == snapshot.ID {
			return part.Set
		}
	}
	return time.Time{}
}

// warnUnlessOneSet warns of a consistency group whose clones may not be from one instant.
func (r rehearser) warnUnlessOneSet(ctx context.Context, volumes []*rehearsedVolume) error {
	isOfOtherSet := func(v *rehearsedVolume) bool { return v.set.IsZero() || !v.set.Equal(volumes[0].set) }
	if volumes[0].isInGroup && len(volumes) > 1 && slices.ContainsFunc(volumes, isOfOtherSet) {
		r.warnOfData("the clones aren't known to be from one set, so their data may not fit together (" +
			group.Page + ").")
	}
	risk.WarnOfPartialGroups(ctx, r.Runner, volume.Destinations(volumes))
	return nil
}
