package scenarios_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/recorder"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestMigration(t *testing.T) {
	c := shared.newNamespace(t, 1, false)
	c.migrate()
	journal := c.Operator.Journal().Entries()
	journal = journal[slices.IndexFunc(journal, func(e rookstandin.Entry) bool {
		return e.Event == rookstandin.FailoverStarted
	}):]
	reconciles := slices.DeleteFunc(journal, func(e rookstandin.Entry) bool {
		return e.Event != rookstandin.ReconcileSucceeded
	})
	require.LessOrEqual(t, len(reconciles), 3, "Rook reconciles at most once for each mon")
	c.waitUntil("the condition is true", func() bool { return c.ready() == "True Ok" })
	c.step("a disabled namespace goes back to ClusterIPs", func(t *testing.T) {
		if testing.Short() {
			t.Skip("not part of the main scenario")
		}
		c.label("enabled", "false")
		c.waitUntil("the condition reports it", func() bool { return c.ready() == "False NamespaceNotEnabled" })
		c.patchCephCluster(map[string]any{"logCollector": map[string]any{"enabled": true}})
		c.waitUntil("Rook has restarted the OSDs without global IPs", func() bool { return c.osdsAtClusterIPs(3) })
		require.Len(t, c.exports(), 6, "the global IPs are kept")
	})
}

// Since 2026, Submariner refuses the exports of some namespaces. A new mon would get no address there.
func TestMigrationInADeniedNamespace(t *testing.T) {
	shared.enter(t, 1)
	if *submariner019 {
		t.Skip("Submariner 0.19 denies no namespace")
	}
	c := newCluster(t, shared.World, deniedNamespace, false)
	c.createClusterWithoutGlobalIPs()
	mons := c.endpoints()
	c.label("enabled", "true")
	c.waitUntil("an event reports it", func() bool { return slices.Contains(c.events(), "NamespaceRestricted") })
	require.Equal(t, mons, c.endpoints())

	c.step("it begins when Submariner allows the namespace", func(t *testing.T) {
		config := &corev1.ConfigMap{
			Data: map[string]string{"import-namespace-allow-list": "openshift-storage," + c.Namespace},
		}
		config.Namespace, config.Name = mcsstandin.OperatorNamespace, mcsstandin.AgentConfigMap
		require.NoError(t, c.World.Plane.Client.Create(t.Context(), config))
		c.World.MCS.RestartLighthouse(0)
		c.waitForGlobalIPs(3)
	})
}

// Rook's operator and its toolbox would prefer this option to the mons that the migration creates.
func TestMigrationWaitsWhileTheOverrideNamesTheMons(t *testing.T) {
	c := shared.newNamespace(t, 1, false)
	c.createClusterWithoutGlobalIPs()
	mons := c.endpoints()
	override := func(conf string) {
		c.patch(&corev1.ConfigMap{}, "rook-config-override", map[string]any{"data": map[string]any{"config": conf}})
	}
	override("[global]\nmon_host = rook-ceph-mon-a." + c.Namespace + ".svc:3300\n")
	require.Contains(t, c.blockedPlan(), "mon_host in [global] of ConfigMap "+c.Namespace+"/rook-config-override")

	c.label("enabled", "true")
	c.waitUntil("an event reports it", func() bool { return slices.Contains(c.events(), "MonHostFixed") })
	require.Equal(t, mons, c.endpoints())

	override("[global]\n")
	c.waitForGlobalIPs(3)
}

// migrate creates a cluster in a namespace that is not enabled, enables it, and waits until all daemons are at their
// global IPs. Never more than one of them may be down.
func (c *cluster) migrate() {
	c.t.Helper()
	c.createClusterWithoutGlobalIPs()
	pods, err := recorder.Watch(c.t.Context(), c.World.Plane.Client, c.Namespace)
	require.NoError(c.t, err)
	c.waitUntil("all daemons are up", func() bool { return len(pods.Up()) == 6 })

	c.label("enabled", "true")
	c.waitForGlobalIPs(3)
	require.Empty(c.t, pods.Violations())
}

// createClusterWithoutGlobalIPs creates a cluster in a namespace that is not enabled.
func (c *cluster) createClusterWithoutGlobalIPs(options ...func(*rookstandin.Options)) {
	c.t.Helper()
	c.createCephCluster(func(spec map[string]any) {
		spec["healthCheck"] = map[string]any{"daemonHealth": map[string]any{"mon": map[string]any{"timeout": "1s"}}}
	})
	// Rook reverts a failover if the pod of the new mon starts too late.
	c.startOperator(append(options, reportsHealth, func(o *rookstandin.Options) { o.Timing.QuorumTries = 300 })...)
	c.waitForRook()
	if c.World.MCS != nil {
		require.Empty(c.t, c.exports(), "without the label, nothing is exported")
	}
	require.Empty(c.t, c.loadBalancers(), "without the label, nothing is exported")
	require.False(c.t, c.monsAtGlobalIPs(3))
}

// reportsHealth makes Rook write the health of Ceph into the status of the CephCluster. No daemon is migrated without
// it. As with real Rook, a reconcile takes longer than a status.
func reportsHealth(o *rookstandin.Options) {
	o.Timing.StatusInterval, o.Timing.PrepareJob = 300*time.Millisecond, 3*time.Second
}

// Rook 0.9 gave mons the port 6790. Later releases keep it in the list, and write it into the Services.
func TestMonsWithTheOldPortAreMigrated(t *testing.T) {
	c := shared.newNamespace(t, 1, false)
	c.createClusterWithoutGlobalIPs()
	list := get(c, rookstandin.EndpointsConfigMap, &corev1.ConfigMap{}).Data["data"]
	c.patch(&corev1.ConfigMap{}, rookstandin.EndpointsConfigMap,
		map[string]any{"data": map[string]any{"data": strings.ReplaceAll(list, ":6789", ":6790")}})
	c.reconcile()
	require.EqualValues(t, 6790, get(c, "rook-ceph-mon-a", &corev1.Service{}).Spec.Ports[0].Port)

	c.label("enabled", "true")
	c.waitForGlobalIPs(3)
	require.NotContains(t, get(c, rookstandin.EndpointsConfigMap, &corev1.ConfigMap{}).Data["data"], ":6790")
}

// A leader that has lost its record finds the stopped mon by the field manager of its scale.
func TestAPIServerRecordsWhoStoppedAMon(t *testing.T) {
	c := shared.newNamespace(t, 1, false)
	// Rook's default timeout keeps it from replacing the mon.
	c.createCephCluster()
	c.startOperator(reportsHealth)
	c.waitForRook()
	c.label("enabled", "true")
	c.waitUntil("mon a is stopped", func() bool { return *c.deployment("rook-ceph-mon-a").Spec.Replicas == 0 })
	require.True(t, inventory.ReadRollout(c.deployment("rook-ceph-mon-a")).ScaledByMigration)
}
