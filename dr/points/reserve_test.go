package points_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// setFreeSpace gives west's pool a reserve of 10 MiB. Each volume of the model uses 1 MiB.
func setFreeSpace(h *drtest.History, mebibytes int64) {
	h.Model.Edit(func() { h.Model.West.Available, h.Model.West.Capacity = mebibytes<<20, 100<<20 })
}

// withFourPoints gives the volumes a and b the points first to fourth. Each pair is in a period of its own.
func withFourPoints(w *drtest.World) *drtest.History {
	w.T.Helper()
	h := w.WithPoints("9x1m", "a", "b")
	for _, label := range writes[1:5] {
		time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(time.Minute)))
		h.Advance(label)
	}
	require.Equal(w.T, writes[:4], labelsOf(h, "b", writes...))
	return h
}

func TestAgentDeletesOnePeriodAtATimeBelowTheReserve(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := withFourPoints(w)
		for _, step := range []struct {
			name        string
			after       time.Duration
			free        int64
			wantPoints  int
			isExhausted bool
		}{
			{"the reserve is free", 0, 10, 4, false},
			{"it no longer is", 0, 2, 3, false},
			{"Ceph hasn't had the time to free anything", 30 * time.Second, 2, 3, false},
			{"the free space is still growing", time.Minute, 3, 3, false},
			{"it has stopped growing", time.Minute, 3, 2, false},
			{"that wasn't enough", time.Minute, 3, 1, false},
			{"only the oldest points are left", time.Minute, 3, 1, true},
		} {
			time.Sleep(step.after)
			setFreeSpace(h, step.free)
			h.OfWest.RunRound()
			for _, name := range h.Names {
				require.Equal(t, writes[:step.wantPoints], labelsOf(h, name, writes...), step.name)
				require.Equal(t, step.isExhausted, h.OfWest.Status(name).Points.ExhaustedPool == "pool", step.name)
			}
		}
		require.Regexp(t, `pool had only 3Mi free, and has to keep a reserve of 10Mi.*Z, .*Z, .*Z$`,
			h.OfWest.Status("a").Points.DeletedEarly.String())

		setFreeSpace(h, 11)
		time.Sleep(time.Hour + time.Minute)
		h.OfWest.RunRound()
		require.Equal(t, []string{"first", "fourth"}, labelsOf(h, "a", writes...), "the admin has added capacity")
		require.Empty(t, h.OfWest.Status("a").Points.ExhaustedPool)
		require.Nil(t, h.OfWest.Status("a").Points.DeletedEarly)
	})
}

func TestWhatTheAgentKeepsBelowTheReserve(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*drtest.History)
		want   []string
	}{
		"the oldest point": {func(*drtest.History) {}, writes[:1]},
		"a point that is in use": {func(h *drtest.History) {
			image := h.West.PointsOf("a")[2].Image
			h.Model.Edit(func() { h.Model.West.Images[image].HasClient = true })
		}, []string{"first", "third"}},
		"all points while east is unreachable": {func(h *drtest.History) { h.Disaster() }, writes[:4]},
		"all points if the original is gone": {
			func(h *drtest.History) { h.East.RBD("rm pool/%s", drtest.ImageOf("a")) }, writes[:4],
		},
		"all points during a hold": {func(h *drtest.History) { h.West.AskForPoints("hold") }, writes[:4]},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				h := withFourPoints(w)
				c.change(h)
				setFreeSpace(h, 1)
				for range 6 {
					time.Sleep(time.Minute)
					h.OfWest.Last, _ = h.OfWest.Round(t.Context())
				}
				require.Equal(t, c.want, labelsOf(h, "a", writes...))
				require.Equal(t, "pool", h.OfWest.Status("a").Points.ExhaustedPool)
			})
		})
	}
}

func TestStatusShowsTheRoomBeforeEachLimit(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		setFreeSpace(withFourPoints(w), 15)
		c := w.Command("a")
		report, err := status.Read(t.Context(), c.Options, w.East.Cluster(c), w.West.Cluster(c), 0)
		require.NoError(t, err)
		require.Equal(t, []points.Room{{
			Cluster: "west", Pool: "pool", Free: 15 << 20, Reserve: 10 << 20,
			Stored: 85 << 20, Used: 2 << 20,
		}},
			report.Rooms)
		require.Equal(t, "Pool pool in west has room for 3Mi more before all new recovery points are expendable, and "+
			"for 5Mi before points are deleted early.", report.Rooms[0].String())
	})
}

func TestALockedVolumeDoesNotHoldUpTheDeletionOfOtherPoints(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h, waiting := withFourPoints(w), w.Command("a")
		setFreeSpace(h, 1)
		waiting.Confirm = func(string) error {
			for range 6 {
				time.Sleep(time.Minute)
				h.OfWest.Last, _ = h.OfWest.Round(t.Context())
			}
			return drtest.ErrDeclined
		}
		require.ErrorIs(t, drtest.ForceWest(waiting), drtest.ErrDeclined)
		require.Equal(t, writes[:4], labelsOf(h, "a", writes...))
		require.Equal(t, writes[:1], labelsOf(h, "b", writes...))
		require.Equal(t, "pool", h.OfWest.Status("b").Points.ExhaustedPool)
	})
}

func TestAgentStillWatchesTheDataPoolOfADeletedVolume(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.East.ImageFlags = []string{"--data-pool=data"}
		h := withFourPoints(w)
		w.DeleteOriginals("a", "b")
		setFreeSpace(h, 1)
		h.OfWest.RunRound()
		require.Equal(t, "data", h.OfWest.Status("a").Points.ExhaustedPool)
	})
}
