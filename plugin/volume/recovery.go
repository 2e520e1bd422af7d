package volume

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// This file has the writes with which a forced failover recovers a half-copied image. force.go explains their order.

const secondImagePage = advice.Docs + "use/disaster-special-cases.md#if-the-command-keeps-a-second-image"

// save keeps the snapshots that a recovery needs in images of their own, unless an earlier run has done so.
func save(ctx context.Context, r *runner, s *side, recovery rbd.Recovery) error {
	complete, _ := s.image.NewestComplete()
	keep := func(snapshot uint64, name string) error {
		saved, err := s.pool().Saved(ctx, name)
		if err != nil {
			return s.cluster.unreadable("read image "+name, err)
		}
		// rbd-mirror can replace the incomplete snapshot when it restarts, so the first saved image counts.
		if saved != nil && saved.ImageID == s.image.ID && saved.Complete == complete.ID {
			return nil
		}
		return r.change(s, "save its data as image "+s.poolName+"/"+name, func() error {
			return s.pool().Save(ctx, s.openName(), name,
				rbd.Saved{ImageID: s.image.ID, Snapshot: snapshot, Complete: complete.ID, Size: recovery.Size})
		})
	}
	if recovery.Alternative != 0 {
		if err := keep(recovery.Alternative, recovery.AlternativeName(s.imageName, s.image.ID)); err != nil {
			return err
		}
	}
	return keep(recovery.Snapshot, rbd.SavedName(s.imageName))
}

// hide keeps pods from opening the image until endRecovery, even if the command is killed.
func hide(ctx context.Context, r *runner, s *side) error {
	if s.image.IsHidden {
		return nil
	}
	return r.change(s, "keep pods from mounting it", func() error {
		err := s.pool().Hide(ctx, s.imageName, rbd.HiddenName(s.imageName))
		s.image.IsHidden = err == nil
		return err
	})
}

// restore writes the saved data back into a primary image, and ends the recovery. It only writes to a hidden image,
// because a pod may have written newer data to any other one.
func restore(ctx context.Context, r *runner, s *side) error {
	savedName := rbd.SavedName(s.imageName)
	// The script of an interrupted run can still be restoring the image. This check has to come before the saved image
	// is read, because that script marks it as used when it has finished.
	if s.image.IsHidden {
		if err := s.checkNoClient(ctx); err != nil {
			return err
		}
		if err := checkSavedExists(ctx, s); err != nil {
			return err
		}
	}
	saved, err := s.pool().Saved(ctx, savedName)
	if err != nil {
		return s.cluster.unreadable("read image "+savedName, err)
	}
	switch needsData := saved != nil && saved.ImageID == s.image.ID; {
	case needsData && !s.image.IsHidden:
		return obstacle.Refuse("something else has promoted it in %s after an interrupted run of this command, so it "+
			"may contain older data than was shown, as well as newer writes. Image %s/%s has the data that was shown. "+
			"Keep what you need, and then remove that image (%s)",
			s.cluster.Name, s.poolName, savedName, secondImagePage)
	case needsData:
		err := r.change(s, "write the saved data back",
			func() error { return s.pool().Restore(ctx, s.openName(), savedName) })
		if err != nil {
			return err
		}
	}
	return endRecovery(ctx, r, s)
}

// checkSavedExists refuses a hidden image whose saved data somebody else has removed. endRecovery only removes it after
// it has revealed the image.
func checkSavedExists(ctx context.Context, s *side) error {
	savedName := rbd.SavedName(s.imageName)
	saved, err := s.describe(ctx, s.poolName, savedName)
	if err == nil && !saved.Exists() {
		return obstacle.Refuse("image %[1]s/%[2]s was removed before its data had been written back, so the volume "+
			"may have older data than was shown, or none. It stays hidden from pods. You can copy what is left from "+
			"image %[1]s/%[3]s", s.poolName, savedName, s.openName())
	}
	return err
}

// endRecovery reveals the image if it is hidden, and then removes the saved image if there is one.
func endRecovery(ctx context.Context, r *runner, s *side) error {
	if s.image.IsHidden {
		err := r.change(s, "allow pods to mount it again", func() error {
			err := s.pool().Reveal(ctx, s.imageName, rbd.HiddenName(s.imageName))
			s.image.IsHidden = err != nil
			return err
		})
		if err != nil {
			return err
		}
	}
	savedName := rbd.SavedName(s.imageName)
	saved, err := s.describe(ctx, s.poolName, savedName)
	if err != nil {
		return err
	}
	if !saved.Exists() {
		return nil
	}
	return r.change(s, "remove image "+s.poolName+"/"+savedName,
		func() error { return s.pool().Remove(ctx, savedName) })
}
