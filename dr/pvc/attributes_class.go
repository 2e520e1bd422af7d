package pvc

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// attributesClassWarnings warns if this cluster lacks the VolumeAttributesClass of the source's PVC. That isn't a
// reason to refuse the volume: Kubernetes binds a PVC to the PersistentVolume that is reserved for it without looking
// at the class, and an API server that doesn't have the feature drops the field from both objects.
//
// There is no warning if the user isn't allowed to get the class.
func (v *Volume) attributesClassWarnings(ctx context.Context, source *Volume) []string {
	name := ptr.Deref(source.Claim.Spec.VolumeAttributesClassName, "")
	if name == "" {
		return nil
	}
	err := v.Cluster.lookUpAttributesClass(ctx, name)
	switch {
	case err == nil || apierrors.IsForbidden(err):
		return nil
	case meta.IsNoMatchError(err):
		return []string{fmt.Sprintf("its PVC has the VolumeAttributesClass %s, but %s doesn't have that API. The "+
			"volume works there, but Kubernetes ignores the class", name, v.Cluster.Name)}
	case apierrors.IsNotFound(err):
		return []string{fmt.Sprintf("%s has no VolumeAttributesClass %s. The volume works without it, but new PVCs "+
			"that name this class won't get a volume there until you create it", v.Cluster.Name, name)}
	}
	return []string{v.Cluster.unreadable("look for VolumeAttributesClass "+name, err).Error()}
}

// findAttributesClass returns nil if the VolumeAttributesClass exists, and otherwise the error of the client.
func (i *Inventory) findAttributesClass(ctx context.Context, name string) error {
	get := func(version string) error {
		kind := metav1.TypeMeta{APIVersion: "storage.k8s.io/" + version, Kind: "VolumeAttributesClass"}
		return i.Client.Get(ctx, client.ObjectKey{Name: name}, &metav1.PartialObjectMetadata{TypeMeta: kind})
	}
	err := get("v1")
	if meta.IsNoMatchError(err) {
		// Before Kubernetes 1.34, the API was in beta.
		return get("v1beta1")
	}
	return err
}

// attributesClass returns the VolumeAttributesClass that the volume is meant to have, or nil. A PVC has a new class
// before its PersistentVolume does.
func (v *Volume) attributesClass() *string {
	if ptr.Deref(v.Claim.Spec.VolumeAttributesClassName, "") != "" {
		return v.Claim.Spec.VolumeAttributesClassName
	}
	return v.PV.Spec.VolumeAttributesClassName
}

// hasAttributesClasses returns false if the API server would drop the class from each object that we write.
func (i *Inventory) hasAttributesClasses(ctx context.Context, name string) bool {
	return !meta.IsNoMatchError(i.lookUpAttributesClass(ctx, name))
}

// lookUpAttributesClass is like findAttributesClass, but only asks once.
func (i *Inventory) lookUpAttributesClass(ctx context.Context, name string) error {
	_, err := Once(i, "VolumeAttributesClass "+name,
		func() (struct{}, error) { return struct{}{}, i.findAttributesClass(ctx, name) })
	return err
}

// AdoptAttributesClass gives the PVC the VolumeAttributesClass of its PersistentVolume. The image must just have become
// primary, because the driver then modifies it, which it can't do to a copy.
func (v *Volume) AdoptAttributesClass(ctx context.Context, write Writer) error {
	class := v.PV.Spec.VolumeAttributesClassName
	if class == nil || !v.HasClaim() || ptr.Equal(class, v.Claim.Spec.VolumeAttributesClassName) {
		return nil
	}
	current, err := v.readClaim(ctx)
	if err != nil {
		return err
	}
	// During a modification, it is the PersistentVolume that lags behind.
	if !IsStored(current) || current.UID != v.Claim.UID || current.Status.ModifyVolumeStatus != nil {
		return nil
	}
	v.Claim = current
	return v.patchClaim(ctx, write, "give the PVC the VolumeAttributesClass "+*class,
		func() { v.Claim.Spec.VolumeAttributesClassName = class })
}
