package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/kube"
)

// replica is a volume in one cluster.
type replica struct {
	cluster Cluster
	claim   *corev1.PersistentVolumeClaim
	pv      *corev1.PersistentVolume
	location
	// image is the result of the last read.
	image image
	// mirrorDaemons contains the client names of the mirror daemons that were seen last.
	mirrorDaemons []string
}

func (c *replica) name() string { return c.claim.Name }

// location is where the image of a PersistentVolume is.
type location struct {
	// rookNamespace is the clusterID of ceph-csi, for which Rook uses the namespace of the CephCluster.
	rookNamespace   string
	pool, imageName string
}

func (l location) spec() string { return l.pool + "/" + l.imageName }

// rbdDriver ends the name of ceph-csi's driver, which Rook prefixes with the namespace of its operator.
const rbdDriver = "rbd.csi.ceph.com"

var errNotRBD = errors.New("it is no RBD volume of ceph-csi")

// plainName matches a name that rbd takes neither for a flag nor for a path.
var plainName = regexp.MustCompile(`^\w[\w.-]*$`)

// locate returns the image of a PersistentVolume, or why the commands do not handle it.
func locate(pv *corev1.PersistentVolume) (location, error) {
	csi := pv.Spec.CSI
	switch {
	case csi != nil && strings.HasSuffix(csi.Driver, "cephfs.csi.ceph.com"):
		return location{}, refuse("%w, but a CephFS volume: see docs/cephfs.md", errNotRBD)
	case csi == nil || !strings.HasSuffix(csi.Driver, rbdDriver):
		return location{}, refuse("%w: select only the other claims", errNotRBD)
	}
	attributes := csi.VolumeAttributes
	l := location{rookNamespace: attributes["clusterID"], pool: attributes["pool"], imageName: attributes["imageName"]}
	if isTrue(attributes["staticVolume"]) {
		l.imageName = csi.VolumeHandle
	}
	switch {
	case isTrue(attributes["encrypted"]):
		return l, refuse("it is encrypted, and the peer would not find its key: see docs/volume-replication.md")
	case attributes["radosNamespace"] != "":
		return l, refuse("its image is in a RADOS namespace: see docs/volume-replication.md")
	case !plainName.MatchString(l.rookNamespace) || !plainName.MatchString(l.pool) ||
		!plainName.MatchString(l.imageName):
		return l, refuse("PersistentVolume %s needs a valid clusterID, pool and imageName in spec.csi.volumeAttributes",
			pv.Name)
	}
	return l, nil
}

func isTrue(text string) bool {
	value, _ := strconv.ParseBool(text)
	return value
}

// claims returns the selected claims that exist, sorted by name. Each still has to be resolved.
func (c Cluster) claims(ctx context.Context, s Selection) ([]*replica, error) {
	list := &corev1.PersistentVolumeClaimList{}
	if err := c.Client.List(ctx, list,
		&client.ListOptions{Namespace: s.Namespace, LabelSelector: s.Labels}); err != nil {
		return nil, fmt.Errorf("list the claims in %s: %w", c.Name, err)
	}
	var found []*replica
	for i := range list.Items {
		if claim := &list.Items[i]; len(s.Names) == 0 || slices.Contains(s.Names, claim.Name) {
			found = append(found, &replica{cluster: c, claim: claim})
		}
	}
	slices.SortFunc(found, func(a, b *replica) int { return strings.Compare(a.name(), b.name()) })
	return found, nil
}

// selected is claims, but fails if a named claim is missing, or none is selected.
func (c Cluster) selected(ctx context.Context, s Selection) ([]*replica, error) {
	found, err := c.claims(ctx, s)
	if err != nil {
		return nil, err
	}
	for _, name := range s.Names {
		if !slices.ContainsFunc(found, func(v *replica) bool { return v.name() == name }) {
			return nil, refuse("%s has no claim %s in namespace %s: check the name and -n", c.Name, name, s.Namespace)
		}
	}
	if len(found) == 0 {
		return nil, refuse("no claim is selected in namespace %s of %s: check -n and -l", s.Namespace, c.Name)
	}
	return found, nil
}

// resolve reads the PersistentVolume of the claim, and locates its image.
func (c *replica) resolve(ctx context.Context) (err error) {
	if c.claim.Spec.VolumeName == "" {
		return refuse("the claim in %s has no volume yet", c.cluster.Name)
	}
	c.pv = &corev1.PersistentVolume{}
	if err := c.cluster.Client.Get(ctx, client.ObjectKey{Name: c.claim.Spec.VolumeName}, c.pv); err != nil {
		return fmt.Errorf("read its PersistentVolume in %s: %w", c.cluster.Name, err)
	}
	// Any user can name the volume of another one in a claim.
	if !isFor(c.pv, c.claim) {
		return refuse("PersistentVolume %s in %s is not bound to this claim", c.pv.Name, c.cluster.Name)
	}
	c.location, err = locate(c.pv)
	return err
}

func isFor(pv *corev1.PersistentVolume, claim *corev1.PersistentVolumeClaim) bool {
	ref := pv.Spec.ClaimRef
	return ref != nil && ref.Namespace == claim.Namespace && ref.Name == claim.Name
}

// open resolves the claim and reads its image, for a command that changes it.
func (c *replica) open(ctx context.Context) error {
	if err := c.resolve(ctx); err != nil {
		return err
	}
	if err := c.checkUnmanaged(ctx); err != nil {
		return err
	}
	return c.read(ctx)
}

const replicationGroup = "replication.storage.openshift.io"

// checkUnmanaged refuses a claim whose image csi-addons promotes and demotes. It would undo each change.
func (c *replica) checkUnmanaged(ctx context.Context) error {
	list := &unstructured.UnstructuredList{}
	list.SetAPIVersion(replicationGroup + "/v1alpha1")
	list.SetKind("VolumeReplicationList")
	if err := c.cluster.Client.List(ctx, list, client.InNamespace(c.claim.Namespace)); err != nil && !kube.Absent(err) {
		return fmt.Errorf("list the VolumeReplications in %s: %w", c.cluster.Name, err)
	}
	manager := ""
	if group := c.claim.Annotations[replicationGroup+"/volume-group-replication-name"]; group != "" {
		manager = "VolumeGroupReplication " + group
	}
	for _, item := range list.Items {
		if source, _, _ := unstructured.NestedString(item.Object, "spec", "dataSource", "name"); source == c.name() {
			manager = "VolumeReplication " + item.GetName()
		}
	}
	if manager != "" {
		return refuse("%s in %s manages it: change that object instead (docs/volume-replication.md)",
			manager, c.cluster.Name)
	}
	return nil
}

// pair is a protected volume. Its data goes from one cluster to the other.
type pair struct{ from, to *replica }

func (p pair) name() string { return p.from.name() }

// readProgress reads the receiving image first, so that it has no snapshot that the other read lacks.
func (p pair) readProgress(ctx context.Context) error {
	return errors.Join(p.to.readProgress(ctx), p.from.readProgress(ctx))
}

// pairs returns the selected volumes, which have to be protected.
func (r Run) pairs(ctx context.Context, from, to Cluster) ([]pair, error) {
	sources, err := from.selected(ctx, r.Selection)
	if err != nil {
		return nil, err
	}
	var pairs []pair
	for _, source := range sources {
		pairs = append(pairs, pair{source, &replica{cluster: to, claim: &corev1.PersistentVolumeClaim{}}})
	}
	return pairs, all(pairs, func(p pair) error {
		if err := p.from.open(ctx); err != nil {
			return err
		}
		err := to.Client.Get(ctx, client.ObjectKeyFromObject(p.from.claim), p.to.claim)
		if apierrors.IsNotFound(err) {
			return refuse("%s has no such claim: run volume protect first", to.Name)
		}
		if err != nil {
			return fmt.Errorf("read the claim in %s: %w", to.Name, err)
		}
		if err := p.to.open(ctx); err != nil {
			return err
		}
		return cmp.Or(p.from.checkMirrored(), p.checkSameData())
	})
}

// checkSameData refuses two volumes unless one is the copy of the other, or can become it.
func (p pair) checkSameData() error {
	from, to := p.from.image, p.to.image
	if to.exists() && to.ID == from.ID {
		// One primary image would look like a split-brain, and a resync would discard it.
		return refuse("%s and %s both lead to the same image: check that the contexts select two Ceph clusters",
			p.from.cluster.Name, p.to.cluster.Name)
	}
	// rbd-mirror creates an image before it links it to its primary.
	isLinked := to.Mirroring.GlobalID != "" || !slices.Contains(to.Features, "non-primary")
	isOtherImage := to.exists() && isLinked &&
		(to.Mirroring.GlobalID == "" || to.Mirroring.GlobalID != from.Mirroring.GlobalID)
	if p.from.spec() != p.to.spec() || isOtherImage {
		return refuse("%s has other data under this name, in image %s: rename or remove it there",
			p.to.cluster.Name, p.to.spec())
	}
	return nil
}
