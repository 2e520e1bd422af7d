package observe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// CheckNotDeleted refuses a protected volume whose primary image is gone, and says how to get its data back. The sides
// are those whose images could be read, so with only one of them it refuses any missing image. It only sends requests
// if it refuses.
func CheckNotDeleted(ctx context.Context, sides ...*volume.Side) error {
	missing := volume.Filter(sides, func(s *volume.Side) bool { return !s.Image.Exists() })
	copies := volume.Filter(sides, func(s *volume.Side) bool {
		return s.Image.Phase() == rbd.CompleteCopy || s.Image.Phase() == rbd.HalfCopied
	})
	switch {
	case len(missing) == 0:
		return nil
	case len(copies) > 0:
		return obstacle.Refuse("its primary image %s is gone from %s. The copy in %s still exists, but rbd-mirror "+
			"deletes it as soon as it notices. To keep the copy, promote it now with volume failover --force",
			missing[0].Spec(), missing[0].Cluster.Name, copies[0].Cluster.Name)
	case len(missing) < len(sides):
		return nil
	case len(sides) == 1:
		return obstacle.Refuse("%s has no image %s. %s", sides[0].Cluster.Name, sides[0].Spec(),
			searchTrash(ctx, sides))
	}
	return obstacle.Refuse("its primary image %s is gone, and so is its copy. %s", sides[0].Spec(),
		searchTrash(ctx, sides))
}

// trashedImage is an entry of the trash in the named cluster.
type trashedImage struct {
	rbd.Deletion

	cluster string
}

// searchTrash says what the trash still has of a volume. The text doesn't end with a period.
func searchTrash(ctx context.Context, sides []*volume.Side) string {
	var found []trashedImage
	var clusters []string
	for _, s := range sides {
		clusters = append(clusters, s.Cluster.Name)
		deletions, err := s.Pool().Deletions(ctx, s.ImageName)
		if err != nil {
			return fmt.Sprintf("The data may still be in the trash (%s), which couldn't be read in %s: %v",
				volume.TrashPage,
				s.Cluster.Name, err)
		}
		for _, deletion := range deletions {
			found = append(found, trashedImage{deletion, s.Cluster.Name})
		}
	}
	if len(found) == 0 {
		return "It isn't in the trash of " + strings.Join(clusters, " or ") + " either"
	}
	return describeTrash(found, time.Now())
}

// describeTrash describes the original and the newest copy among the entries, of which there is at least one. An
// earlier copy is left from a resync.
func describeTrash(entries []trashedImage, now time.Time) string {
	slices.SortFunc(entries, func(a, b trashedImage) int { return b.Moved.Compare(a.Moved) })
	copies := volume.Filter(entries, func(e trashedImage) bool { return e.IsCopy })
	originals := volume.Filter(entries, func(e trashedImage) bool { return !e.IsCopy })
	switch {
	case len(originals) == 0:
		return fmt.Sprintf("%s (%s)", copies[0].describeCopy(now), volume.TrashPage)
	case len(copies) == 0:
		return fmt.Sprintf("%s (%s)", originals[0].describeOriginal(), volume.TrashPage)
	}
	return fmt.Sprintf("%s. %s (%s)", originals[0].describeOriginal(), copies[0].describeCopy(now), volume.TrashPage)
}

func (e trashedImage) describeOriginal() string {
	return fmt.Sprintf("The original is in the trash of %s with the ID %s, until somebody purges that trash",
		e.cluster, e.ID)
}

func (e trashedImage) describeCopy(now time.Time) string {
	moved := e.Moved.Format(time.RFC3339) + " (if the volume was in use after that, this is an older version)"
	if e.Expires.Before(now) {
		return fmt.Sprintf("A copy went to the trash of %s at %s, with the ID %s. Its delete delay has passed, so "+
			"recover it right away", e.cluster, moved, e.ID)
	}
	return fmt.Sprintf("A copy went to the trash of %s at %s, with the ID %s, and you can recover it until %s",
		e.cluster, moved, e.ID, e.Expires.Format(time.RFC3339))
}

// CheckBothMirrored refuses a volume unless both of its images, as they were last read, are mirrored by snapshots.
func CheckBothMirrored(ctx context.Context, p volume.Pair) error {
	if err := CheckNotDeleted(ctx, p.Sides()...); err != nil {
		return err
	}
	return errors.Join(p.From.CheckMirrored(), p.To.CheckMirrored())
}
