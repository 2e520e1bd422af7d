package resync_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func TestCopyWithoutTheRecordOfTheDriverIsNotProtected(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		require.NoError(t, w.WithProtected("a").West.Pool().RemoveObject(t.Context(), "csi.volume."+drtest.UUIDOf("a")))
		require.Equal(t, []string{"the CSI driver in west has no record of it: run volume protect"},
			w.Command().Status()["a"].Problems)
		w.Command().Must(drtest.RunProtect)
		require.Equal(t, drtest.RecordsOf("a"), w.West.Records("a"))
		require.Equal(t, status.Protected, w.Command().Status()["a"].State)
	})
}

func TestDriverNeverKeepsTheIDOfAnImageThatAResyncHasDiscarded(t *testing.T) {
	for name, discard := range map[string]drtest.Action{
		"to the trash": drtest.DiscardEast, "permanently": drtest.DeleteEast,
	} {
		t.Run(name, func(t *testing.T) {
			for write, isKilled := 1, true; isKilled; write++ {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					drtest.SplitBrain(w.WithProtected("a"))
					w.East.LookUp("a")
					c := w.Command()
					c.LastWrite = write
					isKilled = discard(c) != nil
					// rbd-mirror goes on without the command.
					time.Sleep(time.Minute)
					if w.East.Image("a").Exists() {
						w.East.RequireDeletable("after write %d", write)
					}
					w.Command().Must(discard)
					w.East.RequireDeletable("after write %d and another run", write)
				})
			}
		})
	}
}

func TestResyncRemovesTheOldIDThatTheDriverStoresWhileItRuns(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		drtest.SplitBrain(w.WithProtected("a"))
		c := w.Command()
		c.AfterWrite = func() {
			if w.East.Image("a").IsPrimary() {
				w.East.LookUp("a")
			}
		}
		c.Must(drtest.DiscardEast)
		w.East.RequireDeletable()
	})
}

func TestDriverNeverKeepsTheIDOfADeletedImage(t *testing.T) {
	for name, lose := range map[string]drtest.Deletion{
		"from the trash": drtest.DeleteAtRest, "by a copy": drtest.DeleteInATransfer,
		"from a point": drtest.OverwriteAndDeleteWithoutDelay,
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				undelete, _, _ := lose(w, []string{"a"})
				w.West.StoreImageID("a", trashedID(w.West, "a"))
				w.Command().Must(undelete)
				w.West.RequireDeletable()
			})
		})
	}
}

func trashedID(s *drtest.Site, name string) string {
	s.T.Helper()
	entries, err := s.Pool().Deletions(s.T.Context(), drtest.ImageOf(name))
	require.NoError(s.T, err)
	require.Len(s.T, entries, 1)
	return entries[0].ID
}

func TestCommandsAndTheAgentRemoveTheIDOfACopyThatWasRecreated(t *testing.T) {
	for name, touch := range map[string]func(*drtest.World){
		"protect":  func(w *drtest.World) { w.Command().Must(drtest.RunProtect) },
		"failover": func(w *drtest.World) { w.Command().Must(drtest.ToWest) },
		"force":    func(w *drtest.World) { w.Disaster(); w.Command().Must(drtest.ForceWest) },
		"agent":    func(w *drtest.World) { w.StartAgents().Settle() },
		"rebind": func(w *drtest.World) {
			w.West.DeleteClaim("a")
			w.Command("a").Must(drtest.RebindWest)
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").West.LookUp("a")
				w.RecreateCopy()
				touch(w)
				w.West.RequireDeletable()
			})
		})
	}
}

// The driver needs the ID to finish a deletion that it has begun, and the user may restore that image.
func TestDriverKeepsTheIDOfAnOriginalInTheTrash(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		id := w.WithProtected("a").East.LookUp("a")
		w.East.RBD("trash mv pool/%s", drtest.ImageOf("a"))
		require.Error(t, drtest.RunProtect(w.Command()))
		require.Equal(t, id, w.East.LookUp("a"))
	})
}

func TestUnprotectRemovesTheIDThatAnEarlierReleaseHasLeft(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		discarded := w.WithProtected("a").East.Image("a").ID
		drtest.SplitBrain(w)
		w.Command().Must(drtest.DiscardEast)
		w.Command().Must(drtest.ToEast)
		w.East.StoreImageID("a", discarded)
		w.Command().Must(drtest.RunUnprotect)
		w.East.RequireDeletable()
		require.Equal(t, drtest.RecordsOf("a"), w.East.Records("a"))
	})
}
