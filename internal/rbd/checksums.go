package rbd

import (
	"context"
	"maps"
	"slices"
)

// Differences compares two results of Pool.Checksums, and returns the offsets of the chunks that differ, in ascending
// order.
func Differences(a, b map[int64]string) []int64 {
	all := map[int64]string{}
	maps.Copy(all, a)
	maps.Copy(all, b)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(all)), func(offset int64) bool { return a[offset] == b[offset] })
}

// Checksums reads all data of an image, and returns a checksum for each chunk by its offset in bytes. It omits chunks
// that only have zeros. An image and its copy are divided into the same chunks.
func (p Pool) Checksums(ctx context.Context, image string) (map[int64]string, error) {
	return ask[map[int64]string](ctx, p, "checksums", image)
}

// Rewrite reads the chunks at the given offsets, which come from Checksums, and writes the same data back, so that the
// next mirror snapshot transfers them again. It fails if a client other than a mirror daemon has the image open.
func (p Pool) Rewrite(ctx context.Context, image string, offsets []int64) error {
	return p.do(ctx, "rewrite", image, offsets)
}

// HasChanged returns whether an image has been written to since the snapshot with this ID. It checks every RADOS object
// of the image, so it is slow for a large one.
func (p Pool) HasChanged(ctx context.Context, image string, snapshot uint64) (bool, error) {
	return ask[bool](ctx, p, "changed", image, snapshot)
}
