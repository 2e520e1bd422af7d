//go:build linux

package points_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

// withThinVolumes protects the volumes a and b, which have data in their first objects.
func withThinVolumes(w *drtest.World, policy string, objects int, flags ...string) *drtest.History {
	w.T.Helper()
	for _, name := range []string{"a", "b"} {
		w.East.Provision(name, name, flags...)
		changes := slices.Repeat([]*string{new("first")}, objects)
		require.NoError(w.T, w.East.WriteObjects(w.T.Context(), drtest.ImageOf(name), changes, false))
	}
	return w.KeepPoints(policy, "a", "b")
}

// awaitPoint returns a time for which all volumes have a point of their present data.
func awaitPoint(h *drtest.History) time.Time {
	h.T.Helper()
	h.World.Await("each volume has a point", func() bool {
		h.Transfer()
		return !slices.ContainsFunc(h.Names, func(name string) bool { return len(h.West.PointsOf(name)) == 0 })
	})
	return time.Now()
}

// leaveRoom gives the pool a quota with room for this many more objects.
func leaveRoom(s *drtest.ModelSite, objects int64) {
	s.Edit(func() { s.Quota = s.Stored() + objects*drtest.ObjectSize })
}

func requireNeverFull(w *drtest.World) {
	w.T.Helper()
	require.False(w.T, hasBeenFull(w.Model.East), "east has been full")
	require.False(w.T, hasBeenFull(w.Model.West), "west has been full")
}

func shownPoints(c *drtest.Command, name string) []records.PointSummary {
	c.T.Helper()
	found := c.Status()[name].RecoveryPoints
	require.Len(c.T, found, 1)
	return found[0].List
}

func lacksRoom(p records.PointSummary) bool { return p.LacksRoom }

// counting returns a command that counts its comparisons.
func counting(w *drtest.World) (*drtest.Command, *atomic.Int32) {
	c, count := w.Command(), new(atomic.Int32)
	c.Before = func(_ *drtest.Site, request string) error {
		if strings.HasPrefix(request, "differing_sets ") {
			count.Add(1)
		}
		return nil
	}
	return c, count
}

// undoSmallDamage expects a pool in west that is 38% full.
func undoSmallDamage(h *drtest.History, goBack func(time.Time) drtest.Action, in *drtest.Site) {
	h.T.Helper()
	before, good := awaitPoint(h), h.East.Read("a")
	h.Overwrite(0, 2, "dropped")
	h.Transfer()
	require.Empty(h.T, volume.Filter(shownPoints(h.Command(), "a"), lacksRoom))
	c, comparisons := counting(h.World)
	c.Must(goBack(before))
	require.NotZero(h.T, comparisons.Load(), "the used sizes don't fit")
	for _, name := range h.Names {
		drtest.RequireData(h.T, good, in.Read(name), name)
	}
}

func TestSmallDamageIsUndoneInAPoolThatIsAThirdFull(t *testing.T) {
	for name, goBack := range map[string]func(time.Time) drtest.Action{
		"restore": drtest.RestoreAsOf, "failover": drtest.ForceWestAsOf,
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
				w.Model.Edit(func() { w.Model.East.Quota, w.Model.West.Quota = 100*volumeSize, 34*volumeSize/16 })
				in := map[string]*drtest.Site{"restore": w.East, "failover": w.West}[name]
				undoSmallDamage(withThinVolumes(w, "", 102), goBack, in)
				requireNeverFull(w)
			})
		})
	}
}

func TestSmallDamageIsUndoneInARealPoolThatIsAThirdFull(t *testing.T) {
	t.Parallel()
	const quota = 34 << 20
	w := drtest.StartBlueStore(t, drtest.CloningRelease())
	w.West.SetQuota(quota)
	h := withThinVolumes(w, "", 102, "--size=16M", "--object-size=64K")
	w.West.TrimSnapshots()
	undoSmallDamage(h, drtest.RestoreAsOf, w.East)
	require.Less(t, w.West.TrimSnapshots(), quota/2)

	// The restore has written the two objects again, so only their data shows that they are those of the point.
	p, pool := w.West.PointsOf("a")[0], w.West.Pool()
	for readsData, want := range map[bool]int64{false: 2, true: 0} {
		sets, err := pool.SetsToRestore(t.Context(), drtest.ImageOf("a"), p.Image, p.Kept, readsData)
		require.NoError(t, err)
		require.Equal(t, want, sets.Count())
	}
	h.Overwrite(9, 12, "dropped again")
	h.Transfer()
	sets, err := pool.SetsToRestore(t.Context(), drtest.ImageOf("a"), p.Image, p.Kept, true)
	require.NoError(t, err)
	require.EqualValues(t, []byte{0, 0b1110}, sets)
}

func TestRestoreNeedsRoomInBothClusters(t *testing.T) {
	// Each of the two volumes has 45 objects that differ.
	for name, c := range map[string]struct {
		isInEast, isUnsent bool
		objects            int64
	}{
		"east receives the difference":  {isInEast: true, objects: 90},
		"east receives unsent damage":   {isInEast: true, isUnsent: true, objects: 90},
		"west rewrites the difference":  {objects: 90},
		"west first gets unsent damage": {isUnsent: true, objects: 180},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				h := withThinVolumes(w, "", 200)
				before, good := awaitPoint(h), w.East.Read("a")
				if h.Overwrite(0, 45, "damage"); !c.isUnsent {
					h.Transfer()
				}
				tight, cluster := w.Model.West, "west"
				if c.isInEast {
					tight, cluster = w.Model.East, "east"
				}
				want := fmt.Sprintf("going back can take %s in %s", volume.FormatBytes(c.objects*drtest.ObjectSize),
					cluster)

				leaveRoom(tight, c.objects*10/9-1)
				refused := w.Command()
				require.ErrorContains(t, drtest.RestoreAsOf(before)(refused), want)
				require.Empty(t, refused.Written)
				report := w.Command().ReadStatus(0)
				require.Contains(t, drtest.Encode(report.Volumes), `"lacksRoom":true`)
				var printed bytes.Buffer
				_ = plugin.PrintStatus(&printed, &output.Flags{}, "shop", report)
				require.Contains(t, strings.Join(strings.Fields(printed.String()), " "), want)
				require.False(t, shownPoints(w.Command("a"), "a")[0].LacksRoom, "one volume fits")

				leaveRoom(tight, c.objects*10/9+1)
				require.False(t, shownPoints(w.Command(), "a")[0].LacksRoom)
				w.Command().Must(drtest.RestoreAsOf(before))
				h.Each(func(name string) { drtest.RequireData(t, good, w.East.Read(name), name) })
				requireNeverFull(w)
			})
		})
	}
}

func TestAnInterruptedRestoreDoesNotNeedItsRoomTwice(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := withThinVolumes(w, "", 200)
		before, good := awaitPoint(h), w.East.Read("a")
		h.Overwrite(0, 45, "damage")
		h.Transfer()
		leaveRoom(w.Model.West, 101)
		w.KillAfter("west: restore", drtest.RestoreAsOf(before))
		w.Command().Must(drtest.RestoreAsOf(before))
		h.Each(func(name string) { drtest.RequireData(t, good, w.East.Read(name), name) })
		requireNeverFull(w)
	})
}

func TestNothingIsComparedIfTheUsedSizeFits(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		leaveRoom(w.Model.East, 120)
		leaveRoom(w.Model.West, 120)
		before := awaitPoint(withThinVolumes(w, "", 10))
		c, comparisons := counting(w)
		require.False(t, shownPoints(c, "a")[0].LacksRoom)
		c.Must(drtest.RestoreAsOf(before))
		require.Zero(t, comparisons.Load())
	})
}

func TestAWeekNeverFillsThePoolAndUsablePointsCanBeRestored(t *testing.T) {
	for _, percent := range []int64{30, 60, 80} {
		t.Run(fmt.Sprint(percent, "% full"), func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				const objects, interval, transfer = 200, 12 * time.Hour, 5 * time.Minute
				east, west := w.Model.East, w.Model.West
				quota := 2 * objects * drtest.ObjectSize * 100 / percent
				w.Model.Edit(func() { east.Quota, west.Quota = quota, quota })
				h := withThinVolumes(w, "", objects)
				w.Model.Edit(func() { w.Model.Tick = time.Minute })
				for n := range int(7 * 24 * time.Hour / interval) {
					h.Overwrite(8*n, 8*n+8, fmt.Sprint("write ", n))
					h.SnapshotAll()
					// A transfer that no agent has watched would be suspect.
					time.Sleep(transfer)
					h.Round()
					time.Sleep(interval - transfer)
					h.Round()
				}
				w.Model.Edit(func() { w.Model.Tick = drtest.ModelTick })
				time.Sleep(time.Minute)
				requireNeverFull(w)

				c, comparisons := counting(w)
				shown := shownPoints(c, "a")
				usable := slices.DeleteFunc(slices.Clone(shown), lacksRoom)
				t.Logf("%d of %d points are usable, after %d comparisons", len(usable), len(shown), comparisons.Load())
				require.NotEmpty(t, usable)
				if percent == 30 {
					require.Equal(t, shown, usable)
				}
				for _, p := range shown {
					dry := w.Command()
					dry.DryRun = true
					err := drtest.RestoreAsOf(p.Time)(dry)
					require.Equal(t, p.LacksRoom, err != nil, "%s: %v", p, err)
				}
				// Each restore leaves a discarded state, so the next one gets the same room back.
				free := (quota - storedIn(west)) / drtest.ObjectSize
				for _, p := range usable {
					leaveRoom(west, free)
					w.Command().Must(drtest.RestoreAsOf(p.Time))
					h.Each(func(name string) {
						drtest.RequireData(t, h.Data[name][p.Time.Unix()], w.East.Read(name), p.String())
					})
					requireNeverFull(w)
				}
			})
		})
	}
}
