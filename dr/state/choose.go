package state

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Choice is the state that a volume gets. Its Doubts include those about the namespace as a whole.
type Choice struct {
	State

	// Err says why the volume gets no data. The other fields are then zero.
	Err error
	// Wish is what a point was chosen for. For the set of a forced failover, its AsOf is the time of the point, and
	// IsDefault is true.
	Wish      Wish
	IsDefault bool
	// IsOfGroup is true if the data has been chosen as the volume's part of the set that its whole group gets.
	IsOfGroup bool
	// IsWritten is true if an earlier run of the same command has already written the point to the image. The image
	// keeps its data then, because an application can have used it since.
	IsWritten bool
	// HasLaterWrites is true if it is known to have done so.
	HasLaterWrites bool
}

// GoesBack returns whether the data of a recovery point still has to be written.
func (c Choice) GoesBack() bool { return c.Source == Point && !c.IsWritten }

// Renew returns the choice after more data has arrived. A volume that gets its newest state gets that data too. One
// that gets a recovery point or a part of a set keeps to it, so that its group stays together, and the new data is
// among what is discarded. It is refused if its copy no longer holds that part.
func (c Choice) Renew(l *Listing) Choice {
	switch {
	case c.Source == Point && !c.IsInCopy:
		return c
	case !c.IsOfGroup:
		c.State = l.Newest
		return c
	}
	part := l.partOf(c.Set)
	if !part.Exists() {
		return Choice{Err: obstacle.Refuse("newer data has arrived in the meantime, so its copy no longer has the "+
			"set of %s. Run this command again", c.Time)}
	}
	return choosePart(l, Choice{State: l.Newest}, part)
}

// Choose is the one place that decides which data a volume gets. It returns a choice for each of the selected volumes,
// in their order, and doesn't change its arguments.
//
//   - With a time, the volumes get the newest set at or before it that they have in common, or else each gets its own
//     newest recovery point.
//   - Otherwise, the members of a consistency group get its newest whole set, and any other volume of the group gets
//     its newest state with a doubt. If the set won't do for one of its members, they all get that doubt.
//   - Any other volume gets its newest state.
func Choose(n *Namespace, wish Wish) []Choice {
	if !wish.IsNewest() {
		return choosePoints(n, wish)
	}
	var choices []Choice
	for _, l := range n.Selected {
		choices = append(choices, chooseNewest(l))
	}
	if n.IsGroup {
		preferSet(n, choices)
	}
	return choices
}

// chooseNewest doesn't finish a command that had a time, because the application's other volumes may not be selected.
// The way back to a set is the forced failover's own work.
func chooseNewest(l *Listing) Choice {
	var asked time.Time
	switch {
	case l.IsRestoreUnfinished() && !l.Restore.IsOfSet:
		asked = l.Restore.AsOf
	case l.Interrupted != nil && !l.Interrupted.IsOfSet:
		asked = l.Interrupted.AsOf
	case l.Interrupted != nil:
		s := l.findPoint(l.Interrupted.Image, l.Interrupted.Data)
		if s.Set.IsZero() {
			s.Set, s.IsInCopy = l.Newest.Set, true
		}
		return Choice{State: s, Wish: Wish{AsOf: l.Interrupted.AsOf}, IsDefault: true}
	}
	if !l.Newest.Exists() {
		return Choice{Err: l.Missing}
	}
	choice := Choice{State: l.Newest}
	const text = "a command was interrupted while it took this volume back to a recovery point"
	remedy := "To finish it, run the failover for the same volumes with " + volume.AsOfFlags(asked)
	// An image that volume restore has demoted again has the data of its point.
	isReturning := l.Restore.IsWritten && l.Image.Newest().IsOwnDemotion()
	switch isAffected := !asked.IsZero() && !isReturning && (l.Image.IsHidden || !l.Image.Exists()); {
	case isAffected && l.Image.IsPrimary():
		return Choice{Err: obstacle.Refuse("%s. %s", text, remedy)}
	case isAffected:
		choice.addDoubt(volume.Doubt{
			Kind: volume.InterruptedDoubt, Remedy: remedy,
			Text: text + ", so its newest copy can have the data that you wanted to discard",
		})
	}
	return choice
}

func (c *Choice) addDoubt(d volume.Doubt) { c.Doubts = append(slices.Clone(c.Doubts), d) }

// findPoint returns the point with this image. If it is gone, the state only has its name and its time.
func (l *Listing) findPoint(image string, at rbd.DataTime) State {
	if i := slices.IndexFunc(l.Points, func(s State) bool { return s.Point.Image == image }); i >= 0 {
		return l.Points[i]
	}
	return State{Source: Point, Time: at, Point: records.Point{Image: image, DataTime: at}}
}

// isUsable returns whether the volume is primary in this cluster, or only lacks the last steps for that.
func (l *Listing) isUsable() bool { return l.Image.IsPrimary() || l.IsBeingUndeleted() }
