package volume

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// script returns the pool of the image.
func (c *replica) script() rbd.Pool {
	return rbd.Pool{Name: c.pool, Call: c.cluster.RBD(c.rookNamespace)}
}

// openName returns the name under which the image can be opened now.
func (c *replica) openName() string {
	if c.image.IsHidden {
		return rbd.HiddenName(c.imageName)
	}
	return c.imageName
}

func (c *replica) openSpec() string { return c.pool + "/" + c.openName() }

// mirror returns the function that runs a subcommand of rbd mirror image, for Run.change.
func (c *replica) mirror(ctx context.Context, action string) func() error {
	return func() error { return c.script().Mirror(ctx, action, c.openName()) }
}

// readProgress is read for an image that has to stay the same mirrored image.
func (c *replica) readProgress(ctx context.Context) error {
	i, err := c.describe(ctx, c.pool, c.openName())
	if err != nil {
		return err
	}
	if c.image.IsMirrored() && (!i.IsMirrored() || i.ID != c.image.ID) {
		return obstacle.Refuse("something else has removed or replaced its image in %s, or disabled its mirroring. Check "+
			"volume status", c.cluster.Name)
	}
	i.IsHidden = c.image.IsHidden
	c.image = i
	return nil
}

// checkMirrored refuses an image that is not mirrored by snapshots.
func (c *replica) checkMirrored() error {
	switch {
	case !c.image.Exists():
		return obstacle.Refuse("%s has no image %s. If it was deleted recently, it may still be in the trash "+
			"(docs/failover.md#recover-a-deleted-image)", c.cluster.Name, c.spec())
	case !c.image.IsMirrored() && c.image.HasReadOnlyFlag():
		return obstacle.Refuse("its image in %s is a read-only copy that isn't linked to a primary. If it was restored from "+
			"the trash, make a writable copy of it (docs/failover.md#recover-a-deleted-image)", c.cluster.Name)
	case !c.image.IsMirrored():
		return c.errNotMirrored()
	case c.image.Mirroring.Mode != "snapshot":
		return obstacle.Refuse("its image is mirrored with a journal, but these commands only support snapshot mirroring")
	}
	return nil
}

func (c *replica) errNotMirrored() error {
	return obstacle.Refuse("its image in %s is not mirrored: run volume protect", c.cluster.Name)
}

// checkWritable refuses a primary image whose promotion hasn't ended. Ceph removes the feature non-primary last.
func (c *replica) checkWritable() error {
	if c.image.IsHidden && !c.image.IsPrimary() {
		return obstacle.Refuse("a forced failover to %s was interrupted before the promotion. If the other cluster is down, "+
			"run it again. Otherwise, run volume protect to undo it", c.cluster.Name)
	}
	if c.image.IsHidden || c.image.HasReadOnlyFlag() {
		return obstacle.Refuse("its promotion in %[1]s hasn't finished, so it can't be mounted. To finish it, run volume "+
			"failover --force with %[1]s as the second context", c.cluster.Name)
	}
	return nil
}

// describe reads an image of the same Ceph cluster.
func (c *replica) describe(ctx context.Context, pool, name string) (rbd.Image, error) {
	i, err := rbd.Pool{Name: pool, Call: c.script().Call}.Describe(ctx, name)
	return i, c.cluster.unreadable("ask Ceph", err)
}

// read reads the image again. It also finds one that a forced failover has hidden.
func (c *replica) read(ctx context.Context) error {
	var err error
	c.image, err = c.script().Find(ctx, c.imageName)
	return c.cluster.unreadable("ask Ceph", err)
}

// readReport reads the report of an image. read omits it for a primary one, where it rarely matters.
func (c *replica) readReport(ctx context.Context) (rbd.Report, error) {
	report, err := c.script().Report(ctx, c.openName())
	return report, c.cluster.unreadable("ask Ceph", err)
}
