package agent_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestAgentVerifiesAtOnceAfterARollback(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		names := []string{"busy", "idle", "rolled-back"}
		w.WithVolumes(names...).Command().Must(drtest.ProtectEvery("1d"))
		overwrite := func(name, label string, objects int) {
			changes := slices.Repeat([]*string{&label}, objects)
			require.NoError(t, w.East.WriteObjects(t.Context(), drtest.ImageOf(name), changes, false))
		}
		drtest.Together(t, names, func(name string) {
			// A rollback to the first snapshot of an image is mirrored in part.
			w.East.RBD("snap create pool/%s@older", drtest.ImageOf(name))
			w.East.RBD("snap create pool/%s@before", drtest.ImageOf(name))
			w.Mirror(w.East, w.West, name)
			overwrite(name, "second", 100)
			w.Mirror(w.East, w.West, name)
		})
		a := w.StartAgents()
		a.Settle()
		require.Equal(t, len(names), a.OfEast.VerifyAll())

		// This verification still reads the snapshot from before the rollback.
		w.East.RBD("snap rollback --no-progress pool/%s@before", drtest.ImageOf("rolled-back"))
		w.Command("rolled-back").Must(drtest.RunVerify)
		overwrite("rolled-back", "third", 10)
		overwrite("busy", "third", drtest.ObjectCount)
		drtest.Together(t, names, func(name string) { w.Mirror(w.East, w.West, name) })
		want := w.East.Read("rolled-back")
		require.Contains(t, w.West.Read("rolled-back"), "second", "Ceph doesn't mirror the rollback")

		a.Settle()
		require.Equal(t, 1, a.OfEast.VerifyAll(), "only the rollback makes a copy due: %s", a.OfEast.Command.Output())
		a.Settle()
		require.Equal(t, volume.Different, a.OfWest.Status("rolled-back").Verification.Result)

		w.Command("rolled-back").Must(drtest.RepairWithFill)
		drtest.RequireData(t, want, w.West.Read("rolled-back"), "the repaired copy")
		w.Mirror(w.East, w.West, "rolled-back")
		a.OfEast = w.NewAgent(w.East, w.West)
		a.Settle()
		require.Zero(t, a.OfEast.VerifyAll(), "a rollback is only verified once")
	})
}
