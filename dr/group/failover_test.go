package group_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// stalledGroup returns a group whose volume a has moved on from the last common set, while b is half-copied.
func stalledGroup(w *drtest.World) (g *drtest.Group, inSet drtest.Instant, newestOfA drtest.Content) {
	w.T.Helper()
	g = w.WithGroup("a", "b")
	w.West.AskForPoints("0")
	inSet = g.NextSet("one")
	return g, inSet, g.StallSet("two")
}

func TestForceOnlyPromotesAGroupBetweenTransfers(t *testing.T) {
	t.Parallel()
	drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		g.NextSet("one")
		inSet := g.NextSet("two")
		at := newestSet(g)
		g.WriteAll("lost")
		w.Disaster()
		c := w.Command()
		output := c.Must(drtest.ForceWest)
		w.West.RequireInstant(inSet, "the set")
		require.Contains(t, output, "shop is a consistency group, and gets the set of "+at.Format(time.RFC3339))
		require.NotContains(t, output, "fit together")
		require.Equal(t, at, c.Report.Results[0].DataTime.Time)
		require.NotSubset(t, c.Written, []string{"west: save"})
		require.NotSubset(t, c.Written, []string{"west: hide"})
	})
}

func TestForceGivesAGroupInTransferItsLastSetAndTheGroupGoesOnAfterwards(t *testing.T) {
	t.Parallel()
	drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
		g, inSet, newestOfA := stalledGroup(w)
		w.Disaster()
		output := w.Command().Must(drtest.ForceWest)
		t.Log(output)
		w.West.RequireInstant(inSet, "the set")
		require.NotContains(t, output, "fit together")

		g.Primary, g.Standby = g.OfWest, g.OfEast
		written := g.WriteAll("in west")
		w.Command().Must(drtest.ForceWest)
		w.West.RequireInstant(written, "the data after a second run")
		w.Command().Must(drtest.UndoOf(t, output))
		drtest.RequireData(t, newestOfA, w.West.Read("a"), "the discarded data")

		w.Repair()
		w.Command().Must(drtest.DiscardEast)
		g.Settle()
		_ = w.Command().RequireDoubt(drtest.ForceEast, volume.NoSetDoubt, "a", "b")
		inSet = g.NextSet("three")
		w.Command().Must(drtest.ForceEast)
		w.East.RequireInstant(inSet, "the set of the other direction")
	})
}

func TestEveryCutLeavesAGroupOneInstantOrADoubt(t *testing.T) {
	const cuts = 40
	withSet := 0
	for seed := range uint64(cuts) {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			random := rand.New(rand.NewPCG(seed, 130))
			g := w.WithGroup("a", "b", "c")
			g.Pass(time.Duration(6*60+random.IntN(600))*time.Second, func() {
				// The volumes change one after another, so any snapshot but a set can come between their writes.
				for _, name := range g.Names {
					w.East.Write(name, time.Now().Format(time.TimeOnly))
					switch random.IntN(600) {
					case 0:
						w.East.RBD("mirror image snapshot pool/%s", drtest.ImageOf(name))
					case 1:
						w.East.RBD("snap create pool/%s@s", drtest.ImageOf(name))
					case 2:
						w.RestartMirrorPod()
					}
					if random.IntN(8) == 0 {
						g.Stall(random.IntN(2) == 0, name)
					}
				}
			})
			w.Disaster()
			c := w.Command()
			if err := drtest.ForceWest(c); err != nil {
				require.Regexp(t, "--accept=(no-set|unverified)", err.Error(), "seed %d", seed)
				return
			}
			withSet++
			data := w.West.Read("a")
			w.West.RequireInstant(drtest.Instant{"b": data, "c": data}, fmt.Sprint("with seed ", seed, ", the data"))
		})
	}
	require.Greater(t, withSet, cuts*2/3)
}

func TestPlannedFailoverOfAGroupLosesNothingAndTurnsItAround(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		g.NextSet("one")
		last := g.WriteAll("last")
		require.Contains(t, w.Command("a").Must(drtest.ToWest), "the command leaves out these volumes of it: b")
		require.NotContains(t, w.Command().Must(drtest.ToWest), "leaves out")
		w.West.RequireInstant(last, "the data")

		g.Primary, g.Standby = g.OfWest, g.OfEast
		g.Settle()
		g.NextSet("two")
		w.Command().Must(drtest.ToEast)
		requireOrdinarySchedule(w, "a", "5m")
		g.Primary, g.Standby = g.OfEast, g.OfWest
		g.Settle()
		inSet := g.NextSet("three")
		w.Command().Must(drtest.ForceWest)
		w.West.RequireInstant(inSet, "the set")
	})
}

func TestForceDoesNotGoBackToASetFromBeforeAFailback(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		inSet := g.NextSet("one")
		at := newestSet(g)
		g.NextSet("two")
		w.Command().Must(drtest.ToWest)
		g.Primary, g.Standby = g.OfWest, g.OfEast
		g.Settle()
		written := g.WriteAll("in west")
		w.Command().Must(drtest.ToEast)
		g.Round()
		w.Disaster()
		require.Contains(t, w.Command().Must(drtest.ForceWithoutSet), "it has no complete set")
		w.West.RequireInstant(written, "the data")
		w.Command().Must(drtest.ForceWestAsOf(at))
		w.West.RequireInstant(inSet, "the set")
	})
}

func TestPodNeverSeesTheDiscardedDataOfAGroupAfterAKill(t *testing.T) {
	for lastWrite, hasEnded := 1, false; !hasEnded; lastWrite++ {
		drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
			_, inSet, newestOfA := stalledGroup(w)
			w.Disaster()
			hasEnded = killForcedFailoverOfGroup(w, lastWrite, inSet, newestOfA)
		})
	}
}

// killForcedFailoverOfGroup lets a pod write to each volume that it can mount after the kill, and then runs the command
// again. It returns true if the command has ended before that write.
func killForcedFailoverOfGroup(w *drtest.World, lastWrite int, inSet drtest.Instant, newestOfA drtest.Content) bool {
	w.T.Helper()
	killed := w.Command()
	killed.LastWrite = lastWrite
	hasEnded := drtest.ForceWest(killed) == nil && !killed.IsKilled()
	about := fmt.Sprint("after the writes ", killed.Written)
	want := drtest.Instant{}
	for name, data := range inSet {
		if want[name] = data; w.West.IsMountable(name) {
			drtest.RequireData(w.T, data, w.West.Read(name), "what a pod sees "+about)
			want[name] = w.West.Write(name, "pod")
		}
	}
	require.NoError(w.T, drtest.ForceWest(w.Command()), about)
	w.West.RequireInstant(want, about+", the data")
	discarded := w.West.DiscardedPointsOf("a")
	require.Len(w.T, discarded, 1, about)
	drtest.RequireData(w.T, newestOfA, w.West.ReadImage(discarded[0].Image), "the discarded data "+about)
	for name := range inSet {
		require.False(w.T, w.West.ImageNamed(rbd.SavedName(drtest.ImageOf(name))).Exists(), about)
	}
	return hasEnded
}

func TestForceOnlyOffersTheNewestCopiesInAGap(t *testing.T) {
	for name, c := range map[string]struct {
		// change returns the data that differs from the last set that has arrived in full.
		change func(*drtest.Group) drtest.Instant
		want   string
	}{
		"rbd-mirror has restarted during a transfer": {func(g *drtest.Group) drtest.Instant {
			newest := g.StallSet("two")
			g.RestartMirrorPod()
			return drtest.Instant{"a": newest}
		}, "rbd-mirror has restarted during a transfer"},
		"a user snapshot has come before the next set": {func(g *drtest.Group) drtest.Instant {
			g.East.RBD("snap create pool/%s@s", drtest.ImageOf("a"))
			return drtest.Instant{"a": g.StallSet("two")}
		}, "it has no complete set"},
		"a volume has been copied again": {func(g *drtest.Group) drtest.Instant {
			newest := g.StallSet("two")
			g.Model.Edit(func() { g.Model.West.Images[drtest.ImageOf("a")].Created = time.Now().Format(time.ANSIC) })
			return drtest.Instant{"a": newest}
		}, "it has no complete set"},
		"a demotion has arrived": {func(g *drtest.Group) drtest.Instant {
			last := g.East.Write("a", "last")
			g.East.RBD("mirror image demote pool/%s", drtest.ImageOf("a"))
			time.Sleep(time.Minute)
			return drtest.Instant{"a": last}
		}, "an earlier failover has given a other data"},
		"west's admin has ended the group": {func(g *drtest.Group) drtest.Instant {
			newest := g.StallSet("two")
			g.West.AskForGroup("false")
			return drtest.Instant{"a": newest}
		}, "their data may not fit together"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g := w.WithGroup("a", "b")
				want := g.NextSet("one")
				maps.Copy(want, c.change(g))
				w.Disaster()
				command := w.Command().Accepting(volume.NoSetDoubt, volume.UnverifiedDoubt)
				require.Contains(t, command.Must(drtest.ForceWest), c.want)
				w.West.RequireInstant(want, "the newest copy")
			})
		})
	}
}

func TestLaterCommandGivesTheRestOfAGroupTheSameSet(t *testing.T) {
	for _, first := range []string{"a", "b"} {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			_, inSet, _ := stalledGroup(w)
			w.Disaster()
			output := w.Command(first).Must(drtest.ForceWest)
			require.Contains(t, output, "the command leaves out these volumes of it")
			require.Contains(t, output, "restarting rbd-mirror")
			w.Command().Must(drtest.ForceWest)
			w.West.RequireInstant(inSet, "the set")
		})
	}
}

func TestSecondAdminGivesTheRestOfAGroupTheSameSet(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		_, inSet, _ := stalledGroup(w)
		w.Disaster()
		first, second := w.Command("a"), w.Command()
		var running sync.WaitGroup
		first.Confirm = func(string) error {
			running.Go(func() { assert.ErrorContains(t, drtest.ForceWest(second), "a: another command was changing") })
			time.Sleep(time.Second)
			return nil
		}
		first.Must(drtest.ForceWest)
		running.Wait()
		w.West.RequireInstant(inSet, "the set")
		require.NotContains(t, second.Output(), "other data")
	})
}

func TestGroupKeepsToItsSetIfMoreArrivesAfterTheQuestion(t *testing.T) {
	for sets := 1; sets <= 2; sets++ {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			g := w.WithGroup("a", "b")
			want, c := g.NextSet("one"), w.Command()
			var newest drtest.Instant
			c.Confirm = func(string) error {
				for i := range sets {
					newest = g.WriteAll(fmt.Sprint("later ", i))
					g.MustTakeSet()
					g.AwaitCopies(g.Names...)
				}
				return nil
			}
			if err := drtest.ForceWest(c); sets == 1 {
				require.NoError(t, err)
				discarded := w.West.DiscardedPointsOf("a")[0]
				drtest.RequireData(t, newest["a"], w.West.ReadImage(discarded.Image), "discarded")
			} else {
				require.ErrorContains(t, err, "no longer has the set")
				require.False(t, w.West.IsMountable("a") || w.West.IsMountable("b"))
				want = newest
				w.Command().Must(drtest.ForceWest)
			}
			w.West.RequireInstant(want, "the set")
		})
	}
}

func TestMemberCanLeaveAGroup(t *testing.T) {
	drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b", "c")
		inSet := g.NextSet("one")
		w.East.EditNamespace(drtest.WithoutLabels)
		w.Command("b").Must(drtest.RunUnprotect)
		delete(inSet, "b")
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		w.West.RequireInstant(inSet, "the set")
	})
}

func TestMemberWhoseImageWasDeletedGetsItsPartOfTheSet(t *testing.T) {
	for write, isKilled := 1, true; isKilled; write++ {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			inSet := w.WithGroup("a", "b").NextSet("one")
			w.East.RBD("rm pool/%s", drtest.ImageOf("b"))
			time.Sleep(time.Minute)
			killed := w.Command()
			killed.LastWrite = write
			isKilled = drtest.ForceWest(killed) != nil && killed.IsKilled()
			require.NoError(t, drtest.ForceWest(w.Command()), killed.Written)
			w.West.RequireInstant(inSet, fmt.Sprint("after ", killed.Written, ", the set"))
		})
	}
}

func TestRehearsalOfAGroupTakesSets(t *testing.T) {
	t.Parallel()
	drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
		w.East.Capacity = "1Mi"
		g := w.WithGroup("a", "b")
		g.NextSet("one")
		want := g.WriteAll("two")
		c := w.Command()
		require.NotContains(t, c.Must(drtest.RunRehearse), "fit together")
		require.NotContains(t, c.Written, "east: mirror snapshot")
		w.West.RequireRehearsed(want["a"], "the clone")
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		w.West.RequireInstant(want, "the set")
	})
}
