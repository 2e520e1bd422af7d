package volume

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// save keeps the snapshots of a plan in images of their own, unless an earlier run has done so.
func (r Run) save(ctx context.Context, c *replica, plan rbd.Recovery) error {
	complete, _ := c.image.NewestComplete()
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
				rbd.Saved{ImageID: c.image.ID, Snapshot: snapshot, Complete: complete.ID, Size: plan.Size})
		})
	}
	if plan.Alternative != 0 {
		if err := keep(plan.Alternative, plan.AlternativeName(c.imageName, c.image.ID)); err != nil {
			return err
		}
	}
	return keep(plan.Snapshot, rbd.SavedName(c.imageName))
}

// hide keeps pods from opening the image. It lasts if the command is killed, and until endRecovery.
func (r Run) hide(ctx context.Context, c *replica) error {
	if c.image.IsHidden {
		return nil
	}
	err := r.change(c, "keep pods from mounting it",
		func() error { return c.script().Hide(ctx, c.imageName, rbd.HiddenName(c.imageName)) })
	c.image.IsHidden = err == nil && !r.DryRun
	return err
}

// restore writes the saved data back into a primary image, and ends the recovery. It only writes to a hidden image,
// because any other one can have newer data.
func (r Run) restore(ctx context.Context, c *replica) error {
	// The script of an interrupted run can still be at work. This comes first, because it deletes the record.
	if c.image.IsHidden {
		if err := c.checkUnwatched(ctx); err != nil {
			return err
		}
		if err := c.checkSavedExists(ctx); err != nil {
			return err
		}
	}
	pool := c.script()
	saved, err := pool.Saved(ctx, rbd.SavedName(c.imageName))
	if err != nil {
		return c.cluster.unreadable("read image "+rbd.SavedName(c.imageName), err)
	}
	switch needsData := saved != nil && saved.ImageID == c.image.ID; {
	case needsData && !c.image.IsHidden:
		return obstacle.Refuse("something else has promoted it in %s after an interrupted run of this command, so it may "+
			"contain older data than was shown, as well as newer writes. Image %s/%s has the data that was shown. "+
			"Keep what you need, and then remove that image (docs/disaster.md#if-the-command-keeps-a-second-image)",
			c.cluster.Name, c.pool, rbd.SavedName(c.imageName))
	case needsData:
		err := r.change(c, "write the saved data back",
			func() error { return pool.Restore(ctx, rbd.HiddenName(c.imageName), rbd.SavedName(c.imageName)) })
		if err != nil {
			return err
		}
	}
	return r.endRecovery(ctx, c)
}

// checkSavedExists refuses a hidden image whose saved data somebody has removed. endRecovery only does that afterwards.
func (c *replica) checkSavedExists(ctx context.Context) error {
	saved, err := c.describe(ctx, c.pool, rbd.SavedName(c.imageName))
	if err == nil && !saved.Exists() {
		return obstacle.Refuse("image %s/%s was removed before its data had been written back, so the volume may have older "+
			"data than was shown, or none. It stays hidden from pods. You can copy what is left from image %s",
			c.pool, rbd.SavedName(c.imageName), c.openSpec())
	}
	return err
}

// endRecovery makes the image available again, and removes the saved data, as far as that is still to do.
func (r Run) endRecovery(ctx context.Context, c *replica) error {
	pool := c.script()
	if c.image.IsHidden {
		err := r.change(c, "let pods mount it again",
			func() error { return pool.Reveal(ctx, c.imageName, rbd.HiddenName(c.imageName)) })
		if err != nil {
			return err
		}
		c.image.IsHidden = r.DryRun
	}
	spec := c.pool + "/" + rbd.SavedName(c.imageName)
	if saved, err := c.describe(ctx, c.pool, rbd.SavedName(c.imageName)); err != nil || !saved.Exists() {
		return err
	}
	return r.change(c, "remove image "+spec, func() error { return pool.Remove(ctx, rbd.SavedName(c.imageName)) })
}
