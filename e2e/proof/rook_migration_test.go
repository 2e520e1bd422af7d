package proof_test

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

// filesystem is the CephFilesystem of docs/external-clients.md.
const filesystem = `
apiVersion: ceph.rook.io/v1
kind: CephFilesystem
metadata: {name: files}
spec:
  metadataPool: {replicated: {size: 3}}
  dataPools: [{replicated: {size: 3}}]
  metadataServer: {activeCount: 1, livenessProbe: {disabled: true}}
`

func (p *proof) migrationSteps() []step {
	return []step{
		{"clusters", "east has two nodes, with Rook and a pod of rook-clusterset on each", p.startEastWithWorker()},
		{"ceph", "a Ceph cluster at ClusterIPs has mons on both nodes, and pools of size 3", p.createExistingCluster},
		{"csi", "east gets a guest, and the CSI driver", p.addGuestsWithDriver},
		{"migrate", "it is migrated in place and rolled back while pods, the kernel and librados write", p.migrateUnderPods},
	}
}

// startEastWithWorker returns a step that starts east with two nodes. rook-clusterset gets the flags.
func (p *proof) startEastWithWorker(flags ...string) func(context.Context, point) {
	return func(ctx context.Context, pt point) {
		p.east = need(p.startSite(ctx, sites[0]))(pt)
		p.east.worker = need(p.east.node.AddWorker(ctx))(pt)
		p.installRook(ctx, pt, p.east)
		p.east.installProduct(ctx, pt, flags...)
		// As on bare metal, the nodes don't have a zone.
		p.east.requireOnBothNodes(ctx, pt, "rook-clusterset", "app.kubernetes.io/name=rook-clusterset")
	}
}

func (c *cluster) requireOnBothNodes(ctx context.Context, pt point, namespace, selector string) {
	nodes := strings.Fields(need(c.node.Kubectl(ctx, nil, "-n", namespace, "get", "pods", "-l", selector,
		"-o", "jsonpath={.items[*].spec.nodeName}"))(pt))
	require.Subset(pt, nodes, []string{c.node.Name, c.worker.Name}, "nodes of the pods %s", selector)
	pt.logf("the pods %s run on %s", selector, join(nodes))
}

// createExistingCluster creates a Ceph cluster with Rook's default intervals and upgrade checks.
func (p *proof) createExistingCluster(ctx context.Context, pt point) {
	p.createOnThreeHosts(ctx, pt, 3, "security: {cephx: {csi: {keyType: aes}}}")
	p.east.requireOnBothNodes(ctx, pt, cephNamespace, "app=rook-ceph-mon")
}

func (p *proof) createOnThreeHosts(ctx context.Context, pt point, osds int, fields ...string) {
	p.eastCeph = newRookCluster(ctx, pt, p.east, osds)
	c := p.eastCeph
	c.create(ctx, pt, fields...)
	c.spreadOverThreeHosts(ctx, pt)
	c.apply(ctx, pt, filesystem)
	c.createVolumesPool(ctx, pt, "host")
	c.waitForPhaseReady(ctx, pt, "cephfilesystem/files")
}

// spreadOverThreeHosts makes Ceph take the OSDs for those of three hosts.
func (c *cephCluster) spreadOverThreeHosts(ctx context.Context, pt point) {
	require.NoError(pt, until(ctx, func() error { return c.checkAllUp(ctx) }))
	// An OSD would otherwise return to the host of its node at each start.
	need(c.shell.Run(ctx, nil, "ceph", "config", "set", "osd", "osd_crush_update_on_start", "false"))(pt)
	for id := range c.osds {
		need(c.shell.Run(ctx, nil, "ceph", "osd", "crush", "set", fmt.Sprintf("osd.%d", id), "0.01", "root=default",
			fmt.Sprintf("host=host%d", id%3)))(pt)
	}
}

func (p *proof) migrateUnderPods(ctx context.Context, pt point) {
	c, d, t := p.eastCeph, disk{pool: "volumes", image: "disk"}, p.terminalOfEast(ctx, pt)
	require.NoError(pt, realceph.CreateImage(ctx, c.shell, d.pool, d.image, imageSize))
	before := need(realceph.MonDump(ctx, c.shell))(pt)
	kernel := c.startKernelClient(ctx, pt, t)
	t.runPages("storage-class", onlyIn(p.east), edit{"pool: mirrored", "pool: volumes"})
	writers := &writingPods{cluster: p.east}
	writers.add(ctx, pt, "from-the-start")
	observer := c.observeMigration(pt)
	addAfterMove := func(index int, name string) func() {
		return func() {
			c.awaitMoveInDriver(ctx, pt, observer, index)
			writers.add(ctx, pt, name)
		}
	}
	clients := c.startClients(ctx, pt, d, 10*time.Second)
	mdsPods := func() string { return c.kubectl(ctx, pt, "get", "pods", "-l", "app=rook-ceph-mds", "-o", "name") }
	firstMDSPods := mdsPods()

	c.migrateInPlace(ctx, pt, observer, func() {
		addAfterMove(0, "during-the-migration")()
		require.Contains(pt, t.runPages("log-of-move"), observer.allMoves()[0].to)
	})
	writers.add(ctx, pt, "after-the-migration")
	kernel.checkMons(ctx, pt, need(realceph.MonDump(ctx, c.withCurrentMons(ctx, pt).shell))(pt))
	c.restartOperator(ctx, pt)

	c.rollBack(ctx, pt, observer, before, addAfterMove(3, "during-the-rollback"))
	writers.add(ctx, pt, "after-the-rollback")
	kernel.checkMons(ctx, pt, before)
	c.restartOperator(ctx, pt)

	require.Equal(pt, firstMDSPods, mdsPods(), "the MDS daemons keep their pod IPs, so they must not restart")
	writers.stopAndVerify(ctx, pt)
	kernel.stopAndVerify(ctx, pt)
	checkClients(pt, clients.stop(ctx, pt))
}

// awaitMoveInDriver waits until a move has ended, and asserts that the CSI driver learns of it while Rook is paused.
func (c *cephCluster) awaitMoveInDriver(ctx context.Context, pt point, observer *migrationObserver, index int) {
	observer.waitForMove(ctx, pt, func(move) bool {
		moves := observer.allMoves()
		return len(moves) > index && moves[index].hasEnded()
	})
	ended := observer.allMoves()[index]
	require.NoError(pt, until(ctx, func() error {
		config := c.kubectl(ctx, pt, "get", "configmap", "ceph-csi-config", "-o", "yaml")
		if !strings.Contains(config, ended.to+":") {
			return fmt.Errorf("the configuration of the driver doesn't have %s", ended.to)
		}
		return nil
	}))
	moves := observer.allMoves()
	require.False(pt, len(moves) > index+1 && moves[index+1].hasEnded(), "the driver has waited for the next move")
	pt.logf("the driver had the new address of mon.%s after %.0fs", ended.mon, time.Since(ended.ended).Seconds())
}
