package failover_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func TestEachCommandEndsCorrectlyAfterAnInterruptionAtEachWrite(t *testing.T) {
	// Each returns the data that the volume a must have in the end.
	unprotected := func(w *drtest.World) drtest.Content { return w.WithVolumes("a", "b").East.Read("a") }
	written := func(w *drtest.World) drtest.Content { return w.WithProtected("a", "b").East.Write("a", "second") }
	lost := func(change func(*drtest.World)) func(*drtest.World) drtest.Content {
		return func(w *drtest.World) drtest.Content {
			want := w.WithProtected("a", "b").East.Read("a")
			change(w)
			return want
		}
	}
	for name, c := range map[string]struct {
		prepare            func(*drtest.World) drtest.Content
		interrupted, again drtest.Action
		primary            string
	}{
		"protect":              {unprotected, drtest.RunProtect, drtest.RunProtect, "east"},
		"another interval":     {written, drtest.ProtectEvery("1h"), drtest.ProtectEvery("1h"), "east"},
		"failover":             {written, drtest.ToWest, drtest.ToWest, "west"},
		"failover, then back":  {written, drtest.ToWest, drtest.ToEast, "east"},
		"force":                {lost(drtest.HalfCopy), drtest.ForceWest, drtest.ForceWest, "west"},
		"resync":               {lost(drtest.SplitBrain), drtest.DiscardEast, drtest.DiscardEast, "west"},
		"resync --permanently": {lost(drtest.SplitBrain), drtest.DeleteEast, drtest.DeleteEast, "west"},
	} {
		t.Run(name, func(t *testing.T) {
			writes := 0
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.prepare(w)
				dry := w.Command()
				dry.DryRun = true
				require.Contains(t, dry.Must(c.interrupted), "would")
				require.Zero(t, dry.Writes, "writes of a dry run")
				whole := w.Command()
				whole.Must(c.interrupted)
				writes = whole.Writes
			})
			require.Greater(t, writes, 4)
			for write := 1; write <= writes; write++ {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					want, killed := c.prepare(w), w.Command()
					killed.LastWrite = write
					require.ErrorIs(t, c.interrupted(killed), drtest.ErrKilled)
					about := fmt.Sprintf("after write %d:\n%s%s", write, killed.Output(), w.Command().Must(c.again))
					primary := map[string]*drtest.Site{"east": w.East, "west": w.West}[c.primary]
					require.True(t, primary.IsMountable("a"), about)
					drtest.RequireData(t, want, primary.Read("a"), about)
					if w.East.IsDown.Load() {
						return
					}
					time.Sleep(time.Minute)
					for _, s := range w.Command().Status() {
						require.Equal(t, status.Protected, s.State, "%+v %s", s, about)
						require.Equal(t, []string{c.primary}, s.Primary)
					}
				})
			}
		})
	}
}

func TestKilledPromotionIsNoSuccessUntilForceFinishesIt(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b").Command().Must(drtest.ToWest)
		w.Model.Edit(func() { w.Model.West.Images[drtest.ImageOf("a")].Features = []string{"non-primary"} })
		c := w.Command()
		require.ErrorContains(t, drtest.ToWest(c), "a: its promotion in west hasn't finished")
		require.NotContains(t, c.Output(), "a: primary in west")
		w.Command().Must(drtest.ForceWest)
		require.True(t, w.West.IsMountable("a"))
	})
}

func TestForceNeverWritesOverAnImageThatSomebodyElsePromoted(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		drtest.HalfCopy(w.WithProtected("a"))
		drtest.KillAfter(w, "save its data")
		require.NoError(t, w.West.RestartMirror(t.Context()))
		w.Model.Edit(func() {
			i := w.Model.West.Images[drtest.ImageOf("a")]
			require.NoError(t, w.Model.West.PromoteByForce(t.Context(), i, i.NewestNonOrphan()))
		})
		want := w.West.Write("a", "pod")
		require.ErrorContains(t, drtest.ForceWest(w.Command()),
			"Image pool/"+savedImageOf("a")+" has the data that was shown")
		drtest.RequireData(t, want, w.West.Read("a"), "the volume")
	})
}

func TestForceDoesNotRevealAnImageWhoseSavedDataIsGone(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		drtest.HalfCopy(w.WithProtected("a"))
		drtest.KillAfter(w, "promote the image by force")
		w.Model.Edit(func() { delete(w.Model.West.Images, savedImageOf("a")) })
		require.ErrorContains(t, drtest.ForceWest(w.Command()), "was removed before its data had been written back")
		require.False(t, w.West.IsMountable("a"))
	})
}

func TestEastReturnsAfterAnInterruptedForce(t *testing.T) {
	for name, next := range map[string]drtest.Action{
		"force again": drtest.ForceWest, "planned failover": drtest.ToWest,
	} {
		for _, last := range []string{"save its data", "keep pods from mounting"} {
			t.Run(name+" after "+last, func(t *testing.T) {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					drtest.HalfCopy(w.WithProtected("a"))
					drtest.KillAfter(w, last)
					w.Repair()
					time.Sleep(time.Minute)
					require.NotContains(t, drtest.Encode(w.Command().Status()), "--force")
					w.Command().Must(next)
					drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the copy that has arrived since")
					require.False(t, w.West.ImageNamed(savedImageOf("a")).Exists())
				})
			})
		}
	}
}

func TestResyncAddsTheScheduleThatAnInterruptedForceDidNot(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		drtest.KillAfter(w.WithProtected("a"), "promote the image by force")
		w.Command().Must(drtest.DiscardEast)
		require.Equal(t, "5m", w.Command().Status()["a"].Interval)
	})
}

func TestOtherCommandsLeaveAnUnrestoredImageAlone(t *testing.T) {
	for name, next := range map[string]drtest.Action{
		"resync": drtest.DiscardEast, "failover": drtest.ToEast, "protect": drtest.RunProtect,
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				drtest.HalfCopy(w.WithProtected("a"))
				drtest.KillAfter(w, "promote the image by force")
				w.Repair()
				c := w.Command()
				require.ErrorContains(t, next(c), "its promotion in west hasn't finished")
				require.Zero(t, c.Writes)
				require.Equal(t, status.Problem, w.Command().Status()["a"].State)
			})
		})
	}
}
