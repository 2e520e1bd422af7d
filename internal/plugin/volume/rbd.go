package volume

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// script returns the pool of the image.
func (c *replica) script() rbd.Pool {
	return rbd.Pool{Name: c.pool, Call: c.cluster.RBD(c.rookNamespace)}
}

// openName returns the name under which the image can be opened now.
func (c *replica) openName() string {
	if c.isHidden {
		return c.hiddenName()
	}
	return c.imageName
}

func (c *replica) openSpec() string { return c.pool + "/" + c.openName() }

// mirror returns the function that runs a subcommand of rbd mirror image, for Run.change.
func (c *replica) mirror(ctx context.Context, action string) func() error {
	return func() error { return c.script().Mirror(ctx, action, c.openName()) }
}

// query runs rbd, for a question about the whole pool or cluster.
func (c *replica) query(ctx context.Context, into any, args ...any) error {
	return c.cluster.unreadable("ask Ceph", c.script().Query(ctx, into, args...))
}

// describe reads an image of the same Ceph cluster.
func (c *replica) describe(ctx context.Context, pool, name string) (image, error) {
	var found struct {
		image

		Snapshots []snapshot `json:"snapshots"`
		Report    report     `json:"report"`
	}
	err := rbd.Pool{Name: pool, Call: c.script().Call}.Describe(ctx, name, &found)
	if err != nil && !rbd.HasNumber(err, rbd.NotFound) {
		return image{}, c.cluster.unreadable("ask Ceph", err)
	}
	i := found.image
	i.report = found.Report
	for _, s := range found.Snapshots {
		switch s.Namespace.Type {
		case "mirror":
			i.snapshots = append(i.snapshots, s)
		case "user":
			i.userSnapshots = append(i.userSnapshots, s.ID)
		}
	}
	return i, nil
}

// read reads the image again. It also finds one that a forced failover has hidden.
func (c *replica) read(ctx context.Context) error {
	i, err := c.describe(ctx, c.pool, c.imageName)
	c.isHidden = false
	if err == nil && !i.exists() {
		i, err = c.describe(ctx, c.pool, c.hiddenName())
		if c.isHidden = i.isMirrored(); !c.isHidden {
			i = image{}
		}
	}
	c.image = i
	return err
}

// readReport reads the report of an image. read omits it for a primary one, where it rarely matters.
func (c *replica) readReport(ctx context.Context) (r report, err error) {
	return r, c.cluster.unreadable("ask Ceph", c.script().Report(ctx, c.openName(), &r))
}

// readProgress is read for an image that has to stay the same mirrored image.
func (c *replica) readProgress(ctx context.Context) error {
	i, err := c.describe(ctx, c.pool, c.openName())
	if err != nil {
		return err
	}
	if c.image.isMirrored() && (!i.isMirrored() || i.ID != c.image.ID) {
		return refuse("something else has removed or replaced its image in %s, or disabled its mirroring. Check "+
			"volume status", c.cluster.Name)
	}
	c.image = i
	return nil
}

// checkMirrored refuses an image that is not mirrored by snapshots.
func (c *replica) checkMirrored() error {
	switch {
	case !c.image.exists():
		return refuse("%s has no image %s. If it was deleted recently, it may still be in the trash "+
			"(docs/failover.md#recover-a-deleted-image)", c.cluster.Name, c.spec())
	case !c.image.isMirrored() && c.image.hasReadOnlyFlag():
		return refuse("its image in %s is a read-only copy that isn't linked to a primary. If it was restored from "+
			"the trash, make a writable copy of it (docs/failover.md#recover-a-deleted-image)", c.cluster.Name)
	case !c.image.isMirrored():
		return c.errNotMirrored()
	case c.image.Mirroring.Mode != "snapshot":
		return refuse("its image is mirrored with a journal, but these commands only support snapshot mirroring")
	}
	return nil
}

func (c *replica) errNotMirrored() error {
	return refuse("its image in %s is not mirrored: run volume protect", c.cluster.Name)
}

// checkWritable refuses a primary image whose promotion hasn't ended. Ceph removes the feature non-primary last.
func (c *replica) checkWritable() error {
	if c.isHidden && !c.image.isPrimary() {
		return refuse("a forced failover to %s was interrupted before the promotion. If the other cluster is down, "+
			"run it again. Otherwise, run volume protect to undo it", c.cluster.Name)
	}
	if c.isHidden || c.image.hasReadOnlyFlag() {
		return refuse("its promotion in %[1]s hasn't finished, so it can't be mounted. To finish it, run volume "+
			"failover --force with %[1]s as the second context", c.cluster.Name)
	}
	return nil
}
