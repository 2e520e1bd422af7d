package migration_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestArbiterIsNotStoppedIfRookNeverReplacesIt(t *testing.T) {
	for version, replaces := range map[string]bool{
		"v1.13.8": true, "v1.13.9": false, "v1.13.10": false, "v1.14.3": true, "v1.14.4": false, "v1.15.5": false,
		"v1.15.6": true, "": true,
	} {
		t.Run(version, func(t *testing.T) {
			f := healthyCluster()
			f.Cluster.RookVersion = version
			step, _ := migration.Next(*f)
			require.Equal(t, method.StopMon, step.Action, "other clusters have no arbiter")

			f.Failover.Stretch = true
			step, why := migration.Next(*f)
			require.Equal(t, replaces, step.Action == method.StopMon)
			if !replaces {
				require.Equal(t, reason.NoFailover, why.Code)
				require.Contains(t, why.Detail, "upgrade Rook to 1.15.6")
			}
		})
	}
}

func TestMonIsNotStoppedAgainAfterThreeFailures(t *testing.T) {
	f := healthyCluster()
	f.Daemons[monA].Export.Migration = inventory.Migration{Failed: 3, RetryAt: now.Add(-24 * time.Hour)}
	step, why := migration.Next(*f)
	require.Equal(t, method.Wait, step.Action)
	require.Contains(t, why.Detail, "`kubectl -n rook-ceph delete cephclusteraddresses my-cluster`")
}

func TestMgrOnTheHostNetworkIsNotMigrated(t *testing.T) {
	f := withMDS(func(d *inventory.Daemon) {
		d.Daemon = rook.Daemon{Type: rook.Mgr, ID: "a", Cluster: "my-cluster"}
		d.Export, d.Rollout.HostNetwork = inventory.Export{}, true
		require.Equal(t, reason.HostNetwork, d.State(inventory.Target{Kind: inventory.GlobalIP}).Code)
	})
	_, why := migration.Next(*f)
	require.Equal(t, reason.MigrationDone, why.Code)
}
