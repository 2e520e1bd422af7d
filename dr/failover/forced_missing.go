package failover

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file accounts for each PVC of the lost cluster. It goes by the image of a PVC, because the name can have changed
// since the standby was created, and because somebody else can have set up the mirroring.

// readLostClaims returns the PVCs that the lost cluster is known to have had. It relies on what the survivor last
// learned, except for the PVCs and the images that the lost cluster's API server still shows.
func (f *forcedFailover) readLostClaims(ctx context.Context, survivor *volume.Inventory) []records.ImageClaim {
	if err := observe.CheckNamespaces(ctx, f.lost); err != nil {
		f.Warn("%v", err)
	}
	claims := observe.ClaimsOf(ctx, f.lost)
	recorded, images := map[types.NamespacedName]records.ImageClaim{}, sets.New[volume.Location]()
	for _, claim := range claims {
		images.Insert(claim.Image)
	}
	images.Delete(volume.Location{})
	unlisted := map[string]int{}
	for _, pool := range survivor.Pools() {
		if info, _ := observe.PoolInfo(ctx, pool); !info.IsMirrored() {
			continue
		}
		learned, err := observe.Omap(ctx, pool, records.PeerImages.Object)
		if err != nil {
			f.Warn("it is unknown whether %s had PVCs without a copy: %v", f.lost.Name, err)
		}
		maps.Copy(unlisted, records.UnlistedClaimsIn(learned))
		for _, claim := range describedClaims(learned, pool.PoolName) {
			key := client.ObjectKeyFromObject(claim)
			// Each pool has the same list, but only describes its own images.
			_, isListed := recorded[key]
			isNews := !isListed || claim.Image.PoolName == pool.PoolName
			if isNews && f.lost.Claims[key] == nil && !images.Has(claim.Image) {
				recorded[key] = claim
			}
		}
	}
	for _, namespace := range slices.Sorted(maps.Keys(unlisted)) {
		if isSelected := f.Namespace == "" || f.Namespace == namespace; isSelected && f.lost.Claims == nil {
			f.Warn("namespace %s in %s had %d further PVCs without a standby, which were too many to record by name",
				namespace, f.lost.Name, unlisted[namespace])
		}
	}
	return slices.AppendSeq(claims, maps.Values(recorded))
}

// describedClaims returns the PVCs that a pool lists as having no standby. Those that the lost cluster's volume agent
// has described with their images get that description, which has their spec.
func describedClaims(learned records.Omap, pool string) []records.ImageClaim {
	claims := records.MissingClaimsIn(learned)
	if len(claims) == 0 {
		return nil
	}
	described := map[types.NamespacedName]records.ImageClaim{}
	for name, record := range records.PeerImages.All(learned) {
		at := volume.Location{PoolName: pool, ImageName: name}
		if pv := record.DecodePV(at.Spec()); pv != nil && record.Released == nil {
			claim := pvc.FormerClaim(pv)
			described[client.ObjectKeyFromObject(claim)] = records.ImageClaim{PersistentVolumeClaim: claim, Image: at}
		}
	}
	for i, claim := range claims {
		full, isDescribed := described[client.ObjectKeyFromObject(claim)]
		if isDescribed && (claim.Image == full.Image || claim.Image == volume.Location{}) {
			claims[i] = full
		}
	}
	return claims
}

// sidesByImage returns the RBD volumes of a cluster by their POOL/NAME.
func sidesByImage(cluster *volume.Inventory) map[string]*volume.Side {
	sides := map[string]*volume.Side{}
	for i := range cluster.Volumes {
		s, err := cluster.SideOf(&cluster.Volumes[i])
		if earlier := sides[s.Spec()]; err == nil && (earlier == nil || !earlier.IsBound()) {
			sides[s.Spec()] = s
		}
	}
	return sides
}

// followRenames gives each standby the name that its PVC last had in the lost cluster, because that is the one which
// the application's manifests ask for. It only changes the inventory, and returns whether it has.
func followRenames(ctx context.Context, survivor *volume.Inventory, claims []records.ImageClaim) (hasRenamed bool) {
	sides := sidesByImage(survivor)
	for _, claim := range claims {
		s := sides[claim.Image.Spec()]
		if s == nil || !s.IsMarked() || client.ObjectKeyFromObject(s.Claim) == client.ObjectKeyFromObject(claim) {
			continue
		}
		// Pods can be using a primary image under its present name. If the image can't be read, nothing is promoted.
		if observe.ReadImage(ctx, s) == nil && !s.Image.IsPrimary() {
			s.Rename(claim.PersistentVolumeClaim)
			hasRenamed = true
		}
	}
	return hasRenamed
}

// accountFor tells the user about each selected PVC of the lost cluster that the failover doesn't bring back. It
// returns the PVCs whose data isn't in a volume of their name.
func (f *forcedFailover) accountFor(
	ctx context.Context, claims []records.ImageClaim, survivor *volume.Inventory, found []*volume.Volume,
) sets.Set[types.NamespacedName] {
	sides, selected, inUse := sidesByImage(survivor), map[string]*volume.Volume{}, sets.New[types.NamespacedName]()
	for _, v := range volume.Filter(found, volume.IsProtected) {
		selected[v.ImageSpec()] = v
		if !v.To.IsMarkedReleased() && !v.From.IsMarkedReleased() {
			inUse.Insert(v.Key)
		}
	}
	taken, withoutCopy := sets.New[types.NamespacedName](), map[string][]string{}
	var warnings []advice.Warning
	for _, claim := range claims {
		key, v := client.ObjectKeyFromObject(claim), selected[claim.Image.Spec()]
		// A record without an image can be older than the protection.
		mayBeProtected := claim.Image == volume.Location{} && f.lost.Claims[key] == nil && inUse.Has(key)
		if isFound := v != nil && v.Key == key; isFound || mayBeProtected || !claim.MayBeIn(f.Selection) {
			continue
		}
		taken.Insert(key)
		s := sides[claim.Image.Spec()]
		if s == nil && v != nil {
			s = v.From
		}
		if whereabouts := describeCopy(ctx, claim, s, survivor); whereabouts != "" {
			warnings = append(warnings, advice.Warning{Subject: f.Label(key), Text: whereabouts})
		} else {
			withoutCopy[key.Namespace] = append(withoutCopy[key.Namespace], key.Name)
		}
	}
	slices.SortFunc(warnings, func(a, b advice.Warning) int { return strings.Compare(a.Subject, b.Subject) })
	f.WarnOfAll(warnings)
	for _, namespace := range slices.Sorted(maps.Keys(withoutCopy)) {
		f.Warn("the failover can't recover these PVCs of namespace %s, which had no copy when %s last heard "+
			"from %s: %s", namespace, survivor.Name, f.lost.Name, volume.ListClaims(withoutCopy[namespace], f.Verbose))
	}
	return taken
}

// maxManagerBytes has room for a kind and the longest name of an object.
const maxManagerBytes = 300

// describeCopy says where the surviving cluster has the data of a PVC that the failover doesn't bring back. s is the
// volume with its image there, or nil. It returns "" if it is certain that there is no copy.
func describeCopy(ctx context.Context, claim records.ImageClaim, s *volume.Side, survivor *volume.Inventory) string {
	image := claim.Image.Spec()
	var found rbd.Image
	var err error
	if claim.Image != (volume.Location{}) {
		found, err = searchPools(ctx, survivor, claim.Image)
	}
	manager := reason.Foreign(reason.Shorten(claim.ManagedBy, maxManagerBytes))
	if s != nil {
		manager = cmp.Or(pvc.ManagerOf(s.CheckUnmanaged(ctx)), manager)
	}
	switch {
	case manager != "" && found.Exists():
		return fmt.Sprintf("%s has a copy of its image %s, but %s manages it. Promote it through that object, with "+
			"replicationState: primary in %[1]s", survivor.Name, image, manager)
	case manager != "" && claim.Image == volume.Location{}:
		return fmt.Sprintf("%s manages it, so this command doesn't know whether %s has a copy. Promote it through "+
			"that object, with replicationState: primary in %[2]s", manager, survivor.Name)
	case err != nil:
		return fmt.Sprintf("it is unknown whether %s has a copy of its image %s: %v", survivor.Name, image, err)
	case !found.Exists():
		return ""
	case found.Phase() == rbd.Journaled:
		return fmt.Sprintf("%s has its image %s, but that is mirrored with a journal, which this command doesn't "+
			"support. Promote it yourself with rbd", survivor.Name, image)
	case s == nil:
		return fmt.Sprintf("%s has a copy of its image %s, but no PersistentVolume for that. Create a static "+
			"PersistentVolume and the PVC for the image, and run the command again", survivor.Name, image)
	case client.ObjectKeyFromObject(s.Claim) == client.ObjectKeyFromObject(claim):
		return fmt.Sprintf("%s has a copy of it, but the command doesn't select that. Run it again with -n %s %s",
			survivor.Name, claim.Namespace, claim.Name)
	}
	return fmt.Sprintf("its data is in %s, but under the PVC %s. Fail that PVC over, and let the application use it, "+
		"or bind PersistentVolume %s to a new PVC (%s)", survivor.Name, client.ObjectKeyFromObject(s.Claim), s.PV.Name,
		advice.Docs+"use/disaster.md#if-a-pvc-was-renamed")
}

// searchPools returns the image if a pool of this name in the surviving cluster has data of it. It looks in each Ceph
// cluster that the inventory knows, because the pool doesn't need a StorageClass to receive copies.
func searchPools(ctx context.Context, survivor *volume.Inventory, image volume.Location) (rbd.Image, error) {
	for _, known := range survivor.Pools() {
		s := survivor.EmptySide()
		s.Location = image
		s.RookNamespace = known.RookNamespace
		info, err := observe.PoolInfo(ctx, s)
		if err != nil && !observe.IsForeign(ctx, s, err) {
			return rbd.Image{}, err
		}
		if !info.IsMirrored() {
			continue
		}
		ids, err := observe.Once(s, "images in "+s.PoolName,
			func() (map[string]string, error) { return s.Pool().ImageIDs(ctx) })
		if err != nil {
			return rbd.Image{}, survivor.Unreadable("list the images of pool "+s.PoolName, err)
		}
		if ids[s.ImageName] == "" {
			continue
		}
		err = observe.ReadImage(ctx, s)
		_, hasCopy := s.Image.NewestComplete()
		if err != nil || hasCopy || s.Image.IsWritable() || s.Image.Phase() == rbd.Journaled {
			return s.Image, err
		}
	}
	return rbd.Image{}, nil
}
