package drtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// setFreeSpace gives west's pool a reserve of 10 MiB. Each volume of the model uses 1 MiB.
func (h *history) setFreeSpace(mebibytes int64) {
	h.model.edit(func() { h.model.west.available, h.model.west.capacity = mebibytes<<20, 100<<20 })
}

// withFourPoints gives the volumes a and b the points first to fourth. Each pair is in a period of its own.
func (w *world) withFourPoints() *history {
	w.t.Helper()
	h := w.withPoints("9x1m", "a", "b")
	for _, label := range writes[1:5] {
		time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(time.Minute)))
		h.advance(label)
	}
	require.Equal(w.t, writes[:4], h.labelsOf("b", writes...))
	return h
}

func TestAgentDeletesOnePeriodAtATimeBelowTheReserve(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		h := w.withFourPoints()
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
			{"the admin adds capacity", time.Minute, 11, 1, false},
		} {
			time.Sleep(step.after)
			h.setFreeSpace(step.free)
			h.ofWest.round()
			for _, name := range h.names {
				require.Equal(t, writes[:step.wantPoints], h.labelsOf(name, writes...), step.name)
				require.Equal(t, step.isExhausted, h.ofWest.status(name).Points.ExhaustedPool == "pool", step.name)
			}
		}
		require.Regexp(t, `pool had only 3Mi free, which is less than its reserve of 10Mi.*Z, .*Z, .*Z$`,
			h.ofWest.status("a").Points.DeletedEarly.String())
		time.Sleep(time.Hour)
		h.ofWest.round()
		require.Nil(t, h.ofWest.status("a").Points.DeletedEarly)
	})
}

func TestWhatTheAgentKeepsBelowTheReserve(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*history)
		want   []string
	}{
		"the oldest point": {func(*history) {}, writes[:1]},
		"a point that is in use": {func(h *history) {
			image := h.west.pointsOf("a")[2].Image
			h.model.edit(func() { h.model.west.images[image].hasClient = true })
		}, []string{"first", "third"}},
		"all points while east is unreachable": {func(h *history) { h.disaster() }, writes[:4]},
		"all points if the original is gone": {
			func(h *history) { h.east.rbd("rm pool/%s", imageOf("a")) }, writes[:4],
		},
		"all points if the annotation is absent": {func(h *history) { h.west.askForPoints("") }, writes[:4]},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				h := w.withFourPoints()
				c.change(h)
				h.setFreeSpace(1)
				for range 6 {
					time.Sleep(time.Minute)
					h.ofWest.last, _ = h.ofWest.Round(t.Context())
				}
				require.Equal(t, c.want, h.labelsOf("a", writes...))
				require.Equal(t, "pool", h.ofWest.status("a").Points.ExhaustedPool)
			})
		})
	}
}

func TestStatusShowsTheRoomBeforeEachLimit(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withFourPoints().setFreeSpace(15)
		c := w.command("a")
		report, err := status.Read(t.Context(), c.Options, w.east.cluster(c), w.west.cluster(c), 0)
		require.NoError(t, err)
		require.Equal(t, []points.Room{{
			Cluster: "west", Pool: "pool", Free: 15 << 20, Reserve: 10 << 20,
			Used: 2 << 20,
		}},
			report.Rooms)
		require.Equal(t, "Pool pool in west has room for 3Mi more before recovery points are no longer taken, and for "+
			"5Mi before they are deleted early.", report.Rooms[0].String())
	})
}

func TestALockedVolumeDoesNotHoldUpTheDeletionOfOtherPoints(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		h, waiting := w.withFourPoints(), w.command("a")
		h.setFreeSpace(1)
		waiting.Confirm = func(string) error {
			for range 6 {
				time.Sleep(time.Minute)
				h.ofWest.last, _ = h.ofWest.Round(t.Context())
			}
			return errDeclined
		}
		require.ErrorIs(t, forceWest(waiting), errDeclined)
		require.Equal(t, writes[:4], h.labelsOf("a", writes...))
		require.Equal(t, writes[:1], h.labelsOf("b", writes...))
		require.Equal(t, "pool", h.ofWest.status("b").Points.ExhaustedPool)
	})
}

func TestAgentStillWatchesTheDataPoolOfADeletedVolume(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.east.imageFlags = []string{"--data-pool=data"}
		h := w.withFourPoints()
		w.deleteOriginals("a", "b")
		h.setFreeSpace(1)
		h.ofWest.round()
		require.Equal(t, "data", h.ofWest.status("a").Points.ExhaustedPool)
	})
}
