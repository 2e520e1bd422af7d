package failover

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// prepareForPods retries failed detaches after a promotion, and gives the PersistentVolume and the PVC what they can't
// have while the image is a copy. The volume is usable without that, so a failure is only a warning.
func prepareForPods(ctx context.Context, r *run.Runner, s *volume.Side) {
	all, err := s.EarlierAttachments(ctx)
	if err == nil {
		err = s.RetryDetach(ctx, r.Writer(s), all)
	}
	if err != nil {
		r.WarnOf(s, "a pod may have to wait for up to five minutes: %v", err)
	}
	if s.IsLargerThan(s.Image.Size) {
		r.Say(s, "note: its image in %s is smaller than its PersistentVolume. Raise the size of the PVC to "+
			"correct that", s.Cluster.Name)
	}
	if err := s.AdoptAttributesClass(ctx, r.Writer(s)); err != nil {
		r.WarnOf(s, "its PVC lacks the VolumeAttributesClass of its PersistentVolume: %v", err)
	}
	if err := s.Grow(ctx, r.Writer(s), s.Image.Size); err != nil {
		r.WarnOf(s, "its PVC or PersistentVolume shows a smaller size than its image has: %v", err)
	}
}

// objectsOf returns the PersistentVolume and the PVC of each side, in the form that package pvc takes.
func objectsOf(sides []*volume.Side) []*pvc.Volume {
	var objects []*pvc.Volume
	for _, s := range sides {
		objects = append(objects, &s.Volume)
	}
	return objects
}
