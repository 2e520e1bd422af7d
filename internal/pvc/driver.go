package pvc

import (
	"strconv"

	corev1 "k8s.io/api/core/v1"
)

// RBDDriver ends the name of ceph-csi's driver, which Rook prefixes with the namespace of its operator.
const RBDDriver = "rbd.csi.ceph.com"

func IsTrue(text string) bool {
	value, _ := strconv.ParseBool(text)
	return value
}

func IsStatic(pv *corev1.PersistentVolume) bool {
	return IsTrue(pv.Spec.CSI.VolumeAttributes["staticVolume"])
}
