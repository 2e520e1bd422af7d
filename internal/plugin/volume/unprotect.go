package volume

import (
	"context"
	"errors"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/pvc"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// Unprotect ends the mirroring of the selected volumes, after the user has agreed. It removes each copy with its PVC,
// its PersistentVolume and the driver's records, and keeps the volume where it is primary. The order of the clusters
// doesn't matter.
func (r Run) Unprotect(ctx context.Context, a, b Cluster) error {
	// The annotations of the primary go last, so they still mark a volume after an interruption.
	pairs, _, err := r.findPairs(ctx, a, b, pvc.AnyClass, func(v *candidate) bool {
		return v.protection == protected || v.from.IsMarked() || v.to.IsMarked()
	})
	if err != nil {
		return err
	}
	return r.work(ctx, pairs, func(ctx context.Context, r Run) error {
		err := all(pairs, func(p pair) error { return errors.Join(r.open(ctx, p.from), r.open(ctx, p.to)) })
		if err != nil {
			return err
		}
		for i, p := range pairs {
			if p.to.image.IsWritable() && !p.from.image.IsWritable() {
				pairs[i] = pair{p.to, p.from}
			}
		}
		return r.unprotect(ctx, pairs)
	})
}

// unprotect keeps the first replica of each pair.
func (r Run) unprotect(ctx context.Context, pairs []pair) error {
	if err := all(pairs, func(p pair) error { return p.checkUnprotect(ctx) }); err != nil {
		return err
	}
	if err := r.checkUnused(ctx, destinations(pairs)); err != nil {
		return err
	}
	if err := r.awaitCopies(ctx, pairs, func(p pair) error { return p.checkFollows(ctx) }); err != nil {
		return err
	}
	if err := r.confirmUnprotect(ctx, pairs); err != nil {
		return err
	}
	// The answer can have taken long.
	err := all(pairs, func(p pair) error {
		if err := errors.Join(p.from.read(ctx), p.to.read(ctx)); err != nil {
			return err
		}
		return p.checkUnprotect(ctx)
	})
	if err != nil {
		return err
	}
	if err := r.checkUnused(ctx, destinations(pairs)); err != nil {
		return err
	}
	err = all(pairs, func(p pair) error {
		if err := r.removeObjects(ctx, p.to); err != nil {
			return err
		}
		return r.endMirror(ctx, p.from)
	})
	if err != nil {
		return err
	}
	return r.awaitCopies(ctx, pairs, func(p pair) error {
		if !r.DryRun {
			if err := p.to.checkRemoved(ctx); err != nil {
				return err
			}
		}
		return r.unmark(ctx, p.from)
	})
}

func (p pair) checkUnprotect(ctx context.Context) error {
	kept, removed := p.from, p.to
	switch {
	case !kept.image.IsWritable():
		return obstacle.Refuse("it is primary in neither cluster, so nothing is removed: finish with volume failover")
	case kept.image.IsMirrored():
		return errors.Join(kept.checkMirrored(), p.checkSameData(), p.checkNotSplit(), p.checkPools(ctx))
	case removed.image.IsWritable():
		return obstacle.Refuse("both clusters have a writable image %s, and they aren't copies of each other. Check which one "+
			"you need, and remove the other one with its PVC and its PersistentVolume", kept.spec())
	}
	return nil
}

// checkFollows returns a pendingError until the copy has begun to follow its primary after a failover. rbd-mirror would
// never delete it otherwise (findings/rbd-mirror-keeps-a-demoted-image.sh).
func (p pair) checkFollows(ctx context.Context) error {
	if !p.from.image.IsMirrored() {
		return nil
	}
	if err := p.to.read(ctx); err != nil {
		return err
	}
	if newest := p.to.image.Newest(); newest.Namespace.State == "demoted" || newest.IsOrphan() {
		return p.notYet(ctx, "doesn't follow the primary yet")
	}
	return nil
}

func (r Run) confirmUnprotect(ctx context.Context, pairs []pair) error {
	err := all(pairs, func(p pair) error {
		c, fate := p.to, "Its image there is already gone"
		if c.image.Exists() {
			delay, err := c.script().DeleteDelay(ctx, c.openName())
			if err != nil {
				return c.cluster.unreadable("read "+rbd.DeleteDelayOption, err)
			}
			fate = describeFate(delay, time.Now())
		}
		r.say(p, "stays in %s. %s loses its copy, with its PVC and its PersistentVolume. %s",
			p.from.cluster.Name, c.cluster.Name, fate)
		return nil
	})
	if err != nil || r.DryRun {
		return err
	}
	return r.Confirm("Remove these copies? The volumes will no longer survive the loss of their cluster.")
}

// endMirror makes rbd-mirror move the copy to the trash.
func (r Run) endMirror(ctx context.Context, c *replica) error {
	// Ceph only finds the schedule of an image that is mirrored.
	if c.image.IsMirrored() {
		current, err := c.schedule(ctx)
		if err != nil {
			return err
		}
		if err := r.removeSchedules(ctx, c, current, 0); err != nil {
			return err
		}
	}
	// An interrupted run can leave the state disabling.
	if c.image.Mirroring.State != "" {
		if err := r.change(c, "disable mirroring", c.mirror(ctx, "disable")); err != nil {
			return err
		}
	}
	return r.change(c, "remove the PersistentVolume from the metadata of the image",
		func() error { return c.script().SetMetadata(ctx, c.imageName, v1alpha1.VolumeMetadataKey, "") })
}

// checkRemoved returns a pendingError while the image or the PersistentVolume exists.
func (c *replica) checkRemoved(ctx context.Context) error {
	if err := c.read(ctx); err != nil {
		return err
	}
	if c.image.Exists() {
		return obstacle.Pending("rbd-mirror in %s hasn't removed the copy yet", c.cluster.Name)
	}
	return c.CheckDeleted(ctx)
}

func (r Run) removeObjects(ctx context.Context, c *replica) error {
	if err := c.DeleteClaim(ctx, r.writer(c)); err != nil {
		return err
	}
	if err := c.ReleaseAttachments(ctx, r.writer(c)); err != nil {
		return err
	}
	if err := r.removeRecords(ctx, c); err != nil {
		return err
	}
	return c.DeletePV(ctx, r.writer(c))
}

func (r Run) unmark(ctx context.Context, c *replica) error {
	found, err := c.Unmark(ctx, r.writer(c))
	if found.KeepsRetain {
		r.say(c, "PersistentVolume %s in %s isn't bound, so it keeps the reclaim policy Retain. With its original "+
			"policy Delete, its data would be deleted now", c.PV.Name, c.cluster.Name)
	}
	switch {
	case err != nil:
	case !found.HasPV:
		r.say(c, "no longer protected. %s keeps its image %s, which has no PersistentVolume", c.cluster.Name, c.spec())
	case !r.DryRun:
		r.progress(c, "no longer protected, and only in %s", c.cluster.Name)
	}
	return err
}
