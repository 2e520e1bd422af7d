package peering

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

const (
	// defaultDeleteDelay is long enough to notice a mistake that was made before a holiday.
	defaultDeleteDelay = 7 * 24 * time.Hour
	deleteDelayChange  = "set " + rbd.DeleteDelayOption + ", so that a deleted copy stays in the trash for 7 days"
)

// LastCopiesError means that a change to a pool's peers would make Ceph delete copies that may be all that is left of
// their volumes.
type LastCopiesError struct {
	site, pool string
	// peer is the name of the other site, or empty if that site is lost.
	peer string
	// Names has NAMESPACE/PVC for each copy, or POOL/IMAGE if its PVC is unknown.
	Names []string
}

func (e LastCopiesError) Error() string {
	cause := "The next peer of the pool would make Ceph delete them"
	if e.peer != "" {
		cause = e.peer + " doesn't have their originals, so Ceph would delete them"
	}
	return fmt.Sprintf("pool %s in %s has copies that haven't been promoted: %s. %s. To keep them, run volume "+
		"failover --force for exactly these PVCs, with %[2]s as the second context. A copy without a PVC first needs "+
		"a static PersistentVolume. If you no longer need them, name them with --give-up",
		e.pool, e.site, reason.Foreign(strings.Join(e.Names, ", ")), cause)
}

func (s Site) rbdPool(name string) rbd.Pool { return rbd.Pool{Name: name, Call: s.RBD} }

func (s Site) mirroredImages(ctx context.Context, pool string) ([]rbd.MirroredImage, error) {
	images, err := s.rbdPool(pool).MirroredImages(ctx)
	if err != nil {
		return nil, fmt.Errorf("list the mirrored images of pool %s in %s: %w", pool, s.Name, err)
	}
	return images, nil
}

// CheckLastCopies returns a LastCopiesError if the pool has a non-primary image whose original is missing from the
// peer. rbd-mirror deletes such an image within a minute of reaching a peer (seen with Ceph 20.2.4).
//
// peer is nil if that cluster is lost, in which case every copy is at risk. givenUp names the copies whose loss the
// user has accepted, each as NAMESPACE/PVC or POOL/IMAGE.
func (s Site) CheckLastCopies(ctx context.Context, pool string, peer *Site, givenUp []string) error {
	images, err := s.mirroredImages(ctx, pool)
	if err != nil {
		return err
	}
	refusal := LastCopiesError{site: s.Name, pool: pool}
	copies := slices.DeleteFunc(images, func(i rbd.MirroredImage) bool { return i.IsPrimary })
	if peer != nil && len(copies) > 0 {
		originals, err := peer.mirroredImages(ctx, pool)
		if err != nil {
			return err
		}
		refusal.peer = peer.Name
		copies = slices.DeleteFunc(copies, func(i rbd.MirroredImage) bool {
			return slices.ContainsFunc(originals, func(o rbd.MirroredImage) bool { return o.GlobalID == i.GlobalID })
		})
	}
	if len(copies) == 0 {
		return nil
	}
	volumes := &corev1.PersistentVolumeList{}
	// If the user isn't allowed to list PVs, we can still find the PVC's name in the image's metadata.
	_ = s.Client.List(ctx, volumes)
	specs := map[string][]string{}
	for _, image := range copies {
		name := s.claimOf(ctx, volumes.Items, pool, image)
		specs[name] = append(specs[name], s.rbdPool(pool).Spec(image))
	}
	for name, images := range specs {
		for _, spec := range images {
			switch {
			case slices.Contains(givenUp, spec):
			case len(images) > 1:
				// The PVC was deleted and created again, so its name doesn't say which copy the user means.
				refusal.Names = append(refusal.Names, spec+" of "+name)
			case !slices.Contains(givenUp, name):
				refusal.Names = append(refusal.Names, name)
			}
		}
	}
	if len(refusal.Names) == 0 {
		return nil
	}
	slices.Sort(refusal.Names)
	return refusal
}

// claimOf returns NAMESPACE/PVC for an image, or POOL/IMAGE if its PVC is unknown.
func (s Site) claimOf(
	ctx context.Context, volumes []corev1.PersistentVolume, pool string, image rbd.MirroredImage,
) string {
	if name := claimFromPVs(volumes, pool, image); name != "" {
		return name
	}
	metadata, _ := s.rbdPool(pool).Metadata(ctx, image, v1alpha1.VolumeMetadataKey, claimNamespaceKey, claimNameKey)
	return claimFromMetadata(metadata, s.rbdPool(pool).Spec(image))
}

// claimFromPVs returns NAMESPACE/PVC for the claim that is bound to the image's PV, or "" if there is no such PV.
func claimFromPVs(volumes []corev1.PersistentVolume, pool string, image rbd.MirroredImage) string {
	for _, pv := range volumes {
		csi := pv.Spec.CSI
		ref := pv.Spec.ClaimRef
		if csi == nil || ref == nil || csi.VolumeAttributes["pool"] != pool {
			continue
		}
		if volume.ImageNameOf(&pv) == image.Name {
			return ref.Namespace + "/" + ref.Name
		}
	}
	return ""
}

// ceph-csi writes these keys into the metadata of an image.
const (
	claimNamespaceKey = "csi.storage.k8s.io/pvc/namespace"
	claimNameKey      = "csi.storage.k8s.io/pvc/name"
)

// claimIn returns NAMESPACE/PVC from the metadata that volume protect or ceph-csi has written, or else the fallback.
func claimFromMetadata(metadata map[string]string, fallback string) string {
	var pv corev1.PersistentVolume
	if json.Unmarshal([]byte(metadata[v1alpha1.VolumeMetadataKey]), &pv) == nil && pv.Spec.ClaimRef != nil {
		return pv.Spec.ClaimRef.Namespace + "/" + pv.Spec.ClaimRef.Name
	}
	if name := metadata[claimNameKey]; name != "" {
		return metadata[claimNamespaceKey] + "/" + name
	}
	return fallback
}

// planCopies protects the copies in one pool. It adds the delete delay and the options to the plans of the links,
// and returns a LastCopiesError if the changes would delete a copy that the user hasn't given up. It returns a
// PendingError while the toolbox or the pool in Ceph is missing.
func planCopies(ctx context.Context, links []*Link, choices Choices) error {
	// The two links of a pool are applied together, so a change to either one is checked in both clusters.
	connects := slices.ContainsFunc(links, func(l *Link) bool { return len(l.plan.changes) > 0 })
	for _, l := range links {
		failedSite := l.importer
		err := l.planDeleteDelay(ctx)
		if err == nil {
			failedSite = l.issued.Issuer
			err = l.planOptions(ctx, choices.Encryption)
		}
		if err == nil && connects {
			err = l.importer.CheckLastCopies(ctx, l.issued.Pool.Name, &l.issued.Issuer, choices.GivenUp)
		}
		if err == nil {
			err = l.checkKeyIsEnough(ctx)
		}
		switch {
		case isUnsuitableKey(err):
			return err
		case err != nil && !connects && choices.Encryption == EncryptByDefault:
			// Confirming that the tokens are current must work without access to the toolbox. The warning only quotes
			// the cause, so that it can be merged with the same warning for the other cluster.
			l.warn(failedSite.Name, "Ceph's options for mirroring couldn't be read: %v", errors.Unwrap(err))
		case errors.Is(err, toolbox.ErrMissing):
			return obstacle.Pending("%v", err)
		case rbd.HasNumber(err, rbd.NotFound):
			// In a new cluster, Rook can start rbd-mirror before it creates the pool.
			return obstacle.Pending("%v. Rook may not have created the pool yet. Look at the status of %s there",
				err, l.issued.Pool)
		case err != nil:
			return err
		}
	}
	return nil
}

// planDeleteDelay plans to set the pool's delete delay, unless an admin has already chosen one.
func (l *Link) planDeleteDelay(ctx context.Context) error {
	delay, err := l.importer.rbdPool(l.issued.Pool.Name).DeleteDelay(ctx, "")
	if err != nil {
		return fmt.Errorf("read %s in %s: %w", rbd.DeleteDelayOption, l.importer.Name, err)
	}
	l.plan.setDeleteDelay = !delay.IsSet
	return nil
}

// setDeleteDelays sets the planned delete delays. It has to run before any cluster gets a token, because rbd-mirror can
// start deleting copies as soon as it reaches a peer.
func setDeleteDelays(ctx context.Context, links []*Link) error {
	for _, l := range links {
		if !l.plan.setDeleteDelay {
			continue
		}
		if err := l.importer.rbdPool(l.issued.Pool.Name).SetDeleteDelay(ctx, defaultDeleteDelay); err != nil {
			return fmt.Errorf("%s: set %s: %w", l, rbd.DeleteDelayOption, err)
		}
	}
	return nil
}
