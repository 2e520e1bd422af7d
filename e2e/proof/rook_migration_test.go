package proof_test

import (
	"context"
	"fmt"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/realceph"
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
		{"0", "east runs, with Rook and rook-clusterset", p.startEast()},
		{"1", "a Ceph cluster at ClusterIPs has pools of size 3 on 3 CRUSH hosts", p.createExistingCluster},
		{"2", "it is migrated in place and rolled back while the kernel and librados write", p.migrateUnderKernel},
	}
}

// createExistingCluster creates a Ceph cluster with Rook's default intervals and upgrade checks.
func (p *proof) createExistingCluster(ctx context.Context, pt point) {
	p.createOnThreeHosts(ctx, pt, 3)
}

func (p *proof) createOnThreeHosts(ctx context.Context, pt point, osds int) {
	p.eastCeph = newRookCluster(ctx, pt, p.east, osds)
	c := p.eastCeph
	c.create(ctx, pt)
	require.NoError(pt, until(ctx, func() error { return c.checkAllUp(ctx) }))
	// An OSD would otherwise return to the host of its node at each start.
	need(c.shell.Run(ctx, nil, "ceph", "config", "set", "osd", "osd_crush_update_on_start", "false"))(pt)
	for id := range c.osds {
		need(c.shell.Run(ctx, nil, "ceph", "osd", "crush", "set", fmt.Sprintf("osd.%d", id), "0.01", "root=default",
			fmt.Sprintf("host=host%d", id%3)))(pt)
	}
	c.apply(ctx, pt, filesystem)
	c.createVolumesPool(ctx, pt, "host")
	c.waitForPhaseReady(ctx, pt, "cephfilesystem/files")
}

func (p *proof) migrateUnderKernel(ctx context.Context, pt point) {
	c, d, t := p.eastCeph, disk{pool: "volumes", image: "disk"}, p.terminal(ctx, pt)
	require.NoError(pt, realceph.CreateImage(ctx, c.shell, d.pool, d.image, imageSize))
	before := need(realceph.MonDump(ctx, c.shell))(pt)
	kernel := c.startKernelClient(ctx, pt, t)
	observer := c.observeMigration(pt)
	clients := c.startClients(ctx, pt, d, 10*time.Second)
	mdsPods := func() string { return c.kubectl(ctx, pt, "get", "pods", "-l", "app=rook-ceph-mds", "-o", "name") }
	firstMDSPods := mdsPods()

	c.migrateInPlace(ctx, pt, observer)
	kernel.checkMons(ctx, pt, need(realceph.MonDump(ctx, c.withCurrentMons(ctx, pt).shell))(pt))
	c.restartOperator(ctx, pt)

	c.rollBack(ctx, pt, observer, before)
	kernel.checkMons(ctx, pt, before)
	c.restartOperator(ctx, pt)

	require.Equal(pt, firstMDSPods, mdsPods(), "the MDS daemons keep their pod IPs, so they must not restart")
	kernel.stopAndVerify(ctx, pt)
	checkClients(pt, clients.stop(ctx, pt))
}
