package rehearse

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// restrict gives a new clone the volume's present restrictions, which it doesn't inherit.
func (r rehearser) restrict(ctx context.Context, v *rehearsedVolume) error {
	wanted, err := v.readRestrictions(ctx)
	if err != nil || wanted.IsZero() {
		return err
	}
	if err := observe.ReadImage(ctx, v.throwaway); err != nil {
		return err
	}
	return change.SetRestrictions(ctx, r.Runner, v.throwaway, v.throwaway.Image.ID, wanted)
}

func (v *rehearsedVolume) readRestrictions(ctx context.Context) (rbd.Restrictions, error) {
	if v.SendsRestrictions() {
		return v.From.Image.Restrictions, nil
	}
	// With --as-of, the first cluster isn't asked.
	if err := observe.ReadImage(ctx, v.To); err != nil {
		return rbd.Restrictions{}, err
	}
	return observe.Restrictions(ctx, v.To)
}
