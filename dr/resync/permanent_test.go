package resync_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// interrupt kills a command at the write with this number.
func interrupt(w *drtest.World, do drtest.Action, write int) {
	w.T.Helper()
	killed := w.Command()
	killed.LastWrite = write
	require.ErrorIs(w.T, do(killed), drtest.ErrKilled)
}

func deletionRecords(s *drtest.Site) map[string]string {
	s.T.Helper()
	records, err := s.Pool().WholeOmap(s.T.Context(), v1alpha1.DeletionsObject)
	require.NoError(s.T, err)
	return records
}

func TestEveryoneSaysHowToFinishAHalfDeletedImage(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		const advice = "discard it again with volume resync --permanently"
		a := w.WithProtected("a").StartAgents()
		a.Await("a", status.Protected)
		drtest.SplitBrain(w)
		interrupt(w, drtest.DeleteEast, 2)
		w.East.RBD("mirror image disable pool/%s", drtest.ImageOf("a"))
		time.Sleep(time.Minute)
		a.Settle()

		for who, s := range a.Statuses("a") {
			require.NotContains(t, drtest.Encode(s.Problems), "remove it", who)
			if who != "the agent of west" {
				require.Contains(t, drtest.Encode(s.Problems), advice, who)
			}
		}
		for who, do := range map[string]drtest.Action{
			"protect": drtest.RunProtect, "unprotect": drtest.RunUnprotect, "failover": drtest.ToEast,
			"the wrong resync": drtest.DiscardWest,
		} {
			require.ErrorContains(t, do(w.Command()), advice, who)
		}
		w.West.IsDown.Store(true)
		require.ErrorContains(t, drtest.ForceEast(w.Command()), advice)
		w.West.IsDown.Store(false)

		kept := w.West.Read("a")
		w.Command().Must(drtest.DeleteEast)
		drtest.RequireData(t, kept, w.East.Read("a"), "the new copy")
	})
}

func TestRecordOfAnAbandonedRunDeletesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		// trash makes rbd-mirror move west's copy to the trash.
		trash   func(*drtest.World)
		command drtest.Action
	}{
		"resync": {
			func(w *drtest.World) { w.West.RBD("mirror image resync pool/%s", drtest.ImageOf("a")) },
			drtest.DiscardWest,
		},
		"unprotect": {
			func(w *drtest.World) { w.East.RBD("mirror image disable pool/%s", drtest.ImageOf("a")) },
			drtest.RunUnprotect,
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").West.SetDeleteDelay(0)
				id := w.West.Image("a").ID
				interrupt(w, drtest.RunUnprotect, 1)
				w.West.SetDeleteDelay(drtest.Week)
				c.trash(w)
				time.Sleep(time.Minute)
				w.Command().Must(c.command)
				require.Equal(t, []string{id}, w.West.TrashIDs())
				require.Empty(t, deletionRecords(w.West))
			})
		})
	}
}

func TestResyncClearsTheRecordsOfOneInTheOtherDirection(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		drtest.SplitBrain(w.WithProtected("a"))
		interrupt(w, drtest.DeleteEast, 2)
		w.Command().Must(drtest.DiscardNewerWest)
		require.Empty(t, deletionRecords(w.East))
		require.NotContains(t, drtest.Get(w.East, drtest.VolumeNamed("a")).Annotations,
			v1alpha1.DiscardedImageAnnotation)
	})
}

func TestResyncPermanentlyFailsIfTheImageIsAlreadyInTheTrash(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		drtest.SplitBrain(w.WithProtected("a"))
		id := w.East.Image("a").ID
		interrupt(w, drtest.DiscardEast, 3)
		time.Sleep(time.Minute)
		require.ErrorContains(t, drtest.DeleteEast(w.Command()),
			"with the ID "+id+", and --permanently doesn't delete it")
		require.Equal(t, []string{id}, w.East.TrashIDs())

		require.NoError(t, w.East.Pool().DeleteCopy(t.Context(), drtest.ImageOf("a"), id))
		w.Command().Must(drtest.DeleteEast)
	})
}

func TestResyncPermanentlyRefusesBeforeItsQuestion(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*drtest.World)
		want   string
	}{
		"overwritten data doesn't fit twice": {
			func(w *drtest.World) {
				w.West.Write("a", "overwritten")
				w.Model.Edit(func() { w.Model.East.Available = drtest.ObjectSize })
			},
			"#if-the-pool-is-too-small",
		},
		"rbd-mirror has no pod": {func(w *drtest.World) { w.East.ScaleMirrorToZero() }, "because it has no pod"},
		"the link is down": {
			func(w *drtest.World) { require.NoError(w.T, w.Link.Cut(w.T.Context())) },
			"west doesn't hear from rbd-mirror in east",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				drtest.SplitBrain(w.WithProtected("a"))
				old := w.East.Read("a")
				c.change(w)
				time.Sleep(time.Minute)
				run := w.Command()
				run.Timeout = time.Minute
				require.ErrorContains(t, drtest.DeleteEast(run), c.want)
				require.Empty(t, run.Questions)
				drtest.RequireData(t, old, w.East.Read("a"), "the old image")
			})
		})
	}
}

func TestResyncPermanentlyLeavesAnImageThatAClientOpensAfterTheCheck(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		drtest.SplitBrain(w.WithProtected("a"))
		old, run := w.East.Read("a"), w.Command()
		run.Timeout = time.Minute
		var image *drtest.ModelImage
		w.Model.Edit(func() { image = w.Model.East.Images[drtest.ImageOf("a")] })
		run.AfterWrite = func() { w.Model.Edit(func() { image.HasClient = true }) }
		require.ErrorContains(t, drtest.DeleteEast(run), "can't be deleted while a client has it open")
		drtest.RequireData(t, old, w.East.Read("a"), "the old image")
	})
}
