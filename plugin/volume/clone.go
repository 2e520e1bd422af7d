package volume

import (
	"context"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// checkIndependent refuses an image that depends on another image which isn't mirrored, because rbd-mirror would never
// copy it. The refusal lists what the user has to do.
func checkIndependent(ctx context.Context, s *side) error {
	parent := s.image.Parent
	if parent == nil && !slices.Contains(s.image.OpFeatures, "clone-child") {
		return nil
	}
	if parent != nil {
		found, err := s.describe(ctx, parent.Pool, parent.Image)
		if err != nil {
			return err
		}
		if found.IsMirrored() {
			return nil
		}
	}
	var remedies []string
	// Without deep-flatten, the snapshots of an image keep their parent when the image is flattened.
	if parent == nil || !slices.Contains(s.image.Features, "deep-flatten") {
		descendants, err := s.pool().Descendants(ctx, s.imageName)
		if err != nil {
			return s.cluster.unreadable("list its clones", err)
		}
		if len(descendants) > 0 {
			remedies = append(remedies, "Its VolumeSnapshots and clones must be deleted or become independent. "+
				"To keep them, run rbd flatten for each of these images: "+strings.Join(descendants, ", "))
		}
		if len(s.image.UserSnapshots) > 0 {
			remedies = append(remedies, "Remove the snapshots that rbd snap ls shows for "+s.spec())
		}
	}
	if parent == nil {
		if len(remedies) == 0 {
			remedies = append(remedies, "Remove the snapshots that rbd snap ls --all shows for "+s.spec())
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
func flatten(ctx context.Context, r *runner, s *side) error {
	if _, err := checkNodesReady(ctx, r, s); err != nil {
		return err
	}
	ctx = r.forLongRequest(ctx)
	err := r.change(s, "flatten its image", func() error { return s.pool().Flatten(ctx, s.imageName) })
	if err != nil || r.DryRun {
		return err
	}
	if err := s.read(ctx); err != nil {
		return err
	}
	return checkIndependent(ctx, s)
}
