package resync_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

func TestResyncLeavesAGoodCopyThatUnprotectWasAboutToDelete(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").West.SetDeleteDelay(0)
		id, killed := w.West.Image("a").ID, w.Command()
		killed.LastWrite = 1
		require.ErrorIs(t, drtest.RunUnprotect(killed), drtest.ErrKilled)
		w.Command().Must(drtest.DiscardWest)
		require.Equal(t, id, w.West.Image("a").ID)
	})
}

func TestResyncPermanentlyReplacesEachKindOfImage(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*drtest.World){
		"one that rbd-mirror writes to": drtest.FollowWithLateWrite,
		"one that is half deleted": func(w *drtest.World) {
			drtest.SplitBrain(w.WithProtected("a"))
			killed := w.Command()
			killed.LastWrite = 2
			require.ErrorIs(w.T, drtest.DeleteEast(killed), drtest.ErrKilled)
			w.East.RBD("mirror image disable pool/%s", drtest.ImageOf("a"))
			require.ErrorContains(w.T, drtest.DiscardEast(w.Command()), "To finish that, add --permanently")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
				prepare(w)
				kept := w.West.Write("a", "kept")
				require.Contains(t, w.Command().Must(drtest.DeleteEast), "It can't be recovered")
				drtest.RequireData(t, kept, w.West.Read("a"), "the image that is kept")
				drtest.RequireData(t, kept, w.East.Read("a"), "the new copy")
				require.Empty(t, w.East.TrashIDs())
			})
		})
	}
}

func TestResyncOnlyCountsTheSpaceThatItFrees(t *testing.T) {
	for name, c := range map[string]struct {
		change  func(east *drtest.ModelSite)
		command drtest.Action
		want    string
	}{
		"the image stays in the trash": {
			func(*drtest.ModelSite) {}, drtest.DiscardEast, "the new copies need about 1Mi",
		},
		"the image is deleted": {func(*drtest.ModelSite) {}, drtest.DeleteEast, ""},
		"the pool is full": {
			func(s *drtest.ModelSite) { s.Available = 0 }, drtest.DiscardEast, "use --permanently",
		},
		"a deletion in a full pool": {func(s *drtest.ModelSite) { s.Available = 0 }, drtest.DeleteEast, ""},
		"the image has a clone": {
			func(s *drtest.ModelSite) { s.Images[drtest.ImageOf("a")].Descendants = []string{"pool/clone"} },
			drtest.DeleteEast, "rbd flatten for each of these images: pool/clone (but not with Ceph 19.2.0",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				drtest.SplitBrain(w.WithProtected("a"))
				w.Model.Edit(func() {
					w.Model.East.Available = 1
					c.change(w.Model.East)
				})
				run := w.Command()
				if c.want == "" {
					run.Must(c.command)
					require.Empty(t, w.East.TrashIDs())
					return
				}
				require.ErrorContains(t, c.command(run), c.want)
				require.Zero(t, run.Writes)
			})
		})
	}
}

func TestCommandDoesNotWaitForAMirrorWhosePoolIsFull(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").Model.Edit(func() { w.Model.West.Available, w.Model.IsCut = 0, true })
		began := time.Now()
		require.ErrorContains(t, drtest.ToWest(w.Command()), "pool in west is full, so rbd-mirror can't go on")
		require.Less(t, time.Since(began), 30*time.Second)
		require.True(t, w.East.IsMountable("a"))
	})
}
