package points_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestAgentKeepsTheNewestPoints(t *testing.T) {
	t.Parallel()
	drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
		h := w.WithPoints("3x1s", "a", "b")
		h.Advance("second")
		third := h.Advance("third")
		h.Advance("fourth")
		h.Advance("fifth")
		h.Advance("sixth")
		for _, name := range h.Names {
			require.Equal(t, 3, requireExactPoints(h, name), h.OfWest.Command.Output())
			oldest := w.West.PointsOf(name)[0]
			require.False(t, oldest.IsUnverified)
			require.Contains(t, w.West.ReadImage(oldest.Image), "third")
			require.False(t, oldest.Time.After(third))
			require.Empty(t, w.East.PointsOf(name))
		}
	})
}

// labelsOf returns for each finished point of a volume in west which write it has last received.
func labelsOf(h *drtest.History, name string, order ...string) []string {
	h.T.Helper()
	labels := []string{}
	for _, p := range h.West.PointsOf(name).Finished() {
		data := h.West.ReadImage(p.Image)
		last := volume.Filter(order, func(label string) bool { return slices.Contains(data, label) })
		labels = append(labels, last[len(last)-1])
	}
	return labels
}

var writes = []string{"first", "second", "third", "fourth", "fifth", "sixth"}

// withThreePoints gives the volume a the points first, second and third. Its copy has the data fourth.
func withThreePoints(w *drtest.World) *drtest.History {
	w.T.Helper()
	h := w.WithPoints("3x1s", "a")
	for _, label := range writes[1:4] {
		h.Advance(label)
	}
	require.Equal(w.T, writes[:3], labelsOf(h, "a", writes...))
	return h
}

func TestWhatBecomesOfExistingPoints(t *testing.T) {
	lower := func(h *drtest.History) { h.West.AskForPoints("1x1s") }
	for name, c := range map[string]struct {
		change      func(*drtest.History)
		want        []string
		wantProblem string
	}{
		"a newer point replaces the oldest": {
			change: func(h *drtest.History) { h.Advance("fifth") }, want: writes[1:4],
		},
		"time alone expires nothing": {
			func(*drtest.History) { time.Sleep(time.Hour) }, writes[:3], "it only gets a mirror snapshot every 24h",
		},
		"a new agent knows that points are overdue": {
			func(h *drtest.History) { time.Sleep(time.Hour); h.OfWest = h.NewAgent(h.West, h.East) }, writes[:3],
			"no recovery point has been taken for 6",
		},
		"the records can't be read": {
			func(h *drtest.History) { h.OfWest.Command.FailRequests("image_ids"); h.Advance("fifth") },
			writes[:3], "input/output error",
		},
		"the annotation is hold": {
			change: func(h *drtest.History) { h.West.AskForPoints("hold"); h.Advance("fifth") }, want: writes[:3],
		},
		"the annotation is removed": {change: func(h *drtest.History) { h.West.AskForPoints("") }, want: writes[:1]},
		"the annotation is wrong": {
			func(h *drtest.History) { h.West.AskForPoints("1"); h.Advance("fifth") }, writes[:3],
			`namespace shop is "1"`,
		},
		"the namespace is deleted": {want: writes[:3], change: func(h *drtest.History) {
			h.West.Remove(&corev1.Namespace{Name: "shop"})
		}},
		"east asks for none":    {change: func(h *drtest.History) { h.East.AskForPoints("0") }, want: writes[:3]},
		"west asks for none":    {change: func(h *drtest.History) { h.West.AskForPoints("0") }, want: []string{}},
		"the number is lowered": {change: lower, want: writes[2:3]},
		"east is down":          {change: func(h *drtest.History) { h.Disaster(); lower(h) }, want: writes[:3]},
		"a split-brain": {
			change: func(h *drtest.History) { h.Command().Must(drtest.ForceWest); lower(h) }, want: writes[:3],
		},
		"a planned failover": {
			change: func(h *drtest.History) { h.Command().Must(drtest.ToWest); lower(h) }, want: writes[:3],
		},
		"the PVC is deleted": {want: writes[:3], change: func(h *drtest.History) {
			h.East.DeleteClaim("a")
			h.Settle()
			h.Advance("fifth")
		}},
		"the original is deleted": {want: writes[:3], change: func(h *drtest.History) {
			h.East.RBD("rm pool/%s", drtest.ImageOf("a"))
			lower(h)
		}},
		"the volume is gone, and west asks for none": {want: []string{}, change: func(h *drtest.History) {
			h.East.RBD("rm pool/%s", drtest.ImageOf("a"))
			h.West.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a"))
			h.West.AskForPoints("0")
		}},
		"one has a clone": {want: writes[:1], change: func(h *drtest.History) {
			p := h.West.PointsOf("a")[0]
			require.NoError(h.T, h.West.Pool().Clone(h.T.Context(), p.Image, p.Kept.Snapshot, "in-use"))
			h.West.AskForPoints("0")
		}},
		"one is open": {want: []string{"first", "third"}, change: func(h *drtest.History) {
			image := h.West.PointsOf("a")[0].Image
			h.Model.Edit(func() { h.Model.West.Images[image].HasClient = true })
			lower(h)
		}},
		"the pool is too full": {want: writes[:1], wantProblem: "Add capacity", change: func(h *drtest.History) {
			h.Model.Edit(func() { h.Model.West.Available, h.Model.West.Capacity = 2<<20-1, 20<<20 })
			h.Advance("fifth")
		}},
		"the pool has just enough room": {want: writes[1:4], change: func(h *drtest.History) {
			h.Model.Edit(func() { h.Model.West.Available, h.Model.West.Capacity = 3<<20, 20<<20 })
			h.Advance("fifth")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				h := withThreePoints(w)
				c.change(h)
				h.Settle()
				require.Equal(t, c.want, labelsOf(h, "a", writes...), h.OfWest.Command.Output())
				require.Len(t, w.West.PointsOf("a"), len(c.want), "no record is left over")
				if problem := h.OfWest.Status("a").Points.Problem; c.wantProblem == "" {
					require.NoError(t, problem)
				} else {
					require.ErrorContains(t, problem, c.wantProblem)
				}
			})
		})
	}
}

func TestAgentOnlyDeletesImagesThatItHasCreated(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := withThreePoints(w)
		replaced, forged := w.West.PointsOf("a")[0], w.West.PointsOf("a")[1]
		require.NoError(t, w.West.Pool().RemoveKept(t.Context(), replaced.Image))
		forged.Image, forged.Kept = "precious", rbd.Kept{}
		require.NoError(t, w.West.Pool().SetOmap(t.Context(), v1alpha1.RecoveryPointsObject,
			map[string]string{"precious": drtest.Encode(forged), "garbage": "{"}))
		foreign := []string{replaced.Image, "precious", drtest.ImageOf("a") + "-point-of-the-admin"}
		for _, name := range foreign {
			w.West.RBD("create pool/%s --size=4K", name)
		}
		w.West.AskForPoints("0")
		h.Settle()
		ids, err := w.West.Pool().ImageIDs(t.Context())
		require.NoError(t, err)
		require.ElementsMatch(t, append(foreign, drtest.ImageOf("a")), slices.Collect(maps.Keys(ids)))
	})
}

func TestPointsSurviveAKillOfTheAgentAtEachWrite(t *testing.T) {
	for write, hasEnded := 1, false; !hasEnded; write++ {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			h := withThreePoints(w)
			killed := h.OfWest.Command
			killed.LastWrite = killed.Writes + write
			h.Advance("fifth")
			hasEnded = !killed.IsKilled()
			require.GreaterOrEqual(t, requireExactPoints(h, "a"), 3)
			h.OfWest = w.NewAgent(w.West, w.East)
			h.Settle()
			h.Advance("sixth")
			// The lock of the killed agent has to expire.
			h.Settle()
			require.Equal(t, 3, requireExactPoints(h, "a"))
			require.Equal(t, "fifth", labelsOf(h, "a", writes...)[2])
			ids, err := w.West.Pool().ImageIDs(t.Context())
			require.NoError(t, err)
			require.Len(t, ids, 4, "the copy and its points")
		})
	}
}

func TestNoPointIsTakenFromDataThatIsUncertain(t *testing.T) {
	for name, before := range map[string]func(*drtest.History){
		"a shrink":        func(h *drtest.History) { h.East.RBD("resize pool/%s --size=512K", drtest.ImageOf("a")) },
		"a user snapshot": func(h *drtest.History) { h.East.RBD("snap create pool/%s@s", drtest.ImageOf("a")) },
		"a restart of rbd-mirror that the agent can't tell from a resumed transfer": func(h *drtest.History) {
			require.NoError(h.T, h.West.RestartMirror(h.T.Context()))
		},
		"a restart of the agent": func(h *drtest.History) { h.OfWest = h.NewAgent(h.West, h.East) },
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				h := withThreePoints(w)
				before(h)
				for _, label := range []string{"fifth", "sixth"} {
					w.East.WriteObject("a", 0, label, false)
					h.Note("a", w.Mirror(w.East, w.West, "a"))
					h.Settle()
				}
				require.Equal(t, []string{"second", "third", "fifth"}, labelsOf(h, "a", writes...))
				requireExactPoints(h, "a")
			})
		})
	}
}

func TestPointsAreUnverifiedFromAResumedTransferUntilTheNextEqual(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := w.WithPoints("9x1s", "a")
		h.Advance("second")
		w.RestartMirrorPod()
		// The restart has left damage, which no later write covers.
		w.East.WriteObject("a", 3, "third", false)
		h.Note("a", w.Mirror(w.East, w.West, "a"))
		w.West.WriteObject("a", 3, "skipped", true)
		h.Round()
		h.Note("a", w.Mirror(w.East, w.West, "a"))
		h.Round()
		w.Command().Must(drtest.Repair)
		h.Note("a", w.East.Image("a").Newest())
		h.Settle()
		h.Advance("fourth")
		h.Advance("fifth")
		var marks []bool
		for _, p := range w.West.PointsOf("a") {
			marks = append(marks, p.IsUnverified)
		}
		// No verification came before the damage, and the third point is from during the repair.
		require.Equal(t, []bool{true, true, true, false}, marks)
		requireExactPoints(h, "a")
	})
}

func TestPointsAreAsFarApartAsRequested(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := w.WithPoints("3x1h", "a", "b")
		for range 60 {
			time.Sleep(time.Until(time.Now().Truncate(5 * time.Minute).Add(5 * time.Minute)))
			h.Advance(time.Now().Format(time.TimeOnly))
			require.NoError(t, h.OfWest.Status("a").Points.Problem)
		}
		for _, name := range h.Names {
			var times []string
			for _, p := range w.West.PointsOf(name) {
				times = append(times, p.Time.Format("15:04"))
			}
			require.Equal(t, []string{"02:00", "03:00", "04:00"}, times)
			requireExactPoints(h, name)
		}
	})
}

func TestVolumesOfANamespaceGetTheirPointsTogether(t *testing.T) {
	for name, c := range map[string]struct {
		then func(*drtest.History)
		want [2]int
	}{
		"the late transfer arrives": {
			func(h *drtest.History) { h.Note("b", h.Mirror(h.East, h.West, "b")) }, [2]int{1, 1},
		},
		"it never does": {func(*drtest.History) { time.Sleep(30 * time.Minute) }, [2]int{1, 0}},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				h := w.WithPoints("3x1d", "a", "b")
				count := func() [2]int { return [2]int{requireExactPoints(h, "a"), requireExactPoints(h, "b")} }
				h.Note("a", w.Mirror(w.East, w.West, "a"))
				h.Settle()
				require.Equal(t, [2]int{0, 0}, count())
				c.then(h)
				h.Round()
				require.Equal(t, c.want, count())
			})
		})
	}
}

func TestDamageThatIsFoundLaterMarksThePointsSinceTheLastEqual(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := w.WithPoints("9x1s", "a")
		h.Advance("second")
		time.Sleep(25 * time.Hour)
		h.Advance("third")
		w.Command().Must(drtest.RunVerify)
		h.Round()
		w.West.WriteObject("a", 3, "spoiled", true)
		for range 2 {
			h.Note("a", w.Mirror(w.East, w.West, "a"))
			h.Round()
		}
		require.Error(t, drtest.RunVerify(w.Command()))
		h.Round()
		require.Equal(t, 4, requireExactPoints(h, "a"))
		require.False(t, w.West.PointsOf("a")[0].IsUnverified)
	})
}

func TestVolumesWithDifferentIntervalsGetPointsOfTheSameTime(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := w.WithPoints("2x1h", "a", "b")
		w.Command("a").Must(drtest.ProtectEvery("5m"))
		w.Command("b").Must(drtest.ProtectEvery("15m"))
		for range 28 {
			time.Sleep(time.Until(time.Now().Truncate(5 * time.Minute).Add(5 * time.Minute)))
			if time.Now().Minute()%15 == 0 {
				w.East.Snapshot("b")
			}
			w.Mirror(w.East, w.West, "a")
			h.Round()
		}
		for _, name := range h.Names {
			var times []string
			for _, p := range w.West.PointsOf(name) {
				times = append(times, p.Time.Format("15:04"))
			}
			require.Equal(t, []string{"01:00", "02:00"}, times, name)
		}
	})
}
