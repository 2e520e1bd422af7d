package change

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// ForgetCheckpoint removes the checkpoint in the side's cluster, so that the next verification there begins anew.
func ForgetCheckpoint(ctx context.Context, r *run.Runner, s *volume.Side) error {
	if _, exists, err := records.Checkpoints.Get(ctx, s, s.ImageName); !exists {
		return err
	}
	return r.Change(ctx, s, "discard its unfinished verification",
		func() error { return records.Checkpoints.Delete(ctx, s, s.ImageName) })
}

// ForgetVerification removes the record in the side's cluster, unless it is about the images of the sides to keep.
func ForgetVerification(ctx context.Context, r *run.Runner, s *volume.Side, keep ...*volume.Side) error {
	record, exists, err := records.Verifications.Get(ctx, s, s.ImageName)
	if !exists {
		return err
	}
	if isKept := len(keep) > 0 && record.AppliesTo(keep); isKept {
		return nil
	}
	return r.Change(ctx, s, "remove the result of its last verification",
		func() error { return records.Verifications.Delete(ctx, s, s.ImageName) })
}
