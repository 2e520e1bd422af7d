package volume

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// This file has everything that depends on how ceph-csi identifies its volumes and stores them in a pool. That isn't a
// documented interface. It was tested with ceph-csi 3.17.0 (internal/util/volid.go and internal/journal there).

// handle is the volumeHandle of a volume that ceph-csi has provisioned.
type handle struct {
	clusterID string
	poolID    int64
	uuid      string
}

// handlePattern has the version of the format, the length of the cluster ID, that ID, the ID of the pool and a UUID.
var handlePattern = regexp.MustCompile(
	`^0001-[0-9a-f]{4}-(.+)-([0-9a-f]{16})-([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})$`)

func (h handle) String() string {
	return fmt.Sprintf("0001-%04x-%s-%016x-%s", len(h.clusterID), h.clusterID, h.poolID, h.uuid)
}

func isStatic(pv *corev1.PersistentVolume) bool {
	return isTrue(pv.Spec.CSI.VolumeAttributes["staticVolume"])
}

// handleOf returns false for a static volume, for an unknown format, and for a handle that doesn't belong to the image.
func handleOf(pv *corev1.PersistentVolume) (handle, bool) {
	csi := pv.Spec.CSI
	parts := handlePattern.FindStringSubmatch(csi.VolumeHandle)
	if parts == nil || isStatic(pv) {
		return handle{}, false
	}
	poolID, _ := strconv.ParseInt(parts[2], 16, 64)
	h := handle{clusterID: parts[1], poolID: poolID, uuid: parts[3]}
	return h, h.String() == csi.VolumeHandle && strings.HasSuffix(csi.VolumeAttributes["imageName"], h.uuid)
}

// The driver has a RADOS object for each volume, and a directory that leads from the name of a PersistentVolume to its
// UUID. Ceph doesn't mirror these records.
const (
	recordPrefix = "csi.volume."
	directory    = "csi.volumes.default"
	imageNameKey = "csi.imagename"
	volumeKey    = "csi.volname"
	// Without a record, the driver assumes that the name of the image has this prefix.
	defaultImagePrefix = "csi-vol-"
)

func (c *replica) readRecord(ctx context.Context, h handle) (map[string]string, error) {
	record, err := c.script().Omap(ctx, recordPrefix+h.uuid, imageNameKey, volumeKey)
	return record, c.cluster.unreadable("read the CSI driver's record of it", err)
}

// checkHandle refuses a PersistentVolume for which the driver would look in another place than that of the image.
// source is the same volume in the other cluster, or nil.
func (c *replica) checkHandle(ctx context.Context, source *replica) error {
	h, isKnown := handleOf(c.pv)
	if !isKnown {
		if source == nil || isStatic(c.pv) {
			return nil
		}
		// An unknown handle is only trusted in the original, whose peer is static because of it.
		if !isStatic(source.pv) {
			return c.errUnusable("has a volumeHandle that doesn't lead to its image")
		}
		return nil
	}
	poolID, err := c.poolID(ctx)
	if err != nil {
		return err
	}
	if h.clusterID != c.rookNamespace || h.poolID != poolID {
		return c.errUnusable("has a volumeHandle for pool ID %d of %s, but the image is in pool ID %d of %s",
			h.poolID, h.clusterID, poolID, c.rookNamespace)
	}
	record, err := c.readRecord(ctx, h)
	if name := record[imageNameKey]; name != "" && name != c.imageName {
		return refuse("the CSI driver in %s knows its volumeHandle as image %s/%s. Remove that volume there",
			c.cluster.Name, c.pool, name)
	}
	return err
}

// checkRecorded refuses a PersistentVolume whose image the driver can't find until writeRecords has run.
func (c *replica) checkRecorded(ctx context.Context) error {
	h, isKnown := handleOf(c.pv)
	if !isKnown || c.imageName == defaultImagePrefix+h.uuid {
		return nil
	}
	record, err := c.readRecord(ctx, h)
	if err == nil && record[imageNameKey] == "" {
		return refuse("the CSI driver in %s has no record of it: run volume protect", c.cluster.Name)
	}
	return err
}

// writeRecords tells the driver about the volume, unless it already knows it. This has to come before the
// PersistentVolume: the driver otherwise writes a part of the record itself, which its omap generator can't complete.
func (r Run) writeRecords(ctx context.Context, c *replica) error {
	h, isKnown := handleOf(c.pv)
	if !isKnown {
		return nil
	}
	record, err := c.readRecord(ctx, h)
	if err != nil || record[imageNameKey] != "" {
		return err
	}
	return r.change(c, "register it with the CSI driver", func() error {
		pool := c.script()
		if err := pool.SetOmap(ctx, directory, map[string]string{recordPrefix + c.pv.Name: h.uuid}); err != nil {
			return err
		}
		return pool.SetOmap(ctx, recordPrefix+h.uuid,
			map[string]string{imageNameKey: c.imageName, volumeKey: c.pv.Name})
	})
}

// removeRecords undoes writeRecords, or what the driver has written when it provisioned the volume.
func (r Run) removeRecords(ctx context.Context, c *replica) error {
	h, isKnown := handleOf(c.pv)
	if !isKnown {
		return nil
	}
	record, err := c.readRecord(ctx, h)
	if err != nil {
		return err
	}
	if name := record[imageNameKey]; name != "" && name != c.imageName {
		return nil
	}
	// With topologyConstrainedPools, the directory is in another pool, and its value begins with the ID of this one.
	pools := []rbd.Pool{c.script()}
	if name := c.pv.Spec.CSI.VolumeAttributes["journalPool"]; name != "" && name != c.pool {
		pools = append(pools, rbd.Pool{Name: name, Call: pools[0].Call})
	}
	key := recordPrefix + c.pv.Name
	if name := record[volumeKey]; name != "" {
		key = recordPrefix + name
	}
	return r.change(c, "remove the CSI driver's records of it", func() error {
		for _, pool := range pools {
			entries, err := pool.Omap(ctx, directory, key)
			if strings.HasSuffix(entries[key], h.uuid) {
				err = pool.SetOmap(ctx, directory, map[string]string{key: ""})
			}
			if err != nil && !rbd.HasNumber(err, rbd.NotFound) {
				return err
			}
		}
		return pools[0].RemoveObject(ctx, recordPrefix+h.uuid)
	})
}
