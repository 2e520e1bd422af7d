package manifests

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func newMonMove(namespace, mon, to string) *unstructured.Unstructured {
	from := "10.96.0.99"
	if strings.Contains(to, ":") {
		from = "fd00:96::99"
	}
	move := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "rook-clusterset.io/v1alpha1", "kind": "MonMove",
		"spec": map[string]any{"mon": mon, "from": from, "to": to, "since": "2026-12-26T12:00:00Z"},
	}}
	move.SetNamespace(namespace)
	move.SetName(v1alpha1.MonMoveName)
	move.SetLabels(map[string]string{v1alpha1.ManagedLabel: "true"})
	return move
}

// createMonMove creates a MonMove that exists until the end of the test.
func createMonMove(t *testing.T, admin client.Client, move *unstructured.Unstructured) {
	t.Helper()
	require.NoError(t, admin.Create(t.Context(), move))
	if _, isRestored, _ := unstructured.NestedString(move.Object, "spec", "objectUID"); !isRestored {
		require.NoError(t, unstructured.SetNestedField(move.Object, string(move.GetUID()), "spec", "objectUID"))
		require.NoError(t, admin.Update(t.Context(), move))
	}
	t.Cleanup(func() { require.NoError(t, admin.Delete(context.WithoutCancel(t.Context()), move)) })
}

// podAt returns a pod of the Deployment of a mon that has the address.
func (g golden) podAt(address string) *corev1.Pod {
	d := g.object.DeepCopy()
	setAddress(d, address, "init-mon-fs", "mon")
	template := d.Spec.Template
	return &corev1.Pod{
		Namespace: "rook-ceph", GenerateName: g.object.Name + "-", Labels: template.Labels,
		Spec: template.Spec,
	}
}

// admitted returns the pod as the API server would store it.
func admitted(t *testing.T, admin client.Client, pod *corev1.Pod) *corev1.Pod {
	t.Helper()
	pod = pod.DeepCopy()
	require.NoError(t, admin.Create(t.Context(), pod, client.DryRunAll))
	return pod
}

func moves(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.InitContainers,
		func(c corev1.Container) bool { return c.Name == v1alpha1.MoveMonName })
}

// awaitMove creates the MonMove for the pod, and returns the pod after the policy has changed it.
func awaitMove(t *testing.T, admin client.Client, pod *corev1.Pod, to string) *corev1.Pod {
	t.Helper()
	createMonMove(t, admin, newMonMove(pod.Namespace, pod.Labels["ceph_daemon_id"], to))
	var got *corev1.Pod
	require.Eventually(t, func() bool { got = admitted(t, admin, pod); return moves(got) }, timeout, interval,
		"the policy adds the container")
	return got
}

// requireMoveContainer checks that the policy has added the container as the last one, and has changed nothing else.
func requireMoveContainer(t *testing.T, admin client.Client, pod *corev1.Pod, to string) {
	t.Helper()
	got := awaitMove(t, admin, pod, to)
	unaffected := pod.DeepCopy()
	unaffected.Namespace = "unlabelled"
	want := admitted(t, admin, unaffected).Spec
	script, err := os.ReadFile("chart/files/move-mon.sh")
	require.NoError(t, err)
	require.NotContains(t, string(script), "$$", "the kubelet would make one $ of it")
	id := pod.Labels["ceph_daemon_id"]
	mon := want.Containers[slices.IndexFunc(want.Containers, func(c corev1.Container) bool { return c.Name == "mon" })]
	mounts := slices.DeleteFunc(slices.Clone(mon.VolumeMounts), func(m corev1.VolumeMount) bool {
		return !slices.Contains([]string{"rook-config-override", "rook-ceph-mons-keyring", "ceph-daemon-data"}, m.Name)
	})
	require.Len(t, mounts, 3)
	want.InitContainers = append(want.InitContainers, corev1.Container{
		Name: v1alpha1.MoveMonName, Image: mon.Image, ImagePullPolicy: mon.ImagePullPolicy,
		Command: []string{"bash", "-c", strings.ReplaceAll(string(script), "$(", "$$("), "move-mon"},
		Args:    []string{id, to}, Resources: mon.Resources, SecurityContext: mon.SecurityContext, VolumeMounts: mounts,
		TerminationMessagePath: "/dev/termination-log", TerminationMessagePolicy: corev1.TerminationMessageReadFile,
	})
	require.Equal(t, want, got.Spec)
}

func TestPolicyAddsTheContainerThatMovesAMon(t *testing.T) {
	_, admin := apiServer(t)
	installPolicy(t, admin)
	all := goldens(t)
	skipped := []string{"canary", "floating", "host-network", "flags-in-command"}
	for name, g := range all {
		isSkipped := slices.ContainsFunc(skipped, func(suffix string) bool { return strings.HasSuffix(name, suffix) })
		if strings.HasPrefix(name, "mon-") && !isSkipped {
			t.Run(name, func(t *testing.T) { requireMoveContainer(t, admin, g.podAt(g.ip.String()), g.ip.String()) })
		}
	}
	const to = "242.0.0.77"
	for name, change := range map[string]func(*corev1.Pod){
		"in a disabled namespace":   func(pod *corev1.Pod) { pod.Namespace = "off" },
		"without a securityContext": func(pod *corev1.Pod) { pod.Spec.Containers[0].SecurityContext = nil },
		"as another user": func(pod *corev1.Pod) {
			pod.Spec.Containers[0].SecurityContext = &corev1.SecurityContext{
				RunAsUser: new(int64(167)), ReadOnlyRootFilesystem: new(true),
				SELinuxOptions: &corev1.SELinuxOptions{Type: "spc_t"},
			}
		},
		"after a sidecar": func(pod *corev1.Pod) {
			pod.Spec.Containers = slices.Insert(pod.Spec.Containers, 0, corev1.Container{Name: "proxy", Image: "i"})
		},
	} {
		t.Run(name, func(t *testing.T) {
			pod := all["mon-v1.15.9-pvc"].podAt(to)
			change(pod)
			requireMoveContainer(t, admin, pod, to)
		})
	}
}

func TestPolicyAddsTheContainerToNoOtherPod(t *testing.T) {
	_, admin := apiServer(t)
	installPolicy(t, admin)
	const to = "242.0.0.77"
	all := goldens(t)
	mon := all["mon-v1.20.6-recorded"]
	changed := func(change func(*corev1.Pod)) *corev1.Pod {
		pod := mon.podAt(to)
		change(pod)
		return pod
	}
	asMovingMon := func(name string) *corev1.Pod {
		pod := all[name].podAt(to)
		pod.Labels["ceph_daemon_id"] = "b"
		return pod
	}
	moved := awaitMove(t, admin, mon.podAt(to), to)
	for name, pod := range map[string]*corev1.Pod{
		"another mon":                   changed(func(pod *corev1.Pod) { pod.Labels["ceph_daemon_id"] = "a" }),
		"another application":           changed(func(pod *corev1.Pod) { pod.Labels[rook.AppLabel] = "web" }),
		"a namespace without a MonMove": changed(func(pod *corev1.Pod) { pod.Namespace = "enabled" }),
		"the old address":               mon.podAt("10.96.0.99"),
		"a longer address":              mon.podAt(to + "7"),
		"a canary":                      asMovingMon("mon-v1.20.6-recorded-canary"),
		"a floating mon":                asMovingMon("mon-v1.20.6-floating"),
		"the host network":              asMovingMon("mon-v1.20.6-host-network"),
		"a copy of a pod that has it":   changed(func(pod *corev1.Pod) { pod.Spec = moved.Spec }),
	} {
		t.Run(name, func(t *testing.T) {
			require.Len(t, admitted(t, admin, pod).Spec.InitContainers, len(pod.Spec.InitContainers))
		})
	}
}

func TestPolicyIgnoresAMonMoveFromABackup(t *testing.T) {
	_, admin := apiServer(t)
	installPolicy(t, admin)
	const to = "242.0.0.77"
	pod := goldens(t)["mon-v1.20.6-recorded"].podAt(to)
	restored := newMonMove("enabled", pod.Labels["ceph_daemon_id"], to)
	require.NoError(t, unstructured.SetNestedField(restored.Object, "uid-of-the-original", "spec", "objectUID"))
	createMonMove(t, admin, restored)
	// One watch delivers both, so the policy has the restored one too.
	awaitMove(t, admin, pod, to)

	pod.Namespace = "enabled"
	require.False(t, moves(admitted(t, admin, pod)))
}

// setAddress sets --public-addr in the named containers.
func setAddress(d *appsv1.Deployment, address string, containers ...string) {
	for _, c := range slices.Concat(d.Spec.Template.Spec.InitContainers, d.Spec.Template.Spec.Containers) {
		for i, arg := range c.Args {
			if slices.Contains(containers, c.Name) && strings.HasPrefix(arg, "--public-addr=") {
				c.Args[i] = "--public-addr=" + address
			}
		}
	}
}
