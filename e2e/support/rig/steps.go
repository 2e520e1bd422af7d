package rig

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// stepsVariable selects steps by their names, separated by commas. All run if it is empty.
const stepsVariable = "ROOK_CLUSTERSET_STEPS"

// cleanupTime is reserved for the cleanup.
const cleanupTime = 2 * time.Minute

// Step is a piece of a test, which continues where the previous one ended.
type Step struct {
	name, text string
	run        func(context.Context, T)
}

// NewStep returns a step. The name selects it in STEPS, and the text says what it shows.
func NewStep(name, text string, run func(context.Context, T)) Step {
	return Step{name: name, text: text, run: run}
}

// Runner runs the steps of a test.
type Runner struct {
	Report *Report
	// Overlap names a step that runs beside the following ones, and the first step that waits for it.
	Overlap struct{ Step, Until string }
	// Diagnose is called after a step has failed.
	Diagnose func(T)
}

// NewRunner returns a runner whose report starts now.
func NewRunner() *Runner { return &Runner{Report: &Report{started: time.Now()}, Diagnose: func(T) {}} }

// RunSteps runs the steps until one fails, and then calls last. The context of all of them ends when it returns.
func (r *Runner) RunSteps(t *testing.T, steps []Step, last func(context.Context, T)) (isInterrupted bool) {
	t.Helper()
	selected := Need(stepsIn(os.Getenv(stepsVariable), steps))(t)
	// An interrupt or a timeout of the test ends the current step, but not the cleanup.
	whole, end := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer end()
	if deadline, ok := t.Deadline(); ok {
		whole, end = context.WithDeadline(whole, deadline.Add(-cleanupTime))
		defer end()
	}
	ctx, cancel := context.WithCancelCause(whole)
	// The mutex keeps a late abort from failing a test that has ended.
	var mu sync.Mutex
	abort := func(cause error) {
		mu.Lock()
		defer mu.Unlock()
		if cause != nil && ctx.Err() == nil {
			t.Error(cause)
		}
		cancel(cause)
	}
	defer abort(nil)

	var overlapping sync.WaitGroup
	for _, s := range steps {
		if s.name == r.Overlap.Until {
			overlapping.Wait()
		}
		if t.Failed() || len(selected) > 0 && !slices.Contains(selected, s.name) {
			r.Report.skip(s.name, s.text)
			continue
		}
		run := func() {
			r.Report.run(t, s.name, s.text, func(st T) {
				st.abort = abort
				defer func() {
					if st.Failed() {
						r.Diagnose(st)
					}
				}()
				s.run(ctx, st)
			})
		}
		if s.name == r.Overlap.Step {
			overlapping.Go(run)
		} else {
			run()
		}
	}
	overlapping.Wait()
	last(whole, T{T: t, Report: r.Report, abort: abort})
	return whole.Err() != nil
}

// Abort ends whichever step is running and fails the test, for a fault that no wait would notice.
func (t T) Abort(cause error) { t.abort(cause) }

// AbortOn keeps calling a check until the context ends, and aborts the test with its first error.
func (t T) AbortOn(ctx context.Context, hopeless func() error) {
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(5 * time.Second):
			}
			if err := hopeless(); err != nil {
				t.Abort(err)
				return
			}
		}
	}()
}

// Together runs a subtest for each name at the same time. If one fails, the test is aborted, which ends the others.
func (t T) Together(names []string, do func(i int, st T)) {
	var all sync.WaitGroup
	for i, name := range names {
		all.Go(func() {
			if !t.Run(name, func(sub *testing.T) { do(i, T{T: sub, Report: t.Report, abort: t.abort, label: name}) }) {
				t.Abort(errors.New(name + " has failed"))
			}
		})
	}
	all.Wait()
	if t.Failed() {
		t.FailNow()
	}
}

// stepsIn returns the names in a comma-separated list. If one of them isn't the name of a step, the error lists the
// valid names.
func stepsIn(list string, steps []Step) ([]string, error) {
	if list == "" {
		return nil, nil
	}
	var known []string
	for _, s := range steps {
		known = append(known, s.name)
	}
	names := strings.Split(list, ",")
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("this test has no step %q; its steps are %s", name, strings.Join(known, ", "))
		}
	}
	return names, nil
}
