package volume

import (
	"context"
	"errors"
	"regexp"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/pvc"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// replica is a volume in one cluster.
type replica struct {
	pvc.Volume

	cluster *inventory
	// label names the volume in messages.
	label string
	location
	// image is the result of the last read.
	image rbd.Image
}

func (c *replica) name() string { return c.label }

// location is where the image of a PersistentVolume is.
type location struct {
	// rookNamespace is the clusterID of ceph-csi, for which Rook uses the namespace of the CephCluster.
	rookNamespace   string
	pool, imageName string
}

func (l location) spec() string { return l.pool + "/" + l.imageName }

// hasPool returns whether the location names a pool that the toolbox can be asked about.
func (l location) hasPool() bool {
	return plainName.MatchString(l.rookNamespace) && plainName.MatchString(l.pool)
}

var errNotRBD = errors.New("it isn't an RBD volume of ceph-csi")

// plainName matches a name that rbd takes neither for a flag nor for a path.
var plainName = regexp.MustCompile(`^\w[\w.-]*$`)

// locate returns the image of a PersistentVolume, or why the commands do not handle it.
func locate(pv *corev1.PersistentVolume) (location, error) {
	csi := pv.Spec.CSI
	switch {
	case csi != nil && strings.HasSuffix(csi.Driver, "cephfs.csi.ceph.com"):
		return location{}, obstacle.Refuse("%w, but a CephFS volume: see docs/cephfs.md", errNotRBD)
	case csi == nil || !strings.HasSuffix(csi.Driver, pvc.RBDDriver):
		return location{}, obstacle.RefusedError{Err: errNotRBD}
	}
	attributes := csi.VolumeAttributes
	l := location{rookNamespace: attributes["clusterID"], pool: attributes["pool"], imageName: attributes["imageName"]}
	if pvc.IsStatic(pv) {
		l.imageName = csi.VolumeHandle
	}
	switch {
	case pvc.IsTrue(attributes["encrypted"]):
		return l, obstacle.Refuse("it is encrypted, and the other cluster wouldn't have its key: see " +
			"docs/volume-replication.md")
	case attributes["radosNamespace"] != "":
		return l, obstacle.Refuse("its image is in a RADOS namespace: see docs/volume-replication.md")
	case !l.hasPool() || !plainName.MatchString(l.imageName):
		return l, obstacle.Refuse("PersistentVolume %s needs a valid clusterID, pool and imageName in spec.csi.volumeAttributes",
			pv.Name)
	}
	return l, nil
}

// pair is a protected volume. Its data goes from one cluster to the other.
type pair struct{ from, to *replica }

func (p pair) name() string { return p.from.name() }

func (p pair) sides() []*replica { return []*replica{p.from, p.to} }

func sources(pairs []pair) (found []*replica) {
	for _, p := range pairs {
		found = append(found, p.from)
	}
	return found
}

func destinations(pairs []pair) (found []*replica) {
	for _, p := range pairs {
		found = append(found, p.to)
	}
	return found
}

func bothSides(pairs []pair) []*replica { return append(sources(pairs), destinations(pairs)...) }

// readProgress reads the receiving image first, so that it has no snapshot that the other read lacks.
func (p pair) readProgress(ctx context.Context) error {
	return errors.Join(p.to.readProgress(ctx), p.from.readProgress(ctx))
}

// open reads the image, for a command that holds its lock and changes it. It takes back what an interrupted forced
// failover has done before the promotion.
func (r Run) open(ctx context.Context, c *replica) error {
	if err := c.CheckUnmanaged(ctx); err != nil {
		return err
	}
	if err := c.read(ctx); err != nil {
		return err
	}
	if c.image.IsHidden && (c.image.IsPrimary() || c.checkUnwatched(ctx) != nil) {
		return c.checkWritable()
	}
	if c.image.IsPrimary() || !c.image.IsHidden && c.lastForcedFailover() == nil {
		return nil
	}
	return r.endRecovery(ctx, c)
}

// openPair is open for both images of a volume, which must be copies of each other.
func (r Run) openPair(ctx context.Context, p pair) error {
	if err := errors.Join(r.open(ctx, p.from), r.open(ctx, p.to)); err != nil {
		return err
	}
	return p.checkSameData()
}

func (p pair) checkNotSplit() error {
	arePrimaries := p.from.image.IsPrimary() && p.to.image.IsPrimary()
	isReported := p.from.image.Report.IsSplit() || p.to.image.Report.IsSplit()
	isOverruled := p.from.hasOverruled(p.to) || p.to.hasOverruled(p.from)
	if arePrimaries || isReported || isOverruled {
		return obstacle.Refuse("both clusters have changed it (split-brain): discard one version with volume resync")
	}
	return nil
}

// checkSameData refuses two volumes unless one is the copy of the other, or can become it.
func (p pair) checkSameData() error {
	from, to := p.from.image, p.to.image
	if to.Exists() && to.ID == from.ID {
		// One primary image would look like a split-brain, and a resync would discard it.
		return obstacle.Refuse("%s and %s both lead to the same image: check that the contexts select two Ceph clusters",
			p.from.cluster.Name, p.to.cluster.Name)
	}
	// rbd-mirror creates an image before it links it to its primary.
	isLinked := to.Mirroring.GlobalID != "" || !to.HasReadOnlyFlag()
	isOtherImage := to.Exists() && isLinked &&
		(to.Mirroring.GlobalID == "" || to.Mirroring.GlobalID != from.Mirroring.GlobalID)
	if p.from.spec() != p.to.spec() || isOtherImage {
		return obstacle.Refuse("%s has other data under this name, in image %s: rename or remove it there",
			p.to.cluster.Name, p.to.spec())
	}
	return nil
}

func objectsOf(replicas []*replica) (volumes []*pvc.Volume) {
	for _, c := range replicas {
		volumes = append(volumes, &c.Volume)
	}
	return volumes
}
