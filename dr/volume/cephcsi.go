package volume

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// ImageNameOf returns the name of a CSI volume's image, or "" if it is unknown. ceph-csi has only written the attribute
// ImageName since 2020, and nobody can add it to an older PersistentVolume.
func ImageNameOf(pv *corev1.PersistentVolume) string {
	csi := pv.Spec.CSI
	if pvc.IsStatic(pv) {
		return csi.VolumeHandle
	}
	if name := csi.VolumeAttributes["imageName"]; name != "" {
		return name
	}
	return rbd.ImageOf(csi.VolumeHandle, csi.VolumeAttributes["volumeNamePrefix"])
}

// HandleOf returns the volumeHandle of a PersistentVolume. It returns false for a static volume, for an unknown format,
// and for a handle that doesn't belong to the image.
func HandleOf(pv *corev1.PersistentVolume) (rbd.Handle, bool) {
	h, isKnown := rbd.ParseHandle(pv.Spec.CSI.VolumeHandle, ImageNameOf(pv))
	return h, isKnown && !pvc.IsStatic(pv)
}
