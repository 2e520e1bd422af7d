package shapes

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

// unsupported has the golden files that the simulated Rook does not support.
var unsupported = map[string]*regexp.Regexp{
	"not written by Rook": regexp.MustCompile(
		`already-right|cluster-network|flag-without-value|flags-in-command|odd-flags|without-`),
	"PVC, encryption or wrapped command": regexp.MustCompile(`-pvc|encrypted|flapping`),
	"zones and floating mons":            regexp.MustCompile(`zone|arbiter|floating`),
	"emergency argument":                 regexp.MustCompile(`emergency-ciphers`),
	"file systems":                       regexp.MustCompile(`^mds-`),
}

// TestShapesMatchTheGoldenFiles compares the shapes with the golden files of package rook. With the same release and
// settings, both must have the same labels, selector, containers and arguments.
func TestShapesMatchTheGoldenFiles(t *testing.T) {
	files, err := filepath.Glob("../../../../webhook/advertise/testdata/*.in.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".in.yaml")
		if slices.ContainsFunc(slices.Collect(maps.Values(unsupported)), func(r *regexp.Regexp) bool {
			return r.MatchString(name)
		}) {
			continue
		}
		t.Run(name, func(t *testing.T) {
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			golden := &appsv1.Deployment{}
			require.NoError(t, yaml.Unmarshal(text, golden))
			require.Equal(t, factsOf(golden), factsOf(likeGolden(t, golden)))
		})
	}
}

// likeGolden creates a daemon with the release, the settings and the name of the golden file.
func likeGolden(t *testing.T, golden *appsv1.Deployment) *appsv1.Deployment {
	labels, pod := golden.Labels, golden.Spec.Template.Spec
	daemon := pod.Containers[0]
	has := func(arg string) bool { return slices.Contains(daemon.Args, arg) }
	c := &Cluster{Namespace: golden.Namespace, Name: labels["app.kubernetes.io/part-of"], key: t.Name()}
	c.CephVersion, c.OperatorNamespace = labels["ceph-version"], labels["rook.io/operator-namespace"]
	_, err := fmt.Sscanf(labels["rook-version"], "v1.%d.%d", &c.Release.Minor, &c.Release.Patch)
	require.NoError(t, err)
	c.Spec.DataDirHostPath = "/var/lib/rook"
	if pod.HostNetwork {
		c.Spec.Network.Provider = "host"
	}
	c.Spec.LogCollector.Enabled = len(pod.Containers) > 1
	switch v4, v6 := has("--ms-bind-ipv4=true"), has("--ms-bind-ipv6=true"); {
	case v4 && v6:
		c.Spec.Network.DualStack = true
	case v4:
		c.Spec.Network.IPFamily = "IPv4"
	case v6:
		c.Spec.Network.IPFamily = "IPv6"
	}
	kind, port := labels["ceph_daemon_type"], Msgr2Port
	if slices.ContainsFunc(daemon.Ports, func(p corev1.ContainerPort) bool { return p.ContainerPort == Msgr1Port }) {
		port = Msgr1Port
	}
	return Make[appsv1.Deployment](c, kind, Values{
		"type": kind, "id": labels["ceph_daemon_id"], "fsid": flagValue(daemon.Args, "--fsid"),
		"publicIP": flagValue(daemon.Args, "--public-addr"),
		"port":     port, "canary": labels[CanaryLabel] != "",
		"node": labels["failure-domain"], "backing": "device", "uuid": "UUID",
		"exported": flagValue(daemon.Args, "--public-addr"), "updated": labels["device-type"] == "",
	})
}

// flagValue returns the value of a flag.
func flagValue(args []string, flag string) string {
	for i, arg := range args {
		if value, ok := strings.CutPrefix(arg, flag+"="); ok {
			return value
		}
		if arg == flag && i+1 < len(args) {
			return args[i+1]
		}
	}
	return ""
}

// withoutNode removes the node and the device of a golden file.
var withoutNode = strings.NewReplacer(
	"ssd", "hdd", " topology-location-region:eu", "", " topology-location-zone:eu-1", "", " region=eu zone=eu-1", "",
)

// factsOf returns the fields to compare. The README of the golden files describes the other differences.
func factsOf(d *appsv1.Deployment) []string {
	facts := []string{
		fmt.Sprint("labels ", d.Labels), fmt.Sprint("selector ", d.Spec.Selector.MatchLabels),
		fmt.Sprint("pod labels ", d.Spec.Template.Labels),
	}
	pod := d.Spec.Template.Spec
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		if c.Name == "chown-container-data-dir" {
			c.Args = nil
		}
		facts = append(facts, fmt.Sprint(c.Name, " ", c.Args))
	}
	for i := range facts {
		facts[i] = withoutNode.Replace(facts[i])
	}
	return facts
}
