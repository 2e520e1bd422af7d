package volume

import (
	"context"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
)

// find returns the selected volumes, sorted by their names, and asks Ceph whether they are protected. Every command
// starts here, so that none of them overlooks a volume whose PVC or PersistentVolume was deleted.
func find(ctx context.Context, r *runner, from, to *inventory) []*volume {
	found := match(r.Selection, from, to)
	_ = forEach(found, func(v *volume) error {
		if v.protection == undecided {
			v.protection, v.reason = v.classify(ctx)
		}
		v.exemptIfUnneeded()
		return nil
	})
	found = append(found, findWithoutPVs(ctx, r, from, to)...)
	markMissingCopies(found, from, to)
	slices.SortStableFunc(found, func(a, b *volume) int { return strings.Compare(a.label, b.label) })
	r.volumes = found
	return found
}

// classify says whether a volume is protected, and if not, why. Our annotation alone doesn't show that, because an
// admin can have set up or ended the mirroring by hand.
func (v *volume) classify(ctx context.Context) (protection, error) {
	isMarked := v.from.IsMarked() || v.to.IsMarked()
	switch {
	case isMarked && v.reason != nil:
		return unprotected, v.reason
	case v.from.IsMarked() && v.to.IsMarked():
		return protected, nil
	}
	s := v.from
	if s.PV == nil {
		s = v.to
	}
	if !isMarked {
		if err := pvc.CheckFilled(s.Claim); err != nil {
			return otherStorage, err
		}
		return classifyUnmarked(ctx, s, v.reason)
	}
	// The commands read the image again, and report it then if it is missing or can't be read.
	if i, _ := s.describe(ctx, s.poolName, s.imageName); i.Phase() == rbd.Unmirrored {
		return unprotected, s.errNotMirrored()
	}
	return protected, nil
}

// classifyUnmarked is classify for a volume that protect hasn't handled. unsupported says why protect can't handle the
// volume, or is nil.
func classifyUnmarked(ctx context.Context, s *side, unsupported error) (protection, error) {
	switch pool, err := s.poolInfo(ctx); {
	case isForeign(ctx, s, err):
		return otherStorage, errForeign(ctx, s, err)
	case err != nil:
		return undecided, err
	case !pool.IsMirrored():
		return otherStorage, obstacle.Refuse("its pool %s in %s isn't mirrored", s.poolName, s.cluster.Name)
	case unsupported != nil:
		return unprotected, unsupported
	}
	switch i, err := s.describe(ctx, s.poolName, s.imageName); {
	case err != nil:
		return undecided, err
	case !i.IsMirrored():
		return unprotected, s.errNotMirrored()
	}
	if err := s.CheckUnmanaged(ctx); obstacle.IsRefused(err) {
		return exempt, err
	}
	return protected, nil
}

// generatedClusterID matches an fsid, and the hash that Rook uses as the clusterID of a RADOS namespace.
var generatedClusterID = regexp.MustCompile(`^[0-9a-f-]{32,36}$`)

// isForeign returns whether an error from the toolbox only means that the volume is in a Ceph cluster that has nothing
// to do with mirroring, such as an external one. Such a cluster has no toolbox, no mirror daemon and no protected
// volume.
func isForeign(ctx context.Context, s *side, err error) bool {
	// A user with few permissions may not even look for a toolbox in a namespace that doesn't exist.
	isNoNamespace := apierrors.IsForbidden(err) && generatedClusterID.MatchString(s.rookNamespace)
	if !errors.Is(err, toolbox.ErrMissing) && !isNoNamespace {
		return false
	}
	isForeign, _ := once(s, "is foreign", func() (bool, error) {
		for _, other := range s.cluster.markedSides() {
			if other.rookNamespace == s.rookNamespace {
				return false, nil
			}
		}
		hasDaemon, err := s.rbdMirror().Exists(ctx)
		return isNoNamespace || err == nil && !hasDaemon, nil
	})
	return isForeign
}

// errForeign says why a volume for which isForeign is true can't be protected. err is the error from the toolbox.
func errForeign(ctx context.Context, s *side, err error) error {
	isNamespace, _ := once(s, "is a namespace", func() (bool, error) {
		err := s.cluster.Client.Get(ctx, client.ObjectKey{Name: s.rookNamespace}, &corev1.Namespace{})
		return !apierrors.IsNotFound(err), nil
	})
	if isNamespace && !generatedClusterID.MatchString(s.rookNamespace) {
		return obstacle.RefusedError{Err: err}
	}
	return obstacle.Refuse("its clusterID %s isn't a namespace of Rook in %s. These commands can't protect a volume "+
		"whose Ceph runs elsewhere, or that is in a RADOS namespace: see %s",
		s.rookNamespace, s.cluster.Name, replicationPage)
}

// pools returns a side without an image for each pool that a StorageClass, a protected volume or a rehearsal names.
func (i *inventory) pools() []*side {
	var pools []*side
	add := func(l location) {
		l.imageName = ""
		isKnown := slices.ContainsFunc(pools, func(s *side) bool { return s.location == l })
		if !isKnown && l.hasPool() {
			pools = append(pools, &side{cluster: i, location: l})
		}
	}
	for _, class := range i.Classes {
		for _, pool := range pvc.PoolsOf(class) {
			add(location{rookNamespace: class.Parameters["clusterID"], poolName: pool})
		}
	}
	for _, s := range i.markedSides() {
		add(s.location)
	}
	for n := range i.Volumes {
		if l, _ := locate(&i.Volumes[n]); pvc.IsOfRehearsal(i.Volumes[n].Name) {
			add(l)
		}
	}
	return pools
}

// findWithoutPVs returns the selected volumes that have a protected image, but no PersistentVolume in any cluster that
// answers. That happens if it was deleted, or if protect was interrupted while it waited for the first copy.
func findWithoutPVs(ctx context.Context, r *runner, from, to *inventory) []*volume {
	known := sets.New[string]()
	for _, cluster := range []*inventory{from, to} {
		for i := range cluster.Volumes {
			l, _ := locate(&cluster.Volumes[i])
			known.Insert(l.spec())
		}
	}
	var found []*volume
	add := func(key types.NamespacedName, label string, state protection, reason error) *volume {
		v := &volume{pair: pair{from.emptySide(), to.emptySide()}, protection: state, reason: reason}
		v.identify(key, label)
		found = append(found, v)
		return v
	}
	addWithoutClaim := func(label string, state protection, reason error) {
		// A name that no volume has is an error anyway.
		if len(r.Names) == 0 {
			add(types.NamespacedName{Name: label}, label, state, reason)
		}
	}
	for _, pool := range append(to.pools(), from.pools()...) {
		images, err := mirroredImages(ctx, pool)
		if err != nil && !isForeign(ctx, pool, err) {
			addWithoutClaim("pool "+pool.poolName, undecided,
				fmt.Errorf("it couldn't be searched for volumes without a PersistentVolume: %w", err))
		}
		for _, i := range images {
			spec := pool.pool().Spec(i)
			if known.Has(spec) {
				continue
			}
			known.Insert(spec)
			switch pv, err := storedPV(ctx, pool, i); {
			case err != nil:
				addWithoutClaim(spec, undecided, err)
			case pv != nil && r.Selects(pvc.FormerClaim(pv)):
				claim := pvc.FormerClaim(pv)
				key := client.ObjectKeyFromObject(claim)
				s := add(key, r.Label(key), protected, nil).from
				s.PV, s.Claim = pv, claim
				s.location, _ = locate(pv)
			case pv == nil && !i.IsPrimary && r.Namespace == "":
				addWithoutClaim(spec, otherStorage, obstacle.Refuse("this copy in %s has no PersistentVolume, and "+
					"volume protect didn't create it. To fail it over, create a static PersistentVolume and a PVC "+
					"for it", pool.cluster.Name))
			}
		}
	}
	return found
}

func mirroredImages(ctx context.Context, s *side) ([]rbd.MirroredImage, error) {
	info, err := s.poolInfo(ctx)
	if err != nil {
		return nil, err
	}
	if !info.IsMirrored() {
		return nil, nil
	}
	images, err := s.pool().MirroredImages(ctx)
	return images, s.cluster.unreadable("list the images", err)
}

// storedPV returns the PersistentVolume that protect has stored in an image of the side's pool, or nil. For a copy, it
// prefers what the volume agent has learned since.
func storedPV(ctx context.Context, s *side, i rbd.MirroredImage) (*corev1.PersistentVolume, error) {
	pool := s.pool()
	if !i.IsPrimary {
		learned, err := learnedRecords(ctx, s)
		if err != nil {
			return nil, err
		}
		if pv := learned.volume(i.Name, i.GlobalID).decodePV(pool.Spec(i)); pv != nil {
			// The agent keeps the record as the peer has written it.
			return pvc.Distrust(pv, math.MaxInt64)
		}
	}
	metadata, err := pool.Metadata(ctx, i, v1alpha1.VolumeMetadataKey)
	if rbd.HasNumber(err, rbd.NotFound) {
		hidden := rbd.MirroredImage{Name: rbd.HiddenName(i.Name)}
		metadata, err = pool.Metadata(ctx, hidden, v1alpha1.VolumeMetadataKey)
	}
	// rbd-mirror can have deleted the image since it was listed.
	if err != nil && !rbd.HasNumber(err, rbd.NotFound) {
		return nil, s.cluster.unreadable("read its metadata", err)
	}
	return decodePV(metadata[v1alpha1.VolumeMetadataKey], pool.Spec(i)), nil
}

// checkNames refuses each name that the user has given for which there is no volume that the command accepts.
func checkNames(r *runner, found []*volume, accepts func(*volume) bool) error {
	var errs []error
	for _, name := range r.Names {
		named := filter(found, func(v *volume) bool { return v.key.Name == name })
		switch {
		case slices.ContainsFunc(named, accepts):
		case len(named) > 0 && named[0].reason != nil:
			errs = append(errs, failureOf(named[0], named[0].reason))
		default:
			errs = append(errs, obstacle.Refuse(
				"there is no PVC or protected volume %s in namespace %s: check the name and -n", name, r.Namespace))
		}
	}
	return errors.Join(errs...)
}

// errNothingSelected says that a command has nothing to work on, and why it has passed over each volume.
func errNothingSelected(r *runner, found []*volume, what string) error {
	var errs []error
	for _, v := range found {
		errs = append(errs, failureOf(v, v.reason))
	}
	where := "namespace " + r.Namespace
	if r.Namespace == "" {
		where = "any namespace"
	}
	return errors.Join(append(errs, obstacle.Refuse("no %s is selected in %s: check -n and -l", what, where))...)
}

func isProtected(v *volume) bool { return v.protection == protected }

// findPairs returns the selected volumes that a command accepts, with objects for both clusters. It fails for a named
// volume that isn't accepted, or if Ceph can't say whether a volume is protected. class is as for completeObjects.
func findPairs(
	ctx context.Context, r *runner, a, b Cluster, class string, accepts func(*volume) bool,
) ([]*volume, error) {
	from, to := readInventories(ctx, r, a, b)
	if err := errors.Join(from.Err, to.Err); err != nil {
		return nil, err
	}
	found := find(ctx, r, from, to)
	accepted := filter(found, func(v *volume) bool { return v.protection != undecided && accepts(v) })
	for _, v := range accepted {
		v.accept()
	}
	if err := checkNames(r, found, accepts); err != nil {
		return nil, err
	}
	var errs []error
	for _, v := range found {
		switch {
		case v.protection == undecided:
			errs = append(errs, failureOf(v, v.reason))
		case accepts(v):
			errs = append(errs, failureOf(v, completeObjects(ctx, v.pair, class)))
		}
	}
	err := errors.Join(errs...)
	if len(accepted) == 0 && err == nil {
		return nil, errNothingSelected(r, found, "protected volume")
	}
	return accepted, err
}
