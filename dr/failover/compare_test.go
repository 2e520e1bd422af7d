package failover_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

func TestPlannedFailoverRepairsACopyThatLacksAnObject(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		want := drtest.DamageCopy(w)
		require.Contains(t, w.Command().Must(drtest.ToWest), "a: the copy in west differs from its original")
		drtest.RequireData(t, want, w.West.Read("a"), "west")
		drtest.RequireData(t, want, w.East.Read("a"), "east")
		require.NotContains(t, w.Command().Must(drtest.ToEast), "differs")
	})
}

func TestDamagedCopyOfADemotedImageIsNotPromoted(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := drtest.DamageCopy(w)
		w.East.RBD("mirror image demote pool/%s", drtest.ImageOf("a"))
		require.ErrorContains(t, drtest.ToWest(w.Command()), "To keep them, go back")
		require.False(t, w.West.IsMountable("a"))
		w.Command().Must(drtest.ToEast)
		w.Command().Must(drtest.ToWest)
		drtest.RequireData(t, want, w.West.Read("a"), "west")
	})
}

func TestComparisonCanBeSkipped(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command()
		c.Choices.SkipComparison = true
		c.Before = func(_ *drtest.Site, text string) error {
			require.NotContains(t, text, "object_versions")
			return nil
		}
		c.Must(drtest.ToWest)
	})
}
