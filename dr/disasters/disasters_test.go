package disasters

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

var (
	firstSeed = flag.Uint64("first", 1, "the first seed")
	seedCount = flag.Uint64("seeds", 0, "the number of seeds (default 40, or 8 with -short)")
)

// operationsPerSeed leaves room for a second disaster after a failback.
const operationsPerSeed = 14

// operation is something that can happen next. Its weight is its share among those that are possible in a phase.
type operation struct {
	weights map[phase]int
	do      func(*world)
}

var operations = []operation{
	{map[phase]int{mirroring: 5, takenOver: 4, returned: 4}, (*world).addClaim},
	{map[phase]int{mirroring: 2, takenOver: 1, returned: 1}, (*world).deleteClaim},
	{map[phase]int{mirroring: 1, takenOver: 1}, (*world).recreateClaim},
	{map[phase]int{mirroring: 1, takenOver: 1}, (*world).growClaim},
	{map[phase]int{mirroring: 3}, (*world).stallTransfer},
	{map[phase]int{mirroring: 1}, (*world).resumeTransfers},
	{map[phase]int{mirroring: 2}, (*world).snapshotByHand},
	{map[phase]int{mirroring: 2, outage: 4, returned: 1}, (*world).restartMirror},
	{map[phase]int{mirroring: 2, outage: 1, takenOver: 1}, (*world).setClock},
	{map[phase]int{mirroring: 3, outage: 1, returned: 1}, (*world).killAgent},
	{map[phase]int{mirroring: 1}, (*world).cutLink},
	{map[phase]int{mirroring: 6}, (*world).loseHome},
	{map[phase]int{mirroring: 4}, (*world).loseHomeAfterQuiet},
	{map[phase]int{takenOver: 12}, (*world).bringBack},
	{map[phase]int{mirroring: 3, outage: 1}, (*world).tryPoints},
	{map[phase]int{mirroring: 4}, (*world).failOver},
	{map[phase]int{mirroring: 4}, (*world).restore},
	{map[phase]int{mirroring: 2}, (*world).rehearse},
	{map[phase]int{outage: 9}, (*world).force},
	{map[phase]int{outage: 3}, (*world).forceAsOf},
	{map[phase]int{returned: 14}, (*world).failBack},
}

func TestDisasters(t *testing.T) {
	count := *seedCount
	switch {
	case count > 0:
	case testing.Short():
		count = 8
	default:
		count = 40
	}
	var mu sync.Mutex
	total := map[string]int{}
	t.Cleanup(func() {
		for _, outcome := range slices.Sorted(maps.Keys(total)) {
			t.Logf("%6d %s", total[outcome], outcome)
		}
	})
	for seed := *firstSeed; seed < *firstSeed+count; seed++ {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			var log logbook
			defer func() {
				mu.Lock()
				defer mu.Unlock()
				for _, outcome := range log.outcomes {
					total[outcome]++
				}
				if t.Failed() || count == 1 {
					t.Logf("seed %[1]d:\n%[2]s\nTo repeat it, run: go test -v -run TestDisasters ./dr/disasters "+
						"-first %[1]d -seeds 1", seed, strings.Join(log.lines, "\n"))
				}
			}()
			log.showsOutput = count == 1
			play(t, seed, &log)
			for _, violation := range log.violations {
				t.Error(violation)
			}
		})
	}
}

func TestSeedRepeatsItsRun(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+max(*seedCount, 2); seed++ {
		var first, second logbook
		play(t, seed, &first)
		play(t, seed, &second)
		require.Equal(t, first.lines, second.lines, "seed %d", seed)
	}
}

// logbook is the result of one seed.
type logbook struct {
	lines, outcomes, violations []string
	// showsOutput adds what the commands print to the lines.
	showsOutput bool
}

func (l *logbook) count(format string, args ...any) {
	l.outcomes = append(l.outcomes, fmt.Sprintf(format, args...))
}

// play ends early at the first violation, because the oracle can't tell what is right from then on.
func play(t *testing.T, seed uint64, log *logbook) {
	t.Helper()
	drtest.WithModel(t, func(_ *testing.T, model *drtest.World) {
		w := newWorld(model, seed, log)
		for n := 0; (n < operationsPerSeed || w.phase == outage) && w.phase != stuck && w.violations == nil; n++ {
			var lots []operation
			for _, o := range operations {
				lots = append(lots, slices.Repeat([]operation{o}, o.weights[w.phase])...)
			}
			pick(w, lots).do(w)
			w.makeRoomForTrash()
			w.passSome()
			w.checkNeverFull()
		}
	})
}
