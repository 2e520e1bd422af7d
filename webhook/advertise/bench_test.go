package advertise_test

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/webhook/advertise"
)

// Limit for the rewrite of one OSD of real size, from the object to the patch.
const (
	maxNanoseconds = 100_000
	maxAllocations = 50
)

// BenchmarkRewriteOSD plans the changes of the Deployment (some 650 lines of YAML) and writes them as a patch, as
// admission does. The limit applies to the median, because the mean includes other load of the machine.
func BenchmarkRewriteOSD(b *testing.B) {
	g := fixture.GoldenNamed(b, "osd-v1.20.6-node")
	var took []time.Duration
	b.ReportAllocs()
	for b.Loop() {
		started := time.Now()
		requireRewriteOf(b, g)
		took = append(took, time.Since(started))
	}
	slices.Sort(took)
	median := took[len(took)/2].Nanoseconds()
	b.ReportMetric(float64(median), "median-ns/op")
	if median > maxNanoseconds && len(took) > 1 {
		b.Errorf("%d ns for one rewrite, more than %d", median, maxNanoseconds)
	}
}

func TestRewriteOfAnOSDAllocatesLittle(t *testing.T) {
	g := fixture.GoldenNamed(t, "osd-v1.20.6-node")
	allocations := testing.AllocsPerRun(100, func() { requireRewriteOf(t, g) })
	require.Less(t, allocations, float64(maxAllocations))
}

func requireRewriteOf(t testing.TB, g fixture.Golden) {
	changes, code := advertise.ChangesFor(g.In, g.IP)
	patch, err := json.Marshal(changes)
	if code != reason.Rewritten || err != nil || len(patch) == 0 {
		t.Fatal(code, err)
	}
}
