package rbd

import "context"

// KeptSnapshot is the name of the snapshot that Keep gives its image.
const KeptSnapshot = "kept"

// Kept describes an image in which Pool.Keep has preserved a state of another image.
type Kept struct {
	// ID is the ID of the image, and Snapshot that of its KeptSnapshot. Read or clone the snapshot, because nothing
	// keeps an admin from writing to the image.
	ID       string `json:"id"`
	Snapshot uint64 `json:"snapshot"`
	// ParentSnapshot is the ID of the other image's snapshot, of which this image is a clone.
	ParentSnapshot uint64 `json:"parentSnapshot"`
	// Size is in bytes.
	Size int64 `json:"size"`
}

// Keep preserves the snapshot with this ID as a clone named target, and replaces any image of that name. For a primary
// image, the snapshot can be Head. Its errors are those of Clone.
func (p Pool) Keep(ctx context.Context, image string, snapshot uint64, target string) (Kept, error) {
	return ask[Kept](ctx, p, "keep", image, snapshot, target)
}

// RemoveKept deletes an image that Keep has created or has begun to create, if it exists. The caller has to check that
// no other image is a clone of it.
func (p Pool) RemoveKept(ctx context.Context, image string) error {
	return p.do(ctx, "remove_image", image, KeptSnapshot)
}

// ImageIDs returns the ID of each image outside of the trash by its name. With prefixes, it only returns the images
// whose names continue one of them. It doesn't open any image.
func (p Pool) ImageIDs(ctx context.Context, prefixes ...string) (map[string]string, error) {
	return ask[map[string]string](ctx, p, "image_ids", prefixes)
}
