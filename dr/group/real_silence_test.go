//go:build linux

package group_test

import (
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

var hasOutages = flag.Bool("outages", false, "run the tests in which a kernel client or the peer stops answering")

// startWriter returns a kernel client that writes to these volumes. Ceph has its default timeouts.
func startWriter(t *testing.T, interval string, names ...string) drtest.Counter {
	t.Helper()
	if !*hasOutages {
		t.Skip("it takes long: run make e2e-groups")
	}
	t.Parallel()
	drtest.RequireRelease(t, drtest.CloningRelease())
	w, _ := drtest.StartPair(t, plainceph.StartWithDefaults, drtest.CloningRelease())
	return w.WithCounterOn(interval, names...)
}

// runAgent lets east's agent work as it does in its pod.
func runAgent(c drtest.Counter, d time.Duration) {
	var lastRound time.Time
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second) {
		if time.Since(lastRound) >= 30*time.Second {
			lastRound = time.Now()
			c.OfEast.RunRound()
		}
		if err := c.OfEast.TakeSets(c.T.Context(), time.Now()); err != nil {
			c.T.Log(err)
		}
	}
}

// awaitWrite waits until the writer has changed a volume.
func awaitWrite(c drtest.Counter) {
	before := drtest.Encode(c.East.Read("a"))
	c.World.Await("the writer goes on", func() bool {
		require.Empty(c.T, c.InKernel("cat /run/errors"), "a write has failed")
		return drtest.Encode(c.East.Read("a")) != before
	})
}

func TestWriterOfASingleVolumeOutlastsAnOutageOfItsNode(t *testing.T) {
	c := startWriter(t, "1m", "a")
	c.RunPod("a")
	runAgent(c, 20*time.Second)
	awaitWrite(c)
	t.Logf("longest pause before the outage: %s", c.LongestPause())
	c.CutOff()
	runAgent(c, 2*time.Minute)
	last := c.East.Image("a").Newest()
	c.Reconnect()
	c.World.Await("the agent takes snapshots again", func() bool {
		runAgent(c, time.Second)
		return c.East.Image("a").Newest() != last
	})
	awaitWrite(c)
	t.Logf("with the agent, no write has failed, and the longest took %s", c.LongestPause())
	require.NotContains(t, strings.Join(c.Command().Status()["a"].Problems, ""), "blocklisted")

	c.Command().Must(drtest.ProtectEvery("1m"))
	awaitWrite(c)
	c.CutOff()
	time.Sleep(2 * time.Minute)
	c.Reconnect()
	c.World.Await("a write fails with Ceph's schedule", func() bool { return c.InKernel("cat /run/errors") != "" })
	t.Logf("with Ceph's schedule: %s", c.InKernel("cat /run/errors"))
	require.Contains(t, strings.Join(c.Command().Status()["a"].Problems, ""), "blocklisted its mapping for pod app")
}

// requireMgrFollowsLongFallbacks checks the fallback of a group with an interval of a day, and a copy of another one.
func requireMgrFollowsLongFallbacks(c drtest.Counter) {
	ctx, pool := c.T.Context(), c.East.Pool()
	last, _, err := records.LastSets.Get(ctx, c.East.SideOf("a"), drtest.ImageOf("a"))
	require.NoError(c.T, err)
	countDue := func(set time.Time) int {
		due := group.FallbackAfter(last.Interval, set).UTC().Format(time.DateTime)
		return strings.Count(string(c.East.Exec("rbd mirror snapshot schedule status")), due)
	}
	require.Equal(c.T, 2, countDue(last.Set))

	earlier := last.Set.Add(-time.Hour)
	item := group.Fallback(last.Interval, earlier)
	a := rbd.ScheduledImage{Name: drtest.ImageOf("a"), ID: c.East.Image("a").ID}
	b := rbd.ScheduledImage{Name: drtest.ImageOf("b"), ID: c.East.Image("b").ID}
	require.NoError(c.T, pool.SetFallback(ctx, []rbd.ScheduledImage{a}, item, true))
	require.NoError(c.T, pool.CopyFallback(ctx, []rbd.ScheduledImage{b}, item, a))
	c.World.Await("the mgr follows the copy", func() bool {
		time.Sleep(10 * time.Second)
		require.NoError(c.T, pool.SetFallback(ctx, []rbd.ScheduledImage{a}, item, true))
		return countDue(earlier) == 2
	})
}

func TestWriterDoesNotWaitForAPeerThatHasJustGoneSilent(t *testing.T) {
	c := startWriter(t, "1d", "a", "b")
	ctx := t.Context()
	pauseOf := func(what string, isCut bool, take func()) time.Duration {
		c.World.Await("rbd-mirror watches both images", func() bool {
			// Each volume has the writer and rbd-mirror.
			a, errA := c.East.Pool().Clients(ctx, drtest.ImageOf("a"))
			b, errB := c.East.Pool().Clients(ctx, drtest.ImageOf("b"))
			return errA == nil && errB == nil && len(a) == 2 && len(b) == 2
		})
		c.AwaitCopies(c.Names...)
		awaitWrite(c)
		c.LongestPause()
		if isCut {
			require.NoError(t, c.Link.Cut(ctx))
		}
		began := time.Now()
		take()
		took := time.Since(began)
		awaitWrite(c)
		pause := c.LongestPause()
		require.NoError(t, c.Link.Repair(ctx))
		t.Logf("%s: done after %s, longest pause %s", what, took.Round(100*time.Millisecond), pause)
		return pause
	}
	single := func(needsWatchers bool) func() {
		return func() {
			c.World.Await("the snapshot has been taken", func() bool {
				_, err := c.East.Pool().TakeSingle(ctx, drtest.ImageOf("a"), needsWatchers)
				require.True(t, err == nil || rbd.HasNumber(err, rbd.SilentWatcher), err)
				return err == nil
			})
		}
	}
	pauseOf("a set", false, c.MustTakeSet)
	requireMgrFollowsLongFallbacks(c)
	pauseOf("a single snapshot", false, single(true))
	patient := pauseOf("a set after a cut", true, c.MustTakeSet)
	pauseOf("a single snapshot after a cut, without waiting", true, single(false))
	hasty := pauseOf("a set after a cut, without waiting", true, func() {
		_, err := rbd.TakeSet(ctx, c.East.Call, []rbd.SetMember{
			{Pool: plainceph.Pool, Image: drtest.ImageOf("a")}, {Pool: plainceph.Pool, Image: drtest.ImageOf("b")},
		})
		t.Log("its error:", err)
	})
	require.Less(t, patient, 5*time.Second)
	require.Greater(t, hasty, 5*time.Second, "the writer doesn't wait anyway, so the test shows nothing")
}
