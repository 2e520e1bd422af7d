package status_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func TestNamedIntervalTakesEffectAndSurvivesAFailover(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		for _, s := range []*drtest.Site{w.East, w.West} {
			s.RBD("mirror snapshot schedule add --pool=pool 24h")
		}
		require.Contains(t, w.WithVolumes("a").Command().Must(drtest.RunProtect), "a new one every 1d")
		require.Equal(t, "1d", w.AwaitProtected("a").Interval)
		// The longer interval has to replace the shorter one.
		for _, interval := range []string{"2m", "3h", "1m"} {
			require.Contains(t, w.Command().Must(drtest.ProtectEvery(interval)), "a new one every "+interval)
			require.Equal(t, interval, w.AwaitProtected("a").Interval)
		}
		w.Command().Must(drtest.RunProtect)
		w.Command().Must(drtest.ToWest)
		require.Equal(t, "1m", w.AwaitProtected("a").Interval)
		if w.Model == nil {
			began, want := time.Now(), w.West.Write("a", "later")
			w.Await("the schedule has copied it",
				func() bool { return drtest.Encode(w.East.Read("a")) == drtest.Encode(want) })
			t.Logf("a write arrived after %s", time.Since(began))
		}
	})
}

func TestFailoverKeepsTheIntervalOfThePool(t *testing.T) {
	for kind, do := range map[string]drtest.Action{"planned": drtest.ToWest, "forced": drtest.ForceWest} {
		t.Run(kind, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.East.RBD("mirror snapshot schedule add --pool=pool 2m")
				w.West.RBD("mirror snapshot schedule add --pool=pool 24h")
				w.WithProtected("a").Command().Must(do)
				w.East.IsDown.Store(true)
				require.Equal(t, "2m", w.Command().Status()["a"].Interval)
			})
		})
	}
}

func TestNothingIsProtectedAfterTheLinkIsCut(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("a").Command().Must(drtest.ProtectEvery("1d"))
		w.AwaitProtected("a")
		require.NoError(t, w.Link.Cut(t.Context()))
		w.Await("status has noticed it", func() bool {
			return strings.Contains(drtest.Encode(w.Command().Status()["a"].Problems), "lost its connection to east")
		})
		c := w.Command()
		c.Timeout = 5 * time.Second
		require.ErrorContains(t, drtest.RunProtect(c), "rbd-mirror in west has lost its connection to east")
		require.NotContains(t, c.Output(), "protected")
	})
}

func TestStatus(t *testing.T) {
	reporting := func(report rbd.Report) func(*drtest.World) {
		return func(w *drtest.World) {
			w.Model.Edit(func() { w.Model.West.Images[drtest.ImageOf("a")].Report = report })
		}
	}
	for name, c := range map[string]struct {
		change func(*drtest.World)
		state  status.State
		want   string
	}{
		"two intervals old": {func(*drtest.World) { time.Sleep(10 * time.Minute) }, status.Protected, ""},
		"four intervals old": {
			func(*drtest.World) { time.Sleep(20 * time.Minute) }, status.Problem, "should arrive every 5m",
		},
		"no schedule": {
			func(w *drtest.World) {
				w.East.RBD("mirror snapshot schedule remove --pool=pool --image=%s", drtest.ImageOf("a"))
			},
			status.Problem, "no schedule",
		},
		"only the schedule of the pool is left": {func(w *drtest.World) {
			w.East.RBD("mirror snapshot schedule remove --pool=pool --image=%s", drtest.ImageOf("a"))
			w.East.RBD("mirror snapshot schedule add --pool=pool 24h")
		}, status.Problem, "every 1d, but it was protected with an interval of 5m"},
		"a shorter schedule that west doesn't know": {
			func(w *drtest.World) {
				w.East.RBD("mirror snapshot schedule add --pool=pool --image=%s 1m", drtest.ImageOf("a"))
			},
			status.Protected, "west would only take a snapshot every 5m",
		},
		"no delete delay": {
			func(w *drtest.World) { w.West.RBD("config pool remove pool rbd_mirroring_delete_delay") }, status.Problem,
			"run connect",
		},
		"the admin wants no delete delay": {
			func(w *drtest.World) { w.West.RBD("config pool set pool rbd_mirroring_delete_delay 0") },
			status.Protected, "is 0 for pool",
		},
		"no PVC in west": {
			func(w *drtest.World) { w.West.DeleteClaim("a") }, status.Protected,
			"a failover to west creates one",
		},
		"no objects in west": {
			func(w *drtest.World) { w.West.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a")) }, status.Problem,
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
		"east is down": {func(w *drtest.World) { w.Disaster() }, status.Unknown, "no route to host"},
		"east has long been down": {
			func(w *drtest.World) { w.Disaster(); time.Sleep(time.Hour) }, status.Problem, "should arrive every 5m",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.change(w.WithProtected("a"))
				s := w.Command().Status()["a"]
				require.Equal(t, c.state, s.State, "%+v", s)
				require.Contains(t, drtest.Encode(s), c.want)
				require.Equal(t, "west", s.CopyIn)
			})
		})
	}
}

func TestOneSlowReadOnlyLeavesItsOwnVolumeUnknown(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a", "b").Command()
		c.Before = func(s *drtest.Site, text string) error {
			// Virtual time stands still while a volume waits for a read that all of them share.
			if strings.HasPrefix(text, "describe") {
				time.Sleep(15 * time.Second)
			}
			if s == w.West && strings.Contains(text, "describe pool "+drtest.ImageOf("a")) {
				return drtest.ErrDown
			}
			return nil
		}
		states := c.Status()
		require.Equal(t, status.Unknown, states["a"].State)
		require.Empty(t, states["a"].Problems)
		require.Equal(t, status.Protected, states["b"].State)
	})
}

func TestFullPoolOfACopyIsAProblemBeforeTheCopyIsOld(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithProtected("a").StartAgents()
		w.Model.Edit(func() { w.Model.West.Available = 0 })
		a.Await("a", status.Problem)
		require.Contains(t, drtest.Encode(a.OfEast.Status("a").Problems), "is full, so rbd-mirror can't go on")
		require.Contains(t, drtest.Encode(w.Command().Status()["a"].Problems), "pool in west is full")
	})
}
