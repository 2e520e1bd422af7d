package scenarios_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

// newClusterToMove returns a cluster at ClusterIPs whose daemons have global IPs, and whose migration is paused.
func newClusterToMove(t *testing.T, edits ...func(spec map[string]any)) *cluster {
	t.Helper()
	c := withNetwork.newNamespace(t, 1, false)
	c.createClusterForMoves("10m", edits...)
	c.label("mon-migration", "move")
	c.label("migrate", "false")
	c.label("enabled", "true")
	c.waitUntil("all daemons have global IPs", func() bool {
		return c.ready() != "" && len(c.addresses().Daemons) == 4
	})
	return c
}

// beginMove lets the migration run until the container of the mon waits before a step. No other move begins after it.
func (c *cluster) beginMove(id string, step ceph.MoveStep) {
	c.t.Helper()
	c.Ceph.HoldMove(id, step)
	c.label("migrate", "true")
	c.waitUntil(fmt.Sprintf("mon %s is about to %s", id, step), func() bool { return c.Ceph.IsMoveHeld(id) })
	c.label("migrate", "false")
}

func (c *cluster) requireMoved(id string) {
	c.t.Helper()
	c.waitUntilMovesEnd()
	require.Equal(c.t, c.globalIP("rook-ceph-mon-"+id), c.Ceph.Monmap()[id])
}

// forgetFailedMoves ends the wait before the next try, which is only stored in the status.
func (c *cluster) forgetFailedMoves() {
	c.t.Helper()
	c.deleteObject()
	c.waitUntil("the leader has stored the state", func() bool { return c.ready() != "" })
}

func movesSurviveInterruptions(t *testing.T) {
	c := newClusterToMove(t, func(spec map[string]any) {
		spec["network"] = map[string]any{"connections": map[string]any{"requireMsgr2": true}}
	})
	c.step("a pause finishes the move, and begins no other", func(t *testing.T) {
		moves := c.observeMoves()
		c.beginMove("a", ceph.WriteMark)
		c.waitForMigration("mon_moving")
		require.Contains(t, c.status().Out, "mon_moving")
		c.Ceph.ReleaseMove("a")
		c.requireMoved("a")
		c.waitForMigration("migration_off")
		require.Equal(t, map[string]int{"mon-a": 1}, moves.end())
	})
	c.step("a move survives the loss of the status, the label and the pod", func(t *testing.T) {
		moves := c.observeMoves()
		c.beginMove("b", ceph.InjectMonmap)
		c.label("enabled", "false")
		c.deleteObject()
		c.Ceph.HoldMove("b", ceph.InjectMonmap)
		require.NoError(t, c.World.Plane.Client.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(c.Namespace),
			client.MatchingLabels{"mon": "b"}))
		c.waitUntil("a new pod continues the move", func() bool { return moves.restartsOf("mon-b") == 2 })
		c.Ceph.ReleaseMove("b")
		c.waitUntil("all mons are in quorum", func() bool { return len(c.Ceph.InQuorum()) == 3 })
		c.reconcile()
		require.Equal(t, c.Ceph.Monmap()["b"].String(), c.move()["to"], "the MonMove stays")
		c.label("enabled", "true")
		c.requireMoved("b")
		require.Equal(t, map[string]int{"mon-b": 2}, moves.end())
	})
	c.step("a move ends when Rook replaces the mon", func(t *testing.T) {
		c.beginMove("c", ceph.SetAddress)
		require.NoError(t, c.Operator.FailOver(t.Context(), "c"))
		c.waitUntilMovesEnd()
		require.NotContains(t, c.monList(), "c=")
		c.label("migrate", "true")
		c.waitForGlobalIPs(1)
		c.waitUntilMgrsKnowTheMons()
		c.waitUntilReady()
	})
}

func movesSurviveFaults(t *testing.T) {
	c := newClusterToMove(t)
	clusterIPs, network, globalIP := c.endpoints(), c.World.Network, c.globalIP("rook-ceph-mon-a")
	c.step("no move begins to an address that leads nowhere", func(t *testing.T) {
		moves := c.observeMoves()
		network.Cut(globalIP)
		c.label("migrate", "true")
		c.waitForMigration("new_address_unreachable")
		require.Nil(t, c.move())
		require.Empty(t, moves.end())
	})
	c.step("a mon moves back if its new address fails after the check", func(t *testing.T) {
		moves := c.observeMoves()
		c.Ceph.HoldMove("a", ceph.WriteMark)
		network.Restore(globalIP)
		c.beginMove("a", ceph.WriteMark)
		network.Cut(globalIP)
		c.Ceph.ReleaseMove("a")
		c.waitUntilMovesEnd()
		require.True(t, c.monsAreAt(clusterIPs))
		require.Equal(t, map[string]int{"mon-a": 2}, moves.end())
		c.label("migrate", "true")
		c.waitForMigration("mon_not_moved")
		c.label("migrate", "false")
		network.Restore(globalIP)
	})
	c.step("without a quorum and a mark, the mon starts at its old address", func(t *testing.T) {
		c.forgetFailedMoves()
		c.beginMove("a", ceph.WriteMark)
		c.Ceph.Kill("b")
		c.Ceph.ReleaseMove("a")
		c.waitUntil("Rook's list has the old address", func() bool {
			return strings.Contains(c.monList(), "a="+clusterIPs["a"].String()+":")
		})
		c.waitUntil("mons a and c have a quorum", func() bool { return len(c.Ceph.InQuorum()) == 2 })
		moves := c.observeMoves()
		c.waitForRookStatus()
		c.Ceph.Revive("b")
		c.waitUntilMovesEnd()
		require.True(t, c.monsAreAt(clusterIPs))
		require.Equal(t, map[string]int{"mon-a": 1}, moves.end())
	})
	c.step("with a mark, the move is finished when the quorum returns", func(*testing.T) {
		c.forgetFailedMoves()
		c.beginMove("a", ceph.SetAddress)
		c.Ceph.Kill("b")
		c.Ceph.ReleaseMove("a")
		c.waitForRookStatus()
		c.Ceph.Revive("b")
		c.requireMoved("a")
	})
}

// waitForRookStatus waits for several checks of Ceph's health, each of which makes the leader decide again.
func (c *cluster) waitForRookStatus() {
	c.t.Helper()
	seen := map[string]bool{}
	c.waitUntil("Rook has checked the health of Ceph", func() bool {
		status := get(c, "my-cluster", world.Object("ceph.rook.io/v1", "CephCluster", "", "")).Object["status"]
		seen[status.(map[string]any)["ceph"].(map[string]any)["lastChecked"].(string)] = true
		return len(seen) > 4
	})
}

func podWithoutContainerHasNotMoved(t *testing.T) {
	c := newClusterToMove(t)
	clusterIPs := c.endpoints()
	selectNamespaces := func(selector string) {
		binding := world.Object("admissionregistration.k8s.io/v1", "MutatingAdmissionPolicyBinding", "",
			ceph.MoveContainer)
		patch := fmt.Appendf(nil, `{"spec":{"matchResources":{"namespaceSelector":%s}}}`, selector)
		require.NoError(t,
			c.World.Plane.Client.Patch(t.Context(), binding, client.RawPatch(types.MergePatchType, patch)))
	}
	selectNamespaces(
		`{"matchExpressions":[{"key":"kubernetes.io/metadata.name","operator":"NotIn","values":["` + c.Namespace +
			`"]}]}`)
	moves := c.observeMoves()
	c.label("migrate", "true")
	c.waitForMigration("move_unconfirmed")
	require.Contains(t, c.monList(), "a="+clusterIPs["a"].String()+":")
	require.Equal(t, clusterIPs, c.Ceph.Monmap())

	selectNamespaces("null")
	c.waitUntilMovesEnd()
	c.waitForMigration("mon_not_moved")
	require.True(t, c.monsAreAt(clusterIPs))
	require.Len(t, moves.end(), 1, "only mon a restarts")
}

func monMoveIsLostAndRestored(t *testing.T) {
	c := newClusterToMove(t)
	api, clusterIP := c.World.Plane.Client, c.endpoints()["a"]
	monMove := func() *unstructured.Unstructured {
		return world.Object("rook-clusterset.io/v1alpha1", "MonMove", c.Namespace, "current")
	}
	var backup map[string]any

	c.step("a mon whose MonMove is lost is reported", func(t *testing.T) {
		c.beginMove("a", ceph.WriteMark)
		backup = get(c, "current", monMove()).Object["spec"].(map[string]any)
		require.NoError(t, api.Delete(t.Context(), monMove()))
		c.waitForMigration("move_unconfirmed")
		require.NoError(t, api.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(c.Namespace),
			client.MatchingLabels{"mon": "a"}))
		c.waitUntil("the mon runs without the container", func() bool { return len(c.Ceph.InQuorum()) == 3 })
		require.Equal(t, clusterIP, c.Ceph.Monmap()["a"])
		said := c.status()
		require.Equal(t, 1, said.Code)
		require.Contains(t, said.Out, "move_unconfirmed")
	})
	c.step("the leader finishes its move", func(*testing.T) {
		c.Ceph.ReleaseMove("a")
		c.label("migrate", "true")
		c.waitUntil("a new MonMove exists", func() bool { return c.move() != nil })
		c.label("migrate", "false")
		c.requireMoved("a")
		c.waitForMigration("migration_off")
	})
	c.step("a MonMove from a backup is reported and not followed", func(t *testing.T) {
		before, list := c.templates(), c.Ceph.Monmap()
		restored := monMove()
		restored.SetLabels(v1alpha1.ManagedLabels())
		backup["from"], backup["to"], backup["returnCause"] = backup["to"], backup["from"], "it had failed"
		restored.Object["spec"] = backup
		require.NoError(t, api.Create(t.Context(), restored))
		c.waitUntil("an event reports it", func() bool { return c.hasWarning("MoveForeign") })
		c.waitForRookStatus()
		require.Contains(t, c.status().Out, "move_foreign")
		require.Equal(t, before, c.templates())
		require.Contains(t, c.monList(), "a="+list["a"].String()+":")
	})
}
