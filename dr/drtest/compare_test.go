package drtest

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// damageCopy kills rbd-mirror in the middle of a copy of the volume a, and returns the data that the copy should have.
func damageCopy(w *world) content {
	w.t.Helper()
	ctx := w.t.Context()
	w.withVolumes("a").command().must(protectEvery("1d"))
	// Every object changes, so it doesn't matter which one is skipped.
	require.NoError(w.t, w.east.Write(ctx, imageOf("a"), slices.Repeat([]*string{new("second")}, objectCount), false))
	require.NoError(w.t, w.link.Slow(ctx))
	taken := w.east.snapshot("a")
	w.await("the copy has begun", func() bool { return w.west.image("a").IsHalfCopied() })
	time.Sleep(5 * time.Second)
	require.NoError(w.t, w.west.RestartMirror(ctx))
	if w.model != nil {
		w.model.edit(func() { w.model.west.images[imageOf("a")].copied++ })
	}
	require.NoError(w.t, w.link.Repair(ctx))
	w.await("Ceph calls the copy complete", func() bool { return w.west.image("a").HasReceived(taken.ID) })
	want := w.east.read("a")
	if w.model == nil && slices.Equal(want, w.west.read("a")) {
		// The daemon had written the next object before it was killed, so the test has to cause the damage.
		w.t.Log("rbd-mirror has skipped no data this time")
		require.NoError(w.t, w.west.Write(ctx, imageOf("a"), []*string{nil, new("first")}, true))
	}
	require.NotEqual(w.t, want, w.west.read("a"))
	return want
}

func TestPlannedFailoverRepairsACopyThatLacksAnObject(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		want := damageCopy(w)
		require.Contains(t, w.command().must(toWest), "a: the copy in west differs from its original")
		requireData(t, want, w.west.read("a"), "west")
		requireData(t, want, w.east.read("a"), "east")
		require.NotContains(t, w.command().must(toEast), "differs")
	})
}

func TestDamagedCopyOfADemotedImageIsNotPromoted(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		want := damageCopy(w)
		w.east.rbd("mirror image demote pool/%s", imageOf("a"))
		require.ErrorContains(t, toWest(w.command()), "To keep them, go back")
		require.False(t, w.west.isMountable("a"))
		w.command().must(toEast)
		w.command().must(toWest)
		requireData(t, want, w.west.read("a"), "west")
	})
}

func TestComparisonCanBeSkipped(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withProtected("a").command()
		c.choices.SkipComparison = true
		c.before = func(_ *site, text string) error {
			require.NotContains(t, text, "object_versions")
			return nil
		}
		c.must(toWest)
	})
}
