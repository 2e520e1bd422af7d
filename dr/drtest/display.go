package drtest

import "github.com/rook-clusterset/rook-clusterset/dr/progress"

// Display records what a command shows about its long work. Only read it after the command has ended.
type Display struct {
	// Shown has the estimates by the name of their work.
	Shown map[string][]progress.Estimate
	// IsVisible is true between Show and End.
	IsVisible bool
}

// WatchProgress gives the command a Display.
func (c *Command) WatchProgress() *Display {
	d := &Display{Shown: map[string][]progress.Estimate{}}
	c.Display = d
	return d
}

// Show implements run.Display.
func (d *Display) Show(work string, estimate progress.Estimate) {
	d.Shown[work], d.IsVisible = append(d.Shown[work], estimate), true
}

// End implements run.Display.
func (d *Display) End() { d.IsVisible = false }
