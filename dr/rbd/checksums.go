package rbd

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"
)

// This file has the operations that compare an image with its copy, and that repair the copy. They divide an image into
// object sets of Image.Period bytes, which are numbered from 0. Unless the image is striped, each set is one RADOS
// object. They read the image at the snapshot with the given ID, or its head if the ID is Head, and none of them
// watches the image or takes its exclusive lock.

// Head can be passed instead of a snapshot ID to read the current data of an image.
const Head = 0

// BlockSize is the size in bytes of the blocks for which BlockSums computes checksums. File systems trim whole blocks
// of this size.
const BlockSize = 4 << 10

// blockSumSize is the length of the checksum of a block in bytes.
const blockSumSize = 8

// Checksums returns a checksum for each of the object sets, which the OSDs compute without sending the data. It omits
// a set if one of its objects is missing or has no checksum. Equal checksums mean equal data, but the reverse isn't
// true, because an object that ends in zeros can be stored with different lengths.
func (p Pool) Checksums(ctx context.Context, image string, snapshot uint64, sets []int64) (map[int64]string, error) {
	return ask[map[int64]string](ctx, p, "checksums", image, snapshot, sets)
}

// BlockSums reads the data of the object sets as a client sees it, and returns the checksums of the blocks in each.
// Pass them to Differences.
func (p Pool) BlockSums(ctx context.Context, image string, snapshot uint64, sets []int64) (map[int64][]byte, error) {
	return ask[map[int64][]byte](ctx, p, "block_sums", image, snapshot, sets)
}

// Holes returns one byte for each block of the object sets. It is 1 if the OSDs don't store any part of the block,
// because the block has never been written or has been deallocated, and otherwise 0. Zeros that a client has written
// are stored like any other data (seen with BlueStore in Ceph 18.2.7 and 20.2.4). An erasure-coded pool doesn't say
// what it stores, so all of its blocks count as holes.
func (p Pool) Holes(ctx context.Context, image string, snapshot uint64, sets []int64) (map[int64][]byte, error) {
	return ask[map[int64][]byte](ctx, p, "holes", image, snapshot, sets)
}

// Extent is a range of an image, in bytes.
type Extent struct {
	Offset int64 `json:"offset"`
	Length int64 `json:"length"`
	// IsTrimmed is true if trimming the original explains why the copy differs in this range.
	IsTrimmed bool `json:"-"`
}

// Differences returns the ranges in which a copy differs from its original. original and copied are the BlockSums of
// the same object set in the two images, and offset is where that set begins, in bytes. holes are the original's Holes
// in that set, or nil if none of them may count as trimmed. It fails if the set is empty, or has a different number of
// blocks in the two images.
func Differences(offset int64, original, copied, holes []byte) ([]Extent, error) {
	if len(original) == 0 || len(original) != len(copied) {
		return nil, fmt.Errorf("the images have %d and %d blocks at offset %d",
			len(original)/blockSumSize, len(copied)/blockSumSize, offset)
	}
	differs := func(block int, sum []byte) bool { return !bytes.HasPrefix(copied[block*blockSumSize:], sum) }
	return extentsWhere(offset, original, holes, differs), nil
}

// WholeSet is like Differences, for an object set that differs whatever the copy's blocks hold.
func WholeSet(offset int64, original, holes []byte) ([]Extent, error) {
	if len(original) == 0 {
		return nil, fmt.Errorf("the original has no blocks at offset %d", offset)
	}
	return extentsWhere(offset, original, holes, func(int, []byte) bool { return true }), nil
}

func extentsWhere(offset int64, original, holes []byte, differs func(block int, sum []byte) bool) []Extent {
	var extents []Extent
	for block, sum := range slices.Collect(slices.Chunk(original, blockSumSize)) {
		if differs(block, sum) {
			isHole := block < len(holes) && holes[block] == 1
			isTrimmed := isHole && bytes.Equal(sum, make([]byte, blockSumSize))
			last := len(extents) - 1
			followsLast := last >= 0 && extents[last].Offset+extents[last].Length == offset
			if followsLast && extents[last].IsTrimmed == isTrimmed {
				extents[last].Length += BlockSize
			} else {
				extents = append(extents, Extent{Offset: offset, Length: BlockSize, IsTrimmed: isTrimmed})
			}
		}
		offset += BlockSize
	}
	return extents
}

// IsRolledBack returns whether the snapshot with this ID shows that the image was rolled back to one of its user
// snapshots at the time since, or later. Ceph doesn't record a rollback, but it sets the modification time of every
// object (seen with Ceph 18.2.7 and 20.2.4). So this looks at no more than 256 objects, however large the image is. It
// misses a rollback if the user snapshot has been removed, or if a client has written to all of those objects since.
func (p Pool) IsRolledBack(ctx context.Context, image string, snapshot uint64, since time.Time) (bool, error) {
	return ask[bool](ctx, p, "rolled_back", image, snapshot, since.Unix())
}

// Rewrite overwrites ranges of a primary image with the data that they already have, so that the next mirror snapshot
// transfers them. It uses compare-and-write, so it never undoes the write of another client. It takes the image's
// exclusive lock if there is one, and it allocates space for ranges that were trimmed. No extent may reach from one
// object set into the next. It refuses an object that has data although the image's object map lacks it.
func (p Pool) Rewrite(ctx context.Context, image string, extents []Extent) error {
	return p.do(ctx, "rewrite", image, extents)
}

// HasChanged returns whether an image has been written to since the snapshot with this ID. It checks every RADOS object
// that the object maps have, or every possible one if they aren't valid.
func (p Pool) HasChanged(ctx context.Context, image string, snapshot uint64) (bool, error) {
	return ask[bool](ctx, p, "changed", image, snapshot)
}
