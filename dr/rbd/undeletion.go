package rbd

import (
	"context"
	"slices"
)

// DeletedCopy is a copy that rbd-mirror has moved to the trash. It is no longer mirrored, but keeps its snapshots until
// rbd-mirror begins to delete it.
type DeletedCopy struct {
	Image

	// WasResynced is true if the copy went to the trash because somebody asked for a resync.
	WasResynced bool `json:"wasResynced"`
}

// DescribeDeleted returns the image in the trash that has this ID, or the zero value if it is gone.
func (p Pool) DescribeDeleted(ctx context.Context, id string) (DeletedCopy, error) {
	return ask[DeletedCopy](ctx, p, "describe_deleted", id)
}

// CompareDeleted is like Compare, for the image in the trash that has this ID.
func (p Pool) CompareDeleted(ctx context.Context, id string, complete, incomplete uint64) (Comparison, error) {
	return ask[Comparison](ctx, p, "compare_deleted", id, complete, incomplete)
}

// AsReceived returns the image with its newest snapshot marked as incomplete, if that transfer may lack data.
//
// When the original is deleted during a transfer, rbd-mirror skips the objects that are gone, and marks the snapshot as
// complete (findings/rbd-mirror-completes-a-copy-of-a-deleted-image.sh). The only trace is that it stops before it has
// removed the previous snapshot. A first copy has no such snapshot, so this can't tell whether it has all data.
func (c DeletedCopy) AsReceived() Image {
	i := c.Image
	if len(i.Snapshots) > 1 {
		i.Snapshots = slices.Clone(i.Snapshots)
		i.Snapshots[len(i.Snapshots)-1].Namespace.Complete = false
	}
	return i
}

// Origin is where the data of a deleted volume is.
type Origin struct {
	ImageID string `json:"imageID"`
	// Snapshot is the ID of the snapshot that has the data, or Head if the image itself has it.
	Snapshot uint64 `json:"snapshot"`
	// NeedsCopy is true if the data has to be copied into a new image, and Size is the size of that image in bytes.
	NeedsCopy bool  `json:"-"`
	Size      int64 `json:"size"`
}

// UndeletingName returns the name that the image of CopyForUndeletion has until it is passed to Undelete. It has to
// match TEMPORARY_SUFFIX in ops/undeletion.py.
func UndeletingName(image string) string { return image + "-rook-clusterset-undeleting" }

// CopyForUndeletion copies the data into a new image, or into the one that an interrupted call has left, and returns
// its ID. It fails if the copy would fill the pool, and with the number Busy while that call is still running.
func (p Pool) CopyForUndeletion(ctx context.Context, name string, from Origin) (string, error) {
	return ask[string](ctx, p, "copy_for_undeletion", name, from)
}

// Undelete gives a name to the image with this ID, and makes it the primary image of a new mirror. The image is either
// in the trash or comes from CopyForUndeletion. It fails if another image has the name, and can be repeated.
func (p Pool) Undelete(ctx context.Context, name, id string) error {
	return p.do(ctx, "undelete", name, id)
}
