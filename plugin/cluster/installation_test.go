package cluster

import (
	"testing"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func TestWebhookConfigurationWithoutDeploymentIsNotReportedAsNotInstalled(t *testing.T) {
	configuration := &admissionregistrationv1.MutatingWebhookConfiguration{
		Name: "rook-clusterset",
	}
	c := fake.NewClientBuilder().WithScheme(plugintest.NewScheme()).WithObjects(configuration).
		WithIndex(configuration, "metadata.name", func(o client.Object) []string { return []string{o.GetName()} }).
		Build()
	require.NoError(t, RequireInstall(t.Context(), NewConnection(t.Context(), c, "")))
	require.NoError(t, c.Delete(t.Context(), configuration))
	require.ErrorContains(t, RequireInstall(t.Context(), NewConnection(t.Context(), c, "")), "isn't installed")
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
			[]corev1.Pod{running(newer), running(older)}, UnknownVersion, []string{older, newer},
		},
		"the tag has a digest":  {[]corev1.Pod{running(pinned)}, "v0.1.0", []string{pinned}},
		"the tag is no version": {[]corev1.Pod{running("ours:latest")}, UnknownVersion, []string{"ours:latest"}},
		"no replica runs":       {nil, UnknownVersion, nil},
	} {
		t.Run(name, func(t *testing.T) {
			version, images := RunningVersion(c.pods)
			require.Equal(t, c.version, version)
			require.Equal(t, c.images, images)
		})
	}
}
