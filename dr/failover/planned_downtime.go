package failover

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/verify"
)

// This file has what a planned failover says about the application's downtime. docs/use/failover.md has the formula.

// checksAndPromotion is roughly the part of the downtime that doesn't depend on the volumes' data.
const checksAndPromotion = time.Second

// downtime has the measurements of a failover with a preparation.
type downtime struct {
	// transferBegan is when the preparation took a snapshot, and transfer is how long that took to arrive.
	transferBegan time.Time
	transfer      time.Duration
	// stopped is when the preparation saw that the volumes were unused. It is zero if it didn't wait for that.
	stopped time.Time
}

func (d *downtime) beginTransfer(context.Context, []*move) error {
	d.transferBegan = time.Now()
	return nil
}

func (d *downtime) endTransfer(context.Context, []*move) error {
	d.transfer = time.Since(d.transferBegan)
	return nil
}

// estimateDowntime tells the user what to expect, before the application stops if there is a preparation. An estimate
// that fails is no reason to give up the failover.
func (f *plannedFailover) estimateDowntime(ctx context.Context, moves []*move) error {
	scan, err := verify.PlanScan(ctx, f.Runner, moves)
	isWorthSaying := f.choices.WaitsForStop || scan.LacksMaps
	var scanTime time.Duration
	if err == nil && isWorthSaying {
		scanTime, err = scan.Duration(ctx)
	}
	f.FlushProgress()
	if err != nil {
		f.Warn("the downtime couldn't be estimated: %v", err)
		return ctx.Err()
	}
	// --skip-comparison asks the first cluster for each object twice, to find writes after the demotion.
	if !f.choices.WaitsForStop || f.choices.SkipComparison {
		scanTime *= 2
	}
	// The last snapshot and the demotion each need a transfer.
	transfers := 2
	if slices.ContainsFunc(moves, (*move).Differs) {
		// A repair after the stop needs another one, and has a comparison before and after it.
		transfers++
		scanTime *= 3
	}
	switch transfer := f.downtime.transfer; {
	case f.choices.WaitsForStop && !f.DryRun:
		total := time.Duration(transfers)*transfer + scanTime + checksAndPromotion
		f.Announce("Expect a downtime of about %s, which includes %d transfers of %s each, and %s to check %d "+
			"objects. It will be longer if the application writes a lot before it stops.",
			total.Round(time.Second), transfers, formatDuration(transfer),
			formatDuration(scanTime), scan.Objects)
	case isWorthSaying:
		f.Announce("Checking %d objects adds about %s to the downtime, apart from the time to read and transfer data.",
			scan.Objects, formatDuration(scanTime))
	}
	return nil
}

// reportDowntime prints the downtime of a prepared failover, if all of its volumes have been promoted.
func (f *plannedFailover) reportDowntime(moves []*move) {
	if f.downtime.stopped.IsZero() || f.Report().Err() != nil {
		return
	}
	var longest time.Duration
	for _, m := range moves {
		longest = max(longest, m.promoted.Sub(f.downtime.stopped))
	}
	if longest > 0 {
		f.FlushProgress()
		f.Announce("The downtime was %s, from when the volumes were unused in %s until they were ready in %s.",
			formatDuration(longest), moves[0].From.Cluster.Name, moves[0].To.Cluster.Name)
	}
}

// formatDuration shows tenths of a second only where they matter.
func formatDuration(d time.Duration) string {
	if d < 10*time.Second {
		return fmt.Sprintf("%.1fs", d.Seconds())
	}
	return d.Round(time.Second).String()
}
