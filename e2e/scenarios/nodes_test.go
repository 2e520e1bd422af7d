package scenarios_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// plan waits until plan finds no problem, such as an OSD that is still starting, and returns its output.
func (c *cluster) plan() (output string) {
	c.t.Helper()
	c.waitUntil("plan exits with 0", func() bool {
		said, err := c.World.Run(c.t.Context(), "plan", "-n", c.Namespace)
		require.NoError(c.t, err)
		require.Less(c.t, said.Code, 2, said.Err)
		output = said.Out
		return said.Code == 0
	})
	return output
}

// blockedPlan asserts that plan exits with 1, and returns the problems that it begins with in one line.
func (c *cluster) blockedPlan() string {
	c.t.Helper()
	said, err := c.World.Run(c.t.Context(), "plan", "-n", c.Namespace)
	require.NoError(c.t, err)
	require.Equal(c.t, 1, said.Code, "%s%s", said.Out, said.Err)
	problems, _, _ := strings.Cut(said.Out, "\nNAME ")
	return strings.Join(strings.Fields(problems), " ")
}

// cordon cordons or uncordons a node. All scenarios of a stage share the nodes.
func (c *cluster) cordon(node string, isCordoned bool) {
	c.t.Helper()
	patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"unschedulable":%t}}`, isCordoned))
	require.NoError(c.t,
		c.World.Plane.Client.Patch(c.t.Context(), &corev1.Node{Name: node}, patch))
}

func (c *cluster) nodeOf(deployment string) string {
	return c.deployment(deployment).Spec.Template.Spec.NodeSelector[corev1.LabelHostname]
}

func migrationRespectsNodesAndPolicies(t *testing.T) {
	c := withNetwork.newNamespace(t, networkSlots, false)
	c.createClusterForMoves("10m")
	clusterIPs, node := c.endpoints(), c.nodeOf("rook-ceph-mon-a")
	moves := c.observeMoves()
	c.cordon(node, true)
	defer c.cordon(node, false)

	c.step("plan names the node, and mentions the NetworkPolicy", func(t *testing.T) {
		deny := &networkingv1.NetworkPolicy{Namespace: c.Namespace, Name: "deny"}
		require.NoError(t, c.World.Plane.Client.Create(t.Context(), deny))
		problems := c.blockedPlan()
		require.Contains(t, problems, "node "+node+" is cordoned")
		require.Contains(t, problems, "Namespace "+c.Namespace+" has NetworkPolicies")
		require.NoError(t, c.World.Plane.Client.Delete(t.Context(), deny))
	})
	c.step("plan names a pool without redundancy, and pods that Pod Security rejects", func(t *testing.T) {
		pool := world.Object("ceph.rook.io/v1", "CephBlockPool", c.Namespace, "scratch")
		pool.Object["spec"] = map[string]any{"replicated": map[string]any{"size": int64(1)}}
		require.NoError(t, c.World.Plane.Client.Create(t.Context(), pool))
		enforce := func(level any) {
			labels := map[string]any{"pod-security.kubernetes.io/enforce": level}
			c.patch(&corev1.Namespace{}, c.Namespace, map[string]any{"metadata": map[string]any{"labels": labels}})
		}
		require.NotContains(t, c.blockedPlan(), "rejects its pod")
		enforce("restricted")
		c.waitUntil("plan names the pod", func() bool {
			return strings.Contains(c.blockedPlan(), "would stay down after its restart")
		})
		require.Contains(t, c.blockedPlan(), "violates PodSecurity")
		require.Contains(t, c.blockedPlan(), "no redundancy: CephBlockPool scratch")
		enforce(nil)
		require.NoError(t, c.World.Plane.Client.Delete(t.Context(), pool))
	})
	c.step("a leader that reaches no mon doesn't report a lost quorum", func(t *testing.T) {
		c.label("migrate", "false")
		c.label("enabled", "true")
		c.waitUntil("all daemons have global IPs", func() bool {
			return c.ready() != "" && len(c.addresses().Daemons) == 4
		})
		var cut []netip.Addr
		for id, clusterIP := range clusterIPs {
			cut = append(cut, clusterIP, c.globalIP("rook-ceph-mon-"+id))
		}
		for _, address := range cut {
			c.World.Network.Cut(address)
		}
		c.label("migrate", "true")
		c.waitForMigration(reason.AddressUnchecked)
		said := c.status()
		require.Equal(t, 2, said.Code, said.Out)
		require.Contains(t, said.Out, "ports 3300 and 6789")
		require.NotContains(t, said.Out, "recovery")
		for _, address := range cut {
			c.World.Network.Restore(address)
		}
	})
	c.step("the CSI driver gets the address of the first mon while Rook is paused", func(t *testing.T) {
		connection := world.Object("csi.ceph.io/v1", "CephConnection", "", "")
		c.waitUntil("the second mon moves", func() bool { return c.Ceph.Monmap()["c"] != clusterIPs["c"] })
		require.Contains(t, fmt.Sprint(get(c, c.Namespace, connection).Object["spec"]),
			c.Ceph.Monmap()["b"].String()+":")
	})
	c.step("the mon of the cordoned node waits, and moves when the node is back", func(t *testing.T) {
		c.waitUntil("only mon a remains", func() bool {
			step := c.addresses().Migration
			return step.Reason == reason.CannotStart && step.Daemon == "rook-ceph-mon-a"
		})
		c.waitUntilMovesEnd()
		require.Equal(t, clusterIPs["a"], c.Ceph.Monmap()["a"])
		c.cordon(node, false)
		c.waitUntilHealed()
		require.Equal(t, eachOnce, moves.end())
	})
}

// evict returns the result of the eviction of a mon as a dry run.
func (c *cluster) evict(id string) error {
	pods := &corev1.PodList{}
	require.NoError(c.t, c.World.Plane.Client.List(c.t.Context(), pods, client.InNamespace(c.Namespace),
		client.MatchingLabels{"app": "rook-ceph-mon", "ceph_daemon_id": id}))
	require.Len(c.t, pods.Items, 1)
	return c.World.Plane.Client.SubResource("eviction").Create(c.t.Context(), &pods.Items[0], &policyv1.Eviction{},
		client.DryRunAll)
}

func drainsWaitForAStoppedMon(t *testing.T) {
	c := withNetwork.newNamespace(t, networkSlots, false)
	c.createClusterForMoves("10m")
	c.label("mon-migration", "replace")
	c.label("migrate", "false")
	c.label("enabled", "true")
	c.waitForMigration(reason.MigrationOff)
	c.reconcile()

	c.step("a mon whose PV is on a cordoned node holds the restarts up", func(t *testing.T) {
		node := c.nodeOf("rook-ceph-mon-b")
		c.putOnLocalVolume("rook-ceph-mon-b", node)
		c.cordon(node, true)
		defer c.cordon(node, false)
		c.label("migrate", "true")
		c.waitForMigration(reason.CannotStart)
		require.Contains(t, c.addresses().Migration.Message, `mon "b" has to restart first`)
	})
	c.step("no other mon can be evicted while one is stopped, also under a new leader", func(t *testing.T) {
		c.waitUntil("mon a is stopped", func() bool { return *c.deployment("rook-ceph-mon-a").Spec.Replicas == 0 })
		require.True(t, apierrors.IsTooManyRequests(c.evict("c")))
		c.killReplicas()
		require.True(t, apierrors.IsTooManyRequests(c.evict("c")))
		said, err := c.World.Run(t.Context(), "check", "--uninstall", "-n", c.Namespace)
		require.NoError(t, err)
		require.Equal(t, 1, said.Code, said.Out)

		budget := get(c, v1alpha1.MonBudgetName, &policyv1.PodDisruptionBudget{})
		require.NoError(t, c.World.Plane.Client.Delete(t.Context(), budget))
		c.startReplicas()
		c.waitUntil("the new leader restores the budget", func() bool { return c.evict("c") != nil })
	})
	c.step("the drain can go on once the mon is replaced", func(t *testing.T) {
		c.label("migrate", "false")
		require.NoError(t, c.Operator.FailOver(t.Context(), "a"))
		c.waitUntil("mon c can be evicted", func() bool { return c.evict("c") == nil })
		require.Len(t, c.Ceph.InQuorum(), 3)
	})
}

// putOnLocalVolume ties a daemon to its node by a PV instead of a node selector, as Rook does for a mon on a PVC.
func (c *cluster) putOnLocalVolume(deployment, node string) {
	c.t.Helper()
	size := corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}
	modes := []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	onNode := corev1.NodeSelectorRequirement{Key: corev1.LabelHostname, Operator: "In", Values: []string{node}}
	volume := &corev1.PersistentVolume{
		Name: c.Namespace + "-" + deployment,
		Spec: corev1.PersistentVolumeSpec{
			Capacity: size, AccessModes: modes,
			PersistentVolumeSource: corev1.PersistentVolumeSource{Local: &corev1.LocalVolumeSource{Path: "/mnt/mon"}},
			NodeAffinity: &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{
				NodeSelectorTerms: []corev1.NodeSelectorTerm{
					{MatchExpressions: []corev1.NodeSelectorRequirement{onNode}},
				},
			}},
		},
	}
	claim := &corev1.PersistentVolumeClaim{
		Namespace: c.Namespace, Name: deployment,
		Spec: corev1.PersistentVolumeClaimSpec{
			VolumeName: volume.Name, AccessModes: modes, Resources: corev1.VolumeResourceRequirements{Requests: size},
		},
	}
	require.NoError(c.t, c.World.Plane.Client.Create(c.t.Context(), volume))
	require.NoError(c.t, c.World.Plane.Client.Create(c.t.Context(), claim))
	source := corev1.VolumeSource{
		PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name},
	}
	volumes := append(c.deployment(deployment).Spec.Template.Spec.Volumes,
		corev1.Volume{Name: "store", VolumeSource: source})
	c.patch(&appsv1.Deployment{}, deployment, map[string]any{"spec": map[string]any{"template": map[string]any{
		"spec": map[string]any{"nodeSelector": nil, "volumes": volumes},
	}}})
}
