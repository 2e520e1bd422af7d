package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/connect"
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
		return v.protection == unprotected && !v.from.hasClaim() && !v.to.hasClaim()
	})
	found = append(found, r.findWithoutVolumes(ctx, from, to)...)
	sortCandidates(found)
	return found
}

// classify asks Ceph whether a volume is mirrored. The annotation alone doesn't show it: an admin can have set up the
// mirror by hand, or ended it.
func (v *candidate) classify(ctx context.Context) (protection, error) {
	if v.from.isMarked() && v.to.isMarked() && v.reason == nil {
		return protected, nil
	}
	c := v.from
	if c.pv == nil {
		c = v.to
	}
	isMarked := v.from.isMarked() || v.to.isMarked()
	pool, err := c.poolInfo(ctx)
	switch {
	case isMarked && v.reason != nil:
		return unprotected, v.reason
	case isMarked && err != nil:
		return protected, nil
	case errors.Is(err, connect.ErrNoToolbox) && !c.cluster.protectsIn(c.rookNamespace):
		return otherStorage, RefusedError{err}
	case err != nil:
		return undecided, err
	case !pool.isMirrored() && !isMarked:
		return otherStorage, refuse("its pool %s in %s isn't mirrored", c.pool, c.cluster.Name)
	case v.reason != nil:
		return unprotected, v.reason
	}
	i, err := c.info(ctx, c.spec())
	switch {
	case isMarked && (err != nil || !i.exists()):
		return protected, nil
	case err != nil:
		return undecided, err
	case !i.isMirrored():
		return unprotected, refuse("its image in %s is not mirrored: run volume protect", c.cluster.Name)
	case isMarked:
		return protected, nil
	}
	err = c.checkUnmanaged(ctx)
	if _, isManaged := errors.AsType[RefusedError](err); isManaged {
		return otherStorage, err
	}
	return protected, nil
}

// protectsIn returns whether the cluster has a protected volume in the Ceph cluster of a namespace.
func (i *inventory) protectsIn(rookNamespace string) bool {
	for n := range i.volumes {
		if c, _ := i.replicaOf(&i.volumes[n]); c.isMarked() && c.rookNamespace == rookNamespace {
			return true
		}
	}
	return false
}

// pools returns a replica without an image for each pool that a StorageClass or a protected volume names.
func (i *inventory) pools() (pools []*replica) {
	add := func(l location) {
		l.imageName = ""
		isKnown := slices.ContainsFunc(pools, func(c *replica) bool { return c.location == l })
		if !isKnown && plainName.MatchString(l.rookNamespace) && plainName.MatchString(l.pool) {
			pools = append(pools, &replica{cluster: i, location: l, label: "pool " + l.pool})
		}
	}
	for _, class := range i.classes {
		if strings.HasSuffix(class.Provisioner, rbdDriver) {
			add(location{rookNamespace: class.Parameters["clusterID"], pool: class.Parameters["pool"]})
		}
	}
	for n := range i.volumes {
		if c, _ := i.replicaOf(&i.volumes[n]); c.isMarked() {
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
		for i := range cluster.volumes {
			l, _ := locate(&cluster.volumes[i])
			known[l.spec()] = true
		}
	}
	for _, pool := range append(to.pools(), from.pools()...) {
		records, err := pool.volumeRecords(ctx, known)
		if err != nil && !errors.Is(err, connect.ErrNoToolbox) {
			r.say(pool, "warning: it couldn't be searched for copies that have no PersistentVolume: %v", err)
		}
		for _, c := range records {
			known[c.spec()] = true
			if r.selects(c.claim) {
				c.cluster, c.label = from, r.label(client.ObjectKeyFromObject(c.claim))
				found = append(found, &candidate{
					pair: pair{c, &replica{cluster: to, label: c.label}}, key: client.ObjectKeyFromObject(c.claim),
					protection: protected,
				})
			}
		}
	}
	return found
}

// volumeRecords returns the volumes that protect has stored in the images of a pool, except for the known images.
func (c *replica) volumeRecords(ctx context.Context, known map[string]bool) (found []*replica, err error) {
	if pool, err := c.poolInfo(ctx); err != nil || !pool.isMirrored() {
		return nil, err
	}
	pool := c.script()
	images, err := pool.MirroredImages(ctx)
	if err != nil {
		return nil, c.cluster.unreadable("list the images", err)
	}
	for _, i := range images {
		if known[pool.Spec(i)] {
			continue
		}
		metadata, err := pool.Metadata(ctx, i)
		if err != nil {
			return found, c.cluster.unreadable("read image "+pool.Spec(i), err)
		}
		// A clone inherits the metadata of its parent.
		if v := decodeVolume(metadata[v1alpha1.VolumeMetadataKey]); v != nil && v.spec() == pool.Spec(i) {
			found = append(found, v)
		}
	}
	return found, nil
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
			errs = append(errs, refuse("there is no PVC or protected volume %s in namespace %s: check the name and -n",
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
	return errors.Join(append(errs, refuse("no %s is selected in %s: check -n and -l", what, where))...)
}

// protectedPairs returns the selected volumes that are protected, with objects for both clusters. It fails if a named
// volume isn't protected, or if Ceph can't say whether a volume is. found has all selected volumes.
func (r Run) protectedPairs(ctx context.Context, a, b Cluster) (pairs []pair, found []*candidate, err error) {
	from, to := r.readInventories(ctx, a, b)
	if err := errors.Join(from.Err, to.Err); err != nil {
		return nil, nil, err
	}
	found = r.find(ctx, from, to)
	if err := r.checkNames(found, func(v *candidate) bool { return v.protection == protected }); err != nil {
		return nil, nil, err
	}
	var errs []error
	for _, v := range found {
		var err error
		switch {
		case v.protection == undecided:
			err = v.reason
		case v.protection == protected:
			pairs = append(pairs, v.pair)
			err = v.complete("")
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
