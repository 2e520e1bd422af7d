package drtest

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestStandbyKeepsOnlyTheNewestCompleteSet(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		g := w.withGroup("a", "b")
		require.Contains(t, w.command().status()["a"].Warnings[0], "still waiting for a complete set")
		g.interval("one")
		second, _ := g.interval("two")
		requireOnly := func(want instant) {
			for name, data := range want {
				require.Len(t, w.west.pointsOf(name), 1)
				requireData(t, data, w.west.readImage(w.west.pointsOf(name)[0].Image), name)
			}
		}
		requireOnly(second)
		shown := w.command().status()["a"]
		require.Equal(t, status.Protected, shown.State)
		require.Empty(t, shown.Warnings)
		require.Equal(t, w.west.pointsOf("a")[0].Time, shown.Group.NewestSet)

		// The transfer of b is late, and a has moved on by the time that it ends.
		third := g.writeAll("three")
		require.NoError(t, g.takeSet())
		g.mirrorAll("a")
		g.round()
		require.Len(t, w.west.pointsOf("a"), 2)
		require.Equal(t, shown.Group.NewestSet, g.newestSet())
		g.writeAll("later")
		g.mirrorAll("a", "b")
		g.round()
		requireOnly(third)

		w.east.askForGroup("")
		g.settle()
		require.Empty(t, w.west.pointsOf("a"))
		require.Nil(t, w.command().status()["a"].Group)
	})
}

func TestSetIsOnlyKeptIfItsSnapshotIsKnownToComeDirectlyBeforeTheCopy(t *testing.T) {
	for name, c := range map[string]struct {
		between   func(*testGroup)
		isRemoved bool
		wantKept  bool
	}{
		"the original has removed it":      {func(*testGroup) {}, true, true},
		"another snapshot follows it":      {func(g *testGroup) { g.east.snapshot("a") }, false, false},
		"both snapshots have been removed": {func(g *testGroup) { g.east.snapshot("a") }, true, false},
		"a user snapshot comes between them": {func(g *testGroup) {
			g.east.rbd("snap create pool/%s@s", imageOf("a"))
		}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				g := w.withGroup("a", "b")
				// The model has one counter for all IDs, so nothing else may happen between the snapshots.
				require.NoError(t, w.link.Cut(t.Context()))
				require.NoError(t, g.takeSet())
				c.between(g)
				w.east.snapshot("b")
				w.east.snapshot("a")
				require.NoError(t, w.link.Repair(t.Context()))
				time.Sleep(time.Minute)
				w.model.edit(func() {
					if a := w.model.east.images[imageOf("a")]; c.isRemoved {
						a.Snapshots = a.Snapshots[len(a.Snapshots)-1:]
					}
				})
				g.round()
				require.Equal(t, c.wantKept, !g.newestSet().IsZero())
			})
		})
	}
}

func TestSetIsGivenUpInsteadOfRiskingAWrite(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		g := w.withGroup("a", "b")
		w.runPod("b")
		w.setNodeReady(corev1.ConditionUnknown)
		before := w.east.image("a").Newest()
		require.ErrorContains(t, g.takeSet(), "node n1 in this cluster uses it and isn't Ready")
		require.Equal(t, before, w.east.image("a").Newest())

		w.setNodeReady(corev1.ConditionTrue)
		g.day--
		require.NoError(t, g.takeSet())
		require.Equal(t, before, w.east.image("a").Newest(), "an interval only gets one attempt")
		require.NoError(t, g.takeSet())
		require.NotEqual(t, before, w.east.image("a").Newest())
	})
}

func TestGroupWithoutSetsIsAProblemForTheCommandAndBothAgents(t *testing.T) {
	passTime := func(g *testGroup) {
		for range 4 {
			time.Sleep(4 * time.Minute)
			_ = g.takeSet()
			g.mirrorAll(g.names...)
			g.round()
		}
	}
	for name, c := range map[string]struct {
		fault func(*testGroup)
		want  string
	}{
		"a volume lacks the lock": {func(g *testGroup) {
			g.model.edit(func() { g.model.east.images[imageOf("b")].Features = nil })
		}, "the image of PVC b lacks the feature exclusive-lock. Convert the volume"},
		"the intervals differ": {
			func(g *testGroup) { g.command("b").must(protectEvery("1h")) }, "Give them the same annotation",
		},
		"the library is too old": {func(g *testGroup) {
			g.model.edit(func() { g.model.east.hasOldLibrary = true })
		}, "Give the agent an image with Ceph 19.2.4"},
		"the annotation has a typo": {
			func(g *testGroup) { g.west.askForGroup("yes") }, `is "yes". Set it to true or false`,
		},
		"a node stays away": {func(g *testGroup) {
			g.runPod("b")
			g.setNodeReady(corev1.ConditionFalse)
			passTime(g)
		}, "node n1"},
		"an image is gone": {func(g *testGroup) {
			g.east.rbd("rm pool/%s", imageOf("b"))
			g.names = []string{"a"}
			passTime(g)
		}, "PVC b has no copy that follows its original"},
		"the standby lacks space": {func(g *testGroup) {
			g.model.edit(func() { g.model.west.available = 1 })
			passTime(g)
		}, "no recovery point is taken, because pool"},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				g := w.withGroup("a", "b")
				g.interval("one")
				c.fault(g)
				g.settle()
				for _, s := range []status.Status{
					w.command().status()["a"], g.ofEast.status("a").Status, g.ofWest.status("a").Status,
				} {
					require.Equal(t, status.Problem, s.State)
					require.Contains(t, strings.Join(s.Problems, "\n"), c.want)
				}
			})
		})
	}
}

func TestRecoveryPointsOfAGroupAreSetsUntilEastStopsTakingThem(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		g := w.withGroup("a", "b")
		w.west.askForPoints("24x1h")
		sets := map[time.Time]instant{}
		for i := range 27 {
			time.Sleep(time.Until(time.Now().Truncate(5 * time.Minute).Add(5*time.Minute - 30*time.Second)))
			inSet, _ := g.interval(fmt.Sprint("set ", i))
			sets[g.newestSet()] = inSet
		}
		for _, name := range g.names {
			found := w.west.pointsOf(name)
			require.Len(t, found, 4, "the first set of three hours, and the newest")
			for _, p := range found {
				requireData(t, sets[p.Time][name], w.west.readImage(p.Image), p.String())
			}
		}

		for range 24 {
			time.Sleep(270 * time.Second)
			g.writeAll("without a set")
			g.mirrorAll(g.names...)
			g.round()
		}
		isMarked := func(p records.Point) bool { return strings.Contains(p.String(), "not from a set") }
		require.Len(t, volume.Filter(w.west.pointsOf("a"), isMarked), 2)
		require.Len(t, w.west.pointsOf("a"), 6, "the newest set stays")
		_ = w.command().requireDoubt(forceWestAsOf(time.Now()), volume.NoSetDoubt, "a", "b")
		require.Contains(t, w.command().accepting(volume.NoSetDoubt).must(forceWestAsOf(time.Now())),
			"but not from the same instant")
	})
}

func TestForceGivesAGroupItsSetAndTheGroupGoesOnAfterwards(t *testing.T) {
	t.Parallel()
	withCloningCeph(t, func(t *testing.T, w *world) {
		g := w.withGroup("a", "b")
		inSet, newest := g.interval("one")
		at := g.newestSet()
		w.disaster()
		c := w.command()
		output := c.must(forceWest)
		t.Log(output)
		w.west.requireInstant(inSet, "the set")
		require.Contains(t, output, "shop is a consistency group, and gets the set of "+at.Format(time.RFC3339))
		require.NotContains(t, output, "fit together")
		require.Equal(t, at, c.report.Results[0].DataTime.Time)

		g.primary, g.standby = g.ofWest, g.ofEast
		written := g.writeAll("in west")
		w.command().must(forceWest)
		w.west.requireInstant(written, "the data after a second run")
		w.command().must(undoOf(t, output))
		w.west.requireInstant(newest, "the discarded data")

		w.repair()
		w.command().must(discardEast)
		g.settle()
		inSet, _ = g.interval("two")
		require.False(t, slices.ContainsFunc(w.west.pointsOf("a"), func(p records.Point) bool { return p.IsTemporary }))
		w.command().must(forceEast)
		w.east.requireInstant(inSet, "the set of the other direction")
	})
}

func TestPlannedFailoverOfAGroupLosesNothingAndTurnsItAround(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		g := w.withGroup("a", "b")
		g.interval("one")
		last := g.writeAll("last")
		require.Contains(t, w.command("a").must(toWest), "the command leaves out these volumes of it: b")
		require.NotContains(t, w.command().must(toWest), "leaves out")
		w.west.requireInstant(last, "the data")

		g.primary, g.standby = g.ofWest, g.ofEast
		g.settle()
		require.Equal(t, status.Protected, g.ofWest.status("a").State)
		require.Empty(t, w.west.pointsOf("a"), "the old set would grow with every write")
		inSet, _ := g.interval("two")
		w.command().must(forceEast)
		w.east.requireInstant(inSet, "the set")
	})
}

func TestForceDoesNotGoBackToASetFromBeforeAFailback(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		g := w.withGroup("a", "b")
		w.west.askForPoints("24x1h")
		inSet, _ := g.interval("one")
		at := g.newestSet()
		w.command().must(toWest)
		g.primary, g.standby = g.ofWest, g.ofEast
		g.settle()
		written := g.writeAll("in west")
		w.command().must(toEast)
		g.round()
		w.disaster()
		require.Contains(t, w.command().must(forceWithoutSet), "it has no complete set")
		w.west.requireInstant(written, "the data")
		w.command().must(forceWestAsOf(at))
		w.west.requireInstant(inSet, "the set")
	})
}

func TestForceWarnsIfItsRunsGiveAGroupMixedData(t *testing.T) {
	for name, c := range map[string]struct {
		first func(*testGroup)
		want  string
	}{
		"only the first volume was too far ahead of the set": {func(g *testGroup) {
			time.Sleep(16 * time.Minute)
			g.mirrorAll("a")
			g.command("a").must(forceWithoutSet)
			g.names = []string{"b"}
		}, "an earlier failover has given a other data"},
		"the group has ended after the first volume": {func(g *testGroup) {
			g.command("a").must(forceWest)
			g.west.askForGroup("false")
		}, "their data may not fit together"},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				g := w.withGroup("a", "b")
				g.interval("one")
				c.first(g)
				output := w.command(g.names...).must(forceWithoutSet)
				require.Contains(t, output, c.want)
				require.NotContains(t, output, "gets the set")
			})
		})
	}
}

func TestGroupIsAProblemIfThePrimarysAgentNeverAnnouncesIt(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withProtected("a", "b").startAgents()
		a.settle()
		w.east.askForGroup("true")
		time.Sleep(11 * time.Minute)
		a.ofWest.round()
		require.Contains(t, strings.Join(w.command().status()["a"].Problems, "\n"),
			"Check that the volume agent in east runs")
	})
}

func TestPodNeverSeesTheDiscardedDataOfAGroupAfterAKill(t *testing.T) {
	for name, change := range map[string]func(*world){
		"complete copies":        (*world).disaster,
		"one copy is incomplete": halfCopy,
	} {
		t.Run(name, func(t *testing.T) {
			for lastWrite, hasEnded := 1, false; !hasEnded; lastWrite++ {
				withModel(t, func(t *testing.T, w *world) {
					inSet, newest := w.withGroup("a", "b").interval("one")
					change(w)
					hasEnded = killForcedFailoverOfGroup(w, lastWrite, inSet, newest)
				})
			}
		})
	}
}

// killForcedFailoverOfGroup lets a pod write to each volume that it can mount after the kill, and then runs the command
// again. It returns true if the command has ended before that write.
func killForcedFailoverOfGroup(w *world, lastWrite int, inSet, newest instant) (hasEnded bool) {
	w.t.Helper()
	killed := w.command()
	killed.lastWrite = lastWrite
	hasEnded = forceWest(killed) == nil && !killed.isKilled()
	about := fmt.Sprint("after the writes ", killed.written)
	want := instant{}
	for name, data := range inSet {
		if want[name] = data; w.west.isMountable(name) {
			requireData(w.t, data, w.west.read(name), "what a pod sees "+about)
			want[name] = w.west.write(name, "pod")
		}
	}
	w.command().must(forceWest)
	w.west.requireInstant(want, about+", the data")
	for name, data := range newest {
		discarded := w.west.discardedPointsOf(name)
		require.Len(w.t, discarded, 1, about)
		requireData(w.t, data, w.west.readImage(discarded[0].Image), "the discarded data "+about)
		require.False(w.t, w.west.imageNamed(rbd.SavedName(imageOf(name))).Exists(), about)
	}
	return hasEnded
}

func TestForceTakesTheNewestCopiesIfTheSetWontDo(t *testing.T) {
	for name, c := range map[string]struct {
		// change returns the data that differs from the newest copies of the last interval.
		change     func(*testGroup) instant
		want       string
		offersAsOf bool
	}{
		"the set is too old": {func(g *testGroup) instant {
			time.Sleep(16 * time.Minute)
			later := g.writeAll("later")
			g.mirrorAll(g.names...)
			return later
		}, "its newest set is more than three intervals older", true},
		"a volume has joined since": {func(g *testGroup) instant {
			g.join("c")
			return instant{"c": g.east.read("c")}
		}, "it has no complete set", false},
		"somebody has removed a part": {func(g *testGroup) instant {
			g.model.edit(func() { delete(g.model.west.images, g.model.west.firstPointOf("b")) })
			return nil
		}, "it has no complete set", false},
		"the pool lacks the space": {func(g *testGroup) instant {
			g.model.edit(func() { g.model.west.available = objectSize })
			return nil
		}, "which may not be enough to restore its set", false},
		"a demotion has arrived": {func(g *testGroup) instant {
			last := g.east.write("a", "last")
			g.east.rbd("mirror image demote pool/%s", imageOf("a"))
			time.Sleep(time.Minute)
			return instant{"a": last}
		}, "an earlier failover has given a other data", false},
		"west's admin has ended the group": {func(g *testGroup) instant {
			g.west.askForGroup("false")
			return nil
		}, "their data may not fit together", false},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				g := w.withGroup("a", "b")
				inSet, want := g.interval("one")
				at := g.newestSet()
				maps.Copy(want, c.change(g))
				w.disaster()
				output := w.command().must(forceWithoutSet)
				require.Contains(t, output, c.want)
				w.west.requireInstant(want, "the newest copy")
				if c.offersAsOf {
					require.Contains(t, output, "with only -n shop --all "+volume.AsOfFlags(at))
					g.settle()
					w.command().must(forceWestAsOf(at))
					w.west.requireInstant(inSet, "the set")
				}
			})
		})
	}
}

func (s *modelSite) firstPointOf(name string) string {
	for image := range s.images {
		if strings.HasPrefix(image, imageOf(name)+"-point-") {
			return image
		}
	}
	return ""
}

func TestGroupWhoseSetCannotBeOpenedDoesNotHoldUpOtherNamespaces(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		_, newest := w.withProtected("blog/c").withGroup("a", "b").interval("one")
		newest["c"] = w.east.read("c")
		w.disaster()
		c := w.command().everywhere()
		c.before = func(_ *site, request string) error {
			if strings.Contains(request, imageOf("b")+"-point-") {
				return errors.New("input/output error")
			}
			return nil
		}
		require.Contains(t, c.must(forceWithoutSet), "gets the newest copies of its volumes")
		w.west.requireInstant(newest, "the newest copy")
	})
}

func TestMembersCanJoinAndLeaveAGroup(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		g := w.withGroup("a", "b")
		g.interval("one")
		g.join("c")
		require.Zero(t, g.newestSet())
		require.Len(t, w.west.pointsOf("a"), 1, "the old set stays until the next one is complete")
		inSet, _ := g.interval("two")
		require.Len(t, w.west.pointsOf("a"), 1)

		w.east.editNamespace(withoutLabels)
		w.command("b").must(runUnprotect)
		delete(inSet, "b")
		w.disaster()
		w.command().must(forceWest)
		w.west.requireInstant(inSet, "the set")
	})
}

func TestCommandsChooseWholeSets(t *testing.T) {
	for name, c := range map[string]struct {
		do          action
		isRehearsal bool
	}{
		"failover":                 {forceWest, false},
		"failover with --as-of":    {forceWestAsOf(time.Unix(1<<32, 0)), false},
		"rehearsal":                {runRehearse, true},
		"a rehearsal with --as-of": {rehearseAsOf(time.Unix(1<<32, 0)), true},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				g := w.withGroup("a", "b")
				for _, name := range g.names {
					w.east.resize(name, "1Mi", "1Mi")
					w.west.resize(name, "1Mi", "1Mi")
				}
				whole, _ := g.interval("whole")
				g.writeAll("partial")
				require.NoError(t, g.takeSet())
				g.mirrorAll("a")
				g.round()

				require.Contains(t, w.command("a").must(c.do), "the command leaves out these volumes of it: b")
				w.command("b").must(c.do)
				if c.isRehearsal {
					w.west.requireRehearsed(whole["a"], "the clone")
				} else {
					w.west.requireInstant(whole, "the set")
				}
			})
		})
	}
}

func TestVolumesThatBelongTogetherGetAWarningUntilAnAdminDecides(t *testing.T) {
	for name, c := range map[string]struct {
		share func(*world)
		want  string
	}{
		"one pod": {func(w *world) { w.runPod("a", "b") }, "pod app uses several protected volumes"},
		"one controller": {func(w *world) {
			for _, name := range []string{"a", "b"} {
				claim := get(w.east, claimNamed(name))
				claim.OwnerReferences = []metav1.OwnerReference{
					{APIVersion: "postgresql.cnpg.io/v1", Kind: "Cluster", Name: "db", UID: "1", Controller: new(true)},
				}
				require.NoError(w.t, w.east.admin.Update(w.t.Context(), claim))
			}
		}, "Cluster db controls several protected volumes"},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				a := w.withProtected("a", "b", "other").startAgents()
				c.share(w)
				a.settle()
				require.Contains(t, w.command().must(runProtect), c.want)
				require.Contains(t, strings.Join(w.command("a").status()["a"].Warnings, "\n"), c.want)
				require.Contains(t, a.ofEast.status("b").GroupAdvice, c.want)
				require.Equal(t, status.Protected, a.ofEast.status("b").State)
				require.Empty(t, a.ofEast.status("other").GroupAdvice)

				w.east.askForGroup("false")
				a.round()
				require.NotContains(t, w.command().must(runProtect), c.want)
				require.Empty(t, w.command().status()["a"].GroupAdvice)
				require.Empty(t, a.ofEast.status("b").GroupAdvice)
			})
		})
	}
}
