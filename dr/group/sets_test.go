package group_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file tests how the agents take sets. failover_test.go tests what the commands do with them.

// newestSet returns the time of the set that volume status shows, or zero.
func newestSet(g *drtest.Group) time.Time {
	g.T.Helper()
	found := g.Command().Status()[g.Names[0]].Group
	require.NotNil(g.T, found)
	return found.NewestSet
}

// join adds a volume to the group, and runs rounds until it has its first copy.
func join(g *drtest.Group, name string) {
	g.T.Helper()
	g.WithVolumes(name).Command(name).Must(drtest.ProtectEvery("5m"))
	g.Names = append(slices.Clone(g.Names), name)
	g.Round()
}

func scheduleOf(w *drtest.World, name string) (found rbd.Schedule) {
	w.Model.Edit(func() { found = rbd.ScheduleFor(w.Model.East.Schedules, "pool", drtest.ImageOf(name)) })
	return found
}

func requireOrdinarySchedule(w *drtest.World, name, interval string) {
	w.T.Helper()
	require.Equal(w.T, []rbd.ScheduleItem{{Interval: interval, StartTime: rbd.CommonStartTime}},
		scheduleOf(w, name).Items)
}

func ageOfSnapshot(w *drtest.World, name string) time.Duration {
	return time.Since(rbd.ParseTime(w.East.Image(name).Newest().Timestamp))
}

func TestSetsTakeThePlaceOfScheduledSnapshotsAndNeedNoRoom(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		w.West.AskForPoints("0")
		require.Contains(t, strings.Join(w.Command().Status()["a"].Warnings, ""), "waiting for a complete set")
		w.Command("b").Must(drtest.ProtectEvery("1h"))
		g.Pass(6*time.Minute, nil)
		w.Model.Edit(func() { w.Model.West.Available = 1 })

		before := len(w.East.Image("b").Snapshots)
		g.Pass(time.Hour, func() {
			g.WriteAll(time.Now().Format(time.TimeOnly))
			require.Less(t, time.Since(newestSet(g)), 5*time.Minute+30*time.Second)
		})
		require.Len(t, w.East.Image("b").Snapshots, before+12, "only the shortest interval counts")
		require.Empty(t, w.West.PointsOf("a"))
		for who, s := range g.Statuses("b") {
			require.Equal(t, status.Protected, s.State, who, s.Problems)
			require.NotContains(t, strings.Join(s.Warnings, ""), "snapshot every", who)
		}
		require.Equal(t, "5m", w.Command().Status()["b"].Interval)

		w.West.AskForGroup("false")
		g.Pass(2*time.Minute, nil)
		for name, interval := range map[string]string{"a": "5m", "b": "1h"} {
			require.Equal(t, interval, w.Command().Status()[name].Interval)
			require.Nil(t, w.Command().Status()[name].Group)
			last, _, err := records.LastSets.Get(t.Context(), w.East.SideOf(name), drtest.ImageOf(name))
			require.NoError(t, err)
			require.Zero(t, last.Set)
		}
	})
}

func TestSingleVolumeGetsNoSetsAndKeepsItsNewestCopy(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		w.East.AskForGroup("true")
		g.Pass(11*time.Minute, nil)
		w.East.EditNamespace(drtest.WithoutLabels)
		w.Command("b").Must(drtest.RunUnprotect)
		require.Empty(t, scheduleOf(w, "b").Items)
		g.Pass(time.Minute, nil)

		g.OfEast.VolumeWrites()
		newest := w.East.Write("a", "newest")
		g.Pass(6*time.Minute, nil)
		require.NotContains(t, g.OfEast.VolumeWrites(), "east: take_set")
		require.Empty(t, w.West.Image("a").SetLabel)
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		w.West.RequireUsable("a", newest)
	})
}

func TestSlowMemberDelaysTheOthersByThreeIntervalsAtMost(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		g.Pass(11*time.Minute, nil)
		common := newestSet(g)
		g.Stall(true, "b")
		before := len(w.East.Image("b").Snapshots)
		var longest time.Duration
		g.Pass(45*time.Minute, func() {
			if longest = max(longest, ageOfSnapshot(w, "a")); time.Since(common) < 18*time.Minute {
				require.Equal(t, common, newestSet(g), "the next set waits for b")
			}
		})
		require.LessOrEqual(t, len(w.East.Image("b").Snapshots), before+4, "Ceph's schedule has stayed silent")
		require.InDelta(t, 14, longest.Minutes(), 1)
		require.Equal(t, status.Problem, g.OfWest.Status("a").State)

		g.Stall(false, "b")
		g.Pass(7*time.Minute, nil)
		require.WithinDuration(t, time.Now(), newestSet(g), 6*time.Minute)
		require.Equal(t, status.Protected, g.OfWest.Status("a").State)
	})
}

func TestScheduleTakesOverFromAKilledAgentAndIsNeverTakenForASet(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		w.West.AskForPoints("0")
		w.Model.Edit(func() { w.Model.East.LeavesLabels = true })
		g.Pass(11*time.Minute, nil)
		newestOfBoth := func() [2]rbd.Snapshot {
			return [...]rbd.Snapshot{w.East.Image("a").Newest(), w.East.Image("b").Newest()}
		}
		last := newestOfBoth()
		g.IsPrimaryStopped = true
		g.Pass(40*time.Minute, func() {
			require.LessOrEqual(t, ageOfSnapshot(w, "a"), 15*time.Minute+10*time.Second)
			require.Equal(t, newestOfBoth() != last, newestSet(g).IsZero())
		})
		require.NotEmpty(t, w.West.Image("a").SetLabel)
		require.Equal(t, status.Problem, g.OfWest.Status("a").State)
		_ = w.Command().RequireDoubt(drtest.ForceWest, volume.NoSetDoubt, "a", "b")

		w.Command().Must(drtest.RunProtect)
		requireOrdinarySchedule(w, "a", "5m")
		g.Primary, g.IsPrimaryStopped = w.NewAgent(w.East, w.West), false
		g.Pass(6*time.Minute, nil)
		require.NotZero(t, newestSet(g))
		require.Equal(t, "15m", scheduleOf(w, "a").Interval().String())
	})
}

func TestGapEndsWithASetThatDoesNotWaitForItsInterval(t *testing.T) {
	for name, begin := range map[string]func(*drtest.Group){
		"an admin takes a snapshot": func(g *drtest.Group) { g.MirrorAll("b") },
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g := w.WithGroup("a", "b")
				w.West.AskForPoints("0")
				g.Pass(6*time.Minute, nil)
				g.Pass(time.Until(group.PeriodOf("shop", 5, time.Now()).Add(5*time.Minute+20*time.Second)), nil)
				begin(g)
				g.OfWest.RunRound()
				shown := w.Command().Status()["a"]
				require.Zero(t, shown.Group.NewestSet)
				require.Equal(t, status.Protected, shown.State)
				require.Contains(t, strings.Join(shown.Warnings, ""), "waiting for a complete set")
				require.Equal(t, []volume.DoubtKind{volume.NoSetDoubt}, shown.Disaster.Doubts)

				g.Pass(150*time.Second, nil)
				require.NotZero(t, newestSet(g))
			})
		})
	}
}

func TestToolThatKeepsTakingSnapshotsDoesNotKeepPausingTheApplication(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		w.Command().Must(drtest.ProtectEvery("1d"))
		g.Pass(time.Hour, func() { g.MirrorAll("a") })
		sets := volume.Filter(g.OfEast.VolumeWrites(), func(write string) bool { return write == "east: take_set" })
		require.InDelta(t, 10, len(sets), 5)
	})
}

func TestSetIsGivenUpInsteadOfRiskingAWriteAndTheScheduleReturns(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		g.Pass(6*time.Minute, nil)
		w.RunPod("b")
		w.SetNodeReady(corev1.ConditionUnknown)
		g.OfEast.VolumeWrites()
		g.Pass(17*time.Minute-ageOfSnapshot(w, "a"), nil)
		require.NotContains(t, g.OfEast.VolumeWrites(), "east: take_set")
		for who, s := range g.Statuses("a") {
			require.Contains(t, strings.Join(s.Problems, ""), "node n1", who)
		}

		// The node is back, but keeps its lock.
		g.OfEast.Command.Before = func(_ *drtest.Site, request string) error {
			if strings.HasPrefix(request, "take_set") {
				return rbd.Error{Message: "a client has kept the lock", Number: rbd.TimedOut}
			}
			return nil
		}
		w.SetNodeReady(corev1.ConditionTrue)
		g.Pass(7*time.Minute, nil)
		requireOrdinarySchedule(w, "a", "5m")
		g.Pass(10*time.Minute, func() { require.Less(t, ageOfSnapshot(w, "a"), 6*time.Minute) })

		g.OfEast.Command.Before = nil
		g.Pass(7*time.Minute, nil)
		require.Equal(t, status.Protected, g.OfWest.Status("a").State)
	})
}

func TestGroupWithoutSetsIsAProblemForTheCommandAndBothAgents(t *testing.T) {
	for name, c := range map[string]struct {
		fault func(*drtest.Group)
		want  string
	}{
		"the volume lacks the lock": {func(g *drtest.Group) {
			g.Model.Edit(func() { g.Model.East.Images[drtest.ImageOf("a")].Features = nil })
		}, "the image of PVC a lacks the feature exclusive-lock: run volume protect"},
		"the library is too old": {func(g *drtest.Group) {
			g.Model.Edit(func() { g.Model.East.HasOldLibrary = true })
		}, "to 19.2.4, 20.2.1 or later. " + group.OptOut},
		"the annotation has a typo": {
			func(g *drtest.Group) { g.West.AskForGroup("yes") }, `is "yes". Set it to true or false`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g := w.WithGroup("a", "b")
				g.NextSet("one")
				c.fault(g)
				g.Settle()
				for who, s := range g.Statuses("a") {
					require.Equal(t, status.Problem, s.State, who)
					require.Contains(t, strings.Join(s.Problems, "\n"), c.want, who)
				}
			})
		})
	}
}

func TestLargeGroupIsAProblemUntilSomebodyDecides(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		var names []string
		for i := range group.MaxSize + 1 {
			names = append(names, fmt.Sprint("v", i))
		}
		a := w.WithDefaults().WithProtected(names...).StartAgents()
		takesSet := func() bool {
			a.Round()
			a.Round()
			require.NoError(t, a.OfEast.TakeSets(t.Context(), time.Now()))
			return slices.Contains(a.OfEast.VolumeWrites(), "east: take_set")
		}
		require.False(t, takesSet())
		require.Contains(t, strings.Join(a.OfWest.Status("v0").Problems, ""), "wait for over five seconds")
		w.East.AskForGroup("true")
		require.True(t, takesSet())
		require.Empty(t, a.OfWest.Status("v0").Problems)
	})
}

func TestRecoveryPointsOfAGroupAreSetsUntilEastStopsTakingThem(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		// Both volumes always have the same data, so those of a set are equal.
		write := func() { g.WriteAll(time.Now().Format(time.TimeOnly)) }
		g.Pass(135*time.Minute, write)
		a, b := w.West.PointsOf("a"), w.West.PointsOf("b")
		require.Len(t, a, 3, "the first set of three hours")
		for i, p := range a {
			require.Equal(t, p.Set, b[i].Set)
			data := w.West.ReadImage(p.Image)
			drtest.RequireData(t, data, w.West.ReadImage(b[i].Image), p.String())
			if i > 0 {
				require.Contains(t, data, p.Set.Format(time.TimeOnly))
			}
		}

		g.IsPrimaryStopped = true
		g.Pass(150*time.Minute, write)
		isMarked := func(p records.Point) bool { return strings.Contains(p.String(), "not from a set") }
		require.Len(t, volume.Filter(w.West.PointsOf("a"), isMarked), 2)
		_ = w.Command().RequireDoubt(drtest.ForceWestAsOf(time.Now()), volume.NoSetDoubt, "a", "b")
		err := w.Command().RequireDoubt(drtest.ForceWest, volume.NoSetDoubt, "a", "b")
		require.ErrorContains(t, err, "with only -n shop --all "+volume.AsOfFlags(a[2].Time))
	})
}
