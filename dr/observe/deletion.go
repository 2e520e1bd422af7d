package observe

import (
	"context"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// PlanDeletion sets s.Deletion. The deletion is permanent if skipsTrash is true or the image has no delete delay,
// unless the image has clones. If the image no longer has its name, the plan is to finish what an earlier run began.
// deletedFirst has POOL/NAME for each clone that doesn't count, because the command deletes it before the image.
func PlanDeletion(ctx context.Context, s *volume.Side, skipsTrash bool, deletedFirst []string) error {
	if !s.Image.Exists() {
		id, err := unfinishedDeletion(ctx, s)
		s.Deletion = volume.DeletionPlan{ImageID: id, IsPermanent: id != ""}
		return err
	}
	delay, err := s.Pool().DeleteDelay(ctx, s.OpenName())
	if err != nil {
		return s.Cluster.Unreadable("read "+rbd.DeleteDelayOption, err)
	}
	s.Deletion = volume.DeletionPlan{ImageID: s.Image.ID, Delay: delay}
	if delay.Seconds > 0 && !skipsTrash {
		return nil
	}
	clones, err := remainingClones(ctx, s, deletedFirst)
	if err != nil {
		return err
	}
	s.Deletion.Clones = clones
	s.Deletion.IsPermanent = len(clones) == 0
	return nil
}

// unfinishedDeletion is like RecordedDeletion, but ignores the record if its image is in the trash for another reason:
// an admin has moved it there, or it has been given a delete delay since.
func unfinishedDeletion(ctx context.Context, s *volume.Side) (string, error) {
	id, err := RecordedDeletion(ctx, s)
	if err != nil {
		return "", err
	}
	entry, isTrashed, err := FindInTrash(ctx, s, id)
	if err != nil {
		return "", err
	}
	isMeantToStay := !entry.IsCopy || entry.Expires.After(entry.Moved)
	if isTrashed && isMeantToStay {
		return "", nil
	}
	return id, nil
}

// FindInTrash returns the entry of the trash that has this ID and had the side's name, and whether there is one.
func FindInTrash(ctx context.Context, s *volume.Side, id string) (rbd.Deletion, bool, error) {
	if id == "" {
		return rbd.Deletion{}, false, nil
	}
	entries, err := s.Pool().Deletions(ctx, s.ImageName)
	for _, entry := range entries {
		if entry.ID == id {
			return entry, true, nil
		}
	}
	return rbd.Deletion{}, false, s.Cluster.Unreadable("read the trash", err)
}

// RecordedDeletion returns the ID of the image with the side's name that a command was about to delete permanently, or
// "" if there is none.
func RecordedDeletion(ctx context.Context, s *volume.Side) (string, error) {
	id, _, err := records.Deletions.Get(ctx, s, s.ImageName)
	if rbd.HasNumber(err, rbd.NotFound) {
		return "", nil
	}
	return id, err
}

// CheckNoDependents refuses an image that Ceph can't delete because of its snapshots or clones. deletedFirst is the
// same as for PlanDeletion.
func CheckNoDependents(ctx context.Context, s *volume.Side, deletedFirst ...string) error {
	descendants, err := remainingClones(ctx, s, deletedFirst)
	switch {
	case err != nil:
		return err
	case len(descendants) > 0:
		return obstacle.Refuse("VolumeSnapshots, clones or a rehearsal in %s still depend on it. Delete them, end the "+
			"rehearsal, or %s", s.Cluster.Name, rbd.AdviseFlattening(descendants))
	case len(s.Image.UserSnapshots) > 0:
		return obstacle.Refuse("its image in %s has snapshots. Remove those that rbd snap ls shows for %s",
			s.Cluster.Name, s.Spec())
	}
	return nil
}

// remainingClones returns POOL/NAME for each image that depends on the side's image and isn't in deletedFirst.
func remainingClones(ctx context.Context, s *volume.Side, deletedFirst []string) ([]string, error) {
	clones, err := s.Pool().Descendants(ctx, s.OpenName())
	if err != nil {
		return nil, s.Cluster.Unreadable("list its clones", err)
	}
	return volume.Filter(clones, func(clone string) bool { return !slices.Contains(deletedFirst, clone) }), nil
}
