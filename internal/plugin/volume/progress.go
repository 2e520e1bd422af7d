package volume

import (
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
)

const (
	// manyVolumes is the number above which progress is shown as a summary.
	manyVolumes     = 10
	summaryInterval = 5 * time.Second
)

// summary counts the volumes that have reached each step, instead of printing a line for each of them.
type summary struct {
	print func(line string)
	total int

	mu sync.Mutex
	// steps are in the order in which they were first reached.
	steps []*summaryStep
	// waiting is the number of volumes that wait, and example the reason of one of them.
	waiting, shownWaiting int
	example               error
}

type summaryStep struct {
	text    string
	volumes sets.Set[string]
	shown   int
}

// summarize returns a run that sums up its progress if it has many volumes. The caller has to call stop.
func (r Run) summarize(total int) (_ Run, stop func()) {
	if total <= manyVolumes || r.Verbose || r.DryRun {
		return r, func() {}
	}
	s, confirm := &summary{print: r.Print, total: total}, r.Confirm
	r.summary = s
	r.Confirm = func(question string) error {
		s.flush()
		return confirm(question)
	}
	done := make(chan struct{})
	var ticking sync.WaitGroup
	ticking.Go(func() {
		for ticks := time.Tick(summaryInterval); ; {
			select {
			case <-ticks:
				s.flush()
			case <-done:
				s.flush()
				return
			}
		}
	})
	return r, func() {
		close(done)
		ticking.Wait()
	}
}

// say prints something about a volume that the user has to see.
func (r Run) say(v named, format string, args ...any) {
	r.Print(v.name() + ": " + fmt.Sprintf(format, args...))
}

// progress is say for a routine step, whose text is the same for many volumes.
func (r Run) progress(v named, format string, args ...any) {
	if r.summary == nil {
		r.say(v, format, args...)
		return
	}
	r.summary.add(v.name(), fmt.Sprintf(format, args...))
}

func (s *summary) add(volume, text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, step := range s.steps {
		if step.text == text {
			step.volumes.Insert(volume)
			return
		}
	}
	s.steps = append(s.steps, &summaryStep{text: text, volumes: sets.New(volume)})
}

func (s *summary) setWaiting(reasons []error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.waiting = len(reasons); s.waiting > 0 {
		s.example = reasons[0]
	}
}

// flush prints the numbers that have changed. It does nothing without a summary.
func (s *summary) flush() {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, step := range s.steps {
		if step.shown != len(step.volumes) {
			step.shown = len(step.volumes)
			s.print(fmt.Sprintf("%d of %d volumes: %s", step.shown, s.total, step.text))
		}
	}
	if s.waiting > 0 && s.waiting != s.shownWaiting {
		s.print(fmt.Sprintf("Waiting for %d of %d volumes, such as %v", s.waiting, s.total, s.example))
	}
	s.shownWaiting = s.waiting
}
