package migration_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
)

func TestMonsKeepTheirAddressesWhileAnOptionNamesThem(t *testing.T) {
	for name, c := range map[string]struct {
		in    *method.Input
		waits bool
	}{
		"a replacement":             {healthyCluster(), true},
		"a move":                    {withMove(), true},
		"a rollback":                {withMove(migrated, withoutOSDs, rollback), true},
		"an OSD":                    {monsDone(), false},
		"a mon that has no address": {withMove(migrated, lostAddressOfB), false},
	} {
		t.Run(name, func(t *testing.T) {
			usual, _ := migration.Next(*c.in)
			require.NotEqual(t, method.Wait, usual.Action)
			c.in.Cluster.MonHost = "mon_host in spec.cephConfig.global"
			step, why := migration.Next(*c.in)
			if !c.waits {
				require.Equal(t, usual, step)
				return
			}
			require.Equal(t, method.Wait, step.Action)
			require.Equal(t, reason.Reason{Code: reason.MonHostFixed, Detail: c.in.Cluster.MonHost}, why)
			require.Equal(t, why, migration.Blockers(*c.in)[0].Why)
		})
	}
}
