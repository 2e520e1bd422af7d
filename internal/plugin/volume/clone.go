package volume

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
)

// checkIndependent refuses an image that depends on another image which isn't mirrored, because rbd-mirror would never
// copy it. The refusal lists what the user has to do.
func (s *side) checkIndependent(ctx context.Context) error {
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
	remedies = append(remedies, fmt.Sprintf("Make it independent in the toolbox of %s: %s", s.cluster.Name,
		advice.FlattenImage(s.spec())))
	return obstacle.Refuse("it is a clone of %s/%s, which is not mirrored. %s", parent.Pool, parent.Image,
		strings.Join(remedies, ". "))
}
