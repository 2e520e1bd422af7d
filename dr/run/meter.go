package run

import (
	"context"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/progress"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Display shows the progress of the long work of a command, such as "Copying". It is only called by one goroutine.
type Display interface {
	Show(work string, estimate progress.Estimate)
	// End says that the work is over. Other work can follow.
	End()
}

const (
	meterInterval = time.Second
	// meterDelay keeps short work from being measured at all.
	meterDelay = 2 * time.Second
	// firstReadsBudget limits the time in each interval that is spent on finding out how large the volumes are.
	firstReadsBudget = meterInterval / 4
)

// gauge is the work on one volume.
type gauge struct {
	// read can make a request, so only the meter's goroutine calls it. It gets the last value of offset.
	read func(ctx context.Context, offset int64) (progress.Amount, error)
	// These fields need the meter's lock.
	offset             int64
	isOver, isComplete bool
	// Only the meter's goroutine uses these.
	amount progress.Amount
	isRead bool
}

// job is all volumes whose work overlaps in time.
type job struct {
	work   string
	began  time.Time
	gauges map[*volume.Volume]*gauge
	// open is the number of gauges that aren't over.
	open int
	// Only the meter's goroutine uses these. worked doesn't include what was done before a gauge was first read.
	worked  int64
	samples progress.Samples
}

// meter measures long work in the background, so that no step ever waits for it or gets its errors. The methods that
// steps call do nothing if it is nil.
type meter struct {
	display Display
	// shown is the job that the display has last been told about.
	shown *job
	stop  func()

	mu sync.Mutex
	// current is nil unless work is under way.
	current *job
}

// startMeter returns nil if there is no display. The caller has to call close.
func startMeter(ctx context.Context, display Display) *meter {
	if display == nil {
		return nil
	}
	m := &meter{display: display}
	ctx, cancel := context.WithCancel(ctx)
	stop := Repeat(meterInterval, func() { m.update(ctx) })
	m.stop = func() {
		cancel()
		stop()
	}
	return m
}

func (m *meter) close() {
	if m != nil {
		m.stop()
		m.display.End()
	}
}

// advance notes how far the work on a volume has come. It only uses g if that work is new.
func (m *meter) advance(work string, v *volume.Volume, offset int64, g *gauge) {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.current == nil {
		m.current = &job{work: work, began: time.Now(), gauges: map[*volume.Volume]*gauge{}}
	}
	if known := m.current.gauges[v]; known == nil || known.isOver {
		m.current.gauges[v] = g
		m.current.open++
	}
	m.current.gauges[v].offset = offset
}

// end notes that the work on a volume is over, if there was any.
func (m *meter) end(v *volume.Volume, isComplete bool) {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.current == nil {
		return
	}
	if g := m.current.gauges[v]; g != nil && !g.isOver {
		g.isOver, g.isComplete = true, isComplete
		if m.current.open--; m.current.open == 0 {
			m.current = nil
		}
	}
}

// snapshot returns the current job, and the state of each of its gauges.
func (m *meter) snapshot() (*job, map[*gauge]gauge) {
	m.mu.Lock()
	defer m.mu.Unlock()
	states := map[*gauge]gauge{}
	if m.current != nil {
		for _, g := range m.current.gauges {
			states[g] = *g
		}
	}
	return m.current, states
}

func (m *meter) update(ctx context.Context) {
	j, states := m.snapshot()
	if m.shown != nil && m.shown != j {
		m.shown = nil
		m.display.End()
	}
	if j == nil || time.Since(j.began) < meterDelay {
		return
	}
	var sum progress.Amount
	isSumKnown, deadline := true, time.Now().Add(firstReadsBudget)
	for g, state := range states {
		if isNew := !g.isRead && !state.isOver; isNew && time.Now().After(deadline) {
			isSumKnown = false
			continue
		}
		j.worked += g.update(ctx, state)
		sum.DoneBytes += g.amount.DoneBytes
		sum.TotalBytes += g.amount.TotalBytes
	}
	j.samples = j.samples.With(progress.Sample{Time: time.Now(), Bytes: j.worked})
	if isSumKnown && sum.TotalBytes > 0 && ctx.Err() == nil {
		m.shown = j
		m.display.Show(j.work, j.samples.Estimate(sum))
	}
}

// update returns how many bytes have been processed since the last call. If a read fails, the last amount stays.
func (g *gauge) update(ctx context.Context, state gauge) (worked int64) {
	before, wasRead := g.amount, g.isRead
	switch {
	case state.isComplete:
		g.amount.DoneBytes = g.amount.TotalBytes
	case state.isOver:
		g.amount.TotalBytes = g.amount.DoneBytes
	default:
		g.isRead = true
		if amount, err := g.read(ctx, state.offset); err == nil && amount.TotalBytes > 0 {
			g.amount = amount
		}
	}
	if !wasRead {
		return 0
	}
	return max(0, g.amount.DoneBytes-before.DoneBytes)
}
