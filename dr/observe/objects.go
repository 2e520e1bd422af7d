package observe

import (
	"context"
	"maps"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// PlanMissingObjects builds the objects that one cluster lacks from those of the other cluster, without writing them.
// class names the StorageClass for a new PersistentVolume, and can be empty.
func PlanMissingObjects(ctx context.Context, p volume.Pair, class string) error {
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
func CompleteFrom(ctx context.Context, s *volume.Side, source *volume.Side, chosen string) error {
	isNew := !s.HasPV()
	if isNew {
		class, err := s.Cluster.ClassFor(&source.Volume, source.PoolName, chosen)
		if err != nil {
			return err
		}
		s.Location = source.Location
		s.RookNamespace = class.Parameters["clusterID"]
		if !s.HasPool() {
			return obstacle.Refuse("StorageClass %s in %s needs a valid clusterID", class.Name, s.Cluster.Name)
		}
		poolID, err := PoolID(ctx, s)
		if err != nil {
			return err
		}
		at := pvc.Copy{Pool: s.PoolName, Image: s.ImageName}
		if h, isKnown := volume.HandleOf(source.PV); isKnown {
			at.Handle = rbd.Handle{ClusterID: s.RookNamespace, PoolID: poolID, UUID: h.UUID}.String()
		}
		s.PV = pvc.PeerPV(&source.Volume, class, at)
		// The other objects are checked later. A zone that has no node would keep the application from starting.
		if found, _ := s.ReadDependencies(ctx); s.PV.Spec.NodeAffinity != nil && found.LacksNode {
			s.PV.Spec.NodeAffinity = nil
		}
		if owner := source.Operator(); owner != "" {
			s.PV.Annotations[v1alpha1.OwnerAnnotation] = owner
		}
		maps.Copy(s.PV.Annotations, volume.IntervalAnnotation(source.Interval()))
		if source.IsMarkedReleased() && source.Binding() != pvc.Claimed {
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
