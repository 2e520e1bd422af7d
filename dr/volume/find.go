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

// Find returns the selected volumes, sorted by their names, and asks Ceph whether they are protected. Every command
// starts here, so that none of them overlooks a volume whose PVC or PersistentVolume was deleted.
func Find(ctx context.Context, r *Runner, from, to *Inventory) []*Volume {
	found := Match(r.Selection, from, to)
	_ = ForEach(found, func(v *Volume) error {
		if v.Protection == Undecided {
			v.Protection, v.Reason = v.classify(ctx)
		}
		v.exemptIfUnneeded()
		return nil
	})
	found = append(found, findWithoutPVs(ctx, r, from, to)...)
	markMissingCopies(found, from, to)
	labelNamesakes(found)
	slices.SortStableFunc(found, func(a, b *Volume) int { return strings.Compare(a.Label, b.Label) })
	r.Volumes = found
	return found
}

// classify returns whether a volume is protected, and if not, why. The annotation that volume protect sets isn't enough
// to tell, because an admin may have set up or ended the mirroring by hand.
func (v *Volume) classify(ctx context.Context) (Protection, error) {
	isMarked := v.From.IsMarked() || v.To.IsMarked()
	switch {
	case isMarked && v.Reason != nil:
		return Unprotected, v.Reason
	case v.From.IsMarked() && v.To.IsMarked():
		return Protected, nil
	}
	s := v.From
	if s.PV == nil {
		s = v.To
	}
	if !isMarked {
		if err := pvc.CheckFilled(s.Claim); err != nil {
			return OtherStorage, err
		}
		return classifyUnmarked(ctx, s, v.Reason)
	}
	// The commands read the image again, and report it then if it is missing or can't be read.
	if i, _ := s.DescribeImage(ctx, s.PoolName, s.ImageName); i.Phase() == rbd.Unmirrored {
		if i.ID == s.DiscardedImageID() {
			return Unprotected, s.halfDeletedError()
		}
		return Unprotected, s.notMirroredError()
	}
	return Protected, nil
}

// classifyUnmarked classifies a volume that volume protect hasn't marked. unsupported says why that command can't
// handle the volume, or is nil.
func classifyUnmarked(ctx context.Context, s *Side, unsupported error) (Protection, error) {
	switch pool, err := s.PoolInfo(ctx); {
	case IsForeign(ctx, s, err):
		return OtherStorage, foreignError(ctx, s, err)
	case err != nil:
		return Undecided, err
	case !pool.IsMirrored():
		return OtherStorage, obstacle.Refuse("its pool %s in %s isn't mirrored", s.PoolName, s.Cluster.Name)
	case unsupported != nil:
		return Unprotected, unsupported
	}
	switch i, err := s.DescribeImage(ctx, s.PoolName, s.ImageName); {
	case err != nil:
		return Undecided, err
	case !i.Exists():
		return Unprotected, s.noImageError()
	case !i.IsMirrored():
		// IsNewClone needs the image.
		s.Image = i
		if i.Parent != nil {
			return Unprotected, RefuseClone(i.Parent)
		}
		return Unprotected, s.notMirroredError()
	}
	if err := s.CheckUnmanaged(ctx); obstacle.IsRefused(err) {
		return Exempt, err
	}
	return Protected, nil
}

// generatedClusterID matches an fsid, and the hash that Rook uses as the clusterID of a RADOS namespace.
var generatedClusterID = regexp.MustCompile(`^[0-9a-f-]{32,36}$`)

// IsForeign returns whether an error from the toolbox only means that the volume is in a Ceph cluster that has nothing
// to do with mirroring, such as an external one. Such a cluster has no toolbox, no mirror daemon and no protected
// volume.
func IsForeign(ctx context.Context, s *Side, err error) bool {
	// A user with few permissions may not even look for a toolbox in a namespace that doesn't exist.
	isNoNamespace := apierrors.IsForbidden(err) && generatedClusterID.MatchString(s.RookNamespace)
	if !errors.Is(err, toolbox.ErrMissing) && !isNoNamespace {
		return false
	}
	isForeign, _ := Once(s, "is foreign", func() (bool, error) {
		for _, other := range s.Cluster.MarkedSides() {
			if other.RookNamespace == s.RookNamespace {
				return false, nil
			}
		}
		hasDaemon, err := s.RbdMirror().Exists(ctx)
		lacksDaemon := err == nil && !hasDaemon
		return isNoNamespace || lacksDaemon, nil
	})
	return isForeign
}

// foreignError says why a volume for which IsForeign is true can't be protected. err is the error from the toolbox.
func foreignError(ctx context.Context, s *Side, err error) error {
	isNamespace, _ := Once(s, "is a namespace", func() (bool, error) {
		err := s.Cluster.Client.Get(ctx, client.ObjectKey{Name: s.RookNamespace}, &corev1.Namespace{})
		return !apierrors.IsNotFound(err), nil
	})
	if isNamespace && !generatedClusterID.MatchString(s.RookNamespace) {
		return obstacle.RefusedError{Err: err}
	}
	return obstacle.Refuse("its clusterID %s isn't a namespace of Rook in %s. These commands can't protect a volume "+
		"whose Ceph runs elsewhere, or that is in a RADOS namespace: see %s",
		s.RookNamespace, s.Cluster.Name, replicationPage)
}

// findWithoutPVs returns the selected volumes that have a protected image, but no PersistentVolume in any cluster that
// answers. That happens if it was deleted, or if protect was interrupted while it waited for the first copy.
func findWithoutPVs(ctx context.Context, r *Runner, from, to *Inventory) []*Volume {
	known := sets.New[string]()
	for _, cluster := range []*Inventory{from, to} {
		for i := range cluster.Volumes {
			l, _ := Locate(&cluster.Volumes[i])
			known.Insert(l.Spec())
		}
	}
	var found []*Volume
	add := func(key types.NamespacedName, label string, state Protection, reason error) *Volume {
		v := &Volume{Pair: Pair{from.EmptySide(), to.EmptySide()}, Protection: state, Reason: reason}
		v.Identify(key, label)
		found = append(found, v)
		return v
	}
	addWithoutClaim := func(label string, state Protection, reason error) {
		// If the user has named PVCs, CheckNames already reports those that weren't found.
		if len(r.Names) == 0 {
			add(types.NamespacedName{Name: label}, label, state, reason)
		}
	}
	for _, pool := range append(to.Pools(), from.Pools()...) {
		images, err := mirroredImages(ctx, pool)
		if err != nil && !IsForeign(ctx, pool, err) {
			addWithoutClaim("pool "+pool.PoolName, Undecided,
				fmt.Errorf("it couldn't be searched for volumes without a PersistentVolume: %w", err))
		}
		for _, i := range images {
			spec := pool.Pool().Spec(i)
			if known.Has(spec) {
				continue
			}
			known.Insert(spec)
			switch pv, err := StoredPV(ctx, pool, i); {
			case err != nil:
				addWithoutClaim(spec, Undecided, err)
			case pv != nil && r.SelectsVolume(&pvc.Volume{PV: pv, Claim: pvc.FormerClaim(pv)}):
				claim := pvc.FormerClaim(pv)
				key := client.ObjectKeyFromObject(claim)
				s := add(key, r.Label(key), Protected, nil).From
				s.PV, s.Claim = pv, claim
				s.Location, _ = Locate(pv)
			case pv == nil && !i.IsPrimary && r.Namespace == "":
				addWithoutClaim(spec, OtherStorage, obstacle.Refuse("this copy in %s has no PersistentVolume, and "+
					"volume protect didn't create it. To fail it over, create a static PersistentVolume and a PVC "+
					"for it", pool.Cluster.Name))
			}
		}
	}
	return found
}

func mirroredImages(ctx context.Context, s *Side) ([]rbd.MirroredImage, error) {
	info, err := s.PoolInfo(ctx)
	if err != nil {
		return nil, err
	}
	if !info.IsMirrored() {
		return nil, nil
	}
	images, err := s.Pool().MirroredImages(ctx)
	return images, s.Cluster.Unreadable("list the images", err)
}

// StoredPV returns the PersistentVolume that protect has stored in an image of the side's pool, or nil. For a copy, it
// prefers what the volume agent has learned since.
func StoredPV(ctx context.Context, s *Side, i rbd.MirroredImage) (*corev1.PersistentVolume, error) {
	pool := s.Pool()
	if !i.IsPrimary {
		learned, err := LearnedRecords(ctx, s)
		if err != nil {
			return nil, err
		}
		if pv := learned.Volume(i.Name, i.GlobalID).DecodePV(pool.Spec(i)); pv != nil {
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
		return nil, s.Cluster.Unreadable("read its metadata", err)
	}
	return DecodePV(metadata[v1alpha1.VolumeMetadataKey], pool.Spec(i)), nil
}

// NothingSelectedError returns the refusal of a command that has nothing to work on, with the reason why it left out
// each volume that was found. what names the kind of volume that the command needs, such as "protected volume".
func NothingSelectedError(r *Runner, found []*Volume, what string) error {
	var errs []error
	for _, v := range found {
		errs = append(errs, FailureOf(v, v.Reason))
	}
	where := "namespace " + r.Namespace
	if r.Namespace == "" {
		where = "any namespace"
	}
	return errors.Join(append(errs, obstacle.Refuse("no %s is selected in %s: check -n and -l", what, where))...)
}

// FindPairs returns the selected volumes that a command accepts, with objects for both clusters. It fails for a named
// volume that isn't accepted, or if Ceph can't say whether a volume is protected. class is as for PlanMissingObjects.
func FindPairs(
	ctx context.Context, r *Runner, a, b Cluster, class string, accepts func(*Volume) bool,
) ([]*Volume, error) {
	from, to := ReadInventories(ctx, r, a, b)
	if err := errors.Join(from.Err, to.Err); err != nil {
		return nil, err
	}
	found := Find(ctx, r, from, to)
	accepted := Filter(found, func(v *Volume) bool { return v.Protection != Undecided && accepts(v) })
	for _, v := range accepted {
		v.Accept()
	}
	if err := CheckNames(r, found, accepts); err != nil {
		return nil, err
	}
	var errs []error
	for _, v := range found {
		switch {
		case v.Protection == Undecided:
			errs = append(errs, FailureOf(v, v.Reason))
		case accepts(v):
			errs = append(errs, FailureOf(v, PlanMissingObjects(ctx, v.Pair, class)))
		}
	}
	err := errors.Join(errs...)
	if len(accepted) == 0 && err == nil {
		return nil, NothingSelectedError(r, found, "protected volume")
	}
	return accepted, err
}
