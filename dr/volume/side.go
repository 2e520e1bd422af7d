package volume

import (
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// Side is a volume in one cluster: its PersistentVolume and PVC, and its image.
type Side struct {
	pvc.Volume
	Location

	Cluster *Inventory
	// Owner is nil until the side has become a part of a selected volume.
	Owner *Volume
	// Image is the result of the last read.
	Image rbd.Image
	// RecordedRestrictions is what this cluster's record has after change.RecordRestrictions, and nil before that.
	RecordedRestrictions *rbd.Restrictions
	// Deletion is set by PlanDeletion, in a command that gives up the image.
	Deletion DeletionPlan
	// IsThrowaway is true for the volume of a rehearsal. No other command changes it, so it needs no lock.
	IsThrowaway bool
}

// GetVolume implements Item.
func (s *Side) GetVolume() *Volume { return s.Owner }

// SideOf returns the side that a PersistentVolume belongs to. The error says why the commands don't handle it.
func (i *Inventory) SideOf(pv *corev1.PersistentVolume) (*Side, error) {
	l, err := Locate(pv)
	return &Side{Volume: i.VolumeOf(pv), Location: l, Cluster: i}, err
}

// MarkedSides returns the sides that protect has marked in this cluster, whether or not the user has selected them.
func (i *Inventory) MarkedSides() []*Side {
	var sides []*Side
	for n := range i.Volumes {
		if s, _ := i.SideOf(&i.Volumes[n]); s.IsMarked() {
			sides = append(sides, s)
		}
	}
	return sides
}

// EmptySide returns a side about which nothing is known yet.
func (i *Inventory) EmptySide() *Side {
	return &Side{Volume: pvc.Volume{Cluster: i.Inventory}, Cluster: i}
}

// Location says where the image of a PersistentVolume is.
type Location struct {
	// RookNamespace is ceph-csi's clusterID, for which Rook uses the namespace of the CephCluster.
	RookNamespace       string
	PoolName, ImageName string
}

// Spec returns POOL/NAME.
func (l Location) Spec() string { return l.PoolName + "/" + l.ImageName }

// ParseSpec returns the pool and the image in POOL/NAME, or the zero Location if that isn't valid.
func ParseSpec(spec string) Location {
	pool, image, _ := strings.Cut(spec, "/")
	if !plainName.MatchString(pool) || !plainName.MatchString(image) {
		return Location{}
	}
	return Location{PoolName: pool, ImageName: image}
}

// HasPool returns whether the location names a pool that Ceph can be asked about.
func (l Location) HasPool() bool {
	return plainName.MatchString(l.RookNamespace) && plainName.MatchString(l.PoolName)
}

// plainName matches a name that the rbd program can't mistake for a flag or a path.
var plainName = regexp.MustCompile(`^\w[\w.-]*$`)

// UnsupportedPage is the URL of the list of volumes that can't be protected.
const UnsupportedPage = advice.Docs + "reference/limits.md#volumes-that-cant-be-protected"

// Locate returns the location of a PersistentVolume's image, or a refusal if the commands don't handle the volume.
func Locate(pv *corev1.PersistentVolume) (Location, error) {
	csi := pv.Spec.CSI
	switch {
	case csi != nil && strings.HasSuffix(csi.Driver, "cephfs.csi.ceph.com"):
		return Location{}, obstacle.Refuse("it is a CephFS volume, which these commands can't protect. Use VolSync "+
			"for it (%s)", advice.Docs+"reference/limits.md#cephfs-pvcs")
	case csi == nil || !strings.HasSuffix(csi.Driver, pvc.RBDDriver):
		return Location{}, obstacle.Refuse("it isn't an RBD volume of ceph-csi")
	}
	attributes := csi.VolumeAttributes
	l := Location{RookNamespace: attributes["clusterID"], PoolName: attributes["pool"], ImageName: ImageNameOf(pv)}
	switch {
	case pvc.IsTrue(attributes["encrypted"]):
		return l, obstacle.Refuse("it is encrypted, and these commands can't protect encrypted volumes: see %s",
			UnsupportedPage)
	case attributes["radosNamespace"] != "":
		return l, obstacle.Refuse("its image is in a RADOS namespace: see %s", UnsupportedPage)
	case !l.HasPool() || !plainName.MatchString(l.ImageName):
		return l, obstacle.Refuse("PersistentVolume %s needs a valid clusterID, pool and imageName in "+
			"spec.csi.volumeAttributes", pv.Name)
	}
	return l, nil
}
