package output

import (
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"
)

// lineInterval is the time before the first line about some work, and between two lines.
const lineInterval = 30 * time.Second

// Progress shows how far some work has come: as a bar on a terminal, and otherwise as a line now and then. It is safe
// for concurrent use.
type Progress struct {
	out io.Writer
	// screen is the terminal without the escaping of control characters, or nil if out isn't a terminal.
	screen io.Writer

	mu sync.Mutex
	// suspensions counts the callers that are using the terminal.
	suspensions int
	// nextLine is zero between two pieces of work.
	nextLine time.Time
	bar      *bar
}

// NewProgress returns a Progress that doesn't show anything yet.
func NewProgress(out io.Writer) *Progress {
	p := &Progress{out: out}
	if t, ok := out.(Terminal); ok && t.Colours && os.Getenv("TERM") != "dumb" {
		p.screen = t.Writer
	}
	return p
}

// Show reports the present state of the work. The text must not come from a cluster.
func (p *Progress) Show(percent int, text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch now := time.Now(); {
	case p.suspensions > 0:
	case p.screen != nil:
		if p.bar == nil {
			p.bar = startBar(p.screen, widthOf(p.out), text)
		}
		p.bar.set(percent, text)
	case p.nextLine.IsZero():
		p.nextLine = now.Add(lineInterval)
	case !now.Before(p.nextLine):
		p.nextLine = now.Add(lineInterval)
		PrintText(p.out, "", text+".")
	}
}

// End removes the bar, because the work is over.
func (p *Progress) End() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.nextLine = time.Time{}
	p.removeBar()
}

// Suspend clears the terminal's last line for a message or a question. The first call of Show after resume draws the
// bar again.
func (p *Progress) Suspend() (resume func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.suspensions++
	p.removeBar()
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.suspensions--
	}
}

func (p *Progress) removeBar() {
	if p.bar != nil {
		p.bar.Abort(true)
		p.bar.container.Wait()
		p.bar = nil
	}
}

type bar struct {
	*mpb.Bar

	container *mpb.Progress
	text      atomic.Pointer[string]
}

func startBar(screen io.Writer, width int, text string) *bar {
	// NewProgress has already decided that this is a terminal.
	b := &bar{container: mpb.New(mpb.WithOutput(screen), mpb.WithWidth(width), mpb.ForceTTY(), mpb.WithAutoRefresh())}
	b.text.Store(&text)
	// A bar that is created with its total would end by itself when it is full, and stay on the screen.
	b.Bar = b.container.AddBar(0, mpb.BarWidth(width/3),
		mpb.AppendDecorators(decor.Any(func(decor.Statistics) string { return *b.text.Load() })))
	b.SetTotal(100, false)
	return b
}

func (b *bar) set(percent int, text string) {
	b.text.Store(&text)
	b.SetCurrent(int64(percent))
}
