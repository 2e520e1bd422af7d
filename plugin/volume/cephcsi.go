package volume

import (
	"cmp"
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// imageNameOf returns the name of a CSI volume's image, or "" if it is unknown. ceph-csi has only written the attribute
// imageName since 2020, and nobody can add it to an older PersistentVolume.
func imageNameOf(pv *corev1.PersistentVolume) string {
	csi := pv.Spec.CSI
	if pvc.IsStatic(pv) {
		return csi.VolumeHandle
	}
	if name := csi.VolumeAttributes["imageName"]; name != "" {
		return name
	}
	return rbd.ImageOf(csi.VolumeHandle, csi.VolumeAttributes["volumeNamePrefix"])
}

// handleOf returns the volumeHandle of a PersistentVolume. It returns false for a static volume, for an unknown format,
// and for a handle that doesn't belong to the image.
func handleOf(pv *corev1.PersistentVolume) (rbd.Handle, bool) {
	h, isKnown := rbd.ParseHandle(pv.Spec.CSI.VolumeHandle, imageNameOf(pv))
	return h, isKnown && !pvc.IsStatic(pv)
}

func readCSIRecord(ctx context.Context, s *side, h rbd.Handle) (rbd.CSIRecord, error) {
	record, err := s.pool().CSIRecord(ctx, h)
	return record, s.cluster.unreadable("read the CSI driver's record of it", err)
}

// checkHandle refuses a PersistentVolume for which the driver would look for the image in the wrong place.
// source is the same volume in the other cluster, or nil.
func checkHandle(ctx context.Context, s *side, source *side) error {
	h, isKnown := handleOf(s.PV)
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
	poolID, err := s.poolID(ctx)
	if err != nil {
		return err
	}
	if h.ClusterID != s.rookNamespace || h.PoolID != poolID {
		return s.UnusableError("has a volumeHandle for pool ID %d of %s, but the image is in pool ID %d of %s",
			h.PoolID, h.ClusterID, poolID, s.rookNamespace)
	}
	record, err := readCSIRecord(ctx, s, h)
	if name := record.Image; name != "" && name != s.imageName {
		return obstacle.Refuse("the CSI driver in %s knows its volumeHandle as image %s/%s. Remove that volume there",
			s.cluster.Name, s.poolName, name)
	}
	return err
}

// checkCSIRecord refuses a PersistentVolume whose image the driver can't find until writeCSIRecord has run.
func checkCSIRecord(ctx context.Context, s *side) error {
	h, isKnown := handleOf(s.PV)
	if !isKnown || s.imageName == h.DefaultImage() {
		return nil
	}
	record, err := readCSIRecord(ctx, s, h)
	if err == nil && record.Image == "" {
		return obstacle.Refuse("the CSI driver in %s has no record of it: run volume protect", s.cluster.Name)
	}
	return err
}

// writeCSIRecord tells the driver about the volume, unless it already knows it. This has to come before the
// PersistentVolume: the driver otherwise writes a part of the record itself, which its omap generator can't complete.
func writeCSIRecord(ctx context.Context, r *runner, s *side) error {
	h, isKnown := handleOf(s.PV)
	if !isKnown {
		return nil
	}
	record, err := readCSIRecord(ctx, s, h)
	if err != nil || record.Image != "" {
		return err
	}
	return r.change(s, "register it with the CSI driver", func() error {
		return s.pool().WriteCSIRecord(ctx, h, rbd.CSIRecord{Image: s.imageName, PersistentVolume: s.PV.Name})
	})
}

// removeCSIRecord undoes writeCSIRecord, or what the driver has written when it provisioned the volume.
func removeCSIRecord(ctx context.Context, r *runner, s *side) error {
	h, isKnown := handleOf(s.PV)
	if !isKnown {
		return nil
	}
	record, err := readCSIRecord(ctx, s, h)
	if err != nil {
		return err
	}
	if name := record.Image; name != "" && name != s.imageName {
		return nil
	}
	return r.change(s, "unregister it from the CSI driver", func() error {
		return s.pool().RemoveCSIRecord(ctx, h, cmp.Or(record.PersistentVolume, s.PV.Name),
			s.PV.Spec.CSI.VolumeAttributes["journalPool"])
	})
}
