package rbd

import (
	"context"
	"time"
)

// TrashEntry is an image that rbd-mirror has moved to the trash.
type TrashEntry struct {
	ID string `json:"id"`
	// Name is the name that the image had. A new image can have it now, and so can other entries.
	Name string `json:"name"`
	// Metadata is the value of the key that was passed to Pool.Trash.
	Metadata string `json:"metadata"`
	// Moved is when the image came into the trash, and Expires is the end of its delete delay.
	Moved   time.Time `json:"moved"`
	Expires time.Time `json:"expires"`
	// Bytes is the allocated size in whole objects, before replication and without snapshots. If the image has no valid
	// fast-diff map, it is the provisioned size instead, and IsUpperBound is true.
	Bytes        int64 `json:"bytes"`
	IsUpperBound bool  `json:"isUpperBound"`
	// Clones has POOL/NAME for each direct clone of the image. Ceph can't delete an image that has any.
	Clones []string `json:"clones"`
}

// Trash returns the images that rbd-mirror has moved to the pool's trash, each with one key of its metadata. It opens
// every such image, but doesn't ask for the objects that hold the data.
func (p Pool) Trash(ctx context.Context, metadataKey string) ([]TrashEntry, error) {
	return ask[[]TrashEntry](ctx, p, "trash", metadataKey)
}

// DeletedBy returns the time by which a running rbd-mirror begins to delete the entry. trash has all entries of the
// pool.
//
// rbd-mirror keeps one queue for each pool, and only looks at its first entry, so an image also waits for the delays of
// those before it (seen with Ceph 18.2.7 and 20.2.4). The queue is in the order of arrival, but a restarted daemon
// fills it in the order of the IDs (ImageDeleter.cc). We can't tell which order applies, so this allows for both.
func (e TrashEntry) DeletedBy(trash []TrashEntry) time.Time {
	latest := e.Expires
	for _, other := range trash {
		canBeAhead := !other.Moved.After(e.Moved) || other.ID < e.ID
		if canBeAhead && other.Expires.After(latest) {
			latest = other.Expires
		}
	}
	return latest
}

// DeleteCopy deletes the mirrored image with this ID and its snapshots, whether the image still has the name or is in
// the trash. It never touches an image with another ID, and does nothing if the image is gone. An image that still has
// the name keeps it until its data is gone, so rbd-mirror can't begin a new copy before that.
//
// It fails without a change if the image has clones, or if a client other than rbd-mirror has it open. For a client,
// the error has the number Busy.
func (p Pool) DeleteCopy(ctx context.Context, name, id string) error {
	return p.do(ctx, "delete_copy", name, id)
}
