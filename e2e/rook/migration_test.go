package rook_test

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// filesystem is the CephFilesystem of docs/use/external-clients.md.
const filesystem = `
apiVersion: ceph.rook.io/v1
kind: CephFilesystem
metadata: {name: files}
spec:
  metadataPool: {replicated: {size: 3}}
  dataPools: [{replicated: {size: 3}}]
  metadataServer: {activeCount: 1, livenessProbe: {disabled: true}}
`

func (p *part) migrationSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "east has two nodes, with Rook and a pod of rook-clusterset on each",
			p.startEastWithWorker()),
		rig.NewStep("ceph", "a Ceph cluster at ClusterIPs has mons on both nodes, and pools of size 3",
			p.createExistingCluster),
		rig.NewStep("csi", "east gets a guest, and the CSI driver", p.addGuestsWithDriver),
		rig.NewStep("migrate", "it is migrated with moves and rolled back while pods, the kernel and librados write",
			p.migrateUnderPods),
	}
}

// startEastWithWorker returns a step that starts east with two nodes. rook-clusterset gets the flags.
func (p *part) startEastWithWorker(flags ...string) func(context.Context, rig.Point) {
	return func(ctx context.Context, pt rig.Point) {
		p.East = rig.Need(p.StartSite(ctx, rig.Sites[0]))(pt)
		p.East.Worker = rig.Need(p.East.Node.AddWorker(ctx))(pt)
		p.installRook(ctx, pt, p.East)
		installProduct(ctx, pt, p.East, flags...)
		// As on bare metal, the nodes don't have a zone.
		requireOnBothNodes(ctx, pt, p.East, "rook-clusterset", "app.kubernetes.io/name=rook-clusterset")
	}
}

func requireOnBothNodes(ctx context.Context, pt rig.Point, c *rig.Cluster, namespace, selector string) {
	nodes := strings.Fields(rig.Need(c.Node.Kubectl(ctx, nil, "-n", namespace, "get", "pods", "-l", selector,
		"-o", "jsonpath={.items[*].spec.nodeName}"))(pt))
	require.Subset(pt, nodes, []string{c.Node.Name, c.Worker.Name}, "nodes of the pods %s", selector)
	pt.Notef("the pods %s run on %s", selector, rig.Join(nodes))
}

// createExistingCluster creates a Ceph cluster with Rook's default intervals and upgrade checks.
func (p *part) createExistingCluster(ctx context.Context, pt rig.Point) {
	p.createOnThreeHosts(ctx, pt, 3, "security: {cephx: {csi: {keyType: aes}}}")
	requireOnBothNodes(ctx, pt, p.East, rig.CephNamespace, "app=rook-ceph-mon")
}

func (p *part) createOnThreeHosts(ctx context.Context, pt rig.Point, osds int, fields ...string) {
	p.EastCeph = newRookCluster(ctx, pt, p.East, osds)
	c := p.EastCeph
	createCephCluster(ctx, pt, c, fields...)
	spreadOverThreeHosts(ctx, pt, c)
	apply(ctx, pt, c, filesystem)
	createVolumesPool(ctx, pt, c, "host")
	waitForPhaseReady(ctx, pt, c, "cephfilesystem/files")
}

// spreadOverThreeHosts makes Ceph take the OSDs for those of three hosts.
func spreadOverThreeHosts(ctx context.Context, pt rig.Point, c *rig.CephCluster) {
	require.NoError(pt, rig.Until(ctx, func() error { return c.CheckAllUp(ctx) }))
	// An OSD would otherwise return to the host of its node at each start.
	rig.Need(c.Shell.Run(ctx, nil, "ceph", "config", "set", "osd", "osd_crush_update_on_start", "false"))(pt)
	for id := range c.OSDs {
		rig.Need(c.Shell.Run(ctx, nil, "ceph", "osd", "crush", "set", fmt.Sprintf("osd.%d", id), "0.01", "root=default",
			fmt.Sprintf("host=host%d", id%3)))(pt)
	}
}

func (p *part) migrateUnderPods(ctx context.Context, pt rig.Point) {
	c, d, t := p.EastCeph, rig.Disk{Pool: "volumes", Image: "disk"}, p.terminalOfEast(ctx, pt)
	require.NoError(pt, realceph.CreateImage(ctx, c.Shell, d.Pool, d.Image, rig.ImageSize))
	before := rig.Need(realceph.MonDump(ctx, c.Shell))(pt)
	kernel := startKernelClient(ctx, pt, c, t)
	p.ApplyStorageClass(t, rig.Edit{Pattern: "pool: mirrored", Text: "pool: volumes"})
	writers := &writingPods{Cluster: p.East}
	writers.add(ctx, pt, "from-the-start")
	observer := c.ObserveMigration(pt)
	addAfterMove := func(index int, name string) func() {
		return func() {
			awaitMoveInDriver(ctx, pt, c, observer, index)
			writers.add(ctx, pt, name)
		}
	}
	clients := c.StartClients(ctx, pt, d, 10*time.Second)
	mdsPods := func() string { return c.Kubectl(ctx, pt, "get", "pods", "-l", "app=rook-ceph-mds", "-o", "name") }
	firstMDSPods := mdsPods()

	c.MigrateByMoves(ctx, pt, observer, func() {
		addAfterMove(0, "during-the-migration")()
		require.Contains(pt, t.RunPages("log-of-move"), observer.AllMoves()[0].To)
	})
	writers.add(ctx, pt, "after-the-migration")
	kernel.checkMons(ctx, pt, rig.Need(realceph.MonDump(ctx, c.WithCurrentMons(ctx, pt).Shell))(pt))
	restartOperator(ctx, pt, c)

	c.RollBack(ctx, pt, observer, before, addAfterMove(3, "during-the-rollback"))
	writers.add(ctx, pt, "after-the-rollback")
	kernel.checkMons(ctx, pt, before)
	restartOperator(ctx, pt, c)

	require.Equal(pt, firstMDSPods, mdsPods(), "the MDS daemons keep their pod IPs, so they must not restart")
	writers.stopAndVerify(ctx, pt)
	kernel.stopAndVerify(ctx, pt)
	rig.CheckClients(pt, clients.Stop(ctx, pt))
}

// awaitMoveInDriver waits until a move has ended, and asserts that the CSI driver learns of it while Rook is paused.
func awaitMoveInDriver(
	ctx context.Context, pt rig.Point, c *rig.CephCluster, observer *rig.MigrationObserver, index int,
) {
	observer.WaitForMove(ctx, pt, func(rig.Move) bool {
		moves := observer.AllMoves()
		return len(moves) > index && moves[index].HasEnded()
	})
	ended := observer.AllMoves()[index]
	require.NoError(pt, rig.Until(ctx, func() error {
		config := c.Kubectl(ctx, pt, "get", "configmap", "ceph-csi-config", "-o", "yaml")
		if !strings.Contains(config, ended.To+":") {
			return fmt.Errorf("the configuration of the driver doesn't have %s", ended.To)
		}
		return nil
	}))
	moves := observer.AllMoves()
	require.False(pt, len(moves) > index+1 && moves[index+1].HasEnded(), "the driver has waited for the next move")
	pt.Notef("the driver had the new address of mon.%s after %.0fs", ended.Mon, time.Since(ended.Ended).Seconds())
}
