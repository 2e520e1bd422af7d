package scenarios_test

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

func TestNewDaemonsKeepRooksAddressesWhileTheMigrationIsSuspended(t *testing.T) {
	c := shared.newNamespace(t, 1, false)
	// Rook's default timeout keeps it from replacing a mon before the test does.
	c.createCephCluster()
	c.startOperator(reportsHealth, func(o *rookstandin.Options) { o.Timing.QuorumTries = 300 })
	c.waitForRook()
	c.label("migrate", "false")
	c.label("enabled", "true")
	c.waitForMigration(reason.MigrationOff)

	c.step("a recreated OSD", func(*testing.T) { c.requireRecreatedOSDAtPodIP("0") })
	c.step("a replacement mon", func(*testing.T) { c.requireReplacementAtClusterIP("c", "d") })
	c.step("but not the replacement of a mon that the migration has stopped", func(t *testing.T) {
		c.label("migrate", "true")
		c.waitUntil("mon a is stopped", func() bool { return *c.deployment("rook-ceph-mon-a").Spec.Replicas == 0 })
		c.label("migrate", "false")
		require.NoError(t, c.Operator.FailOver(t.Context(), "a"))
		require.True(t, c.isGlobal(c.Ceph.Monmap()["e"]), c.Ceph.Monmap())
	})
}

func unreachableAddressesAreNotHandedOut(t *testing.T) {
	c := withNetwork.newNamespace(t, 1, false)
	c.createClusterForMoves("10m")
	c.label("migrate", "false")
	c.label("enabled", "true")
	for _, daemon := range []string{"mon-a", "mon-b", "mon-c", "osd-0"} {
		var address netip.Addr
		c.waitUntil(daemon+" has a global IP", func() bool {
			address = c.globalIP("rook-ceph-" + daemon)
			return address.IsValid()
		})
		c.World.Network.Cut(address)
		defer c.World.Network.Restore(address)
	}
	c.label("migrate", "true")
	c.waitForMigration(reason.NewAddressUnreachable)

	c.step("a recreated OSD", func(*testing.T) { c.requireRecreatedOSDAtPodIP("0") })
	c.step("a replacement mon", func(*testing.T) { c.requireReplacementAtClusterIP("c", "d") })
}

func (c *cluster) requireRecreatedOSDAtPodIP(id string) {
	c.t.Helper()
	name := "rook-ceph-osd-" + id
	c.waitUntil("the OSD has a global IP", func() bool { return c.osdGlobalIP(id).IsValid() })
	address, old := c.osdGlobalIP(id), c.deployment(name)
	require.NoError(c.t, c.World.Plane.Client.Delete(c.t.Context(), old))
	c.reconcile()
	recreated := c.deployment(name)
	require.NotEqual(c.t, old.UID, recreated.UID)
	require.NotContains(c.t, recreated.Spec.Template.Spec.Containers[0].Args, "--public-addr="+address.String())
	require.Equal(c.t, old.Spec.Template.Spec.Containers[0].Args, recreated.Spec.Template.Spec.Containers[0].Args)
}

func (c *cluster) requireReplacementAtClusterIP(lost, successor string) {
	c.t.Helper()
	require.NoError(c.t, c.Operator.FailOver(c.t.Context(), lost))
	clusterIP := get(c, "rook-ceph-mon-"+successor, &corev1.Service{}).Spec.ClusterIP
	require.Equal(c.t, clusterIP, c.Ceph.Monmap()[successor].String())
	require.Contains(c.t, c.monList(), successor+"="+clusterIP+":")
}
