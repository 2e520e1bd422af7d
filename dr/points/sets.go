package points

import (
	"context"
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file keeps the sets of a consistency group. Each volume gets its part of a set as a temporary point as soon as
// that has arrived, because a small volume can have moved on by the time that a large one is ready. The first complete
// set of each period then becomes the regular point of all volumes.

// keepSets takes the parts of sets that have arrived for a namespace, and notes its newest set. all are the volumes of
// all namespaces.
func (k *Keeper) keepSets(ctx context.Context, inNamespace, all []*subject, now time.Time) error {
	members := volume.Filter(inNamespace, func(s *subject) bool { return s.Members != nil })
	if len(members) == 0 {
		return nil
	}
	var chosen []choice
	for _, s := range volume.Filter(members, (*subject).canTake) {
		if c, exists := s.nextPartOfSet(); exists && !now.Before(s.memory.retry) {
			chosen = append(chosen, c)
		}
	}
	k.takeTogether(ctx, chosen, all, now)

	noteNewestSets(members)
	regular, superseded := partsToKeep(members), supersededParts(members)
	return errors.Join(
		failuresOf(regular, k.rewrite(ctx, regular, "keep the set of %s as a recovery point")),
		failuresOf(superseded, k.rewrite(ctx, superseded, "mark the set of %s as one from before the failover")))
}

// supersededParts returns the parts of sets that have to be marked, because their volumes have failed over.
func supersededParts(members []*subject) []target {
	var parts []target
	for _, s := range members {
		for _, p := range s.points.regular() {
			if s.IsMirroredBack && !p.Set.IsZero() && !p.IsSuperseded {
				p.IsSuperseded = true
				parts = append(parts, target{s, p})
			}
		}
	}
	return parts
}

// nextPartOfSet returns the volume's next point if that has the data of a set, and hasn't been taken yet.
func (s *subject) nextPartOfSet() (choice, bool) {
	next, exists := s.nextCandidate()
	for _, set := range s.PeerSets[s.namespace()] {
		isTaken := slices.ContainsFunc(s.points.Finished(), func(p records.Point) bool { return p.Set.Equal(set.Time) })
		if exists && !isTaken && !set.Time.IsZero() && set.Snapshots[s.To.ImageName].ID == next.source {
			next.time = slices.MinFunc([]time.Time{set.Time, next.time}, time.Time.Compare)
			return choice{subject: s, candidate: next, set: set.Time}, true
		}
	}
	return choice{}, false
}

// withSetSnapshot is like succession.complete for the snapshot of a set, which can come and go between two rounds.
func (s *subject) withSetSnapshot() rbd.Image {
	original := s.From.Image
	if len(original.Snapshots) != 1 {
		return original
	}
	var previous rbd.Snapshot
	for _, set := range s.PeerSets[s.namespace()] {
		if own := set.Snapshots[s.To.ImageName]; previous.ID < own.ID && own.ID < original.Newest().ID {
			previous = rbd.OwnSnapshot(own.ID, own.Size, set.Time)
		}
	}
	if previous.ID == 0 {
		return original
	}
	others := s.otherSnapshots()
	for id := previous.ID + 1; id < original.Newest().ID; id++ {
		if !others.Has(id) {
			return original
		}
	}
	original.Snapshots = []rbd.Snapshot{previous, original.Newest()}
	return original
}

// otherSnapshots returns the IDs that are known to belong to other images in the data pool of the original.
func (s *subject) otherSnapshots() sets.Set[uint64] {
	ids := sets.New[uint64]()
	for name, other := range s.PeerImages {
		if name == s.To.ImageName || other.DataPool != s.From.Image.DataPool {
			continue
		}
		for _, snapshot := range other.Snapshots {
			ids.Insert(snapshot.ID)
		}
		for _, announced := range s.PeerSets {
			for _, set := range announced {
				ids.Insert(set.Snapshots[name].ID)
			}
		}
	}
	return ids
}

func noteNewestSets(members []*subject) {
	kept := group.Points{}
	for _, location := range members[0].Members {
		kept[location] = nil
	}
	for _, s := range members {
		kept[s.To.Location] = s.points.Finished()
	}
	newest, whole := kept.NewestComplete(), kept.WholeSets()
	for _, s := range members {
		if s.newestSet = newest; len(whole) > 0 {
			s.newestWholeSet = whole[len(whole)-1]
		}
	}
}

// partsToKeep returns the temporary parts of the newest set as regular points, if any volume needs one for that period.
func partsToKeep(members []*subject) []target {
	var parts []target
	isNeeded := false
	for _, s := range members {
		p, exists := s.newestSet.Points[s.To.Location]
		if !exists || !s.canTake() || s.policy.Count == 0 {
			return nil
		}
		// If some parts are regular already, an earlier round has been interrupted.
		isNeeded = isNeeded || !p.IsTemporary || s.policy.needsPoint(s.points, p.Time)
		if p.IsTemporary {
			p.IsTemporary = false
			parts = append(parts, target{s, p})
		}
	}
	if !isNeeded {
		return nil
	}
	return parts
}

// awaitsSet returns whether a set is still expected instead of an ordinary point with the data of this time. The other
// cluster chooses the interval, so the limit can't depend on that alone.
func (s *subject) awaitsSet(data time.Time) bool {
	return s.newestSet.Exists() && data.Sub(s.newestSet.Time) < min(s.policy.Apart, group.MaxAge(s.Interval))
}

// expired is Policy.expired with the rules for sets. After a failover, the newest set stays until the volume is
// mirrored back, because the user can still choose it with --as-of.
func (s *subject) expired() List {
	byPolicy := s.policy.expired(s.points, s.IsFollowing)
	return volume.Filter(s.points, func(p records.Point) bool {
		isReplaced := p.IsTemporary && (s.IsFollowing || s.IsMirroredBack)
		return (isReplaced || slices.Contains(byPolicy, p)) && !s.isNeededForSet(p)
	})
}

// isNeededForSet returns whether a point is a part of the group's newest set, or of one that can still become complete.
func (s *subject) isNeededForSet(p records.Point) bool {
	if s.Members == nil || s.IsMirroredBack || p.Set.IsZero() || !p.IsFinished() {
		return false
	}
	isAnnounced := slices.ContainsFunc(s.PeerSets[s.namespace()],
		func(set records.Set) bool { return set.Time.Equal(p.Set) })
	return p.Set.Equal(s.newestSet.ID) || p.Set.Equal(s.newestWholeSet.ID) || isAnnounced && p.Set.After(s.newestSet.ID)
}
