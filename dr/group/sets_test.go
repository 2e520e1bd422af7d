package group_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestStandbyKeepsOnlyTheNewestCompleteSet(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		require.Contains(t, w.Command().Status()["a"].Warnings[0], "still waiting for a complete set")
		g.Interval("one")
		second, _ := g.Interval("two")
		requireOnly := func(want drtest.Instant) {
			for name, data := range want {
				require.Len(t, w.West.PointsOf(name), 1)
				drtest.RequireData(t, data, w.West.ReadImage(w.West.PointsOf(name)[0].Image), name)
			}
		}
		requireOnly(second)
		shown := w.Command().Status()["a"]
		require.Equal(t, status.Protected, shown.State)
		require.Empty(t, shown.Warnings)
		require.Equal(t, w.West.PointsOf("a")[0].Time, shown.Group.NewestSet)

		// The transfer of b is late, and a has moved on by the time that it ends.
		third := g.WriteAll("three")
		require.NoError(t, g.TakeSet())
		g.MirrorAll("a")
		g.Round()
		require.Len(t, w.West.PointsOf("a"), 2)
		require.Equal(t, shown.Group.NewestSet, newestSet(g))
		g.WriteAll("later")
		g.MirrorAll("a", "b")
		g.Round()
		requireOnly(third)

		w.East.AskForGroup("")
		g.Settle()
		require.Empty(t, w.West.PointsOf("a"))
		require.Nil(t, w.Command().Status()["a"].Group)
	})
}

func TestSetIsOnlyKeptIfItsSnapshotIsKnownToComeDirectlyBeforeTheCopy(t *testing.T) {
	for name, c := range map[string]struct {
		between   func(*drtest.Group)
		isRemoved bool
		wantKept  bool
	}{
		"the original has removed it":      {func(*drtest.Group) {}, true, true},
		"another snapshot follows it":      {func(g *drtest.Group) { g.East.Snapshot("a") }, false, false},
		"both snapshots have been removed": {func(g *drtest.Group) { g.East.Snapshot("a") }, true, false},
		"a user snapshot comes between them": {func(g *drtest.Group) {
			g.East.RBD("snap create pool/%s@s", drtest.ImageOf("a"))
		}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g := w.WithGroup("a", "b")
				// The model has one counter for all IDs, so nothing else may happen between the snapshots.
				require.NoError(t, w.Link.Cut(t.Context()))
				require.NoError(t, g.TakeSet())
				c.between(g)
				w.East.Snapshot("b")
				w.East.Snapshot("a")
				require.NoError(t, w.Link.Repair(t.Context()))
				time.Sleep(time.Minute)
				w.Model.Edit(func() {
					if a := w.Model.East.Images[drtest.ImageOf("a")]; c.isRemoved {
						a.Snapshots = a.Snapshots[len(a.Snapshots)-1:]
					}
				})
				g.Round()
				require.Equal(t, c.wantKept, !newestSet(g).IsZero())
			})
		})
	}
}

func TestSetIsGivenUpInsteadOfRiskingAWrite(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		w.RunPod("b")
		w.SetNodeReady(corev1.ConditionUnknown)
		before := w.East.Image("a").Newest()
		require.ErrorContains(t, g.TakeSet(), "node n1 in this cluster uses it and isn't Ready")
		require.Equal(t, before, w.East.Image("a").Newest())

		w.SetNodeReady(corev1.ConditionTrue)
		g.Day--
		require.NoError(t, g.TakeSet())
		require.Equal(t, before, w.East.Image("a").Newest(), "an interval only gets one attempt")
		require.NoError(t, g.TakeSet())
		require.NotEqual(t, before, w.East.Image("a").Newest())
	})
}

func TestGroupWithoutSetsIsAProblemForTheCommandAndBothAgents(t *testing.T) {
	passTime := func(g *drtest.Group) {
		for range 4 {
			time.Sleep(4 * time.Minute)
			_ = g.TakeSet()
			g.MirrorAll(g.Names...)
			g.Round()
		}
	}
	for name, c := range map[string]struct {
		fault func(*drtest.Group)
		want  string
	}{
		"a volume lacks the lock": {func(g *drtest.Group) {
			g.Model.Edit(func() { g.Model.East.Images[drtest.ImageOf("b")].Features = nil })
		}, "the image of PVC b lacks the feature exclusive-lock: run volume protect"},
		"the intervals differ": {
			func(g *drtest.Group) { g.Command("b").Must(drtest.ProtectEvery("1h")) }, "Give them the same annotation",
		},
		"the library is too old": {func(g *drtest.Group) {
			g.Model.Edit(func() { g.Model.East.HasOldLibrary = true })
		}, "Give the agent an image with Ceph 19.2.4"},
		"the annotation has a typo": {
			func(g *drtest.Group) { g.West.AskForGroup("yes") }, `is "yes". Set it to true or false`,
		},
		"a node stays away": {func(g *drtest.Group) {
			g.RunPod("b")
			g.SetNodeReady(corev1.ConditionFalse)
			passTime(g)
		}, "node n1"},
		"an image is gone": {func(g *drtest.Group) {
			g.East.RBD("rm pool/%s", drtest.ImageOf("b"))
			g.Names = []string{"a"}
			passTime(g)
		}, "PVC b has no copy that follows its original"},
		"the standby lacks space": {func(g *drtest.Group) {
			g.Model.Edit(func() { g.Model.West.Available = 1 })
			passTime(g)
		}, "no recovery point is taken, because pool"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g := w.WithGroup("a", "b")
				g.Interval("one")
				c.fault(g)
				g.Settle()
				for _, s := range []status.Status{
					w.Command().Status()["a"], g.OfEast.Status("a").Status, g.OfWest.Status("a").Status,
				} {
					require.Equal(t, status.Problem, s.State)
					require.Contains(t, strings.Join(s.Problems, "\n"), c.want)
				}
			})
		})
	}
}

func TestRecoveryPointsOfAGroupAreSetsUntilEastStopsTakingThem(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		w.West.AskForPoints("24x1h")
		sets := map[time.Time]drtest.Instant{}
		for i := range 27 {
			time.Sleep(time.Until(time.Now().Truncate(5 * time.Minute).Add(5*time.Minute - 30*time.Second)))
			inSet, _ := g.Interval(fmt.Sprint("set ", i))
			sets[newestSet(g)] = inSet
		}
		for _, name := range g.Names {
			found := w.West.PointsOf(name)
			require.Len(t, found, 4, "the first set of three hours, and the newest")
			for _, p := range found {
				drtest.RequireData(t, sets[p.Time][name], w.West.ReadImage(p.Image), p.String())
			}
		}

		for range 24 {
			time.Sleep(270 * time.Second)
			g.WriteAll("without a set")
			g.MirrorAll(g.Names...)
			g.Round()
		}
		isMarked := func(p records.Point) bool { return strings.Contains(p.String(), "not from a set") }
		require.Len(t, volume.Filter(w.West.PointsOf("a"), isMarked), 2)
		require.Len(t, w.West.PointsOf("a"), 6, "the newest set stays")
		_ = w.Command().RequireDoubt(drtest.ForceWestAsOf(time.Now()), volume.NoSetDoubt, "a", "b")
		require.Contains(t, w.Command().Accepting(volume.NoSetDoubt).Must(drtest.ForceWestAsOf(time.Now())),
			"but not from the same instant")
	})
}

func TestForceGivesAGroupItsSetAndTheGroupGoesOnAfterwards(t *testing.T) {
	t.Parallel()
	drtest.WithCloningCeph(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		inSet, newest := g.Interval("one")
		at := newestSet(g)
		w.Disaster()
		c := w.Command()
		output := c.Must(drtest.ForceWest)
		t.Log(output)
		w.West.RequireInstant(inSet, "the set")
		require.Contains(t, output, "shop is a consistency group, and gets the set of "+at.Format(time.RFC3339))
		require.NotContains(t, output, "fit together")
		require.Equal(t, at, c.Report.Results[0].DataTime.Time)

		g.Primary, g.Standby = g.OfWest, g.OfEast
		written := g.WriteAll("in west")
		w.Command().Must(drtest.ForceWest)
		w.West.RequireInstant(written, "the data after a second run")
		w.Command().Must(drtest.UndoOf(t, output))
		w.West.RequireInstant(newest, "the discarded data")

		w.Repair()
		w.Command().Must(drtest.DiscardEast)
		g.Settle()
		inSet, _ = g.Interval("two")
		require.False(t, slices.ContainsFunc(w.West.PointsOf("a"), func(p records.Point) bool { return p.IsTemporary }))
		w.Command().Must(drtest.ForceEast)
		w.East.RequireInstant(inSet, "the set of the other direction")
	})
}

func TestPlannedFailoverOfAGroupLosesNothingAndTurnsItAround(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		g.Interval("one")
		last := g.WriteAll("last")
		require.Contains(t, w.Command("a").Must(drtest.ToWest), "the command leaves out these volumes of it: b")
		require.NotContains(t, w.Command().Must(drtest.ToWest), "leaves out")
		w.West.RequireInstant(last, "the data")

		g.Primary, g.Standby = g.OfWest, g.OfEast
		g.Settle()
		require.Equal(t, status.Protected, g.OfWest.Status("a").State)
		require.Empty(t, w.West.PointsOf("a"), "the old set would grow with every write")
		inSet, _ := g.Interval("two")
		w.Command().Must(drtest.ForceEast)
		w.East.RequireInstant(inSet, "the set")
	})
}

func TestForceDoesNotGoBackToASetFromBeforeAFailback(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		w.West.AskForPoints("24x1h")
		inSet, _ := g.Interval("one")
		at := newestSet(g)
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

func TestForceWarnsIfItsRunsGiveAGroupMixedData(t *testing.T) {
	for name, c := range map[string]struct {
		first func(*drtest.Group)
		want  string
	}{
		"only the first volume was too far ahead of the set": {func(g *drtest.Group) {
			time.Sleep(16 * time.Minute)
			g.MirrorAll("a")
			g.Command("a").Must(drtest.ForceWithoutSet)
			g.Names = []string{"b"}
		}, "an earlier failover has given a other data"},
		"the group has ended after the first volume": {func(g *drtest.Group) {
			g.Command("a").Must(drtest.ForceWest)
			g.West.AskForGroup("false")
		}, "their data may not fit together"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g := w.WithGroup("a", "b")
				g.Interval("one")
				c.first(g)
				output := w.Command(g.Names...).Must(drtest.ForceWithoutSet)
				require.Contains(t, output, c.want)
				require.NotContains(t, output, "gets the set")
			})
		})
	}
}

func TestGroupIsAProblemIfThePrimarysAgentNeverAnnouncesIt(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithProtected("a", "b").StartAgents()
		a.Settle()
		w.East.AskForGroup("true")
		time.Sleep(11 * time.Minute)
		a.OfWest.RunRound()
		require.Contains(t, strings.Join(w.Command().Status()["a"].Problems, "\n"),
			"Check that the volume agent in east runs")
	})
}

func TestPodNeverSeesTheDiscardedDataOfAGroupAfterAKill(t *testing.T) {
	for name, change := range map[string]func(*drtest.World){
		"complete copies":        (*drtest.World).Disaster,
		"one copy is incomplete": drtest.HalfCopy,
	} {
		t.Run(name, func(t *testing.T) {
			for lastWrite, hasEnded := 1, false; !hasEnded; lastWrite++ {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					inSet, newest := w.WithGroup("a", "b").Interval("one")
					change(w)
					hasEnded = killForcedFailoverOfGroup(w, lastWrite, inSet, newest)
				})
			}
		})
	}
}

// killForcedFailoverOfGroup lets a pod write to each volume that it can mount after the kill, and then runs the command
// again. It returns true if the command has ended before that write.
func killForcedFailoverOfGroup(w *drtest.World, lastWrite int, inSet, newest drtest.Instant) (hasEnded bool) {
	w.T.Helper()
	killed := w.Command()
	killed.LastWrite = lastWrite
	hasEnded = drtest.ForceWest(killed) == nil && !killed.IsKilled()
	about := fmt.Sprint("after the writes ", killed.Written)
	want := drtest.Instant{}
	for name, data := range inSet {
		if want[name] = data; w.West.IsMountable(name) {
			drtest.RequireData(w.T, data, w.West.Read(name), "what a pod sees "+about)
			want[name] = w.West.Write(name, "pod")
		}
	}
	w.Command().Must(drtest.ForceWest)
	w.West.RequireInstant(want, about+", the data")
	for name, data := range newest {
		discarded := w.West.DiscardedPointsOf(name)
		require.Len(w.T, discarded, 1, about)
		drtest.RequireData(w.T, data, w.West.ReadImage(discarded[0].Image), "the discarded data "+about)
		require.False(w.T, w.West.ImageNamed(rbd.SavedName(drtest.ImageOf(name))).Exists(), about)
	}
	return hasEnded
}

func TestForceTakesTheNewestCopiesIfTheSetWontDo(t *testing.T) {
	for name, c := range map[string]struct {
		// change returns the data that differs from the newest copies of the last interval.
		change     func(*drtest.Group) drtest.Instant
		want       string
		offersAsOf bool
	}{
		"the set is too old": {func(g *drtest.Group) drtest.Instant {
			time.Sleep(16 * time.Minute)
			later := g.WriteAll("later")
			g.MirrorAll(g.Names...)
			return later
		}, "its newest set is more than three intervals older", true},
		"a volume has joined since": {func(g *drtest.Group) drtest.Instant {
			join(g, "c")
			return drtest.Instant{"c": g.East.Read("c")}
		}, "it has no complete set", false},
		"somebody has removed a part": {func(g *drtest.Group) drtest.Instant {
			g.Model.Edit(func() { delete(g.Model.West.Images, firstPointOf(g.Model.West, "b")) })
			return nil
		}, "it has no complete set", false},
		"the pool lacks the space": {func(g *drtest.Group) drtest.Instant {
			g.Model.Edit(func() { g.Model.West.Available = drtest.ObjectSize })
			return nil
		}, "which may not be enough to restore its set", false},
		"a demotion has arrived": {func(g *drtest.Group) drtest.Instant {
			last := g.East.Write("a", "last")
			g.East.RBD("mirror image demote pool/%s", drtest.ImageOf("a"))
			time.Sleep(time.Minute)
			return drtest.Instant{"a": last}
		}, "an earlier failover has given a other data", false},
		"west's admin has ended the group": {func(g *drtest.Group) drtest.Instant {
			g.West.AskForGroup("false")
			return nil
		}, "their data may not fit together", false},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g := w.WithGroup("a", "b")
				inSet, want := g.Interval("one")
				at := newestSet(g)
				maps.Copy(want, c.change(g))
				w.Disaster()
				output := w.Command().Must(drtest.ForceWithoutSet)
				require.Contains(t, output, c.want)
				w.West.RequireInstant(want, "the newest copy")
				if c.offersAsOf {
					require.Contains(t, output, "with only -n shop --all "+volume.AsOfFlags(at))
					g.Settle()
					w.Command().Must(drtest.ForceWestAsOf(at))
					w.West.RequireInstant(inSet, "the set")
				}
			})
		})
	}
}

func firstPointOf(s *drtest.ModelSite, name string) string {
	for image := range s.Images {
		if strings.HasPrefix(image, drtest.ImageOf(name)+"-point-") {
			return image
		}
	}
	return ""
}

func TestGroupWhoseSetCannotBeOpenedDoesNotHoldUpOtherNamespaces(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		_, newest := w.WithProtected("blog/c").WithGroup("a", "b").Interval("one")
		newest["c"] = w.East.Read("c")
		w.Disaster()
		c := w.Command().Everywhere()
		c.Before = func(_ *drtest.Site, request string) error {
			if strings.Contains(request, drtest.ImageOf("b")+"-point-") {
				return errors.New("input/output error")
			}
			return nil
		}
		require.Contains(t, c.Must(drtest.ForceWithoutSet), "gets the newest copies of its volumes")
		w.West.RequireInstant(newest, "the newest copy")
	})
}

func TestMembersCanJoinAndLeaveAGroup(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		g.Interval("one")
		join(g, "c")
		require.Zero(t, newestSet(g))
		require.Len(t, w.West.PointsOf("a"), 1, "the old set stays until the next one is complete")
		inSet, _ := g.Interval("two")
		require.Len(t, w.West.PointsOf("a"), 1)

		w.East.EditNamespace(drtest.WithoutLabels)
		w.Command("b").Must(drtest.RunUnprotect)
		delete(inSet, "b")
		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		w.West.RequireInstant(inSet, "the set")
	})
}

func TestCommandsChooseWholeSets(t *testing.T) {
	for name, c := range map[string]struct {
		do          drtest.Action
		isRehearsal bool
	}{
		"failover":                 {drtest.ForceWest, false},
		"failover with --as-of":    {drtest.ForceWestAsOf(time.Unix(1<<32, 0)), false},
		"rehearsal":                {drtest.RunRehearse, true},
		"a rehearsal with --as-of": {drtest.RehearseAsOf(time.Unix(1<<32, 0)), true},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g := w.WithGroup("a", "b")
				for _, name := range g.Names {
					w.East.Resize(name, "1Mi", "1Mi")
					w.West.Resize(name, "1Mi", "1Mi")
				}
				whole, _ := g.Interval("whole")
				g.WriteAll("partial")
				require.NoError(t, g.TakeSet())
				g.MirrorAll("a")
				g.Round()

				require.Contains(t, w.Command("a").Must(c.do), "the command leaves out these volumes of it: b")
				w.Command("b").Must(c.do)
				if c.isRehearsal {
					w.West.RequireRehearsed(whole["a"], "the clone")
				} else {
					w.West.RequireInstant(whole, "the set")
				}
			})
		})
	}
}

func TestVolumesThatBelongTogetherGetAWarningUntilAnAdminDecides(t *testing.T) {
	for name, c := range map[string]struct {
		share func(*drtest.World)
		want  string
	}{
		"one pod": {func(w *drtest.World) { w.RunPod("a", "b") }, "pod app uses several protected volumes"},
		"one controller": {func(w *drtest.World) {
			for _, name := range []string{"a", "b"} {
				claim := drtest.Get(w.East, drtest.ClaimNamed(name))
				claim.OwnerReferences = []metav1.OwnerReference{
					{APIVersion: "postgresql.cnpg.io/v1", Kind: "Cluster", Name: "db", UID: "1", Controller: new(true)},
				}
				require.NoError(w.T, w.East.Admin.Update(w.T.Context(), claim))
			}
		}, "Cluster db controls several protected volumes"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := w.WithProtected("a", "b", "other").StartAgents()
				c.share(w)
				a.Settle()
				require.Contains(t, w.Command().Must(drtest.RunProtect), c.want)
				require.Contains(t, strings.Join(w.Command("a").Status()["a"].Warnings, "\n"), c.want)
				require.Contains(t, a.OfEast.Status("b").GroupAdvice, c.want)
				require.Equal(t, status.Protected, a.OfEast.Status("b").State)
				require.Empty(t, a.OfEast.Status("other").GroupAdvice)

				w.East.AskForGroup("false")
				a.Round()
				require.NotContains(t, w.Command().Must(drtest.RunProtect), c.want)
				require.Empty(t, w.Command().Status()["a"].GroupAdvice)
				require.Empty(t, a.OfEast.Status("b").GroupAdvice)
			})
		})
	}
}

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

func TestSecondAdminGivesTheRestOfAGroupTheSameSet(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		inSet, _ := w.WithGroup("a", "b").Interval("one")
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

func TestMemberThatIsNotSelectedCountsForTheAgeOfTheSet(t *testing.T) {
	drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		g.Interval("one")
		time.Sleep(16 * time.Minute)
		g.MirrorAll("a")
		_ = w.Command("b").RequireDoubt(drtest.ForceWest, volume.NoSetDoubt, "b")
	})
}

func TestMemberWhoseImageWasDeletedGetsItsPartOfTheSet(t *testing.T) {
	for write, isKilled := 1, true; isKilled; write++ {
		drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
			inSet, _ := w.WithGroup("a", "b").Interval("one")
			w.East.RBD("rm pool/%s", drtest.ImageOf("b"))
			time.Sleep(time.Minute)
			killed := w.Command()
			killed.LastWrite = write
			isKilled = drtest.ForceWest(killed) != nil && killed.IsKilled()
			w.Command().Must(drtest.ForceWest)
			w.West.RequireInstant(inSet, fmt.Sprint("after ", killed.Written, ", the set"))
		})
	}
}

func TestGroupKeepsToItsSetIfADemotionArrivesAfterTheQuestion(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		inSet, _ := w.WithGroup("a", "b").Interval("one")
		c := w.Command()
		last := w.East.Write("a", "last")
		c.Confirm = func(string) error {
			w.East.RBD("mirror image demote pool/%s", drtest.ImageOf("a"))
			time.Sleep(10 * time.Second)
			return nil
		}
		c.Must(drtest.ForceWest)
		w.West.RequireInstant(inSet, "the set")
		drtest.RequireData(t, last, w.West.ReadImage(w.West.DiscardedPointsOf("a")[0].Image), "the discarded data")
	})
}

func TestStatusAndRehearsalShowWhatAForcedFailoverGives(t *testing.T) {
	for name, c := range map[string]struct {
		isMirrored bool
		want       state.Source
	}{"the mirror has stalled": {false, state.Point}, "only the sets have stopped": {true, state.Copy}} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g := w.WithGroup("a", "b")
				for _, name := range g.Names {
					w.East.Resize(name, "1Mi", "1Mi")
					w.West.Resize(name, "1Mi", "1Mi")
				}
				want, newest := g.Interval("one")
				time.Sleep(time.Hour)
				if c.isMirrored {
					g.MirrorAll(g.Names...)
					want = newest
				}
				shown := w.Command().Status()["a"].Disaster
				require.Equal(t, c.want, shown.Source)
				dry := w.Command()
				dry.DryRun = true
				dry.Must(drtest.ForceWithoutSet)
				require.Equal(t, shown.Data.Time, dry.Report.Results[0].DataTime.Time)
				require.Equal(t, shown.Doubts, dry.Report.Results[0].Doubts)

				output := w.Command().Must(drtest.RunRehearse)
				require.Equal(t, c.isMirrored, strings.Contains(output, "may not fit together"), output)
				w.West.RequireRehearsed(want["a"], "the rehearsal")
				w.Command().Must(drtest.ForceWithoutSet)
				w.West.RequireInstant(want, "the failover")
			})
		})
	}
}
