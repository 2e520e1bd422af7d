//go:build linux

package group_test

import (
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

var cuts = flag.Int("cuts", 0, "how often the test of a consistency group with a kernel client cuts the link")

// snapshotLikeTheMgr takes an ordinary snapshot of each volume, ten at a time.
func snapshotLikeTheMgr(c drtest.Counter) {
	slots := make(chan struct{}, 10)
	drtest.Together(c.T, c.Names, func(name string) {
		slots <- struct{}{}
		defer func() { <-slots }()
		require.NoError(c.T, c.East.Pool().Mirror(c.T.Context(), "snapshot", drtest.ImageOf(name)))
	})
}

// cutAtRandom lets east take sets, and cuts the link at a random moment after west has received two. disturb can be
// nil, and otherwise runs during a transfer before the cut. It returns a description of that moment.
func cutAtRandom(c drtest.Counter, attempt int, disturb func()) string {
	c.T.Helper()
	c.Round()
	c.MustTakeSet()
	c.MustTakeSet()
	c.AwaitCopies(c.Names...)

	moment, longest := "at any moment", 8*time.Second
	switch {
	case disturb != nil || attempt%3 == 1:
		moment, longest = "on a slow link", 10*time.Second
		require.NoError(c.T, c.Link.Slow(c.T.Context()))
	case attempt%3 == 2:
		moment, longest = "during a set", 2*time.Second
	}
	stopSets := drtest.KeepRunning(func() {
		if err := c.TakeSet(); err != nil {
			c.T.Log(err)
		}
		time.Sleep(3 * time.Second)
	})
	defer stopSets()
	if disturb != nil {
		disturb()
	}
	time.Sleep(rand.N(longest))
	require.NoError(c.T, c.Link.Cut(c.T.Context()))
	stopSets()
	c.East.IsDown.Store(true)
	halfCopied := volume.Filter(c.Names, func(name string) bool { return c.West.Image(name).IsHalfCopied() })
	return fmt.Sprintf("%s, with %d half-copied volumes", moment, len(halfCopied))
}

func killMirror(c drtest.Counter) {
	c.World.Await("a transfer is under way", func() bool { return c.West.Image(c.Names[0]).IsHalfCopied() })
	require.NoError(c.T, c.West.RestartMirror(c.T.Context()))
	c.RestartMirrorPod()
	c.World.Await("rbd-mirror has opened the copies again", func() bool {
		clients, err := c.West.Pool().Clients(c.T.Context(), drtest.ImageOf(c.Names[0]))
		return err == nil && len(clients) > 0
	})
}

// withOwnScript gives east's agent a process of its own for the script, whose ID is in /run/agent.pid.
func withOwnScript(c drtest.Counter) {
	c.OfEast.Local = rbd.NewSession(func(ctx context.Context, in io.Reader, out io.Writer, command ...string) error {
		wrapper := []string{"sh", "-c", `echo $$ >/run/agent.pid; exec "$@"`, "sh"}
		return c.East.Ceph.(drtest.RealCeph).Stream(ctx, in, out, append(wrapper, command...)...)
	}).Call
}

// killAgent kills that process while it has labeled an image. Its locks stay until the kernel breaks them.
func killAgent(c drtest.Counter) {
	const killer = `import os, rados, rbd, time
with rados.Rados(conffile="") as cluster, rbd.Image(cluster.open_ioctx("pool"), "%s", read_only=True) as image:
    while "rook-clusterset.io/set" not in dict(image.metadata_list()):
        time.sleep(0.02)
    os.kill(int(open("/run/agent.pid").read()), 9)`
	_, err := c.East.Run(c.T.Context(), nil, "python3", "-c", fmt.Sprintf(killer, drtest.ImageOf(c.Names[0])))
	require.NoError(c.T, err)
}

func TestForcedFailoverOfAGroupKeepsTheOrderOfTheKernelsWrites(t *testing.T) {
	if *cuts == 0 {
		t.Skip("it takes long: run make e2e-groups")
	}
	c := drtest.StartRelease(t, drtest.CloningRelease()).WithCounter("1d")
	c.Period = 0
	withOwnScript(c)
	disturbances := make([]func(drtest.Counter), *cuts+*cuts/4)
	for i := range *cuts / 4 {
		disturbances[*cuts+i] = []func(drtest.Counter){killMirror, killAgent}[i%2]
	}
	last, withSet := 0, 0
	for attempt, disturbance := range disturbances {
		var disturb func()
		if disturbance != nil {
			disturb = func() { disturbance(c) }
		}
		moment := cutAtRandom(c, attempt, disturb)
		result := c.FailOverAndBack()
		t.Logf("cut %d, %s, after a kill: %t, with a set: %t: %v", attempt+1, moment, disturb != nil, result.HasSet,
			result.Numbers)
		require.True(t, result.HasSet || disturb != nil, "only a kill leaves a gap")
		if result.HasSet {
			withSet++
			require.True(t, drtest.IsInOrder(result.Numbers))
			require.Greater(t, result.Numbers[0], last)
			last = result.Numbers[0]
		}
	}
	t.Logf("%d of %d cuts had a set", withSet, len(disturbances))

	for attempt := range 20 {
		snapshotLikeTheMgr(c)
		c.AwaitCopies(c.Names...)
		c.Disaster()
		result := c.FailOverAndBack()
		t.Logf("with ordinary snapshots, cut %d: %v", attempt+1, result.Numbers)
		if require.False(t, result.HasSet); !drtest.IsInOrder(result.Numbers) {
			return
		}
	}
	require.Fail(t, "the order also holds without sets, so the test shows nothing")
}

func TestSetIsGivenUpIfAClientKeepsItsLock(t *testing.T) {
	t.Parallel()
	w := drtest.StartRelease(t, drtest.CloningRelease())
	g := w.WithGroup("a", "b")
	const client = `import rados, rbd, time
with rados.Rados(conffile="") as cluster, rbd.Image(cluster.open_ioctx("pool"), "%s") as image:
    image.lock_acquire(rbd.RBD_LOCK_MODE_EXCLUSIVE_TRANSIENT)
    time.sleep(10)`
	held := make(chan error, 1)
	go func() {
		_, err := w.East.Run(t.Context(), nil, "python3", "-c", fmt.Sprintf(client, drtest.ImageOf("b")))
		held <- err
	}()
	w.AwaitFrom(held, "the client has the lock", func() bool {
		return len(w.East.RBD("lock ls pool/%s", drtest.ImageOf("b"))) > 0
	})
	before := w.East.Image("a").Newest()
	given := make(chan error, 1)
	go func() { given <- g.TakeSet() }()
	w.Await("the agent has the other lock or has given up", func() bool {
		return len(given) > 0 || len(w.East.RBD("lock ls pool/%s", drtest.ImageOf("a"))) > 0
	})
	w.East.Write("a", "meanwhile")
	require.NotEmpty(t, w.East.RBD("lock ls pool/%s", drtest.ImageOf("b")), "the write has waited for the other client")
	require.ErrorContains(t, <-given, "a client has kept the lock of its image for more than 2 seconds")
	require.Equal(t, before, w.East.Image("a").Newest())
	require.NoError(t, <-held)
	require.NoError(t, g.TakeSet())
}

func TestForcedFailoverOfAGroupSurvivesAKillWithRealCeph(t *testing.T) {
	t.Parallel()
	for _, write := range []string{"hide", "promote_by_force", "restore", "keep"} {
		t.Run(write, func(t *testing.T) {
			t.Parallel()
			w := drtest.StartRelease(t, drtest.CloningRelease())
			_, inSet, newest := stalledGroup(w)
			w.Disaster()
			w.KillAfter("west: "+write, drtest.ForceWest)
			killForcedFailoverOfGroup(w, 0, inSet, newest)
		})
	}
}
