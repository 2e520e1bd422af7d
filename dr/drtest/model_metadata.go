package drtest

import (
	"errors"
	"maps"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// These are the keys under which ceph-csi looks for the restrictions of a volume.
const (
	ServiceAccountsKey = ".rbd.csi.ceph.com/serviceaccount"
	ReadIOPSKey        = ".rbd.csi.ceph.com/cgroup_qos_max_read_iops"
	WriteIOPSKey       = ".rbd.csi.ceph.com/cgroup_qos_max_write_iops"
	ReadBytesKey       = ".rbd.csi.ceph.com/cgroup_qos_max_read_bps"
	WriteBytesKey      = ".rbd.csi.ceph.com/cgroup_qos_max_write_bps"
)

func fieldsByKey(r *rbd.Restrictions) map[string]*string {
	return map[string]*string{
		ServiceAccountsKey: &r.ServiceAccounts, ReadIOPSKey: &r.ReadIOPS, WriteIOPSKey: &r.WriteIOPS,
		ReadBytesKey: &r.ReadBytes, WriteBytesKey: &r.WriteBytes,
	}
}

func (i *ModelImage) restrictions() (r rbd.Restrictions) {
	for key, field := range fieldsByKey(&r) {
		*field = i.Metadata[key]
	}
	return r
}

func (s *ModelSite) setRestrictions(id string, r rbd.Restrictions) error {
	i := s.imageWithID(id)
	if i == nil {
		return ErrNoImage
	}
	for key, field := range fieldsByKey(&r) {
		i.Metadata[key] = *field
	}
	maps.DeleteFunc(i.Metadata, func(_, value string) bool { return value == "" })
	return nil
}

// takeSettings gives the image the lock and the map options of another one.
func (i *ModelImage) takeSettings(other *ModelImage) {
	if other.HasLock() && !i.HasLock() {
		i.Features = append(i.Features, rbd.LockFeature)
	}
	for _, key := range []string{rbd.MapOptionsKey, v1alpha1.MapOptionsMetadataKey} {
		if value := other.Metadata[key]; value != "" {
			i.Metadata[key] = value
		}
	}
}

// receiveMetadata does what rbd-mirror does at the end of a transfer. It neither copies nor removes an internal key.
func (i *ModelImage) receiveMetadata(original *ModelImage) {
	i.takeSettings(original)
	isMirrored := func(key, _ string) bool { return !strings.HasPrefix(key, ".rbd") }
	maps.DeleteFunc(i.Metadata, isMirrored)
	for key, value := range original.Metadata {
		if isMirrored(key, value) {
			i.Metadata[key] = value
		}
	}
}

// imageMeta answers rbd image-meta.
func (i *ModelImage) imageMeta(action string, values []string) (any, error) {
	switch {
	case action == "list":
		return i.Metadata, nil
	case i.HasReadOnlyFlag():
		return nil, errors.New("the image is read-only")
	case action == "set":
		i.Metadata[values[0]] = values[1]
	default:
		delete(i.Metadata, values[0])
	}
	return "", nil
}
