package drtest

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/verify"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// requireDoubt requires that the command has refused exactly these volumes, for a doubt of this kind.
func (c *command) requireDoubt(do action, kind volume.DoubtKind, claims ...string) error {
	c.t.Helper()
	err := do(c)
	require.True(c.t, obstacle.IsRefused(err), "%v\n%s", err, c.output())
	require.ErrorContains(c.t, err, "--accept="+string(kind))
	var refused []string
	for _, result := range c.report.Results {
		if result.Outcome == run.Refused {
			require.Contains(c.t, result.Doubts, kind, result.Message)
			refused = append(refused, result.Claim)
		}
	}
	require.Equal(c.t, claims, refused)
	return err
}

func withoutFailoverRecord(pv *corev1.PersistentVolume) {
	delete(pv.Annotations, v1alpha1.ForcedFailoverAnnotation)
}

// afterDisaster lets west take the volumes a and b over, and write to a. East is back, and hasn't been resynced.
func (w *world) afterDisaster() (old, newer content) {
	w.t.Helper()
	old = w.east.read("a")
	w.disaster()
	w.command().must(forceWest)
	newer = w.west.write("a", "newer")
	w.repair()
	return old, newer
}

func TestForcedFailbackAndResyncKeepTheNewerData(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		_, newer := w.withProtected("a", "b").afterDisaster()

		c := w.command().everywhere()
		err := c.requireDoubt(forceEast, volume.OutdatedDoubt, "a", "b")
		require.ErrorContains(t, err, "west has the newer data")
		require.Contains(t, advice.CommandsOf(err), advice.Volume("resync", "east", "west", "--discard", "east", "-A"))
		require.NotContains(t, c.output(), "is ready")
		require.NotContains(t, c.output(), ": primary in east")
		require.Empty(t, c.written)

		for _, discard := range []action{discardWest, deleteWest} {
			c = w.command().everywhere()
			_ = c.requireDoubt(discard, volume.NewerDataDoubt, "a", "b")
			require.Empty(t, c.written)
		}

		if w.model == nil {
			// Only the report of west's rbd-mirror is left to show it.
			w.await("east has heard that west is primary", func() bool {
				report, err := w.east.pool().Report(t.Context(), imageOf("a"))
				return err == nil && len(report.Peers) > 0 && report.Peers[0].IsOfPrimary()
			})
			w.west.isDown.Store(true)
			_ = w.command("a").requireDoubt(forceEast, volume.OutdatedDoubt, "a")
			w.west.isDown.Store(false)
		}

		// That is the command which it has printed.
		w.command().everywhere().must(discardEast)
		w.command().must(forceEast)
		w.east.requireUsable("a", newer)
		w.command().must(discardWest)
	})
}

func TestOutdatedClusterIsRecognized(t *testing.T) {
	for name, change := range map[string]func(*world){
		"west is lost too, but the agent has seen its record": func(w *world) {
			w.startAgents().settle()
			w.west.isDown.Store(true)
		},
		"only west's API server answers": func(*world) {},
		"west's record is gone":          func(w *world) { w.west.editVolume("a", withoutFailoverRecord) },
		"somebody has demoted east":      func(w *world) { w.east.rbd("mirror image demote pool/%s", imageOf("a")) },
		"somebody has demoted west":      func(w *world) { w.west.rbd("mirror image demote pool/%s", imageOf("a")) },
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				old, _ := w.withProtected("a").afterDisaster()
				change(w)
				c := w.command()
				c.before = func(s *site, _ string) error {
					if s == w.west && name == "only west's API server answers" {
						return errDown
					}
					return nil
				}
				_ = c.requireDoubt(forceEast, volume.OutdatedDoubt, "a")
				require.Error(t, toEast(w.command().impatient()))

				require.Contains(t, w.command().accepting(volume.OutdatedDoubt).must(forceEast), "the newer data")
				w.east.requireUsable("a", old)
			})
		})
	}
}

func TestEitherResyncIsDoubtedAfterAnOutdatedClusterWasUsed(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").afterDisaster()
		time.Sleep(time.Minute)
		w.command().accepting(volume.OutdatedDoubt).must(forceEast)
		want := w.east.write("a", "on the outdated data")
		// The user has decided about this failover.
		w.command().must(forceEast)

		_ = w.command().requireDoubt(discardEast, volume.NewerDataDoubt, "a")
		_ = w.command().requireDoubt(discardWest, volume.NewerDataDoubt, "a")
		w.command().accepting(volume.NewerDataDoubt).must(discardWest)
		requireData(t, want, w.west.read("a"), "the new copy")
	})
}

func TestResyncIsDoubtedIfNothingShowsWhoTookOver(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a", "b").afterDisaster()
		w.west.editVolume("a", withoutFailoverRecord)
		newer := w.west.write("b", "newer")
		_ = w.command().requireDoubt(discardEast, volume.NewerDataDoubt, "a")
		require.True(t, w.east.image("a").IsPrimary())
		requireData(t, newer, w.east.read("b"), "the volume without a doubt")
	})
}

func TestDoubtHasAQuestionOfItsOwn(t *testing.T) {
	for name, isYes := range map[string]bool{"yes": true, "no": false} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				want := w.withProtected("a", "b").east.read("b")
				w.east.runPod("a")
				c, asked := w.command(), 0
				c.Ask = func(question string) (bool, error) {
					asked++
					require.Contains(t, question, "in-use")
					require.Contains(t, c.output(), "pod of-a uses the volume there")
					require.Empty(t, c.questions)
					return isYes, nil
				}
				require.Equal(t, isYes, forceWest(c) == nil)
				require.Equal(t, 1, asked)
				require.Len(t, c.questions, 1)
				require.Equal(t, isYes, w.west.isMountable("a"))
				require.Equal(t, isYes, strings.Contains(c.output(), "Namespace shop is ready"))
				w.west.requireUsable("b", want)
			})
		})
	}
}

func TestForceDoubtsAVolumeThatMayBeInUse(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").east.runPod("a")
		// Another kind doesn't accept it.
		_ = w.command().accepting(volume.DamagedDoubt).requireDoubt(forceWest, volume.InUseDoubt, "a")
		dry := w.command()
		dry.DryRun = true
		_ = dry.requireDoubt(forceWest, volume.InUseDoubt, "a")

		denied := func(c *command) error {
			east := volume.Cluster{Name: "east", Err: apierrors.NewUnauthorized("the token has expired")}
			return c.keep(failover.Forced(t.Context(), c.Options, east, w.west.cluster(c), c.choices))
		}
		_ = w.command().requireDoubt(denied, volume.InUseDoubt, "a")
		require.False(t, w.west.isMountable("a"))

		w.disaster()
		w.command().must(forceWest)
		require.True(t, w.west.isMountable("a"))
	})
}

func TestNoCommandSucceedsOverADamagedCopy(t *testing.T) {
	for name, isLost := range map[string]bool{"only east has the result": false, "east is lost": true} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				want := w.withProtected("a", "b").east.read("b")
				w.spoil("a")
				w.recordVerification(w.east, volume.Different, time.Now())
				for _, do := range []action{runProtect, discardWest} {
					require.ErrorContains(t, do(w.command("a")), "run volume verify with --repair")
				}
				if isLost {
					w.recordVerification(w.west, volume.Different, time.Now())
					w.disaster()
				}
				_ = w.command().requireDoubt(forceWest, volume.DamagedDoubt, "a")
				require.False(t, w.west.isMountable("a"))
				w.west.requireUsable("b", want)

				printed := w.command().accepting(volume.DamagedDoubt).must(forceWest)
				require.Contains(t, printed, "didn't match the original")
				require.Contains(t, w.west.read("a"), "spoiled")
			})
		})
	}
}

func TestPointFromBeforeARepairIsDoubted(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		h := w.withPoints("5x1s", "a")
		at := h.advance("second")
		h.advance("third")
		w.recordVerification(w.east, volume.Different, time.Now())
		h.settle()
		w.recordVerification(w.east, volume.Equal, time.Now())
		h.await("a", status.Protected)

		_ = w.command().requireDoubt(forceWestAsOf(at), volume.DamagedDoubt, "a")
		require.False(t, w.west.isMountable("a"))
		w.command().accepting(volume.DamagedDoubt).must(forceWestAsOf(at))
		w.west.requireUsable("a", h.data["a"][at.Unix()])
	})
}

func TestGroupWithoutASetIsDoubted(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withGroup("a", "b")
		want := w.withProtected("billing/c").east.read("c")
		w.disaster()
		_ = w.command().everywhere().requireDoubt(forceWest, volume.NoSetDoubt, "a", "b")
		require.False(t, w.west.isMountable("a") || w.west.isMountable("b"))
		w.west.requireUsable("billing/c", want)
		w.command().accepting(volume.NoSetDoubt).must(forceWest)
		w.west.requireInstant(instant{"a": w.east.read("a"), "b": w.east.read("b")}, "the newest copy")
	})
}

func TestPruneDoubtsAPVCThatAPodWaitsFor(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		want := w.withProtected("a", "b").east.read("a")
		w.east.deleteClaim("a")
		w.east.deleteClaim("b")
		w.east.runPod("a")
		_ = w.command().requireDoubt(runPrune, volume.DeletedByMistakeDoubt, "a")
		requireData(t, want, w.east.read("a"), "the original")
		require.False(t, w.east.image("b").Exists())
		w.command().accepting(volume.DeletedByMistakeDoubt).must(runPrune)
		require.False(t, w.east.image("a").Exists())
	})
}

func TestFailbackToAClusterThatNeverHeardOfTheFailoverIsDoubted(t *testing.T) {
	t.Parallel()
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").afterDisaster()
		time.Sleep(time.Minute)
		require.NoError(t, w.link.Cut(t.Context()))
		w.west.isDown.Store(true)
		_ = w.command().requireDoubt(forceEast, volume.OutdatedDoubt, "a")

		w.command().accepting(volume.OutdatedDoubt).must(forceEast)
		w.east.write("a", "after the second disaster")
		w.repair()
		w.west.isDown.Store(false)
		_ = w.command().requireDoubt(discardEast, volume.NewerDataDoubt, "a")
		_ = w.command().requireDoubt(forceWest, volume.OutdatedDoubt, "a")
	})
}

func TestSetIsDoubtedAfterARepairThatNoAgentHasSeen(t *testing.T) {
	t.Parallel()
	withModel(t, func(t *testing.T, w *world) {
		g := w.withGroup("a", "b")
		g.interval("one")
		w.spoil("a")
		require.NoError(t, g.takeSet())
		g.mirrorAll("a", "b")
		g.round()
		time.Sleep(time.Second)
		w.command().must(verifyWith(verify.Options{Repair: true}))
		w.disaster()
		_ = w.command().requireDoubt(forceWest, volume.DamagedDoubt, "a")
	})
}

func TestGroupGetsItsSetInARecreatedNamespace(t *testing.T) {
	t.Parallel()
	withModel(t, func(t *testing.T, w *world) {
		set, _ := w.withGroup("a", "b").interval("one")
		w.disaster()
		w.west.remove(claimNamed("a"), claimNamed("b"), volumeNamed("a"), volumeNamed("b"),
			&corev1.Namespace{Name: "shop"})
		w.west.add(&corev1.Namespace{Name: "shop"})
		w.command().must(forceWest)
		for name, want := range set {
			requireData(t, want, w.west.read(name), name)
		}
	})
}

func TestGroupThatOnlyTheFirstClusterKnowsIsDoubted(t *testing.T) {
	t.Parallel()
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a", "b").startAgents()
		w.east.askForGroup("true")
		_ = w.command().requireDoubt(forceWest, volume.NoSetDoubt, "a", "b")
	})
}

func TestPruneDoubtsAPVCThatWasCreatedAgain(t *testing.T) {
	t.Parallel()
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").east.replaceClaim()
		_ = w.command().requireDoubt(runPrune, volume.DeletedByMistakeDoubt, "a")
		require.True(t, w.east.image("a").Exists())
	})
}
