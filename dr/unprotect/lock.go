package unprotect

import (
	"context"
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// endMirroringAndAdvise is EndMirroring for an image that stays, and says how to remove a lock that it got from us.
func (r Remover) endMirroringAndAdvise(ctx context.Context, v *volume.Volume) error {
	s := v.From
	isOurs, err := change.HasAddedLock(ctx, s)
	if err != nil {
		return err
	}
	if err := r.EndMirroring(ctx, v); err != nil {
		return err
	}
	// Ceph refuses to remove the lock from an image that has got one of these features since.
	isNeeded := slices.Contains(s.Image.Features, "object-map") || slices.Contains(s.Image.Features, "journaling")
	if isOurs && !isNeeded && !r.DryRun {
		r.Advise(fmt.Sprintf("%s keeps the image feature %s, which it got for mirroring. To remove it, wait until no "+
			"node has the volume mapped, and run this in the toolbox of %s", v.Label, rbd.LockFeature, s.Cluster.Name),
			advice.RemoveLock(s.Spec()))
	}
	return nil
}
