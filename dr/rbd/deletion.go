package rbd

import (
	"context"
	"time"
)

// Deletion is an image that can still be restored from the trash of its pool.
type Deletion struct {
	ID string `json:"id"`
	// IsCopy is true if rbd-mirror has moved the image to the trash. It then removes the image when Expires has passed.
	// Any other image stays until somebody purges the trash.
	IsCopy  bool      `json:"isCopy"`
	Moved   time.Time `json:"moved"`
	Expires time.Time `json:"expires"`
}

// Deletions returns the images in the trash that had this name, in no particular order. It doesn't open them, so the
// volume agent can afford to ask in each round.
func (p Pool) Deletions(ctx context.Context, image string) ([]Deletion, error) {
	found, err := ask[[]Deletion](ctx, p, "deletions", image)
	if HasNumber(err, NotFound) {
		return nil, nil
	}
	return found, err
}
