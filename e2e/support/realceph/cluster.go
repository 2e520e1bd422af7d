package realceph

import (
	"context"
	_ "embed"
	"errors"
	"runtime"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// Version is the version of Ceph in Debian trixie, in the format of Rook's label.
const Version = "18.2.7-0"

// smallMachine is a ceph.conf for three OSDs on one busy node.
//
//go:embed ceph.conf
var smallMachine string

// ConfigOverride returns the ConfigMap with the ceph.conf. It must exist before the CephCluster.
func ConfigOverride(namespace string) *corev1.ConfigMap {
	return configOverride(namespace, smallMachine)
}

//go:embed rook.conf
var defaultTimes string

// ConfigOverrideForRook is like ConfigOverride, but keeps the intervals, timeouts and pool sizes of Ceph.
func ConfigOverrideForRook(namespace string) *corev1.ConfigMap {
	return configOverride(namespace, defaultTimes)
}

func configOverride(namespace, config string) *corev1.ConfigMap {
	// Without these object classes, OSDs do not support RBD images. Debian's default path is relative, but Rook's
	// containers have another working directory.
	machine := map[string]string{"amd64": "x86_64", "arm64": "aarch64"}[runtime.GOARCH]
	return &corev1.ConfigMap{
		Namespace: namespace, Name: rookstandin.ConfigOverride,
		Data: map[string]string{
			"config": config + "osd_class_dir = /usr/lib/" + machine + "-linux-gnu/rados-classes\n",
		},
	}
}

// OneNode adapts a CephCluster to a single node. It disables the probes, because they start a Python program every few
// seconds.
func OneNode(image, dataDir string) func(spec map[string]any) {
	return func(spec map[string]any) {
		spec["cephVersion"] = map[string]any{"image": image, "allowUnsupported": true}
		spec["dataDirHostPath"] = dataDir
		spec["mon"] = map[string]any{"count": int64(3), "allowMultiplePerNode": true}
		off := map[string]any{}
		for _, daemonType := range []string{"mon", "mgr", "osd"} {
			off[daemonType] = map[string]any{"disabled": true}
		}
		spec["healthCheck"] = map[string]any{"startupProbe": off, "livenessProbe": off}
	}
}

// OSDsOnFiles returns three OSDs on files of the node.
func OSDsOnFiles() (osds []rookstandin.OSD) {
	for _, id := range []string{"0", "1", "2"} {
		osds = append(osds, rookstandin.OSD{ID: id, OnFile: true})
	}
	return osds
}

// MuteDebian mutes health warnings about modules of the mgr that are disabled, or lack Python packages in Debian.
func MuteDebian(ctx context.Context, c Client) error {
	var all []error
	for _, code := range []string{"MGR_MODULE_DEPENDENCY", "MGR_MODULE_ERROR", "RECENT_MGR_MODULE_CRASH"} {
		all = append(all, run(ctx, c, "ceph", "health", "mute", code, "--sticky"))
	}
	return errors.Join(all...)
}
