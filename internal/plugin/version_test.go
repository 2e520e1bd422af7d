package plugin

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
)

func TestVersionOutput(t *testing.T) {
	running := func(version string) versions {
		return versions{"v0.1.0", version, "v1.37.2", []string{"registry.example/rook-clusterset:" + version}}
	}
	for name, c := range map[string]struct {
		versions
		format string
	}{
		"same":          {running("v0.1.0"), ""},
		"skew":          {running("v0.2.0"), ""},
		"not-installed": {versions{"v0.1.0", unknownVersion, "v1.37.2", nil}, ""},
		"no-cluster":    {versions{Client: "v0.1.0"}, ""},
		"json":          {running("v0.1.0"), "json"},
	} {
		t.Run(name, func(t *testing.T) {
			compareText(t, "version-"+name, func(w io.Writer) error { return c.print(w, w, as(c.format)) })
		})
	}
}

func TestServerVersionIsThatOfTheImageThatRuns(t *testing.T) {
	pod := func(phase corev1.PodPhase, image string) corev1.Pod {
		return corev1.Pod{
			Spec: corev1.PodSpec{
				Containers: []corev1.Container{{Name: "proxy", Image: "proxy:v9.9.9"}, {Name: "manager", Image: image}},
			},
			Status: corev1.PodStatus{Phase: phase},
		}
	}
	const older, newer, pinned = "host:5000/ours:v0.1.0", "host:5000/ours:v0.2.0-rc.1", "ours:v0.1.0@sha256:ab"
	running := func(image string) corev1.Pod { return pod(corev1.PodRunning, image) }
	for name, c := range map[string]struct {
		pods    []corev1.Pod
		version string
		images  []string
	}{
		"both replicas agree": {[]corev1.Pod{running(newer), running(newer)}, "v0.2.0-rc.1", []string{newer}},
		"the new image is not pulled": {
			[]corev1.Pod{running(older), pod(corev1.PodPending, newer)}, "v0.1.0", []string{older},
		},
		"an upgrade is under way": {
			[]corev1.Pod{running(newer), running(older)}, unknownVersion, []string{older, newer},
		},
		"the tag has a digest":  {[]corev1.Pod{running(pinned)}, "v0.1.0", []string{pinned}},
		"the tag is no version": {[]corev1.Pod{running("ours:latest")}, unknownVersion, []string{"ours:latest"}},
		"no replica runs":       {nil, unknownVersion, nil},
	} {
		t.Run(name, func(t *testing.T) {
			version, images := runningVersion(c.pods)
			require.Equal(t, c.version, version)
			require.Equal(t, c.images, images)
		})
	}
}
