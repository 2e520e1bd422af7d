//go:build linux

package group_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

var cuts = flag.Int("cuts", 0, "how often the test of a consistency group with a kernel client cuts the link")

// snapshotLikeTheMgr takes a snapshot of each volume, ten at a time.
func snapshotLikeTheMgr(c drtest.Counter) {
	slots := make(chan struct{}, 10)
	drtest.Together(c.T, c.Names, func(name string) {
		slots <- struct{}{}
		defer func() { <-slots }()
		require.NoError(c.T, c.East.Pool().Mirror(c.T.Context(), "snapshot", drtest.ImageOf(name)))
	})
}

// cutAtRandom lets the agents and the schedule run, and cuts the link at a random moment after west has a new set. It
// returns a description of that moment.
func cutAtRandom(c drtest.Counter, attempt int, hasSets bool) string {
	c.T.Helper()
	began := time.Now()
	setBegins := make(chan struct{})
	stopSchedule := drtest.KeepRunning(func() {
		select {
		case setBegins <- struct{}{}:
		default:
		}
		if err := c.TakeSet(); err != nil {
			c.T.Log(err)
		}
		time.Sleep(time.Second)
		snapshotLikeTheMgr(c)
		time.Sleep(8 * time.Second)
	})
	defer stopSchedule()
	stopRounds := drtest.KeepRunning(c.Round)
	defer stopRounds()
	c.World.Await("west has a new set", func() bool {
		found, err := points.Read(c.T.Context(), c.West.SideOf(""))
		require.NoError(c.T, err)
		isNew := func(p records.Point) bool { return p.Set.After(began) }
		return !hasSets || len(volume.Filter(found.Finished(), isNew)) >= len(c.Names)
	})

	moment, longest := "at any moment", 12*time.Second
	switch attempt % 3 {
	case 1:
		moment, longest = "during a backlog", 15*time.Second
		require.NoError(c.T, c.Link.Slow(c.T.Context()))
		<-setBegins
	case 2:
		moment, longest = "during a set", 500*time.Millisecond
		<-setBegins
	}
	time.Sleep(rand.N(longest))
	require.NoError(c.T, c.Link.Cut(c.T.Context()))
	stopRounds()
	stopSchedule()
	c.East.IsDown.Store(true)
	halfCopied := 0
	for _, name := range c.Names {
		if c.West.Image(name).IsHalfCopied() {
			halfCopied++
		}
	}
	return fmt.Sprintf("%s, with %d half-copied volumes", moment, halfCopied)
}

func TestForcedFailoverOfAGroupKeepsTheOrderOfTheKernelsWrites(t *testing.T) {
	if *cuts == 0 {
		t.Skip("it takes long: run make e2e-groups")
	}
	c := drtest.StartRelease(t, drtest.CloningRelease()).WithCounter("1d")
	c.Period = 2 * time.Second
	last := 0
	for attempt := range *cuts {
		moment := cutAtRandom(c, attempt, true)
		numbers, _ := c.FailOverAndBack()
		t.Logf("cut %d, %s: %v", attempt+1, moment, numbers)
		require.True(t, drtest.IsInOrder(numbers))
		require.Greater(t, numbers[0], last)
		last = numbers[0]
	}

	c.East.AskForGroup("")
	c.Settle()
	for attempt := range 20 {
		moment := cutAtRandom(c, attempt, false)
		numbers, _ := c.FailOverAndBack()
		t.Logf("without the annotation, cut %d, %s: %v", attempt+1, moment, numbers)
		if !drtest.IsInOrder(numbers) {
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
			inSet, newest := w.WithGroup("a", "b").Interval("one")
			drtest.HalfCopy(w)
			w.KillAfter("west: "+write, drtest.ForceWest)
			killForcedFailoverOfGroup(w, 0, inSet, newest)
		})
	}
}
