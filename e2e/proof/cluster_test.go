package proof_test

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// installProduct installs the CRDs of the simulated Rook, cert-manager and rook-clusterset, and waits until they are
// ready.
func installProduct(ctx context.Context, c *rig.Cluster, settings install.Settings) error {
	if err := rookstandin.InstallKinds(c.API.Config); err != nil {
		return err
	}
	return c.InstallWith(ctx, settings, rig.ShortSettle)
}
