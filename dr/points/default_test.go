package points_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// advanceHourly gives the volumes each of the labels at a full hour.
func advanceHourly(h *drtest.History, labels ...string) {
	h.T.Helper()
	for _, label := range labels {
		time.Sleep(time.Until(time.Now().Truncate(time.Hour).Add(time.Hour)))
		h.Advance(label)
	}
}

// withDefaultPoints gives the volume a the points first, second and third without any annotation.
func withDefaultPoints(w *drtest.World) *drtest.History {
	w.T.Helper()
	h := w.WithPoints("", "a")
	advanceHourly(h, writes[1:4]...)
	require.Equal(w.T, writes[:3], labelsOf(h, "a", writes...))
	return h
}

// editRecords changes the records of all points of a volume in west.
func editRecords(w *drtest.World, name string, change func(*records.Point)) {
	w.T.Helper()
	for _, p := range w.West.PointsOf(name) {
		change(&p)
		require.NoError(w.T, records.Points.Put(w.T.Context(), w.West.SideOf(name), p.Image, p))
	}
}

// age makes the points of the volume a older, which is much faster than letting the model run for days.
func age(w *drtest.World, by time.Duration) {
	w.T.Helper()
	editRecords(w, "a", func(p *records.Point) { p.Time = p.Time.Add(-by) })
}

// describePoints returns what volume status says about the points of the volume a.
func describePoints(w *drtest.World) string {
	w.T.Helper()
	return fmt.Sprint(w.Command().Status()["a"].RecoveryPoints)
}

func TestPointsOfAnEarlierReleaseStayUntilTheUserChooses(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := withDefaultPoints(w)
		editRecords(w, "a", func(p *records.Point) { p.RequestedBy = "" })
		age(w, 30*24*time.Hour)
		frozen := w.West.PointsOf("a")
		advanceHourly(h, writes[4:]...)
		require.Contains(t, describePoints(w), "3 of 5 are from before the default applied")

		setFreeSpace(h, 1)
		for range 4 {
			time.Sleep(time.Minute)
			h.OfWest.RunRound()
		}
		require.Len(t, w.West.PointsOf("a"), 3+1)
		require.Equal(t, frozen, w.West.PointsOf("a")[:3])

		w.West.AskForPoints("1x1h")
		h.Round()
		require.Len(t, w.West.PointsOf("a"), 1)
	})
}

func TestExpendablePointsGoFirst(t *testing.T) {
	for name, c := range map[string]struct {
		free int64
		want [][]string
	}{
		"one period at a time": {9, [][]string{
			{"first", "second", "third", "fifth"}, writes[:3], writes[:2], writes[:1], writes[:1],
		}},
		"all at once below half the reserve": {4, [][]string{writes[:3], writes[:2]}},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				h := withDefaultPoints(w)
				require.NotContains(t, describePoints(w), "expendable")
				w.West.AskForPoints("4x1h")
				setFreeSpace(h, 10)
				advanceHourly(h, writes[4:]...)
				require.NoError(t, h.OfWest.Status("a").Points.Problem)
				require.Contains(t, describePoints(w), "2 of 5 are expendable, and wouldn't survive one")

				setFreeSpace(h, c.free)
				for _, want := range c.want {
					time.Sleep(time.Minute)
					h.OfWest.RunRound()
					require.Equal(t, want, labelsOf(h, "a", writes...))
				}
			})
		})
	}
}

func TestDefaultPointsYieldToProduction(t *testing.T) {
	const week = 7 * 24 * time.Hour
	for name, c := range map[string]struct {
		annotation string
		after      time.Duration
		free       int64
		want       int
	}{
		"they stay while there is room":        {after: week - 4*time.Hour, free: 20, want: 3},
		"they expire by their age":             {after: week - 150*time.Minute, free: 20, want: 2},
		"the oldest goes at twice the reserve": {free: 19, want: 2},
		"all go below the reserve":             {free: 9},
		"the user has asked for them since":    {annotation: "24x1h", after: 2 * week, free: 1, want: 3},
		"they are on hold":                     {annotation: "hold", after: 2 * week, free: 1, want: 3},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				h := withDefaultPoints(w)
				w.Command().Must(drtest.ToWest)
				w.West.AskForPoints(c.annotation)
				h.OfWest.RunRound()
				time.Sleep(25 * time.Hour)
				setFreeSpace(h, c.free)
				age(w, max(0, c.after-25*time.Hour))
				h.OfWest.RunRound()
				require.Equal(t, writes[3-c.want:3], labelsOf(h, "a", writes...))
			})
		})
	}
}

func TestStateThatUndoesAFailoverDoesNotYieldToProduction(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := withDefaultPoints(w)
		w.Disaster()
		w.Command().Must(drtest.ForceWestAsOf(w.West.PointsOf("a")[1].Time))
		setFreeSpace(h, 1)
		age(w, 30*24*time.Hour)
		h.OfWest.RunRound()
		require.Len(t, w.West.PointsOf("a"), 1)
		require.Len(t, w.West.DiscardedPointsOf("a"), 1)
	})
}

func TestEastKeepsPointsOnceItIsTheStandby(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := withDefaultPoints(w)
		w.Command().Must(drtest.ToWest)
		for range 3 {
			w.Mirror(w.West, w.East, "a")
			h.Round()
		}
		require.Len(t, w.East.PointsOf("a"), 1)
	})
}

func TestStandbyThatCannotKeepPointsIsAProblemUntilItOptsOut(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		want    string
	}{
		"Ceph 18": {want: "Ceph 18 can't clone its copy. Recovery points need Ceph 19", prepare: func(w *drtest.World) {
			w.Model.Edit(func() { w.Model.West.Versions = []string{"ceph version 18.2.7 (0a1b2c) reef (stable)"} })
		}},
		"no layering": {want: "need the image feature layering", prepare: func(w *drtest.World) {
			w.Model.Edit(func() { w.Model.West.Images[drtest.ImageOf("a")].LacksLayering = true })
		}},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				h := w.WithPoints("", "a")
				c.prepare(w)
				advanceHourly(h, "second")
				h.Settle()
				for who, got := range h.Statuses("a") {
					require.Equal(t, status.Problem, got.State, who)
					require.Len(t, got.Problems, 1, who)
					require.Contains(t, got.Problems[0], c.want, who)
					require.Contains(t, got.Problems[0], "recovery-points of namespace shop there to 0", who)
				}
				require.Empty(t, w.West.PointsOf("a"))

				w.West.AskForPoints("0")
				h.Settle()
				for who, got := range h.Statuses("a") {
					require.Equal(t, status.Protected, got.State, who)
				}
			})
		})
	}
}

// addPointsOfOthers adds records to west's pool. Only the agent sees their images, which would slow down the model.
func addPointsOfOthers(h *drtest.History, count int) {
	p, ids := h.West.PointsOf("a")[0], map[string]string{}
	p.Namespace, p.Set = "other", p.Time
	h.Model.Edit(func() {
		for n := range count {
			p.Volume = drtest.ImageOf(strconv.Itoa(n / 200))
			p.Image = points.ImageName(p.Volume, p.Time.Add(time.Duration(n)*time.Second))
			ids[p.Image] = p.Kept.ID
			records.Points.Set(h.Model.West.Omaps[records.Points.Object], p.Image, p)
		}
	})
	call := h.OfWest.Local
	h.OfWest.Local = func(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
		answer, err := call(ctx, request)
		if err != nil || request.Operation != "image_ids" {
			return answer, err
		}
		err = json.Unmarshal(answer, &ids)
		return []byte(drtest.Encode(ids)), err
	}
}

func TestPoolWithTooManyRecordsStaysUsable(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := withDefaultPoints(w)
		time.Sleep(time.Hour)
		h.Note("a", w.Mirror(w.East, w.West, "a"))
		addPointsOfOthers(h, 92_000)
		_, err := records.ReadOmap(t.Context(), w.West.SideOf("a"), records.Points.Object)
		require.ErrorContains(t, err, "bytes of records", "the records are too large for one request")

		h.OfWest.RunRound()
		require.ErrorContains(t, h.OfWest.Status("a").Points.Problem, "the limit is 80000")
		require.Len(t, w.West.PointsOf("a"), 3)

		w.West.AskForPoints("2x1h")
		h.OfWest.RunRound()
		require.Equal(t, writes[1:3], labelsOf(h, "a", writes...))

		w.Disaster()
		w.Command().Must(drtest.ForceWestAsOf(w.West.PointsOf("a")[0].Time))
		require.Contains(t, w.West.Read("a"), "second")
		require.NotContains(t, w.West.Read("a"), "third")
	})
}
