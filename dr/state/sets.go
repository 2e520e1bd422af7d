package state

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file chooses the set of a consistency group. A volume's part of it is its newest state, the state before that in
// a snapshot of the copy, or a recovery point.

// readRestarts reads what noteSets needs for a copy.
func (l *Listing) readRestarts(ctx context.Context, copied rbd.Image) {
	if copied.SetLabel == "" || copied.IsPrimary() {
		return
	}
	l.Restarts, l.RestartsErr = observe.Restarts(ctx, l.Side)
	versions, _ := observe.CephVersions(ctx, l.Side)
	l.lags = len(versions) > 0 && versions[len(versions)-1].Major <= rbd.LastLaggingRelease
}

// noteSets marks the newest state of a copy if it is a part of a set, and sets SetBefore.
func (l *Listing) noteSets(copied rbd.Image) {
	if l.RestartsErr != nil {
		return
	}
	for _, part := range group.PartsOf(copied, l.Claim.Namespace, l.Restarts) {
		at := rbd.DataTime{Time: part.Time, IsUpperBound: part.Time.Before(part.Set)}
		switch {
		case part.IsNewest && l.Newest.Time.ClockAheadSeconds > 0:
			l.Newest.Set = part.Set
		case part.IsNewest:
			l.Newest.Set, l.Newest.Time = part.Set, rbd.DataTime{Time: part.Time}
		case l.lags && l.Image.Exists():
			p := records.Point{Image: fmt.Sprintf("%s@%d", l.ImageName, part.Snapshot), DataTime: at, Set: part.Set}
			p.Kept = rbd.Kept{ID: copied.ID, Snapshot: part.Snapshot, ParentSnapshot: part.Snapshot, Size: copied.Size}
			l.SetBefore = l.stateOf(p)
			l.SetBefore.IsInCopy = true
		}
	}
}

// parts returns the states that can be the volume's part of a set. Of those with the same set, the one that is the
// least work to deliver comes first.
func (l *Listing) parts() []State {
	kept := volume.Filter(l.Points, func(s State) bool { return !s.Point.IsSuperseded })
	// The record of a primary image says which set it gets, and not that it already has that data.
	all := append(kept, l.Newest)
	if !l.isUsable() {
		all = slices.Concat([]State{l.Newest}, kept, []State{l.SetBefore})
	}
	return volume.Filter(all, func(s State) bool { return !s.Set.IsZero() })
}

// partOf returns the volume's part of a set, or the zero State.
func (l *Listing) partOf(set time.Time) State {
	parts := l.parts()
	if i := slices.IndexFunc(parts, func(s State) bool { return s.Set.Equal(set) }); i >= 0 {
		return parts[i]
	}
	return State{}
}

func (n *Namespace) members() []*Listing {
	return append(volume.Filter(n.Selected, func(l *Listing) bool { return l.Owner.Release == nil }), n.Others...)
}

// NewestSet returns the ID of the newest set that all members have, and the time of its data. Both are zero if there is
// none.
func (n *Namespace) NewestSet() (set, at time.Time) {
	var held [][]time.Time
	members := n.members()
	for _, l := range members {
		var sets []time.Time
		for _, part := range l.parts() {
			sets = append(sets, part.Set)
		}
		held = append(held, sets)
	}
	set = group.NewestCommon(held)
	for _, l := range members {
		// The times only differ if the primary's clock is ahead.
		if own := l.partOf(set).Time.Time; at.IsZero() || own.Before(at) {
			at = own
		}
	}
	return set, at
}

// preferSet replaces the newest states of a group with its newest set, or else doubts them.
func preferSet(n *Namespace, choices []Choice) {
	set, _ := n.NewestSet()
	why := checkSet(n, set)
	for i, l := range n.Selected {
		c, part := &choices[i], l.partOf(set)
		// A deleted image doesn't need a usable copy in the trash to get its part.
		isRefused := c.Err != nil && (l.Image.Exists() || why != nil)
		switch {
		case l.Owner.Release != nil || isRefused:
		case l.hasFinalData(part) && why == nil:
			c.Set = set
		case l.hasFinalData(part):
		case why == nil:
			*c = choosePart(l, *c, part)
		case c.Source != Point:
			c.addDoubt(doubtWithoutSet(n, why))
		}
	}
}

// choosePart returns a volume's part of a set. It keeps the doubts about the newest state, if there are any.
func choosePart(l *Listing, newest Choice, part State) Choice {
	if newest.IsOfGroup = true; part.Source != Point {
		return newest
	}
	c := Choice{State: part, Wish: Wish{AsOf: part.Time.Time}, IsDefault: true, IsOfGroup: true}
	if l.Image.IsPrimary() || len(newest.Doubts) > 0 {
		c.Doubts = nil
	}
	if newest.Source != Point {
		c.Doubts = slices.Concat(c.Doubts, newest.Doubts)
	}
	return c
}

// hasFinalData returns whether going back to a set could discard writes that the user expects to keep. Pods can have
// written to a primary image, and a demotion has all writes up to a planned stop, unless the user had already agreed to
// this part of the set when the demotion arrived.
func (l *Listing) hasFinalData(part State) bool {
	if l.isUsable() {
		return !l.Image.IsHidden
	}
	complete, _ := l.Image.NewestComplete()
	isAgreed := l.IsRestoreUnfinished() && l.Restore.Point == part.Point.Image
	return complete.IsDemotion() && !isAgreed
}

// hasBegun returns whether a forced failover has promoted the image to give it this part of a set.
func (l *Listing) hasBegun(part State) bool {
	isRecorded := l.Restore.Point == part.Point.Image && (l.Restore.IsWritten || l.Image.IsHidden)
	isWriting := l.Interrupted != nil && l.Interrupted.Image == part.Point.Image
	isGiven := l.Newest.Set.Equal(part.Set) || l.Newest.Time.Time.Equal(part.Time.Time)
	return l.isUsable() && (isRecorded || isWriting || isGiven)
}

// checkSet says why the members of a group shouldn't get a set. It has the one rule for the age of a set.
func checkSet(n *Namespace, set time.Time) error {
	members := n.members()
	if set.IsZero() {
		return cmp.Or(n.SetErr, explainGap(members))
	}
	var sides []*volume.Side
	var lead time.Duration
	hasBegun, isAgeKnown := false, false
	for _, l := range members {
		part := l.partOf(set)
		switch {
		case part.Source == Point && !part.IsInCopy && n.SetErr != nil:
			return n.SetErr
		case l.hasBegun(part):
			hasBegun = true
		case l.hasFinalData(part):
			return otherDataError(l)
		}
		if sides = append(sides, l.Side); l.Newest.Exists() {
			isAgeKnown, lead = true, max(lead, l.Newest.Time.Time.Sub(part.Time.Time))
		}
	}
	switch {
	case hasBegun:
	case !isAgeKnown:
		return errors.New("none of its volumes has a copy that shows how old its newest set is")
	case lead > group.MaxAge(group.Interval(sides).Duration()):
		return errors.New("its newest set is more than three intervals older")
	}
	return nil
}

func otherDataError(l *Listing) error {
	return fmt.Errorf("an earlier failover has given %s other data", l.Claim.Name)
}

// explainGap says why the members have no set in common.
func explainGap(members []*Listing) error {
	for _, l := range members {
		switch {
		case l.RestartsErr != nil:
			return fmt.Errorf("a restart of rbd-mirror can't be ruled out: %w", l.RestartsErr)
		case l.hasFinalData(State{}) && slices.ContainsFunc(members, func(o *Listing) bool { return o.parts() != nil }):
			return otherDataError(l)
		}
	}
	for _, l := range members {
		if len(group.PartsOf(l.Image, l.Claim.Namespace, group.Restarts{})) > len(l.parts()) && l.lags {
			return errors.New("rbd-mirror has restarted since its last set, which can have changed that data")
		}
	}
	return errors.New("it has no complete set")
}

func doubtWithoutSet(n *Namespace, why error) volume.Doubt {
	doubt := volume.Doubt{
		Kind: volume.NoSetDoubt,
		Text: fmt.Sprintf("the consistency group %s gets the newest copies of its volumes, which may not fit "+
			"together, because %v", n.Name, why),
		Remedy: fmt.Sprintf("A namespace with the annotation %s=false never has this doubt (%s)",
			v1alpha1.ConsistencyGroupAnnotation, group.Page),
	}
	if kept := n.Kept.NewestComplete(); kept.Exists() {
		doubt.Remedy = ""
		doubt.Text += fmt.Sprintf(". To get its newest recovery point that is a set instead, now or afterwards, run "+
			"the failover with only -n %s --all %s", n.Name, volume.AsOfFlags(kept.Latest()))
	}
	return doubt
}
