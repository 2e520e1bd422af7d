package rig

import (
	"fmt"
	"os"
	"sync"
	"testing"
	"text/tabwriter"
	"time"
)

// Report prints the progress, and a table at the end.
type Report struct {
	started time.Time

	// mu guards the other fields, because two points can run at once.
	mu   sync.Mutex
	rows []row
	// failures are repeated below the table.
	failures []string
}

type row struct {
	name, text, result string
	took               time.Duration
}

// Point is one row of the table, with the test that checks it.
type Point struct {
	*testing.T
	Report *Report
	// Abort ends whichever point is running and fails the test, for a fault that no wait would notice.
	Abort func(cause error)
}

// Errorf fails the point, and keeps the reason for the report.
func (p Point) Errorf(format string, args ...any) {
	p.Helper()
	p.Report.mu.Lock()
	p.Report.failures = append(p.Report.failures, fmt.Sprintf(format, args...))
	p.Report.mu.Unlock()
	p.T.Errorf(format, args...)
}

// run runs the test of one point.
func (r *Report) run(t *testing.T, name, text string, proof func(p Point)) bool {
	t.Helper()
	fmt.Printf("\n== %s: %s\n", name, text)
	started, result := time.Now(), "FAILED"
	var isSkipped bool
	ok := t.Run(name, func(t *testing.T) {
		defer func() { isSkipped = t.Skipped() }()
		proof(Point{T: t, Report: r})
	})
	switch {
	case isSkipped:
		result = "skipped"
	case ok:
		result = "passed"
	}
	r.add(row{name, text, result, time.Since(started)})
	return ok
}

// skip adds a point that was skipped.
func (r *Report) skip(name, text string) {
	r.add(row{name: name, text: text, result: "skipped"})
}

func (r *Report) add(result row) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.rows = append(r.rows, result)
}

// Notef prints a line with the elapsed time.
func (r *Report) Notef(format string, args ...any) {
	fmt.Printf("   %5.0fs  %s\n", time.Since(r.started).Seconds(), fmt.Sprintf(format, args...))
}

// Notef prints a result of the point.
func (p Point) Notef(format string, args ...any) { p.Report.Notef(format, args...) }

// print prints the table.
func (r *Report) print() {
	fmt.Printf("\n== Result\n")
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "POINT\tTEST\tRESULT\tTIME")
	for _, row := range r.rows {
		fmt.Fprintf(table, "%s\t%s\t%s\t%.0fs\n", row.name, row.text, row.result, row.took.Seconds())
	}
	fmt.Fprintf(table, "\ttotal\t\t%.0fs\n", time.Since(r.started).Seconds())
	_ = table.Flush()
	for _, failure := range r.failures {
		fmt.Println(failure)
	}
}
