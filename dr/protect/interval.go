package protect

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// askedInterval returns the snapshot interval that the annotation of the PVC or of its namespace asks for.
// It returns zero if neither has the annotation.
func askedInterval(ctx context.Context, s *volume.Side) (rbd.Interval, error) {
	namespace, err := s.Cluster.Namespace(ctx, s.Claim.Namespace)
	if err != nil && !volume.IsDenied(err) {
		return 0, err
	}
	text, owner := pvc.AskedInterval(s.Claim, namespace)
	every := rbd.ParseInterval(text)
	if text != "" && every == 0 {
		return 0, obstacle.Refuse("the annotation %s of %s is %q, but it must be in minutes, hours or days, such as "+
			"5m, 2h or 1d", v1alpha1.SnapshotIntervalAnnotation, owner, reason.Foreign(text))
	}
	return every, nil
}
