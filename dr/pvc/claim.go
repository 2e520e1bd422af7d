package pvc

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// localAnnotations are the prefixes of annotations that only make sense in one cluster, because they describe how a PVC
// was provisioned and bound there.
var localAnnotations = []string{
	"pv.kubernetes.io/", "volume.kubernetes.io/", "volume.beta.kubernetes.io/storage-provisioner",
	"rook-clusterset.io/",
}

// portableAnnotations returns the annotations of an object that can be copied to another cluster.
func portableAnnotations(object client.Object) map[string]string {
	annotations := maps.Clone(object.GetAnnotations())
	maps.DeleteFunc(annotations, func(key, _ string) bool {
		return hasAnyPrefix(key, localAnnotations) || isOwnershipMark(object, key)
	})
	return annotations
}

func hasAnyPrefix(text string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(text, prefix) })
}

// portableClaim returns the parts of a PVC that its author wrote: the name, labels, annotations and spec. They have to
// be preserved, because Helm recognizes its PVCs by their labels and annotations, and the API server rejects a manifest
// whose spec differs from the existing PVC.
//
// Owner references are left out, because the owners have different UIDs in another cluster, where the garbage collector
// would delete the PVC. The labels and annotations with which Flux and Argo CD track the PVC are left out too, as
// are those beyond maxMetadataBytes.
func portableClaim(claim *corev1.PersistentVolumeClaim) *corev1.PersistentVolumeClaim {
	kept := portableLabels(claim)
	claim = claim.DeepCopy()
	interval := claim.Annotations[v1alpha1.SnapshotIntervalAnnotation]
	claim.Annotations = portableAnnotations(claim)
	if interval != "" {
		claim.Annotations[v1alpha1.SnapshotIntervalAnnotation] = interval
	}
	if owner := metav1.GetControllerOf(claim); IsOfDataVolume(claim) {
		// This annotation makes KubeVirt's importer adopt the PVC instead of rejecting it.
		metav1.SetMetaDataAnnotation(&claim.ObjectMeta, "cdi.kubevirt.io/storage.populatedFor", owner.Name)
	}
	trimMetadata(kept, claim.Annotations)
	return &corev1.PersistentVolumeClaim{
		Namespace: claim.Namespace, Name: claim.Name, Labels: kept, Annotations: claim.Annotations,
		Spec: claim.Spec,
	}
}

// FormerClaim reconstructs the PVC that a PersistentVolume is or was bound to, from the PersistentVolume's spec and its
// ClaimAnnotation. If neither of them names a PVC, the result has the name of the PersistentVolume and no namespace.
func FormerClaim(pv *corev1.PersistentVolume) *corev1.PersistentVolumeClaim {
	record, _ := claimRecordOf(pv)
	claim := &corev1.PersistentVolumeClaim{
		Namespace: record.Namespace, Name: cmp.Or(record.Name, pv.Name),
		Labels: record.Labels, Annotations: record.Annotations,
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: pv.Spec.AccessModes, VolumeMode: pv.Spec.VolumeMode,
			StorageClassName:          new(pv.Spec.StorageClassName),
			VolumeAttributesClassName: pv.Spec.VolumeAttributesClassName,
		},
	}
	if ref := pv.Spec.ClaimRef; ref != nil {
		claim.Namespace, claim.Name = ref.Namespace, ref.Name
	}
	if record.Spec != nil {
		claim.Spec = *record.Spec
	}
	claim.Spec.VolumeName = pv.Name
	request, isRecorded := recordedRequest(pv)
	if !isRecorded {
		request = *pv.Spec.Capacity.Storage()
	}
	SetRequest(claim, request)
	return claim
}

// PeerClaim returns a copy of the source's PVC that binds to pv, a PersistentVolume in the other cluster.
func PeerClaim(source *Volume, pv *corev1.PersistentVolume) *corev1.PersistentVolumeClaim {
	claim := portableClaim(source.Claim)
	claim.Spec.VolumeName = pv.Name
	SetRequest(claim, source.Size().request)
	return claim
}

// CanBind returns whether an existing PVC could be bound to the volume. That is the case if the PVC asks for the
// volume's PersistentVolume by name, or if it doesn't name one, no PersistentVolume is reserved for it, and no
// operator is waiting to initialize it.
func (v *Volume) CanBind(claim *corev1.PersistentVolumeClaim) bool {
	if claim.Spec.VolumeName != "" {
		return claim.Spec.VolumeName == v.PV.Name && !v.isNameTaken()
	}
	if awaitsInitialization(claim) {
		return false
	}
	return !slices.ContainsFunc(v.Cluster.volumesFor(claim.Namespace), func(other *corev1.PersistentVolume) bool {
		return refersTo(other, claim) && belongTogether(other, claim)
	})
}

// isNameTaken returns whether the volume's PersistentVolume has yet to be created, but another one already has its
// name.
func (v *Volume) isNameTaken() bool {
	return !v.HasPV() && v.Cluster.volumeNamed(v.PV.Name) != nil
}

// refersTo returns whether a PersistentVolume is bound to, or reserved for, a PVC with this namespace and name.
func refersTo(pv *corev1.PersistentVolume, claim *corev1.PersistentVolumeClaim) bool {
	ref := pv.Spec.ClaimRef
	return ref != nil && ref.Namespace == claim.Namespace && ref.Name == claim.Name
}

// CheckNotHook returns a refusal for a PVC that is a hook of Helm or Argo CD. These tools delete and recreate a hook
// instead of adopting the existing object.
func CheckNotHook(claim *corev1.PersistentVolumeClaim) error {
	for _, key := range []string{"helm.sh/hook", "argocd.argoproj.io/hook"} {
		if value := claim.Annotations[key]; value != "" && value != "Skip" {
			return obstacle.Refuse("its PVC has the annotation %s, so a deployment in the other cluster would replace "+
				"the PVC and get an empty volume. Make it an ordinary resource of the application", key)
		}
	}
	return nil
}

// CheckClaimName returns a refusal if the PersistentVolume or the PVC can't be written under its name: the name belongs
// to other data or to a PVC that an operator would initialize, the object is being deleted, or the name of the PVC is
// unknown.
func (v *Volume) CheckClaimName() error {
	stored := v.claimWithSameName()
	switch {
	case v.isNameTaken():
		return obstacle.Refuse("PersistentVolume %s in %s is for other data: rename or remove it there",
			v.PV.Name, v.Cluster.Name)
	case v.Claim.Namespace == "":
		return obstacle.Refuse("PersistentVolume %s in %s doesn't name a PVC: set its spec.claimRef",
			v.PV.Name, v.Cluster.Name)
	case v.PV.DeletionTimestamp != nil:
		return obstacle.Refuse("PersistentVolume %s in %s is being deleted, but its PVC still exists. Make sure that "+
			"its reclaim policy is Retain, delete the PVC, and run this command again", v.PV.Name, v.Cluster.Name)
	case stored != nil && stored.DeletionTimestamp != nil:
		return obstacle.Refuse("its PVC in %s is being deleted. Stop any pod there that refers to it, and run this "+
			"command again when the PVC is gone", v.Cluster.Name)
	case stored != nil && !v.HasClaim():
		return v.errOtherClaim(stored)
	}
	return v.CheckNotInitialized()
}

// CheckSameClaim returns a refusal if the volume is bound to a PVC whose namespace or name differs from the source's
// PVC. The application wouldn't find its data, and would get an empty volume instead. The check looks at the
// PersistentVolume's claimRef, because the PVC can be in a namespace that the Inventory hasn't listed.
func (v *Volume) CheckSameClaim(source *Volume) error {
	ref := v.PV.Spec.ClaimRef
	refersToExistingClaim := v.HasClaim() && refersTo(v.PV, v.Claim)
	isBound := v.PV.Status.Phase == corev1.VolumeBound || refersToExistingClaim
	if ref == nil || !isBound || !source.HasClaim() || refersTo(v.PV, source.Claim) {
		return nil
	}
	return obstacle.Refuse("its PVC in %[1]s is %[2]s/%[3]s, so the application wouldn't find the volume there. Make "+
		"sure that PersistentVolume %[4]s in %[1]s has the reclaim policy Retain, delete that PVC, and run this "+
		"command again",
		v.Cluster.Name, ref.Namespace, ref.Name, v.PV.Name)
}

// CheckClaimable returns a refusal if a pod couldn't reach the volume through its PVC even after WritePV and
// WriteClaim. In addition to CheckClaimName, it tries to create a missing PVC in a server-side dry run.
func (v *Volume) CheckClaimable(ctx context.Context) error {
	if err := v.CheckClaimName(); err != nil {
		return err
	}
	if v.HasClaim() {
		return nil
	}
	// The dry run detects a missing namespace, an exhausted quota, and an admission policy that rejects the PVC.
	err := v.Cluster.Client.Create(ctx, v.Claim.DeepCopy(), client.DryRunAll)
	willBeFreed := apierrors.IsAlreadyExists(err) && v.Cluster.freedNames.Has(client.ObjectKeyFromObject(v.Claim))
	if err != nil && !willBeFreed {
		return obstacle.Refuse("%s would not accept the PVC: %w", v.Cluster.Name, err)
	}
	return nil
}

// readClaim reads the volume's PVC from the API server. If the PVC doesn't exist, it returns an empty object, for which
// IsStored is false.
func (v *Volume) readClaim(ctx context.Context) (*corev1.PersistentVolumeClaim, error) {
	current := &corev1.PersistentVolumeClaim{}
	err := client.IgnoreNotFound(v.Cluster.Client.Get(ctx, client.ObjectKeyFromObject(v.Claim), current))
	return current, v.Cluster.unreadable("read its PVC", err)
}

// CheckStillClaimed reads the PVC again, and returns a refusal if it has been deleted or bound to a different volume.
// Call it at the end of a failover, which can take a long time: a StatefulSet that doesn't find its PVC silently starts
// on an empty volume.
func (v *Volume) CheckStillClaimed(ctx context.Context) error {
	current, err := v.readClaim(ctx)
	if err != nil {
		return err
	}
	if !IsStored(current) || current.DeletionTimestamp != nil {
		return obstacle.Refuse("its PVC in %s was deleted in the meantime. Before you start the application, "+
			"run volume rebind for this PVC in %[1]s", v.Cluster.Name)
	}
	if current.Spec.VolumeName != v.PV.Name {
		return v.errOtherClaim(current)
	}
	return nil
}

// CheckOneVolumePerClaim returns a refusal if the volume's PVC is missing or unbound, and one of the other volumes
// wants a PVC with the same name. This happens after a PVC was deleted, recreated and protected again.
func (v *Volume) CheckOneVolumePerClaim(others []*Volume) error {
	for _, other := range others {
		isRival := other != v && client.ObjectKeyFromObject(other.Claim) == client.ObjectKeyFromObject(v.Claim)
		isUnbound := !v.HasClaim() || v.Claim.Spec.VolumeName == ""
		if isRival && isUnbound {
			return obstacle.Refuse("PersistentVolumes %s and %s in %s are both protected for this PVC, and %[1]s "+
				"isn't bound. If it should have the PVC, run volume rebind %[3]s -n %[4]s %[5]s%[1]s",
				v.PV.Name, other.PV.Name, v.Cluster.Name, v.Claim.Namespace, VolumePrefix)
		}
	}
	return nil
}

// WriteClaim creates the PVC if it is missing, and binds it if it is still waiting for a volume. It returns a refusal
// if the PVC is bound to a different volume.
func (v *Volume) WriteClaim(ctx context.Context, write Writer) error {
	if !v.HasClaim() {
		SetRequest(v.Claim, v.Size().request)
		// Kubernetes only binds the two if they have the same class.
		v.Claim.Spec.VolumeAttributesClassName = cmp.Or(v.PV.Spec.VolumeAttributesClassName,
			v.Claim.Spec.VolumeAttributesClassName)
		return write(ctx, "create the PVC", func() error {
			if err := v.Cluster.Client.Create(ctx, v.Claim, client.FieldOwner(v1alpha1.Manager)); err != nil {
				return cmp.Or(v.checkNotAwaited(ctx), err)
			}
			return v.releaseFields(ctx)
		})
	}
	if v.Claim.Spec.VolumeName == "" {
		return v.bindPending(ctx, write)
	}
	if v.Claim.Spec.VolumeName != v.PV.Name {
		// The PVC was still unbound when the command began, and has been bound to another volume since.
		return v.errOtherClaim(v.Claim)
	}
	if ownsFields(v.Claim) {
		return write(ctx, "hand the PVC over to the application", func() error { return v.releaseFields(ctx) })
	}
	return nil
}

// bindPending binds the volume's pending PVC. In the same write, it adds the labels and annotations that the PVC lacks
// of the one that the PersistentVolume has recorded, because those can tell a controller that the volume is filled.
//
// Kubernetes would bind a reserved volume by itself, but the provisioner could create a new one first. If that has
// already happened, the API server rejects this write, because volumeName can only be set once.
func (v *Volume) bindPending(ctx context.Context, write Writer) error {
	if err := cmp.Or(v.checkNotAwaited(ctx), v.checkNotImporting(ctx)); err != nil {
		return err
	}
	recorded := FormerClaim(v.PV)
	maps.DeleteFunc(recorded.Annotations, func(key, _ string) bool { return hasAnyPrefix(key, deploymentAnnotations) })
	err := v.patchClaim(ctx, write, "bind the pending PVC", func() {
		v.Claim.Labels = labels.Merge(recorded.Labels, v.Claim.Labels)
		v.Claim.Annotations = labels.Merge(recorded.Annotations, v.Claim.Annotations)
		v.Claim.Spec.VolumeName = v.PV.Name
	})
	if ref := v.PV.Spec.ClaimRef; err != nil || ref == nil || ref.UID != withheldUID {
		return err
	}
	return v.WritePV(ctx, write, nil)
}

// patchClaim calls change, which modifies v.Claim, and writes the difference. It then gives up the ownership of the
// changed fields.
func (v *Volume) patchClaim(ctx context.Context, write Writer, what string, change func()) error {
	before := detach(&v.Claim)
	change()
	return write(ctx, what, func() error {
		err := v.Cluster.Client.Patch(ctx, v.Claim, client.MergeFrom(before), client.FieldOwner(v1alpha1.Manager))
		if err != nil {
			return err
		}
		return v.releaseFields(ctx)
	})
}

// onlyVolumeName is what remains of our entry in the managedFields of a PVC after releaseFields. We can't drop the
// entry altogether, because the API server invents a manager for all fields of an object that doesn't have any entry.
const onlyVolumeName = `{"f:spec":{"f:volumeName":{}}}`

// hasFieldsToRelease returns whether an entry of managedFields is ours, and hasn't been reduced to onlyVolumeName yet.
func hasFieldsToRelease(entry metav1.ManagedFieldsEntry) bool {
	return entry.Manager == v1alpha1.Manager && entry.FieldsV1 != nil && entry.FieldsV1.String() != onlyVolumeName
}

// ownsFields returns whether releaseFields still has work to do for the PVC.
func ownsFields(claim *corev1.PersistentVolumeClaim) bool {
	return slices.ContainsFunc(claim.ManagedFields, hasFieldsToRelease)
}

// releaseFields gives up the ownership of the PVC's fields that our writes have taken. Otherwise a server-side apply,
// which Helm 4 and Flux use, would fail with a conflict as soon as the manifest changes a label or the size.
func (v *Volume) releaseFields(ctx context.Context) error {
	if !ownsFields(v.Claim) {
		return nil
	}
	// Conflicts are likely, because Kubernetes updates a new PVC several times while binding it.
	backoff := retry.DefaultBackoff
	backoff.Steps = 10
	backoff.Factor = 2
	return retry.RetryOnConflict(backoff, func() error {
		before, err := v.readClaim(ctx)
		if err != nil {
			return err
		}
		if !ownsFields(before) {
			return nil
		}
		claim := before.DeepCopy()
		own := slices.IndexFunc(claim.ManagedFields, hasFieldsToRelease)
		claim.ManagedFields[own].FieldsV1 = metav1.NewFieldsV1(onlyVolumeName)
		patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
		err = v.Cluster.Client.Patch(ctx, claim, patch)
		if err == nil {
			detach(&v.Claim)
			v.Claim.ManagedFields = claim.ManagedFields
		}
		return err
	})
}
