package rbd

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// This file has everything that depends on how ceph-csi identifies its volumes and records them in a pool. That isn't a
// documented interface. It was tested with ceph-csi 3.17.0, where the code is in internal/util/volid.go and
// internal/journal.

// Handle is the volumeHandle of a volume that ceph-csi has provisioned.
type Handle struct {
	ClusterID string
	PoolID    int64
	UUID      string
}

// handlePattern matches the version of the format, the length of the cluster ID, the cluster ID, the pool ID and a
// UUID.
var handlePattern = regexp.MustCompile(
	`^0001-[0-9a-f]{4}-(.+)-([0-9a-f]{16})-([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})$`)

// ParseHandle parses the volumeHandle of a PersistentVolume. It returns false if the format is unknown, or if the
// handle doesn't belong to the image.
func ParseHandle(text, image string) (Handle, bool) {
	parts := handlePattern.FindStringSubmatch(text)
	if parts == nil {
		return Handle{}, false
	}
	poolID, _ := strconv.ParseInt(parts[2], 16, 64)
	h := Handle{ClusterID: parts[1], PoolID: poolID, UUID: parts[3]}
	return h, h.String() == text && strings.HasSuffix(image, h.UUID)
}

// ImageOf returns the name of the image that the driver has created for a volumeHandle, or "" if the format is unknown.
// prefix is the StorageClass parameter volumeNamePrefix, which is usually empty.
func ImageOf(handle, prefix string) string {
	parts := handlePattern.FindStringSubmatch(handle)
	if parts == nil {
		return ""
	}
	return cmp.Or(prefix, defaultPrefix) + parts[3]
}

// RemoveTemporaryImage deletes the intermediate image of a cloned PVC, if that image exists. ceph-csi 3.17 clones a PVC
// in two steps, through an image named CLONE-temp, and keeps that image until it deletes the clone. The intermediate
// image has one snapshot, which is named after the clone's image.
func (p Pool) RemoveTemporaryImage(ctx context.Context, clone string) error {
	return p.do(ctx, "remove_image", clone+"-temp", clone)
}

// String returns the handle as it appears in a PersistentVolume.
func (h Handle) String() string {
	return fmt.Sprintf("0001-%04x-%s-%016x-%s", len(h.ClusterID), h.ClusterID, h.PoolID, h.UUID)
}

// DefaultImage returns the image name that the driver chooses for a StorageClass without a volumeNamePrefix.
func (h Handle) DefaultImage() string { return defaultPrefix + h.UUID }

const defaultPrefix = "csi-vol-"

// The driver keeps a RADOS object for each volume, and a directory object that maps the name of a PersistentVolume to
// its UUID. Ceph doesn't mirror either of them.
const (
	recordPrefix    = "csi.volume."
	directoryObject = "csi.volumes.default"
	imageKey        = "csi.imagename"
	volumeKey       = "csi.volname"
	imageIDKey      = "csi.imageid"
)

// CSIRecord is what the driver has stored about a volume. Its fields are empty if the driver doesn't know the volume.
type CSIRecord struct {
	Image, PersistentVolume string
	// ImageID is only written by the driver, which looks it up whenever it is missing, and never checks it afterwards.
	// To delete a volume, ceph-csi 3.17.2 and later move the image to the trash by its name, and purge it by this ID.
	ImageID string
}

// NamesOtherImage returns whether the record has the ID of an image other than this one, which can be the zero Image.
func (r CSIRecord) NamesOtherImage(i Image) bool { return r.ImageID != "" && r.ImageID != i.ID }

// CSIRecord returns the driver's record of a volume.
func (p Pool) CSIRecord(ctx context.Context, h Handle) (CSIRecord, error) {
	values, err := p.Omap(ctx, recordPrefix+h.UUID, imageKey, volumeKey, imageIDKey)
	return CSIRecord{Image: values[imageKey], PersistentVolume: values[volumeKey], ImageID: values[imageIDKey]}, err
}

// WriteCSIRecord registers a volume with the driver. It can be repeated after an interruption.
func (p Pool) WriteCSIRecord(ctx context.Context, h Handle, record CSIRecord) error {
	entry := map[string]string{recordPrefix + record.PersistentVolume: h.UUID}
	if err := p.SetOmap(ctx, directoryObject, entry); err != nil {
		return err
	}
	return p.SetOmap(ctx, recordPrefix+h.UUID,
		map[string]string{imageKey: record.Image, volumeKey: record.PersistentVolume})
}

// RemoveCSIImageID removes CSIRecord.ImageID from the driver's record.
func (p Pool) RemoveCSIImageID(ctx context.Context, h Handle) error {
	return p.SetOmap(ctx, recordPrefix+h.UUID, map[string]string{imageIDKey: ""})
}

// RemoveCSIRecord undoes WriteCSIRecord, or what the driver wrote when it provisioned the PersistentVolume. journalPool
// is the volume attribute of that name, and can be empty.
func (p Pool) RemoveCSIRecord(ctx context.Context, h Handle, persistentVolume, journalPool string) error {
	// With topologyConstrainedPools, the directory is in the journal pool, and its value begins with this pool's ID.
	pools := []Pool{p}
	if journalPool != "" && journalPool != p.Name {
		pools = append(pools, Pool{Name: journalPool, Call: p.Call})
	}
	key := recordPrefix + persistentVolume
	for _, pool := range pools {
		entries, err := pool.Omap(ctx, directoryObject, key)
		if strings.HasSuffix(entries[key], h.UUID) {
			err = pool.SetOmap(ctx, directoryObject, map[string]string{key: ""})
		}
		if err != nil && !HasNumber(err, NotFound) {
			return err
		}
	}
	return p.RemoveObject(ctx, recordPrefix+h.UUID)
}
