package rbd

import (
	"bytes"
	"context"
	"maps"
	"slices"
)

// Data names the data of an image at a snapshot, or at Head.
type Data struct {
	Pool     Pool
	Image    string
	Snapshot uint64
	Size     int64
}

// HaveSameData returns whether clients read the same from two images, which can be in different clusters. Beyond its
// end, the smaller one counts as zeros. period is the Image.Period of both. It reads all data that either of them has,
// up to the first difference.
func HaveSameData(ctx context.Context, a, b Data, period int64) (bool, error) {
	const bytesPerRequest = 256 << 20
	step := max(1, bytesPerRequest/period)
	for first := int64(0); first*period < max(a.Size, b.Size); first += step {
		sumsOfA, err := a.blockSums(ctx, first, first+step, period)
		if err != nil {
			return false, err
		}
		sumsOfB, err := b.blockSums(ctx, first, first+step, period)
		if err != nil || !maps.EqualFunc(sumsOfA, sumsOfB, bytes.Equal) {
			return false, err
		}
	}
	return true, nil
}

// blockSums returns the BlockSums of the object sets from first up to end, without the zeros at the end of each. It
// leaves out the sets that only have zeros.
func (d Data) blockSums(ctx context.Context, first, end, period int64) (map[int64][]byte, error) {
	if first*period >= d.Size {
		return nil, nil
	}
	versions, err := d.Pool.ObjectVersions(ctx, d.Image, d.Snapshot, first, end-first)
	sets := slices.DeleteFunc(slices.Sorted(maps.Keys(versions.Sets)), func(set int64) bool { return set >= end })
	if err != nil || len(sets) == 0 {
		return nil, err
	}
	sums, err := d.Pool.BlockSums(ctx, d.Image, d.Snapshot, sets)
	for set := range sums {
		if sums[set] = bytes.TrimRight(sums[set], "\x00"); len(sums[set]) == 0 {
			delete(sums, set)
		}
	}
	return sums, err
}
