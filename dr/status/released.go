package status

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file sums the released volumes up, because a namespace that makes a PVC for each build soon has hundreds.

// maxListedReleased is the number of released volumes up to which each has its own row and message.
const maxListedReleased = 3

// leftover is what the sum needs to know about a released volume.
type leftover struct {
	// size is the provisioned size, or zero if neither image could be read. The used size would take a request that
	// visits each image's objects.
	size int64
	// isSetAside is true if volume prune only deletes the volume by name, and isUnused if the application has yet to
	// use it, so that we don't suggest deleting it.
	isSetAside, isUnused bool
}

func leftoverOf(v *volume.Volume) leftover {
	return leftover{
		size:       max(v.From.Image.Size, v.To.Image.Size),
		isSetAside: v.From.IsSetAside() || v.To.IsSetAside(),
		isUnused:   v.Original().IsUnused(),
	}
}

// isOnlyReleased is false for a released volume that has a problem, which must not disappear in a sum.
func isOnlyReleased(v Status) bool { return v.State == Released }

// foldsReleased returns whether the sum takes the place of the rows and messages of the released volumes.
func (report *Report) foldsReleased(view View) bool {
	isNamed := len(report.Selection.Names) > 0
	return !view.IsVerbose && !isNamed && len(volume.Filter(report.Volumes, isOnlyReleased)) > maxListedReleased
}

// sumUpReleased returns the line about all released volumes, which is zero if there are none.
func (report *Report) sumUpReleased(view View, h headline, now time.Time) advice.Text {
	released := volume.Filter(report.Volumes, isOnlyReleased)
	if len(released) == 0 {
		return advice.Text{}
	}
	text := fmt.Sprintf("%d released volumes%s keep their data, with %s.", len(released),
		describePlace(released, view), describeSize(released))
	if len(released) == 1 {
		text = fmt.Sprintf("1 released volume%s keeps its data, with %s.", describePlace(released, view),
			describeSize(released))
	}
	dated := volume.Filter(released, func(v Status) bool { return !v.Released.Since.IsZero() })
	if len(dated) > 1 {
		oldest := slices.MinFunc(dated, func(a, b Status) int { return a.Released.Since.Compare(b.Released.Since) })
		text += fmt.Sprintf(" The oldest was released %s ago.", since(oldest.Released.Since, now))
	}
	if report.foldsReleased(view) {
		text += " --verbose lists them, and says how to get each one back."
	}
	if setAside := volume.Filter(released, func(v Status) bool { return v.leftover.isSetAside }); len(setAside) > 0 {
		text += fmt.Sprintf(" A failback has set %s aside, which volume prune only deletes by name.",
			volume.Count(len(setAside)))
	}

	spare := volume.Filter(released, func(v Status) bool { return !v.leftover.isSetAside && !v.leftover.isUnused })
	// volume prune needs both clusters.
	if h.isDisaster || report.Sites[0].Err != nil || report.Sites[1].Err != nil || len(spare) == 0 {
		return advice.Text{Words: text}
	}
	return report.recommendPrune(spare).After(text + " To free the space, run")
}

// recommendPrune doesn't repeat the names that the user has given, because the command refuses a volume in use.
func (report *Report) recommendPrune(spare []Status) advice.Command {
	selection := report.Selection
	if len(selection.Names) > 0 {
		selection.Names = nil
		for _, v := range spare {
			selection.Names = append(selection.Names, pvc.VolumePrefix+v.PersistentVolume)
		}
	}
	words := []string{"prune", report.Sites[0].Name, report.Sites[1].Name}
	return advice.Volume(append(words, selection.Arguments()...)...)
}

func describeSize(released []Status) string {
	var size int64
	isComplete := true
	for _, v := range released {
		size += v.leftover.size
		isComplete = isComplete && v.leftover.size > 0
	}
	switch {
	case size == 0:
		return "a size that couldn't be read"
	case !isComplete:
		return "at least " + volume.FormatBytes(size) + " provisioned in each cluster"
	}
	return volume.FormatBytes(size) + " provisioned in each cluster"
}

// describePlace names the namespace with the most released volumes, unless the user has selected one.
func describePlace(released []Status, view View) string {
	if view.Namespace != "" {
		return ""
	}
	byNamespace := volume.GroupBy(released, func(v Status) string { return v.Namespace })
	largest := slices.MaxFunc(slices.Sorted(maps.Keys(byNamespace)),
		func(a, b string) int { return len(byNamespace[a]) - len(byNamespace[b]) })
	if len(byNamespace) == 1 {
		return " in namespace " + largest
	}
	return fmt.Sprintf(" in %d namespaces (%d in %s)", len(byNamespace), len(byNamespace[largest]), largest)
}
