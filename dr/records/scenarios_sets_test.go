package records_test

import (
	"maps"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// expectSet adds the data of a set to what is expected, with a name that sets it apart from the newest data.
func expectSet(w *drtest.World, want drtest.Expected, name string, set drtest.Instant) {
	want.Times[name] = w.Command().Status()["a"].Group.NewestSet
	for volume, data := range set {
		want.Data[name+" "+volume] = data
	}
}

// setOf returns the named volumes of a set that expectSet has added.
func setOf(want drtest.Expected, name string, volumes ...string) drtest.Instant {
	set := drtest.Instant{}
	for _, volume := range volumes {
		set[volume] = want.Data[name+" "+volume]
	}
	return set
}

// betweenTransfers leaves a set that only the copies and their labels hold, and writes that haven't been mirrored.
func betweenTransfers(w *drtest.World) drtest.Expected {
	g := w.WithGroup("a", "b")
	w.West.AskForPoints("0")
	g.NextSet("one")
	inSet := g.NextSet("two")
	g.WriteAll("three")
	require.Empty(w.T, w.West.PointsOf("a"))
	return drtest.Expected{Data: inSet}
}

// duringTransfer leaves a set that only the snapshots of the copies hold, while the next one has arrived in part.
func duringTransfer(w *drtest.World) drtest.Expected {
	g := w.WithGroup("a", "b")
	w.West.AskForPoints("0")
	g.NextSet("one")
	inSet := g.NextSet("two")
	g.StallSet("three")
	w.Disaster()
	return drtest.Expected{Data: inSet}
}

// withSetsAsPoints leaves sets as default points, from before and after the volume c has joined the group.
func withSetsAsPoints(w *drtest.World) drtest.Expected {
	g := w.WithGroup("a", "b")
	want := drtest.Expected{Data: map[string]drtest.Content{}, Times: map[string]time.Time{}}
	inAnHour := func(label string) drtest.Instant {
		time.Sleep(time.Hour)
		set := g.NextSet(label)
		g.Settle()
		return set
	}
	expectSet(w, want, "early", g.NextSet("one"))
	// The set only becomes a point when another one follows.
	g.NextSet("before c")
	g.Settle()
	w.WithVolumes("c")
	g.Names = append(g.Names, "c")
	g.Settle()
	g.NextSet("joined")
	g.Await("c", status.Protected)
	expectSet(w, want, "late", inAnHour("two"))
	maps.Copy(want.Data, inAnHour("three"))
	return want
}

// damagedGroup leaves a set as a point, which has been overwritten in both clusters.
func damagedGroup(w *drtest.World) drtest.Expected {
	g := w.WithGroup("a", "b")
	w.West.AskForPoints("2x1h")
	time.Sleep(time.Hour)
	want := drtest.Expected{Data: g.NextSet("good")}
	g.Settle()
	want.Times = map[string]time.Time{"as of": w.Command().Status()["a"].Group.NewestSet}
	g.NextSet("bad")
	return want
}

func checkSet(w *drtest.World, want drtest.Expected) { requireUsable(w, w.West, volumesOf(want)) }

func checkForcedSet(w *drtest.World, want drtest.Expected) {
	w.Disaster()
	w.Command().Must(drtest.ForceWest)
	checkSet(w, want)
}

func resumeGroup(w *drtest.World, names ...string) *drtest.Group {
	agents := resumeAgents(w.WithDefaults())
	agents.Settle()
	return &drtest.Group{Agents: agents, Names: names, Primary: agents.OfEast, Standby: agents.OfWest}
}

// checkNextSet requires that today's agents continue the sets, even if the first transfer is cut short.
func checkNextSet(w *drtest.World, want drtest.Expected) {
	resumeGroup(w, "a", "b").StallSet("next")
	checkForcedSet(w, want)
}

// checkFallbackSchedule requires that the volumes get their own interval back when the group ends.
func checkFallbackSchedule(w *drtest.World, _ drtest.Expected) {
	require.Equal(w.T, "5m", w.Command().Status()["a"].Interval)
	w.East.AskForGroup("false")
	g := resumeGroup(w, "a", "b")
	written := g.WriteAll("on schedule")
	g.Pass(6*time.Minute, nil)
	w.West.RequireInstant(written, "the copy")
}

// checkSetAsOf requires that a forced failover gives the volumes a set of expectSet.
func checkSetAsOf(name string, volumes ...string) check {
	return func(w *drtest.World, want drtest.Expected) {
		w.Disaster()
		w.Command(volumes...).Must(drtest.ForceWestAsOf(want.Times[name]))
		for volume, data := range setOf(want, name, volumes...) {
			w.West.RequireUsable(volume, data)
		}
	}
}

// checkRestoreOfSet is like checkSetAsOf, for volume restore.
func checkRestoreOfSet(name string, volumes ...string) check {
	return func(w *drtest.World, want drtest.Expected) {
		requireRestore(w, want.Times[name], setOf(want, name, volumes...))
	}
}

func checkRestoreOfSupersededSet(w *drtest.World, want drtest.Expected) {
	w.WithDefaults().Repair()
	requireRestore(w, want.Times["as of"], setOf(want, "set", "a", "b"))
}
