package pvc

import (
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube/gitops"
)

// This file is about PVCs that Flux or Argo CD manages. These tools track their objects with labels and annotations,
// which we call ownership marks. The marks must not be copied to another cluster, because Argo CD prunes an object that
// has its mark but isn't among the manifests for that cluster.

const (
	// argoManager is the field manager of Argo CD's application controller.
	argoManager = "argocd-controller"
	// instanceLabel is Argo CD's only mark if it tracks objects by label, as it did by default before release 3.0.
	// Otherwise it is an ordinary label, which most Helm charts set.
	instanceLabel = "app.kubernetes.io/instance"
)

// isTrackedByLabel returns whether Argo CD manages the object, and tracks it by instanceLabel alone.
func isTrackedByLabel(object metav1.Object) bool {
	_, hasOtherMark := gitops.OwnerOf(object)
	isWrittenByArgo := slices.ContainsFunc(object.GetManagedFields(),
		func(entry metav1.ManagedFieldsEntry) bool { return entry.Manager == argoManager })
	return isWrittenByArgo && !hasOtherMark && object.GetLabels()[instanceLabel] != ""
}

// isOwnershipMark returns whether a label or an annotation of the object is a mark of Flux or Argo CD.
func isOwnershipMark(object metav1.Object, key string) bool {
	if gitops.IsOwnershipMark(key) {
		return true
	}
	return key == instanceLabel && isTrackedByLabel(object)
}

// portableLabels returns the labels of an object that can be copied to another cluster.
func portableLabels(object metav1.Object) map[string]string {
	labels := maps.Clone(object.GetLabels())
	maps.DeleteFunc(labels, func(key, _ string) bool { return isOwnershipMark(object, key) })
	return labels
}

// GitOpsOwner returns the resource of Flux or Argo CD that deploys the volume's PVC, such as an Application. It returns
// false if the PVC doesn't exist, or if neither tool manages it.
func (v *Volume) GitOpsOwner() (gitops.Owner, bool) {
	if !v.HasClaim() {
		return gitops.Owner{}, false
	}
	if isTrackedByLabel(v.Claim) {
		return gitops.Owner{Kind: gitops.Application, Name: v.Claim.Labels[instanceLabel]}, true
	}
	return gitops.OwnerOf(v.Claim)
}

// IsDeclared returns whether Flux or Argo CD manages the volume's PVC, or the PersistentVolume has DeclaredAnnotation.
// If such a PVC is deleted, it can be recreated at any time.
func (v *Volume) IsDeclared() bool {
	_, hasOwner := v.GitOpsOwner()
	isAnnotated := v.PV != nil && v.PV.Annotations[v1alpha1.DeclaredAnnotation] != ""
	return hasOwner || isAnnotated
}
