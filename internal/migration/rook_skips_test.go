package migration_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestNothingRestartsWhileRookSkipsTheCluster(t *testing.T) {
	for name, in := range map[string]*method.Input{
		"a replacement":             healthyCluster(),
		"a move":                    withMove(),
		"a rollback":                withMove(migrated, withoutOSDs, rollback),
		"an OSD":                    monsDone(),
		"a mon that has no address": withMove(migrated, lostAddressOfB),
	} {
		t.Run(name, func(t *testing.T) {
			usual, _ := migration.Next(*in)
			require.NotEqual(t, method.Wait, usual.Action)
			in.Cluster.RookSkips = []string{"a cause"}
			want := reason.Reason{Code: reason.RookSkipsCluster, Detail: "a cause"}
			step, why := migration.Next(*in)
			require.Equal(t, method.Wait, step.Action)
			require.Equal(t, want, why)
			require.Equal(t, []migration.Blocker{{Daemon: step.Daemon, Why: want}}, migration.Blockers(*in))
		})
	}
}

func TestMonsWaitWhileRookSkipsAnotherDaemon(t *testing.T) {
	for name, in := range map[string]*method.Input{"a replacement": healthyCluster(), "a move": withMove()} {
		t.Run(name, func(t *testing.T) {
			mgr := inventory.Daemon{Daemon: rook.Daemon{Type: rook.Mgr, ID: "a"}, Deployed: true}
			mgr.Rollout.Skipped = true
			in.AtPodIPs = append(in.AtPodIPs, mgr)
			step, why := migration.Next(*in)
			require.Equal(t, method.Wait, step.Action)
			require.Equal(t, reason.Reason{Code: reason.ReconcileSkipped, Detail: `the label is on mgr "a"`}, why)
		})
	}
}
