// Command bench measures the cost of rook-clusterset on a real API server, with Deployments of real size. It fails if a
// value exceeds its limit. Submariner and the writes of Rook's operator are simulated.
package main

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/mcsstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
)

type sizes struct {
	// sizes are the numbers of OSDs for the cost, in ascending order.
	sizes []int
	// unrelated is the number of unrelated objects of each kind that are added to the largest cluster.
	unrelated int
	// settle is the time that a replica stays idle while its memory is read.
	settle             time.Duration
	holds              int
	nodes, osdsPerNode int
	// allocation is the time that Globalnet needs for each global IP.
	allocation time.Duration
	native     int
	// requests is the number of requests of each kind.
	requests int
}

var (
	long = sizes{
		sizes: []int{100, 300, 1000}, unrelated: 20_000, settle: 30 * time.Second, holds: 20,
		nodes: 3, osdsPerNode: 10, allocation: 5 * time.Second, native: 4, requests: 300,
	}
	short = sizes{
		sizes: []int{30, 120}, unrelated: 2_000, settle: 5 * time.Second, holds: 10,
		nodes: 3, osdsPerNode: 3, allocation: 2 * time.Second, native: 1, requests: perRound,
	}
)

// bench is the program. Some of its sections share a control plane.
type bench struct {
	measure.Program
	world *world.World
}

func main() {
	b := &bench{Name: "bench", Timeout: 2 * time.Hour}
	b.Sections = []measure.Section{
		{Name: "cost", Run: func(ctx context.Context) error { return measureCost(ctx, b.currentSizes(), &b.Report) }},
		{Name: "hold", Run: b.withSharedWorld(measureHolds)},
		{Name: "nodes", Run: b.withSharedWorld(measureNodes)},
		{Name: "requests", Run: b.withSharedWorld(measureRequests)},
		{Name: "handler", Run: func(ctx context.Context) error { return measureHandler(ctx, &b.Report) }},
	}
	b.End = b.stop
	b.Main()
}

func (b *bench) currentSizes() sizes {
	if b.Short {
		return short
	}
	return long
}

func (b *bench) withSharedWorld(
	section func(context.Context, *world.World, sizes, *measure.Report) error,
) func(context.Context) error {
	return func(ctx context.Context) (err error) {
		if b.world == nil {
			options := world.Options{MCS: &mcsstandin.Options{}}
			options.Settings.Namespaces = slices.Concat(
				[]string{"hold"}, measure.Numbered("nodes", 2), measure.Numbered("requests", 2))
			options.Settings.Range.CIDRs = []string{routedRange}
			if b.world, err = world.StartWith(ctx, options); err != nil {
				return err
			}
		}
		return section(ctx, b.world, b.currentSizes(), &b.Report)
	}
}

func (b *bench) stop() error {
	if b.world == nil {
		return nil
	}
	return b.world.Stop()
}
