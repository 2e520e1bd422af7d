package pvc

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// A volume is released when its PVC is gone in the cluster where it is primary. Its standby is then retired: it loses
// its PVC, so that no application starts on the abandoned data, and keeps its PersistentVolume.

// noClaimUID is the UID in the claimRef of a retired PersistentVolume that wasn't bound. No PVC has it.
const noClaimUID types.UID = "00000000-0000-0000-0000-000000000000"

// Release says that the PVC of a volume is gone.
type Release struct {
	// Since is when the PVC was deleted. It is zero if that is unknown.
	Since time.Time `json:"since,omitzero"`
}

// Annotation returns the value of ReleasedAnnotation.
func (r Release) Annotation() string {
	if r.Since.IsZero() {
		return "unknown"
	}
	return r.Since.UTC().Format(time.RFC3339)
}

// String returns the time in a form that can follow "was deleted".
func (r Release) String() string {
	if r.Since.IsZero() {
		return "at an unknown time"
	}
	return "at " + r.Annotation()
}

// IsMarkedReleased returns whether the PersistentVolume has ReleasedAnnotation. A standby gets that mark while it still
// has its PVC, so the mark is independent of the Binding.
func (v *Volume) IsMarkedReleased() bool { return v.RecordedRelease() != nil }

// RecordedRelease returns what the PersistentVolume's ReleasedAnnotation says, or nil if there is none.
func (v *Volume) RecordedRelease() *Release {
	if v.PV == nil || v.PV.Annotations[v1alpha1.ReleasedAnnotation] == "" {
		return nil
	}
	since, _ := time.Parse(time.RFC3339, v.PV.Annotations[v1alpha1.ReleasedAnnotation])
	return &Release{Since: since}
}

// Release returns when the volume's PVC was deleted. It returns nil if the volume has a PVC, is reserved for one or is
// shadowed, or if the PVC's namespace hasn't been listed. Call it on the primary volume. recorded is the release that
// was stored elsewhere, such as on the standby, and can be nil.
func (v *Volume) Release(recorded *Release, now time.Time) *Release {
	switch v.Binding() {
	case NoVolume, Claimed, Shadowed, Reserved:
		return nil
	case Replaced, Released:
	}
	ref := v.PV.Spec.ClaimRef
	// The Inventory can't tell whether a PVC exists in a namespace that it hasn't listed.
	isUnlisted := v.Cluster.namespace != "" && ref != nil && ref.Namespace != v.Cluster.namespace
	if isUnlisted {
		return nil
	}
	var status corev1.PersistentVolumeStatus
	if v.HasPV() {
		status = v.PV.Status
	}
	switch {
	case status.Phase == corev1.VolumeReleased && status.LastPhaseTransitionTime != nil:
		return &Release{Since: status.LastPhaseTransitionTime.UTC()}
	case v.IsMarkedReleased():
		return v.RecordedRelease()
	case recorded != nil:
		return recorded
	case status.Phase == corev1.VolumeBound:
		// Kubernetes hasn't noticed the deletion yet.
		return &Release{Since: now.UTC().Truncate(time.Second)}
	}
	return &Release{}
}

// IsReleaseUnnoticed returns whether Kubernetes still shows a released volume as bound. The time that Release returns
// is then a guess, or was recorded for an earlier PVC.
func (v *Volume) IsReleaseUnnoticed() bool {
	return v.HasPV() && v.PV.Status.Phase == corev1.VolumeBound
}

// FreeName removes the volume's PVC from the Inventory, without writing to the cluster. The checks of other volumes
// then behave as if Retire had already deleted that PVC, and CheckAdopted ignores the volume. FreeName isn't safe for
// concurrent use.
func (v *Volume) FreeName() {
	if v.HasPV() {
		v.Cluster.retired = v.Cluster.retired.Union(sets.New(v.PV.Name))
	}
	if v.Binding() != Claimed {
		return
	}
	key := client.ObjectKeyFromObject(v.Claim)
	delete(v.Cluster.Claims, key)
	v.Cluster.freedNames = v.Cluster.freedNames.Union(sets.New(key))
}

// MarkReleased records the release on the PersistentVolume, and keeps new PVCs from binding to it.
func (v *Volume) MarkReleased(ctx context.Context, write Writer, release Release) error {
	return v.writeReleasedPV(ctx, write, map[string]string{v1alpha1.ReleasedAnnotation: release.Annotation()})
}

func (v *Volume) writeReleasedPV(ctx context.Context, write Writer, annotations map[string]string) error {
	if v.Binding() != Claimed {
		v.Claim = FormerClaim(v.PV)
	}
	return v.WritePV(ctx, write, annotations)
}

// Retire does what MarkReleased does, and deletes the PVC. The data is kept, because the reclaim policy is Retain. It
// also removes UnusedAnnotation, so that a new PVC with the same name doesn't count as shadowing the volume.
func (v *Volume) Retire(ctx context.Context, write Writer, release Release) error {
	isClaimed := v.Binding() == Claimed
	annotations := map[string]string{v1alpha1.ReleasedAnnotation: release.Annotation(), v1alpha1.UnusedAnnotation: ""}
	if err := v.writeReleasedPV(ctx, write, annotations); err != nil {
		return err
	}
	// An unbound PVC is left alone. It comes from the application's manifests, and can't bind to this volume any more.
	if !isClaimed || v.Claim.Spec.VolumeName == "" || v.Claim.DeletionTimestamp != nil {
		return nil
	}
	return write(ctx, "delete the standby PVC", func() error {
		// The admission policy of the volume agent only lets it delete a PVC with this annotation.
		before := detach(&v.Claim)
		metav1.SetMetaDataAnnotation(&v.Claim.ObjectMeta, v1alpha1.ReleasedAnnotation, release.Annotation())
		patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
		if err := v.Cluster.Client.Patch(ctx, v.Claim, patch, client.FieldOwner(v1alpha1.Manager)); err != nil {
			return client.IgnoreNotFound(err)
		}
		return v.delete(ctx, v.Claim)
	})
}

// CheckClaimGone returns a pending error while a PVC is bound to the volume.
func (v *Volume) CheckClaimGone(ctx context.Context) error {
	current, err := v.readClaim(ctx)
	if err == nil && IsStored(current) && current.Spec.VolumeName == v.PV.Name {
		return obstacle.Pending("its PVC in %s still exists. If a pod there refers to it, delete that pod",
			v.Cluster.Name)
	}
	return err
}

// CheckUnchanged reads the PersistentVolume and the PVC again, and returns a pending error if somebody has written,
// created or deleted one of them since the Inventory was read.
func (v *Volume) CheckUnchanged(ctx context.Context) error {
	pv := &corev1.PersistentVolume{}
	if err := client.IgnoreNotFound(v.Cluster.Client.Get(ctx, client.ObjectKeyFromObject(v.PV), pv)); err != nil {
		return v.Cluster.unreadable("read its PersistentVolume", err)
	}
	claim, err := v.readClaim(ctx)
	if err != nil {
		return err
	}
	isSameClaim := claim.ResourceVersion == v.Claim.ResourceVersion
	if !v.HasClaim() {
		// Another volume can have a PVC of this name.
		isSameClaim = claim.Spec.VolumeName != v.PV.Name
	}
	if pv.ResourceVersion != v.PV.ResourceVersion || !isSameClaim {
		return obstacle.Pending("its PersistentVolume or its PVC in %s has just been changed", v.Cluster.Name)
	}
	return nil
}
