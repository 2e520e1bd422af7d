package pvc

import (
	"errors"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// This file decides which PVCs should have a copy.

// AsksForProtection returns whether the PVC or its namespace has ProtectLabel set to true, and the PVC passes
// CheckNeedsCopy.
func AsksForProtection(claim *corev1.PersistentVolumeClaim, namespace *corev1.Namespace) bool {
	isLabeled := claim.Labels[v1alpha1.ProtectLabel] == "true" || namespace.Labels[v1alpha1.ProtectLabel] == "true"
	return isLabeled && CheckNeedsCopy(claim) == nil
}

// AcceptsStandby returns whether the labels of a namespace allow the volume agent to create standby PVCs in it.
func AcceptsStandby(namespace *corev1.Namespace) bool {
	return namespace.Labels[v1alpha1.ProtectLabel] == "true" || namespace.Labels[v1alpha1.StandbyLabel] == "true"
}

// HasOptedOut returns whether an admin has said that the data of a namespace stays in its cluster. The keys of a PVC
// can't overrule that.
func HasOptedOut(namespace *corev1.Namespace) bool {
	return namespace.Labels[v1alpha1.ProtectLabel] == "false" && !AcceptsStandby(namespace)
}

// CheckAllowed returns a refusal for a PVC that asks for protection in a namespace which no admin has labeled for that.
// Whoever may create a PVC can label it, but only an admin decides which data leaves the cluster.
func CheckAllowed(claim *corev1.PersistentVolumeClaim, namespace *corev1.Namespace) error {
	switch {
	case !AsksForProtection(claim, namespace) || AcceptsStandby(namespace):
		return nil
	case HasOptedOut(namespace):
		return obstacle.Refuse("the PVC has the label %[1]s=true, but its namespace has %[1]s=false, so its data "+
			"stays in its cluster. Remove the label from the PVC, or ask an admin to give namespace %[2]s the label "+
			"%[3]s=true, which lets single PVCs ask for a copy", v1alpha1.ProtectLabel, claim.Namespace,
			v1alpha1.StandbyLabel)
	}
	return obstacle.Refuse("the PVC has the label %[1]s=true, but the volume agent only mirrors it if its namespace "+
		"allows that. Ask an admin to give namespace %[2]s the label %[3]s=true, or %[1]s=true to protect all of its "+
		"PVCs", v1alpha1.ProtectLabel, claim.Namespace, v1alpha1.StandbyLabel)
}

// AskedInterval returns the value of SnapshotIntervalAnnotation that applies to a PVC, or "", and says for a message
// which object has it. The PVC's value takes precedence, unless the namespace has one and has opted out.
func AskedInterval(claim *corev1.PersistentVolumeClaim, namespace *corev1.Namespace) (text, owner string) {
	own := claim.Annotations[v1alpha1.SnapshotIntervalAnnotation]
	inherited := namespace.Annotations[v1alpha1.SnapshotIntervalAnnotation]
	isOverruled := inherited != "" && HasOptedOut(namespace)
	if own == "" || isOverruled {
		return inherited, "its namespace"
	}
	return own, "its PVC"
}

// CheckLabels returns a refusal if the PVC or its namespace has a ProtectLabel that is neither true nor false.
func CheckLabels(claim *corev1.PersistentVolumeClaim, namespace *corev1.Namespace) error {
	check := func(owner string, labels map[string]string) error {
		if value, exists := labels[v1alpha1.ProtectLabel]; exists && value != "true" && value != "false" {
			return obstacle.Refuse("the label %s of %s is %q, but it must be true or false", v1alpha1.ProtectLabel,
				owner, value)
		}
		return nil
	}
	return errors.Join(check("the PVC", claim.Labels), check("its namespace", namespace.Labels))
}

// CheckNeedsCopy returns a refusal for a PVC that has opted out, or that only exists for the duration of one task. An
// application doesn't need such a PVC after a failover. The clones of backup tools pass this check, because they are
// recognized by their age instead of their owners.
func CheckNeedsCopy(claim *corev1.PersistentVolumeClaim) error {
	owner := ptr.Deref(metav1.GetControllerOf(claim), metav1.OwnerReference{})
	// A StatefulSet also makes a pod the owner of a PVC, just before it scales down. Unlike the name of an ephemeral
	// volume, the name of such a PVC ends with the name of the pod.
	isEphemeral := owner.Kind == "Pod" && !strings.HasSuffix(claim.Name, "-"+owner.Name)
	// Volume populators and Velero's restores fill a PVC with these owners, and then give its volume to another PVC.
	isTemporary := owner.Kind == "PersistentVolumeClaim" || owner.Kind == "DataDownload"
	// VolSync owns its caches. It also owns the destination of a replication, which an admin may want to protect.
	isOfVolSync := strings.HasPrefix(owner.APIVersion, "volsync.backube/")
	isVolSyncTemporary := isOfVolSync && !IsClone(claim) && claim.Labels[v1alpha1.ProtectLabel] != "true"
	switch {
	case claim.Labels[v1alpha1.ProtectLabel] == "false":
		return obstacle.Refuse("its PVC has opted out with the label %s=false", v1alpha1.ProtectLabel)
	case IsOfRehearsal(claim.Spec.VolumeName):
		return obstacle.Refuse("it belongs to a rehearsal")
	case isEphemeral:
		return obstacle.Refuse("it is an ephemeral volume of pod %s, and no other pod may use such a PVC. To protect "+
			"the data, give the pod a PVC of its own", owner.Name)
	case isTemporary || isVolSyncTemporary:
		return obstacle.Refuse("it is a temporary PVC of %s %s", owner.Kind, owner.Name)
	}
	return nil
}

// IsExcused returns whether a PVC may go without a copy, because it doesn't pass CheckNeedsCopy, or because its
// namespace has opted out and the PVC doesn't ask for one.
func IsExcused(claim *corev1.PersistentVolumeClaim, namespace *corev1.Namespace) bool {
	isInExcusedNamespace := namespace.Labels[v1alpha1.ProtectLabel] == "false" && !IsRequested(claim, namespace)
	return isInExcusedNamespace || CheckNeedsCopy(claim) != nil
}

// IsClone returns whether a PVC asks for the data of another PVC or of a VolumeSnapshot.
func IsClone(claim *corev1.PersistentVolumeClaim) bool {
	kind := ptr.Deref(claim.Spec.DataSource, corev1.TypedLocalObjectReference{}).Kind
	if ref := claim.Spec.DataSourceRef; ref != nil {
		kind = ref.Kind
	}
	return kind == "PersistentVolumeClaim" || kind == "VolumeSnapshot"
}

// CheckFilled returns a refusal for a PVC that a task is still filling with data. In the other cluster, the task would
// start again and overwrite the copy.
func CheckFilled(claim *corev1.PersistentVolumeClaim) error {
	phase := claim.Annotations["cdi.kubevirt.io/storage.pod.phase"]
	if phase != "" && phase != string(corev1.PodSucceeded) {
		return obstacle.Refuse("KubeVirt is still importing its data: protect it when that has finished")
	}
	return nil
}

// IsRequested returns whether somebody has asked for a copy of the PVC. A label with an invalid value counts as an
// attempt to do so, unless the PVC doesn't pass CheckNeedsCopy.
func IsRequested(claim *corev1.PersistentVolumeClaim, namespace *corev1.Namespace) bool {
	hasInvalidLabel := CheckLabels(claim, namespace) != nil && CheckNeedsCopy(claim) == nil
	return hasInvalidLabel || AsksForProtection(claim, namespace)
}
