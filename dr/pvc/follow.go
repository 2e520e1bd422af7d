package pvc

import (
	"context"
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"
)

// followedFields are the fields of a standby's PersistentVolume that change with those of its source, apart from the
// size. WritePV leaves a field alone if it is empty here.
type followedFields struct {
	labels          map[string]string
	attributesClass *string
	accessModes     []corev1.PersistentVolumeAccessMode
	storageClass    *string
}

// Follow makes the next WritePV give an existing PersistentVolume the changes of its source.
func (v *Volume) Follow(ctx context.Context, source *Volume) {
	v.followed = v.fieldsToFollow(ctx, source)
}

func (v *Volume) fieldsToFollow(ctx context.Context, source *Volume) followedFields {
	var fields followedFields
	// The tool that has deployed the PersistentVolume would undo the change.
	if !v.HasPV() || isFromManifest(v.PV) {
		return fields
	}
	if !v.HasClaim() {
		fields = fieldsToBind(v.PV, v.Claim)
	}
	fields.labels = portableLabels(source.PV)
	if class := source.attributesClass(); class != nil && v.Cluster.hasAttributesClasses(ctx, *class) {
		fields.attributesClass = class
	}
	return fields
}

// fieldsToBind returns the changes without which a new PVC wouldn't bind to the PersistentVolume. They have to wait for
// a new PVC, because the same fields of an existing one can't be changed.
func fieldsToBind(pv *corev1.PersistentVolume, claim *corev1.PersistentVolumeClaim) followedFields {
	fields := followedFields{storageClass: claim.Spec.StorageClassName}
	if !sets.New(pv.Spec.AccessModes...).HasAll(claim.Spec.AccessModes...) {
		fields.accessModes = claim.Spec.AccessModes
	}
	if class := claim.Spec.VolumeAttributesClassName; class != nil && *class != "" {
		fields.attributesClass = class
	}
	return fields
}

func (f followedFields) applyTo(pv *corev1.PersistentVolume) {
	if merged := labels.Merge(pv.Labels, f.labels); !maps.Equal(merged, pv.Labels) {
		pv.Labels = merged
	}
	if f.attributesClass != nil {
		pv.Spec.VolumeAttributesClassName = f.attributesClass
	}
	if f.accessModes != nil {
		pv.Spec.AccessModes = f.accessModes
	}
	if f.storageClass != nil {
		pv.Spec.StorageClassName = *f.storageClass
	}
}
