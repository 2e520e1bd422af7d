package observe

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Find returns the selected volumes, sorted by their names, and asks Ceph whether they are protected. Every command
// starts here, so that none of them overlooks a volume whose PVC or PersistentVolume was deleted.
func Find(ctx context.Context, selection pvc.Selection, from, to *volume.Inventory) []*volume.Volume {
	found := volume.Match(selection, from, to)
	_ = volume.ForEach(found, func(v *volume.Volume) error {
		classify(ctx, v, liveCeph{})
		ruleOutThirdCluster(ctx, v)
		return nil
	})
	found = append(found, findWithoutPVs(ctx, selection, from, to)...)
	readNeeds(ctx, found, from, to)
	volume.LabelNamesakes(found)
	sortByLabel(found)
	return found
}

func sortByLabel(volumes []*volume.Volume) {
	slices.SortStableFunc(volumes, func(a, b *volume.Volume) int { return strings.Compare(a.Label, b.Label) })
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
		empty := volume.Pair{From: from.EmptySide(), To: to.EmptySide()}
		v := &volume.Volume{Pair: empty, Protection: state, Reason: reason}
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
