package observe

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// CheckNotDeleted returns the result of volume.CheckNotDeleted for the images as they were last read. It only sends
// requests if it refuses.
func CheckNotDeleted(ctx context.Context, sides ...*volume.Side) error {
	return volume.CheckNotDeleted(sides, searchTrash(ctx, sides), time.Now())
}

// searchTrash looks for the images of the sides, if none of them exists.
func searchTrash(ctx context.Context, sides []*volume.Side) volume.Trash {
	var trash volume.Trash
	if slices.ContainsFunc(sides, func(s *volume.Side) bool { return s.Image.Exists() }) {
		return trash
	}
	for _, s := range sides {
		deletions, err := s.Pool().Deletions(ctx, s.ImageName)
		if err != nil {
			return volume.Trash{Err: err, FailedIn: s.Cluster.Name}
		}
		for _, deletion := range deletions {
			trash.Images = append(trash.Images, volume.TrashedImage{Deletion: deletion, Cluster: s.Cluster.Name})
		}
	}
	return trash
}

// CheckBothMirrored refuses a volume unless both of its images, as they were last read, are mirrored by snapshots.
func CheckBothMirrored(ctx context.Context, p volume.Pair) error {
	if err := CheckNotDeleted(ctx, p.Sides()...); err != nil {
		return err
	}
	return errors.Join(p.From.CheckMirrored(), p.To.CheckMirrored())
}
