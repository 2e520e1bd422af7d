package pvc

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/util/retry"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
)

// localAnnotations are the prefixes of the annotations that describe the binding of a PVC in one cluster.
var localAnnotations = []string{
	"pv.kubernetes.io/", "volume.kubernetes.io/", "volume.beta.kubernetes.io/storage-provisioner",
	"rook-clusterset.io/",
}

func portableAnnotations(object client.Object) map[string]string {
	annotations := maps.Clone(object.GetAnnotations())
	maps.DeleteFunc(annotations, func(key, _ string) bool {
		return slices.ContainsFunc(localAnnotations, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
	})
	return annotations
}

// portableClaim returns what the author of a PVC has written. Helm recognizes its PVCs by their labels and annotations,
// and the API server refuses a manifest whose spec differs. Owners are left out, because their UIDs differ in another
// cluster, where the garbage collector would delete the PVC.
func portableClaim(claim *corev1.PersistentVolumeClaim) *corev1.PersistentVolumeClaim {
	claim = claim.DeepCopy()
	claim.Annotations = portableAnnotations(claim)
	if owner := metav1.GetControllerOf(claim); owner != nil && owner.Kind == "DataVolume" {
		// KubeVirt's importer then adopts the PVC, instead of refusing it.
		metav1.SetMetaDataAnnotation(&claim.ObjectMeta, "cdi.kubevirt.io/storage.populatedFor", owner.Name)
	}
	return &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: claim.Namespace, Name: claim.Name, Labels: claim.Labels, Annotations: claim.Annotations,
		},
		Spec: claim.Spec,
	}
}

// FormerClaim returns a PVC like the one that a PersistentVolume has or had. It has the name of the PersistentVolume
// and no namespace if nothing is known about that PVC.
func FormerClaim(pv *corev1.PersistentVolume) *corev1.PersistentVolumeClaim {
	record, _ := claimRecordOf(pv)
	claim := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: record.Namespace, Name: cmp.Or(record.Name, pv.Name),
			Labels: record.Labels, Annotations: record.Annotations,
		},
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

// PeerClaim returns the PVC of the source for a PersistentVolume in the other cluster.
func PeerClaim(source *Volume, pv *corev1.PersistentVolume) *corev1.PersistentVolumeClaim {
	claim := portableClaim(source.Claim)
	claim.Spec.VolumeName = pv.Name
	SetRequest(claim, source.Size().request)
	return claim
}

// CanBind returns whether a PVC that isn't bound to the volume asks for it, or still waits for any volume.
func (v *Volume) CanBind(claim *corev1.PersistentVolumeClaim) bool {
	if claim.Spec.VolumeName != "" {
		return claim.Spec.VolumeName == v.PV.Name && !v.isNameTaken()
	}
	return !slices.ContainsFunc(v.Cluster.Volumes, func(other corev1.PersistentVolume) bool {
		return refersTo(&other, claim) && isFor(&other, claim)
	})
}

// isNameTaken returns whether the PersistentVolume is missing, and another one has its name.
func (v *Volume) isNameTaken() bool {
	hasName := func(pv corev1.PersistentVolume) bool { return pv.Name == v.PV.Name }
	return !v.HasPV() && slices.ContainsFunc(v.Cluster.Volumes, hasName)
}

// refersTo returns whether a PersistentVolume is bound to, or reserved for, a PVC of this name.
func refersTo(pv *corev1.PersistentVolume, claim *corev1.PersistentVolumeClaim) bool {
	ref := pv.Spec.ClaimRef
	return ref != nil && ref.Namespace == claim.Namespace && ref.Name == claim.Name
}

// CheckLasting refuses a PVC that only exists for one task, or that a task is still filling. In the other cluster, that
// task would start again and overwrite the copy.
func CheckLasting(claim *corev1.PersistentVolumeClaim) error {
	owner := ptr.Deref(metav1.GetControllerOf(claim), metav1.OwnerReference{})
	// A StatefulSet makes a pod the owner before it scales down. The name of the pod then ends that of the PVC.
	isOfPod := owner.Kind == "Pod" && !strings.HasSuffix(claim.Name, "-"+owner.Name)
	// These are the PVCs of volume populators and of Velero.
	isHelper := slices.Contains([]string{"PersistentVolumeClaim", "DataUpload", "DataDownload"}, owner.Kind)
	phase := claim.Annotations["cdi.kubevirt.io/storage.pod.phase"]
	switch {
	case isOfPod:
		return obstacle.Refuse("it is an ephemeral volume of pod %s, and no other pod may use such a PVC. To protect the "+
			"data, give the pod a PVC of its own", owner.Name)
	case isHelper:
		return obstacle.Refuse("it is a temporary PVC of %s %s", owner.Kind, owner.Name)
	case phase != "" && phase != string(corev1.PodSucceeded):
		return obstacle.Refuse("KubeVirt is still importing its data: protect it when that has finished")
	}
	return nil
}

// CheckNotHook refuses a PVC that its deployment tool deletes and creates again, instead of adopting it.
func CheckNotHook(claim *corev1.PersistentVolumeClaim) error {
	for _, key := range []string{"helm.sh/hook", "argocd.argoproj.io/hook"} {
		if value := claim.Annotations[key]; value != "" && value != "Skip" {
			return obstacle.Refuse("its PVC has the annotation %s, so a deployment in the other cluster would replace the "+
				"PVC and get an empty volume. Make it an ordinary resource of the application", key)
		}
	}
	return nil
}

// CheckClaimName refuses a volume if its objects can't have their names.
func (v *Volume) CheckClaimName() error {
	stored := v.Cluster.Claims[client.ObjectKeyFromObject(v.Claim)]
	switch {
	case v.isNameTaken():
		return obstacle.Refuse("PersistentVolume %s in %s is for other data: rename or remove it there",
			v.PV.Name, v.Cluster.Name)
	case v.Claim.Namespace == "":
		return obstacle.Refuse("PersistentVolume %s in %s doesn't name a PVC: set its spec.claimRef", v.PV.Name, v.Cluster.Name)
	case v.PV.DeletionTimestamp != nil:
		return obstacle.Refuse("PersistentVolume %s in %s is being deleted, but its PVC still exists. Make sure that its "+
			"reclaim policy is Retain, delete the PVC, and run this command again", v.PV.Name, v.Cluster.Name)
	case stored != nil && stored.DeletionTimestamp != nil:
		return obstacle.Refuse("its PVC in %s is being deleted: run this command again when it is gone", v.Cluster.Name)
	case stored != nil && !v.HasClaim():
		return v.errOtherClaim()
	}
	return nil
}

func (v *Volume) errOtherClaim() error {
	stored := v.Cluster.Claims[client.ObjectKeyFromObject(v.Claim)]
	isProtected := func(pv corev1.PersistentVolume) bool {
		return stored != nil && pv.Name == stored.Spec.VolumeName && (&Volume{PV: &pv}).IsMarked()
	}
	if !v.HasPV() && slices.ContainsFunc(v.Cluster.Volumes, isProtected) {
		return obstacle.Refuse("the PVC of this name in %s still has the copy of an earlier volume, PersistentVolume %s. If "+
			"you no longer need that volume, run volume unprotect for this PVC, and then volume protect",
			v.Cluster.Name, stored.Spec.VolumeName)
	}
	text := fmt.Sprintf("the PVC of this name in %s is for other data, and not for PersistentVolume %s. ",
		v.Cluster.Name, v.PV.Name)
	if v.HasPV() {
		text += "If that PVC has replaced the mirrored volume, run volume unprotect for this name. "
	}
	return obstacle.Refuse("%sTo bind the mirrored volume, pause any tool that would create that PVC again, save what you need "+
		"from it, delete it, and run this command again", text)
}

// CheckSameClaim refuses a volume that is bound to a PVC of another name than in the other cluster. The application
// would get an empty volume. That PVC can be in a namespace that the command hasn't listed.
func (v *Volume) CheckSameClaim(source *Volume) error {
	ref := v.PV.Spec.ClaimRef
	isBound := v.PV.Status.Phase == corev1.VolumeBound || v.HasClaim() && refersTo(v.PV, v.Claim)
	if ref == nil || !isBound || !source.HasClaim() || refersTo(v.PV, source.Claim) {
		return nil
	}
	return obstacle.Refuse("its PVC in %[1]s is %[2]s/%[3]s, so the application wouldn't find the volume there. Make sure that "+
		"PersistentVolume %[4]s in %[1]s has the reclaim policy Retain, delete that PVC, and run this command again",
		v.Cluster.Name, ref.Namespace, ref.Name, v.PV.Name)
}

// CheckClaimable refuses a volume that a pod couldn't get through its PVC, even after writeObjects.
func (v *Volume) CheckClaimable(ctx context.Context) error {
	if err := v.CheckClaimName(); err != nil || v.HasClaim() {
		return err
	}
	// This finds a missing namespace, a quota and a policy.
	if err := v.Cluster.Client.Create(ctx, v.Claim.DeepCopy(), client.DryRunAll); err != nil {
		return obstacle.Refuse("%s would not accept the PVC: %w", v.Cluster.Name, err)
	}
	return nil
}

// readClaim returns the PVC of the volume's name as it is now. It isn't stored if there is none.
func (v *Volume) readClaim(ctx context.Context) (*corev1.PersistentVolumeClaim, error) {
	now := &corev1.PersistentVolumeClaim{}
	err := client.IgnoreNotFound(v.Cluster.Client.Get(ctx, client.ObjectKeyFromObject(v.Claim), now))
	return now, v.Cluster.unreadable("read its PVC", err)
}

// CheckStillClaimed reads the PVC again at the end of a failover, which can take long. A StatefulSet that finds no PVC
// silently starts on an empty volume.
func (v *Volume) CheckStillClaimed(ctx context.Context) error {
	now, err := v.readClaim(ctx)
	if err != nil {
		return err
	}
	if !IsStored(now) || now.UID != v.Claim.UID || now.DeletionTimestamp != nil {
		return obstacle.Refuse("its PVC in %s was deleted in the meantime. Run this command again before you start the "+
			"application", v.Cluster.Name)
	}
	if now.Spec.VolumeName != v.PV.Name {
		return v.errOtherClaim()
	}
	return nil
}

// CheckOneVolumePerClaim refuses a volume whose PVC is missing if another volume wants a PVC of the same name. That
// happens if a PVC was deleted, created again and protected again.
func (v *Volume) CheckOneVolumePerClaim(others []*Volume) error {
	for _, other := range others {
		isRival := other != v && client.ObjectKeyFromObject(other.Claim) == client.ObjectKeyFromObject(v.Claim)
		if isRival && (!v.HasClaim() || v.Claim.Spec.VolumeName == "") {
			return obstacle.Refuse("PersistentVolumes %s and %s in %s are both protected for this PVC, and %[1]s isn't bound. "+
				"Give it another name in spec.claimRef in both clusters, and then keep it or run volume unprotect",
				v.PV.Name, other.PV.Name, v.Cluster.Name)
		}
	}
	return nil
}

// WriteClaim creates the PVC if it is missing, and binds one that waits for a volume.
func (v *Volume) WriteClaim(ctx context.Context, write Writer) error {
	if !v.HasClaim() {
		SetRequest(v.Claim, v.Size().request)
		return write("create the PVC", func() error {
			if err := v.Cluster.Client.Create(ctx, v.Claim, client.FieldOwner(v1alpha1.Manager)); err != nil {
				return err
			}
			return v.releaseFields(ctx)
		})
	}
	if v.Claim.Spec.VolumeName == "" {
		// Kubernetes would find the volume too, but the provisioner could be faster. The API server refuses this write
		// if it was, because the field can only be set once.
		return v.patchClaim(ctx, write, "bind the PVC that waits", func() { v.Claim.Spec.VolumeName = v.PV.Name })
	}
	if v.Claim.Spec.VolumeName != v.PV.Name {
		// It has waited when the command began.
		return v.errOtherClaim()
	}
	if ownsFields(v.Claim) {
		return write("hand the PVC over to the application", func() error { return v.releaseFields(ctx) })
	}
	return nil
}

func (v *Volume) patchClaim(ctx context.Context, write Writer, what string, change func()) error {
	before := v.Claim.DeepCopy()
	change()
	return write(what, func() error {
		err := v.Cluster.Client.Patch(ctx, v.Claim, client.MergeFrom(before), client.FieldOwner(v1alpha1.Manager))
		if err != nil {
			return err
		}
		return v.releaseFields(ctx)
	})
}

// onlyVolumeName is the set of fields that these commands keep in the managedFields of a PVC. Without any entry, the
// API server would invent a manager for all fields.
const onlyVolumeName = `{"f:spec":{"f:volumeName":{}}}`

func isOwnEntry(entry metav1.ManagedFieldsEntry) bool {
	return entry.Manager == v1alpha1.Manager && entry.FieldsV1 != nil && entry.FieldsV1.String() != onlyVolumeName
}

func ownsFields(claim *corev1.PersistentVolumeClaim) bool {
	return slices.ContainsFunc(claim.ManagedFields, isOwnEntry)
}

// releaseFields gives up the fields that a write has taken. Otherwise, a server-side apply, as Helm 4 and Flux use it,
// would fail with a conflict as soon as the manifest changes a label or the size.
func (v *Volume) releaseFields(ctx context.Context) error {
	if !ownsFields(v.Claim) {
		return nil
	}
	// Kubernetes writes a new PVC several times while it binds it.
	backoff := retry.DefaultBackoff
	backoff.Steps, backoff.Factor = 10, 2
	return retry.RetryOnConflict(backoff, func() error {
		before, err := v.readClaim(ctx)
		if err != nil || !ownsFields(before) {
			return err
		}
		claim := before.DeepCopy()
		own := slices.IndexFunc(claim.ManagedFields, isOwnEntry)
		claim.ManagedFields[own].FieldsV1 = metav1.NewFieldsV1(onlyVolumeName)
		patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
		err = v.Cluster.Client.Patch(ctx, claim, patch)
		if err == nil {
			v.Claim.ManagedFields = claim.ManagedFields
		}
		return err
	})
}

// missingMetadata returns the labels and annotations of the sending cluster's PVC that the other one needs. An
// annotation that a deployment tool has written in the receiving cluster keeps its value.
func (v *Volume) missingMetadata(source *Volume) (missingLabels, missingAnnotations map[string]string) {
	if !source.HasClaim() || v.Claim == nil {
		return nil, nil
	}
	wanted := portableClaim(source.Claim)
	maps.DeleteFunc(wanted.Labels, func(key, value string) bool {
		own, exists := v.Claim.Labels[key]
		return exists && own == value
	})
	maps.DeleteFunc(wanted.Annotations, func(key, value string) bool {
		own, exists := v.Claim.Annotations[key]
		isOfTool := slices.ContainsFunc(v.Claim.ManagedFields, func(entry metav1.ManagedFieldsEntry) bool {
			return entry.Manager != v1alpha1.Manager && entry.FieldsV1 != nil &&
				strings.Contains(entry.FieldsV1.String(), `"f:`+key+`"`)
		})
		return exists && (own == value || isOfTool)
	})
	return wanted.Labels, wanted.Annotations
}

func (v *Volume) LacksMetadata(source *Volume) bool {
	missingLabels, missingAnnotations := v.missingMetadata(source)
	return len(missingLabels)+len(missingAnnotations) > 0
}

// differingField returns a field that can't be changed and that differs between two PVCs, or "".
func differingField(a, b corev1.PersistentVolumeClaimSpec) string {
	equal := equality.Semantic.DeepEqual
	switch {
	case !equal(a.StorageClassName, b.StorageClassName):
		return "storageClassName"
	case !equal(a.DataSourceRef, b.DataSourceRef):
		return "dataSourceRef"
	case !equal(a.AccessModes, b.AccessModes):
		return "accessModes"
	case !equal(a.Selector, b.Selector):
		return "selector"
	}
	return ""
}

// CopyMetadata adds what missingMetadata returns.
func (v *Volume) CopyMetadata(ctx context.Context, write Writer, source *Volume) error {
	if !v.LacksMetadata(source) || !v.HasClaim() {
		return nil
	}
	missingLabels, missingAnnotations := v.missingMetadata(source)
	return v.patchClaim(ctx, write, "copy the labels and annotations of the PVC", func() {
		v.Claim.Labels = labels.Merge(v.Claim.Labels, missingLabels)
		v.Claim.Annotations = labels.Merge(v.Claim.Annotations, missingAnnotations)
	})
}
