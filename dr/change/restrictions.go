package change

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// PassOnRestrictions gives the restrictions of the original to its copy, and to the records of both clusters. The
// original's cluster needs its record after a failover, when it has the copy.
func PassOnRestrictions(ctx context.Context, r *run.Runner, p volume.Pair) error {
	if !p.SendsRestrictions() {
		return nil
	}
	if err := ReceiveRestrictions(ctx, r, p); err != nil {
		return err
	}
	return RecordRestrictions(ctx, r, p.From, p.From.Image.Restrictions)
}

// ReceiveRestrictions is the half of PassOnRestrictions that writes to the receiving cluster. The copy doesn't have to
// exist yet.
func ReceiveRestrictions(ctx context.Context, r *run.Runner, p volume.Pair) error {
	if !p.SendsRestrictions() {
		return nil
	}
	// The record comes first, because it would bring back the restrictions that have been removed from a copy.
	wanted := p.From.Image.Restrictions
	if err := RecordRestrictions(ctx, r, p.To, wanted); err != nil {
		return err
	}
	if !p.LacksRestrictions() {
		return nil
	}
	return SetRestrictions(ctx, r, p.To, p.To.Image.ID, wanted)
}

// RecordRestrictions makes the record in the side's cluster have these restrictions. A volume without any has no
// record.
func RecordRestrictions(ctx context.Context, r *run.Runner, s *volume.Side, wanted rbd.Restrictions) error {
	stored, err := observe.Omap(ctx, s, records.Restrictions.Object)
	if err != nil {
		return err
	}
	wanted = wanted.Sanitized()
	if s.RecordedRestrictions == nil {
		// All volumes share that one read, so it doesn't have the command's own writes.
		s.RecordedRestrictions = new(records.Restrictions.Lookup(stored, s.ImageName))
	}
	if *s.RecordedRestrictions == wanted {
		return nil
	}
	err = r.Change(ctx, s, "update the record of its allowed ServiceAccounts and I/O limits", func() error {
		if wanted.IsZero() {
			return records.Restrictions.Delete(ctx, s, s.ImageName)
		}
		return records.Restrictions.Put(ctx, s, s.ImageName, wanted)
	})
	if err == nil {
		s.RecordedRestrictions = &wanted
	}
	return err
}

// SetRestrictions gives restrictions to the image with this ID, which has the side's data.
func SetRestrictions(ctx context.Context, r *run.Runner, s *volume.Side, id string, wanted rbd.Restrictions) error {
	err := r.Change(ctx, s, "set its allowed ServiceAccounts and I/O limits",
		func() error { return s.Pool().SetRestrictions(ctx, id, wanted) })
	if err == nil && id == s.Image.ID {
		s.Image.Restrictions = wanted.Sanitized()
	}
	return err
}
