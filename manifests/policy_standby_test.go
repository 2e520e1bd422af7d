package manifests

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// The API server has seen the agent installed and removed before, which a policy with a ConfigMap wouldn't survive.
func TestPolicyKeepsANewPVCFromShadowingAStandbyCopy(t *testing.T) {
	admin, agent := installAgent(t)
	guarded, other := newNamespace(t, admin, nil), newNamespace(t, admin, nil)
	create := func(change func(*corev1.PersistentVolumeClaim)) error {
		claim := standbyPVC(guarded)
		claim.Name, claim.Spec.VolumeName = "data", ""
		change(claim)
		return admin.Create(t.Context(), claim, client.DryRunAll)
	}
	unchanged := func(*corev1.PersistentVolumeClaim) {}
	replacing := func(volume string) func(*corev1.PersistentVolumeClaim) {
		return func(c *corev1.PersistentVolumeClaim) {
			c.Annotations = map[string]string{v1alpha1.ReplacesAnnotation: volume}
		}
	}
	require.NoError(t, create(unchanged), "without a list")

	list := &v1alpha1.StandbyClaims{ObjectMeta: named("rook-ceph", v1alpha1.AgentName, nil)}
	require.Eventually(t, func() bool { return agent.Create(t.Context(), list) == nil }, timeout, interval)
	require.NoError(t, agent.Get(t.Context(), client.ObjectKeyFromObject(list), list))
	list.Volumes = map[string]string{guarded + "/data": "pvc-1"}
	require.NoError(t, agent.Update(t.Context(), list))
	require.Eventually(t, func() bool { return create(unchanged) != nil }, timeout, interval)

	const denial = "give the PVC the annotation " + v1alpha1.ReplacesAnnotation + ": pvc-1"
	for name, c := range map[string]struct {
		change func(*corev1.PersistentVolumeClaim)
		denial string
	}{
		"the PVC of a manifest":        {unchanged, denial},
		"a PVC for the copy":           {func(c *corev1.PersistentVolumeClaim) { c.Spec.VolumeName = "pvc-1" }, ""},
		"another name":                 {func(c *corev1.PersistentVolumeClaim) { c.Name = "logs" }, ""},
		"a generated name":             {func(c *corev1.PersistentVolumeClaim) { c.Name = "" }, ""},
		"another namespace":            {func(c *corev1.PersistentVolumeClaim) { c.Namespace = other }, ""},
		"a replacement on purpose":     {replacing("pvc-1"), ""},
		"an annotation from last time": {replacing("pvc-0"), denial},
	} {
		t.Run(name, func(t *testing.T) { requireDenial(t, create(c.change), c.denial) })
	}

	require.NoError(t, admin.Delete(t.Context(), list))
	require.Eventually(t, func() bool { return create(unchanged) == nil }, timeout, interval, "it fails open")
}
