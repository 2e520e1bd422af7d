//go:build linux

package drtest

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func (s *site) run(format string, args ...any) []byte {
	s.t.Helper()
	out, err := s.Run(s.t.Context(), nil, strings.Fields(fmt.Sprintf(format, args...))...)
	require.NoError(s.t, err)
	return out
}

// objectsOf counts the objects that hold the data of the image with this ID.
func (s *site) objectsOf(id string) int {
	s.t.Helper()
	return strings.Count(string(s.run("rados --pool pool ls")), "rbd_data."+id+".")
}

// storedBytes returns the usage of the pool, as Ceph compares it with the quota.
func (s *site) storedBytes() int64 {
	s.t.Helper()
	var quota struct {
		Stored int64 `json:"current_num_bytes"`
	}
	require.NoError(s.t, json.Unmarshal(s.run("ceph osd pool get-quota pool --format=json"), &quota))
	return quota.Stored
}

func TestResyncIntoASmallPoolFreesTheSpaceFirst(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		const large, room = 32 << 20, 12 << 20
		w.east.provision("large", "large", "--size=32M", "--object-size=4M")
		everyObject := slices.Repeat([]*string{new("first")}, 8)
		require.NoError(t, w.east.Write(t.Context(), imageOf("large"), everyObject, false))
		w.east.provision("a", "a", "--image-feature=layering,exclusive-lock,object-map,fast-diff")
		w.east.write("a", "first")
		w.command().must(runProtect)
		splitBrain(w)
		require.NoError(t, w.west.Write(t.Context(), imageOf("large"), []*string{new("kept")}, false))
		w.east.rbd("snap create pool/%s@backup", imageOf("large"))
		inTrash, older, old := w.east.read("a"), w.east.image("a").ID, w.east.image("large").ID
		w.command("a").must(discardEast)

		var before int64
		w.await("the statistics have the large volume", func() bool {
			before = w.east.storedBytes()
			return before > large
		})
		w.east.run("ceph osd pool set-quota pool max_bytes %d", before+room)
		require.ErrorContains(t, discardEast(w.command("large")), "#if-the-pool-is-too-small")

		// Without rbd-mirror, only the command can have freed the space.
		w.east.setDeleteDelay(0)
		w.await("west hears from rbd-mirror in east", func() bool {
			report, err := w.west.pool().Report(t.Context(), imageOf("large"))
			return err == nil && report.HasLivePeer()
		})
		waiting := w.command("large")
		waiting.Confirm = func(string) error { return w.east.StopMirror(t.Context()) }
		waiting.Timeout = 0
		require.ErrorContains(t, deleteEast(waiting), "hasn't confirmed a complete copy")
		require.Zero(t, w.east.objectsOf(old))
		w.await("the pool's usage has dropped", func() bool { return w.east.storedBytes() < before-large/2 })

		require.NoError(t, w.east.StartMirror(t.Context()))
		require.Contains(t, w.command("large").must(deleteEast), "protected")
		require.Equal(t, status.Protected, w.command("large").status()["large"].State)
		requireData(t, w.west.read("large"), w.east.read("large"), "the new copy")
		w.await("the statistics have the new copy", func() bool { return w.east.storedBytes() > large })
		require.Less(t, w.east.storedBytes(), before+room)
		require.NotContains(t, string(w.east.run("ceph health detail")), "POOL_FULL")

		discarded, _ := w.command().discarded()
		require.Len(t, discarded, 1)
		require.Equal(t, older, discarded[0].ID)
		require.False(t, discarded[0].IsUpperBound)
		require.EqualValues(t, w.east.objectsOf(older)*objectSize, discarded[0].Bytes)
		recovered, _ := w.recoverFromTrash(w.east)
		requireData(t, inTrash, recovered, "the older entry of the trash")
	})
}

func TestScriptOnlyDeletesWhatItIsAskedTo(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		ctx, pool := t.Context(), w.withVolumes("a").east.pool()
		want, id := w.east.read("a"), w.east.image("a").ID
		require.NoError(t, pool.DeleteCopy(ctx, imageOf("a"), "1234abcd"), "an image that is gone")

		w.east.rbd("snap create pool/%s@base", imageOf("a"))
		w.east.rbd("clone --rbd-default-clone-format=2 pool/%s@base pool/clone", imageOf("a"))
		require.ErrorContains(t, pool.DeleteCopy(ctx, imageOf("a"), id), "clones")
		requireData(t, want, w.east.read("a"), "the image")

		w.east.rbd("config pool set pool rbd_move_to_trash_on_remove true")
		require.NoError(t, pool.Remove(ctx, "clone"))
		require.NoError(t, pool.DeleteCopy(ctx, imageOf("a"), id))
		require.Equal(t, rbd.Image{}, w.east.image("a"))
		require.Empty(t, w.east.rbd("trash ls --all pool"))
	})
}

func TestOtherEntriesOfTheTrashKeepNoCopyFromBeingFound(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		want := w.withProtected("a", "b").east.read("a")
		w.west.rbd("create --size=1M pool/unrelated")
		w.west.rbd("migration prepare pool/unrelated pool/migrated")
		require.Contains(t, string(w.west.rbd("trash ls --all --long pool")), "MIGRATION")
		id := w.west.image("b").ID
		w.deleteOriginals("a", "b")

		entries, err := w.west.pool().Deletions(t.Context(), imageOf("b"))
		require.NoError(t, err)
		require.Len(t, entries, 1)
		require.Equal(t, id, entries[0].ID)
		require.WithinDuration(t, time.Now(), entries[0].Moved, hangTimeout)
		require.WithinDuration(t, entries[0].Moved.Add(7*24*time.Hour), entries[0].Expires, time.Second)
		discarded, _ := w.command().discarded()
		require.Len(t, discarded, 2)

		w.command("a").must(forceWest)
		requireData(t, want, w.west.read("a"), "the undeleted volume")
		require.NoError(t, w.west.pool().DeleteCopy(t.Context(), imageOf("b"), id))
		require.Zero(t, w.west.objectsOf(id))
	})
}
