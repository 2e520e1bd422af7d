package unprotect_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func TestUnprotectLeavesTheCopyIfTheOriginalDisappears(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		blockTrash(w)
		w.West.SetDeleteDelay(0)
		id, run := w.West.Image("a").ID, w.Command()
		run.AfterWrite = func() {
			// The third one is the last write to the original.
			if strings.Count(drtest.Encode(run.Written), "east: set_metadata") == 3 && w.East.Image("a").Exists() {
				w.East.RBD("rm pool/%s", drtest.ImageOf("a"))
			}
		}
		require.ErrorContains(t, drtest.RunUnprotect(run), "has disappeared in the meantime")
		require.Contains(t, w.West.TrashIDs(), id)
	})
}

func TestUnprotectWithoutADelayDeletesOnlyItsOwnCopy(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		older := blockTrash(w)
		inTrash := w.East.Read("a")
		w.East.RBD("snap create pool/%s@backup", drtest.ImageOf("a"))
		want := w.East.Write("a", "second")
		w.Mirror(w.East, w.West, "a")
		w.West.SetDeleteDelay(0)

		require.Contains(t, w.Command().Must(drtest.RunUnprotect), "It can't be recovered")
		require.Equal(t, []string{older}, w.West.TrashIDs())
		drtest.RequireData(t, want, w.East.Read("a"), "the volume that stays")

		discarded, text := w.Command().Discarded()
		require.Len(t, discarded, 1)
		require.Equal(t, older, discarded[0].ID)
		require.WithinDuration(t, time.Now().Add(drtest.Week), discarded[0].DeletedBy, drtest.HangTimeout)
		require.Contains(t, text, "in the trash of pool "+w.West.Pool().Name+" in west. Ceph will free that space by")
		recovered, _ := w.RecoverFromTrash(w.West)
		drtest.RequireData(t, inTrash, recovered, "the older entry of the trash")
	})
}

func TestDeletionOfACopyEndsAfterAnInterruptionAtEachWrite(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		command drtest.Action
	}{
		"unprotect": {func(*drtest.World) {}, drtest.RunUnprotect},
		"prune":     {func(w *drtest.World) { w.East.DeleteClaim("a") }, drtest.PruneRecent},
	} {
		t.Run(name, func(t *testing.T) {
			for write, hasEnded := 1, false; !hasEnded; write++ {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					older := blockTrash(w)
					w.West.SetDeleteDelay(0)
					c.prepare(w)
					killed := w.Command()
					killed.LastWrite = write
					hasEnded = c.command(killed) == nil
					time.Sleep(time.Minute)
					pv := drtest.VolumeNamed("a")
					if w.East.Has(pv) && pv.Annotations[v1alpha1.SnapshotIntervalAnnotation] != "" {
						w.Command().Must(c.command)
					}
					require.False(t, w.West.Image("a").Exists())
					require.Equal(t, []string{older}, w.West.TrashIDs(), "after write %d", write)
				})
			}
		})
	}
}

func TestInterruptedDeletionIsForgottenOnceTheUserWantsTheTrash(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		// recordWrite is the number of the write that records the deletion.
		recordWrite        int
		interrupted, again drtest.Action
		site               func(*drtest.World) *drtest.Site
	}{
		"resync": {
			drtest.SplitBrain, 2, drtest.DeleteEast, drtest.DiscardEast,
			func(w *drtest.World) *drtest.Site { return w.East },
		},
		"unprotect": {
			func(w *drtest.World) { w.West.SetDeleteDelay(0) }, 1, drtest.RunUnprotect, drtest.RunUnprotect,
			func(w *drtest.World) *drtest.Site { return w.West },
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.prepare(w.WithProtected("a"))
				s, killed := c.site(w), w.Command()
				id := s.Image("a").ID
				killed.LastWrite = c.recordWrite
				require.ErrorIs(t, c.interrupted(killed), drtest.ErrKilled)
				require.Contains(t, killed.Output(), "record which image to delete")
				s.SetDeleteDelay(drtest.Week)
				require.Contains(t, w.Command().Must(c.again), "you can recover it")
				require.Equal(t, []string{id}, s.TrashIDs())
			})
		})
	}
}

func TestStatusSaysWhenTheSpaceInTheTrashIsFree(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("other/slow", "a").West.SetDeleteDelay(2 * time.Hour)
		other := w.Command()
		other.Namespace = "other"
		other.Must(drtest.RunUnprotect)
		w.West.SetDeleteDelay(time.Minute)
		w.East.DeleteClaim("a")
		require.Contains(t, w.Command().Must(drtest.PruneRecent), "may still take up space in the trash in west")

		discarded, text := w.Command().Discarded()
		require.Len(t, discarded, 1, "only the copy of this namespace")
		a := discarded[0]
		require.Contains(t, text, "A discarded copy takes up to 1Mi in the trash of pool "+w.West.Pool().Name+
			" in west. Ceph will free that space by "+a.DeletedBy.UTC().Format(time.RFC3339))
		_, text = w.Command().Everywhere().Discarded()
		require.Contains(t, text, "2 discarded copies take up to 2Mi")

		time.Sleep(time.Until(a.DeletedBy) - time.Minute)
		require.Contains(t, w.West.TrashIDs(), a.ID, "long after its own delay")
		time.Sleep(2 * time.Minute)
		require.Empty(t, w.West.TrashIDs())
	})
}

func TestStatusGivesNoTimeForACopyThatCephWillNotDelete(t *testing.T) {
	for name, c := range map[string]struct {
		before, after func(west *drtest.ModelSite)
		want          status.Hold
	}{
		"it has a clone": {
			func(s *drtest.ModelSite) {
				s.Delay.Seconds = 0
				s.Images[drtest.ImageOf("a")].Descendants = []string{"pool/clone"}
			},
			func(*drtest.ModelSite) {}, status.HeldByClones,
		},
		"the pool no longer receives": {
			func(*drtest.ModelSite) {}, func(s *drtest.ModelSite) { s.Direction = rbd.OnlySends },
			status.HeldByMissingPeer,
		},
		"rbd-mirror isn't running": {
			func(s *drtest.ModelSite) { s.Delay.Seconds = 60 }, func(s *drtest.ModelSite) { s.IsMirrorStopped = true },
			status.HeldByMirror,
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").Model.Edit(func() { c.before(w.Model.West) })
				require.Contains(t, w.Command().Must(drtest.RunUnprotect), "It keeps taking up space")
				w.Model.Edit(func() { c.after(w.Model.West) })
				time.Sleep(time.Hour)
				discarded, text := w.Command().Discarded()
				require.Len(t, discarded, 1)
				require.Equal(t, c.want, discarded[0].HeldBy)
				require.NotContains(t, text, "will free")
			})
		})
	}
}

// blockTrash leaves an earlier copy of the volume a in west's trash for a week, and returns its ID. The volume is
// protected again afterwards.
func blockTrash(w *drtest.World) string {
	w.T.Helper()
	id := w.WithProtected("a").West.Image("a").ID
	w.Command().Must(drtest.RunUnprotect)
	w.Command().Must(drtest.RunProtect)
	return id
}
