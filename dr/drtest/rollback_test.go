package drtest

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestAgentVerifiesAtOnceAfterARollback(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		names := []string{"busy", "idle", "rolled-back"}
		w.withVolumes(names...).command().must(protectEvery("1d"))
		overwrite := func(name, label string, objects int) {
			changes := slices.Repeat([]*string{&label}, objects)
			require.NoError(t, w.east.Write(t.Context(), imageOf(name), changes, false))
		}
		together(t, names, func(name string) {
			// A rollback to the first snapshot of an image is mirrored in part.
			w.east.rbd("snap create pool/%s@older", imageOf(name))
			w.east.rbd("snap create pool/%s@before", imageOf(name))
			w.mirror(w.east, w.west, name)
			overwrite(name, "second", 100)
			w.mirror(w.east, w.west, name)
		})
		a := w.startAgents()
		a.settle()
		require.Equal(t, len(names), a.ofEast.verifyAll())

		// This verification still reads the snapshot from before the rollback.
		w.east.rbd("snap rollback --no-progress pool/%s@before", imageOf("rolled-back"))
		w.command("rolled-back").must(runVerify)
		overwrite("rolled-back", "third", 10)
		overwrite("busy", "third", objectCount)
		together(t, names, func(name string) { w.mirror(w.east, w.west, name) })
		want := w.east.read("rolled-back")
		require.Contains(t, w.west.read("rolled-back"), "second", "Ceph doesn't mirror the rollback")

		a.settle()
		require.Equal(t, 1, a.ofEast.verifyAll(), "only the rollback makes a copy due: %s", a.ofEast.run.output())
		a.settle()
		require.Equal(t, volume.Different, a.ofWest.status("rolled-back").Verification.Result)

		w.command("rolled-back").must(repairWithFill)
		requireData(t, want, w.west.read("rolled-back"), "the repaired copy")
		w.mirror(w.east, w.west, "rolled-back")
		a.ofEast = w.newAgent(w.east, w.west)
		a.settle()
		require.Zero(t, a.ofEast.verifyAll(), "a rollback is only verified once")
	})
}
