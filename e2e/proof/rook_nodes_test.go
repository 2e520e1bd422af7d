package proof_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

// nodesSteps migrates a cluster with both methods while an admin works on its nodes.
func (p *proof) nodesSteps() []step {
	return []step{
		{"clusters", "east has two nodes, with Rook and rook-clusterset", p.startEastWithWorker("--migrate-settle=10s")},
		{"ceph", "a Ceph cluster at ClusterIPs has mons on both nodes, and Rook's budgets", p.createWithBudgets},
		{"csi", "east gets a guest, and the CSI driver", p.addGuestThatCanProbe},
		{"cordon", "it is migrated in place and rolled back under a pod, and a node is cordoned", p.migrateWithCordon},
		{"drain", "Rook replaces its mons under a pod, and a drain is attempted", p.replaceWithDrain},
	}
}

func (p *proof) createWithBudgets(ctx context.Context, pt point) {
	p.createOnThreeHosts(ctx, pt, 3, "security: {cephx: {csi: {keyType: aes}}}",
		"disruptionManagement: {managePodBudgets: true}",
		"healthCheck: {daemonHealth: {mon: {interval: 15s, timeout: 3m}, status: {interval: 15s}}}")
	p.east.requireOnBothNodes(ctx, pt, cephNamespace, "app=rook-ceph-mon")
}

func (p *proof) addGuestThatCanProbe(ctx context.Context, pt point) {
	p.addGuestWithDriver(ctx, pt, p.east, p.paths.image)
}

func (p *proof) migrateWithCordon(ctx context.Context, pt point) {
	c, t := p.eastCeph, p.terminalOfEast(ctx, pt)
	before := need(realceph.MonDump(ctx, c.shell))(pt)
	t.runPages("storage-class", onlyIn(p.east), edit{"pool: mirrored", "pool: volumes"})
	writers := &writingPods{cluster: p.east}
	writers.add(ctx, pt, "in-place")
	observer := c.observeMigration(pt)

	t.runPages("enable-suspended")
	t.run("until kubectl -n rook-ceph get cephaddr -o json | jq -e '.items[0].status.daemons | length == 6'; do " +
		"sleep 2; done")
	probed := t.runPages("probe-nodes")
	for node := range strings.FieldsSeq(c.kubectl(ctx, pt, "get", "nodes", "-o", "jsonpath={..metadata.name}")) {
		require.Regexp(pt, node+` +rook-ceph/osd.0 .* ok`, probed)
	}
	t.run("kubectl rook-clusterset plan -n rook-ceph")

	c.migrateInPlace(ctx, pt, observer, func() {
		c.label(ctx, pt, "rook-clusterset.io/migrate-")
		observer.waitForMove(ctx, pt, move.hasEnded)
		last := need(c.podOf(ctx, monLabels("c")))(pt)
		c.kubectl(ctx, pt, "cordon", last.Spec.NodeName)
		c.awaitMoveInDriver(ctx, pt, observer, 0)
		observer.waitForReason(ctx, pt, "cannot_start")
		require.Contains(pt, t.run("kubectl rook-clusterset plan -n rook-ceph || echo exit $?"), "exit 1")
		c.waitForReconcile(ctx, pt)
		require.Equal(pt, last.UID, need(c.podOf(ctx, monLabels("c")))(pt).UID)
		require.NoError(pt, until(ctx, func() error { return c.checkNoBudget(ctx, pt) }))
		c.kubectl(ctx, pt, "uncordon", last.Spec.NodeName)
	})
	c.rollBack(ctx, pt, observer, before)
	require.NoError(pt, c.checkNoBudget(ctx, pt))
	writers.stopAndVerify(ctx, pt)
}

func (p *proof) replaceWithDrain(ctx context.Context, pt point) {
	c := p.eastCeph
	// The timeout is the shortest in which a mon that only restarts is safely back.
	c.kubectl(ctx, pt, "patch", "cephcluster/my-cluster", "--type=merge", "-p",
		`{"spec":{"healthCheck":{"daemonHealth":{"mon":{"timeout":"75s"}}}}}`)
	writers := &writingPods{cluster: p.east}
	writers.add(ctx, pt, "replace")
	observer := c.observeMigration(pt)

	c.label(ctx, pt, "rook-clusterset.io/mon-migration=replace", "rook-clusterset.io/rollback-")
	observer.waitForReason(ctx, pt, "mon_stopped")
	c.kubectl(ctx, pt, "wait", "pod", "-l", "app=rook-ceph-mon,mon=a", "--for=delete", "--timeout=2m")
	other := need(c.podOf(ctx, monLabels("b")))(pt)
	// The other pods of the node would take the only OSDs or Rook's operator with them.
	_, err := c.node.Kubectl(ctx, nil, "drain", other.Spec.NodeName, "--pod-selector=app=rook-ceph-mon",
		"--delete-emptydir-data", "--timeout=15s")
	c.kubectl(ctx, pt, "uncordon", other.Spec.NodeName)
	require.ErrorContains(pt, err, "more than one PodDisruptionBudget")
	pt.logf("the drain was refused: %s", oneLine(err.Error()))
	require.Equal(pt, other.UID, need(c.podOf(ctx, monLabels("b")))(pt).UID)

	observer.waitForReason(ctx, pt, "migration_done")
	migrated := c.withCurrentMons(ctx, pt)
	mons := need(realceph.MonDump(ctx, migrated.shell))(pt)
	require.Equal(pt, []string{"d", "e", "f"}, slices.Sorted(maps.Keys(mons)))
	migrated.checkAddresses(ctx, pt)
	require.Empty(pt, observer.Violations())
	require.NoError(pt, c.checkNoBudget(ctx, pt))
	writers.stopAndVerify(ctx, pt)
}

// checkNoBudget returns an error unless only Rook's own budget covers the mons.
func (c *cephCluster) checkNoBudget(ctx context.Context, pt point) error {
	budgets := c.kubectl(ctx, pt, "get", "poddisruptionbudgets", "-o", "name")
	if strings.Contains(budgets, "rook-clusterset") || !strings.Contains(budgets, "rook-ceph-mon-pdb") {
		return fmt.Errorf("the budgets are %s", oneLine(budgets))
	}
	return nil
}
