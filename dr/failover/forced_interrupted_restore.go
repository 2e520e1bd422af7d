package failover

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// refuseInterruptedRestore refuses an image that package restore has left hidden. Finishing its restore here could
// leave the application's other volumes with their newest data. The way back to a set is this command's own work.
func refuseInterruptedRestore(ctx context.Context, t *Promotion) error {
	if err := t.ReadInterruptedRestore(ctx); err != nil {
		return err
	}
	if t.InterruptedRestore != nil && !t.InterruptedRestore.IsOfSet {
		return interruptedRestoreError(*t.InterruptedRestore)
	}
	return nil
}

// ReadInterruptedRestore sets InterruptedRestore. It has to be called before the PromotionSteps.
func (t *Promotion) ReadInterruptedRestore(ctx context.Context) error {
	if t.Image.Phase() != rbd.Restoring {
		return nil
	}
	saved, err := readSaved(ctx, t.Side)
	if saved != nil {
		t.InterruptedRestore = saved.Point
	}
	return err
}

func interruptedRestoreError(interrupted rbd.SavedPoint) error {
	return obstacle.Refuse("a failover was interrupted while it took this volume back to a recovery point. "+
		"To finish it, run that command again for the same volumes, with %s", volume.AsOfFlags(interrupted.AsOf))
}
