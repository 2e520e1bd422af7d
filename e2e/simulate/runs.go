package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"
)

type summary struct {
	runs   int
	faults map[string]int
	// waiting counts the runs that end with a daemon that waits for Rook.
	waiting map[string]int
	failed  []runResult
}

// runSeeds runs consecutive seeds in parallel until all are done, enough runs have failed, or ctx ends. It reports each
// failed run at once.
func runSeeds(
	ctx context.Context, first uint64, shared setup, schedules, workers, maxFailures int, report func(runResult),
) summary {
	ctrl.SetLogger(logr.Discard())
	// The runs create much garbage and keep little.
	debug.SetGCPercent(800)
	debug.SetMemoryLimit(2 << 30)
	s := summary{faults: map[string]int{}, waiting: map[string]int{}}
	var mu sync.Mutex
	var next atomic.Uint64
	var stop atomic.Bool
	var group sync.WaitGroup
	for range workers {
		group.Go(func() {
			for !stop.Load() && ctx.Err() == nil {
				i := next.Add(1) - 1
				if i >= uint64(schedules) {
					return
				}
				o := runSeed(context.WithoutCancel(ctx), first+i, shared, false)
				mu.Lock()
				s.runs++
				for name, count := range o.faults {
					s.faults[name] += count
				}
				for name := range o.waiting {
					s.waiting[name]++
				}
				if o.violation != "" {
					report(o)
					s.failed = append(s.failed, o)
					stop.Store(stop.Load() || len(s.failed) >= maxFailures)
				}
				mu.Unlock()
			}
		})
	}
	group.Wait()
	slices.SortFunc(s.failed, func(a, b runResult) int { return cmp.Compare(a.seed, b.seed) })
	return s
}

func (s summary) faultsText() string {
	var words []string
	total := 0
	for _, name := range slices.Sorted(maps.Keys(s.faults)) {
		words = append(words, fmt.Sprintf("%s %d", name, s.faults[name]))
		total += s.faults[name]
	}
	return fmt.Sprintf("%d faults: %s", total, strings.Join(words, ", "))
}

// stepsPerRun is the number of steps with faults.
const stepsPerRun = 80

type runResult struct {
	seed uint64
	// violation is empty if the run succeeded.
	violation string
	faults    map[string]int
	waiting   map[string]bool
	log       []string
}

// runSeed runs one simulation. It keeps the log only if verbose is set.
func runSeed(ctx context.Context, seed uint64, shared setup, verbose bool) (o runResult) {
	o.seed = seed
	var log *[]string
	if verbose {
		log = &o.log
	}
	defer func() {
		if cause := recover(); cause != nil {
			if verbose {
				panic(cause)
			}
			o.violation = fmt.Sprintf("panic: %v", cause)
		}
	}()
	w, err := newWorld(ctx, seed, shared, log)
	if err != nil {
		o.violation = err.Error()
		return o
	}
	o.faults = w.faults
	if w.moves != nil {
		w.moves.run(ctx)
		o.violation, o.waiting = w.violation, w.waiting
		return o
	}
	// In half of the runs the clusters start without faults.
	calm := []int{40, 0}[w.rng.IntN(2)]
	for i := range stepsPerRun {
		w.faulty = i >= calm
		w.step(ctx)
		if w.check(); w.violation != "" {
			break
		}
	}
	if w.violation == "" {
		w.finish(ctx)
	}
	o.violation, o.waiting = w.violation, w.waiting
	return o
}
