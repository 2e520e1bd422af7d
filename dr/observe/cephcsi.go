package observe

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func CSIRecord(ctx context.Context, s *volume.Side, h rbd.Handle) (rbd.CSIRecord, error) {
	record, err := s.Pool().CSIRecord(ctx, h)
	return record, s.Cluster.Unreadable("read the CSI driver's record of it", err)
}

// checkHandle refuses a PersistentVolume for which the driver would look for the image in the wrong place.
// source is the same volume in the other cluster, or nil.
func checkHandle(ctx context.Context, s *volume.Side, source *volume.Side) error {
	h, isKnown := volume.HandleOf(s.PV)
	if !isKnown {
		if source == nil || pvc.IsStatic(s.PV) {
			return nil
		}
		// Only the original may have an unknown handle, and its peer is then a static volume.
		if !pvc.IsStatic(source.PV) {
			return s.UnusableError("has a volumeHandle that doesn't lead to its image")
		}
		return nil
	}
	poolID, err := PoolID(ctx, s)
	if err != nil {
		return err
	}
	if h.ClusterID != s.RookNamespace || h.PoolID != poolID {
		return s.UnusableError("has a volumeHandle for pool ID %d of %s, but the image is in pool ID %d of %s",
			h.PoolID, h.ClusterID, poolID, s.RookNamespace)
	}
	record, err := CSIRecord(ctx, s, h)
	if name := record.Image; name != "" && name != s.ImageName {
		return obstacle.Refuse("the CSI driver in %s knows its volumeHandle as image %s/%s. Remove that volume there",
			s.Cluster.Name, s.PoolName, name)
	}
	return err
}

// CheckCSIRecord refuses a PersistentVolume whose image the driver can't find until WriteCSIRecord has run.
func CheckCSIRecord(ctx context.Context, s *volume.Side) error {
	h, isKnown := volume.HandleOf(s.PV)
	if !isKnown || s.ImageName == h.DefaultImage() {
		return nil
	}
	record, err := CSIRecord(ctx, s, h)
	if err == nil && record.Image == "" {
		return obstacle.Refuse("the CSI driver in %s has no record of it: run volume protect", s.Cluster.Name)
	}
	return err
}
