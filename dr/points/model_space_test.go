//go:build linux

package points_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

const volumeSize = drtest.ObjectCount * drtest.ObjectSize

func storedIn(s *drtest.ModelSite) (bytes int64) {
	s.Edit(func() { bytes = s.Stored() })
	return bytes
}

func hasBeenFull(s *drtest.ModelSite) (has bool) {
	s.Edit(func() { has = s.HasBeenFull })
	return has
}

func TestTheModelCountsSharedObjectsOnceAndStallsInAFullPool(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		east, west := w.Model.East, w.Model.West
		h := w.WithPoints(drtest.EveryPoint, "a")
		data := storedIn(east)
		for _, label := range []string{"second", "third", "fourth"} {
			h.Overwrite(1, 3, label)
			h.Transfer()
		}
		require.Len(t, w.West.PointsOf("a"), 3)
		require.Equal(t, data, storedIn(east), "east removes the snapshots that have arrived")
		require.Equal(t, data+6*drtest.ObjectSize, storedIn(west))

		w.Model.Edit(func() { west.Quota = west.Stored() + 10*drtest.ObjectSize })
		w.East.Write("a", "fifth")
		taken := w.East.Snapshot("a")
		time.Sleep(time.Minute)
		require.True(t, w.West.Image("a").IsHalfCopied())
		require.True(t, hasBeenFull(west))
		w.Model.Edit(func() { west.Quota = 10 * volumeSize })
		w.Await("the transfer goes on", func() bool { return w.West.Image("a").HasReceived(taken.ID) })
		drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the copy")

		w.Model.Edit(func() { east.Quota = east.Stored() + 2*drtest.ObjectSize })
		write := func(changes ...*string) error {
			return w.East.WriteObjects(t.Context(), drtest.ImageOf("a"), changes, false)
		}
		require.NoError(t, write(new("sixth")))
		require.NoError(t, write(new("seventh")), "no snapshot has the object that this replaces")
		require.False(t, hasBeenFull(east))
		require.ErrorIs(t, write(nil, new("eighth"), new("eighth")), drtest.ErrPoolFull)
		require.True(t, hasBeenFull(east))
	})
}
