package pvc

import (
	"cmp"
	"maps"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/utils/ptr"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// mapAttributes are the parameters of a StorageClass, and the attributes of a volume, that say how a node maps it.
var mapAttributes = []string{
	"mounter", "tryOtherMounters", "mapOptions", "unmapOptions", "cephLogDir", "cephLogStrategy",
}

// Copy says how ceph-csi finds the copy of a volume's image.
type Copy struct {
	Pool, Image string
	// Handle is the volumeHandle of the copy. If it is empty, the copy gets a static PersistentVolume, which pods can
	// mount but the driver can't resize, snapshot or clone.
	Handle string
}

// PeerPV returns the PersistentVolume for the copy of source in the other cluster, as if ceph-csi had provisioned it
// there. The class is a StorageClass of that cluster, and supplies the driver, the Secrets, the zone and the options.
func PeerPV(source *Volume, class storagev1.StorageClass, at Copy) *corev1.PersistentVolume {
	spec := source.PV.Spec.DeepCopy()
	csi := &corev1.CSIPersistentVolumeSource{
		Driver: class.Provisioner, FSType: spec.CSI.FSType,
		VolumeAttributes: map[string]string{
			"clusterID": class.Parameters["clusterID"], "pool": at.Pool,
			"imageFeatures": cmp.Or(spec.CSI.VolumeAttributes["imageFeatures"], "layering"),
		},
	}
	// The class's other parameters say how to store new data, but the copy is stored in the same way as its original.
	for _, key := range mapAttributes {
		if value := class.Parameters[key]; value != "" {
			csi.VolumeAttributes[key] = value
		}
	}
	pv := &corev1.PersistentVolume{
		Name: source.PV.Name, Labels: portableLabels(source.PV), Annotations: map[string]string{},
		Spec: corev1.PersistentVolumeSpec{
			Capacity: spec.Capacity, AccessModes: spec.AccessModes, VolumeMode: spec.VolumeMode,
			MountOptions: spec.MountOptions, VolumeAttributesClassName: source.attributesClass(),
			// The application's manifest names the class, which can't be changed in a PVC.
			StorageClassName:              spec.StorageClassName,
			PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimRetain,
			ClaimRef:                      ReferenceTo(source.Claim),
			PersistentVolumeSource:        corev1.PersistentVolumeSource{CSI: csi},
		},
	}
	pv.Spec.NodeAffinity = affinityOf(class, at.Pool)
	if hasOptionsFor(class, pv) && !IsStatic(source.PV) {
		pv.Spec.MountOptions = class.MountOptions
	}
	if at.Handle == "" {
		// With a controller-publish Secret, ceph-csi 3.17 tries to decode the volumeHandle, and so fails to attach a
		// static volume. It can't resize, modify or delete such a volume either, so the other Secrets have no use.
		nodeStageSecret.addTo(pv, nodeStageSecret.inClass(class, source))
		makeStatic(pv, source.PV, at.Image)
		return pv
	}
	for _, kind := range secretKinds {
		kind.addTo(pv, kind.inClass(class, source))
	}
	csi.VolumeHandle = at.Handle
	csi.VolumeAttributes["imageName"] = at.Image
	csi.VolumeAttributes["journalPool"] = at.Pool
	pv.Annotations["pv.kubernetes.io/provisioned-by"] = class.Provisioner
	isRetainedHere := ptr.Deref(class.ReclaimPolicy, "") == corev1.PersistentVolumeReclaimRetain
	if policy := originalPolicy(source.PV); policy != corev1.PersistentVolumeReclaimRetain && !isRetainedHere {
		pv.Annotations[v1alpha1.ReclaimPolicyAnnotation] = string(policy)
	}
	return pv
}

// hasOptionsFor returns whether the mount options of a class are meant for the file system of this volume.
func hasOptionsFor(class storagev1.StorageClass, pv *corev1.PersistentVolume) bool {
	return cmp.Or(class.Parameters[ParameterPrefix+"fstype"], "ext4") == fileSystemOf(pv)
}

// makeStatic turns pv into a static PersistentVolume for the image. If the original is static too, it may be one of the
// application's own manifests, so its CSI source is copied unchanged whenever that works in the other cluster.
func makeStatic(pv, original *corev1.PersistentVolume, image string) {
	csi, source := pv.Spec.CSI, original.Spec.CSI
	csi.VolumeHandle = image
	csi.VolumeAttributes["staticVolume"] = "true"
	if !IsStatic(original) {
		return
	}
	maps.Copy(pv.Annotations, portableAnnotations(original))
	isSameCeph := csi.Driver == source.Driver &&
		csi.VolumeAttributes["clusterID"] == source.VolumeAttributes["clusterID"]
	canKeepSecrets := hasOnlySecretsOf(original, pv) || isFromManifest(original)
	if isSameCeph && canKeepSecrets {
		pv.Spec.CSI = source.DeepCopy()
	}
}
