package pvc

import (
	"strconv"
	"strings"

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

// IsBlock returns whether pods get the volume as a raw block device, without a file system that the driver manages.
func IsBlock(pv *corev1.PersistentVolume) bool {
	return modeOf(pv.Spec.VolumeMode) == corev1.PersistentVolumeBlock
}

// KernelMapOptions returns the options with which the kernel maps the volume, and false if the volume uses rbd-nbd
// instead of the kernel's RBD client. ceph-csi reads the options from the mapOptions attribute, which has the form
// "krbd:notrim,queue_depth=128;nbd:try-netlink". Options without a prefix are for the kernel.
func KernelMapOptions(pv *corev1.PersistentVolume) ([]string, bool) {
	attributes := pv.Spec.CSI.VolumeAttributes
	var options []string
	for section := range strings.SplitSeq(attributes["mapOptions"], ";") {
		mounter, list, hasMounter := strings.Cut(section, ":")
		if !hasMounter {
			mounter, list = "krbd", section
		}
		if strings.EqualFold(strings.TrimSpace(mounter), "krbd") {
			options = strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' })
		}
	}
	return options, attributes["mounter"] != "rbd-nbd"
}
