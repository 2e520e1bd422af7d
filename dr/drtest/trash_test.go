package drtest

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

const week = 7 * 24 * time.Hour

// trashIDs returns the IDs of the images that rbd-mirror has moved to the trash, and that are still there.
func (s *site) trashIDs() []string {
	s.t.Helper()
	entries, err := s.pool().Trash(s.t.Context(), "none")
	require.NoError(s.t, err)
	var ids []string
	for _, entry := range entries {
		ids = append(ids, entry.ID)
	}
	return ids
}

func (s *site) setDeleteDelay(delay time.Duration) {
	s.t.Helper()
	s.rbd("config pool set pool %s %d", rbd.DeleteDelayOption, int(delay.Seconds()))
}

// blockTrash leaves an earlier copy of the volume a in west's trash for a week, and returns its ID. The volume is
// protected again afterwards.
func (w *world) blockTrash() string {
	w.t.Helper()
	id := w.withProtected("a").west.image("a").ID
	w.command().must(runUnprotect)
	w.command().must(runProtect)
	return id
}

// discarded returns what volume status says about the trash, for programs and for people.
func (c *command) discarded() ([]status.Discarded, string) {
	c.t.Helper()
	report, err := status.Read(c.t.Context(), c.Options, c.east.cluster(c), c.west.cluster(c), 0)
	require.NoError(c.t, err)
	var printed bytes.Buffer
	// The error only concerns the state of the volumes.
	_ = plugin.PrintStatus(&printed, &output.Flags{}, c.Namespace, report)
	return report.Discarded, string(bytes.Join(bytes.Fields(printed.Bytes()), []byte(" ")))
}

func TestUnprotectWithoutADelayDeletesOnlyItsOwnCopy(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		older := w.blockTrash()
		inTrash := w.east.read("a")
		w.east.rbd("snap create pool/%s@backup", imageOf("a"))
		want := w.east.write("a", "second")
		w.mirror(w.east, w.west, "a")
		w.west.setDeleteDelay(0)

		require.Contains(t, w.command().must(runUnprotect), "It can't be recovered")
		require.Equal(t, []string{older}, w.west.trashIDs())
		requireData(t, want, w.east.read("a"), "the volume that stays")

		discarded, text := w.command().discarded()
		require.Len(t, discarded, 1)
		require.Equal(t, older, discarded[0].ID)
		require.WithinDuration(t, time.Now().Add(week), discarded[0].DeletedBy, hangTimeout)
		require.Contains(t, text, "in the trash of pool "+w.west.pool().Name+" in west. Ceph will free that space by")
		recovered, _ := w.recoverFromTrash(w.west)
		requireData(t, inTrash, recovered, "the older entry of the trash")
	})
}

func TestDeletionOfACopyEndsAfterAnInterruptionAtEachWrite(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*world)
		command action
	}{
		"unprotect": {func(*world) {}, runUnprotect},
		"prune":     {func(w *world) { w.east.deleteClaim("a") }, runPrune},
	} {
		t.Run(name, func(t *testing.T) {
			for write, hasEnded := 1, false; !hasEnded; write++ {
				withModel(t, func(t *testing.T, w *world) {
					older := w.blockTrash()
					w.west.setDeleteDelay(0)
					c.prepare(w)
					killed := w.command()
					killed.lastWrite = write
					hasEnded = c.command(killed) == nil
					time.Sleep(time.Minute)
					pv := volumeNamed("a")
					if w.east.has(pv) && pv.Annotations[v1alpha1.SnapshotIntervalAnnotation] != "" {
						w.command().must(c.command)
					}
					require.False(t, w.west.image("a").Exists())
					require.Equal(t, []string{older}, w.west.trashIDs(), "after write %d", write)
				})
			}
		})
	}
}

func TestInterruptedDeletionIsForgottenOnceTheUserWantsTheTrash(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*world)
		// recordWrite is the number of the write that records the deletion.
		recordWrite        int
		interrupted, again action
		site               func(*world) *site
	}{
		"resync": {splitBrain, 2, deleteEast, discardEast, func(w *world) *site { return w.east }},
		"unprotect": {
			func(w *world) { w.west.setDeleteDelay(0) }, 1, runUnprotect, runUnprotect,
			func(w *world) *site { return w.west },
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c.prepare(w.withProtected("a"))
				s, killed := c.site(w), w.command()
				id := s.image("a").ID
				killed.lastWrite = c.recordWrite
				require.ErrorIs(t, c.interrupted(killed), errKilled)
				require.Contains(t, killed.output(), "record which image to delete")
				s.setDeleteDelay(week)
				require.Contains(t, w.command().must(c.again), "you can recover it")
				require.Equal(t, []string{id}, s.trashIDs())
			})
		})
	}
}

func TestResyncLeavesAGoodCopyThatUnprotectWasAboutToDelete(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").west.setDeleteDelay(0)
		id, killed := w.west.image("a").ID, w.command()
		killed.lastWrite = 1
		require.ErrorIs(t, runUnprotect(killed), errKilled)
		w.command().must(discardWest)
		require.Equal(t, id, w.west.image("a").ID)
	})
}

func TestResyncPermanentlyReplacesEachKindOfImage(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*world){
		"one that rbd-mirror writes to": followWithLateWrite,
		"one that is half deleted": func(w *world) {
			splitBrain(w.withProtected("a"))
			killed := w.command()
			killed.lastWrite = 2
			require.ErrorIs(w.t, deleteEast(killed), errKilled)
			w.east.rbd("mirror image disable pool/%s", imageOf("a"))
			require.ErrorContains(w.t, discardEast(w.command()), "To finish that, add --permanently")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withEachCeph(t, func(t *testing.T, w *world) {
				prepare(w)
				kept := w.west.write("a", "kept")
				require.Contains(t, w.command().must(deleteEast), "It can't be recovered")
				requireData(t, kept, w.west.read("a"), "the image that is kept")
				requireData(t, kept, w.east.read("a"), "the new copy")
				require.Empty(t, w.east.trashIDs())
			})
		})
	}
}

func TestResyncOnlyCountsTheSpaceThatItFrees(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(east *modelSite)
		command action
		want    string
	}{
		"the image stays in the trash": {func(*modelSite) {}, discardEast, "the new copies need about 1Mi"},
		"the image is deleted":         {func(*modelSite) {}, deleteEast, ""},
		"the pool is full":             {func(s *modelSite) { s.available = 0 }, discardEast, "use --permanently"},
		"a deletion in a full pool":    {func(s *modelSite) { s.available = 0 }, deleteEast, ""},
		"the image has a clone": {
			func(s *modelSite) { s.images[imageOf("a")].descendants = []string{"pool/clone"} },
			deleteEast, "rbd flatten for each of these images: pool/clone (but not with Ceph 19.2.0",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				splitBrain(w.withProtected("a"))
				w.model.edit(func() {
					w.model.east.available = 1
					c.change(w.model.east)
				})
				run := w.command()
				if c.want == "" {
					run.must(c.command)
					require.Empty(t, w.east.trashIDs())
					return
				}
				require.ErrorContains(t, c.command(run), c.want)
				require.Zero(t, run.writes)
			})
		})
	}
}

func TestStatusSaysWhenTheSpaceInTheTrashIsFree(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("other/slow", "a").west.setDeleteDelay(2 * time.Hour)
		other := w.command()
		other.Namespace = "other"
		other.must(runUnprotect)
		w.west.setDeleteDelay(time.Minute)
		w.east.deleteClaim("a")
		require.Contains(t, w.command().must(runPrune), "may still take up space in the trash in west")

		discarded, text := w.command().discarded()
		require.Len(t, discarded, 1, "only the copy of this namespace")
		a := discarded[0]
		require.Contains(t, text, "A discarded copy takes up to 1Mi in the trash of pool "+w.west.pool().Name+
			" in west. Ceph will free that space by "+a.DeletedBy.UTC().Format(time.RFC3339))
		_, text = w.command().everywhere().discarded()
		require.Contains(t, text, "2 discarded copies take up to 2Mi")

		time.Sleep(time.Until(a.DeletedBy) - time.Minute)
		require.Contains(t, w.west.trashIDs(), a.ID, "long after its own delay")
		time.Sleep(2 * time.Minute)
		require.Empty(t, w.west.trashIDs())
	})
}

func TestStatusGivesNoTimeForACopyThatCephWillNotDelete(t *testing.T) {
	for name, c := range map[string]struct {
		before, after func(west *modelSite)
		want          status.Hold
	}{
		"it has a clone": {
			func(s *modelSite) {
				s.delay.Seconds = 0
				s.images[imageOf("a")].descendants = []string{"pool/clone"}
			},
			func(*modelSite) {}, status.HeldByClones,
		},
		"the pool no longer receives": {
			func(*modelSite) {}, func(s *modelSite) { s.direction = rbd.OnlySends }, status.HeldByMissingPeer,
		},
		"rbd-mirror isn't running": {
			func(s *modelSite) { s.delay.Seconds = 60 }, func(s *modelSite) { s.isMirrorStopped = true },
			status.HeldByMirror,
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a").model.edit(func() { c.before(w.model.west) })
				require.Contains(t, w.command().must(runUnprotect), "It keeps taking up space")
				w.model.edit(func() { c.after(w.model.west) })
				time.Sleep(time.Hour)
				discarded, text := w.command().discarded()
				require.Len(t, discarded, 1)
				require.Equal(t, c.want, discarded[0].HeldBy)
				require.NotContains(t, text, "will free")
			})
		})
	}
}

func TestCommandDoesNotWaitForAMirrorWhosePoolIsFull(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").model.edit(func() { w.model.west.available, w.model.isCut = 0, true })
		began := time.Now()
		require.ErrorContains(t, toWest(w.command()), "pool in west is full, so rbd-mirror can't go on")
		require.Less(t, time.Since(began), 30*time.Second)
		require.True(t, w.east.isMountable("a"))
	})
}
