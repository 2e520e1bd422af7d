package unprotect

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// CheckPoints refuses a volume that has a recovery point in use. Both clusters can have points, because they stay where
// they are in a failover.
func (r Remover) CheckPoints(ctx context.Context, v *volume.Volume) error {
	for _, s := range v.Sides() {
		if _, err := points.ReadUnused(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// PlanDeletion plans what becomes of the copy once DeletePoints has run.
func (r Remover) PlanDeletion(ctx context.Context, v *volume.Volume) error {
	found, err := points.ReadOf(ctx, v.To)
	if err != nil {
		return err
	}
	return observe.PlanDeletion(ctx, v.To, false, found.Specs(v.To.PoolName))
}

// AnnouncePoints names the recovery points that DeletePoints will delete.
func (r Remover) AnnouncePoints(ctx context.Context, v *volume.Volume) error {
	for _, s := range v.Sides() {
		found, err := points.ReadOf(ctx, s)
		if err != nil {
			return err
		}
		points.AnnounceDeletion(r.Runner, s, found)
	}
	return nil
}

// DeletePoints deletes the recovery points in both clusters.
func (r Remover) DeletePoints(ctx context.Context, v *volume.Volume) error {
	for _, s := range v.Sides() {
		if err := points.DeleteAll(ctx, r.Runner, s); err != nil {
			return err
		}
	}
	return nil
}
