package main

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/measure"
)

type fault struct {
	name string
	// inject causes the fault, and returns after its end.
	inject func(ctx context.Context, e *environment, counts *callCounts) error
	// maxFailed limits the number of failed calls for new OSDs. No update may fail. allowUnserved allows writes that
	// the API server does not serve. allowRejected allows new OSDs to be denied until their address is known.
	maxFailed                    int
	allowUnserved, allowRejected bool
	// long faults are excluded by -short.
	long bool
	// maxRate limits the updates per second if the fault itself causes load. Zero means the normal rate.
	maxRate int
	// onlyUpdates is set if the load creates no OSDs.
	onlyUpdates bool
	// baseline is set if nothing fails, so all updates must be sent in time.
	baseline bool
}

type faultResult struct {
	fault
	*callCounts
	took     time.Duration
	restarts int
}

// runFault causes the fault under load, and waits until all replicas are ready again.
func (e *environment) runFault(ctx context.Context, f fault) (faultResult, error) {
	o := faultResult{fault: f}
	restarts := e.pods.restartCount()
	var err error
	o.callCounts, err = e.traffic.load(ctx, f, func(ctx context.Context, counts *callCounts) error {
		started := time.Now()
		err := f.inject(ctx, e, counts)
		o.took = time.Since(started)
		return err
	})
	if err != nil {
		return o, fmt.Errorf("%s: %w", f.name, err)
	}
	if err := e.pods.waitReady(ctx); err != nil {
		return o, fmt.Errorf("%s: %w", f.name, err)
	}
	o.restarts = e.pods.restartCount() - restarts
	return o, nil
}

func (o faultResult) ok() bool {
	return o.wrong == 0 && o.failedUpdates == 0 && o.failed <= o.maxFailed && (o.allowUnserved || o.unserved == 0) &&
		(o.allowRejected || o.rejected == 0)
}

func (o faultResult) row() []string {
	return []string{
		o.name, measure.Seconds(o.took), strconv.Itoa(o.sent), strconv.Itoa(o.created), strconv.Itoa(o.connections),
		strconv.Itoa(o.failed), strconv.Itoa(o.maxFailed), strconv.Itoa(o.failedUpdates),
		countOf(o.unserved, o.allowUnserved), countOf(o.rejected, o.allowRejected),
		strconv.Itoa(o.wrong), measure.Seconds(o.slowest), strconv.Itoa(o.restarts),
	}
}

// countOf formats a count, and shows if it must be zero.
func countOf(count int, allowed bool) string {
	if allowed {
		return strconv.Itoa(count)
	}
	return fmt.Sprintf("%d of 0", count)
}

var faultHeader = []string{
	"fault", "duration", "writes", "new OSDs", "connections", "failed", "allowed", "failed updates", "not served",
	"rejected", "wrong addresses",
	"slowest write", "restarts",
}

// report prints the results, and compares them with the limits.
func report(r *measure.Report, title string, results []faultResult) {
	rows := [][]string{faultHeader}
	for _, o := range results {
		rows = append(rows, o.row())
	}
	r.Table(title, rows...)
	for _, o := range results {
		text := fmt.Sprintf("%s: no wrong address, no failed update, and not more failed calls than allowed", o.name)
		if o.first != "" {
			text += fmt.Sprintf(" (%.300s)", o.first)
		}
		r.Check(o.ok(), text)
	}
}
