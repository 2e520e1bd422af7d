package change

import (
	"context"
	"errors"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Mirroring does the same as "rbd mirror image ACTION", for an action such as promote or snapshot. what describes
// the change to the user, as for Runner.Change.
func Mirroring(ctx context.Context, r *run.Runner, s *volume.Side, what, action string) error {
	sent := ctx
	if action == "demote" || action == "promote" {
		// Ceph finishes these even after Ctrl-C, and the user's next step depends on their result.
		sent = context.WithoutCancel(ctx)
	}
	return r.Change(ctx, s, what, func() error { return s.Pool().Mirror(sent, action, s.OpenName()) })
}

// Open reads the image for a command that holds its lock and is about to change it. It undoes a forced failover that
// was interrupted before its promotion, and refuses one that was interrupted later. It also calls
// CorrectCSIImageID.
func Open(ctx context.Context, r *run.Runner, s *volume.Side) error {
	if err := s.CheckUnmanaged(ctx); err != nil {
		return err
	}
	if err := observe.ReadImage(ctx, s); err != nil {
		return err
	}
	// A missing image hasn't been replaced. It can be in the trash, where the driver only finds it by its ID.
	if s.Image.Exists() {
		if err := CorrectCSIImageID(ctx, r, s); err != nil {
			return err
		}
	}
	switch s.Image.Phase() {
	case rbd.Restoring:
		return s.CheckWritable()
	case rbd.Hidden:
		if observe.CheckNoClient(ctx, s) != nil {
			// The promotion can still be running.
			return s.CheckWritable()
		}
		return EndRecovery(ctx, r, s)
	case rbd.Unmirrored, rbd.Unlinked, rbd.FirstCopy, rbd.CompleteCopy, rbd.HalfCopied, rbd.Demoted, rbd.Orphaned:
		if s.LastForcedFailover() != nil {
			// An interrupted forced failover may have left a saved image behind.
			return EndRecovery(ctx, r, s)
		}
	case rbd.Primary:
		return removeSavedPoint(ctx, r, s)
	case rbd.Absent, rbd.Journaled, rbd.Promoting:
	}
	return nil
}

// removeSavedPoint removes the clone of a recovery point that an interrupted failover has left beside a primary image,
// because it keeps the point from expiring. The saved data of a half-copied image stays, as it may be the only copy.
func removeSavedPoint(ctx context.Context, r *run.Runner, s *volume.Side) error {
	savedName := rbd.SavedName(s.ImageName)
	saved, err := s.Pool().Saved(ctx, savedName)
	if err != nil {
		return s.Cluster.Unreadable("read image "+savedName, err)
	}
	if saved == nil || saved.Point == nil {
		return nil
	}
	return EndRecovery(ctx, r, s)
}

// Hide keeps pods from opening the image until EndRecovery, even if the command is killed.
func Hide(ctx context.Context, r *run.Runner, s *volume.Side) error {
	if s.Image.IsHidden {
		return nil
	}
	return r.Change(ctx, s, "keep pods from mounting it", func() error {
		err := s.Pool().Hide(ctx, s.ImageName, rbd.HiddenName(s.ImageName))
		s.Image.IsHidden = err == nil
		return err
	})
}

// EndRecovery cleans up after a command that has rewritten an image, or had begun to. It reveals the image if it is
// hidden, and then removes the saved image if there is one.
func EndRecovery(ctx context.Context, r *run.Runner, s *volume.Side) error {
	if s.Image.IsHidden {
		err := r.Change(ctx, s, "allow pods to mount it again", func() error {
			err := s.Pool().Reveal(ctx, s.ImageName, rbd.HiddenName(s.ImageName))
			s.Image.IsHidden = err != nil
			return err
		})
		if err != nil {
			return err
		}
	}
	return RemoveSaved(ctx, r, s)
}

// RemoveSaved removes the side's saved image, if there is one.
func RemoveSaved(ctx context.Context, r *run.Runner, s *volume.Side) error {
	savedName := rbd.SavedName(s.ImageName)
	saved, err := observe.DescribeImage(ctx, s, s.PoolName, savedName)
	if err != nil {
		return err
	}
	if !saved.Exists() {
		return nil
	}
	return r.Change(ctx, s, "remove image "+s.PoolName+"/"+savedName,
		func() error { return s.Pool().Remove(ctx, savedName) })
}

// OpenPair opens both images of a volume, and checks that they are copies of each other.
func OpenPair(ctx context.Context, r *run.Runner, p volume.Pair) error {
	if err := errors.Join(Open(ctx, r, p.From), Open(ctx, r, p.To)); err != nil {
		return err
	}
	return p.CheckSameData()
}

// This file has what the commands record about a volume, in annotations of its PersistentVolume and in the metadata of
// its image.

// StorePVInImage stores the PersistentVolume in the metadata of its primary image. Ceph mirrors that metadata, so a
// failover can create the PersistentVolume again.
func StorePVInImage(ctx context.Context, r *run.Runner, s *volume.Side) error {
	return r.Change(ctx, s, "store the PersistentVolume in the image's metadata", func() error {
		return s.Pool().SetMetadata(ctx, s.ImageName, v1alpha1.VolumeMetadataKey, s.Encode())
	})
}

// TakeSnapshot takes a mirror snapshot, which becomes the newest one in s.Image. Only the arrival of a new snapshot
// proves that a mirror works, because Ceph keeps reporting up+replaying after the link is cut.
func TakeSnapshot(ctx context.Context, r *run.Runner, s *volume.Side) error {
	if err := Mirroring(ctx, r, s, "take a snapshot", "snapshot"); err != nil {
		return err
	}
	return observe.Refresh(ctx, s)
}

// SnapshotWhileInUse takes a mirror snapshot of a volume that a node may be using. It returns a pending error while
// such a node isn't Ready, for the reason given at CheckNodesReady.
func SnapshotWhileInUse(ctx context.Context, r *run.Runner, v *volume.Volume) error {
	if _, err := observe.CheckNodesReady(ctx, v.From); err != nil {
		return err
	}
	return TakeSnapshot(ctx, r, v.From)
}
