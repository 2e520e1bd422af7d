package resync

import (
	"context"
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// planDeletion reads the recovery points of the discarded side, and plans what becomes of its image. Only --permanently
// deletes those points, so only then does it refuse one that is in use.
func (r resyncer) planDeletion(ctx context.Context, t *task) error {
	var err error
	if !r.isPermanent {
		if t.points, err = points.ReadOf(ctx, t.To); err != nil {
			return err
		}
		return observe.PlanDeletion(ctx, t.To, false, nil)
	}
	if t.points, err = points.ReadUnused(ctx, t.To); err != nil {
		return err
	}
	return observe.PlanDeletion(ctx, t.To, true, t.points.Specs(t.To.PoolName))
}

// announcePoints says what becomes of the recovery points of the discarded side, and of the space that they hold.
func (r resyncer) announcePoints(ctx context.Context, t *task) error {
	s := t.To
	if r.isPermanent {
		points.AnnounceDeletion(r.Runner, s, t.points)
		return nil
	}
	kept := t.points.Finished()
	if len(kept) == 0 {
		return nil
	}
	end, err := describeExpiry(ctx, s, kept)
	if err != nil {
		return err
	}
	clones, err := s.Pool().Descendants(ctx, s.OpenName())
	if err != nil {
		return s.Cluster.Unreadable("list its clones", err)
	}
	// The points can all be from an image that an earlier resync has discarded.
	space := ""
	if slices.ContainsFunc(kept.Specs(s.PoolName), func(spec string) bool { return slices.Contains(clones, spec) }) {
		space = fmt.Sprintf(". Until then, Ceph can't delete the discarded image, even after the delete delay, so "+
			"about %s stays in use in the trash, plus the older data of the points", volume.FormatBytes(t.old.Used))
	}
	r.Say(t, "%s keeps its %s until %s%s", s.Cluster.Name, kept.Describe(), end, space)
	return nil
}

// describeExpiry returns a clause that says when the points of a side will be deleted once it is the standby.
func describeExpiry(ctx context.Context, s *volume.Side, kept points.List) (string, error) {
	name := s.Owner.Key.Namespace
	namespace, err := s.Cluster.Namespace(ctx, name)
	if err != nil {
		return "", err
	}
	// The agent treats an invalid annotation like hold, and reports it.
	switch policy, _ := points.PolicyOf(namespace); {
	case policy.Mode == points.None:
		return fmt.Sprintf("its volume agent deletes them, as namespace %s asks", name), nil
	case policy.Mode == points.Hold || len(policy.Spared(kept)) > 0:
		return fmt.Sprintf("you set the annotation %s of namespace %s there to 0, or to the points that should "+
			"replace them", v1alpha1.RecoveryPointsAnnotation, name), nil
	}
	return "new points have replaced them", nil
}
