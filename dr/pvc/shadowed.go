package pvc

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// A volume is shadowed if another PVC has taken its name before the application got to use it. That happens when a
// deployment tool deletes a standby PVC and creates it again, or creates the PVC before the copy has arrived. There is
// no error in that case, but the application starts on an empty volume.

const shadowedPage = advice.Docs + "set-up/gitops.md#if-a-new-pvc-shadows-a-copy"

// IsUnused returns whether the PersistentVolume has UnusedAnnotation, which means that no pod has been seen using the
// volume in this cluster since it became a standby.
func (v *Volume) IsUnused() bool {
	return v.PV != nil && v.PV.Annotations[v1alpha1.UnusedAnnotation] != ""
}

// AwaitsApplication returns whether a protected volume is kept for an application that has yet to use it in this
// cluster. It is false for a volume that a pod has used here, and for one whose standby has been retired.
func (v *Volume) AwaitsApplication() bool {
	if !v.HasPV() || !v.IsMarked() {
		return false
	}
	return v.IsUnused() || v.isReserved()
}

// Shadows returns the other volume whose PVC name this volume's PVC has taken, or nil if it doesn't shadow one.
func (v *Volume) Shadows() *Volume {
	if !v.HasClaim() {
		return nil
	}
	for _, pv := range v.Cluster.volumesFor(v.Claim.Namespace) {
		if refersTo(pv, v.Claim) {
			if other := v.Cluster.VolumeOf(pv); other.Binding() == Shadowed {
				return &other
			}
		}
	}
	return nil
}

// IsDisplaced returns whether a PVC for other data keeps the volume from getting its PVC. Unlike Shadowed, it also
// applies to a volume whose PersistentVolume is only planned. It is false if the name will become free without Rebind,
// because that PVC is being deleted or is the standby of an earlier volume.
func (v *Volume) IsDisplaced() bool {
	other := v.claimWithSameName()
	if other == nil || v.HasClaim() || v.isNameTaken() {
		return false
	}
	return other.DeletionTimestamp == nil && !v.isBlockedByStandby(other)
}

// isBlockedByStandby returns whether the volume has no PersistentVolume yet, and the given PVC is bound to the unused
// or retired standby of an earlier volume.
func (v *Volume) isBlockedByStandby(claim *corev1.PersistentVolumeClaim) bool {
	earlier := Volume{PV: v.Cluster.volumeNamed(claim.Spec.VolumeName)}
	if v.HasPV() || earlier.PV == nil {
		return false
	}
	return earlier.IsUnused() || earlier.IsMarkedReleased()
}

// CheckNotShadowed returns a refusal for a shadowed volume. The message is worded so that it can be shown both for the
// shadowed volume and for the volume that shadows it.
func (v *Volume) CheckNotShadowed() error {
	if v.Binding() != Shadowed {
		return nil
	}
	return v.errOtherClaim(v.claimWithSameName())
}

// errOtherClaim returns the refusal for a PVC that has the name of the volume's PVC, but belongs to another volume.
func (v *Volume) errOtherClaim(other *corev1.PersistentVolumeClaim) error {
	effect := "That binds it to the mirrored volume, and retains the other one"
	if owner := operatorOf(other); owner != "" {
		effect += ". You may then have to delete " + owner + " and create it again"
	} else if other.Annotations[v1alpha1.ReplacesAnnotation] == "" && !isGenerated(other) {
		effect += ". A failover does the same by itself if nothing has used the other volume"
	}
	otherVolume := "a new, empty volume"
	if other.Spec.VolumeName != "" {
		otherVolume = "PersistentVolume " + other.Spec.VolumeName
	}
	hadGivenUpName := v.IsMarkedReleased() && !v.IsUnused()
	switch {
	case awaitsInitialization(other) && other.Annotations[v1alpha1.ReplacesAnnotation] != v.PV.Name:
		return v.errAwaitsInitialization(other)
	case v.isBlockedByStandby(other) || hadGivenUpName:
		return obstacle.Refuse("the PVC of this name in %s still has the copy of an earlier volume, %s. Run volume "+
			"protect with the name of this PVC, which frees the name if that volume is released",
			v.Cluster.Name, otherVolume)
	case !v.HasPV():
		return obstacle.Refuse("the PVC of this name in %s is for other data, in %s. Run volume protect, and then "+
			"follow its advice", v.Cluster.Name, otherVolume)
	case other.Annotations[v1alpha1.ReplacesAnnotation] == v.PV.Name:
		return obstacle.Refuse("the PVC of this name in %s has replaced its copy on purpose, so it can't fail over. "+
			"Run volume unprotect for it", v.Cluster.Name)
	case v.IsUnused():
		return obstacle.Refuse("a new PVC in %[1]s shadows the mirrored volume, PersistentVolume %[2]s, so the "+
			"application gets %[3]s there instead of its data. To get the data back, run volume rebind for this PVC "+
			"in %[1]s. %[4]s. If you have replaced the volume on purpose, annotate the new PVC with %[5]s=%[2]s",
			v.Cluster.Name, v.PV.Name, otherVolume, effect, v1alpha1.ReplacesAnnotation)
	}
	// Either volume can be the one with the data, and each can shadow the other's copy, so both get the same advice.
	return obstacle.Refuse("the PVC in %s has a volume of its own, %s, which shadows the mirrored volume, "+
		"PersistentVolume %s. Run volume rebind for this PVC in the cluster where the application hasn't been "+
		"running or, if it has run in both, in the one whose own volume you don't need. %s (%s)", v.Cluster.Name,
		otherVolume, v.PV.Name, effect, shadowedPage)
}

// Rival returns the PVC that has taken the name of the volume's PVC but doesn't belong to the volume, or nil if there
// is none.
func (v *Volume) Rival() *corev1.PersistentVolumeClaim {
	if v.Binding() == Claimed {
		return nil
	}
	return v.claimWithSameName()
}

// RivalOperator returns the operator's object that owns the Rival, such as "Cluster db", or "" if there is none.
func (v *Volume) RivalOperator() string {
	if rival := v.Rival(); rival != nil {
		return operatorOf(rival)
	}
	return ""
}

// CheckRivalReplaceable returns a refusal if the Rival is pending, and its controller may be waiting to fill it.
func (v *Volume) CheckRivalReplaceable() error {
	if rival := v.Rival(); rival != nil && awaitsInitialization(rival) {
		return v.errAwaitsInitialization(rival)
	}
	return nil
}

// RefreshRival reads a pending Rival again, and returns whether it has got a volume since. It updates the Inventory,
// so it isn't safe for concurrent use.
func (v *Volume) RefreshRival(ctx context.Context) (hasGotVolume bool, _ error) {
	rival := v.Rival()
	if rival == nil || rival.Spec.VolumeName != "" {
		return false, nil
	}
	current, err := v.readClaim(ctx)
	if err != nil || current.Spec.VolumeName == "" {
		return false, err
	}
	*rival = *current
	return true, nil
}

// BindPendingRival binds a pending Rival to the volume, which makes it the volume's own PVC. Call it before the volume
// is reserved, so that Kubernetes doesn't bind the two while the PVC lacks the annotations of its original.
func (v *Volume) BindPendingRival(ctx context.Context, write Writer) error {
	rival := v.Rival()
	if rival == nil || rival.Spec.VolumeName != "" || rival.DeletionTimestamp != nil {
		return nil
	}
	v.Claim = rival
	return v.bindPending(ctx, write)
}

// Rebind is like TakeName, but returns a pending error until Kubernetes has bound the PVC.
func (v *Volume) Rebind(ctx context.Context, write Writer) error {
	if err := v.TakeName(ctx, write, nil); err != nil {
		return err
	}
	if v.Claim.Status.Phase != corev1.ClaimBound {
		return v.errNotBoundYet()
	}
	return nil
}

func (v *Volume) errNotBoundYet() error {
	return obstacle.Pending("its PVC in %s isn't bound to PersistentVolume %s yet", v.Cluster.Name, v.PV.Name)
}

// TakeName takes one step towards giving the volume its PVC, and returns a pending error until a PVC names the volume,
// so call it repeatedly, after WritePV. If a deployment tool recreates the PVC before TakeName does, that PVC binds to
// the volume too. A controller's new PVC has to wait until it has the annotations of the original.
//
// The only PVC that TakeName deletes is the Rival, whose volume it retains and gives the annotations. It returns a
// refusal if the PVC is recreated and binds to yet another volume, or if an operator would initialize it.
func (v *Volume) TakeName(ctx context.Context, write Writer, annotations map[string]string) error {
	current, err := v.readClaim(ctx)
	if err != nil {
		return err
	}
	rival := v.claimWithSameName()
	switch {
	case current.DeletionTimestamp != nil:
		return obstacle.Pending("the other PVC in %s is being deleted. Delete any pod that uses it: the pod that "+
			"replaces it will get the mirrored volume", v.Cluster.Name)
	case current.Spec.VolumeName == v.PV.Name && current.Status.Phase == corev1.ClaimBound:
		v.Claim = current
		return nil
	case current.Spec.VolumeName == "" || current.Spec.VolumeName == v.PV.Name:
		return v.claimName(ctx, write, current)
	case rival != nil && rival.UID == current.UID && rival.Spec.VolumeName != "":
		if err := v.deleteRetaining(ctx, write, current, annotations); err != nil {
			return err
		}
		return v.errNotBoundYet()
	}
	return obstacle.Refuse("the PVC in %[1]s was created again, and didn't bind to PersistentVolume %[2]s, so the "+
		"application wouldn't get its data. Check that the PVC's manifest has the size and the StorageClass of that "+
		"volume, and run this command again", v.Cluster.Name, v.PV.Name)
}

// claimName creates the volume's PVC, or binds current to the volume if that exists.
func (v *Volume) claimName(ctx context.Context, write Writer, current *corev1.PersistentVolumeClaim) error {
	v.Claim = FormerClaim(v.PV)
	if IsStored(current) {
		v.Claim = current
	}
	err := v.WriteClaim(ctx, write)
	if err == nil && v.CheckBindable() != nil {
		err = v.WritePV(ctx, write, nil)
	}
	if apierrors.IsAlreadyExists(err) {
		return v.errNotBoundYet()
	}
	return err
}

// SetAside deletes the volume's PVC, so that another volume can have the name. The PersistentVolume first gets the
// reclaim policy Retain and SetAsideAnnotation.
func (v *Volume) SetAside(ctx context.Context, write Writer) error {
	return v.deleteRetaining(ctx, write, v.Claim, map[string]string{v1alpha1.SetAsideAnnotation: "true"})
}

// IsSetAside returns whether the volume has lost its PVC through SetAside, and hasn't got one since.
func (v *Volume) IsSetAside() bool {
	return v.PV != nil && v.PV.Annotations[v1alpha1.SetAsideAnnotation] != "" && v.Binding() != Claimed
}

// deleteRetaining deletes a PVC. It first gives the PersistentVolume of that PVC the annotations and the reclaim policy
// Retain, so that its data is kept.
func (v *Volume) deleteRetaining(
	ctx context.Context, write Writer, other *corev1.PersistentVolumeClaim, annotations map[string]string,
) error {
	pv := &corev1.PersistentVolume{}
	err := v.Cluster.Client.Get(ctx, client.ObjectKey{Name: other.Spec.VolumeName}, pv)
	if client.IgnoreNotFound(err) != nil {
		return v.Cluster.unreadable("read PersistentVolume "+other.Spec.VolumeName, err)
	}
	before := pv.DeepCopy()
	pv.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
	for key, value := range annotations {
		metav1.SetMetaDataAnnotation(&pv.ObjectMeta, key, value)
	}
	// Otherwise, a protected volume would count as shadowed by the PVC that replaces its own.
	delete(pv.Annotations, v1alpha1.UnusedAnnotation)
	if ref := pv.Spec.ClaimRef; refersTo(pv, other) && ref.UID == "" {
		// The next PVC of this name must not bind to it again.
		ref.UID = noClaimUID
	}
	if err == nil && !equality.Semantic.DeepEqual(before, pv) {
		err := write(ctx, "retain PersistentVolume "+pv.Name, func() error {
			return v.Cluster.Client.Patch(ctx, pv, client.MergeFrom(before), client.FieldOwner(v1alpha1.Manager))
		})
		if err != nil {
			return err
		}
	}
	return write(ctx, "delete the other PVC", func() error { return v.delete(ctx, other) })
}
