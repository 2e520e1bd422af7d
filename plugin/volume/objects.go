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

// completeObjects builds the objects that one cluster lacks from those of the other cluster, without writing them.
// class names the StorageClass for a new PersistentVolume, and can be empty.
func completeObjects(ctx context.Context, p pair, class string) error {
	source := *p.from
	if !p.from.HasPV() && p.to.HasPV() {
		source = *p.to
	}
	for _, s := range p.sides() {
		if s.cluster.Err == nil {
			if err := completeFrom(ctx, s, &source, class); err != nil {
				return err
			}
		}
	}
	return nil
}

func completeFrom(ctx context.Context, s *side, source *side, chosen string) error {
	isNew := !s.HasPV()
	if isNew {
		class, err := s.cluster.ClassFor(&source.Volume, source.poolName, chosen)
		if err != nil {
			return err
		}
		s.location = source.location
		s.rookNamespace = class.Parameters["clusterID"]
		if !s.hasPool() {
			return obstacle.Refuse("StorageClass %s in %s needs a valid clusterID", class.Name, s.cluster.Name)
		}
		poolID, err := s.poolID(ctx)
		if err != nil {
			return err
		}
		at := pvc.Copy{Pool: s.poolName, Image: s.imageName}
		if h, isKnown := handleOf(source.PV); isKnown {
			at.Handle = rbd.Handle{ClusterID: s.rookNamespace, PoolID: poolID, UUID: h.UUID}.String()
		}
		s.PV = pvc.PeerPV(&source.Volume, class, at)
		maps.Copy(s.PV.Annotations, intervalAnnotation(source.interval()))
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
	if stored := s.cluster.Claims[client.ObjectKeyFromObject(s.Claim)]; stored != nil && s.CanBind(stored) {
		s.Claim = stored
	}
	return nil
}

// writePV creates or corrects the PersistentVolume. It registers a new one with the CSI driver first.
func writePV(ctx context.Context, r *runner, s *side, annotations map[string]string) error {
	if s.HasPV() {
		if release := s.Release(nil, time.Now()); release != nil && s.image.IsPrimary() {
			// A released volume stays released, unless the caller says otherwise.
			kept := map[string]string{v1alpha1.ReleasedAnnotation: release.Annotation()}
			annotations = labels.Merge(kept, annotations)
		}
		return s.WritePV(ctx, r.writer(s), annotations)
	}
	if err := writeCSIRecord(ctx, r, s); err != nil {
		return err
	}
	if pvc.IsStatic(s.PV) {
		r.warnOf(s, "its PersistentVolume in %s is static, because the original is static or has a "+
			"volumeHandle of an unknown form. Pods can mount it there, but it can't be resized, snapshotted or cloned",
			s.cluster.Name)
	}
	return s.WritePV(ctx, r.writer(s), annotations)
}

// removeAnnotation removes an annotation from the PersistentVolume. It doesn't write if there is no such annotation.
func removeAnnotation(ctx context.Context, r *runner, s *side, key string) error {
	if !s.HasPV() || s.PV.Annotations[key] == "" {
		return nil
	}
	return writePV(ctx, r, s, map[string]string{key: ""})
}

// writePeerPV gives the receiving cluster a PersistentVolume with the interval and the size of the source.
func writePeerPV(ctx context.Context, r *runner, p pair, every rbd.Interval) error {
	p.to.Minimum = p.from.Size()
	if p.to.HasPV() {
		// A PersistentVolume that was restored from a backup has no record in this pool.
		if err := writeCSIRecord(ctx, r, p.to); err != nil {
			return err
		}
	}
	annotations := p.from.protectionAnnotations(every)
	if !p.to.image.IsPrimary() {
		maps.Copy(annotations, p.to.unusedAnnotation())
	}
	return writePV(ctx, r, p.to, annotations)
}

// protectionAnnotations returns the annotations that both PersistentVolumes get for a volume that this side uses.
func (s *side) protectionAnnotations(every rbd.Interval) map[string]string {
	annotations := intervalAnnotation(every)
	annotations[v1alpha1.ReleasedAnnotation] = ""
	if s.IsDeclared() {
		annotations[v1alpha1.DeclaredAnnotation] = "true"
	}
	if s.IsClaimed() {
		annotations[v1alpha1.SourceMetadataAnnotation] = s.MetadataHashes()
	}
	return annotations
}

// writeObjects gives the receiving cluster both a PersistentVolume and a PVC.
func writeObjects(ctx context.Context, r *runner, p pair, every rbd.Interval) error {
	if err := copyClaimMetadata(ctx, r, p); err != nil {
		return err
	}
	if err := writePeerPV(ctx, r, p, every); err != nil {
		return err
	}
	return p.to.WriteClaim(ctx, r.writer(p.to))
}

// prepareForPods retries failed detaches and corrects the size after a promotion. The volume is usable without that,
// so a failure is only a warning.
func prepareForPods(ctx context.Context, r *runner, s *side) {
	all, err := s.EarlierAttachments(ctx)
	if err == nil {
		err = s.RetryDetach(ctx, r.writer(s), all)
	}
	if err != nil {
		r.warnOf(s, "a pod may have to wait for up to five minutes: %v", err)
	}
	if s.IsLargerThan(s.image.Size) {
		r.say(s, "note: its image in %s is smaller than its PersistentVolume. Raise the size of the PVC to "+
			"correct that", s.cluster.Name)
	}
	if err := s.Grow(ctx, r.writer(s), s.image.Size); err != nil {
		r.warnOf(s, "its PVC or PersistentVolume shows a smaller size than its image has: %v", err)
	}
}

// copyClaimMetadata copies the labels and annotations of the PVC, unless the application already runs in the receiving
// cluster.
func copyClaimMetadata(ctx context.Context, r *runner, p pair) error {
	if p.to.image.IsPrimary() {
		return nil
	}
	return p.to.CopyMetadata(ctx, r.writer(p.to), &p.from.Volume)
}
