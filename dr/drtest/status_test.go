package drtest

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func (w *world) awaitProtected(name string) status.Status {
	w.t.Helper()
	var s status.Status
	w.await(name+" is protected", func() bool {
		s = w.command().status()[name]
		return s.State == status.Protected
	})
	return s
}

func TestNamedIntervalTakesEffectAndSurvivesAFailover(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		for _, s := range []*site{w.east, w.west} {
			s.rbd("mirror snapshot schedule add --pool=pool 24h")
		}
		require.Contains(t, w.withVolumes("a").command().must(runProtect), "a new one every 1d")
		require.Equal(t, "1d", w.awaitProtected("a").Interval)
		// The longer interval has to replace the shorter one.
		for _, interval := range []string{"2m", "3h", "1m"} {
			require.Contains(t, w.command().must(protectEvery(interval)), "a new one every "+interval)
			require.Equal(t, interval, w.awaitProtected("a").Interval)
		}
		w.command().must(runProtect)
		w.command().must(toWest)
		require.Equal(t, "1m", w.awaitProtected("a").Interval)
		if w.model == nil {
			began, want := time.Now(), w.west.write("a", "later")
			w.await("the schedule has copied it",
				func() bool { return encode(w.east.read("a")) == encode(want) })
			t.Logf("a write arrived after %s", time.Since(began))
		}
	})
}

func TestFailoverKeepsTheIntervalOfThePool(t *testing.T) {
	for kind, do := range map[string]action{"planned": toWest, "forced": forceWest} {
		t.Run(kind, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.east.rbd("mirror snapshot schedule add --pool=pool 2m")
				w.west.rbd("mirror snapshot schedule add --pool=pool 24h")
				w.withProtected("a").command().must(do)
				w.east.isDown.Store(true)
				require.Equal(t, "2m", w.command().status()["a"].Interval)
			})
		})
	}
}

func TestNothingIsProtectedAfterTheLinkIsCut(t *testing.T) {
	t.Parallel()
	withEachCeph(t, func(t *testing.T, w *world) {
		w.withVolumes("a").command().must(protectEvery("1d"))
		w.awaitProtected("a")
		require.NoError(t, w.link.Cut(t.Context()))
		w.await("status has noticed it", func() bool {
			return strings.Contains(encode(w.command().status()["a"].Problems), "lost its connection to east")
		})
		c := w.command()
		c.Timeout = 5 * time.Second
		require.ErrorContains(t, runProtect(c), "rbd-mirror in west has lost its connection to east")
		require.NotContains(t, c.output(), "protected")
	})
}

func TestStatus(t *testing.T) {
	reporting := func(report rbd.Report) func(*world) {
		return func(w *world) {
			w.model.edit(func() { w.model.west.images[imageOf("a")].Report = report })
		}
	}
	for name, c := range map[string]struct {
		change func(*world)
		state  status.State
		want   string
	}{
		"two intervals old":  {func(*world) { time.Sleep(10 * time.Minute) }, status.Protected, ""},
		"four intervals old": {func(*world) { time.Sleep(20 * time.Minute) }, status.Problem, "should arrive every 5m"},
		"no schedule": {
			func(w *world) { w.east.rbd("mirror snapshot schedule remove --pool=pool --image=%s", imageOf("a")) },
			status.Problem, "no schedule",
		},
		"only the schedule of the pool is left": {func(w *world) {
			w.east.rbd("mirror snapshot schedule remove --pool=pool --image=%s", imageOf("a"))
			w.east.rbd("mirror snapshot schedule add --pool=pool 24h")
		}, status.Problem, "every 1d, but it was protected with an interval of 5m"},
		"a shorter schedule that west doesn't know": {
			func(w *world) { w.east.rbd("mirror snapshot schedule add --pool=pool --image=%s 1m", imageOf("a")) },
			status.Protected, "west would only take a snapshot every 5m",
		},
		"no delete delay": {
			func(w *world) { w.west.rbd("config pool remove pool rbd_mirroring_delete_delay") }, status.Problem,
			"run connect",
		},
		"the admin wants no delete delay": {
			func(w *world) { w.west.rbd("config pool set pool rbd_mirroring_delete_delay 0") },
			status.Protected, "is 0 for pool",
		},
		"no PVC in west": {
			func(w *world) { w.west.deleteClaim("a") }, status.Protected,
			"a failover to west creates one",
		},
		"no objects in west": {
			func(w *world) { w.west.remove(claimNamed("a"), volumeNamed("a")) }, status.Problem,
			"has no PersistentVolume",
		},
		"a new copy has a report without a state": {reporting(rbd.Report{}), status.Problem, "takes about 30 seconds"},
		"a new copy only has a placeholder": {
			reporting(rbd.Report{State: "down+unknown", Description: "status not found"}),
			status.Problem, "takes about 30 seconds",
		},
		"rbd-mirror has stopped": {
			reporting(rbd.Report{State: "down+stopped"}), status.Problem,
			"west reports down+stopped",
		},
		"east is down": {func(w *world) { w.disaster() }, status.Unknown, "no route to host"},
		"east has long been down": {
			func(w *world) { w.disaster(); time.Sleep(time.Hour) }, status.Problem, "should arrive every 5m",
		},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c.change(w.withProtected("a"))
				s := w.command().status()["a"]
				require.Equal(t, c.state, s.State, "%+v", s)
				require.Contains(t, encode(s), c.want)
				require.Equal(t, "west", s.CopyIn)
			})
		})
	}
}

func TestOneSlowReadOnlyLeavesItsOwnVolumeUnknown(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withProtected("a", "b").command()
		c.before = func(s *site, text string) error {
			// Virtual time stands still while a volume waits for a read that all of them share.
			if strings.HasPrefix(text, "describe") {
				time.Sleep(15 * time.Second)
			}
			if s == w.west && strings.Contains(text, "describe pool "+imageOf("a")) {
				return errDown
			}
			return nil
		}
		states := c.status()
		require.Equal(t, status.Unknown, states["a"].State)
		require.Empty(t, states["a"].Problems)
		require.Equal(t, status.Protected, states["b"].State)
	})
}

func TestFullPoolOfACopyIsAProblemBeforeTheCopyIsOld(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		a := w.withProtected("a").startAgents()
		w.model.edit(func() { w.model.west.available = 0 })
		a.await("a", status.Problem)
		require.Contains(t, encode(a.ofEast.status("a").Problems), "is full, so rbd-mirror can't go on")
		require.Contains(t, encode(w.command().status()["a"].Problems), "pool in west is full")
	})
}
