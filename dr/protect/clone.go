package protect

import (
	"context"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// checkIndependent refuses an image that depends on another image which isn't mirrored, because rbd-mirror would never
// copy it. The refusal lists what the user has to do.
func checkIndependent(ctx context.Context, s *volume.Side) error {
	parent := s.Image.Parent
	if parent == nil && !slices.Contains(s.Image.OpFeatures, "clone-child") {
		return nil
	}
	if parent != nil {
		found, err := s.DescribeImage(ctx, parent.Pool, parent.Image)
		if err != nil {
			return err
		}
		if found.IsMirrored() {
			return nil
		}
	}
	var remedies []string
	// Without deep-flatten, the snapshots of an image keep their parent when the image is flattened.
	if parent == nil || !slices.Contains(s.Image.Features, "deep-flatten") {
		descendants, err := s.Pool().Descendants(ctx, s.ImageName)
		if err != nil {
			return s.Cluster.Unreadable("list its clones", err)
		}
		if len(descendants) > 0 {
			remedies = append(remedies, "Its VolumeSnapshots and clones must be deleted or become independent. "+
				"To keep them, run rbd flatten for each of these images: "+strings.Join(descendants, ", "))
		}
		if len(s.Image.UserSnapshots) > 0 {
			remedies = append(remedies, "Remove the snapshots that rbd snap ls shows for "+s.Spec())
		}
	}
	if parent == nil {
		if len(remedies) == 0 {
			remedies = append(remedies, "Remove the snapshots that rbd snap ls --all shows for "+s.Spec())
		}
		return obstacle.Refuse("it was flattened, but its snapshots still depend on an image that isn't mirrored. %s",
			strings.Join(remedies, ". "))
	}
	remedies = append(remedies, "To give it its own copy of the data, run volume protect with --flatten")
	err := obstacle.Refuse("it is a clone of %s/%s, which is not mirrored. %s", parent.Pool, parent.Image,
		strings.Join(remedies, ". "))
	if len(remedies) == 1 {
		return flattenError{err}
	}
	return err
}

// flattenError is the refusal of a clone that only has to be flattened.
type flattenError struct{ error }

func (e flattenError) Unwrap() error { return e.error }

// flatten makes a clone independent of its parent. The application can keep running.
func flatten(ctx context.Context, r *volume.Runner, s *volume.Side) error {
	if _, err := volume.CheckNodesReady(ctx, s); err != nil {
		return err
	}
	ctx = r.ForLongRequest(ctx)
	err := r.Change(s, "flatten its image", func() error { return s.Pool().Flatten(ctx, s.ImageName) })
	if err != nil || r.DryRun {
		return err
	}
	if err := s.ReadImage(ctx); err != nil {
		return err
	}
	return checkIndependent(ctx, s)
}
