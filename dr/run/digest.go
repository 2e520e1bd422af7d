package run

import (
	"fmt"
	"slices"
	"sync"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// digest collects the messages that come before a question about many volumes, so that they fit on one screen. Only
// the first message of each kind is shown, with the number of the others. The report has all of them.
type digest struct {
	mu sync.Mutex
	// kinds are in the order of their first messages.
	kinds []*messageKind
}

// messageKind is the messages that have the same format string. They are either all lines or all warnings.
type messageKind struct {
	name     string
	lines    []string
	warnings []advice.Warning
}

// BeginDigest keeps the remarks and warnings back if that is a large number of volumes, and sums them up before the
// next question. The warnings that this leaves out are shown by ShowWithheldOf, or else when the command ends.
func (r *Runner) BeginDigest(volumes int) {
	if r.areTooManyToShow(volumes) || r.Brief && volumes > fewVolumes {
		r.digest = &digest{}
	}
}

// HasDigest returns whether messages are being kept back.
func (r *Runner) HasDigest() bool { return r.digest != nil }

// PrintLike prints a line, or adds it to the digest as a message of this kind.
func (r *Runner) PrintLike(kind, line string) {
	if r.digest == nil {
		r.Print(line)
		return
	}
	r.digest.update(kind, func(k *messageKind) { k.lines = append(k.lines, line) })
}

func (r *Runner) warnLike(kind string, warning advice.Warning) {
	if r.digest == nil {
		r.showWarning(warning)
		return
	}
	r.digest.update("warning: "+kind, func(k *messageKind) { k.warnings = append(k.warnings, warning) })
}

func (d *digest) update(name string, change func(*messageKind)) {
	d.mu.Lock()
	defer d.mu.Unlock()
	i := slices.IndexFunc(d.kinds, func(k *messageKind) bool { return k.name == name })
	if i < 0 {
		i, d.kinds = len(d.kinds), append(d.kinds, &messageKind{name: name})
	}
	change(d.kinds[i])
}

// EndDigest shows what has been kept back since BeginDigest. It does nothing if there is no digest.
func (r *Runner) EndDigest() {
	if r.digest == nil {
		return
	}
	kinds := r.digest.kinds
	if r.digest = nil; len(kinds) == 0 {
		return
	}
	for _, k := range kinds {
		switch others := len(k.lines) + len(k.warnings) - 1; {
		case others > 0 && len(k.lines) > 0:
			r.Print(fmt.Sprintf("%s (and %d more like this)", k.lines[0], others))
		case others > 0:
			r.Print(fmt.Sprintf("%s (and %d more like this)", k.warnings[0], others))
			r.withheld = append(r.withheld, k.warnings...)
		case len(k.lines) > 0:
			r.Print(k.lines[0])
		default:
			r.showWarning(k.warnings[0])
		}
	}
	r.Print("To see the details of each volume, add --verbose or -o json.")
}

// ShowWithheldOf shows the warnings about a volume that a digest has only counted.
func (r *Runner) ShowWithheldOf(item volume.Item) {
	isOfVolume := func(w advice.Warning) bool { return w.Subject == item.GetVolume().Label }
	r.notesMu.Lock()
	defer r.notesMu.Unlock()
	for _, warning := range volume.Filter(r.withheld, isOfVolume) {
		r.showWarning(warning)
	}
	r.withheld = slices.DeleteFunc(r.withheld, isOfVolume)
}

// showWithheld shows the warnings that a digest has only counted, because the user has to act on each of them.
func (r *Runner) showWithheld() {
	r.EndDigest()
	for _, warning := range advice.MergeWarnings(r.withheld) {
		r.showWarning(warning)
	}
}
