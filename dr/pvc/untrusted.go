package pvc

import (
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// knownFileSystems are the values of fsType that a PersistentVolume from another cluster may have. The node passes the
// value to mount and mkfs.
var knownFileSystems = []string{"", "ext2", "ext3", "ext4", "xfs", "btrfs"}

// kindAndName matches a value of OwnerAnnotation, which messages quote.
var kindAndName = regexp.MustCompile(`^\w{1,63} [\w.:-]{1,253}$`)

// Distrust sanitizes a CSI PersistentVolume that another cluster has described. The result only keeps the fields that
// identify and describe the data, so that PeerPV takes the driver, the Secrets and the options from the local
// StorageClass. imageSize is the size of the local copy in bytes, which limits the capacity. Distrust returns a refusal
// for an invalid name or an unknown file system.
func Distrust(pv *corev1.PersistentVolume, imageSize int64) (*corev1.PersistentVolume, error) {
	claim := FormerClaim(pv)
	csi := pv.Spec.CSI
	problems := slices.Concat(validation.IsDNS1123Subdomain(pv.Name), validation.IsDNS1123Subdomain(claim.Name),
		validation.IsDNS1123Label(claim.Namespace))
	switch {
	case len(problems) > 0:
		return nil, obstacle.Refuse("the name of its PersistentVolume, PVC or namespace is invalid")
	case !slices.Contains(knownFileSystems, csi.FSType):
		return nil, obstacle.Refuse("its fsType isn't one that the agent knows. Run volume protect for it")
	}
	safe := &corev1.PersistentVolume{
		Name: pv.Name, Annotations: map[string]string{},
		Spec: corev1.PersistentVolumeSpec{
			Capacity: pv.Spec.Capacity, AccessModes: pv.Spec.AccessModes, VolumeMode: pv.Spec.VolumeMode,
			StorageClassName: pv.Spec.StorageClassName, VolumeAttributesClassName: pv.Spec.VolumeAttributesClassName,
			ClaimRef: ReferenceTo(claim),
			PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{
				Driver: RBDDriver, VolumeHandle: csi.VolumeHandle, FSType: csi.FSType,
				VolumeAttributes: csi.VolumeAttributes,
			}},
		},
	}
	for _, key := range []string{
		v1alpha1.SnapshotIntervalAnnotation, v1alpha1.ClaimAnnotation, v1alpha1.ReclaimPolicyAnnotation,
		v1alpha1.ReleasedAnnotation, v1alpha1.ForcedFailoverAnnotation, v1alpha1.DeclaredAnnotation,
	} {
		safe.Annotations[key] = pv.Annotations[key]
	}
	if owner := pv.Annotations[v1alpha1.OwnerAnnotation]; kindAndName.MatchString(owner) {
		safe.Annotations[v1alpha1.OwnerAnnotation] = owner
	}
	// After a resize, the copy only grows with the next snapshot. The capacity of a static volume is left alone,
	// because it doesn't have to match the size of its image.
	if !IsStatic(pv) && pv.Spec.Capacity.Storage().CmpInt64(imageSize) > 0 {
		safe.Spec.Capacity = corev1.ResourceList{
			corev1.ResourceStorage: *resource.NewQuantity(imageSize, resource.BinarySI),
		}
	}
	return safe, nil
}
