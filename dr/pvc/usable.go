package pvc

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/utils/ptr"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// UnusableError returns a refusal for a PersistentVolume that a pod couldn't use. The format describes the problem, and
// continues a sentence whose subject is the PersistentVolume. The message explains how to replace the object, because
// most of its fields are immutable.
func (v *Volume) UnusableError(format string, args ...any) error {
	return obstacle.Refuse("PersistentVolume %s in %s %s, so a pod couldn't use the copy. To replace it, set its "+
		"reclaim policy to Retain, delete it and its PVC, and run this command again",
		v.PV.Name, v.Cluster.Name, fmt.Sprintf(format, args...))
}

// modeOf returns a volume mode, or the default of Kubernetes if it isn't set.
func modeOf(mode *corev1.PersistentVolumeMode) corev1.PersistentVolumeMode {
	return ptr.Deref(mode, corev1.PersistentVolumeFilesystem)
}

// fileSystemOf returns the file system type of a volume, or "" for a block device. The driver defaults to ext4.
func fileSystemOf(pv *corev1.PersistentVolume) string {
	if modeOf(pv.Spec.VolumeMode) == corev1.PersistentVolumeBlock {
		return ""
	}
	return cmp.Or(pv.Spec.CSI.FSType, "ext4")
}

// CheckSpec returns a refusal if the spec of the PersistentVolume or the PVC would keep a pod from using the copy.
// Unless source is nil, it also checks that the PersistentVolume presents the data in the same way as the source's.
func (v *Volume) CheckSpec(source *Volume) error {
	csi := v.PV.Spec.CSI
	mode := modeOf(v.PV.Spec.VolumeMode)
	var drivers []string
	for _, class := range v.Cluster.Classes {
		if len(PoolsOf(class)) > 0 {
			drivers = append(drivers, class.Provisioner)
		}
	}
	switch {
	case len(drivers) > 0 && !slices.Contains(drivers, csi.Driver):
		return v.UnusableError("names the driver %s, which no StorageClass there has", csi.Driver)
	case csi.NodeStageSecretRef == nil:
		return v.UnusableError("has no nodeStageSecretRef")
	case modeOf(v.Claim.Spec.VolumeMode) != mode:
		return obstacle.Refuse("its PVC in %s has the volumeMode %s instead of %s. Correct its manifest, and "+
			"delete that PVC",
			v.Cluster.Name, modeOf(v.Claim.Spec.VolumeMode), mode)
	case mode == corev1.PersistentVolumeFilesystem && slices.Contains(v.PV.Spec.AccessModes, corev1.ReadWriteMany):
		return v.UnusableError("has the access mode ReadWriteMany, which the driver refuses for a file system")
	case source == nil:
		// The remaining cases compare the volume with its source.
	case modeOf(source.PV.Spec.VolumeMode) != mode:
		return v.UnusableError("has the volumeMode %s instead of %s", mode, modeOf(source.PV.Spec.VolumeMode))
	case fileSystemOf(source.PV) != fileSystemOf(v.PV):
		return v.UnusableError("has the fsType %s instead of %s", fileSystemOf(v.PV), fileSystemOf(source.PV))
	case csi.ReadOnly && !source.PV.Spec.CSI.ReadOnly:
		return v.UnusableError("is read-only")
	}
	return nil
}

func canResize(class *storagev1.StorageClass, pv *corev1.PersistentVolume) bool {
	return ptr.Deref(class.AllowVolumeExpansion, false) && pv.Spec.CSI.ControllerExpandSecretRef != nil
}

// DeploymentWarnings returns the reasons why the application's manifests, which work in the source's cluster, might not
// work in this volume's cluster.
func (v *Volume) DeploymentWarnings(ctx context.Context, source *Volume) (warnings []string) {
	if source.Claim == nil || v.Claim == nil || v.PV == nil {
		return nil
	}
	name := ptr.Deref(v.Claim.Spec.StorageClassName, "")
	original := source.Cluster.classNamed(name)
	class := v.Cluster.classNamed(name)
	switch {
	case original == nil || v.Cluster.Claims == nil:
		// There is nothing to compare if the source lacks the class, or if this cluster hasn't been read.
	case class == nil:
		warnings = append(warnings, fmt.Sprintf("%s has no StorageClass %s. The volume works without it, but can't "+
			"be resized there, and new PVCs of the application won't get a volume", v.Cluster.Name, name))
	case canResize(original, source.PV) && !canResize(class, v.PV) && !IsStatic(v.PV):
		warnings = append(warnings, fmt.Sprintf("it can't be resized in %s, so a manifest with a larger size would be "+
			"refused there. StorageClass %s needs allowVolumeExpansion, and the PersistentVolume needs "+
			"spec.csi.controllerExpandSecretRef", v.Cluster.Name, name))
	}
	if class != nil {
		warnings = append(warnings, v.classWarnings(*class)...)
	}
	if isRead := v.Cluster.Claims != nil; isRead {
		warnings = slices.Concat(warnings, v.attributesClassWarnings(ctx, source), v.secretWarnings(ctx))
	}
	if isFromManifest(source.PV) && !equality.Semantic.DeepEqual(source.PV.Spec.CSI, v.PV.Spec.CSI) {
		warnings = append(warnings, fmt.Sprintf("its PersistentVolume comes from your own manifests, but needs a "+
			"different spec.csi in %s. Leave the PersistentVolume out when you deploy there", v.Cluster.Name))
	}
	return append(warnings, v.ownerWarnings(source)...)
}

// classWarnings says how the PersistentVolume differs from one that the driver would create for its StorageClass.
func (v *Volume) classWarnings(class storagev1.StorageClass) (warnings []string) {
	if v.PV.Spec.NodeAffinity == nil && affinityOf(class, v.PV.Spec.CSI.VolumeAttributes["pool"]) != nil {
		warnings = append(warnings, fmt.Sprintf("StorageClass %s in %s ties its pool to a zone, but the "+
			"PersistentVolume there has no nodeAffinity, so its pod can start in any zone. Give the pod a node "+
			"selector, or add that field to the PersistentVolume", class.Name, v.Cluster.Name))
	}
	if IsTrue(class.Parameters["encrypted"]) {
		warnings = append(warnings, fmt.Sprintf("StorageClass %s in %s encrypts new volumes, but this copy isn't "+
			"encrypted, because its original isn't", class.Name, v.Cluster.Name))
	}
	return warnings
}

// userIDAnnotations are the annotations of a namespace from which OpenShift takes the user, the group and the SELinux
// level of its pods. It chooses different values for each new namespace.
var userIDAnnotations = []string{
	"openshift.io/sa.scc.uid-range", "openshift.io/sa.scc.supplemental-groups", "openshift.io/sa.scc.mcs",
}

// DifferentUserIDs returns the annotations that make the pods of two namespaces run as different users.
func DifferentUserIDs(a, b *corev1.Namespace) []string {
	return slices.DeleteFunc(slices.Clone(userIDAnnotations), func(key string) bool {
		return a.Annotations[key] == "" || b.Annotations[key] == "" || a.Annotations[key] == b.Annotations[key]
	})
}
