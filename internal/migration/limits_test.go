package migration_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestMonIsNotStoppedAgainAfterThreeFailures(t *testing.T) {
	in := healthyCluster()
	in.Daemons[monA].Export.Migration = inventory.Migration{Failed: 3, RetryAt: now.Add(-24 * time.Hour)}
	step, why := migration.Next(*in)
	require.Equal(t, method.Wait, step.Action)
	require.Contains(t, why.Remedy("rook-ceph", "").Words,
		"`kubectl -n rook-ceph delete cephclusteraddresses my-cluster`")
}

func TestMgrOnTheHostNetworkIsNotMigrated(t *testing.T) {
	in := withMDS(func(d *inventory.Daemon) {
		d.Daemon = rook.Daemon{Type: rook.Mgr, ID: "a", Cluster: "my-cluster"}
		d.Export, d.Rollout.HostNetwork = inventory.Export{}, true
		require.Equal(t, reason.HostNetwork, d.State(inventory.Target{Kind: inventory.GlobalIP}).Code)
	})
	_, why := migration.Next(*in)
	require.Equal(t, reason.MigrationDone, why.Code)
}
