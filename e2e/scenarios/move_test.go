package scenarios_test

import (
	"context"
	"maps"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/recorder"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// eachOnce has the restarts of a whole migration.
var eachOnce = map[string]int{"mon-a": 1, "mon-b": 1, "mon-c": 1, "osd-0": 1, "mgr-a": 1, "mgr-b": 1}

func monsMoveThereAndBack(t *testing.T) {
	c := withNetwork.newNamespace(t, 1, false)
	c.createClusterForMoves("10m")
	clusterIPs := c.endpoints()

	migrate := func(start func()) {
		moves := c.observeMoves()
		pods, err := recorder.Watch(c.t.Context(), c.World.Plane.Client, c.Namespace)
		require.NoError(c.t, err)
		start()
		c.waitUntilMgrsKnowTheMons()
		c.waitUntilMovesEnd()
		c.requireCopies("EndpointSlice rook-ceph-active-mons-ipv4", "CephConnection "+c.Namespace)
		c.reconcile()
		require.Equal(c.t, eachOnce, moves.end())
		moves.requireStandbyFirst()
		require.Empty(c.t, pods.Violations())
		require.Zero(c.t, c.Operator.Journal().Count(rookstandin.FailoverStarted))
		require.ElementsMatch(c.t, addressesOf(c.Ceph.Monmap()), c.peerToken())
	}
	toGlobalIPs := func(t *testing.T) {
		migrate(func() {
			c.label("rollback", "false")
			c.label("enabled", "true")
			c.followMigration("migrated")
			require.ElementsMatch(t, addressesOf(c.Ceph.Monmap()), c.peerToken())
			c.waitForGlobalIPs(1)
		})
		c.waitUntilReady()
		c.requireMonStates("ok")
		require.Contains(t, c.plan(), "Nothing to migrate")
	}
	back := func(t *testing.T) {
		c.label("migrate", "false")
		c.label("rollback", "true")
		require.Regexp(t, `(?s)rook-ceph-mon-a .*`+clusterIPs["a"].String()+`.*[Pp]eer`, c.plan())
		c.requireWaitFails("is suspended")
		migrate(func() {
			c.label("migrate", "true")
			c.followMigration("rolled back")
			require.True(t, c.monsAreAt(clusterIPs) && c.osdsAtClusterIPs(1), "all daemons are back")
		})
		c.waitUntil("the exports are removed", func() bool { return len(c.exports())+len(c.loadBalancers()) == 0 })
		c.waitUntil("the condition reports it", func() bool { return strings.HasSuffix(c.ready(), " RolledBack") })
		c.requireMonStates("at_cluster_ip")
		records := &corev1.ConfigMap{
			Namespace: c.Namespace, Name: v1alpha1.PeerTokensName,
			Data: map[string]string{"west.pool.mirrored": "unusable"},
		}
		require.NoError(t, c.World.Plane.Client.Create(t.Context(), records))
		require.NotContains(t, c.command("status"), "west", "no token can be renewed after a rollback")
		require.NoError(t, c.World.Plane.Client.Delete(t.Context(), records))
	}

	c.step("plan shows both methods", func(t *testing.T) {
		require.Regexp(t, `(?s)move \(selected.*about.*replace: about`, c.plan())
	})
	c.step("status doesn't wait for a namespace that isn't enabled", func(*testing.T) {
		c.requireWaitFails("enabled=true label")
	})
	c.step("to the global IPs of MCS", toGlobalIPs)
	c.step("back from MCS", back)
	c.setRange("10.200.1.0/24")
	c.step("to the global IPs of the range provider", toGlobalIPs)
	c.step("back from the range provider", back)
}

// waitWithStatus runs status --wait, and returns its exit code and its output in one line.
func (c *cluster) waitWithStatus() (code int, text string) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), process.HangTimeout)
	defer cancel()
	said, err := c.World.Run(ctx, "status", "-n", c.Namespace, "--wait")
	require.NoError(c.t, err)
	c.t.Logf("status --wait:\n%s%s", said.Err, said.Out)
	return said.Code, strings.Join(strings.Fields(said.Err+said.Out), " ")
}

// followMigration asserts that status --wait shows the progress of a healthy migration, and only ends after it.
func (c *cluster) followMigration(verb string) {
	c.t.Helper()
	code, text := c.waitWithStatus()
	require.Zero(c.t, code)
	require.Regexp(c.t, `[0-3] of 4 daemons `+verb+`, about \d+ minutes? left; rook-ceph-mon-`, text)
	require.NotRegexp(c.t, "mon_keeps_cluster_ip|not_advertised|persists", text)
	require.Nil(c.t, c.move())
	require.False(c.t, c.isPaused())
	require.True(c.t, c.monsAreAt(c.Ceph.Monmap()))
}

// requireWaitFails asserts that status --wait exits with 1, and gives this reason.
func (c *cluster) requireWaitFails(why string) {
	c.t.Helper()
	code, text := c.waitWithStatus()
	require.Equal(c.t, 1, code)
	require.Contains(c.t, text, why)
}

// createClusterForMoves creates a cluster with three mons, two mgrs and one OSD.
func (c *cluster) createClusterForMoves(monTimeout string, edits ...func(spec map[string]any)) {
	c.t.Helper()
	c.createRookDeployment()
	c.createCephCluster(append(edits, func(spec map[string]any) {
		spec["mgr"] = map[string]any{"count": int64(2)}
		spec["healthCheck"] = map[string]any{
			"daemonHealth": map[string]any{"mon": map[string]any{"timeout": monTimeout}},
		}
	})...)
	c.startOperator(withOSDs("0"), func(o *rookstandin.Options) {
		o.Timing.QuorumTries = 300
		o.Timing.StatusInterval, o.Timing.PrepareJob = time.Second, 1500*time.Millisecond
	})
	c.waitForRook()
}

// monsAreAt returns whether exactly these mons are in quorum, and the monmap and Rook have them at these addresses.
func (c *cluster) monsAreAt(want map[string]netip.Addr) bool {
	return len(c.Ceph.InQuorum()) == len(want) && maps.Equal(want, c.Ceph.Monmap()) && maps.Equal(want, c.endpoints())
}

func addressesOf(mons map[string]netip.Addr) (addresses []netip.Addr) {
	for _, address := range mons {
		addresses = append(addresses, address)
	}
	return addresses
}

// move returns the spec of the MonMove, or nil if there is none.
func (c *cluster) move() map[string]string {
	c.t.Helper()
	object := world.Object("rook-clusterset.io/v1alpha1", "MonMove", c.Namespace, "current")
	require.NoError(c.t,
		client.IgnoreNotFound(c.World.Plane.Client.Get(c.t.Context(), client.ObjectKeyFromObject(object), object)))
	spec, _, _ := unstructured.NestedStringMap(object.Object, "spec")
	return spec
}

// waitUntilMovesEnd waits until no mon moves, Rook is not paused, and all that Rook has stored agrees with the monmap.
func (c *cluster) waitUntilMovesEnd() {
	c.t.Helper()
	c.waitUntil("the MonMove is deleted", func() bool { return c.move() == nil })
	c.waitUntil("Rook is resumed", func() bool { return !c.isPaused() })
	c.waitUntil("Rook knows all mons", func() bool { return c.monsAreAt(c.Ceph.Monmap()) })
	for id, address := range c.Ceph.Monmap() {
		require.Contains(c.t, c.monList(), id+"="+address.String()+":")
		require.Equal(c.t, address.String(), c.advertised()["mon-"+id])
	}
}

func (c *cluster) monList() string {
	c.t.Helper()
	return get(c, rookstandin.EndpointsConfigMap, &corev1.ConfigMap{}).Data["data"]
}

func (c *cluster) waitUntilMgrsKnowTheMons() {
	c.t.Helper()
	c.waitUntil("both mgrs would come back after ceph mgr fail", func() bool {
		return c.Ceph.MgrCanRespawn("a") && c.Ceph.MgrCanRespawn("b")
	})
}

// waitForMigration waits until the stored status has the reason for the migration.
func (c *cluster) waitForMigration(code reason.Code) {
	c.t.Helper()
	c.waitUntil("the migration reports "+string(code), func() bool {
		if c.ready() == "" {
			return false
		}
		migration := c.addresses().Migration
		return migration != nil && migration.Reason == code
	})
}

// requireMonStates waits until status has no problem, and asserts the state and the address of each mon in it.
func (c *cluster) requireMonStates(state string) {
	c.t.Helper()
	var said statusOutput
	c.waitUntil("status reports no problem", func() bool { said = c.status(); return said.Code == 0 })
	shown := map[string]netip.Addr{}
	for _, d := range said.Daemons {
		if d.Type == "mon" {
			require.Equal(c.t, state, d.State, said.Out)
			shown[d.ID], _ = netip.ParseAddr(d.Deployment)
		}
	}
	require.Equal(c.t, c.Ceph.Monmap(), shown)
}

func lastMonWaitsForANode(t *testing.T) {
	// The node would block the plans of other scenarios.
	c := withNetwork.newNamespace(t, networkSlots, false)
	node := &corev1.Node{Name: "away"}
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown}}
	require.NoError(t, c.World.Plane.Client.Create(t.Context(), node))
	defer func() { require.NoError(t, c.World.Plane.Client.Delete(t.Context(), node)) }()
	c.createClusterForMoves("10m")
	clusterIPs := c.endpoints()
	require.Contains(t, c.blockedPlan(), "node away is not Ready", "before any mon has moved")
	c.label("enabled", "true")
	c.waitForMigration(reason.NodeAway)
	c.waitForRookStatus()
	require.Contains(t, c.blockedPlan(), "node away is not Ready")
	require.Equal(t, clusterIPs["c"], c.Ceph.Monmap()["c"])
	require.Len(t, c.Ceph.InQuorum(), 3)
	require.False(t, c.isPaused())

	c.annotate("ignore-nodes", "away")
	c.waitForGlobalIPs(1)
}
