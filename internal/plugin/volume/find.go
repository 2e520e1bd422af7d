package volume

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/connect"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/toolbox"
	"github.com/rook-clusterset/rook-clusterset/internal/pvc"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// find returns the selected volumes, and what Ceph says about their protection. Every command starts here, so that
// none overlooks a volume whose PVC or PersistentVolume was deleted.
func (r Run) find(ctx context.Context, from, to *inventory) []*candidate {
	found := match(r.Selection, from, to)
	each(found, func(v *candidate) error {
		if v.protection == undecided {
			v.protection, v.reason = v.classify(ctx)
		}
		return nil
	})
	found = slices.DeleteFunc(found, func(v *candidate) bool {
		return v.protection == unprotected && !v.isInUse()
	})
	found = append(found, r.findWithoutVolumes(ctx, from, to)...)
	sortCandidates(found)
	return found
}

// classify says whether a volume is protected, and why not. The annotation alone doesn't show it: an admin can have
// set up the mirror by hand, or ended it.
func (v *candidate) classify(ctx context.Context) (protection, error) {
	isMarked := v.from.IsMarked() || v.to.IsMarked()
	switch {
	case isMarked && v.reason != nil:
		return unprotected, v.reason
	case v.from.IsMarked() && v.to.IsMarked():
		return protected, nil
	}
	c := v.from
	if c.PV == nil {
		c = v.to
	}
	if !isMarked {
		if err := pvc.CheckLasting(c.Claim); err != nil {
			return otherStorage, err
		}
		return c.classifyUnmarked(ctx, v.reason)
	}
	// The commands read the image again, and report it if it is missing or can't be read.
	if i, _ := c.describe(ctx, c.pool, c.imageName); i.Exists() && !i.IsMirrored() && !i.HasReadOnlyFlag() {
		return unprotected, c.errNotMirrored()
	}
	return protected, nil
}

// classifyUnmarked is classify for a volume that protect hasn't handled. unsupported says why it can't, or is nil.
func (c *replica) classifyUnmarked(ctx context.Context, unsupported error) (protection, error) {
	switch pool, err := c.poolInfo(ctx); {
	case c.isForeign(ctx, err):
		return otherStorage, c.errForeign(ctx, err)
	case err != nil:
		return undecided, err
	case !pool.IsMirrored():
		return otherStorage, obstacle.Refuse("its pool %s in %s isn't mirrored", c.pool, c.cluster.Name)
	case unsupported != nil:
		return unprotected, unsupported
	}
	switch i, err := c.describe(ctx, c.pool, c.imageName); {
	case err != nil:
		return undecided, err
	case !i.IsMirrored():
		return unprotected, c.errNotMirrored()
	}
	err := c.CheckUnmanaged(ctx)
	if obstacle.IsRefused(err) {
		return otherStorage, err
	}
	return protected, nil
}

// generatedClusterID matches an fsid, and the hash that Rook uses as the clusterID of a RADOS namespace.
var generatedClusterID = regexp.MustCompile(`^[0-9a-f-]{32,36}$`)

// isForeign returns whether an error only means that the volume is in a Ceph cluster that has nothing to do with
// mirroring, such as an external one. Such a cluster has no toolbox, no mirror daemon and no protected volume.
func (c *replica) isForeign(ctx context.Context, err error) bool {
	// A user with few rights may not even look for a toolbox in a namespace that doesn't exist.
	isNoNamespace := apierrors.IsForbidden(err) && generatedClusterID.MatchString(c.rookNamespace)
	if !errors.Is(err, toolbox.ErrMissing) && !isNoNamespace {
		return false
	}
	isForeign, _ := once(c, "is foreign", func() (bool, error) {
		for n := range c.cluster.Volumes {
			if v, _ := c.cluster.replicaOf(&c.cluster.Volumes[n]); v.IsMarked() && v.rookNamespace == c.rookNamespace {
				return false, nil
			}
		}
		hasDaemon, err := connect.Site{Namespace: c.rookNamespace, Client: c.cluster.Client}.HasRBDMirror(ctx)
		return isNoNamespace || err == nil && !hasDaemon, nil
	})
	return isForeign
}

// errForeign says why a volume for which isForeign is true can't be protected. err is that of the toolbox.
func (c *replica) errForeign(ctx context.Context, err error) error {
	isNamespace, _ := once(c, "is a namespace", func() (bool, error) {
		err := c.cluster.Client.Get(ctx, client.ObjectKey{Name: c.rookNamespace}, &corev1.Namespace{})
		return !apierrors.IsNotFound(err), nil
	})
	if isNamespace && !generatedClusterID.MatchString(c.rookNamespace) {
		return obstacle.RefusedError{Err: err}
	}
	return obstacle.Refuse("its clusterID %s isn't a namespace of Rook in %s. These commands can't protect a volume whose "+
		"Ceph runs elsewhere, or that is in a RADOS namespace: see docs/volume-replication.md",
		c.rookNamespace, c.cluster.Name)
}

// pools returns a replica without an image for each pool that a StorageClass or a protected volume names.
func (i *inventory) pools() (pools []*replica) {
	add := func(l location) {
		l.imageName = ""
		isKnown := slices.ContainsFunc(pools, func(c *replica) bool { return c.location == l })
		if !isKnown && l.hasPool() {
			pools = append(pools, &replica{cluster: i, location: l, label: "pool " + l.pool})
		}
	}
	for _, class := range i.Classes {
		for _, pool := range pvc.PoolsOf(class) {
			add(location{rookNamespace: class.Parameters["clusterID"], pool: pool})
		}
	}
	for n := range i.Volumes {
		if c, _ := i.replicaOf(&i.Volumes[n]); c.IsMarked() {
			add(c.location)
		}
	}
	return pools
}

// findWithoutVolumes returns the selected volumes that have a protected image, but no PersistentVolume in a cluster
// that answers. That happens if it was deleted, or if protect was interrupted while it waited for the first copy.
func (r Run) findWithoutVolumes(ctx context.Context, from, to *inventory) (found []*candidate) {
	known := map[string]bool{}
	for _, cluster := range []*inventory{from, to} {
		for i := range cluster.Volumes {
			l, _ := locate(&cluster.Volumes[i])
			known[l.spec()] = true
		}
	}
	add := func(c *replica, label string, state protection, reason error) {
		v := &candidate{pair: pair{c, to.emptyReplica()}, protection: state, reason: reason}
		v.key.Name = label
		if c.Claim != nil {
			v.key = client.ObjectKeyFromObject(c.Claim)
		}
		c.cluster, c.Cluster, c.label, v.to.label = from, from.Inventory, label, label
		found = append(found, v)
	}
	for _, pool := range append(to.pools(), from.pools()...) {
		images, err := pool.mirroredImages(ctx)
		if err != nil && !pool.isForeign(ctx, err) {
			add(&replica{}, pool.label, undecided,
				fmt.Errorf("search it for volumes without a PersistentVolume: %w", err))
		}
		for _, i := range images {
			spec := pool.script().Spec(i)
			if known[spec] {
				continue
			}
			known[spec] = true
			switch c, err := pool.recordedVolume(ctx, i); {
			case err != nil:
				add(&replica{}, spec, undecided, err)
			case c != nil && r.Selects(c.Claim):
				add(c, r.Label(client.ObjectKeyFromObject(c.Claim)), protected, nil)
			case c == nil && !i.IsPrimary && r.Namespace == "":
				add(&replica{}, spec, otherStorage, obstacle.Refuse("this copy in %s has no PersistentVolume, and volume "+
					"protect didn't create it. To fail it over, create a static PersistentVolume and a PVC for it",
					pool.cluster.Name))
			}
		}
	}
	// A name that no volume has is an error anyway.
	return slices.DeleteFunc(found, func(v *candidate) bool { return len(r.Names) > 0 && v.protection != protected })
}

func (c *replica) mirroredImages(ctx context.Context) ([]rbd.MirroredImage, error) {
	if pool, err := c.poolInfo(ctx); err != nil || !pool.IsMirrored() {
		return nil, err
	}
	images, err := c.script().MirroredImages(ctx)
	return images, c.cluster.unreadable("list the images", err)
}

// recordedVolume returns the volume that protect has stored in an image of the pool, or nil.
func (c *replica) recordedVolume(ctx context.Context, i rbd.MirroredImage) (*replica, error) {
	pool := c.script()
	metadata, err := pool.Metadata(ctx, i, v1alpha1.VolumeMetadataKey)
	if rbd.HasNumber(err, rbd.NotFound) {
		hidden := rbd.MirroredImage{Name: rbd.HiddenName(i.Name)}
		metadata, err = pool.Metadata(ctx, hidden, v1alpha1.VolumeMetadataKey)
	}
	// rbd-mirror can have deleted the image since it was listed.
	if err != nil && !rbd.HasNumber(err, rbd.NotFound) {
		return nil, c.cluster.unreadable("read its metadata", err)
	}
	// A clone inherits the metadata of its parent.
	if v := decodeVolume(metadata[v1alpha1.VolumeMetadataKey]); v != nil && v.spec() == pool.Spec(i) {
		return v, nil
	}
	return nil, nil
}

// checkNames refuses a name for which there is no volume that the command accepts.
func (r Run) checkNames(found []*candidate, accepts func(*candidate) bool) error {
	var errs []error
	for _, name := range r.Names {
		hasName := func(v *candidate) bool { return v.key.Name == name }
		switch i := slices.IndexFunc(found, hasName); {
		case slices.ContainsFunc(found, func(v *candidate) bool { return hasName(v) && accepts(v) }):
		case i >= 0 && found[i].reason != nil:
			errs = append(errs, fmt.Errorf("%s: %w", name, found[i].reason))
		default:
			errs = append(errs, obstacle.Refuse("there is no PVC or protected volume %s in namespace %s: check the name and -n",
				name, r.Namespace))
		}
	}
	return errors.Join(errs...)
}

// errNothingSelected says that a command has nothing to work on. It has the reason of each volume that was passed over.
func (r Run) errNothingSelected(found []*candidate, what string) error {
	var errs []error
	for _, v := range found {
		if v.reason != nil {
			errs = append(errs, fmt.Errorf("%s: %w", v.name(), v.reason))
		}
	}
	where := "namespace " + r.Namespace
	if r.Namespace == "" {
		where = "any namespace"
	}
	return errors.Join(append(errs, obstacle.Refuse("no %s is selected in %s: check -n and -l", what, where))...)
}

func isProtected(v *candidate) bool { return v.protection == protected }

// findPairs returns the selected volumes that a command accepts, with objects for both clusters. It fails for a named
// volume that isn't accepted, or if Ceph can't say whether a volume is protected. found has all selected volumes.
func (r Run) findPairs(
	ctx context.Context, a, b Cluster, class string, accepts func(*candidate) bool,
) (pairs []pair, found []*candidate, err error) {
	from, to := r.readInventories(ctx, a, b)
	if err := errors.Join(from.Err, to.Err); err != nil {
		return nil, nil, err
	}
	found = r.find(ctx, from, to)
	if err := r.checkNames(found, accepts); err != nil {
		return nil, nil, err
	}
	var errs []error
	for _, v := range found {
		var err error
		switch {
		case v.protection == undecided:
			err = v.reason
		case accepts(v):
			pairs = append(pairs, v.pair)
			err = v.complete(ctx, class)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", v.name(), err))
		}
	}
	if len(pairs) == 0 && len(errs) == 0 {
		return nil, nil, r.errNothingSelected(found, "protected volume")
	}
	return pairs, found, errors.Join(errs...)
}
