package pvc

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// isFromManifest returns whether Helm, Argo CD, Flux or kubectl apply has written a PersistentVolume.
func isFromManifest(pv *corev1.PersistentVolume) bool {
	return slices.ContainsFunc([]string{
		"meta.helm.sh/release-name", "argocd.argoproj.io/tracking-id", "kustomize.toolkit.fluxcd.io/name",
		corev1.LastAppliedConfigAnnotation,
	}, func(key string) bool { return pv.Annotations[key] != "" || pv.Labels[key] != "" })
}

// originalPolicy returns the reclaim policy that a volume would have if it weren't protected.
func originalPolicy(pv *corev1.PersistentVolume) corev1.PersistentVolumeReclaimPolicy {
	isDelete := pv.Spec.PersistentVolumeReclaimPolicy == corev1.PersistentVolumeReclaimDelete
	wasDelete := pv.Annotations[v1alpha1.ReclaimPolicyAnnotation] == string(corev1.PersistentVolumeReclaimDelete)
	if isDelete || wasDelete {
		return corev1.PersistentVolumeReclaimDelete
	}
	return corev1.PersistentVolumeReclaimRetain
}

// ReferenceTo returns a claimRef without a UID, which reserves a PersistentVolume for any PVC with this namespace and
// name.
func ReferenceTo(claim *corev1.PersistentVolumeClaim) *corev1.ObjectReference {
	return &corev1.ObjectReference{
		APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: claim.Namespace, Name: claim.Name,
	}
}

// WritePV creates or updates the PersistentVolume, reserves it for the volume's PVC unless it is retired, and sets the
// given annotations. An annotation with an empty value is removed.
//
// It also sets the reclaim policy to Retain, and records the original policy. With the policy Delete, deleting the PVC
// would delete the primary image, and Ceph would then delete the peer's copy too.
func (v *Volume) WritePV(ctx context.Context, write Writer, annotations map[string]string) error {
	before := detach(&v.PV)
	size := v.Size()
	if policy := originalPolicy(v.PV); policy != corev1.PersistentVolumeReclaimRetain {
		metav1.SetMetaDataAnnotation(&v.PV.ObjectMeta, v1alpha1.ReclaimPolicyAnnotation, string(policy))
	}
	v.PV.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
	v.PV.Spec.Capacity = corev1.ResourceList{corev1.ResourceStorage: size.capacity}
	v.followed.applyTo(v.PV)
	for key, value := range annotations {
		metav1.SetMetaDataAnnotation(&v.PV.ObjectMeta, key, value)
		if value == "" {
			delete(v.PV.Annotations, key)
		}
	}
	if v.IsDeclared() {
		metav1.SetMetaDataAnnotation(&v.PV.ObjectMeta, v1alpha1.DeclaredAnnotation, "true")
	}
	if v.Claim.Namespace != "" {
		// A controller's pending PVC has yet to get what the record says about its original.
		if v.PV.Annotations[v1alpha1.ClaimAnnotation] == "" || !v.hasUnfilledClaim() {
			metav1.SetMetaDataAnnotation(&v.PV.ObjectMeta, v1alpha1.ClaimAnnotation, Encode(recordOf(v.Claim, size)))
		}
		v.PV.Spec.ClaimRef = v.claimRef()
		if err := v.withholdFromNewClaim(ctx, before); err != nil {
			return err
		}
	}
	if !v.HasPV() {
		return write(ctx, "create the PersistentVolume (reclaim policy Retain)", func() error {
			return v.Cluster.Client.Create(ctx, v.PV, client.FieldOwner(v1alpha1.Manager))
		})
	}
	if equality.Semantic.DeepEqual(before, v.PV) {
		return nil
	}
	return write(ctx, "update the PersistentVolume (reclaim policy Retain)", func() error {
		return v.Cluster.Client.Patch(ctx, v.PV, client.MergeFrom(before), client.FieldOwner(v1alpha1.Manager))
	})
}

// claimRef returns the reference that the PersistentVolume should have to its PVC.
func (v *Volume) claimRef() *corev1.ObjectReference {
	ref := ReferenceTo(v.Claim)
	if refersTo(v.PV, v.Claim) {
		ref = v.PV.Spec.ClaimRef.DeepCopy()
	}
	switch {
	case v.Claim.Status.Phase == corev1.ClaimLost && v.Claim.DeletionTimestamp == nil:
		// Kubernetes only rebinds a PVC in the Lost phase if the PersistentVolume's claimRef has the PVC's UID.
		ref.UID = v.Claim.UID
	case v.IsMarkedReleased():
		// Without a UID, the next PVC of this name would get the data of its predecessor.
		if ref.UID == "" {
			ref.UID = noClaimUID
		}
	case v.mustBeWithheld():
		if ref.UID == "" || v.IsUnused() {
			ref.UID = withheldUID
		}
	case ref.UID != "" && ref.UID != v.Claim.UID:
		// The UID of a deleted PVC would keep the volume from binding to a new one.
		return ReferenceTo(v.Claim)
	}
	return ref
}

// Reserve sets the annotations on the PersistentVolume of a volume that has just become a standby. If its PVC has been
// deleted, for example along with the application, it also makes the PersistentVolume available to the next PVC with
// the same name. Otherwise that PVC would get a new, empty volume.
func (v *Volume) Reserve(ctx context.Context, write Writer, annotations map[string]string) error {
	if !v.HasPV() || v.Claim.Namespace == "" {
		return nil
	}
	current, err := v.readClaim(ctx)
	if err != nil {
		return err
	}
	if !IsStored(current) || current.UID != v.Claim.UID {
		v.Claim = portableClaim(v.Claim)
	}
	annotations = labels.Merge(annotations, map[string]string{v1alpha1.ReleasedAnnotation: ""})
	if err := v.WritePV(ctx, write, annotations); err != nil {
		return fmt.Errorf("keep the volume for the next PVC of its name: %w", err)
	}
	return nil
}

// CheckClaimWritable is like CheckPVWritable, for a PVC that exists.
func (v *Volume) CheckClaimWritable(ctx context.Context) error {
	claim := v.Claim.DeepCopy()
	if err := v.Cluster.Client.Patch(ctx, claim, client.MergeFrom(v.Claim), client.DryRunAll); err != nil {
		return obstacle.Refuse("%s would not accept a write to its PVC: %w", v.Cluster.Name, err)
	}
	return nil
}

// CheckPVWritable tries to write the PersistentVolume in a server-side dry run, and returns a refusal if the user's
// permissions or an admission policy would prevent that.
func (v *Volume) CheckPVWritable(ctx context.Context) (err error) {
	if pv := v.PV.DeepCopy(); v.HasPV() {
		metav1.SetMetaDataAnnotation(&pv.ObjectMeta, v1alpha1.UnusedAnnotation, "true")
		err = v.Cluster.Client.Patch(ctx, pv, client.MergeFrom(v.PV), client.DryRunAll)
	} else {
		err = v.Cluster.Client.Create(ctx, pv, client.DryRunAll)
	}
	if err != nil {
		return obstacle.Refuse("%s would not accept a write to its PersistentVolume: %w", v.Cluster.Name, err)
	}
	return nil
}
