package recipes_test

import (
	"context"
	"fmt"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// replaceGuardedMon lets Rook replace mon c. Rook has to delete the Service of that mon, which an admin can't.
func (p *recipe) replaceGuardedMon(ctx context.Context, st rig.T) {
	c := p.EastCeph
	waitUntilGuarded(ctx, st, c, "rook-ceph-mon-a", "rook-ceph-mon-b", "rook-ceph-mon-c", "rook-ceph-osd-0")
	p.ReplaceMon(ctx, st)
	// Rook only tries once, and it deletes the Service before the Deployment.
	c.Kubectl(ctx, st, "wait", "--for=delete", sites.UntilHang, "deployment/rook-ceph-mon-c")
	require.NotContains(st, c.Kubectl(ctx, st, "logs", rig.OperatorDeployment), "failed to remove dead mon service")
	c.Kubectl(ctx, st, "wait", "--for=delete", sites.UntilHang, "service/rook-ceph-mon-c")
	waitUntilGuarded(ctx, st, c, "rook-ceph-mon-a", "rook-ceph-mon-b", "rook-ceph-mon-d")
	// The export of the replaced mon waits for its grace period, unless an admin deletes it.
	require.NoError(st, rig.Until(ctx, func() error {
		_, err := c.API.Kubectl(ctx, nil, "-n", c.Namespace, "delete", "--ignore-not-found", "--dry-run=server",
			"serviceexport/rook-ceph-mon-c")
		return err
	}))
}

// waitUntilGuarded waits until the API server refuses to delete the Service and the ServiceExport of each daemon.
func waitUntilGuarded(ctx context.Context, st rig.T, c *rig.CephCluster, daemons ...string) {
	for _, daemon := range daemons {
		for _, object := range []string{"service/" + daemon, "serviceexport/" + daemon} {
			require.NoError(st, rig.Until(ctx, func() error {
				_, err := c.API.Kubectl(ctx, nil, "-n", c.Namespace, "delete", "--dry-run=server", object)
				switch {
				case err == nil:
					return fmt.Errorf("an admin can delete %s", object)
				case strings.Contains(err.Error(), "a Ceph daemon advertises the global IP"):
					return nil
				}
				return err
			}))
		}
	}
}
