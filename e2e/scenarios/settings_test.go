package scenarios_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// TestMistakesInTheSettings has a cluster whose namespace got wrong keys while no policy checked them.
func TestMistakesInTheSettings(t *testing.T) {
	const sources = "10.244.0.0/16,192.168.0.0/24"
	c := routed.newNamespaceWithRange(t, "10.200.20.0/24", false)
	c.createClusterWithoutGlobalIPs(withOSDs("0"))
	isReported := func(text string) {
		c.waitUntil("status reports "+text, func() bool {
			said := c.status()
			return said.Code == 1 && containsAll(said.Out, []string{"setting_invalid", text})
		})
		c.waitUntil("the condition Healthy reports "+text, func() bool {
			if c.ready() == "" {
				return false
			}
			healthy := meta.FindStatusCondition(c.addresses().Conditions, v1alpha1.ConditionHealthy)
			return healthy != nil && strings.Contains(healthy.Message, text)
		})
	}

	c.step("misspelled keys begin no migration and open no Service", func(t *testing.T) {
		before := c.templates()
		c.withoutSettingsPolicy(func() {
			c.label("migration", "false")
			c.annotate("source-range", sources)
		})
		c.label("enabled", "true")
		isReported("rook-clusterset.io/source-range of namespace")
		c.waitUntil("the migration waits", func() bool {
			step := c.addresses().Migration
			return step != nil && step.Reason == reason.SettingInvalid && c.hasWarning("SettingInvalid")
		})
		require.Equal(t, before, c.templates())
		require.Empty(t, c.loadBalancers())
	})
	c.step("Rook still replaces a mon at its ClusterIP", func(t *testing.T) {
		require.False(t, c.isGlobal(c.endpoints()[c.replaceAnyMon()]))
		require.Empty(t, c.loadBalancers())
	})
	c.step("the cluster is migrated after the repair", func(*testing.T) {
		c.annotate("source-ranges", sources)
		c.annotate("source-range", nil)
		c.label("migration", nil)
		c.waitForGlobalIPs(1)
		c.waitUntilReady()
	})
	c.step("a setting on the CephCluster opens no Service", func(*testing.T) {
		c.patch(rookstandin.NewCephCluster("", ""), "my-cluster", map[string]any{
			"metadata": map[string]any{"annotations": map[string]any{v1alpha1.SourceRangesAnnotation: sources}},
		})
		isReported("of CephCluster my-cluster has no effect there")
		c.annotate("source-ranges", "")
	})
	c.step("with a malformed range too, a new mon gets the last good settings", func(t *testing.T) {
		c.withoutSettingsPolicy(func() { c.annotate("cidr", "10.200.20.0") })
		c.replaceAnyMon()
		c.waitForGlobalIPs(1)
		for daemon, service := range c.loadBalancers() {
			require.Equal(t, strings.Split(sources, ","), service.Spec.LoadBalancerSourceRanges, daemon)
		}
	})
}

// replaceAnyMon stops a mon, and returns the ID of the one by which Rook replaces it.
func (c *cluster) replaceAnyMon() (successor string) {
	c.t.Helper()
	old := slices.Min(slices.Collect(maps.Keys(c.endpoints())))
	c.Ceph.Kill(old)
	c.waitUntil("Rook has replaced mon "+old, func() bool {
		mons := c.endpoints()
		quorum, err := c.Ceph.QuorumAt(slices.Collect(maps.Values(mons))...)
		return !mons[old].IsValid() && len(mons) == 3 && err == nil && len(quorum.Members) == 3
	})
	return slices.Max(slices.Collect(maps.Keys(c.endpoints())))
}

// withoutSettingsPolicy makes writes as if they were older than the installation.
func (c *cluster) withoutSettingsPolicy(write func()) {
	c.t.Helper()
	exempt := func(name string) {
		c.patch(&admissionregistrationv1.ValidatingAdmissionPolicyBinding{}, "rook-clusterset-namespace-settings",
			map[string]any{"spec": map[string]any{"matchResources": map[string]any{"objectSelector": map[string]any{
				"matchExpressions": []any{map[string]any{
					"key": corev1.LabelMetadataName, "operator": "NotIn", "values": []string{name},
				}},
			}}}})
		wrong := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"labels":{"rook-clusterset.io/x":""}}}`))
		c.waitUntil("the API server has the binding", func() bool {
			namespace := &corev1.Namespace{Name: c.Namespace}
			isAllowed := c.World.Plane.Client.Patch(c.t.Context(), namespace, wrong, client.DryRunAll) == nil
			return isAllowed == (name == c.Namespace)
		})
	}
	exempt(c.Namespace)
	write()
	exempt("none")
}
