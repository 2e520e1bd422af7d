package volume

import (
	"context"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// PlanMissingObjects builds the objects that one cluster lacks from those of the other cluster, without writing them.
// class names the StorageClass for a new PersistentVolume, and can be empty.
func PlanMissingObjects(ctx context.Context, p Pair, class string) error {
	source := *p.From
	if !p.From.HasPV() && p.To.HasPV() {
		source = *p.To
	}
	for _, s := range p.Sides() {
		if s.Cluster.Err == nil {
			if err := CompleteFrom(ctx, s, &source, class); err != nil {
				return err
			}
		}
	}
	return nil
}

// CompleteFrom builds the PersistentVolume and the PVC that a side lacks from those of source, without writing them.
// chosen names the StorageClass for a new PersistentVolume, and can be empty.
func CompleteFrom(ctx context.Context, s *Side, source *Side, chosen string) error {
	isNew := !s.HasPV()
	if isNew {
		class, err := s.Cluster.ClassFor(&source.Volume, source.PoolName, chosen)
		if err != nil {
			return err
		}
		s.Location = source.Location
		s.RookNamespace = class.Parameters["clusterID"]
		if !s.hasPool() {
			return obstacle.Refuse("StorageClass %s in %s needs a valid clusterID", class.Name, s.Cluster.Name)
		}
		poolID, err := s.PoolID(ctx)
		if err != nil {
			return err
		}
		at := pvc.Copy{Pool: s.PoolName, Image: s.ImageName}
		if h, isKnown := HandleOf(source.PV); isKnown {
			at.Handle = rbd.Handle{ClusterID: s.RookNamespace, PoolID: poolID, UUID: h.UUID}.String()
		}
		s.PV = pvc.PeerPV(&source.Volume, class, at)
		maps.Copy(s.PV.Annotations, IntervalAnnotation(source.Interval()))
		if source.IsRetired() && !source.IsClaimed() {
			s.PV.Annotations[v1alpha1.ReleasedAnnotation] = source.RecordedRelease().Annotation()
		}
	}
	if !isNew && s.HasClaim() {
		return nil
	}
	if isNew || source.HasClaim() || s.Claim.Namespace == "" {
		s.Claim = pvc.PeerClaim(&source.Volume, s.PV)
	}
	if stored := s.Cluster.Claims[client.ObjectKeyFromObject(s.Claim)]; stored != nil && s.CanBind(stored) {
		s.Claim = stored
	}
	return nil
}

// WritePV creates or corrects the PersistentVolume. It registers a new one with the CSI driver first.
func WritePV(ctx context.Context, r *Runner, s *Side, annotations map[string]string) error {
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
func RemoveAnnotation(ctx context.Context, r *Runner, s *Side, key string) error {
	if !s.HasPV() || s.PV.Annotations[key] == "" {
		return nil
	}
	return WritePV(ctx, r, s, map[string]string{key: ""})
}

// WritePeerPV gives the receiving cluster a PersistentVolume with the interval and the size of the source.
func WritePeerPV(ctx context.Context, r *Runner, p Pair, every rbd.Interval) error {
	p.To.Minimum = p.From.Size()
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

// ProtectionAnnotations returns the annotations that both PersistentVolumes get when the application uses the volume on
// this side. An empty value removes an annotation.
func (s *Side) ProtectionAnnotations(every rbd.Interval) map[string]string {
	annotations := IntervalAnnotation(every)
	annotations[v1alpha1.ReleasedAnnotation] = ""
	if s.IsDeclared() {
		annotations[v1alpha1.DeclaredAnnotation] = "true"
	}
	if s.IsClaimed() {
		annotations[v1alpha1.SourceMetadataAnnotation] = s.MetadataHashes()
	}
	return annotations
}

// WriteObjects gives the receiving cluster both a PersistentVolume and a PVC.
func WriteObjects(ctx context.Context, r *Runner, p Pair, every rbd.Interval) error {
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
func CopyClaimMetadata(ctx context.Context, r *Runner, p Pair) error {
	if p.To.Image.IsPrimary() {
		return nil
	}
	return p.To.CopyMetadata(ctx, r.Writer(p.To), &p.From.Volume)
}
