package failover_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/verify"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func withoutFailoverRecord(pv *corev1.PersistentVolume) {
	delete(pv.Annotations, v1alpha1.ForcedFailoverAnnotation)
}

// afterDisaster lets west take the volumes a and b over, and write to a. East is back, and hasn't been resynced.
func afterDisaster(w *drtest.World) (old, newer drtest.Content) {
	w.T.Helper()
	old = w.East.Read("a")
	w.Disaster()
	w.Command().Must(drtest.ForceWest)
	newer = w.West.Write("a", "newer")
	w.Repair()
	return old, newer
}

func TestForcedFailbackAndResyncKeepTheNewerData(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		_, newer := afterDisaster(w.WithProtected("a", "b"))

		c := w.Command().Everywhere()
		err := c.RequireDoubt(drtest.ForceEast, volume.OutdatedDoubt, "a", "b")
		require.ErrorContains(t, err, "west has the newer data")
		require.Contains(t, advice.CommandsOf(err), advice.Volume("resync", "east", "west", "--discard", "east", "-A"))
		require.NotContains(t, c.Output(), "is ready")
		require.NotContains(t, c.Output(), ": primary in east")
		require.Empty(t, c.Written)

		for _, discard := range []drtest.Action{drtest.DiscardWest, drtest.DeleteWest} {
			c = w.Command().Everywhere()
			_ = c.RequireDoubt(discard, volume.NewerDataDoubt, "a", "b")
			require.Empty(t, c.Written)
		}

		if w.Model == nil {
			// Only the report of west's rbd-mirror is left to show it.
			w.Await("east has heard that west is primary", func() bool {
				report, err := w.East.Pool().Report(t.Context(), drtest.ImageOf("a"))
				return err == nil && len(report.Peers) > 0 && report.Peers[0].IsOfPrimary()
			})
			w.West.IsDown.Store(true)
			_ = w.Command("a").RequireDoubt(drtest.ForceEast, volume.OutdatedDoubt, "a")
			w.West.IsDown.Store(false)
		}

		// That is the command which it has printed.
		w.Command().Everywhere().Must(drtest.DiscardEast)
		w.Command().Must(drtest.ForceEast)
		w.East.RequireUsable("a", newer)
		w.Command().Must(drtest.DiscardWest)
	})
}

func TestOutdatedClusterIsRecognized(t *testing.T) {
	for name, change := range map[string]func(*drtest.World){
		"west is lost too, but the agent has seen its record": func(w *drtest.World) {
			w.StartAgents().Settle()
			w.West.IsDown.Store(true)
		},
		"only west's API server answers": func(*drtest.World) {},
		"west's record is gone":          func(w *drtest.World) { w.West.EditVolume("a", withoutFailoverRecord) },
		"somebody has demoted east": func(w *drtest.World) {
			w.East.RBD("mirror image demote pool/%s", drtest.ImageOf("a"))
		},
		"somebody has demoted west": func(w *drtest.World) {
			w.West.RBD("mirror image demote pool/%s", drtest.ImageOf("a"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				old, _ := afterDisaster(w.WithProtected("a"))
				change(w)
				c := w.Command()
				c.Before = func(s *drtest.Site, _ string) error {
					if s == w.West && name == "only west's API server answers" {
						return drtest.ErrDown
					}
					return nil
				}
				_ = c.RequireDoubt(drtest.ForceEast, volume.OutdatedDoubt, "a")
				require.Error(t, drtest.ToEast(w.Command().Impatient()))

				require.Contains(t, w.Command().Accepting(volume.OutdatedDoubt).Must(drtest.ForceEast),
					"the newer data")
				w.East.RequireUsable("a", old)
			})
		})
	}
}

func TestEitherResyncIsDoubtedAfterAnOutdatedClusterWasUsed(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		afterDisaster(w.WithProtected("a"))
		time.Sleep(time.Minute)
		w.Command().Accepting(volume.OutdatedDoubt).Must(drtest.ForceEast)
		want := w.East.Write("a", "on the outdated data")
		// The user has decided about this failover.
		w.Command().Must(drtest.ForceEast)

		_ = w.Command().RequireDoubt(drtest.DiscardEast, volume.NewerDataDoubt, "a")
		_ = w.Command().RequireDoubt(drtest.DiscardWest, volume.NewerDataDoubt, "a")
		w.Command().Accepting(volume.NewerDataDoubt).Must(drtest.DiscardWest)
		drtest.RequireData(t, want, w.West.Read("a"), "the new copy")
	})
}

func TestResyncIsDoubtedIfNothingShowsWhoTookOver(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		afterDisaster(w.WithProtected("a", "b"))
		w.West.EditVolume("a", withoutFailoverRecord)
		newer := w.West.Write("b", "newer")
		_ = w.Command().RequireDoubt(drtest.DiscardEast, volume.NewerDataDoubt, "a")
		require.True(t, w.East.Image("a").IsPrimary())
		drtest.RequireData(t, newer, w.East.Read("b"), "the volume without a doubt")
	})
}

func TestDoubtHasAQuestionOfItsOwn(t *testing.T) {
	for name, isYes := range map[string]bool{"yes": true, "no": false} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				want := w.WithProtected("a", "b").East.Read("b")
				w.East.RunPod("a")
				c, asked := w.Command(), 0
				c.Ask = func(question string) (bool, error) {
					asked++
					require.Contains(t, question, "in-use")
					require.Contains(t, c.Output(), "pod of-a uses the volume there")
					require.Empty(t, c.Questions)
					return isYes, nil
				}
				require.Equal(t, isYes, drtest.ForceWest(c) == nil)
				require.Equal(t, 1, asked)
				require.Len(t, c.Questions, 1)
				require.Equal(t, isYes, w.West.IsMountable("a"))
				require.Equal(t, isYes, strings.Contains(c.Output(), "Namespace shop is ready"))
				w.West.RequireUsable("b", want)
			})
		})
	}
}

func TestForceDoubtsAVolumeThatMayBeInUse(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").East.RunPod("a")
		// Another kind doesn't accept it.
		_ = w.Command().Accepting(volume.DamagedDoubt).RequireDoubt(drtest.ForceWest, volume.InUseDoubt, "a")
		dry := w.Command()
		dry.DryRun = true
		_ = dry.RequireDoubt(drtest.ForceWest, volume.InUseDoubt, "a")

		denied := func(c *drtest.Command) error {
			east := volume.Cluster{Name: "east", Err: apierrors.NewUnauthorized("the token has expired")}
			return c.Keep(failover.Forced(t.Context(), c.Options, east, w.West.Cluster(c), c.Choices))
		}
		_ = w.Command().RequireDoubt(denied, volume.InUseDoubt, "a")
		require.False(t, w.West.IsMountable("a"))

		w.Disaster()
		w.Command().Must(drtest.ForceWest)
		require.True(t, w.West.IsMountable("a"))
	})
}

func TestNoCommandSucceedsOverADamagedCopy(t *testing.T) {
	for name, isLost := range map[string]bool{"only east has the result": false, "east is lost": true} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				want := w.WithProtected("a", "b").East.Read("b")
				w.Spoil("a")
				w.RecordVerification(w.East, volume.Different, time.Now())
				for _, do := range []drtest.Action{drtest.RunProtect, drtest.DiscardWest} {
					require.ErrorContains(t, do(w.Command("a")), "run volume verify with --repair")
				}
				if isLost {
					w.RecordVerification(w.West, volume.Different, time.Now())
					w.Disaster()
				}
				_ = w.Command().RequireDoubt(drtest.ForceWest, volume.DamagedDoubt, "a")
				require.False(t, w.West.IsMountable("a"))
				w.West.RequireUsable("b", want)

				printed := w.Command().Accepting(volume.DamagedDoubt).Must(drtest.ForceWest)
				require.Contains(t, printed, "didn't match the original")
				require.Contains(t, w.West.Read("a"), "spoiled")
			})
		})
	}
}

func TestPointFromBeforeARepairIsDoubted(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := w.WithPoints("5x1s", "a")
		at := h.Advance("second")
		h.Advance("third")
		w.RecordVerification(w.East, volume.Different, time.Now())
		h.Settle()
		w.RecordVerification(w.East, volume.Equal, time.Now())
		h.Await("a", status.Protected)

		_ = w.Command().RequireDoubt(drtest.ForceWestAsOf(at), volume.DamagedDoubt, "a")
		require.False(t, w.West.IsMountable("a"))
		w.Command().Accepting(volume.DamagedDoubt).Must(drtest.ForceWestAsOf(at))
		w.West.RequireUsable("a", h.Data["a"][at.Unix()])
	})
}

func TestGroupWithoutASetIsDoubted(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithGroup("a", "b")
		want := w.WithProtected("billing/c").East.Read("c")
		w.Disaster()
		_ = w.Command().Everywhere().RequireDoubt(drtest.ForceWest, volume.NoSetDoubt, "a", "b")
		require.False(t, w.West.IsMountable("a") || w.West.IsMountable("b"))
		w.West.RequireUsable("billing/c", want)
		w.Command().Accepting(volume.NoSetDoubt).Must(drtest.ForceWest)
		w.West.RequireInstant(drtest.Instant{"a": w.East.Read("a"), "b": w.East.Read("b")}, "the newest copy")
	})
}

func TestFailbackToAClusterThatNeverHeardOfTheFailoverIsDoubted(t *testing.T) {
	t.Parallel()
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		afterDisaster(w.WithProtected("a"))
		time.Sleep(time.Minute)
		require.NoError(t, w.Link.Cut(t.Context()))
		w.West.IsDown.Store(true)
		_ = w.Command().RequireDoubt(drtest.ForceEast, volume.OutdatedDoubt, "a")

		w.Command().Accepting(volume.OutdatedDoubt).Must(drtest.ForceEast)
		w.East.Write("a", "after the second disaster")
		w.Repair()
		w.West.IsDown.Store(false)
		_ = w.Command().RequireDoubt(drtest.DiscardEast, volume.NewerDataDoubt, "a")
		_ = w.Command().RequireDoubt(drtest.ForceWest, volume.OutdatedDoubt, "a")
	})
}

func TestSetIsDoubtedAfterARepairThatNoAgentHasSeen(t *testing.T) {
	t.Parallel()
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		g.NextSet("one")
		w.Spoil("a")
		g.MustTakeSet()
		g.AwaitCopies("a", "b")
		w.Command().Must(drtest.VerifyWith(verify.Options{Repair: true}))
		w.Disaster()
		_ = w.Command().RequireDoubt(drtest.ForceWest, volume.NoSetDoubt, "a", "b")
	})
}

func TestGroupGetsItsSetInARecreatedNamespace(t *testing.T) {
	t.Parallel()
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		set := g.NextSet("one")
		g.StallSet("two")
		w.Disaster()
		w.West.Remove(drtest.ClaimNamed("a"), drtest.ClaimNamed("b"), drtest.VolumeNamed("a"), drtest.VolumeNamed("b"),
			&corev1.Namespace{Name: "shop"})
		w.West.Add(&corev1.Namespace{Name: "shop"})
		w.Command().Must(drtest.ForceWest)
		for name, want := range set {
			drtest.RequireData(t, want, w.West.Read(name), name)
		}
	})
}

func TestGroupIsDoubtedWithoutAnyAgent(t *testing.T) {
	t.Parallel()
	drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
		w.WithDefaults().WithProtected("a", "b").Disaster()
		_ = w.Command().RequireDoubt(drtest.ForceWest, volume.NoSetDoubt, "a", "b")
	})
}
