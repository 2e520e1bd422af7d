package volume

import (
	"cmp"
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// ImageNameOf returns the name of a CSI volume's image, or "" if it is unknown. ceph-csi has only written the attribute
// ImageName since 2020, and nobody can add it to an older PersistentVolume.
func ImageNameOf(pv *corev1.PersistentVolume) string {
	csi := pv.Spec.CSI
	if pvc.IsStatic(pv) {
		return csi.VolumeHandle
	}
	if name := csi.VolumeAttributes["imageName"]; name != "" {
		return name
	}
	return rbd.ImageOf(csi.VolumeHandle, csi.VolumeAttributes["volumeNamePrefix"])
}

// HandleOf returns the volumeHandle of a PersistentVolume. It returns false for a static volume, for an unknown format,
// and for a handle that doesn't belong to the image.
func HandleOf(pv *corev1.PersistentVolume) (rbd.Handle, bool) {
	h, isKnown := rbd.ParseHandle(pv.Spec.CSI.VolumeHandle, ImageNameOf(pv))
	return h, isKnown && !pvc.IsStatic(pv)
}

func readCSIRecord(ctx context.Context, s *Side, h rbd.Handle) (rbd.CSIRecord, error) {
	record, err := s.Pool().CSIRecord(ctx, h)
	return record, s.Cluster.Unreadable("read the CSI driver's record of it", err)
}

// checkHandle refuses a PersistentVolume for which the driver would look for the image in the wrong place.
// source is the same volume in the other cluster, or nil.
func checkHandle(ctx context.Context, s *Side, source *Side) error {
	h, isKnown := HandleOf(s.PV)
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
	poolID, err := s.PoolID(ctx)
	if err != nil {
		return err
	}
	if h.ClusterID != s.RookNamespace || h.PoolID != poolID {
		return s.UnusableError("has a volumeHandle for pool ID %d of %s, but the image is in pool ID %d of %s",
			h.PoolID, h.ClusterID, poolID, s.RookNamespace)
	}
	record, err := readCSIRecord(ctx, s, h)
	if name := record.Image; name != "" && name != s.ImageName {
		return obstacle.Refuse("the CSI driver in %s knows its volumeHandle as image %s/%s. Remove that volume there",
			s.Cluster.Name, s.PoolName, name)
	}
	return err
}

// CheckCSIRecord refuses a PersistentVolume whose image the driver can't find until WriteCSIRecord has run.
func CheckCSIRecord(ctx context.Context, s *Side) error {
	h, isKnown := HandleOf(s.PV)
	if !isKnown || s.ImageName == h.DefaultImage() {
		return nil
	}
	record, err := readCSIRecord(ctx, s, h)
	if err == nil && record.Image == "" {
		return obstacle.Refuse("the CSI driver in %s has no record of it: run volume protect", s.Cluster.Name)
	}
	return err
}

// WriteCSIRecord tells the driver about the volume, unless it already knows it. This has to come before the
// PersistentVolume: the driver otherwise writes a part of the record itself, which its omap generator can't complete.
func WriteCSIRecord(ctx context.Context, r *Runner, s *Side) error {
	h, isKnown := HandleOf(s.PV)
	if !isKnown {
		return nil
	}
	record, err := readCSIRecord(ctx, s, h)
	if err != nil || record.Image != "" {
		return err
	}
	return r.Change(s, "register it with the CSI driver", func() error {
		return s.Pool().WriteCSIRecord(ctx, h, rbd.CSIRecord{Image: s.ImageName, PersistentVolume: s.PV.Name})
	})
}

// RemoveCSIRecord undoes WriteCSIRecord, or what the driver has written when it provisioned the volume.
func RemoveCSIRecord(ctx context.Context, r *Runner, s *Side) error {
	h, isKnown := HandleOf(s.PV)
	if !isKnown {
		return nil
	}
	record, err := readCSIRecord(ctx, s, h)
	if err != nil {
		return err
	}
	if name := record.Image; name != "" && name != s.ImageName {
		return nil
	}
	return r.Change(s, "unregister it from the CSI driver", func() error {
		return s.Pool().RemoveCSIRecord(ctx, h, cmp.Or(record.PersistentVolume, s.PV.Name),
			s.PV.Spec.CSI.VolumeAttributes["journalPool"])
	})
}
