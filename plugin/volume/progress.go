package volume

import (
	"io"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/progress"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
)

// display implements run.Display.
type display struct{ *output.Progress }

func (d display) Show(work string, estimate progress.Estimate) {
	d.Progress.Show(estimate.Percent(), work+": "+estimate.String())
}

// withProgress lets a command show the progress of long work. Each function that uses the terminal has to suspend the
// bar, which would otherwise overwrite its output.
func withProgress(terminal io.Writer, plain run.Options) run.Options {
	bar := output.NewProgress(terminal)
	o := plain
	o.Display = display{bar}
	o.Print = func(line string) {
		defer bar.Suspend()()
		plain.Print(line)
	}
	o.PrintWarning = func(warning advice.Warning) {
		defer bar.Suspend()()
		plain.PrintWarning(warning)
	}
	o.Confirm = func(question string) error {
		defer bar.Suspend()()
		return plain.Confirm(question)
	}
	o.Ask = func(question string) (bool, error) {
		defer bar.Suspend()()
		return plain.Ask(question)
	}
	return o
}
