package points_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

const setInterval = 5 * time.Minute

// groupInWest drives a Keeper for the volumes of a history, whose snapshots it passes off as sets.
type groupInWest struct {
	*drtest.History

	keeper points.Keeper
	// members begin with the volumes a and b. The volume c is left out until it joins.
	members []string
	// previous and newest are the sets that have arrived last.
	previous, newest time.Time
	// edit changes what the Keeper is told.
	edit   func(name string, v *points.Volume)
	states map[volume.Location]points.State
}

func withGroup(w *drtest.World, policy string) *groupInWest {
	w.T.Helper()
	g := &groupInWest{History: w.WithPoints("hold", "a", "b", "c"), members: []string{"a", "b"}}
	g.edit = func(string, *points.Volume) {}
	w.West.AskForPoints(policy)
	var watch run.LockWatch
	g.keeper.WithLock = func(ctx context.Context, work func(context.Context, *run.Runner) error) error {
		return run.Options{Print: func(string) {}}.Run(ctx, func(ctx context.Context, r *run.Runner) error {
			r.LockOnDemand = func(ctx context.Context, s ...*volume.Side) error { return r.TryLock(ctx, &watch, s...) }
			return work(ctx, r)
		}).Err()
	}
	time.Sleep(time.Until(time.Now().Truncate(time.Hour).Add(time.Hour - time.Minute)))
	return g
}

// until lets a set arrive in each interval up to a time of the day, and runs a round after each.
func (g *groupInWest) until(clock string) {
	g.T.Helper()
	for g.newest.UTC().Format("15:04") != clock {
		g.previous, g.newest = g.newest, time.Now().Truncate(setInterval).Add(setInterval).UTC()
		time.Sleep(time.Until(g.newest))
		for _, name := range g.Names {
			g.East.Write(name, g.newest.Format("15:04"))
			g.Mirror(g.East, g.West, name)
		}
		time.Sleep(time.Until(g.newest.Add(time.Minute)))
		g.round()
	}
}

func (g *groupInWest) round() {
	g.T.Helper()
	west := volume.NewInventory(g.West.Cluster(nil))
	var volumes []points.Volume
	var locations []volume.Location
	for _, name := range g.members {
		locations = append(locations, g.West.SideOf(name).Location)
	}
	for i, name := range g.members {
		v := &volume.Volume{From: g.East.SideOf(name), To: west.EmptySide()}
		v.To.Location = locations[i]
		v.Identify(types.NamespacedName{Namespace: "shop", Name: name}, v.To.Spec())
		require.NoError(g.T, observe.ReadImage(g.T.Context(), v.From))
		require.NoError(g.T, observe.ReadImage(g.T.Context(), v.To))
		described := points.Volume{
			Pair: v.Pair, IsStandby: true, IsFollowing: true, IsVerified: true, Interval: setInterval,
			IsInGroup: true, NewestSet: g.newest,
			Parts: []group.Part{{Set: g.newest, Time: g.newest, Snapshot: rbd.Head, IsNewest: true}},
		}
		if !g.previous.IsZero() {
			described.Parts = slices.Insert(described.Parts, 0,
				group.Part{Set: g.previous, Time: g.previous, Snapshot: v.To.Image.Newest().ID})
		}
		for i := range described.Parts {
			described.Parts[i].Members = group.NewRoster(locations)
		}
		g.edit(name, &described)
		volumes = append(volumes, described)
	}
	pool := west.EmptySide()
	pool.Location = g.West.SideOf("").Location
	var err error
	g.states, err = g.keeper.Round(g.T.Context(), []*volume.Side{pool}, volumes, time.Now())
	require.NoError(g.T, err)
}

// requirePoints checks the times and the data of each member's points.
func (g *groupInWest) requirePoints(want ...string) {
	g.T.Helper()
	for _, name := range g.members[:2] {
		var got []string
		for _, p := range g.West.PointsOf(name) {
			label := p.Time.UTC().Format("15:04")
			require.Contains(g.T, g.West.ReadImage(p.Image), label)
			require.NotContains(g.T, g.West.ReadImage(p.Image), p.Time.UTC().Add(setInterval).Format("15:04"))
			switch {
			case p.IsTemporary:
				label += " temporary"
			case p.IsWithoutSet:
				label += " ordinary"
			}
			got = append(got, label)
		}
		require.Equal(g.T, want, got, name)
	}
}

func (g *groupInWest) newestSet() string {
	return g.states[g.West.SideOf("a").Location].NewestSet.UTC().Format("15:04")
}

func withoutSets(_ string, v *points.Volume) { v.Parts, v.NewestSet = nil, time.Time{} }

func onlyHeads(_ string, v *points.Volume) { v.Parts = v.Parts[1:] }

func endGroup(_ string, v *points.Volume) {
	v.Parts, v.NewestSet, v.IsInGroup = nil, time.Time{}, false
}

func TestGroupOnlyClonesTheSetsThatThePolicyNeeds(t *testing.T) {
	for policy, want := range map[string][]string{
		"": {"01:00", "02:00", "03:00"}, "2x1h": {"02:00", "03:00"}, "0": nil, "hold": nil,
	} {
		t.Run(policy, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g := withGroup(w, policy)
				g.until("03:20")
				g.requirePoints(want...)
				require.Equal(t, "03:20", g.newestSet())

				g.edit = withoutSets
				g.round()
				require.Equal(t, slices.Concat([]string{"00:00"}, want)[len(want)], g.newestSet())
			})
		})
	}
}

func TestWhatAGroupGetsIfASetCannotBeCloned(t *testing.T) {
	loseSnapshot := func(name string, v *points.Volume) {
		if name == "b" {
			v.Parts[0].Snapshot += 1000
		}
	}
	for name, c := range map[string]struct {
		edit        func(string, *points.Volume)
		from, until string
		want        string
	}{
		"a part is gone once":       {loseSnapshot, "02:00", "02:05", "02:05"},
		"a part is always gone":     {loseSnapshot, "02:00", "02:35", "02:20 ordinary"},
		"a short gap":               {withoutSets, "02:00", "02:10", "02:10"},
		"no set has come for long":  {withoutSets, "01:30", "02:30", "02:00 ordinary"},
		"only the heads have a set": {onlyHeads, "02:00", "02:30", "02:15 ordinary"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g := withGroup(w, "")
				g.until(c.from)
				unchanged := g.edit
				g.edit = c.edit
				g.until(c.until)
				g.edit = unchanged
				g.until("02:40")
				g.requirePoints("01:00", c.want)
			})
		})
	}
}

func TestTemporarySetOfFormat2StaysUntilANewerSetHasArrived(t *testing.T) {
	for name, c := range map[string]struct {
		policy string
		edit   func(string, *points.Volume)
		want   []string
	}{
		"no set has arrived":                {"", withoutSets, []string{"01:00 temporary"}},
		"the same without points":           {"0", withoutSets, []string{"01:00 temporary"}},
		"a newer set has arrived":           {"", onlyHeads, nil},
		"the group has ended":               {"", endGroup, []string{"01:00"}},
		"a newer set arrives during a hold": {"hold", onlyHeads, []string{"01:00 temporary"}},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g := withGroup(w, "")
				g.until("01:05")
				for _, name := range g.members {
					editRecords(w, name, func(p *records.Point) { p.IsTemporary, p.RequestedBy = true, "" })
				}
				w.West.AskForPoints(c.policy)
				g.edit = c.edit
				g.round()
				g.requirePoints(c.want...)
			})
		})
	}
}

func TestEarlyDeletionKeepsTheNewestSet(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := withGroup(w, "24x1h")
		g.until("03:15")
		g.members = g.Names
		g.until("03:25")
		g.requirePoints("01:00", "02:00", "03:00", "03:15")
		setFreeSpace(g.History, 1)
		g.edit = withoutSets
		for range 5 {
			time.Sleep(time.Minute)
			g.round()
		}
		g.requirePoints("01:00", "03:15")
		require.Equal(t, "03:15", g.newestSet())
	})
}

func TestGroupKeepsGettingSetsWithoutRoomForAnOverwrite(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := withGroup(w, "2x1h")
		g.until("01:05")
		setFreeSpace(g.History, 10)
		g.until("03:05")
		g.requirePoints("01:00", "02:00", "03:00")
		g.until("04:05")
		g.requirePoints("03:00", "04:00")

		setFreeSpace(g.History, 9)
		g.round()
		g.requirePoints("04:00")
	})
}

func TestSetIsNotKeptAgainAsAnOrdinaryPoint(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := withGroup(w, "9x1s")
		// Ceph stamps the snapshots a moment after the instant of their set.
		g.edit = func(_ string, v *points.Volume) {
			for i := range v.Parts {
				v.Parts[i].Time = v.Parts[i].Time.Add(-2 * time.Second)
			}
		}
		g.until("01:15")
		for range 3 {
			time.Sleep(10 * time.Second)
			g.round()
		}
		kept := w.West.PointsOf("a")
		require.Len(t, kept, 3)
		for _, p := range kept {
			require.False(t, p.IsWithoutSet, p.Time)
		}
	})
}
