//go:build linux

package resync_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func TestResyncIntoASmallPoolFreesTheSpaceFirst(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		const large, room = 32 << 20, 12 << 20
		w.East.Provision("large", "large", "--size=32M", "--object-size=4M")
		everyObject := slices.Repeat([]*string{new("first")}, 8)
		require.NoError(t, w.East.WriteObjects(t.Context(), drtest.ImageOf("large"), everyObject, false))
		w.East.Provision("a", "a", "--image-feature=layering,exclusive-lock,object-map,fast-diff")
		w.East.Write("a", "first")
		w.Command().Must(drtest.RunProtect)
		drtest.SplitBrain(w)
		require.NoError(t, w.West.WriteObjects(t.Context(), drtest.ImageOf("large"), []*string{new("kept")}, false))
		w.East.RBD("snap create pool/%s@backup", drtest.ImageOf("large"))
		inTrash, older, old := w.East.Read("a"), w.East.Image("a").ID, w.East.Image("large").ID
		w.Command("a").Must(drtest.DiscardEast)

		var before int64
		w.Await("the statistics have the large volume", func() bool {
			before = w.East.StoredBytes()
			return before > large
		})
		w.East.Exec("ceph osd pool set-quota pool max_bytes %d", before+room)
		require.ErrorContains(t, drtest.DiscardEast(w.Command("large")), "#if-the-pool-is-too-small")

		// Without rbd-mirror, only the command can have freed the space.
		w.East.SetDeleteDelay(0)
		w.Await("west hears from rbd-mirror in east", func() bool {
			report, err := w.West.Pool().Report(t.Context(), drtest.ImageOf("large"))
			return err == nil && report.HasLivePeer()
		})
		waiting := w.Command("large")
		waiting.Confirm = func(string) error { return w.East.StopMirror(t.Context()) }
		waiting.Timeout = 0
		require.ErrorContains(t, drtest.DeleteEast(waiting), "hasn't confirmed a complete copy")
		require.Zero(t, w.East.ObjectsOf(old))
		w.Await("the pool's usage has dropped", func() bool { return w.East.StoredBytes() < before-large/2 })

		require.NoError(t, w.East.StartMirror(t.Context()))
		require.Contains(t, w.Command("large").Must(drtest.DeleteEast), "protected")
		require.Equal(t, status.Protected, w.Command("large").Status()["large"].State)
		drtest.RequireData(t, w.West.Read("large"), w.East.Read("large"), "the new copy")
		w.Await("the statistics have the new copy", func() bool { return w.East.StoredBytes() > large })
		require.Less(t, w.East.StoredBytes(), before+room)
		require.NotContains(t, string(w.East.Exec("ceph health detail")), "POOL_FULL")

		discarded, _ := w.Command().Discarded()
		require.Len(t, discarded, 1)
		require.Equal(t, older, discarded[0].ID)
		require.False(t, discarded[0].IsUpperBound)
		require.EqualValues(t, w.East.ObjectsOf(older)*drtest.ObjectSize, discarded[0].Bytes)
		recovered, _ := w.RecoverFromTrash(w.East)
		drtest.RequireData(t, inTrash, recovered, "the older entry of the trash")
	})
}

func TestScriptOnlyDeletesWhatItIsAskedTo(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		ctx, pool := t.Context(), w.WithVolumes("a").East.Pool()
		want, id := w.East.Read("a"), w.East.Image("a").ID
		require.NoError(t, pool.DeleteCopy(ctx, drtest.ImageOf("a"), "1234abcd"), "an image that is gone")

		w.East.RBD("snap create pool/%s@base", drtest.ImageOf("a"))
		w.East.RBD("clone --rbd-default-clone-format=2 pool/%s@base pool/clone", drtest.ImageOf("a"))
		require.ErrorContains(t, pool.DeleteCopy(ctx, drtest.ImageOf("a"), id), "clones")
		drtest.RequireData(t, want, w.East.Read("a"), "the image")

		w.East.RBD("config pool set pool rbd_move_to_trash_on_remove true")
		require.NoError(t, pool.Remove(ctx, "clone"))
		require.NoError(t, pool.DeleteCopy(ctx, drtest.ImageOf("a"), id))
		require.Equal(t, rbd.Image{}, w.East.Image("a"))
		require.Empty(t, w.East.RBD("trash ls --all pool"))
	})
}

func TestOtherEntriesOfTheTrashKeepNoCopyFromBeingFound(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("a", "b").East.Read("a")
		w.West.RBD("create --size=1M pool/unrelated")
		w.West.RBD("migration prepare pool/unrelated pool/migrated")
		require.Contains(t, string(w.West.RBD("trash ls --all --long pool")), "MIGRATION")
		id := w.West.Image("b").ID
		w.DeleteOriginals("a", "b")

		entries, err := w.West.Pool().Deletions(t.Context(), drtest.ImageOf("b"))
		require.NoError(t, err)
		require.Len(t, entries, 1)
		require.Equal(t, id, entries[0].ID)
		require.WithinDuration(t, time.Now(), entries[0].Moved, drtest.HangTimeout)
		require.WithinDuration(t, entries[0].Moved.Add(7*24*time.Hour), entries[0].Expires, time.Second)
		discarded, _ := w.Command().Discarded()
		require.Len(t, discarded, 2)

		w.Command("a").Must(drtest.ForceWest)
		drtest.RequireData(t, want, w.West.Read("a"), "the undeleted volume")
		require.NoError(t, w.West.Pool().DeleteCopy(t.Context(), drtest.ImageOf("b"), id))
		require.Zero(t, w.West.ObjectsOf(id))
	})
}
