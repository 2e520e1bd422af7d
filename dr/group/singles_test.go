package group_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file tests the agent's snapshots of the volumes that aren't in a set.

// withSingles protects volumes whose namespace has opted out of a group.
func withSingles(w *drtest.World, interval string, names ...string) *drtest.Group {
	w.WithVolumes(names...).Command().Must(drtest.ProtectEvery(interval))
	g := &drtest.Group{Agents: w.StartAgents(), Names: names}
	g.Primary, g.Standby = g.OfEast, g.OfWest
	g.Settle()
	return g
}

// countWrites returns how often east's agent has sent an operation since the last call.
func countWrites(g *drtest.Group, operation string) int {
	return len(volume.Filter(g.OfEast.VolumeWrites(), func(write string) bool { return write == "east: "+operation }))
}

func numberedNames(count int) (names []string) {
	for i := range count {
		names = append(names, fmt.Sprint("v", i))
	}
	return names
}

func TestAgentTakesTheSnapshotsOfSingleVolumesUntilItStops(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := withSingles(w, "5m", "a", "b")
		w.Command("b").Must(drtest.ProtectEvery("10m"))
		g.Pass(11*time.Minute, nil)
		a, b := len(w.East.Image("a").Snapshots), len(w.East.Image("b").Snapshots)
		g.OfEast.VolumeWrites()
		newest := g.WriteAll("newest")
		g.Pass(30*time.Minute, nil)
		require.Equal(t, 9, countWrites(g, "take_single"))
		require.Len(t, w.East.Image("a").Snapshots, a+6, "Ceph's schedule has stayed silent")
		require.Len(t, w.East.Image("b").Snapshots, b+3)
		require.Empty(t, w.West.Image("a").SetLabel)
		for who, s := range g.Statuses("a") {
			require.Equal(t, status.Protected, s.State, who, s.Problems)
			require.Nil(t, s.Group, who)
		}
		w.West.RequireInstant(newest, "the copy")

		g.IsPrimaryStopped = true
		newest = g.WriteAll("without the agent")
		g.Pass(31*time.Minute, func() { require.LessOrEqual(t, ageOfSnapshot(w, "a"), 15*time.Minute+10*time.Second) })
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		w.West.RequireInstant(newest, "the promoted copy")
	})
}

func TestVolumeThatIsLeftOutOfTheSetsGetsSnapshotsByItselfIfItHasTheLock(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		w.West.AskForPoints("0")
		g.Pass(6*time.Minute, nil)
		w.Model.Edit(func() {
			w.Model.East.HasOldLibrary, w.Model.East.Images[drtest.ImageOf("b")].Features = true, nil
		})
		g.Pass(6*time.Minute, nil)
		g.OfEast.VolumeWrites()
		g.Pass(10*time.Minute, nil)
		require.Equal(t, 2, countWrites(g, "take_single"))
		requireOrdinarySchedule(w, "b", "5m")
		require.Zero(t, newestSet(g), "an ordinary snapshot isn't a set")

		w.Model.Edit(func() { w.Model.East.HasOldLibrary = false })
		g.Pass(6*time.Minute, nil)
		require.NotZero(t, newestSet(g))
	})
}

func TestSingleVolumeGetsItsOrdinaryScheduleBackWhileTheAgentFails(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := withSingles(w, "5m", "a", "b")
		g.Pass(6*time.Minute, nil)
		g.OfEast.Command.Before = func(_ *drtest.Site, request string) error {
			if strings.HasPrefix(request, "take_single pool "+drtest.ImageOf("a")) {
				return drtest.ErrDown
			}
			return nil
		}
		g.Pass(20*time.Minute, func() { require.Less(t, ageOfSnapshot(w, "a"), 12*time.Minute) })
		requireOrdinarySchedule(w, "a", "5m")
		require.Equal(t, "15m", scheduleOf(w, "b").Interval().String())
	})
}

func TestManySingleVolumesNeedFewCommandsToTheMgr(t *testing.T) {
	for _, interval := range []time.Duration{time.Minute, 5 * time.Minute} {
		t.Run(interval.String(), func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				names := numberedNames(40)
				g := withSingles(w, fmt.Sprint(interval.Minutes(), "m"), names...)
				g.Pass(2*interval+time.Minute, nil)
				before := map[string]int{}
				for _, name := range names {
					before[name] = len(w.East.Image(name).Snapshots)
				}
				g.Pass(4*interval, nil)
				for _, name := range names {
					require.Len(t, w.East.Image(name).Snapshots, before[name]+4, name)
					require.True(t, scheduleOf(w, name).Items[0].MayBeFallback(), name)
				}
				w.Model.Edit(func() { require.LessOrEqual(t, w.Model.East.MgrCommands, 8) })
			})
		})
	}
}

func TestLockedVolumeDoesNotHoldUpTheOtherSingleVolumes(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := withSingles(w, "5m", "a", "b", "c")
		command := w.Command("b")
		var taken []int
		command.AfterWrite = func() {
			if len(taken) == 0 && slices.Contains(command.Written, "east: mirror snapshot") {
				require.ErrorContains(t, g.TakeSet(), "PVC shop/b: a command has locked it")
				taken = append(taken, countWrites(g, "take_single"))
			}
		}
		command.Must(drtest.RunProtect)
		require.Equal(t, []int{2}, taken)
	})
}
