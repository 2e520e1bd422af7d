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

	// mu guards the other fields, because two steps can run at once.
	mu   sync.Mutex
	rows []row
	// failures are repeated below the table.
	failures []string
}

type row struct {
	name, text, result string
	took               time.Duration
}

// T is the test of a running step, which is one row of the table.
type T struct {
	*testing.T
	Report *Report

	abort func(cause error)
	// label precedes the notes of a subtest that runs beside others.
	label string
}

// Errorf fails the step, and keeps the reason for the report.
func (t T) Errorf(format string, args ...any) {
	t.Helper()
	t.Report.mu.Lock()
	t.Report.failures = append(t.Report.failures, fmt.Sprintf(format, args...))
	t.Report.mu.Unlock()
	t.T.Errorf(format, args...)
}

// run runs the test of one step.
func (r *Report) run(t *testing.T, name, text string, step func(T)) {
	t.Helper()
	fmt.Printf("\n== %s: %s\n", name, text)
	started, result := time.Now(), "FAILED"
	var isSkipped bool
	ok := t.Run(name, func(t *testing.T) {
		defer func() { isSkipped = t.Skipped() }()
		step(T{T: t, Report: r})
	})
	switch {
	case isSkipped:
		result = "skipped"
	case ok:
		result = "passed"
	}
	r.add(row{name, text, result, time.Since(started)})
}

// skip adds a step that was skipped.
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

// Notef prints a result of the step.
func (t T) Notef(format string, args ...any) {
	if t.label != "" {
		format = t.label + ": " + format
	}
	t.Report.Notef(format, args...)
}

// Print prints the table.
func (r *Report) Print() {
	fmt.Printf("\n== Result\n")
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "STEP\tTEST\tRESULT\tTIME")
	for _, row := range r.rows {
		fmt.Fprintf(table, "%s\t%s\t%s\t%.0fs\n", row.name, row.text, row.result, row.took.Seconds())
	}
	fmt.Fprintf(table, "\ttotal\t\t%.0fs\n", time.Since(r.started).Seconds())
	_ = table.Flush()
	for _, failure := range r.failures {
		fmt.Println(failure)
	}
}
