package pvc

import (
	"strconv"

	corev1 "k8s.io/api/core/v1"
)

// RBDDriver is the suffix of the name of ceph-csi's RBD driver. Rook prefixes it with the namespace of its operator.
const RBDDriver = "rbd.csi.ceph.com"

// IsTrue parses a boolean volume attribute or StorageClass parameter. Text that strconv.ParseBool rejects counts as
// false.
func IsTrue(text string) bool {
	value, _ := strconv.ParseBool(text)
	return value
}

// IsStatic returns whether a PersistentVolume is a static volume of ceph-csi, whose volumeHandle is simply the name of
// an existing image. pv must be a CSI volume.
func IsStatic(pv *corev1.PersistentVolume) bool {
	return IsTrue(pv.Spec.CSI.VolumeAttributes["staticVolume"])
}
