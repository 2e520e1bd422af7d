package status

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
)

// This file finds the points that a command with --as-of would refuse for lack of room, if it had the same selection.

// keptPoints has the records of the finished points of each image.
type keptPoints map[imageIn]points.List

// imageIn is POOL/NAME in a cluster.
type imageIn struct{ cluster, image string }

// holding is what one cluster has of a volume. Its Restoration lacks the point.
type holding struct {
	points.Restoration

	kept  points.List
	shown *Points
}

// markShortages marks the points of the volumes that lack the room. The volumes of a namespace go back together, apart
// from the released ones. volumes has an element for each observation.
func markShortages(ctx context.Context, volumes []Status, observations []*observe.Observation, kept keptPoints) error {
	type key struct{ cluster, namespace, released string }
	var keys []key
	together := map[key][]holding{}
	for i, seen := range observations {
		for n := range volumes[i].RecoveryPoints {
			shown := &volumes[i].RecoveryPoints[n]
			h, isKnown := holdingOf(seen, shown, kept[imageIn{shown.Cluster, volumes[i].Image}])
			if !isKnown {
				continue
			}
			k := key{cluster: h.shown.Cluster, namespace: volumes[i].Namespace}
			if volumes[i].Released != nil {
				k.released = volumes[i].Image
			}
			if together[k] = append(together[k], h); len(together[k]) == 1 {
				keys = append(keys, k)
			}
		}
	}
	for _, k := range keys {
		if err := markTogether(ctx, together[k]); err != nil {
			return fmt.Errorf("it is unknown whether there is room to restore the recovery points of namespace %s: %w",
				k.namespace, err)
		}
	}
	return nil
}

func holdingOf(seen *observe.Observation, shown *Points, kept points.List) (holding, bool) {
	for i, site := range seen.Sites {
		if !site.IsRead || site.Cluster.Name != shown.Cluster {
			continue
		}
		s, peer := site.Side, seen.Sites[1-i].Side
		h := holding{Side: s, Receiver: points.FollowerOf(s, peer), kept: kept, shown: shown}
		if points.FollowerOf(peer, s) != nil {
			// This is the way of volume restore.
			h.Receiver = peer
		}
		return h, true
	}
	return holding{}, false
}

// markTogether checks as few times as it can, because each one can take a comparison of every volume. As long as the
// same volumes have points, a later time never needs more room than an earlier one.
func markTogether(ctx context.Context, all []holding) error {
	for _, times := range spansOf(all) {
		first, err := points.FindShortage(ctx, restorationsAsOf(all, times[0]), points.ByVersions)
		if err != nil {
			return err
		}
		if first == nil {
			continue
		}
		alsoShort, _ := slices.BinarySearchFunc(times[1:], 0, func(at time.Time, _ int) int {
			var shortage *points.Shortage
			if err == nil {
				shortage, err = points.FindShortage(ctx, restorationsAsOf(all, at), points.ByVersions)
			}
			if shortage != nil {
				return -1
			}
			return 0
		})
		for _, h := range all {
			h.shown.markShortage(times[:1+alsoShort], first)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// spansOf returns the times of all points in ascending order, and begins a new list at each volume's oldest point.
func spansOf(all []holding) (spans [][]time.Time) {
	var times []time.Time
	isOldest := map[int64]bool{}
	for _, h := range all {
		isOldest[h.kept[0].Time.UnixNano()] = true
		for _, p := range h.kept {
			times = append(times, p.Time)
		}
	}
	slices.SortFunc(times, time.Time.Compare)
	for _, at := range slices.CompactFunc(times, time.Time.Equal) {
		if isOldest[at.UnixNano()] {
			spans = append(spans, nil)
		}
		spans[len(spans)-1] = append(spans[len(spans)-1], at)
	}
	return spans
}

// restorationsAsOf leaves out the volumes that have no point for the time.
func restorationsAsOf(all []holding, at time.Time) (found []points.Restoration) {
	for _, h := range all {
		if later := slices.IndexFunc(h.kept, func(p records.Point) bool { return p.Time.After(at) }); later != 0 {
			if later < 0 {
				later = len(h.kept)
			}
			h.Point = h.kept[later-1]
			found = append(found, h.Restoration)
		}
	}
	return found
}
