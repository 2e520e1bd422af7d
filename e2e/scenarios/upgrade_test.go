package scenarios_test

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/audit"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/controlplane"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

var (
	upgradeFrom = flag.String("upgrade-from", "", "for TestUpgrade: the output of e2e/support/assets/earlier.sh")
	upgradeTo   = flag.String("upgrade-to", "", "the program of this tree, for TestUpgrade")
)

// TestUpgrade lets the program and the manifests of an earlier commit begin a migration, and replaces them with those
// of this tree while a mon is down for its move. The new leader has to continue from what the old one has stored.
func TestUpgrade(t *testing.T) {
	if *upgradeFrom == "" {
		t.Skip("make test-upgrade runs this test")
	}
	if !*inNetworkNamespace {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-in-network-namespace", "-test.v",
			"-test.run=^"+t.Name()+"$", "-upgrade-from="+*upgradeFrom, "-upgrade-to="+*upgradeTo)
		cmd.Stdout = t.Output()
		cmd.Stderr = cmd.Stdout
		process.InNetworkNamespace(cmd)
		require.NoError(t, cmd.Run(), "run the upgrade in a network namespace, which needs root or user namespaces")
		return
	}
	require.NoError(t, process.MakeAllAddressesLocal())
	// The earlier program may use rights that this tree has given up.
	require.NoError(t, audit.Disable())
	flags := slices.Concat(managerFlags, []string{"--migrate-spread=" + secretDelay.String()})
	c := newClusterOfEarlierCommit(t, flags)
	w := c.World
	moves := c.observeMoves()

	c.step("the earlier commit begins to move a mon", func(t *testing.T) {
		c.Ceph.HoldMove("a", ceph.InjectMonmap)
		c.label("enabled", "true")
		c.waitUntil("mon a is about to change its monmap", func() bool { return c.Ceph.IsMoveHeld("a") })
		c.waitForMigration(reason.MonMoving)
		require.NotContains(t, c.Ceph.InQuorum(), "a")
	})
	move := c.move()

	t.Setenv("ROOK_CLUSTERSET_PROGRAM", *upgradeTo)
	c.step("this tree replaces it like a rolling update", func(t *testing.T) {
		w.Manifests = nil
		require.NoError(t, w.ApplyManifests(t.Context()))
		for _, name := range []string{"upgraded-0", "upgraded-1"} {
			earlier := w.Replicas[0]
			require.NoError(t, w.AddReplica(t.Context(), name, flags...))
			w.Replicas = w.Replicas[1:]
			w.Plane.Serve(w.Replicas...)
			require.NoError(t, earlier.Stop())
		}
		replaced := time.Now()
		c.waitUntil("an upgraded replica is the leader", func() bool {
			l := lease()
			require.NoError(t, w.Plane.Client.Get(t.Context(), client.ObjectKeyFromObject(l), l))
			return c.leader() != "" && l.Spec.RenewTime.After(replaced)
		})
		c.waitForRookStatus()
		require.NotContains(t, c.status().Out, string(reason.MoveForeign))
		require.True(t, c.Ceph.IsMoveHeld("a"), "mon a is still moving")
		require.Subset(t, c.move(), move, "the MonMove is the same")
	})

	c.step("this tree finishes the migration, and restarts each daemon once", func(t *testing.T) {
		c.Ceph.ReleaseMove("a")
		c.waitForGlobalIPs(1)
		c.waitUntilMgrsKnowTheMons()
		c.waitUntilMovesEnd()
		c.requireCopies("EndpointSlice rook-ceph-active-mons-ipv4", "CephConnection "+c.Namespace)
		c.reconcile()
		c.waitUntilReady()
		c.requireMonStates("ok")
		require.Equal(t, eachOnce, moves.end())
		require.Zero(t, c.Operator.Journal().Count(rookstandin.FailoverStarted))
		require.ElementsMatch(t, addressesOf(c.Ceph.Monmap()), c.peerToken())
	})
}

// newClusterOfEarlierCommit returns a cluster at ClusterIPs, in a world that runs the earlier commit with the flags.
func newClusterOfEarlierCommit(t *testing.T, flags []string) *cluster {
	t.Helper()
	t.Setenv("ROOK_CLUSTERSET_PROGRAM", filepath.Join(*upgradeFrom, "rook-clusterset"))
	options := defaultOptions()
	options.Network, options.Args = true, flags
	for _, name := range []string{"install.yaml", "keep-addresses.yaml"} {
		manifest, err := os.ReadFile(filepath.Join(*upgradeFrom, name))
		require.NoError(t, err)
		options.Manifests = append(options.Manifests, manifest)
	}
	w, err := world.StartWith(t.Context(), options)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, w.Stop()) })
	watchReplicas(t, w.Plane)
	require.NoError(t, ceph.RunKubelet(t.Context(), w.Plane.Client, controlplane.Namespace, rookstandin.DefaultNodes))
	c := newCluster(t, w, "rook-ceph", false)
	c.createClusterForMoves("10m")
	return c
}
