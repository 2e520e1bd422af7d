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

// side is a volume in one cluster: its PersistentVolume and PVC, and its image.
type side struct {
	pvc.Volume
	location

	cluster *inventory
	// owner is nil until the side has become a part of a selected volume.
	owner *volume
	// image is the result of the last read.
	image rbd.Image
	// isThrowaway is true for the volume of a rehearsal. No other command changes it, so it needs no lock.
	isThrowaway bool
}

func (s *side) whole() *volume { return s.owner }

// sideOf returns the side that a PersistentVolume belongs to. The error says why the commands don't handle it.
func (i *inventory) sideOf(pv *corev1.PersistentVolume) (*side, error) {
	l, err := locate(pv)
	return &side{Volume: i.VolumeOf(pv), location: l, cluster: i}, err
}

// markedSides returns the sides that protect has marked in this cluster, whether or not the user has selected them.
func (i *inventory) markedSides() []*side {
	var sides []*side
	for n := range i.Volumes {
		if s, _ := i.sideOf(&i.Volumes[n]); s.IsMarked() {
			sides = append(sides, s)
		}
	}
	return sides
}

// emptySide returns a side about which nothing is known yet.
func (i *inventory) emptySide() *side {
	return &side{Volume: pvc.Volume{Cluster: i.Inventory}, cluster: i}
}

func objectsOf(sides []*side) []*pvc.Volume {
	var objects []*pvc.Volume
	for _, s := range sides {
		objects = append(objects, &s.Volume)
	}
	return objects
}

// location says where the image of a PersistentVolume is.
type location struct {
	// rookNamespace is ceph-csi's clusterID, for which Rook uses the namespace of the CephCluster.
	rookNamespace       string
	poolName, imageName string
}

// spec returns POOL/NAME.
func (l location) spec() string { return l.poolName + "/" + l.imageName }

// hasPool returns whether the location names a pool that Ceph can be asked about.
func (l location) hasPool() bool {
	return plainName.MatchString(l.rookNamespace) && plainName.MatchString(l.poolName)
}

// plainName matches a name that the rbd program takes neither for a flag nor for a path.
var plainName = regexp.MustCompile(`^\w[\w.-]*$`)

const replicationPage = advice.Docs + "use/volume-replication.md"

// locate returns the location of a PersistentVolume's image, or a refusal if the commands don't handle the volume.
func locate(pv *corev1.PersistentVolume) (location, error) {
	csi := pv.Spec.CSI
	switch {
	case csi != nil && strings.HasSuffix(csi.Driver, "cephfs.csi.ceph.com"):
		return location{}, obstacle.Refuse("it is a CephFS volume, which these commands can't protect. Use VolSync "+
			"for it (%s)", advice.Docs+"use/cephfs.md#cephfs-pvcs")
	case csi == nil || !strings.HasSuffix(csi.Driver, pvc.RBDDriver):
		return location{}, obstacle.Refuse("it isn't an RBD volume of ceph-csi")
	}
	attributes := csi.VolumeAttributes
	l := location{rookNamespace: attributes["clusterID"], poolName: attributes["pool"], imageName: imageNameOf(pv)}
	switch {
	case pvc.IsTrue(attributes["encrypted"]):
		return l, obstacle.Refuse("it is encrypted, and the other cluster wouldn't have its key: see %s",
			replicationPage)
	case attributes["radosNamespace"] != "":
		return l, obstacle.Refuse("its image is in a RADOS namespace: see %s", replicationPage)
	case !l.hasPool() || !plainName.MatchString(l.imageName):
		return l, obstacle.Refuse("PersistentVolume %s needs a valid clusterID, pool and imageName in "+
			"spec.csi.volumeAttributes", pv.Name)
	}
	return l, nil
}
