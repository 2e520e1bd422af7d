package volume

import (
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// rbd-mirror can take as long to delete an image as the longest delay in its trash, even if the image has no delay. So
// a copy either goes to the trash and its space counts as used, or the command deletes it. A command that gives up a
// copy calls PlanDeletion before its question, RecordDeletion before its first write, and then FinishDeletion.

// DeletionPlan says what becomes of a copy that a command gives up.
type DeletionPlan struct {
	// ImageID is empty if the image is already gone or in the trash, and the command has nothing to do with it.
	ImageID string
	// Delay is how long Ceph would keep the image in the trash.
	Delay rbd.DeleteDelay
	// IsPermanent is true if the command deletes the image itself. Only then may its space count as free.
	IsPermanent bool
	// Clones has POOL/NAME for each image that stands in the way of a permanent deletion.
	Clones []string
}

// Describe returns a sentence, without a period, that says what becomes of the image if it is given up now.
func (d DeletionPlan) Describe(now time.Time) string {
	switch {
	case d.ImageID == "":
		return "Ceph has already deleted its image there, or moved it to the trash"
	case d.IsPermanent:
		return "It can't be recovered"
	case len(d.Clones) > 0:
		return "It keeps taking up space in the trash until its clones are gone: " + strings.Join(d.Clones, ", ")
	}
	return "It keeps taking up space, and you can recover it from the trash until " +
		now.Add(d.Delay.Duration()).UTC().Format(time.RFC3339)
}

// IsHalfDeleted returns whether a resync has discarded the image, and the image is no longer mirrored. That is what an
// interruption in the middle of a permanent deletion leaves behind.
func (s *Side) IsHalfDeleted() bool {
	return s.Image.Exists() && !s.Image.IsMirrored() && s.DiscardedImageID() == s.Image.ID
}

// HalfDeletedError is the refusal of an image whose permanent deletion was interrupted.
func (s *Side) HalfDeletedError() error {
	return obstacle.Refuse("volume resync has begun to delete its image in %s, so don't use that image. To finish, "+
		"discard it again with volume resync --permanently", s.Cluster.Name)
}

// CheckNotHalfDeleted refuses a volume that has a half-deleted image beside a mirrored one.
func (p Pair) CheckNotHalfDeleted() error {
	for _, direction := range []Pair{p, p.Reversed()} {
		if direction.From.Image.IsMirrored() && direction.To.IsHalfDeleted() {
			return direction.To.HalfDeletedError()
		}
	}
	return nil
}

// CheckOnlyPV refuses an image that a second PersistentVolume refers to, because somebody may still need the data
// through that one.
func CheckOnlyPV(s *Side) error {
	for i := range s.Cluster.Volumes {
		other := &s.Cluster.Volumes[i]
		isOwn := s.HasPV() && other.Name == s.PV.Name
		if l, _ := Locate(other); l == s.Location && !isOwn {
			return obstacle.Refuse("PersistentVolume %s in %s uses the same image. If you no longer need the data, "+
				"set the reclaim policy of that PersistentVolume to Retain, and delete it", other.Name, s.Cluster.Name)
		}
	}
	return nil
}
