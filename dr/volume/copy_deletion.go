package volume

import (
	"context"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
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

// PlanDeletion sets s.Deletion. The deletion is permanent if skipsTrash is true or the image has no delete delay,
// unless the image has clones. If the image no longer has its name, the plan is to finish what an earlier run began.
// deletedFirst has POOL/NAME for each clone that doesn't count, because the command deletes it before the image.
func PlanDeletion(ctx context.Context, s *Side, skipsTrash bool, deletedFirst []string) error {
	if !s.Image.Exists() {
		id, err := unfinishedDeletion(ctx, s)
		s.Deletion = DeletionPlan{ImageID: id, IsPermanent: id != ""}
		return err
	}
	delay, err := s.Pool().DeleteDelay(ctx, s.OpenName())
	if err != nil {
		return s.Cluster.Unreadable("read "+rbd.DeleteDelayOption, err)
	}
	s.Deletion = DeletionPlan{ImageID: s.Image.ID, Delay: delay}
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
func unfinishedDeletion(ctx context.Context, s *Side) (string, error) {
	id, err := RecordedDeletion(ctx, s)
	if err != nil {
		return "", err
	}
	entry, isTrashed, err := s.FindInTrash(ctx, id)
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
func (s *Side) FindInTrash(ctx context.Context, id string) (rbd.Deletion, bool, error) {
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
func RecordedDeletion(ctx context.Context, s *Side) (string, error) {
	records, err := s.Pool().Omap(ctx, v1alpha1.DeletionsObject, s.ImageName)
	if rbd.HasNumber(err, rbd.NotFound) {
		return "", nil
	}
	return records[s.ImageName], s.Cluster.Unreadable("read "+v1alpha1.DeletionsObject, err)
}

// RecordDeletion stores the ID of an image whose permanent deletion the user has confirmed, so that the next run can
// find that image after an interruption. For an image that is to stay in the trash, it removes an earlier record.
func RecordDeletion(ctx context.Context, r *Runner, s *Side) error {
	wanted := ""
	if s.Deletion.IsPermanent {
		wanted = s.Deletion.ImageID
	}
	recorded, err := RecordedDeletion(ctx, s)
	if err != nil {
		return err
	}
	if recorded == wanted {
		return nil
	}
	return writeDeletionRecord(ctx, r, s, wanted)
}

func writeDeletionRecord(ctx context.Context, r *Runner, s *Side, id string) error {
	what := "record which image to delete"
	if id == "" {
		what = "remove the record of the deletion"
	}
	return r.Change(s, what, func() error {
		return s.Pool().SetOmap(ctx, v1alpha1.DeletionsObject, map[string]string{s.ImageName: id})
	})
}

// ForgetDeletion removes the record of a deletion that an earlier run didn't finish, if there is one.
func ForgetDeletion(ctx context.Context, r *Runner, s *Side) error {
	recorded, err := RecordedDeletion(ctx, s)
	if err != nil {
		return err
	}
	if recorded == "" {
		return nil
	}
	return writeDeletionRecord(ctx, r, s, "")
}

// FinishDeletion deletes the image that this run has planned to delete permanently, if there is one. The record of an
// earlier run isn't enough, because its image may be needed again. It returns a pending error while a client has the
// image open.
func FinishDeletion(ctx context.Context, r *Runner, s *Side) error {
	if !s.Deletion.IsPermanent {
		return nil
	}
	id := s.Deletion.ImageID
	err := r.Change(s, "delete the image with the ID "+id,
		func() error { return s.Pool().DeleteCopy(r.ForLongRequest(ctx), s.ImageName, id) })
	if rbd.HasNumber(err, rbd.Busy) {
		return obstacle.Pending("its old image in %s can't be deleted while a client has it open", s.Cluster.Name)
	}
	if err != nil {
		return err
	}
	return writeDeletionRecord(ctx, r, s, "")
}

// IsHalfDeleted returns whether a resync has discarded the image, and the image is no longer mirrored. That is what an
// interruption in the middle of a permanent deletion leaves behind.
func (s *Side) IsHalfDeleted() bool {
	return s.Image.Exists() && !s.Image.IsMirrored() && s.DiscardedImageID() == s.Image.ID
}

func (s *Side) halfDeletedError() error {
	return obstacle.Refuse("volume resync has begun to delete its image in %s, so don't use that image. To finish, "+
		"discard it again with volume resync --permanently", s.Cluster.Name)
}

// CheckNotHalfDeleted refuses a volume that has a half-deleted image beside a mirrored one.
func (p Pair) CheckNotHalfDeleted() error {
	for _, direction := range []Pair{p, p.Reversed()} {
		if direction.From.Image.IsMirrored() && direction.To.IsHalfDeleted() {
			return direction.To.halfDeletedError()
		}
	}
	return nil
}
