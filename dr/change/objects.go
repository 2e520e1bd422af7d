package change

import (
	"context"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// WritePV creates or corrects the PersistentVolume. It registers a new one with the CSI driver first.
func WritePV(ctx context.Context, r *run.Runner, s *volume.Side, annotations map[string]string) error {
	if s.HasPV() {
		if release := s.Release(nil, time.Now()); release != nil && s.Image.IsPrimary() {
			// A released volume stays released, unless the caller says otherwise.
			kept := map[string]string{v1alpha1.ReleasedAnnotation: release.Annotation()}
			annotations = labels.Merge(kept, annotations)
		}
		return s.WritePV(ctx, r.Writer(s), annotations)
	}
	if err := WriteCSIRecord(ctx, r, s); err != nil {
		return err
	}
	if pvc.IsStatic(s.PV) {
		r.WarnOf(s, "its PersistentVolume in %s is static, because the original is static or has a "+
			"volumeHandle of an unknown form. Pods can mount it there, but it can't be resized, snapshotted or cloned",
			s.Cluster.Name)
	}
	return s.WritePV(ctx, r.Writer(s), annotations)
}

// RemoveAnnotation removes an annotation from the PersistentVolume. It doesn't write if there is no such annotation.
func RemoveAnnotation(ctx context.Context, r *run.Runner, s *volume.Side, key string) error {
	if !s.HasPV() || s.PV.Annotations[key] == "" {
		return nil
	}
	return WritePV(ctx, r, s, map[string]string{key: ""})
}

// WritePeerPV gives the receiving cluster a PersistentVolume with the interval, the size and the other changes of
// the source.
func WritePeerPV(ctx context.Context, r *run.Runner, p volume.Pair, every rbd.Interval) error {
	p.To.Minimum = p.From.Size()
	if !p.To.Image.IsPrimary() {
		p.To.Follow(ctx, &p.From.Volume)
	}
	if p.To.HasPV() {
		// A PersistentVolume that was restored from a backup has no record in this pool.
		if err := WriteCSIRecord(ctx, r, p.To); err != nil {
			return err
		}
	}
	annotations := p.From.ProtectionAnnotations(every)
	if !p.To.Image.IsPrimary() {
		maps.Copy(annotations, p.To.UnusedAnnotation())
	}
	return WritePV(ctx, r, p.To, annotations)
}

// WriteObjects gives the receiving cluster both a PersistentVolume and a PVC.
func WriteObjects(ctx context.Context, r *run.Runner, p volume.Pair, every rbd.Interval) error {
	if err := CopyClaimMetadata(ctx, r, p); err != nil {
		return err
	}
	if err := WritePeerPV(ctx, r, p, every); err != nil {
		return err
	}
	return p.To.WriteClaim(ctx, r.Writer(p.To))
}

// CopyClaimMetadata copies the labels and annotations of the PVC, unless the application already runs in the receiving
// cluster.
func CopyClaimMetadata(ctx context.Context, r *run.Runner, p volume.Pair) error {
	if p.To.Image.IsPrimary() {
		return nil
	}
	return p.To.CopyMetadata(ctx, r.Writer(p.To), &p.From.Volume)
}
