package run

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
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
	// waiting has the reason of each volume that waits, by its label.
	waiting      map[string]error
	shownWaiting int
}

type summaryLine struct {
	text    string
	volumes sets.Set[string]
	shown   int
}

// startSummary returns a summary that prints its numbers regularly. The caller has to call stop.
func startSummary(total int, isBrief bool, printLine func(string)) *summary {
	s := &summary{print: printLine, total: total, waiting: map[string]error{}}
	flush := s.flush
	if isBrief {
		flush = everMoreRarely(flush)
	}
	s.stopPrinting = Repeat(summaryInterval, flush)
	return s
}

// stop prints the final numbers. It does nothing if s is nil.
func (s *summary) stop() {
	if s != nil {
		s.stopPrinting()
		s.flush()
	}
}

func (s *summary) add(label, text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, line := range s.lines {
		if line.text == text {
			line.volumes.Insert(label)
			return
		}
	}
	s.lines = append(s.lines, &summaryLine{text: text, volumes: sets.New(label)})
}

func (s *summary) setWaiting(item volume.Item, reason error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if label := item.GetVolume().Label; reason == nil {
		delete(s.waiting, label)
	} else {
		s.waiting[label] = reason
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
	if len(s.waiting) > 0 && len(s.waiting) != s.shownWaiting {
		example := s.waiting[slices.Min(slices.Collect(maps.Keys(s.waiting)))]
		s.print(fmt.Sprintf("Waiting for %d of %d volumes, such as %v", len(s.waiting), s.total, example))
	}
	s.shownWaiting = len(s.waiting)
}
