package drtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func TestCopyWithoutTheRecordOfTheDriverIsNotProtected(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		require.NoError(t, w.withProtected("a").west.pool().RemoveObject(t.Context(), "csi.volume."+uuidOf("a")))
		require.Equal(t, []string{"the CSI driver in west has no record of it: run volume protect"},
			w.command().status()["a"].Problems)
		w.command().must(runProtect)
		require.Equal(t, recordsOf("a"), w.west.records("a"))
		require.Equal(t, status.Protected, w.command().status()["a"].State)
	})
}

// requireDeletable checks that the driver would purge the image that the volume a has now, if its PVC were deleted.
func (s *site) requireDeletable(about ...any) {
	s.t.Helper()
	require.True(s.t, s.image("a").Exists(), about...)
	require.Equal(s.t, s.image("a").ID, s.lookUp("a"), about...)
}

// recreateCopy lets rbd-mirror replace the copy of the volume a in west, without any of our commands.
func (w *world) recreateCopy() {
	w.t.Helper()
	old := w.west.image("a").ID
	w.west.rbd("mirror image resync pool/%s", imageOf("a"))
	w.await("west has a new copy", func() bool {
		i := w.west.image("a")
		return i.ID != old && i.HasReceived(w.east.image("a").Newest().ID) && i.Report.State == rbd.Replaying
	})
}

func TestDriverNeverKeepsTheIDOfAnImageThatAResyncHasDiscarded(t *testing.T) {
	for name, discard := range map[string]action{"to the trash": discardEast, "permanently": deleteEast} {
		t.Run(name, func(t *testing.T) {
			for write, isKilled := 1, true; isKilled; write++ {
				withModel(t, func(t *testing.T, w *world) {
					splitBrain(w.withProtected("a"))
					w.east.lookUp("a")
					c := w.command()
					c.lastWrite = write
					isKilled = discard(c) != nil
					// rbd-mirror goes on without the command.
					time.Sleep(time.Minute)
					if w.east.image("a").Exists() {
						w.east.requireDeletable("after write %d", write)
					}
					w.command().must(discard)
					w.east.requireDeletable("after write %d and another run", write)
				})
			}
		})
	}
}

func TestResyncRemovesTheOldIDThatTheDriverStoresWhileItRuns(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		splitBrain(w.withProtected("a"))
		c := w.command()
		c.afterWrite = func() {
			if w.east.image("a").IsPrimary() {
				w.east.lookUp("a")
			}
		}
		c.must(discardEast)
		w.east.requireDeletable()
	})
}

func TestDriverNeverKeepsTheIDOfADeletedImage(t *testing.T) {
	for name, lose := range map[string]deletion{
		"from the trash": deleteAtRest, "by a copy": deleteInATransfer, "from a point": overwriteAndDeleteWithoutDelay,
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				undelete, _, _ := lose(w, []string{"a"})
				w.west.storeImageID("a", w.west.trashedID("a"))
				w.command().must(undelete)
				w.west.requireDeletable()
			})
		})
	}
}

func (s *site) trashedID(name string) string {
	s.t.Helper()
	entries, err := s.pool().Deletions(s.t.Context(), imageOf(name))
	require.NoError(s.t, err)
	require.Len(s.t, entries, 1)
	return entries[0].ID
}

func TestCommandsAndTheAgentRemoveTheIDOfACopyThatWasRecreated(t *testing.T) {
	for name, touch := range map[string]func(*world){
		"protect":  func(w *world) { w.command().must(runProtect) },
		"failover": func(w *world) { w.command().must(toWest) },
		"force":    func(w *world) { w.disaster(); w.command().must(forceWest) },
		"agent":    func(w *world) { w.startAgents().settle() },
		"rebind": func(w *world) {
			w.west.deleteClaim("a")
			w.command("a").must(rebindWest)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a").west.lookUp("a")
				w.recreateCopy()
				touch(w)
				w.west.requireDeletable()
			})
		})
	}
}

// The driver needs the ID to finish a deletion that it has begun, and the user may restore that image.
func TestDriverKeepsTheIDOfAnOriginalInTheTrash(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		id := w.withProtected("a").east.lookUp("a")
		w.east.rbd("trash mv pool/%s", imageOf("a"))
		require.Error(t, runProtect(w.command()))
		require.Equal(t, id, w.east.lookUp("a"))
	})
}

func TestUnprotectRemovesTheIDThatAnEarlierReleaseHasLeft(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		discarded := w.withProtected("a").east.image("a").ID
		splitBrain(w)
		w.command().must(discardEast)
		w.command().must(toEast)
		w.east.storeImageID("a", discarded)
		w.command().must(runUnprotect)
		w.east.requireDeletable()
		require.Equal(t, recordsOf("a"), w.east.records("a"))
	})
}
