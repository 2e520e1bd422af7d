package recipes_test

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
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

func (p *recipe) createOnThreeHosts(ctx context.Context, st rig.T, osds int, fields ...string) {
	p.EastCeph = sites.NewRookCluster(ctx, st, p.East, osds)
	c := p.EastCeph
	sites.CreateCephCluster(ctx, st, c, fields...)
	sites.SpreadOverThreeHosts(ctx, st, c)
	sites.Apply(ctx, st, c, filesystem)
	sites.CreateVolumesPool(ctx, st, c, "host")
	sites.WaitForPhaseReady(ctx, st, c, "cephfilesystem/files")
}
