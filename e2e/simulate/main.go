// Command simulate runs seeded simulations in virtual time: models of Rook, Submariner and MetalLB, and two replicas of
// rook-clusterset with caches that lag. The seed determines the order of events, so a failed run can be reproduced.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"time"
)

func main() {
	schedules := flag.Int("schedules", 2000, "number of runs")
	first := flag.Uint64("first", 1, "seed of the first run")
	seed := flag.Uint64("seed", 0, "run only this seed, and print its log")
	often := flag.String("often", "",
		"names of faults that happen more often, separated by commas; this changes the run of each seed")
	providers := flag.String("provider", "all",
		"all, mcs, fallback, range, routed or delegated; this changes the run of each seed")
	moves := flag.Bool("moves", false, "run the migration with the move method, and its faults")
	workers := flag.Int("workers", runtime.NumCPU(), "number of parallel runs")
	maxFailures := flag.Int("max-failures", 5, "stop after this number of failed runs")
	flag.Parse()
	shared, err := newSetup(*providers, strings.FieldsFunc(*often, func(r rune) bool { return r == ',' })...)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	shared.moves = *moves
	if *seed != 0 {
		os.Exit(replay(*seed, shared))
	}
	started := time.Now()
	// An interrupt prints the results so far.
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	s := runSeeds(ctx, *first, shared, *schedules, *workers, *maxFailures, func(failed runResult) {
		fmt.Fprintf(os.Stderr, "seed %d: %s\n", failed.seed, failed.violation)
	})
	stop()
	took := time.Since(started)
	fmt.Printf("%d runs, seeds %d to %d, in %s (%s per run and core)\n", s.runs, *first, *first+uint64(s.runs)-1,
		took.Round(time.Millisecond),
		(took * time.Duration(*workers) / time.Duration(max(1, s.runs))).Round(10*time.Microsecond))
	fmt.Println(s.faultsText())
	fmt.Println("runs that end with a daemon that waits for Rook:", s.waiting)
	for _, failed := range s.failed {
		fmt.Printf("seed %d: %s\n", failed.seed, failed.violation)
	}
	if len(s.failed) > 0 {
		replay(s.failed[0].seed, shared)
		os.Exit(1)
	}
}

// replay prints the log of a run, and returns the exit code.
func replay(seed uint64, shared setup) int {
	o := runSeed(context.Background(), seed, shared, true)
	fmt.Printf("log of seed %d:\n%s\n", seed, strings.Join(o.log, "\n"))
	if o.violation != "" {
		fmt.Printf("seed %d: %s\n", seed, o.violation)
		return 1
	}
	return 0
}
