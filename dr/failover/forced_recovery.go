package failover

import (
	"context"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the writes with which a forced failover recovers a half-copied image. forced.go explains their order.

const secondImagePage = advice.Docs + "use/disaster.md#if-the-command-keeps-a-second-image"

// save keeps the snapshots that a recovery needs in images of their own, unless an earlier run has done so.
func save(ctx context.Context, r *run.Runner, s *volume.Side, recovery rbd.Recovery) error {
	complete, _ := s.Image.NewestComplete()
	keep := func(snapshot uint64, name string) error {
		saved, err := s.Pool().Saved(ctx, name)
		if err != nil {
			return s.Cluster.Unreadable("read image "+name, err)
		}
		// rbd-mirror can replace the incomplete snapshot when it restarts, so the first saved image counts. That is,
		// unless the plan has had to fall back to the complete snapshot since.
		isOfSameTransfer := saved != nil && saved.ImageID == s.Image.ID && saved.Complete == complete.ID
		if isOfSameTransfer && (snapshot != complete.ID || saved.Snapshot == snapshot) {
			return nil
		}
		return r.Change(ctx, s, "save its data as image "+s.PoolName+"/"+name, func() error {
			return s.Pool().Save(ctx, s.OpenName(), name,
				rbd.Saved{ImageID: s.Image.ID, Snapshot: snapshot, Complete: complete.ID, Size: recovery.Size})
		})
	}
	if recovery.Alternative != 0 {
		if err := keep(recovery.Alternative, recovery.AlternativeName(s.ImageName, s.Image.ID)); err != nil {
			return err
		}
	}
	return keep(recovery.Snapshot, rbd.SavedName(s.ImageName))
}

// restoreData writes the saved data back into a primary image, and ends the recovery. It only writes to a hidden image,
// because a pod may have written newer data to any other one.
func (p *Promoter) restoreData(ctx context.Context, t *Promotion) error {
	savedName := rbd.SavedName(t.ImageName)
	return p.revealAfter(ctx, t, func(ctx context.Context, saved rbd.Saved) error {
		switch {
		case saved.Point != nil && t.Image.IsHidden:
			return interruptedRestoreError(*saved.Point)
		case saved.Point != nil:
			// Package restore has left this image behind before or after its work, so it is only removed.
			return nil
		case !t.Image.IsHidden:
			return obstacle.Refuse("something else has promoted it in %s after an interrupted run of this command, so "+
				"it may contain older data than was shown, as well as newer writes. Image %s/%s has the data that was "+
				"shown. Keep what you need, and then remove that image (%s)",
				t.Cluster.Name, t.PoolName, savedName, secondImagePage)
		}
		return p.writeSavedData(ctx, t)
	})
}

func (p *Promoter) writeSavedData(ctx context.Context, t *Promotion) error {
	return p.Change(ctx, t.Side, "write the saved data back",
		func() error { return t.Pool().Restore(ctx, t.OpenName(), rbd.SavedName(t.ImageName)) })
}

// RestorePoint gives a hidden primary image the data of the point that has been saved for it, and reveals it. It
// returns the point that keeps the overwritten data, or nil if it hasn't overwritten any.
func (p *Promoter) RestorePoint(ctx context.Context, t *Promotion) (discarded *records.PointSummary, err error) {
	err = p.revealAfter(ctx, t, func(ctx context.Context, saved rbd.Saved) error {
		if saved.Point == nil {
			return fmt.Errorf("image %s/%s is no longer the clone of its recovery point", t.PoolName,
				rbd.SavedName(t.ImageName))
		}
		if !t.Image.IsHidden {
			// The restore has ended, and pods may have written to the image since.
			return nil
		}
		kept, err := points.WriteBack(ctx, p.Runner, t.Side, *saved.Point)
		if err != nil {
			return err
		}
		if !p.DryRun {
			discarded = &kept
		}
		p.recordDataTime(ctx, t, saved.Point.Data)
		return nil
	})
	return discarded, err
}

// IsUnverified applies the rule for the agent's recovery points to the data that the promotion gives a copy.
func (t *Promotion) IsUnverified(ctx context.Context) bool {
	restarted, err := observe.LastRestart(ctx, t.Side)
	isVerified := points.IsVerified(t.Owner.Verification, rbd.ParseTime(t.Image.Created), restarted)
	return err != nil || t.MayBeTorn() || !isVerified
}

// revealAfter calls writeBack if the saved image still has data for the volume's primary image. It then reveals the
// image, removes the saved one, and reads the image again, because its snapshots and its size can have changed.
func (p *Promoter) revealAfter(
	ctx context.Context, t *Promotion, writeBack func(context.Context, rbd.Saved) error,
) error {
	ctx = p.ForLongRequest(ctx)
	// The script of an interrupted run can still be restoring the image. This check has to come before the saved image
	// is read, because that script marks it as used when it has finished.
	if t.Image.IsHidden {
		if err := observe.CheckNoClient(ctx, t.Side); err != nil {
			return err
		}
		if err := checkSavedExists(ctx, t.Side); err != nil {
			return err
		}
	}
	saved, err := readSaved(ctx, t.Side)
	if err != nil {
		return err
	}
	if saved != nil {
		if err := writeBack(ctx, *saved); err != nil {
			return err
		}
	}
	if err := change.EndRecovery(ctx, p.Runner, t.Side); err != nil {
		return err
	}
	return t.readPromoted(ctx)
}

// readSaved returns the record of the saved image, or nil unless that image has data for the side's present image.
func readSaved(ctx context.Context, s *volume.Side) (*rbd.Saved, error) {
	savedName := rbd.SavedName(s.ImageName)
	saved, err := s.Pool().Saved(ctx, savedName)
	if err != nil {
		return nil, s.Cluster.Unreadable("read image "+savedName, err)
	}
	if saved != nil && saved.ImageID != s.Image.ID {
		saved = nil
	}
	return saved, nil
}

// checkSavedExists refuses a hidden image whose saved data somebody else has removed. EndRecovery only removes it after
// it has revealed the image.
func checkSavedExists(ctx context.Context, s *volume.Side) error {
	savedName := rbd.SavedName(s.ImageName)
	saved, err := observe.DescribeImage(ctx, s, s.PoolName, savedName)
	if err == nil && !saved.Exists() {
		return obstacle.Refuse("image %[1]s/%[2]s was removed before its data had been written back, so the volume "+
			"may have older data than was shown, or none. It stays hidden from pods. You can copy what is left from "+
			"image %[1]s/%[3]s", s.PoolName, savedName, s.OpenName())
	}
	return err
}
