package failover_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// undoOfRestore returns the command that the output of a restore suggests.
func undoOfRestore(t *testing.T, output string) drtest.Action {
	t.Helper()
	found := regexp.MustCompile(`volume restore east west --as-of (\S+) -n shop --all`).FindStringSubmatch(output)
	require.NotEmpty(t, found, output)
	at, err := time.Parse(time.RFC3339, found[1])
	require.NoError(t, err)
	return drtest.RestoreAsOf(at)
}

// requireRestored requires that the volume a is primary in east with this data, and that west follows it.
func requireRestored(w *drtest.World, want drtest.Content, about string) {
	w.T.Helper()
	require.True(w.T, w.East.IsMountable("a"), about)
	drtest.RequireData(w.T, want, w.East.Read("a"), "east "+about)
	drtest.RequireData(w.T, want, w.West.Read("a"), "west "+about)
	require.False(w.T, w.West.IsMountable("a"), about)
	require.False(w.T, w.West.ImageNamed(savedImageOf("a")).Exists(), about)
}

func TestRestoreUndoesAMistakeWhereTheApplicationRuns(t *testing.T) {
	t.Parallel()
	drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
		d, c := withDamage(w, "a"), w.Command()
		// West has a schedule from the time when it was primary.
		w.Command().Must(drtest.ToWest)
		w.Command().Must(drtest.ToEast)
		unmirrored, ids := w.East.Write("a", "never mirrored"), []string{w.East.Image("a").ID, w.West.Image("a").ID}
		w.West.RunPod("a")
		c.AfterWrite = func() { assert.False(t, w.West.IsMountable("a"), "after %s", c.Written) }
		output := c.Must(drtest.RestoreAsOf(d.before))
		t.Log(output)
		requireRestored(w, d.good, "after the restore")
		require.Len(t, c.Questions, 1)
		require.Contains(t, output, "a: east gets the data of the recovery point of "+d.before.Format(time.RFC3339))
		require.Contains(t, c.Written, "west: schedule remove")
		require.Equal(t, "1d", w.AwaitProtected("a").Interval)

		w.Command().Must(undoOfRestore(t, output))
		requireRestored(w, unmirrored, "after the undo")
		later := w.East.Write("a", "later")
		w.Mirror(w.East, w.West, "a")
		requireRestored(w, later, "after the next transfer")
		present := []string{w.East.Image("a").ID, w.West.Image("a").ID}
		require.Equal(t, ids, present, "nothing has been resynced")
	})
}

func TestRestoreEndsCorrectlyAfterAKillAtEachWrite(t *testing.T) {
	for name, claims := range map[string][]string{"one volume": {"a"}, "two volumes": {"a", "b"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for write, isKilled := 1, true; isKilled; write++ {
				drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
					d, killed := withDamage(w, claims...), w.Command()
					killed.LastWrite = write
					_ = drtest.RestoreAsOf(d.before)(killed)
					isKilled = killed.IsKilled()
					finishRestore(d, killed)
				})
			}
		})
	}
}

// finishRestore runs a killed restore again, after a pod has used the volume a if it could.
func finishRestore(d *damage, killed *drtest.Command) {
	t, w := d.T, d.World
	about := fmt.Sprint("after ", killed.Written)
	require.False(t, w.West.IsMountable("a"), about)
	want := d.good
	switch {
	case !w.East.IsMountable("a"):
	case slices.Contains(killed.Written, "east: mirror promote"):
		drtest.RequireData(t, d.good, w.East.Read("a"), about)
		want = w.East.Write("a", "pod")
		w.Mirror(w.East, w.West, "a")
	default:
		drtest.RequireData(t, d.bad, w.East.Read("a"), about)
	}
	again := w.Command()
	if err := drtest.RestoreAsOf(d.before)(again); err != nil {
		require.NotEqual(t, want, d.good, about)
		require.ErrorContains(t, err, "--accept=repeated", about)
	}
	saysRestored := strings.Contains(again.Output(), "a: restored in east")
	require.Equal(t, slices.Equal(d.good, want), saysRestored, about)
	requireRestored(w, want, about)
	for _, name := range d.Names[1:] {
		require.True(t, w.East.IsMountable(name), about)
		drtest.RequireData(t, d.good, w.East.Read(name), about)
	}
	discarded := w.West.DiscardedPointsOf("a")
	require.Len(t, discarded, 1, about)
	drtest.RequireData(t, d.bad, w.West.ReadImage(discarded[0].Image), "the discarded data "+about)
}

func TestRestoreEndsCorrectlyAfterKillsWithRealCeph(t *testing.T) {
	t.Parallel()
	drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
		d := withDamage(w, "a")
		for _, write := range []string{"east: mirror demote", "west: restore", "west: mirror demote"} {
			w.KillAfter(write, drtest.RestoreAsOf(d.before))
			require.False(t, w.East.IsMountable("a") || w.West.IsMountable("a"), write)
			output := w.Command().Must(drtest.RestoreAsOf(d.before))
			requireRestored(w, d.good, "after "+write)
			w.Command().Must(undoOfRestore(t, output))
			requireRestored(w, d.bad, "after the undo of "+write)
		}
	})
}

func TestInterruptedRestoreCanBeEndedInOtherWays(t *testing.T) {
	for _, write := range []string{"east: mirror demote", "west: keep", "west: restore", "west: mirror demote"} {
		t.Run(write, func(t *testing.T) {
			run := func(test func(*drtest.World, drtest.PastState, drtest.PastState)) {
				drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
					_, good, bad := w.WithMistake("a")
					w.KillAfter(write, drtest.RestoreAsOf(good.Time))
					test(w, good, bad)
				})
			}
			run(func(w *drtest.World, _, bad drtest.PastState) {
				w.Command().Must(drtest.RestoreAsOf(bad.Time))
				requireRestored(w, bad.Data, "with another time")
			})
			run(func(w *drtest.World, good, _ drtest.PastState) {
				time.Sleep(time.Minute)
				w.Disaster()
				w.Command().Must(drtest.ForceWestAsOf(good.Time))
				w.West.RequireUsable("a", good.Data)
			})
			run(func(w *drtest.World, good, _ drtest.PastState) {
				c := w.Command()
				err := failover.Restore(w.T.Context(), c.Options, w.West.Cluster(c), w.East.Cluster(c),
					state.Wish{AsOf: good.Time}).Err()
				require.ErrorContains(w.T, err, "volume restore east west --as-of "+volume.FormatAsOf(good.Time))
				require.Empty(w.T, c.Written)
			})
		})
	}
}

func TestRelativeTimeMeansTheSameInstantWhenTheCommandIsRepeated(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		_, good, _ := w.WithMistake("a")
		ago := time.Since(good.Time)
		restore := func(c *drtest.Command) error {
			wish := state.Wish{AsOf: time.Now().Add(-ago), Ago: ago}
			return drtest.RestoreWith(wish)(c)
		}
		w.KillAfter("west: hide", restore)
		time.Sleep(3 * time.Hour)
		require.Contains(t, w.Command().Must(restore), "keeps to its time, "+volume.FormatAsOf(good.Time))
		requireRestored(w, good.Data, "after the second run")
		time.Sleep(3 * time.Hour)
		third := w.Command()
		require.Contains(t, third.Must(restore), "nothing more is discarded")
		require.Empty(t, third.Written)
		written := w.East.Write("a", "pod")
		_ = w.Command().RequireDoubt(restore, volume.RepeatedDoubt, "a")
		drtest.RequireData(t, written, w.East.Read("a"), "after the fourth run")
	})
}

// Each case has the volumes a and b.
func TestRestoreRefusesBeforeItChangesAnything(t *testing.T) {
	for name, c := range map[string]struct {
		change        func(*drtest.Command)
		want          string
		suggestsForce bool
	}{
		"east is down": {func(c *drtest.Command) { c.Disaster() }, "no route to host", true},
		"the link is down": {func(c *drtest.Command) {
			require.NoError(c.T, c.Link.Cut(c.T.Context()))
		}, "unable to connect", true},
		"the way back is closed": {func(c *drtest.Command) {
			c.Model.Edit(func() { c.Model.West.IsClosed = true })
		}, "the way back is closed", true},
		"an image has been deleted": {func(c *drtest.Command) {
			c.East.RBD("rm pool/%s", drtest.ImageOf("b"))
			time.Sleep(time.Minute)
		}, "b: its primary image", true},
		"a split-brain": {func(c *drtest.Command) { drtest.SplitBrain(c.World) }, "split-brain", true},
		"east's pool is full": {func(c *drtest.Command) {
			c.Model.Edit(func() { c.Model.East.Available = 0 })
		}, "is full", true},
		"west's pool only has room for a": {func(c *drtest.Command) {
			c.Model.Edit(func() { c.Model.West.Available = 3 * drtest.ObjectCount * drtest.ObjectSize / 2 })
		}, "going back can take", false},
		"the application runs": {func(c *drtest.Command) { c.East.RunPod("b") }, "b: pod of-b in east uses it", false},
		"a volume has no point": {func(c *drtest.Command) {
			c.WithProtected("c")
		}, "c: it didn't exist at", false},
		"the contexts are swapped": {func(c *drtest.Command) {
			c.World.Command().Must(drtest.ToWest)
		}, "volume restore west east --as-of", false},
		"the user declines": {func(c *drtest.Command) { c.Declining() }, drtest.ErrDeclined.Error(), false},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				d, refused := withDamage(w, "a", "b"), w.Command()
				c.change(refused)
				err := drtest.RestoreAsOf(d.before)(refused)
				require.ErrorContains(t, err, c.want)
				require.Empty(t, refused.Written)
				forced := "volume failover east west " + volume.AsOfFlags(d.before) + " -n shop --all"
				require.Equal(t, c.suggestsForce, strings.Contains(err.Error(), forced), err)
			})
		})
	}
}

func TestRestoreGivesEastTheRightDataEvenIfTheCopyWasDamaged(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		d := withDamage(w, "a")
		// The rewrite wouldn't find a difference here, so nothing would be sent.
		w.West.WriteObject("a", 1, d.good[1], true)
		require.NotEqual(t, d.good[1], d.bad[1])
		output := w.Command().Must(drtest.RestoreAsOf(d.before))
		requireRestored(w, d.good, output)
		w.Command().Must(undoOfRestore(t, output))
		requireRestored(w, d.bad, "after the undo")
	})
}

func TestAgentsOnlyReportARestoreThatHasBeenKilled(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		d, c := withDamage(w, "a"), w.Command()
		agents := []*drtest.Agent{d.OfEast, d.OfWest}
		c.AfterWrite = func() {
			for range 2 {
				d.Round()
				for _, agent := range agents {
					s := agent.Status("a")
					assert.Contains(t, []status.State{status.Protected, status.Pending}, s.State,
						"%s: %+v", c.Written, s)
					assert.NoError(t, s.Points.Problem, c.Written)
				}
			}
		}
		output := c.Must(drtest.RestoreAsOf(d.before))
		d.Await("a", status.Protected)

		w.KillAfter("west: keep", undoOfRestore(t, output))
		d.Await("a", status.Problem)
		require.Contains(t, d.OfWest.Status("a").Problems[0], "volume restore")
	})
}

func TestDisasterAfterARestoreDoesNotBringBackTheDiscardedSet(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		w.West.AskForPoints("24x1h")
		good := g.NextSet("good")
		at := time.Now().Add(-time.Second)
		g.NextSet("bad")
		w.Command().Must(drtest.RestoreAsOf(at))
		w.East.RequireInstant(good, "the set")
		w.Disaster()
		w.Command().Must(drtest.ForceWithoutSet)
		w.West.RequireInstant(good, "the data after a disaster")
	})
}
