package scenarios_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
)

// Rook removes the new mon after each attempt, so between two attempts no object of Rook shows the problem.
func TestRejectedFailoversMakeTheClusterUnhealthy(t *testing.T) {
	c := shared.newNamespace(t, 1, true)
	c.createCephCluster()
	c.startOperator()
	c.waitForGlobalIPs(3)
	c.waitUntil("the cluster is healthy", func() bool { return c.status().Code == 0 })

	c.step("the rejection outlasts the attempt", func(t *testing.T) {
		c.World.MCS.SetFault(c.Namespace, "rook-ceph-mon-d", mcsstandin.Fault{NoAllocation: true})
		// Rook keeps trying. A pod stores only one rejection in 30 s, and the cluster's first mon has just had one.
		c.waitUntil("the leader has seen it", func() bool {
			require.Error(t, c.Operator.FailOver(t.Context(), "b"))
			_, isSeen := c.addresses().Since["rook_blocked"]
			return isSeen
		})
		said := c.status()
		require.Equal(t, 3, said.Code, said.Out)
		require.Contains(t, said.Out, `"state": "rook_blocked"`)
		require.NotContains(t, c.events(), "RookBlocked", "a single rejection is normal")
	})
	c.step("after five minutes, status, the metrics and an event report it", func(t *testing.T) {
		began := time.Now().Add(-6 * time.Minute).UTC().Format(time.RFC3339)
		patch := client.RawPatch(types.MergePatchType,
			fmt.Appendf(nil, `{"status":{"since":{"rook_blocked":%q}}}`, began))
		c.waitUntil("the CephCluster has an event", func() bool {
			// The leader can overwrite the time with the one that it has just read.
			require.NoError(t, c.World.Plane.Client.Status().Patch(t.Context(), addressesObject(c.Namespace), patch))
			return slices.Contains(c.events(), "RookBlocked")
		})
		require.True(t, c.hasWarning("rejects Rook's writes", `mon "d"`))
		require.Equal(t, 1, c.status().Code)
		require.Contains(t, c.metrics(),
			`{class="unhealthy",cluster="my-cluster",namespace="`+c.Namespace+`",state="rook_blocked"} 1`)
	})
	c.step("it ends when Rook has created a mon", func(t *testing.T) {
		c.World.MCS.SetFault(c.Namespace, "rook-ceph-mon-d", mcsstandin.Fault{})
		c.waitUntil("Rook has replaced mon b", func() bool { return c.Operator.FailOver(t.Context(), "b") == nil })
		c.reconcile()
		c.waitUntil("the cluster is healthy", func() bool { return c.status().Code == 0 })
	})
}
