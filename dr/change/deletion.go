package change

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// RecordDeletion stores the ID of an image whose permanent deletion the user has confirmed, so that the next run can
// find that image after an interruption. For an image that is to stay in the trash, it removes an earlier record.
func RecordDeletion(ctx context.Context, r *run.Runner, s *volume.Side) error {
	wanted := ""
	if s.Deletion.IsPermanent {
		wanted = s.Deletion.ImageID
	}
	recorded, err := observe.RecordedDeletion(ctx, s)
	if err != nil {
		return err
	}
	if recorded == wanted {
		return nil
	}
	return writeDeletionRecord(ctx, r, s, wanted)
}

func writeDeletionRecord(ctx context.Context, r *run.Runner, s *volume.Side, id string) error {
	if id == "" {
		return r.Change(ctx, s, "remove the record of the deletion",
			func() error { return records.Deletions.Delete(ctx, s, s.ImageName) })
	}
	return r.Change(ctx, s, "record which image to delete",
		func() error { return records.Deletions.Put(ctx, s, s.ImageName, id) })
}

// ForgetDeletion removes the record of a deletion that an earlier run didn't finish, if there is one.
func ForgetDeletion(ctx context.Context, r *run.Runner, s *volume.Side) error {
	recorded, err := observe.RecordedDeletion(ctx, s)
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
func FinishDeletion(ctx context.Context, r *run.Runner, s *volume.Side) error {
	if !s.Deletion.IsPermanent {
		return nil
	}
	id := s.Deletion.ImageID
	err := r.Change(ctx, s, "delete the image with the ID "+id,
		func() error { return s.Pool().DeleteCopy(r.ForLongRequest(ctx), s.ImageName, id) })
	if rbd.HasNumber(err, rbd.Busy) {
		return obstacle.Pending("its old image in %s can't be deleted while a client has it open", s.Cluster.Name)
	}
	if err != nil {
		return err
	}
	return writeDeletionRecord(ctx, r, s, "")
}
