package volume

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// The parameters of a StorageClass that name the Secret with which a node maps an image.
const (
	secretNameParameter      = "csi.storage.k8s.io/node-stage-secret-name"
	secretNamespaceParameter = "csi.storage.k8s.io/node-stage-secret-namespace"
)

// classFor returns the StorageClass that says how the peer maps images of the pool. chosen can be empty.
func classFor(classes []storagev1.StorageClass, source *replica, chosen string) (storagev1.StorageClass, error) {
	var fitting []storagev1.StorageClass
	var names []string
	for _, class := range classes {
		p := class.Parameters
		if !strings.HasSuffix(class.Provisioner, rbdDriver) || p["pool"] != source.pool ||
			p[secretNameParameter] == "" {
			continue
		}
		if class.Name == cmp.Or(chosen, source.pv.Spec.StorageClassName) {
			return class, nil
		}
		fitting = append(fitting, class)
		names = append(names, class.Name)
	}
	switch {
	case len(fitting) == 0:
		return storagev1.StorageClass{}, refuse("the peer has no StorageClass for pool %s: create one, because it "+
			"names the driver and the Secret there", source.pool)
	case len(fitting) > 1 || chosen != "":
		return storagev1.StorageClass{}, refuse("choose a StorageClass of the peer with --storage-class: %s",
			strings.Join(names, ", "))
	}
	return fitting[0], nil
}

// peerVolume returns the static PersistentVolume for the copy of an image. ceph-csi never deletes the image of such a
// volume, and needs no records of its own for it.
func peerVolume(source *replica, class storagev1.StorageClass) *corev1.PersistentVolume {
	spec := source.pv.Spec
	attributes := map[string]string{
		"clusterID": class.Parameters["clusterID"], "pool": source.pool, "staticVolume": "true",
		"imageFeatures": cmp.Or(spec.CSI.VolumeAttributes["imageFeatures"], "layering"),
	}
	for _, key := range []string{"mounter", "tryOtherMounters", "mapOptions", "unmapOptions"} {
		if value := class.Parameters[key]; value != "" {
			attributes[key] = value
		}
	}
	expand := strings.NewReplacer("${pv.name}", source.pv.Name, "${pvc.name}", source.claim.Name,
		"${pvc.namespace}", source.claim.Namespace).Replace
	return &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: source.pv.Name},
		Spec: corev1.PersistentVolumeSpec{
			Capacity: spec.Capacity, AccessModes: spec.AccessModes, VolumeMode: spec.VolumeMode,
			MountOptions: spec.MountOptions, StorageClassName: class.Name,
			PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimRetain,
			ClaimRef:                      referenceTo(source.claim),
			PersistentVolumeSource: corev1.PersistentVolumeSource{CSI: &corev1.CSIPersistentVolumeSource{
				Driver: class.Provisioner, VolumeHandle: source.imageName, FSType: spec.CSI.FSType,
				VolumeAttributes: attributes,
				NodeStageSecretRef: &corev1.SecretReference{
					Name:      expand(class.Parameters[secretNameParameter]),
					Namespace: expand(class.Parameters[secretNamespaceParameter]),
				},
			}},
		},
	}
}

// referenceTo reserves a PersistentVolume for any claim with this name.
func referenceTo(claim *corev1.PersistentVolumeClaim) *corev1.ObjectReference {
	return &corev1.ObjectReference{
		APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: claim.Namespace, Name: claim.Name,
	}
}

// peerClaim has the labels of the source, so that the same selector finds it after a disaster.
func peerClaim(source *replica, pv *corev1.PersistentVolume) *corev1.PersistentVolumeClaim {
	claim := source.claim
	// During a resize, the claim asks for more than the volume has.
	size := slices.MinFunc([]resource.Quantity{
		*claim.Spec.Resources.Requests.Storage(), *source.pv.Spec.Capacity.Storage(),
	},
		func(a, b resource.Quantity) int { return a.Cmp(b) })
	return &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: claim.Namespace, Name: claim.Name, Labels: claim.Labels},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: claim.Spec.AccessModes, VolumeMode: claim.Spec.VolumeMode,
			VolumeName: pv.Name, StorageClassName: new(pv.Spec.StorageClassName),
			Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: size}},
		},
	}
}

func isStored(object client.Object) bool { return object.GetResourceVersion() != "" }

// writeVolume creates or corrects the PersistentVolume. With the reclaim policy Delete, the deletion of the claim would
// delete the primary image, and the mirror daemon of the peer would then delete its copy.
func (r Run) writeVolume(ctx context.Context, c *replica, capacity corev1.ResourceList, interval string) error {
	before := c.pv.DeepCopy()
	c.pv.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
	if capacity.Storage().Cmp(*c.pv.Spec.Capacity.Storage()) > 0 {
		c.pv.Spec.Capacity = capacity
	}
	metav1.SetMetaDataAnnotation(&c.pv.ObjectMeta, v1alpha1.SnapshotIntervalAnnotation, interval)
	if !isStored(c.claim) {
		// The UID of a deleted claim would keep the volume from binding to the new one.
		c.pv.Spec.ClaimRef = referenceTo(c.claim)
	}
	owner := client.FieldOwner(v1alpha1.Manager)
	what := fmt.Sprintf("PersistentVolume %s (%s, reclaim policy Retain)", c.pv.Name, c.pv.Spec.Capacity.Storage())
	switch {
	case !isStored(c.pv):
		return r.change(c, "create "+what, func() error { return c.cluster.Client.Create(ctx, c.pv, owner) })
	case equality.Semantic.DeepEqual(before, c.pv):
		return nil
	}
	return r.change(c, "update "+what, func() error {
		return c.cluster.Client.Patch(ctx, c.pv, client.MergeFrom(before), owner)
	})
}
