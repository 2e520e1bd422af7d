package volume

import (
	"context"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
)

// CheckNoDependents refuses an image that Ceph can't delete because of its snapshots or clones. deletedFirst is the
// same as for PlanDeletion.
func CheckNoDependents(ctx context.Context, s *Side, deletedFirst ...string) error {
	descendants, err := remainingClones(ctx, s, deletedFirst)
	switch {
	case err != nil:
		return err
	case len(descendants) > 0:
		return obstacle.Refuse("VolumeSnapshots, clones or a rehearsal in %s still depend on it. Delete them, end the "+
			"rehearsal, or run rbd flatten for each of these images: %s", s.Cluster.Name,
			strings.Join(descendants, ", "))
	case len(s.Image.UserSnapshots) > 0:
		return obstacle.Refuse("its image in %s has snapshots. Remove those that rbd snap ls shows for %s",
			s.Cluster.Name, s.Spec())
	}
	return nil
}

// remainingClones returns POOL/NAME for each image that depends on the side's image and isn't in deletedFirst.
func remainingClones(ctx context.Context, s *Side, deletedFirst []string) ([]string, error) {
	clones, err := s.Pool().Descendants(ctx, s.OpenName())
	if err != nil {
		return nil, s.Cluster.Unreadable("list its clones", err)
	}
	return Filter(clones, func(clone string) bool { return !slices.Contains(deletedFirst, clone) }), nil
}

// CheckOnlyPV refuses an image that a second PersistentVolume refers to, because somebody may still need the data
// through that one.
func CheckOnlyPV(s *Side) error {
	for i := range s.Cluster.Volumes {
		other := &s.Cluster.Volumes[i]
		if l, _ := Locate(other); other != s.PV && l == s.Location {
			return obstacle.Refuse("PersistentVolume %s in %s uses the same image. If you no longer need the data, "+
				"set the reclaim policy of that PersistentVolume to Retain, and delete it", other.Name, s.Cluster.Name)
		}
	}
	return nil
}
