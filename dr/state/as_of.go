package state

import (
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file chooses the recovery points for a time.

// choosePoints returns a choice for each of the selected volumes.
func choosePoints(n *Namespace, wish Wish) []Choice {
	together := group.Points{}
	for _, l := range volume.Filter(n.Selected, func(l *Listing) bool { return !l.IsApart }) {
		together[l.Location] = l.Kept()
	}
	eligible := together.ForAsOf(wish.AsOf)
	var choices []Choice
	for _, l := range n.Selected {
		own := points.List(eligible[l.Location])
		if l.IsApart {
			own = l.Kept()
		}
		choices = append(choices, choosePoint(l, own, wish))
	}
	if n.IsGroup {
		doubtUnlessOneSet(n, choices)
	}
	return choices
}

// choosePoint keeps to the point that an earlier run of the same command has chosen.
func choosePoint(l *Listing, eligible points.List, wish Wish) Choice {
	if l.PointsErr != nil {
		return Choice{Err: l.PointsErr}
	}
	earlier := l.findPoint(l.Restore.Point, l.Restore.Data)
	keepData := Choice{State: earlier, Wish: wish, IsWritten: true, HasLaterWrites: l.hasLaterWrites}
	keepData.Doubts = nil
	if l.Restore.AsOf.Equal(wish.AsOf) {
		switch {
		case wish.isWritten(l) && (!l.hasLaterWrites || !wish.goesBackAgain()):
			return keepData
		case wish.isInterrupted(l) && earlier.Point.IsFinished():
			return Choice{State: earlier, Wish: wish}
		}
	}
	point, err := eligible.AsOf(wish.AsOf, l.Cluster.Name)
	if err != nil {
		return Choice{Err: l.explainNoPoint(err, wish.AsOf)}
	}
	choice := Choice{State: l.findPoint(point.Image, point.DataTime), Wish: wish}
	switch {
	case l.hasGoneBackUnrecorded(point, wish):
		choice.IsWritten, choice.Doubts = true, nil
	case !wish.goesBackAgain() || !wish.hasFinished(l):
	case !l.hasLaterWrites && point.Image == l.Restore.Point:
		return keepData
	default:
		choice.addDoubt(l.doubtOfRepetition(point))
	}
	return choice
}

// doubtOfRepetition is for a volume that would go back once more, although the same --as-of has already taken it back.
func (l *Listing) doubtOfRepetition(point records.Point) volume.Doubt {
	text := fmt.Sprintf("a command with the same --as-of gave it the data of %s, and finished at %s", l.Restore.Data,
		volume.FormatAsOf(l.Restore.Changed))
	if l.hasLaterWrites {
		text += ". It has been written to since"
	}
	return volume.Doubt{
		Kind:   volume.RepeatedDoubt,
		Text:   fmt.Sprintf("%s. This command would discard its present data for that of %s", text, point.DataTime),
		Remedy: "If you have only run the command again to be sure, the earlier one has already done the work",
	}
}

// explainNoPoint replaces the refusal of a volume that this cluster has only got after the time.
func (l *Listing) explainNoPoint(err error, at time.Time) error {
	// A resync replaces the image, and the PersistentVolume can have been lost and written again.
	since := rbd.ParseTime(l.Image.Created)
	if !l.Image.Exists() || !since.After(at) || l.HasPV() && !l.PV.CreationTimestamp.After(at) {
		return err
	}
	text := fmt.Sprintf("it didn't exist at %s, or wasn't protected yet, so it has no recovery point of that time",
		at.UTC().Format(time.RFC3339))
	if len(l.Points) == 0 {
		return obstacle.Refuse("%s", text)
	}
	return obstacle.Refuse("%s. Its oldest one is of %s", text, l.Points[0].Time)
}

// hasGoneBackUnrecorded recognizes a finished command in the stored format 2, which has no records.Restore.
func (l *Listing) hasGoneBackUnrecorded(point records.Point, wish Wish) bool {
	if l.Restore.Exists() || !l.isUsable() || l.Image.IsHidden || !l.Newest.Time.Time.Equal(point.Time) {
		return false
	}
	discarded := volume.Filter(l.Kept(), func(p records.Point) bool { return !p.DiscardedFor.IsZero() })
	// A volume that got a new image hasn't discarded anything.
	return len(discarded) == 0 ||
		slices.ContainsFunc(discarded, func(p records.Point) bool { return p.DiscardedFor.Equal(wish.AsOf) })
}

// doubtUnlessOneSet doubts the points of a consistency group that aren't from the set which most of them are from.
func doubtUnlessOneSet(n *Namespace, choices []Choice) {
	counts := map[int64]int{}
	var main time.Time
	for i, c := range choices {
		if c.Err != nil || c.Set.IsZero() || n.Selected[i].IsApart {
			continue
		}
		// What keeps its data can't give way.
		if counts[c.Set.UnixNano()]++; c.IsWritten {
			counts[c.Set.UnixNano()] += len(choices)
		}
		if counts[c.Set.UnixNano()] > counts[main.UnixNano()] {
			main = c.Set
		}
	}
	// A state that has been discarded is what the application had, and not a new combination.
	isDiscarded := func(c Choice) bool { return !c.Point.DiscardedFor.IsZero() }
	keepsOtherData := func(c Choice) bool { return c.HasLaterWrites || c.IsWritten && !c.Set.Equal(main) }
	fitsAnyway := !slices.ContainsFunc(choices, isDiscarded) && !slices.ContainsFunc(choices, keepsOtherData)
	for i, c := range choices {
		if isInSet := fitsAnyway && !c.Set.IsZero() && c.Set.Equal(main); c.GoesBack() && !isInSet && !isDiscarded(c) {
			choices[i].addDoubt(volume.Doubt{
				Kind: volume.NoSetDoubt, Remedy: "volume status --points shows which points are from a set",
				Text: fmt.Sprintf("the consistency group %s gets recovery points that aren't from one set, and may "+
					"not fit together", n.Name),
			})
		}
	}
}
