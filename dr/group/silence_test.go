package group_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// This file tests what the agent does while a client of a volume doesn't answer.

// withEachKind runs a test in which the pod app has mapped the volume a, which gets the agent's snapshots.
func withEachKind(t *testing.T, test func(*testing.T, *drtest.Group, time.Duration)) {
	t.Helper()
	asGroup := func(w *drtest.World, interval string, names ...string) *drtest.Group {
		g := w.WithGroup(names...)
		w.Command().Must(drtest.ProtectEvery(interval))
		return g
	}
	for name, c := range map[string]struct {
		start    func(*drtest.World, string, ...string) *drtest.Group
		interval string
		others   int
	}{
		"single, 1m": {withSingles, "1m", 0}, "single, 5m": {withSingles, "5m", 0},
		"one of many, 1m": {withSingles, "1m", 20},
		"group, 1m":       {asGroup, "1m", 1}, "group, 5m": {asGroup, "5m", 1},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				g := c.start(w, c.interval, append(numberedNames(c.others), "a")...)
				w.RunPod("a")
				mapVolume(w, "192.0.2.66:0/1")
				interval, err := time.ParseDuration(c.interval)
				require.NoError(t, err)
				g.Pass(2*interval+time.Minute, nil)
				test(t, g, interval)
			})
		})
	}
}

func mapVolume(w *drtest.World, address string) {
	w.Model.Edit(func() {
		i := w.Model.East.Images[drtest.ImageOf("a")]
		i.Mapping, i.HasClient = address, true
	})
}

func blocklistOf(g *drtest.Group) (found []string) {
	g.Model.Edit(func() { found = g.Model.East.Blocklist })
	return found
}

func TestNodeThatIsAwayForLessThan15MinutesIsNotBlocklisted(t *testing.T) {
	withEachKind(t, func(t *testing.T, g *drtest.Group, interval time.Duration) {
		for range 2 {
			g.SetNodeAway(true)
			g.Pass(14*time.Minute, nil)
			if interval == time.Minute {
				require.Contains(t, strings.Join(g.Command().Status()["a"].Problems, ""), "hasn't answered since")
			}
			g.SetNodeAway(false)
			written := g.East.Write("a", time.Now().Format(time.TimeOnly))
			g.Pass(interval+time.Minute, nil)
			require.Empty(t, blocklistOf(g))
			drtest.RequireData(t, written, g.West.Read("a"), "the copy")
			require.Empty(t, g.Command().Status()["a"].Problems)
		}
	})
}

func TestNodeThatStaysAwayIsBlocklistedAndTheStatusNamesItsPod(t *testing.T) {
	withEachKind(t, func(t *testing.T, g *drtest.Group, interval time.Duration) {
		g.SetNodeAway(true)
		g.Pass(10*time.Minute, nil)
		// A restart of the agent doesn't begin the wait anew.
		g.OfEast = g.NewAgent(g.East, g.West)
		g.Primary = g.OfEast
		g.Pass(4*time.Minute, nil)
		require.Empty(t, blocklistOf(g))
		g.Pass(interval+90*time.Second, nil)
		require.Len(t, blocklistOf(g), 1)

		g.Pass(2*time.Minute, nil)
		require.Less(t, ageOfSnapshot(g.World, "a"), interval+30*time.Second, "the agent has taken over again")
		// The entry expires, but the mapping stays broken.
		g.Model.Edit(func() { g.Model.East.Blocklist = nil })
		g.Pass(time.Minute, nil)
		for who, s := range g.Statuses("a") {
			require.Equal(t, status.Problem, s.State, who)
			require.Contains(t, strings.Join(s.Problems, ""), "blocklisted its mapping for pod app", who)
		}
		mapVolume(g.World, "192.0.2.66:0/2")
		require.NotContains(t, strings.Join(g.Command().Status()["a"].Problems, ""), "blocklisted")
	})
}

func TestNoLockIsTakenUntilCephHasForgottenTheSilentPeer(t *testing.T) {
	withEachKind(t, func(t *testing.T, g *drtest.Group, interval time.Duration) {
		last := g.East.Image("a").Newest()
		for g.East.Image("a").Newest() == last {
			g.Pass(10*time.Second, nil)
		}
		last = g.East.Image("a").Newest()
		g.Pass(interval-20*time.Second, nil)
		require.NoError(t, g.Link.Cut(t.Context()))
		g.Pass(drtest.WatchTimeout, func() { require.Equal(t, last, g.East.Image("a").Newest()) })
		g.Pass(20*time.Second, nil)
		require.NotEqual(t, last, g.East.Image("a").Newest())
	})
}

func TestSlowPeerOnlyDelaysTheSnapshots(t *testing.T) {
	withEachKind(t, func(t *testing.T, g *drtest.Group, interval time.Duration) {
		g.Model.Edit(func() { g.Model.East.IsPeerSlow = true })
		before := len(g.East.Image("a").Snapshots)
		taken, call := 0, g.OfEast.Local
		g.OfEast.Local = func(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
			answer, err := call(ctx, request)
			isSingle := request.Operation == "take_single" && request.Args[0] == drtest.ImageOf("a")
			if err == nil && (isSingle || request.Operation == "take_set") {
				taken++
			}
			return answer, err
		}
		g.Pass(6*interval, func() {
			require.Less(t, ageOfSnapshot(g.World, "a"), interval+group.WatcherPatience+40*time.Second)
		})
		require.Len(t, g.East.Image("a").Snapshots, before+taken, "Ceph's schedule has stayed silent")
	})
}

func TestOtherWritesWaitForANodeThatKubernetesStillCallsReady(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").RunPod("a")
		s := w.East.SideOf("a")
		s.Claim = drtest.Get(w.East, &corev1.PersistentVolumeClaim{Namespace: "shop", Name: "a"})
		_, err := observe.CheckNodesReady(t.Context(), s)
		require.NoError(t, err)
		w.SetNodeAway(true)
		_, err = observe.CheckNodesReady(t.Context(), s)
		require.True(t, obstacle.IsPending(err))
		require.ErrorContains(t, err, "node n1 in east uses it and isn't answering")
	})
}
