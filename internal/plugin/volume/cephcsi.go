package volume

import (
	"context"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/pvc"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// This file has everything that depends on how ceph-csi identifies its volumes and stores them in a pool. That isn't a
// documented interface. It was tested with ceph-csi 3.17.0 (internal/util/volid.go and internal/journal there).

// handleOf returns false for a static volume, for an unknown format, and for a handle that doesn't belong to the image.
func handleOf(pv *corev1.PersistentVolume) (rbd.Handle, bool) {
	csi := pv.Spec.CSI
	parts := rbd.HandlePattern.FindStringSubmatch(csi.VolumeHandle)
	if parts == nil || pvc.IsStatic(pv) {
		return rbd.Handle{}, false
	}
	poolID, _ := strconv.ParseInt(parts[2], 16, 64)
	h := rbd.Handle{ClusterID: parts[1], PoolID: poolID, UUID: parts[3]}
	return h, h.String() == csi.VolumeHandle && strings.HasSuffix(csi.VolumeAttributes["imageName"], h.UUID)
}

func (c *replica) readRecord(ctx context.Context, h rbd.Handle) (map[string]string, error) {
	record, err := c.script().Omap(ctx, rbd.RecordPrefix+h.UUID, rbd.ImageNameKey, rbd.VolumeKey)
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
	if name := record[rbd.ImageNameKey]; name != "" && name != c.imageName {
		return obstacle.Refuse("the CSI driver in %s knows its volumeHandle as image %s/%s. Remove that volume there",
			c.cluster.Name, c.pool, name)
	}
	return err
}

// checkRecorded refuses a PersistentVolume whose image the driver can't find until writeRecords has run.
func (c *replica) checkRecorded(ctx context.Context) error {
	h, isKnown := handleOf(c.PV)
	if !isKnown || c.imageName == rbd.DefaultImagePrefix+h.UUID {
		return nil
	}
	record, err := c.readRecord(ctx, h)
	if err == nil && record[rbd.ImageNameKey] == "" {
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
	if err != nil || record[rbd.ImageNameKey] != "" {
		return err
	}
	return r.change(c, "register it with the CSI driver", func() error {
		pool := c.script()
		if err := pool.SetOmap(ctx, rbd.Directory, map[string]string{rbd.RecordPrefix + c.PV.Name: h.UUID}); err != nil {
			return err
		}
		return pool.SetOmap(ctx, rbd.RecordPrefix+h.UUID,
			map[string]string{rbd.ImageNameKey: c.imageName, rbd.VolumeKey: c.PV.Name})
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
	if name := record[rbd.ImageNameKey]; name != "" && name != c.imageName {
		return nil
	}
	// With topologyConstrainedPools, the directory is in another pool, and its value begins with the ID of this one.
	pools := []rbd.Pool{c.script()}
	if name := c.PV.Spec.CSI.VolumeAttributes["journalPool"]; name != "" && name != c.pool {
		pools = append(pools, rbd.Pool{Name: name, Call: pools[0].Call})
	}
	key := rbd.RecordPrefix + c.PV.Name
	if name := record[rbd.VolumeKey]; name != "" {
		key = rbd.RecordPrefix + name
	}
	return r.change(c, "remove the CSI driver's records of it", func() error {
		for _, pool := range pools {
			entries, err := pool.Omap(ctx, rbd.Directory, key)
			if strings.HasSuffix(entries[key], h.UUID) {
				err = pool.SetOmap(ctx, rbd.Directory, map[string]string{key: ""})
			}
			if err != nil && !rbd.HasNumber(err, rbd.NotFound) {
				return err
			}
		}
		return pools[0].RemoveObject(ctx, rbd.RecordPrefix+h.UUID)
	})
}
