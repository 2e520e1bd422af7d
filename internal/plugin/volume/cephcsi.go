package volume

import (
	"cmp"
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/pvc"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// handleOf returns false for a static volume, for an unknown format, and for a handle that doesn't belong to the image.
func handleOf(pv *corev1.PersistentVolume) (rbd.Handle, bool) {
	h, isKnown := rbd.ParseHandle(pv.Spec.CSI.VolumeHandle, pv.Spec.CSI.VolumeAttributes["imageName"])
	return h, isKnown && !pvc.IsStatic(pv)
}

func (c *replica) readRecord(ctx context.Context, h rbd.Handle) (rbd.CSIRecord, error) {
	record, err := c.script().CSIRecord(ctx, h)
	return record, c.cluster.unreadable("read the CSI driver's record of it", err)
}

// checkHandle refuses a PersistentVolume for which the driver would look in another place than that of the image.
// source is the same volume in the other cluster, or nil.
func (c *replica) checkHandle(ctx context.Context, source *replica) error {
	h, isKnown := handleOf(c.PV)
	if !isKnown {
		if source == nil || pvc.IsStatic(c.PV) {
			return nil
		}
		// An unknown handle is only trusted in the original, whose peer is static because of it.
		if !pvc.IsStatic(source.PV) {
			return c.UnusableError("has a volumeHandle that doesn't lead to its image")
		}
		return nil
	}
	poolID, err := c.poolID(ctx)
	if err != nil {
		return err
	}
	if h.ClusterID != c.rookNamespace || h.PoolID != poolID {
		return c.UnusableError("has a volumeHandle for pool ID %d of %s, but the image is in pool ID %d of %s",
			h.PoolID, h.ClusterID, poolID, c.rookNamespace)
	}
	record, err := c.readRecord(ctx, h)
	if name := record.Image; name != "" && name != c.imageName {
		return obstacle.Refuse("the CSI driver in %s knows its volumeHandle as image %s/%s. Remove that volume there",
			c.cluster.Name, c.pool, name)
	}
	return err
}

// checkRecorded refuses a PersistentVolume whose image the driver can't find until writeRecords has run.
func (c *replica) checkRecorded(ctx context.Context) error {
	h, isKnown := handleOf(c.PV)
	if !isKnown || c.imageName == h.DefaultImage() {
		return nil
	}
	record, err := c.readRecord(ctx, h)
	if err == nil && record.Image == "" {
		return obstacle.Refuse("the CSI driver in %s has no record of it: run volume protect", c.cluster.Name)
	}
	return err
}

// writeRecords tells the driver about the volume, unless it already knows it. This has to come before the
// PersistentVolume: the driver otherwise writes a part of the record itself, which its omap generator can't complete.
func (r Run) writeRecords(ctx context.Context, c *replica) error {
	h, isKnown := handleOf(c.PV)
	if !isKnown {
		return nil
	}
	record, err := c.readRecord(ctx, h)
	if err != nil || record.Image != "" {
		return err
	}
	return r.change(c, "register it with the CSI driver", func() error {
		return c.script().WriteCSIRecord(ctx, h, rbd.CSIRecord{Image: c.imageName, PersistentVolume: c.PV.Name})
	})
}

// removeRecords undoes writeRecords, or what the driver has written when it provisioned the volume.
func (r Run) removeRecords(ctx context.Context, c *replica) error {
	h, isKnown := handleOf(c.PV)
	if !isKnown {
		return nil
	}
	record, err := c.readRecord(ctx, h)
	if err != nil {
		return err
	}
	if name := record.Image; name != "" && name != c.imageName {
		return nil
	}
	return r.change(c, "remove the CSI driver's records of it", func() error {
		return c.script().RemoveCSIRecord(ctx, h, cmp.Or(record.PersistentVolume, c.PV.Name),
			c.PV.Spec.CSI.VolumeAttributes["journalPool"])
	})
}
