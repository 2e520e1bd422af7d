package failover_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestFinishedRestoreIsOnlyRepeatedWithoutADoubtIfNothingWasWritten(t *testing.T) {
	t.Parallel()
	drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
		d := withDamage(w, "a")
		restore := drtest.RestoreAsOf(d.before)
		w.Command().Must(restore)
		again := w.Command()
		require.Contains(t, again.Must(restore), "a: restored in east")
		require.Empty(t, again.Written)

		w.East.WriteObject("a", drtest.ObjectCount-1, "later", false)
		later := w.East.Read("a")
		refused := w.Command()
		err := refused.RequireDoubt(restore, volume.RepeatedDoubt, "a")
		require.ErrorContains(t, err, "gave it the data of "+volume.FormatAsOf(d.before)+", and finished at")
		require.NotContains(t, refused.Output(), "restored")
		drtest.RequireData(t, later, w.East.Read("a"), "after the refusal")

		w.Command().Must(drtest.Despite(restore, volume.RepeatedDoubt))
		requireRestored(w, d.good, "after the second way back")
	})
}

func TestVolumeWithLaterWritesIsNeverCountedAsAPartOfTheSet(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b", "c")
		good, at := g.NextSet("good"), time.Now().Add(-time.Second)
		g.NextSet("bad")
		restore := drtest.RestoreAsOf(at)
		w.Command("a", "b").Must(restore)
		w.East.Write("a", "later")

		refused := w.Command()
		_ = refused.RequireDoubt(restore, volume.RepeatedDoubt, "a")
		require.Empty(t, refused.Written)
		w.Command().Must(drtest.Despite(restore, volume.RepeatedDoubt))
		w.East.RequireInstant(good, "the set")
		require.Len(t, w.West.DiscardedPointsOf("b"), 1, "b hasn't been written, so it doesn't go back again")

		force := drtest.ForceWestAsOf(at.Add(-time.Second))
		w.Command("a").Must(force)
		w.Command("a", "b").Must(force)
		later := w.West.Write("a", "later")
		_ = w.Command().RequireDoubt(force, volume.NoSetDoubt, "c")
		drtest.RequireData(t, later, w.West.Read("a"), "a forced failover keeps the writes")
	})
}

func TestSameRelativeTimeAfterASecondMistakeChoosesTheNewPoint(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		w.West.AskForPoints("9x1s")
		restore := func(c *drtest.Command) error {
			return drtest.RestoreWith(state.Wish{AsOf: time.Now().Add(-5 * time.Minute), Ago: 5 * time.Minute})(c)
		}
		mistakeAfter := func(label string) (drtest.Instant, string) {
			good := g.NextSet(label)
			at := w.Command().Status()["a"].Group.NewestSet
			time.Sleep(5 * time.Minute)
			g.NextSet("bad")
			return good, volume.FormatAsOf(at)
		}
		first, firstTime := mistakeAfter("first state")
		w.Command().Must(restore)
		w.East.RequireInstant(first, "after the first restore")

		g.Settle()
		second, secondTime := mistakeAfter("second state")
		err := w.Command().RequireDoubt(restore, volume.RepeatedDoubt, "a", "b")
		require.ErrorContains(t, err, "gave it the data of "+firstTime)
		require.ErrorContains(t, err, "for that of "+secondTime)
		w.Command().Must(drtest.Despite(restore, volume.RepeatedDoubt))
		w.East.RequireInstant(second, "after the second restore")
	})
}

func TestForcedFailoverIsNotTakenForARepetitionOfAnEarlierRestore(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		d := withDamage(w, "a", "b")
		w.Command("a").Must(drtest.RestoreAsOf(d.before))
		w.Command().Must(drtest.ToWest)
		w.West.Write("a", "second mistake")
		w.Disaster()
		w.Command().Must(drtest.ForceWestAsOf(d.before))
		w.West.RequireInstant(drtest.Instant{"a": d.good, "b": d.good}, "the point")
	})
}
