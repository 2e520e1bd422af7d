package failover

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// restrict gives the image with this ID the volume's restrictions, before that image is promoted or undeleted. A copy
// usually has them already, so this rarely writes. It never changes a primary image, whose restrictions are the newest.
func (f *forcedFailover) restrict(ctx context.Context, t *promotion, imageID string) error {
	if t.Peer != nil && t.way() != state.Create {
		if pair := (volume.Pair{From: t.Peer, To: t.Side}); pair.SendsRestrictions() {
			return change.ReceiveRestrictions(ctx, f.Runner, pair)
		}
	}
	known, err := observe.Restrictions(ctx, t.Side)
	if err != nil {
		return err
	}
	if known == t.Image.Restrictions {
		return nil
	}
	return change.SetRestrictions(ctx, f.Runner, t.Side, imageID, known)
}
