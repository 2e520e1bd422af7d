package group_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestKeptSetOnlyNeedsRoomForTheObjectsThatDiffer(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		kept := g.NextSet("one")
		for _, name := range g.Names {
			w.East.WriteObject(name, 0, "two", false)
		}
		g.MustTakeSet()
		g.AwaitCopies(g.Names...)
		g.Round()
		g.MirrorAll("b")
		w.Disaster()

		west := w.Model.West
		w.Model.Edit(func() { west.Quota = west.Stored() + drtest.ObjectSize })
		err := w.Command().RequireDoubt(drtest.ForceWest, volume.NoSetDoubt, "a", "b")
		require.ErrorContains(t, err, "may not be enough to restore its set")
		w.Model.Edit(func() { west.Quota += 2 * drtest.ObjectSize })
		w.Command().Must(drtest.ForceWest)
		w.West.RequireInstant(kept, "the kept set")
		w.Model.Edit(func() { require.False(t, west.HasBeenFull) })
	})
}
