package rook_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// nodesSteps migrates a cluster with both methods while an admin works on its nodes.
func (p *part) nodesSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "east has two nodes, with Rook and rook-clusterset",
			p.startEastWithWorker("--migrate-settle=10s")),
		rig.NewStep("ceph", "a Ceph cluster at ClusterIPs has mons on both nodes, and Rook's budgets",
			p.createWithBudgets),
		rig.NewStep("csi", "east gets a guest, and the CSI driver", p.addGuestToEast),
		rig.NewStep("cordon", "it is migrated with moves and rolled back under a pod, and a node is cordoned",
			p.migrateWithCordon),
		rig.NewStep("drain", "Rook replaces its mons under a pod, and a drain is attempted", p.replaceWithDrain),
	}
}

func (p *part) createWithBudgets(ctx context.Context, pt rig.Point) {
	p.createOnThreeHosts(ctx, pt, 3, "security: {cephx: {csi: {keyType: aes}}}",
		"disruptionManagement: {managePodBudgets: true}",
		"healthCheck: {daemonHealth: {mon: {interval: 15s, timeout: 3m}, status: {interval: 15s}}}")
	requireOnBothNodes(ctx, pt, p.East, rig.CephNamespace, "app=rook-ceph-mon")
}

func (p *part) addGuestToEast(ctx context.Context, pt rig.Point) {
	p.addGuestWithDriver(ctx, pt, p.East)
}

func (p *part) migrateWithCordon(ctx context.Context, pt rig.Point) {
	c, t := p.EastCeph, p.terminalOfEast(ctx, pt)
	before := rig.Need(realceph.MonDump(ctx, c.Shell))(pt)
	p.ApplyStorageClass(t, rig.Edit{Pattern: "pool: mirrored", Text: "pool: volumes"})
	writers := &writingPods{Cluster: p.East}
	writers.add(ctx, pt, "move")
	observer := c.ObserveMigration(pt)

	t.RunPages("enable-suspended")
	t.Run("until kubectl -n rook-ceph get cephaddr -o json | jq -e '.items[0].status.daemons | length == 6'; do " +
		"sleep 2; done")
	t.Run("kubectl rook-clusterset plan -n rook-ceph")

	c.MigrateByMoves(ctx, pt, observer, func() {
		c.Label(ctx, pt, rig.ResumeLabel)
		observer.WaitForMove(ctx, pt, rig.Move.HasEnded)
		last := rig.Need(c.PodOf(ctx, rig.MonLabels("c")))(pt)
		c.Kubectl(ctx, pt, "cordon", last.Spec.NodeName)
		awaitMoveInDriver(ctx, pt, c, observer, 0)
		observer.WaitForReason(ctx, pt, "cannot_start")
		require.Contains(pt, t.Run("kubectl rook-clusterset plan -n rook-ceph || echo exit $?"), "exit 1")
		waitForReconcile(ctx, pt, c)
		require.Equal(pt, last.UID, rig.Need(c.PodOf(ctx, rig.MonLabels("c")))(pt).UID)
		require.NoError(pt, rig.Until(ctx, func() error { return checkNoBudget(ctx, pt, c) }))
		c.Kubectl(ctx, pt, "uncordon", last.Spec.NodeName)
	})
	c.RollBack(ctx, pt, observer, before)
	require.NoError(pt, checkNoBudget(ctx, pt, c))
	writers.stopAndVerify(ctx, pt)
}

func (p *part) replaceWithDrain(ctx context.Context, pt rig.Point) {
	c := p.EastCeph
	// The timeout is the shortest in which a mon that only restarts is safely back.
	c.Kubectl(ctx, pt, "patch", "cephcluster/my-cluster", "--type=merge", "-p",
		`{"spec":{"healthCheck":{"daemonHealth":{"mon":{"timeout":"75s"}}}}}`)
	writers := &writingPods{Cluster: p.East}
	writers.add(ctx, pt, "replace")
	observer := c.ObserveMigration(pt)

	c.Label(ctx, pt, "rook-clusterset.io/mon-migration=replace", "rook-clusterset.io/rollback=false")
	observer.WaitForReason(ctx, pt, "mon_stopped")
	c.Kubectl(ctx, pt, "wait", "pod", "-l", "app=rook-ceph-mon,mon=a", "--for=delete", "--timeout=2m")
	other := rig.Need(c.PodOf(ctx, rig.MonLabels("b")))(pt)
	// The other pods of the node would take the only OSDs or Rook's operator with them.
	_, err := c.Node.Kubectl(ctx, nil, "drain", other.Spec.NodeName, "--pod-selector=app=rook-ceph-mon",
		"--delete-emptydir-data", "--timeout=15s")
	c.Kubectl(ctx, pt, "uncordon", other.Spec.NodeName)
	require.ErrorContains(pt, err, "more than one PodDisruptionBudget")
	pt.Notef("the drain was refused: %s", rig.OneLine(err.Error()))
	require.Equal(pt, other.UID, rig.Need(c.PodOf(ctx, rig.MonLabels("b")))(pt).UID)

	observer.WaitForReason(ctx, pt, "migration_done")
	migrated := c.WithCurrentMons(ctx, pt)
	mons := rig.Need(realceph.MonDump(ctx, migrated.Shell))(pt)
	require.Equal(pt, []string{"d", "e", "f"}, slices.Sorted(maps.Keys(mons)))
	migrated.CheckAddresses(ctx, pt)
	require.Empty(pt, observer.Violations())
	require.NoError(pt, checkNoBudget(ctx, pt, c))
	writers.stopAndVerify(ctx, pt)
}

// checkNoBudget returns an error unless only Rook's own budget covers the mons.
func checkNoBudget(ctx context.Context, pt rig.Point, c *rig.CephCluster) error {
	budgets := c.Kubectl(ctx, pt, "get", "poddisruptionbudgets", "-o", "name")
	if strings.Contains(budgets, "rook-clusterset") || !strings.Contains(budgets, "rook-ceph-mon-pdb") {
		return fmt.Errorf("the budgets are %s", rig.OneLine(budgets))
	}
	return nil
}
