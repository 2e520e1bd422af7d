package disasters

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// invocation is a command line.
type invocation struct {
	// name is what the outcomes are counted by, and arguments is the rest of the line.
	name, arguments string
	// selected is nil for the whole namespace.
	selected []*disk
	isDryRun bool
	run      func(*drtest.Command) run.Report
}

// ending is what the admin has seen in all runs of an invocation.
type ending struct {
	// err is that of the last run.
	err error
	// succeeded are the disks for which a run has reported success, and doubts has what was accepted until then.
	succeeded []*disk
	doubts    map[*disk][]volume.DoubtKind
	// output is what the last run has printed.
	output string
}

// execute may kill the first runs of a command. It repeats the command after a kill, and also with --accept for as long
// as new doubts come up.
func (w *world) execute(i invocation) ending {
	e := ending{doubts: map[*disk][]volume.DoubtKind{}}
	var accepted []volume.DoubtKind
	for {
		c := w.command(i.selected).Accepting(accepted...)
		if c.DryRun = i.isDryRun; !i.isDryRun && w.oneIn(3) {
			w.killAfter(c, 1+w.random.IntN(pick(w, []int{8, 25, 60})))
		}
		// Points are named after the time, which stands still while nothing waits.
		time.Sleep(time.Millisecond)
		report := i.run(c)
		e.err, e.output = report.Err(), c.Output()
		w.noteRun(i, c, report)
		raised := w.addResults(&e, report, accepted)
		switch {
		case c.IsKilled():
			w.count("%s: killed", i.name)
			w.passSome()
		case e.err != nil && len(raised) > 0:
			w.count("%s: doubt %v", i.name, raised)
			accepted = append(accepted, raised...)
		case e.err != nil:
			w.count("%s: refused or failed", i.name)
			w.note("error: %.300s", strings.ReplaceAll(e.err.Error(), "\n", "; "))
			return e
		default:
			w.count("%s: succeeded", i.name)
			return e
		}
	}
}

func (w *world) command(selected []*disk) *drtest.Command {
	var names []string
	for _, d := range selected {
		if slices.ContainsFunc(w.disks, func(other *disk) bool { return other != d && other.claim == d.claim }) {
			names = append(names, drtest.PVOf(d.id))
		} else {
			names = append(names, d.claim)
		}
	}
	c := w.Command(names...)
	c.Timeout, c.Interval = 2*time.Minute, 4*time.Second
	if selected == nil {
		c.Choices.Released = failover.LeaveReleased
	}
	return c
}

// addResults returns the kinds of doubt that haven't been accepted yet.
func (w *world) addResults(e *ending, report run.Report, accepted []volume.DoubtKind) (raised []volume.DoubtKind) {
	for _, result := range report.Results {
		d := w.diskOf(result.Image)
		for _, kind := range result.Doubts {
			switch {
			case !slices.Contains(accepted, kind):
				raised = append(raised, kind)
			case !slices.Contains(e.succeeded, d):
				e.doubts[d] = append(e.doubts[d], kind)
			}
		}
		if d != nil && result.Outcome == run.Succeeded && !slices.Contains(e.succeeded, d) {
			e.succeeded = append(e.succeeded, d)
		}
	}
	slices.Sort(raised)
	return slices.Compact(raised)
}

// diskOf takes POOL/NAME, and returns nil for an image that isn't the application's.
func (w *world) diskOf(image string) *disk {
	for _, d := range w.disks {
		if image == "pool/"+d.image() {
			return d
		}
	}
	return nil
}

func (w *world) noteRun(i invocation, c *drtest.Command, report run.Report) {
	line := fmt.Sprintf("%s %s %v", i.name, i.arguments, i.selected)
	if i.selected == nil {
		line = fmt.Sprintf("%s %s --all", i.name, i.arguments)
	}
	for _, kind := range c.AcceptedDoubts {
		line += " --accept=" + string(kind)
	}
	var outcomes []string
	for _, result := range report.Results {
		outcomes = append(outcomes, fmt.Sprint(result.Claim, " ", result.Outcome, " ", result.Doubts))
	}
	if c.IsKilled() {
		w.note("%s: killed after %d writes", line, c.Writes)
	} else {
		w.note("%s: %s", line, strings.ReplaceAll(strings.Join(outcomes, ", "), " []", ""))
	}
	if w.showsOutput {
		output := fmt.Sprintf("%serror: %v", c.Output(), report.Err())
		w.lines = append(w.lines, "\t| "+strings.ReplaceAll(output, "\n", "\n\t| "))
	}
}

// keepWriting lets the application write before each of a command's writes to Ceph.
func (w *world) keepWriting(c *drtest.Command) {
	var mu sync.Mutex
	w.orderWrites(c)
	pause := c.Before
	c.Before = func(s *drtest.Site, request string) error {
		err := pause(s, request)
		if isWrite(request) && s == w.home.Site {
			mu.Lock()
			defer mu.Unlock()
			w.write()
		}
		return err
	}
}

func isWrite(request string) bool {
	operation, _, _ := strings.Cut(request, " ")
	return !slices.Contains(drtest.ReadingOperations, operation)
}

// orderWrites lets the writes to each image take a time of their own. A command works on its volumes concurrently, so
// their order would otherwise differ between two runs of a seed.
func (w *world) orderWrites(c *drtest.Command) {
	disks := slices.Clone(w.disks)
	c.Before = func(_ *drtest.Site, request string) error {
		if isWrite(request) {
			n := slices.IndexFunc(disks, func(d *disk) bool { return strings.Contains(request, d.image()) })
			time.Sleep(time.Duration(101+n) * time.Microsecond)
		}
		return nil
	}
}

// killAfter kills a command or an agent after this many more writes.
func (w *world) killAfter(c *drtest.Command, writes int) {
	last := c.Writes + writes
	w.orderWrites(c)
	c.AfterWrite = func() {
		// All writes of the same moment are counted before the decision, and nothing goes on until it is made.
		time.Sleep(time.Nanosecond)
		c.Mu.Lock()
		if c.Writes >= last {
			c.LastWrite = last
		}
		c.Mu.Unlock()
		time.Sleep(time.Nanosecond)
	}
}
