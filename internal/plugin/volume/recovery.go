package volume

import (
	"context"
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// recovery says where a half-copied image has its newest consistent data.
type recovery struct {
	// snapshot has that data, and size is the size that the image had with it.
	snapshot uint64
	size     int64
	// alternative is the other snapshot if the choice isn't certain, and otherwise zero.
	alternative uint64
	// isOlder is true if the data can be that of an earlier copy than the last complete one.
	isOlder bool
}

// planRecovery chooses between the two snapshots of an interrupted copy. It returns false if neither is usable.
//
// rbd-mirror creates a snapshot and then writes the data to the image. With Ceph 18.2.7 and 20.2.4, these writes don't
// reach that snapshot. So the incomplete snapshot has the last complete copy, and the complete one, to which Ceph
// rolls back, has the copy before that. A later release may write into the snapshot, so the data has to decide: the
// incomplete snapshot is right unless the interrupted copy has changed it.
func planRecovery(i image, c rbd.Comparison) (recovery, bool) {
	complete, _ := i.newestComplete()
	incomplete := i.lastCopy()
	// After an earlier attempt to promote, the image can also differ because of a partial rollback.
	lags := c.ChangedBeforeCopy || c.HeadDiffers && !i.newest().isOrphan()
	// The data of a snapshot that somebody took in between does reach the incomplete snapshot, and so does shrinking.
	isExposed := incomplete.Size < complete.Size ||
		slices.ContainsFunc(i.userSnapshots, func(id uint64) bool { return complete.ID < id && id < incomplete.ID })
	mayBeTorn := c.ChangedDuringCopy || isExposed && c.ChangedAtUnknownTime
	switch {
	case !mayBeTorn && (lags || !c.ChangedAtUnknownTime):
		return recovery{snapshot: incomplete.ID, size: complete.Size}, true
	case !mayBeTorn:
		// Nothing shows how this Ceph behaves, so this assumes that it behaves like all known releases.
		return recovery{snapshot: incomplete.ID, size: complete.Size, alternative: complete.ID}, true
	case !lags && !isExposed || complete.isOwn():
		return recovery{snapshot: complete.ID, size: complete.Size}, true
	}
	older := recovery{snapshot: complete.ID, size: complete.Size, alternative: incomplete.ID, isOlder: true}
	return older, c.CompleteHasData
}

// savedName is the image that keeps the data through the promotion, which deletes both snapshots.
func (l location) savedName() string { return l.imageName + "-rook-clusterset-saved" }

// hiddenName is the only name by which the image can be opened from its promotion until it has the right data.
func (l location) hiddenName() string { return l.imageName + "-rook-clusterset-hidden" }

// alternativeName is the image that keeps the other snapshot for the user.
func (c *replica) alternativeName(plan recovery) string {
	return fmt.Sprintf("%s-alternative-%s-%d", c.imageName, c.image.ID, plan.alternative)
}

// save keeps the snapshots of a plan in images of their own, unless an earlier run has done so.
func (r Run) save(ctx context.Context, c *replica, plan recovery) error {
	complete, _ := c.image.newestComplete()
	pool := c.script()
	keep := func(snapshot uint64, name string) error {
		saved, err := pool.Saved(ctx, name)
		if err != nil {
			return c.cluster.unreadable("read image "+name, err)
		}
		// rbd-mirror can replace the incomplete snapshot when it restarts, so the first one counts.
		if saved != nil && saved.ImageID == c.image.ID && saved.Complete == complete.ID {
			return nil
		}
		return r.change(c, "save its data as image "+c.pool+"/"+name, func() error {
			return pool.Save(ctx, c.openName(), name,
				rbd.Saved{ImageID: c.image.ID, Snapshot: snapshot, Complete: complete.ID, Size: plan.size})
		})
	}
	if plan.alternative != 0 {
		if err := keep(plan.alternative, c.alternativeName(plan)); err != nil {
			return err
		}
	}
	return keep(plan.snapshot, c.savedName())
}

// hide keeps pods from opening the image. It lasts if the command is killed, and until endRecovery.
func (r Run) hide(ctx context.Context, c *replica) error {
	if c.isHidden {
		return nil
	}
	err := r.change(c, "keep pods from mounting it",
		func() error { return c.script().Hide(ctx, c.imageName, c.hiddenName()) })
	c.isHidden = err == nil && !r.DryRun
	return err
}

// restore writes the saved data back into a primary image, and ends the recovery. It only writes to a hidden image,
// because any other one can have newer data.
func (r Run) restore(ctx context.Context, c *replica) error {
	// The script of an interrupted run can still be at work. This comes first, because it deletes the record.
	if c.isHidden {
		if err := c.checkUnwatched(ctx); err != nil {
			return err
		}
		if err := c.checkSavedExists(ctx); err != nil {
			return err
		}
	}
	pool := c.script()
	saved, err := pool.Saved(ctx, c.savedName())
	if err != nil {
		return c.cluster.unreadable("read image "+c.savedName(), err)
	}
	switch needsData := saved != nil && saved.ImageID == c.image.ID; {
	case needsData && !c.isHidden:
		return refuse("something else has promoted it in %s after an interrupted run of this command, so it may "+
			"contain older data than was shown, as well as newer writes. Image %s/%s has the data that was shown. "+
			"Keep what you need, and then remove that image (docs/disaster.md#if-the-command-keeps-a-second-image)",
			c.cluster.Name, c.pool, c.savedName())
	case needsData:
		err := r.change(c, "write the saved data back",
			func() error { return pool.Restore(ctx, c.hiddenName(), c.savedName()) })
		if err != nil {
			return err
		}
	}
	return r.endRecovery(ctx, c)
}

// checkSavedExists refuses a hidden image whose saved data somebody has removed. endRecovery only does that afterwards.
func (c *replica) checkSavedExists(ctx context.Context) error {
	saved, err := c.describe(ctx, c.pool, c.savedName())
	if err == nil && !saved.exists() {
		return refuse("image %s/%s was removed before its data had been written back, so the volume may have older "+
			"data than was shown, or none. It stays hidden from pods. You can copy what is left from image %s",
			c.pool, c.savedName(), c.openSpec())
	}
	return err
}

// endRecovery makes the image available again, and removes the saved data, as far as that is still to do.
func (r Run) endRecovery(ctx context.Context, c *replica) error {
	pool := c.script()
	if c.isHidden {
		err := r.change(c, "let pods mount it again",
			func() error { return pool.Reveal(ctx, c.imageName, c.hiddenName()) })
		if err != nil {
			return err
		}
		c.isHidden = r.DryRun
	}
	spec := c.pool + "/" + c.savedName()
	if saved, err := c.describe(ctx, c.pool, c.savedName()); err != nil || !saved.exists() {
		return err
	}
	return r.change(c, "remove image "+spec, func() error { return pool.Remove(ctx, c.savedName()) })
}
