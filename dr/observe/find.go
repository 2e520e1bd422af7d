package observe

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
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Find returns the selected volumes, sorted by their names, and asks Ceph whether they are protected. Every command
// starts here, so that none of them overlooks a volume whose PVC or PersistentVolume was deleted.
func Find(ctx context.Context, selection pvc.Selection, from, to *volume.Inventory) []*volume.Volume {
	found := volume.Match(selection, from, to)
	_ = volume.ForEach(found, func(v *volume.Volume) error {
		if v.Protection == volume.Undecided {
			v.Protection, v.Reason = classify(ctx, v)
		}
		v.ExemptIfUnneeded()
		return nil
	})
	found = append(found, findWithoutPVs(ctx, selection, from, to)...)
	volume.MarkMissingCopies(found, from, to)
	volume.LabelNamesakes(found)
	slices.SortStableFunc(found, func(a, b *volume.Volume) int { return strings.Compare(a.Label, b.Label) })
	return found
}

// classify returns whether a volume is protected, and if not, why. The annotation that volume protect sets isn't enough
// to tell, because an admin may have set up or ended the mirroring by hand.
func classify(ctx context.Context, v *volume.Volume) (volume.Protection, error) {
	isMarked := v.From.IsMarked() || v.To.IsMarked()
	switch {
	case isMarked && v.Reason != nil:
		return volume.Unprotected, v.Reason
	case v.From.IsMarked() && v.To.IsMarked():
		return volume.Protected, nil
	}
	s := v.From
	if s.PV == nil {
		s = v.To
	}
	if !isMarked {
		if err := pvc.CheckFilled(s.Claim); err != nil {
			return volume.OtherStorage, err
		}
		return classifyUnmarked(ctx, s, v.Reason)
	}
	// The commands read the image again, and report it then if it is missing or can't be read.
	if i, _ := DescribeImage(ctx, s, s.PoolName, s.ImageName); i.Phase() == rbd.Unmirrored {
		if i.ID == s.DiscardedImageID() {
			return volume.Unprotected, s.HalfDeletedError()
		}
		return volume.Unprotected, s.NotMirroredError()
	}
	return volume.Protected, nil
}

// classifyUnmarked classifies a volume that volume protect hasn't marked. unsupported says why that command can't
// handle the volume, or is nil.
func classifyUnmarked(ctx context.Context, s *volume.Side, unsupported error) (volume.Protection, error) {
	switch pool, err := PoolInfo(ctx, s); {
	case IsForeign(ctx, s, err):
		return volume.OtherStorage, foreignError(ctx, s, err)
	case err != nil:
		return volume.Undecided, err
	case !pool.IsMirrored():
		return volume.OtherStorage, obstacle.Refuse("its pool %s in %s isn't mirrored", s.PoolName, s.Cluster.Name)
	case unsupported != nil:
		return volume.Unprotected, unsupported
	}
	switch i, err := DescribeImage(ctx, s, s.PoolName, s.ImageName); {
	case err != nil:
		return volume.Undecided, err
	case !i.Exists():
		return volume.Unprotected, s.NoImageError()
	case !i.IsMirrored():
		// IsNewClone needs the image.
		s.Image = i
		if i.Parent != nil {
			return volume.Unprotected, volume.RefuseClone(i.Parent)
		}
		return volume.Unprotected, s.NotMirroredError()
	}
	if err := s.CheckUnmanaged(ctx); obstacle.IsRefused(err) {
		return volume.Exempt, err
	}
	return volume.Protected, nil
}

// generatedClusterID matches an fsid, and the hash that Rook uses as the clusterID of a RADOS namespace.
var generatedClusterID = regexp.MustCompile(`^[0-9a-f-]{32,36}$`)

// IsForeign returns whether an error from the toolbox only means that the volume is in a Ceph cluster that has nothing
// to do with mirroring, such as an external one. Such a cluster has no toolbox, no mirror daemon and no protected
// volume.
func IsForeign(ctx context.Context, s *volume.Side, err error) bool {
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
func foreignError(ctx context.Context, s *volume.Side, err error) error {
	isNamespace, _ := Once(s, "is a namespace", func() (bool, error) {
		err := s.Cluster.Client.Get(ctx, client.ObjectKey{Name: s.RookNamespace}, &corev1.Namespace{})
		return !apierrors.IsNotFound(err), nil
	})
	if isNamespace && !generatedClusterID.MatchString(s.RookNamespace) {
		return obstacle.RefusedError{Err: err}
	}
	return obstacle.Refuse("its clusterID %s isn't a namespace of Rook in %s. These commands can't protect a volume "+
		"whose Ceph runs elsewhere, or that is in a RADOS namespace: see %s",
		s.RookNamespace, s.Cluster.Name, volume.UnsupportedPage)
}

// findWithoutPVs returns the selected volumes that have a protected image, but no PersistentVolume in any cluster that
// answers. That happens if it was deleted, or if protect was interrupted while it waited for the first copy.
func findWithoutPVs(ctx context.Context, selection pvc.Selection, from, to *volume.Inventory) []*volume.Volume {
	known := sets.New[string]()
	for _, cluster := range []*volume.Inventory{from, to} {
		for i := range cluster.Volumes {
			l, _ := volume.Locate(&cluster.Volumes[i])
			known.Insert(l.Spec())
		}
	}
	var found []*volume.Volume
	add := func(key types.NamespacedName, label string, state volume.Protection, reason error) *volume.Volume {
		v := &volume.Volume{Pair: volume.Pair{from.EmptySide(), to.EmptySide()}, Protection: state, Reason: reason}
		v.Identify(key, label)
		found = append(found, v)
		return v
	}
	addWithoutClaim := func(label string, state volume.Protection, reason error) {
		// If the user has named PVCs, CheckNames already reports those that weren't found.
		if len(selection.Names) == 0 {
			add(types.NamespacedName{Name: label}, label, state, reason)
		}
	}
	for _, pool := range append(to.Pools(), from.Pools()...) {
		images, err := mirroredImages(ctx, pool)
		if err != nil && !IsForeign(ctx, pool, err) {
			addWithoutClaim("pool "+pool.PoolName, volume.Undecided,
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
				addWithoutClaim(spec, volume.Undecided, err)
			case pv != nil && selection.SelectsVolume(&pvc.Volume{PV: pv, Claim: pvc.FormerClaim(pv)}):
				claim := pvc.FormerClaim(pv)
				key := client.ObjectKeyFromObject(claim)
				s := add(key, selection.Label(key), volume.Protected, nil).From
				s.PV, s.Claim = pv, claim
				s.Location, _ = volume.Locate(pv)
			case pv == nil && !i.IsPrimary && selection.Namespace == "":
				addWithoutClaim(spec, volume.OtherStorage,
					obstacle.Refuse("this copy in %s has no PersistentVolume, and "+
						"volume protect didn't create it. To fail it over, create a static PersistentVolume and a PVC "+
						"for it", pool.Cluster.Name))
			}
		}
	}
	return found
}

func mirroredImages(ctx context.Context, s *volume.Side) ([]rbd.MirroredImage, error) {
	info, err := PoolInfo(ctx, s)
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
func StoredPV(ctx context.Context, s *volume.Side, i rbd.MirroredImage) (*corev1.PersistentVolume, error) {
	pool := s.Pool()
	if !i.IsPrimary {
		learned, err := Omap(ctx, s, records.PeerImages.Object)
		if err != nil {
			return nil, err
		}
		if pv := records.ImageIn(learned, i.Name, i.GlobalID).DecodePV(pool.Spec(i)); pv != nil {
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
	return records.DecodePV(metadata[v1alpha1.VolumeMetadataKey], pool.Spec(i)), nil
}
