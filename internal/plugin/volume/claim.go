package volume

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

// formerClaim returns a PVC like the one that a PersistentVolume has or had. It has the name of the PersistentVolume
// and no namespace if nothing is known about that PVC.
func formerClaim(pv *corev1.PersistentVolume) *corev1.PersistentVolumeClaim {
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
	setRequest(claim, request)
	return claim
}

// peerClaim returns the PVC of the source for a PersistentVolume in the other cluster.
func peerClaim(source *replica, pv *corev1.PersistentVolume) *corev1.PersistentVolumeClaim {
	claim := portableClaim(source.claim)
	claim.Spec.VolumeName = pv.Name
	setRequest(claim, source.size().request)
	return claim
}

// canBind returns whether a PVC that isn't bound to the volume asks for it, or still waits for any volume.
func (c *replica) canBind(claim *corev1.PersistentVolumeClaim) bool {
	if claim.Spec.VolumeName != "" {
		return claim.Spec.VolumeName == c.pv.Name && !c.isNameTaken()
	}
	return !slices.ContainsFunc(c.cluster.volumes, func(other corev1.PersistentVolume) bool {
		return refersTo(&other, claim) && isFor(&other, claim)
	})
}

// isNameTaken returns whether the PersistentVolume is missing, and another one has its name.
func (c *replica) isNameTaken() bool {
	hasName := func(pv corev1.PersistentVolume) bool { return pv.Name == c.pv.Name }
	return !c.hasVolume() && slices.ContainsFunc(c.cluster.volumes, hasName)
}

// refersTo returns whether a PersistentVolume is bound to, or reserved for, a PVC of this name.
func refersTo(pv *corev1.PersistentVolume, claim *corev1.PersistentVolumeClaim) bool {
	ref := pv.Spec.ClaimRef
	return ref != nil && ref.Namespace == claim.Namespace && ref.Name == claim.Name
}

// checkLasting refuses a PVC that only exists for one task, or that a task is still filling. In the other cluster, that
// task would start again and overwrite the copy.
func checkLasting(claim *corev1.PersistentVolumeClaim) error {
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

// checkNotHook refuses a PVC that its deployment tool deletes and creates again, instead of adopting it.
func checkNotHook(claim *corev1.PersistentVolumeClaim) error {
	for _, key := range []string{"helm.sh/hook", "argocd.argoproj.io/hook"} {
		if value := claim.Annotations[key]; value != "" && value != "Skip" {
			return obstacle.Refuse("its PVC has the annotation %s, so a deployment in the other cluster would replace the "+
				"PVC and get an empty volume. Make it an ordinary resource of the application", key)
		}
	}
	return nil
}

// checkClaimName refuses a volume if its objects can't have their names.
func (c *replica) checkClaimName() error {
	stored := c.cluster.claims[client.ObjectKeyFromObject(c.claim)]
	switch {
	case c.isNameTaken():
		return obstacle.Refuse("PersistentVolume %s in %s is for other data: rename or remove it there",
			c.pv.Name, c.cluster.Name)
	case c.claim.Namespace == "":
		return obstacle.Refuse("PersistentVolume %s in %s doesn't name a PVC: set its spec.claimRef", c.pv.Name, c.cluster.Name)
	case c.pv.DeletionTimestamp != nil:
		return obstacle.Refuse("PersistentVolume %s in %s is being deleted, but its PVC still exists. Make sure that its "+
			"reclaim policy is Retain, delete the PVC, and run this command again", c.pv.Name, c.cluster.Name)
	case stored != nil && stored.DeletionTimestamp != nil:
		return obstacle.Refuse("its PVC in %s is being deleted: run this command again when it is gone", c.cluster.Name)
	case stored != nil && !c.hasClaim():
		return c.errOtherClaim()
	}
	return nil
}

func (c *replica) errOtherClaim() error {
	stored := c.cluster.claims[client.ObjectKeyFromObject(c.claim)]
	isProtected := func(pv corev1.PersistentVolume) bool {
		return stored != nil && pv.Name == stored.Spec.VolumeName && (&replica{pv: &pv}).isMarked()
	}
	if !c.hasVolume() && slices.ContainsFunc(c.cluster.volumes, isProtected) {
		return obstacle.Refuse("the PVC of this name in %s still has the copy of an earlier volume, PersistentVolume %s. If "+
			"you no longer need that volume, run volume unprotect for this PVC, and then volume protect",
			c.cluster.Name, stored.Spec.VolumeName)
	}
	text := fmt.Sprintf("the PVC of this name in %s is for other data, and not for PersistentVolume %s. ",
		c.cluster.Name, c.pv.Name)
	if c.hasVolume() {
		text += "If that PVC has replaced the mirrored volume, run volume unprotect for this name. "
	}
	return obstacle.Refuse("%sTo bind the mirrored volume, pause any tool that would create that PVC again, save what you need "+
		"from it, delete it, and run this command again", text)
}

// checkSameClaim refuses a volume that is bound to a PVC of another name than in the other cluster. The application
// would get an empty volume. That PVC can be in a namespace that the command hasn't listed.
func (c *replica) checkSameClaim(source *replica) error {
	ref := c.pv.Spec.ClaimRef
	isBound := c.pv.Status.Phase == corev1.VolumeBound || c.hasClaim() && refersTo(c.pv, c.claim)
	if ref == nil || !isBound || !source.hasClaim() || refersTo(c.pv, source.claim) {
		return nil
	}
	return obstacle.Refuse("its PVC in %[1]s is %[2]s/%[3]s, so the application wouldn't find the volume there. Make sure that "+
		"PersistentVolume %[4]s in %[1]s has the reclaim policy Retain, delete that PVC, and run this command again",
		c.cluster.Name, ref.Namespace, ref.Name, c.pv.Name)
}

// checkClaimable refuses a volume that a pod couldn't get through its PVC, even after writeObjects.
func (c *replica) checkClaimable(ctx context.Context) error {
	if err := c.checkClaimName(); err != nil || c.hasClaim() {
		return err
	}
	// This finds a missing namespace, a quota and a policy.
	if err := c.cluster.Client.Create(ctx, c.claim.DeepCopy(), client.DryRunAll); err != nil {
		return obstacle.Refuse("%s would not accept the PVC: %w", c.cluster.Name, err)
	}
	return nil
}

// readClaim returns the PVC of the volume's name as it is now. It isn't stored if there is none.
func (c *replica) readClaim(ctx context.Context) (*corev1.PersistentVolumeClaim, error) {
	now := &corev1.PersistentVolumeClaim{}
	err := client.IgnoreNotFound(c.cluster.Client.Get(ctx, client.ObjectKeyFromObject(c.claim), now))
	return now, c.cluster.unreadable("read its PVC", err)
}

// checkStillClaimed reads the PVC again at the end of a failover, which can take long. A StatefulSet that finds no PVC
// silently starts on an empty volume.
func (c *replica) checkStillClaimed(ctx context.Context) error {
	now, err := c.readClaim(ctx)
	if err != nil {
		return err
	}
	if !isStored(now) || now.UID != c.claim.UID || now.DeletionTimestamp != nil {
		return obstacle.Refuse("its PVC in %s was deleted in the meantime. Run this command again before you start the "+
			"application", c.cluster.Name)
	}
	if now.Spec.VolumeName != c.pv.Name {
		return c.errOtherClaim()
	}
	return nil
}

// checkOneVolumePerClaim refuses a volume whose PVC is missing if another volume wants a PVC of the same name. That
// happens if a PVC was deleted, created again and protected again.
func (c *replica) checkOneVolumePerClaim(others []*replica) error {
	for _, other := range others {
		isRival := other != c && client.ObjectKeyFromObject(other.claim) == client.ObjectKeyFromObject(c.claim)
		if isRival && (!c.hasClaim() || c.claim.Spec.VolumeName == "") {
			return obstacle.Refuse("PersistentVolumes %s and %s in %s are both protected for this PVC, and %[1]s isn't bound. "+
				"Give it another name in spec.claimRef in both clusters, and then keep it or run volume unprotect",
				c.pv.Name, other.pv.Name, c.cluster.Name)
		}
	}
	return nil
}

// writeClaim creates the PVC if it is missing, and binds one that waits for a volume.
func (r Run) writeClaim(ctx context.Context, c *replica) error {
	if !c.hasClaim() {
		setRequest(c.claim, c.size().request)
		return r.change(c, "create the PVC", func() error {
			if err := c.cluster.Client.Create(ctx, c.claim, client.FieldOwner(v1alpha1.Manager)); err != nil {
				return err
			}
			return c.releaseFields(ctx)
		})
	}
	if c.claim.Spec.VolumeName == "" {
		// Kubernetes would find the volume too, but the provisioner could be faster. The API server refuses this write
		// if it was, because the field can only be set once.
		return r.patchClaim(ctx, c, "bind the PVC that waits", func() { c.claim.Spec.VolumeName = c.pv.Name })
	}
	if c.claim.Spec.VolumeName != c.pv.Name {
		// It has waited when the command began.
		return c.errOtherClaim()
	}
	if ownsFields(c.claim) {
		return r.change(c, "hand the PVC over to the application", func() error { return c.releaseFields(ctx) })
	}
	return nil
}

func (r Run) patchClaim(ctx context.Context, c *replica, what string, change func()) error {
	before := c.claim.DeepCopy()
	change()
	return r.change(c, what, func() error {
		err := c.cluster.Client.Patch(ctx, c.claim, client.MergeFrom(before), client.FieldOwner(v1alpha1.Manager))
		if err != nil {
			return err
		}
		return c.releaseFields(ctx)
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
func (c *replica) releaseFields(ctx context.Context) error {
	if !ownsFields(c.claim) {
		return nil
	}
	// Kubernetes writes a new PVC several times while it binds it.
	backoff := retry.DefaultBackoff
	backoff.Steps, backoff.Factor = 10, 2
	return retry.RetryOnConflict(backoff, func() error {
		before, err := c.readClaim(ctx)
		if err != nil || !ownsFields(before) {
			return err
		}
		claim := before.DeepCopy()
		own := slices.IndexFunc(claim.ManagedFields, isOwnEntry)
		claim.ManagedFields[own].FieldsV1 = metav1.NewFieldsV1(onlyVolumeName)
		patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
		err = c.cluster.Client.Patch(ctx, claim, patch)
		if err == nil {
			c.claim.ManagedFields = claim.ManagedFields
		}
		return err
	})
}

// missingMetadata returns the labels and annotations of the sending cluster's PVC that the other one needs. An
// annotation that a deployment tool has written in the receiving cluster keeps its value.
func (p pair) missingMetadata() (missingLabels, missingAnnotations map[string]string) {
	if !p.from.hasClaim() || p.to.claim == nil {
		return nil, nil
	}
	wanted := portableClaim(p.from.claim)
	maps.DeleteFunc(wanted.Labels, func(key, value string) bool {
		own, exists := p.to.claim.Labels[key]
		return exists && own == value
	})
	maps.DeleteFunc(wanted.Annotations, func(key, value string) bool {
		own, exists := p.to.claim.Annotations[key]
		isOfTool := slices.ContainsFunc(p.to.claim.ManagedFields, func(entry metav1.ManagedFieldsEntry) bool {
			return entry.Manager != v1alpha1.Manager && entry.FieldsV1 != nil &&
				strings.Contains(entry.FieldsV1.String(), `"f:`+key+`"`)
		})
		return exists && (own == value || isOfTool)
	})
	return wanted.Labels, wanted.Annotations
}

func (p pair) lacksMetadata() bool {
	missingLabels, missingAnnotations := p.missingMetadata()
	return len(missingLabels)+len(missingAnnotations) > 0
}

// copyMetadata adds what missingMetadata returns, unless the application already runs in the receiving cluster.
func (r Run) copyMetadata(ctx context.Context, p pair) error {
	if !p.lacksMetadata() || !p.to.hasClaim() || p.to.image.IsPrimary() {
		return nil
	}
	missingLabels, missingAnnotations := p.missingMetadata()
	return r.patchClaim(ctx, p.to, "copy the labels and annotations of the PVC", func() {
		p.to.claim.Labels = labels.Merge(p.to.claim.Labels, missingLabels)
		p.to.claim.Annotations = labels.Merge(p.to.claim.Annotations, missingAnnotations)
	})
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
