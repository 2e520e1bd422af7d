package state

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file chooses the set of a consistency group. A volume's part of it is its newest state, the state before that in
// a snapshot of the copy, or a recovery point.

// readReplay reads what is known about the transfers into a copy, and what noteSets needs.
func (l *Listing) readReplay(ctx context.Context, copied rbd.Image) {
	if copied.IsPrimary() {
		return
	}
	l.Replay, l.ReplayErr = observe.Replay(ctx, l.Side, copied, l.original(), l.verified)
	if copied.SetLabel == "" {
		return
	}
	// This has the same error as the Replay.
	l.seen, _ = observe.SeenSets(ctx, l.Side)
	versions, _ := observe.CephVersions(ctx, l.Side)
	l.lags = len(versions) > 0 && versions[len(versions)-1].Major <= rbd.LastLaggingRelease
}

// original returns the image in the other cluster, or zero.
func (l *Listing) original() rbd.Image {
	if l.Peer == nil {
		return rbd.Image{}
	}
	return l.Peer.Image
}

// partsIn returns the parts of sets that a copy holds if its snapshots up to this ID are torn.
func (l *Listing) partsIn(copied rbd.Image, torn uint64) []group.Part {
	return group.PartsOf(copied, l.Claim.Namespace, group.Evidence{Torn: torn, Seen: l.seen, Original: l.original()})
}

// noteSets marks the newest state of a copy if it is a part of a set, and sets SetBefore.
func (l *Listing) noteSets(copied rbd.Image) {
	if l.ReplayErr != nil {
		return
	}
	l.members = ""
	for _, part := range l.partsIn(copied, l.Replay.Torn) {
		at := rbd.DataTime{Time: part.Time, IsUpperBound: part.IsUpperBound}
		switch l.members = part.Members; {
		case part.IsNewest && l.Newest.Time.ClockAheadSeconds > 0:
			l.Newest.Set = part.Set
		case part.IsNewest:
			l.Newest.Set, l.Newest.Time = part.Set, rbd.DataTime{Time: part.Time}
		case l.lags && l.Image.Exists():
			p := records.Point{
				Image: fmt.Sprintf("%s@%d", l.ImageName, part.Snapshot), DataTime: at, Set: part.Set,
				IsUnverified: l.Replay.Suspicion.Exists(),
			}
			p.Kept = rbd.Kept{ID: copied.ID, Snapshot: part.Snapshot, ParentSnapshot: part.Snapshot, Size: copied.Size}
			l.SetBefore = l.stateOf(p)
			l.SetBefore.IsInCopy = true
		}
	}
}

// parts returns the states that are parts of sets. Of those with the same set, the one that is the least work to
// deliver comes first.
func (l *Listing) parts() []State {
	// The record of a primary image says which set it gets, and not that it already has that data.
	all := slices.Concat(l.Points, []State{l.Newest})
	if !l.isUsable() {
		all = slices.Concat([]State{l.Newest}, l.Points, []State{l.SetBefore})
	}
	return volume.Filter(all, func(s State) bool { return !s.Set.IsZero() })
}

// isSuperseded returns whether only --as-of may choose a state. The point that a failover is giving to the volume, or
// has given to it, stays the default.
func (l *Listing) isSuperseded(s State) bool {
	isChosen := l.Restore.Point == s.Point.Image && !l.Restore.Returns && (l.isUsable() || l.IsRestoreUnfinished())
	return s.Point.IsSuperseded && !isChosen
}

// partOf returns the volume's part of a set, or the zero State.
func (l *Listing) partOf(set time.Time) State {
	parts := l.parts()
	if i := slices.IndexFunc(parts, func(s State) bool { return s.Set.Equal(set) && !l.isSuperseded(s) }); i >= 0 {
		return parts[i]
	}
	return State{}
}

// holdingsOf returns the parts of these volumes, for package group to put together.
func holdingsOf(listings []*Listing) group.Holdings {
	held := group.Holdings{}
	for _, l := range listings {
		held[l.Location] = nil
		for _, s := range l.parts() {
			part := group.Part{Set: s.Set, Time: s.Time.Time, Members: l.members}
			if s.Source == Point && !s.IsInCopy {
				part = group.PartIn(s.Point)
			}
			part.IsUnusable = l.isSuperseded(s)
			held[l.Location] = append(held[l.Location], part)
		}
	}
	return held
}

// volumes returns those of the group, whether or not they are selected.
func (n *Namespace) volumes() []*Listing {
	return append(volume.Filter(n.Selected, func(l *Listing) bool { return l.Owner.Release == nil }), n.Others...)
}

// NewestSet returns the set that the group gets by default. If there is an error, the volumes get their newest states
// instead, and the set is the newest whole one or zero.
//
// A volume that can't be in a set doesn't count. One that has lost its image still can, through its recovery points,
// but it doesn't take the others further back than a gap would.
func (n *Namespace) NewestSet() (group.Set, error) {
	hasCopy := func(l *Listing) bool { return l.Newest.Exists() && !l.isManaged }
	hasOnlyPoints := func(l *Listing) bool { return !l.Newest.Exists() && !l.Image.Exists() && len(l.Points) > 0 }
	able := volume.Filter(n.volumes(), func(l *Listing) bool { return hasCopy(l) || hasOnlyPoints(l) })
	set := holdingsOf(able).NewestWhole()
	err := checkSet(n, able, set)
	if err != nil && slices.ContainsFunc(able, hasOnlyPoints) && slices.ContainsFunc(able, hasCopy) {
		able = volume.Filter(able, hasCopy)
		set = holdingsOf(able).NewestWhole()
		err = checkSet(n, able, set)
	}
	return set, err
}

// preferSet replaces the newest states of a group with its newest set, and doubts those that it can't replace.
func preferSet(n *Namespace, choices []Choice) {
	set, why := n.NewestSet()
	kept := n.keptSets()
	for i, l := range n.Selected {
		c, part := &choices[i], l.partOf(set.ID)
		getsPart := why == nil && part.Exists()
		switch {
		case l.Owner.Release != nil || c.Err != nil && l.Image.Exists():
		case getsPart && l.hasFinalData(part):
			c.Set = set.ID
		case getsPart:
			// A deleted image doesn't need a usable copy in the trash to get its part.
			*c = choosePart(l, *c, part)
		case c.Err != nil:
			if advice := n.adviseOnKeptSet(l, kept); advice != "" {
				c.Err = fmt.Errorf("%w. %s", c.Err, advice)
			}
		case l.hasFinalData(part) && (why != nil || l.isUsable()), c.Source == Point:
		default:
			c.addDoubt(doubtWithoutSet(n, why, n.adviseOnKeptSet(l, kept)))
		}
	}
}

// choosePart returns a volume's part of a set. It keeps the doubts about the newest state, except that a
// transfer after the part may have been resumed.
func choosePart(l *Listing, newest Choice, part State) Choice {
	if newest.IsOfGroup = true; part.Source != Point {
		return newest
	}
	c := Choice{State: part, Wish: Wish{AsOf: part.Time.Time}, IsDefault: true, IsOfGroup: true}
	kept := volume.Filter(newest.Doubts, func(d volume.Doubt) bool { return d.Kind != volume.UnverifiedDoubt })
	if l.Image.IsPrimary() || len(kept) > 0 {
		c.Doubts = nil
	} else if len(c.Doubts) == 0 {
		c.Doubts = part.DoubtsAboutPoint()
	}
	if newest.Source != Point {
		c.Doubts = slices.Concat(c.Doubts, kept)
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

// checkSet says why the volumes shouldn't get a set. It has the one rule for the age of a set.
func checkSet(n *Namespace, listings []*Listing, set group.Set) error {
	if !set.Exists() {
		return cmp.Or(n.SetErr, explainGap(listings))
	}
	var sides []*volume.Side
	var lead time.Duration
	hasBegun, isAgeKnown := false, false
	for _, l := range volume.Filter(listings, func(l *Listing) bool { return set.Has(l.Location) }) {
		part := l.partOf(set.ID)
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
		return cmp.Or(explainRestart(listings), errors.New("its newest set is more than three intervals older"))
	}
	return nil
}

func otherDataError(l *Listing) error {
	return fmt.Errorf("an earlier failover has given %s other data", l.Claim.Name)
}

// explainGap says why the volumes have no whole set.
func explainGap(listings []*Listing) error {
	hasPart := func(l *Listing) bool {
		return slices.ContainsFunc(l.parts(), func(s State) bool { return !l.isSuperseded(s) })
	}
	for _, l := range listings {
		switch {
		case l.ReplayErr != nil:
			return fmt.Errorf("a resumed transfer can't be ruled out: %w", l.ReplayErr)
		case l.hasFinalData(State{}) && slices.ContainsFunc(listings, hasPart):
			return otherDataError(l)
		}
	}
	return cmp.Or(explainRestart(listings), errors.New("it has no complete set"))
}

// ExplainRestart returns an error if a restart of rbd-mirror has cost the group's copies a set.
func (n *Namespace) ExplainRestart() error { return explainRestart(n.volumes()) }

func explainRestart(listings []*Listing) error {
	for _, l := range listings {
		if l.lags && len(l.partsIn(l.Image, 0)) > len(l.partsIn(l.Image, l.Replay.Torn)) {
			return errors.New("rbd-mirror has restarted during a transfer, which can have changed its last set")
		}
	}
	return nil
}

// keptSets returns the whole sets among the group's points that it has had since its last failback, from the newest to
// the oldest.
func (n *Namespace) keptSets() []group.Set {
	held := group.Holdings{}
	for _, l := range n.volumes() {
		parts := group.PartsIn(l.Kept())
		for i := range parts {
			parts[i].IsUnusable = parts[i].IsUnusable && l.Image.Exists() && !l.isUsable()
		}
		held[l.Location] = parts
	}
	whole := volume.Filter(held.Sets(), func(s group.Set) bool { return s.IsWhole })
	slices.Reverse(whole)
	return whole
}

// adviseOnKeptSet returns a sentence that says how a volume gets the newest of these sets that it has, or "".
func (n *Namespace) adviseOnKeptSet(l *Listing, kept []group.Set) string {
	i := slices.IndexFunc(kept, func(s group.Set) bool { return s.Has(l.Location) })
	if i < 0 {
		return ""
	}
	selection := pvc.Selection{Namespace: n.Name}
	if volumes := n.volumes(); len(kept[i].Parts) < len(volumes) {
		for _, other := range volume.Filter(volumes, func(o *Listing) bool { return kept[i].Has(o.Location) }) {
			selection.Names = append(selection.Names, other.Claim.Name)
		}
	}
	return fmt.Sprintf("To get its newest recovery point that is a set instead, now or afterwards, run the failover "+
		"with only %s %s", strings.Join(selection.Arguments(), " "), volume.AsOfFlags(kept[i].Latest()))
}

// doubtWithoutSet takes the reason why the whole group has no set, which is nil if only this volume has no part.
func doubtWithoutSet(n *Namespace, why error, advice string) volume.Doubt {
	doubt := volume.Doubt{
		Kind: volume.NoSetDoubt,
		Text: fmt.Sprintf("it isn't in the newest set of the consistency group %s, so it gets its newest copy, which "+
			"may not fit together with the other volumes", n.Name),
	}
	if why != nil {
		doubt.Text = fmt.Sprintf("the consistency group %s gets the newest copies of its volumes, which may not fit "+
			"together, because %v", n.Name, why)
	}
	if advice != "" {
		doubt.Text += ". " + advice
	} else if why != nil {
		doubt.Remedy = fmt.Sprintf("A namespace with the annotation %s=false never has this doubt (%s)",
			v1alpha1.ConsistencyGroupAnnotation, group.Page)
	}
	return doubt
}
