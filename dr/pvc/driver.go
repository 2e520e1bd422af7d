package pvc

import (
	"strconv"
	"strings"
	"unicode"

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

// MapOptions returns the options with which a node maps the volume, and false if it uses rbd-nbd instead of the
// kernel's RBD client. ceph-csi reads the options from the mapOptions attribute, which has the form
// "krbd:notrim,queue_depth=128;nbd:try-netlink". A section without a prefix is for the kernel, and of several sections
// for one client, the last one counts.
func MapOptions(pv *corev1.PersistentVolume) (options []string, isKernel bool) {
	attributes := pv.Spec.CSI.VolumeAttributes
	isKernel = attributes["mounter"] != "rbd-nbd"
	wanted := "nbd"
	if isKernel {
		wanted = "krbd"
	}
	for section := range strings.SplitSeq(attributes["mapOptions"], ";") {
		mounter, list, hasMounter := strings.Cut(section, ":")
		if !hasMounter {
			mounter, list = "krbd", section
		}
		if section != "" && strings.EqualFold(strings.TrimSpace(mounter), wanted) {
			options = strings.FieldsFunc(list, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
		}
	}
	return options, isKernel
}
