package pvc

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// DeleteClaim deletes the PVC of a copy, unless it is bound to another volume. It first sets the reclaim policy to
// Retain, because the driver would otherwise try to delete the image.
func (v *Volume) DeleteClaim(ctx context.Context, write Writer) error {
	if v.HasPV() && v.PV.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain {
		if err := v.WritePV(ctx, write, nil); err != nil {
			return err
		}
	}
	if !v.HasClaim() || v.Claim.Spec.VolumeName != v.PV.Name {
		return nil
	}
	return write(ctx, "delete the PVC", func() error { return v.delete(ctx, v.Claim) })
}

// DeletePV deletes the PersistentVolume if it exists. Call DeleteClaim first.
func (v *Volume) DeletePV(ctx context.Context, write Writer) error {
	if !v.HasPV() {
		return nil
	}
	return write(ctx, "delete the PersistentVolume", func() error { return v.delete(ctx, v.PV) })
}

// delete deletes exactly this object, and not a newer one with the same name.
func (v *Volume) delete(ctx context.Context, object client.Object) error {
	uid := object.GetUID()
	return client.IgnoreNotFound(v.Cluster.Client.Delete(ctx, object, client.Preconditions{UID: &uid}))
}

// CheckDeleted returns a pending error while the PersistentVolume still exists after DeletePV.
func (v *Volume) CheckDeleted(ctx context.Context) error {
	if !v.HasPV() {
		return nil
	}
	current := &corev1.PersistentVolume{}
	err := v.Cluster.Client.Get(ctx, client.ObjectKeyFromObject(v.PV), current)
	if err == nil {
		return obstacle.Pending("PersistentVolume %s in %s still has the finalizers %v",
			current.Name, v.Cluster.Name, current.Finalizers)
	}
	return v.Cluster.unreadable("read its PersistentVolume", client.IgnoreNotFound(err))
}

// Unmarked is the result of Unmark.
type Unmarked struct {
	// HasPV is false if the PersistentVolume doesn't exist, so that there was nothing to do.
	HasPV bool
	// KeepsRetain is true if the original reclaim policy was Delete, and wasn't restored because the PersistentVolume
	// isn't bound or is about to lose its PVC.
	KeepsRetain bool
}

// Unmark removes our annotations from the PersistentVolume, and restores its original reclaim policy if that is safe.
// It returns a pending error if somebody else changes the PersistentVolume at the same moment.
func (v *Volume) Unmark(ctx context.Context, write Writer) (Unmarked, error) {
	before := &corev1.PersistentVolume{}
	err := v.Cluster.Client.Get(ctx, client.ObjectKeyFromObject(v.PV), before)
	if apierrors.IsNotFound(err) || !v.HasPV() {
		return Unmarked{}, nil
	}
	if err != nil {
		return Unmarked{}, v.Cluster.unreadable("read its PersistentVolume", err)
	}
	claim, err := v.readClaim(ctx)
	if err != nil {
		return Unmarked{}, err
	}
	pv := before.DeepCopy()
	policy := originalPolicy(before)
	if staysBound(pv, claim) {
		pv.Spec.PersistentVolumeReclaimPolicy = policy
	}
	for _, key := range []string{
		v1alpha1.SnapshotIntervalAnnotation, v1alpha1.ClaimAnnotation, v1alpha1.ReclaimPolicyAnnotation,
		v1alpha1.ForcedFailoverAnnotation, v1alpha1.DiscardedImageAnnotation, v1alpha1.ReleasedAnnotation,
		v1alpha1.PlannedDemotionAnnotation,
		v1alpha1.SourceMetadataAnnotation, v1alpha1.UnusedAnnotation, v1alpha1.DeclaredAnnotation,
		v1alpha1.SetAsideAnnotation,
	} {
		delete(pv.Annotations, key)
	}
	result := Unmarked{HasPV: true, KeepsRetain: policy != pv.Spec.PersistentVolumeReclaimPolicy}
	what := fmt.Sprintf("update the PersistentVolume (reclaim policy %s)", pv.Spec.PersistentVolumeReclaimPolicy)
	err = write(ctx, what, func() error {
		patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
		return v.Cluster.Client.Patch(ctx, pv, patch, client.FieldOwner(v1alpha1.Manager))
	})
	if apierrors.IsConflict(err) {
		return result, obstacle.PendingError{Err: err}
	}
	return result, err
}

// staysBound returns whether a PersistentVolume and a PVC are bound to each other, and neither is being deleted. Only
// then is it safe to restore the reclaim policy Delete, which would otherwise destroy the data at once.
func staysBound(pv *corev1.PersistentVolume, claim *corev1.PersistentVolumeClaim) bool {
	ref := pv.Spec.ClaimRef
	areLinked := IsStored(claim) && claim.Spec.VolumeName == pv.Name && ref != nil && ref.UID == claim.UID
	areKept := claim.DeletionTimestamp == nil && pv.DeletionTimestamp == nil
	return areLinked && areKept && pv.Status.Phase == corev1.VolumeBound
}
