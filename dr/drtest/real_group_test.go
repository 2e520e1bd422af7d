//go:build linux

package drtest

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

var cuts = flag.Int("cuts", 0, "how often the test of a consistency group with a kernel client cuts the link")

// counter is a kernel client in east that writes a rising number to the volumes of a group in turn. The mgr takes ten
// snapshots at a time, so fewer volumes than that are often in order by luck.
type counter struct {
	*testGroup

	kernel *plainceph.Kernel
}

func (w *world) withCounter(interval string) counter {
	w.t.Helper()
	var names []string
	for i := range 14 {
		names = append(names, fmt.Sprintf("v%02d", i))
	}
	together(w.t, names, func(name string) { w.east.provision(name, name) })
	return w.makeGroup(interval, names...).startCounter()
}

func (g *testGroup) startCounter() counter {
	g.t.Helper()
	w, ctx := g.world, g.t.Context()
	kernel, err := w.east.ceph.(realCeph).StartKernel(ctx, w.t.TempDir())
	require.NoError(w.t, err)
	w.t.Cleanup(kernel.Stop)
	c := counter{g, kernel}

	// The program gets into the guest as the content of an image.
	path := filepath.Join(w.t.TempDir(), "counter")
	out, err := exec.CommandContext(ctx, "go", "build", "-o", path, "./testdata/counter").CombinedOutput()
	require.NoError(w.t, err, string(out))
	program, err := os.ReadFile(path)
	require.NoError(w.t, err)
	// The kernel ignores an incomplete last sector.
	program = append(program, make([]byte, 512)...)
	_, err = w.east.Run(ctx, program, "rbd", "import", "--no-progress", "-", "pool/counter")
	require.NoError(w.t, err)
	c.inKernel("cat " + c.mapImage("counter") + " >/run/counter; chmod +x /run/counter")
	var devices []string
	for _, name := range g.names {
		devices = append(devices, c.mapImage(imageOf(name)))
	}
	c.inKernel("/run/counter " + strings.Join(devices, " ") + " >>/run/pauses 2>/run/errors &")
	return c
}

func (c counter) mapImage(image string) string {
	c.t.Helper()
	number, err := c.kernel.Map(c.t.Context(), image, "notrim")
	require.NoError(c.t, err)
	return "/dev/rbd" + number
}

func (c counter) inKernel(script string) string {
	c.t.Helper()
	out, err := c.kernel.Run(c.t.Context(), script)
	require.NoError(c.t, err)
	return out
}

// numbersIn returns the last number of each volume in a site, and checks that every block has what it had then.
func (c counter) numbersIn(s *site) []int {
	c.t.Helper()
	numbers := make([]int, len(c.names))
	together(c.t, c.names, func(name string) {
		data, last := s.read(name), 0
		for _, label := range data {
			number, _ := strconv.Atoi(label)
			last = max(last, number)
		}
		want := make(content, objectCount)
		for number := max(1, last-objectCount+1); number <= last; number++ {
			want[number%objectCount] = strconv.Itoa(number)
		}
		requireData(c.t, want, data, name)
		numbers[slices.Index(c.names, name)] = last
	})
	return numbers
}

// isInOrder returns whether the volumes can have had these numbers at one instant.
func isInOrder(numbers []int) bool {
	isDescending := slices.IsSortedFunc(numbers, func(a, b int) int { return b - a })
	return isDescending && numbers[0]-numbers[len(numbers)-1] <= 1
}

// snapshotLikeTheMgr takes a snapshot of each volume, ten at a time.
func (c counter) snapshotLikeTheMgr() {
	slots := make(chan struct{}, 10)
	together(c.t, c.names, func(name string) {
		slots <- struct{}{}
		defer func() { <-slots }()
		require.NoError(c.t, c.east.pool().Mirror(c.t.Context(), "snapshot", imageOf(name)))
	})
}

// keepRunning runs a function again and again in the background. stop waits for its last call.
func keepRunning(do func()) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for ctx.Err() == nil {
			do()
		}
	})
	return sync.OnceFunc(func() {
		cancel()
		running.Wait()
	})
}

// cutAtRandom lets the agents and the schedule run, and cuts the link at a random moment after west has a new set. It
// returns a description of that moment.
func (c counter) cutAtRandom(attempt int, hasSets bool) string {
	c.t.Helper()
	began := time.Now()
	setBegins := make(chan struct{})
	stopSchedule := keepRunning(func() {
		select {
		case setBegins <- struct{}{}:
		default:
		}
		if err := c.takeSet(); err != nil {
			c.t.Log(err)
		}
		time.Sleep(time.Second)
		c.snapshotLikeTheMgr()
		time.Sleep(8 * time.Second)
	})
	defer stopSchedule()
	stopRounds := keepRunning(c.round)
	defer stopRounds()
	c.world.await("west has a new set", func() bool {
		found, err := points.Read(c.t.Context(), c.west.sideOf(""))
		require.NoError(c.t, err)
		isNew := func(p records.Point) bool { return p.Set.After(began) }
		return !hasSets || len(volume.Filter(found.Finished(), isNew)) >= len(c.names)
	})

	moment, longest := "at any moment", 12*time.Second
	switch attempt % 3 {
	case 1:
		moment, longest = "during a backlog", 15*time.Second
		require.NoError(c.t, c.link.Slow(c.t.Context()))
		<-setBegins
	case 2:
		moment, longest = "during a set", 500*time.Millisecond
		<-setBegins
	}
	time.Sleep(rand.N(longest))
	require.NoError(c.t, c.link.Cut(c.t.Context()))
	stopRounds()
	stopSchedule()
	c.east.isDown.Store(true)
	halfCopied := 0
	for _, name := range c.names {
		if c.west.image(name).IsHalfCopied() {
			halfCopied++
		}
	}
	return fmt.Sprintf("%s, with %d half-copied volumes", moment, halfCopied)
}

// failOverAndBack returns the numbers that a forced failover has given west, and how long it took. It then makes west
// the standby again.
func (c counter) failOverAndBack() (numbers []int, took time.Duration) {
	c.t.Helper()
	began := time.Now()
	c.command().must(forceWest)
	took, numbers = time.Since(began), c.numbersIn(c.west)
	require.Empty(c.t, c.inKernel("cat /run/errors"), "a write has failed")
	require.NotEmpty(c.t, c.inKernel("pidof counter"))
	c.repair()
	c.command().must(deleteNewerWest)
	return numbers, took
}

func TestForcedFailoverOfAGroupKeepsTheOrderOfTheKernelsWrites(t *testing.T) {
	if *cuts == 0 {
		t.Skip("it takes long: run make e2e-groups")
	}
	c := startRelease(t, cloningRelease()).withCounter("1d")
	c.period = 2 * time.Second
	last := 0
	for attempt := range *cuts {
		moment := c.cutAtRandom(attempt, true)
		numbers, _ := c.failOverAndBack()
		t.Logf("cut %d, %s: %v", attempt+1, moment, numbers)
		require.True(t, isInOrder(numbers))
		require.Greater(t, numbers[0], last)
		last = numbers[0]
	}

	c.east.askForGroup("")
	c.settle()
	for attempt := range 20 {
		moment := c.cutAtRandom(attempt, false)
		numbers, _ := c.failOverAndBack()
		t.Logf("without the annotation, cut %d, %s: %v", attempt+1, moment, numbers)
		if !isInOrder(numbers) {
			return
		}
	}
	require.Fail(t, "the order also holds without sets, so the test shows nothing")
}

// longestPauseUntil returns the longest time in seconds for which a write has waited from now until the given time.
func (c counter) longestPauseUntil(end time.Time) float64 {
	return c.longestPauseDuring(func() { time.Sleep(time.Until(end)) })
}

// longestPauseDuring returns the seconds of the slowest write that has ended while the function ran.
func (c counter) longestPauseDuring(do func()) float64 {
	c.inKernel(": >/run/pauses")
	do()
	longest := 0
	for line := range strings.FieldsSeq(c.inKernel("cat /run/pauses")) {
		pause, err := strconv.Atoi(line)
		require.NoError(c.t, err)
		longest = max(longest, pause)
	}
	return float64(longest) / 1000
}

// BenchmarkGroup compares a group with the same volumes without one, with Ceph's default timeouts and its real
// schedule.
func BenchmarkGroup(b *testing.B) {
	w, _ := startWithDefaults(b)
	c := w.withCounter("1m")

	stopSets := keepRunning(func() {
		if err := c.ofEast.TakeSets(b.Context(), time.Now()); err != nil {
			b.Log(err)
		}
		time.Sleep(time.Second)
	})
	defer stopSets()
	var ofSets, ofSchedule []float64
	// Each minute has a set at second 40, and ends with the scheduled snapshots.
	minute := time.Now().Add(25 * time.Second).Truncate(time.Minute).Add(time.Minute)
	time.Sleep(time.Until(minute.Add(-25 * time.Second)))
	for range 5 {
		ofSets = append(ofSets, c.longestPauseUntil(minute.Add(-time.Second)))
		ofSchedule = append(ofSchedule, c.longestPauseUntil(minute.Add(15*time.Second)))
		c.round()
		minute = minute.Add(time.Minute)
	}
	stopSets()
	b.Logf("the longest pauses were %v s for sets, and %v s for scheduled snapshots", ofSets, ofSchedule)
	b.ReportMetric(slices.Sorted(slices.Values(ofSets))[2]/slices.Sorted(slices.Values(ofSchedule))[2], "pause-ratio")

	// Both disasters come at the same second of the minute, when no transfer is under way.
	failOver := func() ([]int, time.Duration) {
		time.Sleep(time.Until(time.Now().Add(8 * time.Second).Truncate(time.Minute).Add(52 * time.Second)))
		c.disaster()
		return c.failOverAndBack()
	}
	numbers, withSet := failOver()
	require.True(b, isInOrder(numbers), numbers)
	c.west.askForGroup("false")
	_, without := failOver()
	b.Logf("a forced failover took %s with the set, and %s without", withSet, without)
	b.ReportMetric(withSet.Seconds()/without.Seconds(), "failover-ratio")
	b.ReportMetric(0, "ns/op")
}

func TestSetIsGivenUpIfAClientKeepsItsLock(t *testing.T) {
	t.Parallel()
	w := startRelease(t, cloningRelease())
	g := w.withGroup("a", "b")
	const client = `import rados, rbd, time
with rados.Rados(conffile="") as cluster, rbd.Image(cluster.open_ioctx("pool"), "%s") as image:
    image.lock_acquire(rbd.RBD_LOCK_MODE_EXCLUSIVE_TRANSIENT)
    time.sleep(10)`
	var holding sync.WaitGroup
	holding.Go(func() { _, _ = w.east.Run(t.Context(), nil, "python3", "-c", fmt.Sprintf(client, imageOf("b"))) })
	w.await("the client has the lock", func() bool { return len(w.east.rbd("lock ls pool/%s", imageOf("b"))) > 0 })
	before := w.east.image("a").Newest()
	given := make(chan error, 1)
	go func() { given <- g.takeSet() }()
	w.await("the agent has the other lock or has given up", func() bool {
		return len(given) > 0 || len(w.east.rbd("lock ls pool/%s", imageOf("a"))) > 0
	})
	w.east.write("a", "meanwhile")
	require.NotEmpty(t, w.east.rbd("lock ls pool/%s", imageOf("b")), "the write has waited for the other client")
	require.ErrorContains(t, <-given, "a client has kept the lock of its image for more than 2 seconds")
	require.Equal(t, before, w.east.image("a").Newest())
	holding.Wait()
	require.NoError(t, g.takeSet())
}

func TestForcedFailoverOfAGroupSurvivesAKillWithRealCeph(t *testing.T) {
	t.Parallel()
	for _, write := range []string{"hide", "promote_by_force", "restore", "keep"} {
		t.Run(write, func(t *testing.T) {
			t.Parallel()
			w := startRelease(t, cloningRelease())
			inSet, newest := w.withGroup("a", "b").interval("one")
			halfCopy(w)
			w.killAfter("west: "+write, forceWest)
			killForcedFailoverOfGroup(w, 0, inSet, newest)
		})
	}
}
