package rbd

import "context"

// Usage says where an image has data. A copy and a comparison go through an image in order, so it turns their position
// into a share of their work. Ceph's syncing_percent counts the unused objects too, and says 5 for a sparse image of
// which three quarters have arrived (seen with Ceph 20.2.4).
type Usage struct {
	// Bytes is the full size of all objects that exist.
	Bytes int64 `json:"bytes"`
	// Offsets are in ascending order, and each of them stands for the same share of Bytes.
	Offsets []int64 `json:"offsets"`
}

// Usage reads the object map of an image. Without a valid one, it extrapolates from at most 1024 objects.
func (p Pool) Usage(ctx context.Context, image string) (Usage, error) {
	return ask[Usage](ctx, p, "usage", image)
}

// CopiedOffset returns how far into a copy its unfinished transfer has come.
func (i Image) CopiedOffset() int64 {
	//nolint:gosec // An image has far fewer objects than would overflow.
	return int64(i.Progress) * (i.Period / int64(max(1, i.StripeCount)))
}

// RestoreProgress returns how many bytes a call of Restore in the same Session has gone through, and how many it has to
// go through in all. Both are zero unless that call has begun to write.
func (p Pool) RestoreProgress(ctx context.Context, image string) (done, total int64, _ error) {
	sizes, err := ask[[2]int64](ctx, p, "restore_progress", image)
	return sizes[0], sizes[1], err
}
