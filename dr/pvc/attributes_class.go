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
	_, err := Once(v.Cluster, "VolumeAttributesClass "+name,
		func() (struct{}, error) { return struct{}{}, v.Cluster.findAttributesClass(ctx, name) })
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
