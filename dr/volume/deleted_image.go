package volume

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// Trash is what the clusters still have of a volume whose images are gone.
type Trash struct {
	Images []TrashedImage
	// Err says why the trash of the cluster named FailedIn couldn't be read.
	Err      error
	FailedIn string
}

// TrashedImage is an entry of the trash in the named cluster.
type TrashedImage struct {
	rbd.Deletion
	Cluster string
}

// CheckNotDeleted refuses a protected volume whose primary image is gone, and says how to get its data back. The sides
// are those whose images could be read, so with only one of them it refuses any missing image. The trash only matters
// if none of them has an image.
func CheckNotDeleted(sides []*Side, trash Trash, now time.Time) error {
	missing := Filter(sides, func(s *Side) bool { return !s.Image.Exists() })
	copies := Filter(sides, func(s *Side) bool {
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
			trash.describe(sides, now))
	}
	return obstacle.Refuse("its primary image %s is gone, and so is its copy. %s", sides[0].Spec(),
		trash.describe(sides, now))
}

// describe returns a text that doesn't end with a period.
func (t Trash) describe(sides []*Side, now time.Time) string {
	if t.Err != nil {
		return fmt.Sprintf("The data may still be in the trash (%s), which couldn't be read in %s: %v", TrashPage,
			t.FailedIn, t.Err)
	}
	if len(t.Images) > 0 {
		return describeTrash(slices.Clone(t.Images), now)
	}
	var clusters []string
	for _, s := range sides {
		clusters = append(clusters, s.Cluster.Name)
	}
	return "It isn't in the trash of " + strings.Join(clusters, " or ") + " either"
}

// describeTrash describes the original and the newest copy among the entries, of which there is at least one. An
// earlier copy is left from a resync.
func describeTrash(entries []TrashedImage, now time.Time) string {
	slices.SortFunc(entries, func(a, b TrashedImage) int { return b.Moved.Compare(a.Moved) })
	copies := Filter(entries, func(e TrashedImage) bool { return e.IsCopy })
	originals := Filter(entries, func(e TrashedImage) bool { return !e.IsCopy })
	switch {
	case len(originals) == 0:
		return fmt.Sprintf("%s (%s)", copies[0].describeCopy(now), TrashPage)
	case len(copies) == 0:
		return fmt.Sprintf("%s (%s)", originals[0].describeOriginal(), TrashPage)
	}
	return fmt.Sprintf("%s. %s (%s)", originals[0].describeOriginal(), copies[0].describeCopy(now), TrashPage)
}

func (e TrashedImage) describeOriginal() string {
	return fmt.Sprintf("The original is in the trash of %s with the ID %s, until somebody purges that trash",
		e.Cluster, e.ID)
}

func (e TrashedImage) describeCopy(now time.Time) string {
	moved := e.Moved.Format(time.RFC3339) + " (if the volume was in use after that, this is an older version)"
	if e.Expires.Before(now) {
		return fmt.Sprintf("A copy went to the trash of %s at %s, with the ID %s. Its delete delay has passed, so "+
			"recover it right away", e.Cluster, moved, e.ID)
	}
	return fmt.Sprintf("A copy went to the trash of %s at %s, with the ID %s, and you can recover it until %s",
		e.Cluster, moved, e.ID, e.Expires.Format(time.RFC3339))
}
