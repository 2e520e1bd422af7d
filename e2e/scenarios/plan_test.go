package scenarios_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// versions returns the resource version of each object that a write of plan could create, change or delete.
func (c *cluster) versions() map[string]string {
	c.t.Helper()
	versions := map[string]string{}
	for kind, list := range map[string]client.ObjectList{
		"Service": &corev1.ServiceList{}, "ConfigMap": &corev1.ConfigMapList{}, "Pod": &corev1.PodList{},
		"Deployment": &appsv1.DeploymentList{}, "PodDisruptionBudget": &policyv1.PodDisruptionBudgetList{},
	} {
		require.NoError(c.t, c.World.Plane.Client.List(c.t.Context(), list, client.InNamespace(c.Namespace)))
		require.NoError(c.t, meta.EachListItem(list, func(item runtime.Object) error {
			object, err := meta.Accessor(item)
			versions[kind+" "+object.GetName()] = object.GetResourceVersion()
			return err
		}))
	}
	return versions
}

// diagnoser returns the flag that selects a user who only has the ClusterRole rook-clusterset-diagnose.
func (c *cluster) diagnoser() string {
	c.t.Helper()
	user := c.Namespace + "-diagnoser"
	require.NoError(c.t, c.World.Plane.Client.Create(c.t.Context(), &rbacv1.ClusterRoleBinding{
		Name:     user,
		RoleRef:  rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: "rook-clusterset-diagnose"},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.UserKind, Name: user}},
	}))
	return "--as=" + user
}

// limitLoadBalancers sets the limit of the namespace's quota. It also writes the status, as no quota controller runs.
func (c *cluster) limitLoadBalancers(limit string) {
	c.t.Helper()
	const name = corev1.ResourceServicesLoadBalancers
	api, quota := c.World.Plane.Client, &corev1.ResourceQuota{Namespace: c.Namespace, Name: "limits"}
	require.NoError(c.t, client.IgnoreAlreadyExists(api.Create(c.t.Context(), quota)))
	hard := corev1.ResourceList{name: resource.MustParse(limit)}
	c.patch(quota, quota.Name, map[string]any{"spec": map[string]any{"hard": hard}})
	before := get(c, quota.Name, quota).DeepCopy()
	quota.Status = corev1.ResourceQuotaStatus{Hard: hard, Used: corev1.ResourceList{name: quota.Status.Used[name]}}
	require.NoError(c.t, api.Status().Patch(c.t.Context(), quota, client.MergeFrom(before)))
}

func inOneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func TestPlanAndStatusSayHowFarToRaiseAQuota(t *testing.T) {
	const remedy = "Raise services.loadbalancers in ResourceQuota limits to at least 7"
	c := routed.newNamespaceWithRange(t, "10.200.57.0/24", false)
	c.createClusterWithoutGlobalIPs()
	c.plan()
	diagnoser := c.diagnoser()

	// With a limit of 2, the dry run of each Service succeeds.
	for _, limit := range []string{"2", "0"} {
		c.limitLoadBalancers(limit)
		require.Equal(t, 1, strings.Count(c.blockedPlan(), remedy), c.blockedPlan())
	}
	c.waitUntil("the diagnose role sees the quota too", func() bool {
		said, err := c.World.Run(t.Context(), "plan", "-n", c.Namespace, diagnoser)
		require.NoError(t, err)
		return said.Code == 1 && strings.Contains(inOneLine(said.Out), remedy)
	})

	c.label("enabled", "true")
	c.waitUntil("status has the number", func() bool {
		said, err := c.World.Run(t.Context(), "status", "-n", c.Namespace)
		require.NoError(t, err)
		require.NotContains(t, said.Out, "Exempt")
		return strings.Contains(inOneLine(said.Out), remedy)
	})
}

func TestPlanTriesTheWritesOfTheManager(t *testing.T) {
	c := shared.newNamespace(t, 1, false)
	c.createClusterWithoutGlobalIPs()
	c.plan()
	diagnoser := c.diagnoser()

	c.step("it changes nothing", func(t *testing.T) {
		before := c.versions()
		said, err := c.World.Run(t.Context(), "plan", "-n", c.Namespace)
		require.NoError(t, err)
		require.NotContains(t, said.Err, "tried")
		require.Equal(t, before, c.versions())
		require.Empty(t, c.exports())
		require.False(t, c.isPaused())
	})
	for _, denied := range []string{
		"services", "serviceexports", "cephclusteraddresses", "cephclusters", "deployments", "deployments/scale",
		"poddisruptionbudgets", "configmaps", "pods/eviction",
	} {
		c.step(denied, func(t *testing.T) {
			message, allow := c.deny(denied, "false")
			defer allow()
			require.Contains(t, c.blockedPlan(), message)
		})
	}
	c.step("a user who may not try them is told so", func(t *testing.T) {
		_, allow := c.deny("services", "false")
		defer allow()
		said, err := c.World.Run(t.Context(), "plan", "-n", c.Namespace, diagnoser)
		require.NoError(t, err)
		require.Zero(t, said.Code, said.Out)
		require.Contains(t, inOneLine(said.Err), "The writes of rook-clusterset weren't tried")
	})
}

func planTriesAMove(t *testing.T) {
	c := newClusterToMove(t)
	c.plan()
	before := c.templates()
	said, err := c.World.Run(t.Context(), "plan", "-n", c.Namespace)
	require.NoError(t, err)
	require.NotContains(t, said.Err, "tried")
	require.Equal(t, before, c.templates())

	message, allow := c.deny("monmoves", "false")
	defer allow()
	require.Contains(t, c.blockedPlan(), message)
}

func TestMigrationWaitsWhileTheCleanupPolicyIsSet(t *testing.T) {
	c := shared.newNamespace(t, 1, false)
	c.createClusterWithoutGlobalIPs()
	mons := c.endpoints()
	confirm := func(confirmation string) {
		c.patchCephCluster(map[string]any{"cleanupPolicy": map[string]any{"confirmation": confirmation}})
	}
	confirm("yes-really-destroy-data")
	require.Contains(t, c.blockedPlan(), "spec.cleanupPolicy.confirmation")

	c.label("enabled", "true")
	c.waitUntil("an event reports it", func() bool { return c.hasWarning("spec.cleanupPolicy.confirmation") })
	require.Equal(t, mons, c.endpoints())

	confirm("")
	c.waitForGlobalIPs(3)
}
