//go:build linux

package volumes

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

var (
	scaleVolumes = flag.Int("scale-volumes", 0, "run TestScale with this number of volumes, and with a tenth of them")
	scalePoints  = flag.Int("scale-points", 31, "the number of recovery points that each volume has in TestScale")
)

const (
	// maxGrowth is how much more ten times as many volumes may cost.
	maxGrowth       = 12
	applicationSize = 5
)

// TestScale checks with the model that the agents' rounds and volume status grow linearly with the number of volumes.
// e2e/bench/README.md has the command.
func TestScale(t *testing.T) {
	if *scaleVolumes < 10 {
		t.Skip("it is a measurement: set -scale-volumes to 10 or more")
	}
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		// The heap of the large pool would hide the peaks of the small one, so that comes first.
		small := newModelPool(w, *scaleVolumes/10)
		smallPeaks := small.peaks()
		large := newModelPool(drtest.StartModel(t), *scaleVolumes)
		largePeaks := large.peaks()

		table := tabwriter.NewWriter(t.Output(), 0, 0, 2, ' ', 0)
		_, _ = fmt.Fprintf(table, "%d points each\t\t%d volumes\t%d volumes\tratio\n", *scalePoints, len(small.claims),
			len(large.claims))
		for _, name := range slices.Sorted(maps.Keys(works)) {
			compare := func(what string, few, many float64) {
				_, _ = fmt.Fprintf(table, "%s\t%s\t%.1f\t%.1f\t%.1f\n", name, what, few, many, many/few)
				assert.LessOrEqual(t, many, maxGrowth*few, "%s: %s", name, what)
			}
			few, many := compareCosts(works[name], small, large)
			compare("CPU time in ms", few.cpuTime.Seconds()*1000, many.cpuTime.Seconds()*1000)
			compare("allocated MiB", mebibytes(few.allocated), mebibytes(many.allocated))
			compare("peak live heap in MiB", mebibytes(smallPeaks[name]), mebibytes(largePeaks[name]))
			compare("reads from Kubernetes", float64(few.apiReads), float64(many.apiReads))
			compare("requests to Ceph", float64(few.cephRequests), float64(many.cephRequests))
		}
		require.NoError(t, table.Flush())
	})
}

const (
	eastRound     = "round in east"
	westRound     = "round in west"
	statusCommand = "volume status -A"
)

var works = map[string]func(*modelPool){
	eastRound:     func(l *modelPool) { l.runIdleRound(l.OfEast) },
	westRound:     func(l *modelPool) { l.runIdleRound(l.OfWest) },
	statusCommand: (*modelPool).printStatus,
}

func mebibytes(bytes int64) float64 { return float64(bytes) / (1 << 20) }

// cost is that of one round or one command.
type cost struct {
	cpuTime                           time.Duration
	allocated, apiReads, cephRequests int64
}

// modelPool has many volumes that are primary in east. Its time is virtual, so the model's daemons rest while an agent
// or a command works.
type modelPool struct {
	*drtest.Agents

	// claims has NAMESPACE/NAME for each volume.
	claims                 []string
	apiReads, cephRequests atomic.Int64
}

func newModelPool(w *drtest.World, count int) *modelPool {
	l := &modelPool{Agents: w.StartAgents()}
	// Each tick of the model visits all images, so hardly any time should pass between the rounds.
	l.Period = time.Millisecond
	for _, s := range []*drtest.Site{w.East, w.West} {
		s.Ceph, s.Admin = countedCeph{s.Ceph, &l.cephRequests}, countedClient{s.Admin, &l.apiReads}
	}
	for first := 0; first < count; first += applicationSize {
		l.addApplication(first, min(applicationSize, count-first))
	}
	l.protect()
	w.Model.Edit(func() {
		for _, claim := range l.claims {
			l.addVerification(claim)
			l.addPoints(claim)
		}
	})
	l.restartAgents()
	l.logRecords()
	return l
}

// restartAgents also runs the two rounds that the agents need to hear each other.
func (l *modelPool) restartAgents() {
	l.OfEast, l.OfWest = l.NewAgent(l.East, l.West), l.NewAgent(l.West, l.East)
	l.Round()
	l.Round()
}

func (l *modelPool) addApplication(first, count int) {
	name := fmt.Sprintf("application-%04d", first/applicationSize)
	for _, s := range []*drtest.Site{l.East, l.West} {
		namespace := &corev1.Namespace{Name: name, Labels: map[string]string{v1alpha1.ProtectLabel: "true"}}
		if *scalePoints > 0 {
			namespace.Annotations = map[string]string{v1alpha1.RecoveryPointsAnnotation: "24x1h,7x1d"}
		}
		s.Add(namespace)
	}
	for i := range count {
		claim := fmt.Sprintf("data-%05d", first+i)
		// The model keeps every object of each snapshot in memory, so the image only has one.
		l.East.Provision(name+"/"+claim, claim, "--size=4K")
		l.claims = append(l.claims, name+"/"+claim)
	}
}

// protect enables the mirroring by hand, and lets the agents adopt the volumes, which is quicker than volume protect.
func (l *modelPool) protect() {
	for _, claim := range l.claims {
		image := drtest.ImageOf(drtest.ClaimNamed(claim).Name)
		l.East.RBD("image-meta set pool/%s %s %s", image, rbd.MapOptionsKey, "notrim,noshare")
		l.East.RBD("mirror image enable pool/%s snapshot", image)
	}
	// The model's rbd-mirror reports a copy every 30 seconds.
	time.Sleep(35 * time.Second)
	l.Round()
	l.Round()
}

func (l *modelPool) addVerification(claim string) {
	image := drtest.ImageOf(drtest.ClaimNamed(claim).Name)
	east, west := l.Model.East, l.Model.West
	record := records.Verification{
		Time: time.Now(), Result: volume.Equal, DataTime: time.Now(),
		Images: [2]string{east.Images[image].ID, west.Images[image].ID},
	}
	records.Verifications.Set(omapOf(east, records.Verifications.Object), image, record)
	records.Verifications.Set(omapOf(west, records.Verifications.Object), image, record)
}

// addPoints gives a copy a point for each of the last 24 hours, and the remaining ones for the days before.
func (l *modelPool) addPoints(claimName string) {
	claim, west := drtest.ClaimNamed(claimName), l.Model.West
	copied := west.Images[drtest.ImageOf(claim.Name)]
	for i := range *scalePoints {
		age := time.Duration(i) * time.Hour
		if i >= 24 {
			age = time.Duration(i-23) * 24 * time.Hour
		}
		p := records.Point{
			Volume: drtest.ImageOf(claim.Name), Namespace: claim.Namespace, Used: copied.Size,
			Time: rbd.ParseTime(copied.Created).Add(-age),
		}
		p.Image, p.Set = points.ImageName(p.Volume, p.Time), p.Time
		p.Kept = rbd.Kept{ID: west.Create(p.Image, 1).ID, Snapshot: 1, ParentSnapshot: 1, Size: copied.Size}
		records.Points.Set(omapOf(west, records.Points.Object), p.Image, p)
	}
}

func omapOf(s *drtest.ModelSite, object string) records.Omap {
	if s.Omaps[object] == nil {
		s.Omaps[object] = map[string]string{}
	}
	return s.Omaps[object]
}

func (l *modelPool) runIdleRound(a *drtest.Agent) {
	a.VolumeWrites()
	a.RunRound()
	require.Len(l.T, a.Last.Volumes, len(l.claims))
	require.Empty(l.T, a.VolumeWrites(), "the round wasn't idle")
}

func (l *modelPool) printStatus() {
	report := l.Command().Everywhere().ReadStatus(0)
	require.Len(l.T, report.Volumes, len(l.claims))
	require.Equal(l.T, status.Protected, report.Volumes[0].State, report.Volumes[0].Problems)
	require.NoError(l.T, plugin.PrintStatus(io.Discard, &output.Flags{}, "", report))
}

// logRecords shows the size of the objects that are read as a whole, which has a limit.
func (l *modelPool) logRecords() {
	l.Model.Edit(func() {
		omaps := l.Model.West.Omaps
		for _, object := range slices.Sorted(maps.Keys(omaps)) {
			if strings.HasPrefix(object, "csi.") {
				continue
			}
			var size int64
			for key, text := range omaps[object] {
				size += int64(len(key) + len(text))
			}
			l.T.Logf("%d volumes: %s in west has %d records with %.1f MiB", len(l.claims), object, len(omaps[object]),
				mebibytes(size))
		}
	})
}

// compareCosts returns the pair of samples whose ratio of CPU times is the median. Other work on the machine changes
// the speed of a core, so the samples of a pair are taken side by side and cover the same number of volumes.
func compareCosts(work func(*modelPool), small, large *modelPool) (few, many cost) {
	// The collector's time would depend on the size of the model, so it only runs between the samples.
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(4 << 30))
	type pair struct{ few, many cost }
	var pairs []pair
	for range 3 {
		pairs = append(pairs, pair{small.sample(work, 10), large.sample(work, 1)})
	}
	growth := func(p pair) float64 { return p.many.cpuTime.Seconds() / p.few.cpuTime.Seconds() }
	slices.SortFunc(pairs, func(a, b pair) int { return cmp.Compare(growth(a), growth(b)) })
	median := pairs[len(pairs)/2]
	return median.few, median.many
}

// sample returns the average cost of some runs.
func (l *modelPool) sample(work func(*modelPool), runs int64) cost {
	runtime.GC()
	l.apiReads.Store(0)
	l.cephRequests.Store(0)
	allocated, began := readMetric(allocatedMetric), ownCPUTime(l.T)
	for range runs {
		work(l)
	}
	return cost{
		cpuTime:   (ownCPUTime(l.T) - began) / time.Duration(runs),
		allocated: (readMetric(allocatedMetric) - allocated) / runs,
		apiReads:  l.apiReads.Load() / runs, cephRequests: l.cephRequests.Load() / runs,
	}
}

// peaks returns how much live heap each of the works needs. That includes what an agent keeps between its rounds,
// because the agent is dropped before the rest of the heap is measured.
func (l *modelPool) peaks() map[string]int64 {
	found := map[string]int64{}
	measure := func(name string, drop func()) {
		peak := peakLiveHeap(func() { works[name](l) })
		drop()
		collectGarbage()
		found[name] = peak - readMetric(liveMetric)
	}
	measure(statusCommand, func() {})
	measure(eastRound, func() { l.OfEast = nil })
	measure(westRound, func() { l.OfWest = nil })
	l.restartAgents()
	return found
}

const (
	allocatedMetric = "/gc/heap/allocs:bytes"
	liveMetric      = "/gc/heap/live:bytes"
)

func readMetric(name string) int64 {
	samples := []metrics.Sample{{Name: name}}
	metrics.Read(samples)
	return int64(samples[0].Value.Uint64())
}

// peakLiveHeap runs some work with frequent garbage collections, and returns the largest heap that one has left.
func peakLiveHeap(work func()) int64 {
	var peak atomic.Int64
	var isDone atomic.Bool
	defer isDone.Store(true)
	var afterCollection func(struct{})
	afterCollection = func(struct{}) {
		if !isDone.Load() {
			peak.Store(max(peak.Load(), readMetric(liveMetric)))
			runtime.AddCleanup(new([64]byte), afterCollection, struct{}{})
		}
	}
	collectGarbage()
	afterCollection(struct{}{})
	defer debug.SetGCPercent(debug.SetGCPercent(10))
	work()
	return peak.Load()
}

// collectGarbage collects twice, because the pools of encoding/json only give up their buffers the second time.
func collectGarbage() {
	runtime.GC()
	runtime.GC()
}

func ownCPUTime(t testing.TB) time.Duration {
	t.Helper()
	var own syscall.Rusage
	require.NoError(t, syscall.Getrusage(syscall.RUSAGE_SELF, &own))
	return time.Duration(own.Utime.Nano() + own.Stime.Nano())
}

type countedCeph struct {
	drtest.Ceph

	requests *atomic.Int64
}

func (c countedCeph) Call(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
	c.requests.Add(1)
	return c.Ceph.Call(ctx, request)
}

type countedClient struct {
	client.WithWatch

	reads *atomic.Int64
}

func (c countedClient) Get(ctx context.Context, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
	c.reads.Add(1)
	return c.WithWatch.Get(ctx, key, o, opts...)
}

func (c countedClient) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	c.reads.Add(1)
	return c.WithWatch.List(ctx, list, opts...)
}
