package rbd

import (
	"fmt"
	"regexp"
)

// Handle is the volumeHandle of a volume that ceph-csi has provisioned.
type Handle struct {
	ClusterID string
	PoolID    int64
	UUID      string
}

// HandlePattern has the version of the format, the length of the cluster ID, that ID, the ID of the pool and a UUID.
var HandlePattern = regexp.MustCompile(
	`^0001-[0-9a-f]{4}-(.+)-([0-9a-f]{16})-([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})$`)

func (h Handle) String() string {
	return fmt.Sprintf("0001-%04x-%s-%016x-%s", len(h.ClusterID), h.ClusterID, h.PoolID, h.UUID)
}

// The driver has a RADOS object for each volume, and a directory that leads from the name of a PersistentVolume to its
// UUID. Ceph doesn't mirror these records.
const (
	RecordPrefix = "csi.volume."
	Directory    = "csi.volumes.default"
	ImageNameKey = "csi.imagename"
	VolumeKey    = "csi.volname"
	// Without a record, the driver assumes that the name of the image has this prefix.
	DefaultImagePrefix = "csi-vol-"
)
