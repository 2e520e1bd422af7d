package drtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// interrupt kills a command at the write with this number.
func (w *world) interrupt(do action, write int) {
	w.t.Helper()
	killed := w.command()
	killed.lastWrite = write
	require.ErrorIs(w.t, do(killed), errKilled)
}

func (s *site) deletionRecords() map[string]string {
	s.t.Helper()
	records, err := s.pool().WholeOmap(s.t.Context(), v1alpha1.DeletionsObject)
	require.NoError(s.t, err)
	return records
}

func TestEveryoneSaysHowToFinishAHalfDeletedImage(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		const advice = "discard it again with volume resync --permanently"
		a := w.withProtected("a").startAgents()
		a.await("a", status.Protected)
		splitBrain(w)
		w.interrupt(deleteEast, 2)
		w.east.rbd("mirror image disable pool/%s", imageOf("a"))
		time.Sleep(time.Minute)
		a.settle()

		for who, s := range a.statuses("a") {
			require.NotContains(t, encode(s.Problems), "remove it", who)
			if who != "the agent of west" {
				require.Contains(t, encode(s.Problems), advice, who)
			}
		}
		for who, do := range map[string]action{
			"protect": runProtect, "unprotect": runUnprotect, "failover": toEast, "the wrong resync": discardWest,
		} {
			require.ErrorContains(t, do(w.command()), advice, who)
		}
		w.west.isDown.Store(true)
		require.ErrorContains(t, forceEast(w.command()), advice)
		w.west.isDown.Store(false)

		kept := w.west.read("a")
		w.command().must(deleteEast)
		requireData(t, kept, w.east.read("a"), "the new copy")
	})
}

func TestRecordOfAnAbandonedRunDeletesNothing(t *testing.T) {
	for name, c := range map[string]struct {
		// trash makes rbd-mirror move west's copy to the trash.
		trash   func(*world)
		command action
	}{
		"resync":    {func(w *world) { w.west.rbd("mirror image resync pool/%s", imageOf("a")) }, discardWest},
		"unprotect": {func(w *world) { w.east.rbd("mirror image disable pool/%s", imageOf("a")) }, runUnprotect},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a").west.setDeleteDelay(0)
				id := w.west.image("a").ID
				w.interrupt(runUnprotect, 1)
				w.west.setDeleteDelay(week)
				c.trash(w)
				time.Sleep(time.Minute)
				w.command().must(c.command)
				require.Equal(t, []string{id}, w.west.trashIDs())
				require.Empty(t, w.west.deletionRecords())
			})
		})
	}
}

func TestResyncClearsTheRecordsOfOneInTheOtherDirection(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		splitBrain(w.withProtected("a"))
		w.interrupt(deleteEast, 2)
		w.command().must(discardNewerWest)
		require.Empty(t, w.east.deletionRecords())
		require.NotContains(t, get(w.east, volumeNamed("a")).Annotations, v1alpha1.DiscardedImageAnnotation)
	})
}

func TestResyncPermanentlyFailsIfTheImageIsAlreadyInTheTrash(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		splitBrain(w.withProtected("a"))
		id := w.east.image("a").ID
		w.interrupt(discardEast, 3)
		time.Sleep(time.Minute)
		require.ErrorContains(t, deleteEast(w.command()), "with the ID "+id+", and --permanently doesn't delete it")
		require.Equal(t, []string{id}, w.east.trashIDs())

		require.NoError(t, w.east.pool().DeleteCopy(t.Context(), imageOf("a"), id))
		w.command().must(deleteEast)
	})
}

func TestResyncPermanentlyRefusesBeforeItsQuestion(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*world)
		want   string
	}{
		"overwritten data doesn't fit twice": {
			func(w *world) {
				w.west.write("a", "overwritten")
				w.model.edit(func() { w.model.east.available = objectSize })
			},
			"#if-the-pool-is-too-small",
		},
		"rbd-mirror has no pod": {func(w *world) { w.east.scaleMirrorToZero() }, "because it has no pod"},
		"the link is down": {
			func(w *world) { require.NoError(w.t, w.link.Cut(w.t.Context())) },
			"west doesn't hear from rbd-mirror in east",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				splitBrain(w.withProtected("a"))
				old := w.east.read("a")
				c.change(w)
				time.Sleep(time.Minute)
				run := w.command()
				run.Timeout = time.Minute
				require.ErrorContains(t, deleteEast(run), c.want)
				require.Empty(t, run.questions)
				requireData(t, old, w.east.read("a"), "the old image")
			})
		})
	}
}

func TestResyncPermanentlyLeavesAnImageThatAClientOpensAfterTheCheck(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		splitBrain(w.withProtected("a"))
		old, run := w.east.read("a"), w.command()
		run.Timeout = time.Minute
		var image *modelImage
		w.model.edit(func() { image = w.model.east.images[imageOf("a")] })
		run.afterWrite = func() { w.model.edit(func() { image.hasClient = true }) }
		require.ErrorContains(t, deleteEast(run), "can't be deleted while a client has it open")
		requireData(t, old, w.east.read("a"), "the old image")
	})
}

func TestUnprotectLeavesTheCopyIfTheOriginalDisappears(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.blockTrash()
		w.west.setDeleteDelay(0)
		id, run := w.west.image("a").ID, w.command()
		run.afterWrite = func() {
			if run.written[len(run.written)-1] == "east: set_metadata" {
				w.east.rbd("rm pool/%s", imageOf("a"))
			}
		}
		require.ErrorContains(t, runUnprotect(run), "has disappeared in the meantime")
		require.Contains(t, w.west.trashIDs(), id)
	})
}
