package observe

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Restrictions returns the restrictions of a volume as far as the side's cluster knows them, without the other one. The
// side's image must have been read.
func Restrictions(ctx context.Context, s *volume.Side) (rbd.Restrictions, error) {
	if !s.NeedsRecordedRestrictions() {
		return s.Image.Restrictions, nil
	}
	recorded, _, err := records.Restrictions.Get(ctx, s, s.ImageName)
	return recorded, err
}
