package drtest

import (
	"errors"
	"maps"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// These are the keys under which ceph-csi looks for the restrictions of a volume.
const (
	serviceAccountsKey = ".rbd.csi.ceph.com/serviceaccount"
	readIOPSKey        = ".rbd.csi.ceph.com/cgroup_qos_max_read_iops"
	writeIOPSKey       = ".rbd.csi.ceph.com/cgroup_qos_max_write_iops"
	readBytesKey       = ".rbd.csi.ceph.com/cgroup_qos_max_read_bps"
	writeBytesKey      = ".rbd.csi.ceph.com/cgroup_qos_max_write_bps"
)

func fieldsByKey(r *rbd.Restrictions) map[string]*string {
	return map[string]*string{
		serviceAccountsKey: &r.ServiceAccounts, readIOPSKey: &r.ReadIOPS, writeIOPSKey: &r.WriteIOPS,
		readBytesKey: &r.ReadBytes, writeBytesKey: &r.WriteBytes,
	}
}

func (i *modelImage) restrictions() (r rbd.Restrictions) {
	for key, field := range fieldsByKey(&r) {
		*field = i.metadata[key]
	}
	return r
}

func (s *modelSite) setRestrictions(id string, r rbd.Restrictions) error {
	i := s.imageWithID(id)
	if i == nil {
		return errNoImage
	}
	for key, field := range fieldsByKey(&r) {
		i.metadata[key] = *field
	}
	maps.DeleteFunc(i.metadata, func(_, value string) bool { return value == "" })
	return nil
}

// receiveMetadata does what rbd-mirror does at the end of a transfer. It neither copies nor removes an internal key.
func (i *modelImage) receiveMetadata(original *modelImage) {
	isMirrored := func(key, _ string) bool { return !strings.HasPrefix(key, ".rbd") }
	maps.DeleteFunc(i.metadata, isMirrored)
	for key, value := range original.metadata {
		if isMirrored(key, value) {
			i.metadata[key] = value
		}
	}
}

// imageMeta answers rbd image-meta.
func (i *modelImage) imageMeta(action string, values []string) (any, error) {
	switch {
	case action == "list":
		return i.metadata, nil
	case i.HasReadOnlyFlag():
		return nil, errors.New("the image is read-only")
	case action == "set":
		i.metadata[values[0]] = values[1]
	default:
		delete(i.metadata, values[0])
	}
	return "", nil
}
