package failover_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func demoteByHand(s *drtest.Site, name string) {
	s.RBD("mirror image demote pool/%s", drtest.ImageOf(name))
}

// loseWestToo lets west run the application for five hours. East then returns, and never hears from west.
func loseWestToo(w *drtest.World) {
	w.Disaster()
	w.Command().Must(drtest.ForceWest)
	w.West.Write("a", "newer")
	time.Sleep(5 * time.Hour)
	w.West.IsDown.Store(true)
	w.East.IsDown.Store(false)
}

func TestDemotionByHandDoesNotHideOutdatedData(t *testing.T) {
	for name, c := range map[string]struct{ before, after func(*drtest.World) }{
		"both volumes":                   {after: func(w *drtest.World) { demoteByHand(w.East, "b") }},
		"beside a primary volume":        {},
		"after the schedule has gone on": {after: func(w *drtest.World) { w.East.Snapshot("a") }},
		"after earlier planned failovers": {before: func(w *drtest.World) {
			w.Command().Must(drtest.ToWest)
			w.Command().Must(drtest.ToEast)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a", "b").WithoutGroup()
				if c.before != nil {
					c.before(w)
				}
				old := w.East.Write("a", "old")
				left := time.Now()
				loseWestToo(w)
				if c.after != nil {
					c.after(w)
				}
				demoteByHand(w.East, "a")

				require.False(t, w.Command().Status()["a"].Copy.Time.After(left))
				_ = w.Command().RequireDoubt(drtest.ForceEast, volume.OutdatedDoubt, "a", "b")
				require.False(t, w.East.Image("a").IsPrimary())

				accepting, question := w.Command().Accepting(volume.OutdatedDoubt), ""
				accepting.Confirm = func(text string) error { question = text; return nil }
				accepting.Must(drtest.ForceEast)
				require.Contains(t, question, "You lose up to 6 hours of writes")
				record := volume.ParseFailoverRecord(
					drtest.Get(w.East, drtest.VolumeNamed("a")).Annotations["rook-clusterset.io/forced-failover"])
				require.True(t, record.WasOutdated)
				require.False(t, record.Data.Time.After(left))
				w.East.RequireUsable("a", old)
			})
		})
	}
}

func TestDemotionByHandDoesNotHideThatThePeerIsPrimary(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		_, newer := afterDisaster(w.WithProtected("a"))
		w.West.EditVolume("a", withoutFailoverRecord)
		demoteByHand(w.East, "a")
		err := w.Command().RequireDoubt(drtest.ForceEast, volume.OutdatedDoubt, "a")
		require.ErrorContains(t, err, "west may have the newer data")
		w.West.RequireUsable("a", newer)
	})
}

func TestInterruptedPlannedFailoverIsTakenBackWithoutDoubt(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a")
		time.Sleep(5 * time.Hour)
		last, stopped := w.East.Write("a", "last"), time.Now()
		w.KillAfter("east: mirror demote", drtest.ToWest)
		require.NoError(t, w.Link.Cut(t.Context()))
		w.West.IsDown.Store(true)
		time.Sleep(time.Hour)

		c := w.Command()
		c.Must(drtest.ForceEast)
		require.WithinDuration(t, stopped, c.Report.Results[0].DataTime.Time, time.Minute)
		w.East.RequireUsable("a", last)
	})
}

func TestCopyOfADemotionHasNoExactTime(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		last := w.WithProtected("a").East.Write("a", "last")
		time.Sleep(5 * time.Hour)
		demoteByHand(w.East, "a")
		w.Await("both are demoted", func() bool { return w.West.Image("a").Report.State == rbd.BothDemoted })
		s := w.Command().Status()["a"]
		require.Equal(t, "west", s.CopyIn)
		require.True(t, s.Copy.IsUpperBound)

		c, question := w.Command(), ""
		c.Confirm = func(text string) error { question = text; return nil }
		c.Must(drtest.ForceWest)
		require.Contains(t, question, "and possibly more")
		drtest.RequireData(t, last, w.West.Read("a"), "the promoted copy")
	})
}
