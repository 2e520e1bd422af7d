package rbd

import (
	"context"
	"math/bits"
	"slices"
)

// ObjectSets has one bit for each object set of an image, beginning with the lowest bit of the first byte.
type ObjectSets []byte

// Count returns the number of sets.
func (s ObjectSets) Count() (count int64) {
	for _, b := range s {
		count += int64(bits.OnesCount8(b))
	}
	return count
}

// Union returns the sets that either of the two has.
func (s ObjectSets) Union(other ObjectSets) ObjectSets {
	if len(s) < len(other) {
		s, other = other, s
	}
	union := slices.Clone(s)
	for i, b := range other {
		union[i] |= b
	}
	return union
}

// SetsToRestore returns the object sets that Restore would compare to give the image the data of the image point, which
// Keep has made. That takes two requests to an OSD for each object. With readsData, it also reads those sets, and
// leaves out the ones that Restore wouldn't write to.
func (p Pool) SetsToRestore(ctx context.Context, image, point string, kept Kept, readsData bool) (ObjectSets, error) {
	return ask[ObjectSets](ctx, p, "differing_sets", image, point, kept.Snapshot, kept.ParentSnapshot, readsData)
}

// SetsChangedSince returns the object sets that have been written since a snapshot. If the image lacks that snapshot,
// they are all that have data.
func (p Pool) SetsChangedSince(ctx context.Context, image string, snapshot uint64) (ObjectSets, error) {
	return ask[ObjectSets](ctx, p, "differing_sets", image, image, uint64(Head), snapshot, false)
}
