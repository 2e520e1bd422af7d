package run

import (
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"
)

const (
	// manyVolumes is the number of volumes above which progress is shown as a summary.
	manyVolumes     = 10
	summaryInterval = 5 * time.Second
)

// summary counts the volumes that have reached each point, instead of printing a line for each of them.
type summary struct {
	print func(line string)
	total int

	stopPrinting func()

	mu sync.Mutex
	// lines are in the order in which they were first reached.
	lines []*summaryLine
	// waiting is the number of volumes that wait, and example is the reason why one of them does.
	waiting, shownWaiting int
	example               error
}

type summaryLine struct {
	text    string
	volumes sets.Set[string]
	shown   int
}

// startSummary returns a summary that prints its numbers regularly. The caller has to call stop.
func startSummary(total int, printLine func(string)) *summary {
	s := &summary{print: printLine, total: total}
	s.stopPrinting = Repeat(summaryInterval, s.flush)
	return s
}

// stop prints the final numbers. It does nothing if s is nil.
func (s *summary) stop() {
	if s != nil {
		s.stopPrinting()
		s.flush()
	}
}

func (s *summary) add(volume, text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, line := range s.lines {
		if line.text == text {
			line.volumes.Insert(volume)
			return
		}
	}
	s.lines = append(s.lines, &summaryLine{text: text, volumes: sets.New(volume)})
}

func (s *summary) setWaiting(reasons []error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.waiting = len(reasons); s.waiting > 0 {
		s.example = reasons[0]
	}
}

// flush prints the numbers that have changed. It does nothing if s is nil.
func (s *summary) flush() {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, line := range s.lines {
		if line.shown != len(line.volumes) {
			line.shown = len(line.volumes)
			s.print(fmt.Sprintf("%d of %d volumes: %s", line.shown, s.total, line.text))
		}
	}
	if s.waiting > 0 && s.waiting != s.shownWaiting {
		s.print(fmt.Sprintf("Waiting for %d of %d volumes, such as %v", s.waiting, s.total, s.example))
	}
	s.shownWaiting = s.waiting
}
