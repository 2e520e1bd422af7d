package points

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the rules by which points expire, as pure functions.

// isOfAgent returns whether a point is finished, and the agent has taken it.
func isOfAgent(p records.Point) bool { return p.IsFinished() && p.DiscardedFor.IsZero() }

// isRegular returns whether a point counts towards the numbers in a Policy. The states that failovers have discarded
// don't, so that looking for the right point doesn't expire any.
func isRegular(p records.Point) bool { return isOfAgent(p) && !p.IsTemporary }

// isGuaranteed returns whether the agent keeps room for a point to survive a complete overwrite.
func isGuaranteed(p records.Point) bool { return isOfAgent(p) && !p.IsExpendable }

// lastRegular returns the time of the newest regular point, or zero.
func (l List) lastRegular() time.Time {
	for _, p := range slices.Backward(l) {
		if isRegular(p) {
			return p.Time
		}
	}
	return time.Time{}
}

// retained returns the images of the regular points that the tiers ask for, and whether each tier has all of its
// points. A period is represented by its first set, or else by its first point.
func (p Policy) retained(regular List) (images sets.Set[string], isComplete bool) {
	images, isComplete = sets.New[string](), true
	for _, tier := range p.Tiers {
		missing := tier.Count
		for rest := regular; missing > 0 && len(rest) > 0; missing-- {
			first, _ := slices.BinarySearchFunc(rest, rest[len(rest)-1].Time.Truncate(tier.Apart),
				func(point records.Point, start time.Time) int { return point.Time.Compare(start) })
			period := rest[first:]
			firstSet := slices.IndexFunc(period, func(point records.Point) bool { return !point.Set.IsZero() })
			images.Insert(period[max(0, firstSet)].Image)
			rest = rest[:first]
		}
		isComplete = isComplete && missing == 0
	}
	return images, isComplete
}

// replaced returns the images of one volume's points that newer ones have replaced.
func (p Policy) replaced(existing List) sets.Set[string] {
	existing = volume.Filter(existing, func(point records.Point) bool { return !p.spares(point) })
	regular := List(volume.Filter(existing, isRegular))
	wanted, isComplete := p.retained(regular)
	// An expendable point can be gone a minute later, so it only replaces a guaranteed one that is older than the whole
	// policy.
	guaranteed, _ := p.retained(volume.Filter(regular, isGuaranteed))
	newest := regular.lastRegular()

	replaced := sets.New[string]()
	var oldestKept time.Time
	for _, point := range regular {
		isIrreplaceable := guaranteed.Has(point.Image) && newest.Sub(point.Time) <= p.span()
		switch {
		case !wanted.Has(point.Image) && !isIrreplaceable:
			replaced.Insert(point.Image)
		case oldestKept.IsZero():
			oldestKept = point.Time
		}
	}
	for _, point := range existing {
		if !point.DiscardedFor.IsZero() && isComplete && point.Time.Before(oldestKept) {
			replaced.Insert(point.Image)
		}
	}
	return replaced
}

// yieldsToProduction returns whether nobody has asked for a point that grows in the pool of a primary image.
func (s *subject) yieldsToProduction(p records.Point) bool {
	return s.IsPrimary && s.policy.Mode == Default && p.RequestedBy == records.ByDefault
}

// expiredIn returns the points of a namespace that should be deleted. Sets expire as a whole, so one that a volume
// still needs stays for all of them. That matters after a volume has joined, whose first set of the day isn't the
// first of the others.
func expiredIn(subjects []*subject, now time.Time) []target {
	var expired []target
	needed := sets.New[int64]()
	for _, s := range subjects {
		isOver := s.expiry(now)
		for _, p := range s.points {
			if isOver(p) {
				expired = append(expired, target{s, p})
			} else if s.IsFollowing && isRegular(p) && !p.Set.IsZero() {
				needed.Insert(p.Set.UnixNano())
			}
		}
	}
	return volume.Filter(expired, func(t target) bool {
		return !t.IsFollowing || !isRegular(t.point) || !needed.Has(t.point.Set.UnixNano())
	})
}

// expiry returns the test for the points that a volume no longer needs. Nothing replaces a point while the
// original is gone or out of reach, or in a split-brain.
func (s *subject) expiry(now time.Time) func(records.Point) bool {
	var replaced sets.Set[string]
	if s.IsFollowing && s.policy.TakesPoints() {
		replaced = s.policy.replaced(s.points)
	}
	return func(p records.Point) bool {
		switch {
		case !p.IsFinished():
			return true
		case s.policy.Mode == Hold, s.policy.Mode != None && s.isJustPromoted(now):
			return false
		case s.yieldsToProduction(p) && now.Sub(p.Time) > s.policy.span():
			return true
		case p.IsTemporary:
			return s.isTemporaryOver(p)
		}
		return s.policy.Mode == None || replaced.Has(p.Image)
	}
}
