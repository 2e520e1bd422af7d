package drtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// halfCopy lets a disaster interrupt the second copy of the volume a, as soon as some of its data has arrived.
func halfCopy(w *world) {
	w.t.Helper()
	w.east.write("a", "lost")
	require.NoError(w.t, w.link.Slow(w.t.Context()))
	w.east.snapshot("a")
	w.await("the copy has begun", func() bool { return slices.Contains(w.west.read("a"), "lost") })
	w.disaster()
	require.True(w.t, w.west.image("a").IsHalfCopied(), "the copy was complete before the link was cut")
}

// splitBrain makes the volumes primary in both clusters. West has taken over.
func splitBrain(w *world) {
	w.t.Helper()
	w.command().must(forceWest)
	w.east.write("a", "discarded")
}

func TestEachCommandEndsCorrectlyAfterAnInterruptionAtEachWrite(t *testing.T) {
	// Each returns the data that the volume a must have in the end.
	unprotected := func(w *world) content { return w.withVolumes("a", "b").east.read("a") }
	written := func(w *world) content { return w.withProtected("a", "b").east.write("a", "second") }
	lost := func(change func(*world)) func(*world) content {
		return func(w *world) content {
			want := w.withProtected("a", "b").east.read("a")
			change(w)
			return want
		}
	}
	for name, c := range map[string]struct {
		prepare            func(*world) content
		interrupted, again action
		primary            string
	}{
		"protect":              {unprotected, runProtect, runProtect, "east"},
		"another interval":     {written, protectEvery("1h"), protectEvery("1h"), "east"},
		"failover":             {written, toWest, toWest, "west"},
		"failover, then back":  {written, toWest, toEast, "east"},
		"force":                {lost(halfCopy), forceWest, forceWest, "west"},
		"resync":               {lost(splitBrain), discardEast, discardEast, "west"},
		"resync --permanently": {lost(splitBrain), deleteEast, deleteEast, "west"},
	} {
		t.Run(name, func(t *testing.T) {
			writes := 0
			withModel(t, func(t *testing.T, w *world) {
				c.prepare(w)
				dry := w.command()
				dry.DryRun = true
				require.Contains(t, dry.must(c.interrupted), "would")
				require.Zero(t, dry.writes, "writes of a dry run")
				whole := w.command()
				whole.must(c.interrupted)
				writes = whole.writes
			})
			require.Greater(t, writes, 4)
			for write := 1; write <= writes; write++ {
				withModel(t, func(t *testing.T, w *world) {
					want, killed := c.prepare(w), w.command()
					killed.lastWrite = write
					require.ErrorIs(t, c.interrupted(killed), errKilled)
					about := fmt.Sprintf("after write %d:\n%s%s", write, killed.output(), w.command().must(c.again))
					primary := map[string]*site{"east": w.east, "west": w.west}[c.primary]
					require.True(t, primary.isMountable("a"), about)
					requireData(t, want, primary.read("a"), about)
					if w.east.isDown.Load() {
						return
					}
					time.Sleep(time.Minute)
					for _, s := range w.command().status() {
						require.Equal(t, status.Protected, s.State, "%+v %s", s, about)
						require.Equal(t, []string{c.primary}, s.Primary)
					}
				})
			}
		})
	}
}

func TestKilledPromotionIsNoSuccessUntilForceFinishesIt(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a", "b").command().must(toWest)
		w.model.edit(func() { w.model.west.images[imageOf("a")].Features = []string{"non-primary"} })
		c := w.command()
		require.ErrorContains(t, toWest(c), "a: its promotion in west hasn't finished")
		require.NotContains(t, c.output(), "a: primary in west")
		w.command().must(forceWest)
		require.True(t, w.west.isMountable("a"))
	})
}

// killAfter runs a forced failover until it has printed the text and made that write.
func killAfter(w *world, text string) {
	w.t.Helper()
	c := w.command()
	c.afterWrite = func() {
		if strings.Contains(c.output(), text) {
			c.mu.Lock()
			defer c.mu.Unlock()
			c.lastWrite = 1
		}
	}
	require.ErrorIs(w.t, forceDamaged(c), errKilled)
}

func TestForceNeverWritesOverAnImageThatSomebodyElsePromoted(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		halfCopy(w.withProtected("a"))
		killAfter(w, "save its data")
		require.NoError(t, w.west.RestartMirror(t.Context()))
		w.model.edit(func() {
			i := w.model.west.images[imageOf("a")]
			require.NoError(t, w.model.west.promoteByForce(t.Context(), i, i.NewestNonOrphan()))
		})
		want := w.west.write("a", "pod")
		require.ErrorContains(t, forceWest(w.command()),
			"Image pool/"+savedImageOf("a")+" has the data that was shown")
		requireData(t, want, w.west.read("a"), "the volume")
	})
}

func TestForceDoesNotRevealAnImageWhoseSavedDataIsGone(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		halfCopy(w.withProtected("a"))
		killAfter(w, "promote the image by force")
		w.model.edit(func() { delete(w.model.west.images, savedImageOf("a")) })
		require.ErrorContains(t, forceWest(w.command()), "was removed before its data had been written back")
		require.False(t, w.west.isMountable("a"))
	})
}

func TestEastReturnsAfterAnInterruptedForce(t *testing.T) {
	for name, next := range map[string]action{"force again": forceWest, "planned failover": toWest} {
		for _, last := range []string{"save its data", "keep pods from mounting"} {
			t.Run(name+" after "+last, func(t *testing.T) {
				withModel(t, func(t *testing.T, w *world) {
					halfCopy(w.withProtected("a"))
					killAfter(w, last)
					w.repair()
					time.Sleep(time.Minute)
					require.NotContains(t, encode(w.command().status()), "--force")
					w.command().must(next)
					requireData(t, w.east.read("a"), w.west.read("a"), "the copy that has arrived since")
					require.False(t, w.west.imageNamed(savedImageOf("a")).Exists())
				})
			})
		}
	}
}

func TestResyncAddsTheScheduleThatAnInterruptedForceDidNot(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		killAfter(w.withProtected("a"), "promote the image by force")
		w.command().must(discardEast)
		require.Equal(t, "5m", w.command().status()["a"].Interval)
	})
}

func TestOtherCommandsLeaveAnUnrestoredImageAlone(t *testing.T) {
	for name, next := range map[string]action{"resync": discardEast, "failover": toEast, "protect": runProtect} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				halfCopy(w.withProtected("a"))
				killAfter(w, "promote the image by force")
				w.repair()
				c := w.command()
				require.ErrorContains(t, next(c), "its promotion in west hasn't finished")
				require.Zero(t, c.writes)
				require.Equal(t, status.Problem, w.command().status()["a"].State)
			})
		})
	}
}
