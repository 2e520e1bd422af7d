package drtest

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestAgentKeepsTheNewestPoints(t *testing.T) {
	t.Parallel()
	withCloningCeph(t, func(t *testing.T, w *world) {
		h := w.withPoints("3x1s", "a", "b")
		h.advance("second")
		third := h.advance("third")
		h.advance("fourth")
		h.advance("fifth")
		h.advance("sixth")
		for _, name := range h.names {
			require.Equal(t, 3, h.requireExactPoints(name), h.ofWest.run.output())
			oldest := w.west.pointsOf(name)[0]
			require.False(t, oldest.IsUnverified)
			require.Contains(t, w.west.readImage(oldest.Image), "third")
			require.False(t, oldest.Time.After(third))
			require.Empty(t, w.east.pointsOf(name))
		}
	})
}

// labelsOf returns for each finished point of a volume in west which write it has last received.
func (h *history) labelsOf(name string, order ...string) []string {
	h.t.Helper()
	labels := []string{}
	for _, p := range h.west.pointsOf(name).Finished() {
		data := h.west.readImage(p.Image)
		last := volume.Filter(order, func(label string) bool { return slices.Contains(data, label) })
		labels = append(labels, last[len(last)-1])
	}
	return labels
}

var writes = []string{"first", "second", "third", "fourth", "fifth", "sixth"}

// withThreePoints gives the volume a the points first, second and third. Its copy has the data fourth.
func (w *world) withThreePoints() *history {
	w.t.Helper()
	h := w.withPoints("3x1s", "a")
	for _, label := range writes[1:4] {
		h.advance(label)
	}
	require.Equal(w.t, writes[:3], h.labelsOf("a", writes...))
	return h
}

func TestWhatBecomesOfExistingPoints(t *testing.T) {
	lower := func(h *history) { h.west.askForPoints("1x1s") }
	for name, c := range map[string]struct {
		change      func(*history)
		want        []string
		wantProblem string
	}{
		"a newer point replaces the oldest": {change: func(h *history) { h.advance("fifth") }, want: writes[1:4]},
		"time alone expires nothing": {
			func(*history) { time.Sleep(time.Hour) }, writes[:3], "it only gets a mirror snapshot every 24h",
		},
		"a new agent knows that points are overdue": {
			func(h *history) { time.Sleep(time.Hour); h.ofWest = h.newAgent(h.west, h.east) }, writes[:3],
			"no recovery point has been taken for 6",
		},
		"the records can't be read": {
			func(h *history) { h.ofWest.run.failRequests("image_ids"); h.advance("fifth") },
			writes[:3], "input/output error",
		},
		"the annotation is removed": {
			change: func(h *history) { h.west.askForPoints(""); h.advance("fifth") }, want: writes[:3],
		},
		"the annotation is wrong": {
			func(h *history) { h.west.askForPoints("1"); h.advance("fifth") }, writes[:3], `namespace shop is "1"`,
		},
		"the namespace is deleted": {want: writes[:3], change: func(h *history) {
			h.west.remove(&corev1.Namespace{Name: "shop"})
		}},
		"east asks for none":    {change: func(h *history) { h.east.askForPoints("0") }, want: writes[:3]},
		"west asks for none":    {change: func(h *history) { h.west.askForPoints("0") }, want: []string{}},
		"the number is lowered": {change: lower, want: writes[2:3]},
		"east is down":          {change: func(h *history) { h.disaster(); lower(h) }, want: writes[:3]},
		"a split-brain":         {change: func(h *history) { h.command().must(forceWest); lower(h) }, want: writes[:3]},
		"a planned failover":    {change: func(h *history) { h.command().must(toWest); lower(h) }, want: writes[:3]},
		"the PVC is deleted": {want: writes[:3], change: func(h *history) {
			h.east.deleteClaim("a")
			h.settle()
			h.advance("fifth")
		}},
		"the original is deleted": {want: writes[:3], change: func(h *history) {
			h.east.rbd("rm pool/%s", imageOf("a"))
			lower(h)
		}},
		"the volume is gone, and west asks for none": {want: []string{}, change: func(h *history) {
			h.east.rbd("rm pool/%s", imageOf("a"))
			h.west.remove(claimNamed("a"), volumeNamed("a"))
			h.west.askForPoints("0")
		}},
		"one has a clone": {want: writes[:1], change: func(h *history) {
			p := h.west.pointsOf("a")[0]
			require.NoError(h.t, h.west.pool().Clone(h.t.Context(), p.Image, p.Kept.Snapshot, "in-use"))
			h.west.askForPoints("0")
		}},
		"one is open": {want: []string{"first", "third"}, change: func(h *history) {
			image := h.west.pointsOf("a")[0].Image
			h.model.edit(func() { h.model.west.images[image].hasClient = true })
			lower(h)
		}},
		"the pool is too full": {want: writes[:3], wantProblem: "Add capacity", change: func(h *history) {
			h.model.edit(func() { h.model.west.available, h.model.west.capacity = 3<<20-1, 20<<20 })
			h.advance("fifth")
		}},
		"the pool has just enough room": {want: writes[1:4], change: func(h *history) {
			h.model.edit(func() { h.model.west.available, h.model.west.capacity = 3<<20, 20<<20 })
			h.advance("fifth")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				h := w.withThreePoints()
				c.change(h)
				h.settle()
				require.Equal(t, c.want, h.labelsOf("a", writes...), h.ofWest.run.output())
				require.Len(t, w.west.pointsOf("a"), len(c.want), "no record is left over")
				if problem := h.ofWest.status("a").Points.Problem; c.wantProblem == "" {
					require.NoError(t, problem)
				} else {
					require.ErrorContains(t, problem, c.wantProblem)
				}
			})
		})
	}
}

func TestAgentOnlyDeletesImagesThatItHasCreated(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		h := w.withThreePoints()
		replaced, forged := w.west.pointsOf("a")[0], w.west.pointsOf("a")[1]
		require.NoError(t, w.west.pool().RemoveKept(t.Context(), replaced.Image))
		forged.Image, forged.Kept = "precious", rbd.Kept{}
		require.NoError(t, w.west.pool().SetOmap(t.Context(), v1alpha1.RecoveryPointsObject,
			map[string]string{"precious": encode(forged), "garbage": "{"}))
		foreign := []string{replaced.Image, "precious", imageOf("a") + "-point-of-the-admin"}
		for _, name := range foreign {
			w.west.rbd("create pool/%s --size=4K", name)
		}
		w.west.askForPoints("0")
		h.settle()
		ids, err := w.west.pool().ImageIDs(t.Context())
		require.NoError(t, err)
		require.ElementsMatch(t, append(foreign, imageOf("a")), slices.Collect(maps.Keys(ids)))
	})
}

func TestPointsSurviveAKillOfTheAgentAtEachWrite(t *testing.T) {
	for write, hasEnded := 1, false; !hasEnded; write++ {
		withModel(t, func(t *testing.T, w *world) {
			h := w.withThreePoints()
			killed := h.ofWest.run
			killed.lastWrite = killed.writes + write
			h.advance("fifth")
			hasEnded = !killed.isKilled()
			require.GreaterOrEqual(t, h.requireExactPoints("a"), 3)
			h.ofWest = w.newAgent(w.west, w.east)
			h.settle()
			h.advance("sixth")
			// The lock of the killed agent has to expire.
			h.settle()
			require.Equal(t, 3, h.requireExactPoints("a"))
			require.Equal(t, "fifth", h.labelsOf("a", writes...)[2])
			ids, err := w.west.pool().ImageIDs(t.Context())
			require.NoError(t, err)
			require.Len(t, ids, 4, "the copy and its points")
		})
	}
}

func TestNoPointIsTakenFromDataThatIsUncertain(t *testing.T) {
	for name, before := range map[string]func(*history){
		"a shrink":        func(h *history) { h.east.rbd("resize pool/%s --size=512K", imageOf("a")) },
		"a user snapshot": func(h *history) { h.east.rbd("snap create pool/%s@s", imageOf("a")) },
		"a restart of rbd-mirror": func(h *history) {
			require.NoError(h.t, h.west.RestartMirror(h.t.Context()))
		},
		"a restart of the agent": func(h *history) { h.ofWest = h.newAgent(h.west, h.east) },
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				h := w.withThreePoints()
				before(h)
				for _, label := range []string{"fifth", "sixth"} {
					w.east.writeObject("a", 0, label, false)
					h.note("a", w.mirror(w.east, w.west, "a"))
					h.settle()
				}
				require.Equal(t, []string{"second", "third", "fifth"}, h.labelsOf("a", writes...))
				h.requireExactPoints("a")
			})
		})
	}
}

func TestPointsAreUnverifiedFromARestartUntilTheNextEqual(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		h := w.withPoints("9x1s", "a")
		h.advance("second")
		w.restartMirrorPod()
		// The restart has left damage, which no later write covers.
		w.east.writeObject("a", 3, "third", false)
		h.note("a", w.mirror(w.east, w.west, "a"))
		w.west.writeObject("a", 3, "skipped", true)
		h.round()
		h.note("a", w.mirror(w.east, w.west, "a"))
		h.round()
		w.command().must(repair)
		h.note("a", w.east.image("a").Newest())
		h.settle()
		h.advance("fourth")
		h.advance("fifth")
		var marks []bool
		for _, p := range w.west.pointsOf("a") {
			marks = append(marks, p.IsUnverified)
		}
		// No verification came before the damage, and the fourth point is from during the repair.
		require.Equal(t, []bool{true, true, true, true, false}, marks)
		h.requireExactPoints("a")
	})
}

func TestPointsAreAsFarApartAsRequested(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		h := w.withPoints("3x1h", "a", "b")
		for range 60 {
			time.Sleep(time.Until(time.Now().Truncate(5 * time.Minute).Add(5 * time.Minute)))
			h.advance(time.Now().Format(time.TimeOnly))
			require.NoError(t, h.ofWest.status("a").Points.Problem)
		}
		for _, name := range h.names {
			var times []string
			for _, p := range w.west.pointsOf(name) {
				times = append(times, p.Time.Format("15:04"))
			}
			require.Equal(t, []string{"02:00", "03:00", "04:00"}, times)
			h.requireExactPoints(name)
		}
	})
}

func TestVolumesOfANamespaceGetTheirPointsTogether(t *testing.T) {
	for name, c := range map[string]struct {
		then func(*history)
		want [2]int
	}{
		"the late transfer arrives": {func(h *history) { h.note("b", h.mirror(h.east, h.west, "b")) }, [2]int{1, 1}},
		"it never does":             {func(*history) { time.Sleep(30 * time.Minute) }, [2]int{1, 0}},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				h := w.withPoints("3x1d", "a", "b")
				count := func() [2]int { return [2]int{h.requireExactPoints("a"), h.requireExactPoints("b")} }
				h.note("a", w.mirror(w.east, w.west, "a"))
				h.settle()
				require.Equal(t, [2]int{0, 0}, count())
				c.then(h)
				h.round()
				require.Equal(t, c.want, count())
			})
		})
	}
}

func TestAgentSaysThatCeph18TakesNoPoints(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.model.edit(func() { w.model.west.versions = []string{"ceph version 18.2.7 (0a1b2c) reef (stable)"} })
		h := w.withPoints("3x1h", "a")
		h.advance("second")
		h.settle()
		require.ErrorContains(t, h.ofWest.status("a").Points.Problem, "Ceph 19 or later")
		require.Empty(t, w.west.pointsOf("a"))
	})
}

func TestDamageThatIsFoundLaterMarksThePointsSinceTheLastEqual(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		h := w.withPoints("9x1s", "a")
		h.advance("second")
		time.Sleep(25 * time.Hour)
		h.advance("third")
		w.command().must(runVerify)
		h.round()
		w.west.writeObject("a", 3, "spoiled", true)
		for range 2 {
			h.note("a", w.mirror(w.east, w.west, "a"))
			h.round()
		}
		require.Error(t, runVerify(w.command()))
		h.round()
		require.Equal(t, 4, h.requireExactPoints("a"))
		require.False(t, w.west.pointsOf("a")[0].IsUnverified)
	})
}

func TestVolumesWithDifferentIntervalsGetPointsOfTheSameTime(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		h := w.withPoints("2x1h", "a", "b")
		w.command("a").must(protectEvery("5m"))
		w.command("b").must(protectEvery("15m"))
		for range 28 {
			time.Sleep(time.Until(time.Now().Truncate(5 * time.Minute).Add(5 * time.Minute)))
			if time.Now().Minute()%15 == 0 {
				w.east.snapshot("b")
			}
			w.mirror(w.east, w.west, "a")
			h.round()
		}
		for _, name := range h.names {
			var times []string
			for _, p := range w.west.pointsOf(name) {
				times = append(times, p.Time.Format("15:04"))
			}
			require.Equal(t, []string{"01:00", "02:00"}, times, name)
		}
	})
}
