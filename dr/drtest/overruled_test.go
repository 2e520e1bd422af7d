package drtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// demoteAndWriteLate returns when west has the demotion, and a planned failover refuses to go on.
func demoteAndWriteLate(w *world) {
	w.t.Helper()
	w.withProtected("a")
	// Ceph records times in seconds.
	time.Sleep(time.Second)
	w.east.rbd("mirror image demote pool/%s", imageOf("a"))
	require.NoError(w.t, w.east.Write(w.t.Context(), imageOf("a"), []*string{new("late")}, true))
	require.ErrorContains(w.t, toWest(w.command()), "because those writes would be lost")
}

// followWithLateWrite lets east follow west before the forced failover has replaced west's snapshots.
func followWithLateWrite(w *world) {
	w.t.Helper()
	demoteAndWriteLate(w)
	killAfter(w, "promote the image by force")
	w.await("west is primary", func() bool { return w.west.isMountable("a") })
	w.mirror(w.west, w.east, "a")
	require.NotEqual(w.t, w.west.read("a"), w.east.read("a"), "Ceph calls this a complete copy")
}

func TestImageWithALateWriteThatFollowsThePeerIsNoCopy(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		followWithLateWrite(w)
		want := w.west.read("a")
		require.Contains(t, encode(w.command().status()["a"].Problems), "split-brain")
		require.ErrorContains(t, toEast(w.command()), "split-brain")
		require.ErrorContains(t, forceEast(w.command()), "volume resync --discard east")
		require.Contains(t, w.command().must(discardEast), "east will discard its image")
		w.command().must(toEast)
		requireData(t, want, w.east.read("a"), "east after the failback")
	})
}

func TestDemotionDoesNotHideThatTheImagesDiffer(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		followWithLateWrite(w)
		w.west.rbd("mirror image demote pool/%s", imageOf("a"))
		require.ErrorContains(t, toEast(w.command()), "split-brain")
		require.ErrorContains(t, discardEast(w.command()), "volume failover --force")
		w.command().must(forceDamaged)
		w.command().must(discardEast)
		requireData(t, w.west.read("a"), w.east.read("a"), "the new copy")
	})
}

func TestResyncEndsTheDivergenceForGood(t *testing.T) {
	for name, afterwards := range map[string]func(*world){
		"the forced failover runs again": func(w *world) { w.command().must(forceWest) },
		"the clock of east is behind": func(w *world) {
			w.model.edit(func() {
				w.model.east.images[imageOf("a")].Created = time.Now().Add(-time.Hour).Format(time.ANSIC)
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(_ *testing.T, w *world) {
				followWithLateWrite(w)
				w.command().must(discardEast)
				afterwards(w)
				w.command().must(toEast)
			})
		})
	}
}

func TestAdminCanKeepTheLateWritesAfterAForcedFailover(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		demoteAndWriteLate(w)
		want := w.east.read("a")
		w.command().must(forceDamaged)
		require.ErrorContains(t, discardWest(w.command()), "volume failover --force")
		w.command().accepting(volume.OutdatedDoubt, volume.DamagedDoubt).must(forceEast)
		w.command().must(discardNewerWest)
		w.command().must(toWest)
		requireData(t, want, w.west.read("a"), "west")
	})
}

func TestForceThatNeverPromotedLeavesNoSplitBrain(t *testing.T) {
	for name, next := range map[string][]action{"go on": {toWest, toEast}, "go back": {toEast, toWest, toEast}} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				want := w.withProtected("a").east.read("a")
				time.Sleep(time.Minute)
				w.east.rbd("mirror image demote pool/%s", imageOf("a"))
				time.Sleep(time.Minute)
				killAfter(w, "update the PersistentVolume")
				require.False(t, w.west.isMountable("a"))
				for _, do := range next {
					w.command().must(do)
				}
				requireData(t, want, w.east.read("a"), "east")
			})
		})
	}
}
