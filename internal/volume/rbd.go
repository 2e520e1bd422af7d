package volume

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"k8s.io/client-go/util/exec"

	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// The exit codes of rbd are error numbers of Linux.
const (
	notFound = 2
	timedOut = 110
)

func hasExitCode(err error, code int) bool {
	exit, isExit := errors.AsType[exec.CodeExitError](err)
	return isExit && exit.Code == code
}

// rbd runs rbd in the toolbox. It prints times without their zone.
func (c *replica) rbd(ctx context.Context, args ...string) ([]byte, error) {
	return c.cluster.Toolbox(c.rookNamespace)(ctx, nil, append([]string{"env", "TZ=UTC", "rbd"}, args...)...)
}

// script returns the pool of the image, for the operations that rbd lacks.
func (c *replica) script() rbd.Pool {
	return rbd.Pool{Name: c.pool, Toolbox: c.cluster.Toolbox(c.rookNamespace)}
}

// openName returns the name under which the image can be opened now.
func (c *replica) openName() string {
	if c.isHidden {
		return c.hiddenName()
	}
	return c.imageName
}

func (c *replica) openSpec() string { return c.pool + "/" + c.openName() }

// command returns the function that runs rbd, for Run.change.
func (c *replica) command(ctx context.Context, args ...string) func() error {
	return func() error {
		_, err := c.rbd(ctx, args...)
		return err
	}
}

// mirror is command for a subcommand of rbd mirror image.
func (c *replica) mirror(ctx context.Context, verb string, args ...string) func() error {
	return c.command(ctx, append([]string{"mirror", "image", verb, c.openSpec()}, args...)...)
}

func (c *replica) query(ctx context.Context, into any, args ...string) error {
	out, err := c.rbd(ctx, append(args, "--format=json")...)
	if err != nil {
		return c.cluster.unreadable("ask Ceph", err)
	}
	if err := json.Unmarshal(out, into); err != nil {
		return fmt.Errorf("decode the output of rbd %s in %s: %w", strings.Join(args, " "), c.cluster.Name, err)
	}
	return nil
}

// info returns an image without its snapshots and its report.
func (c *replica) info(ctx context.Context, spec string) (i image, err error) {
	if err := c.query(ctx, &i, "info", spec); err != nil && !hasExitCode(err, notFound) {
		return image{}, err
	}
	return i, nil
}

// read reads the image again. It also finds one that a forced failover has hidden.
func (c *replica) read(ctx context.Context) error {
	i, err := c.info(ctx, c.spec())
	c.isHidden = false
	if err == nil && !i.exists() {
		i, err = c.info(ctx, c.pool+"/"+c.hiddenName())
		if c.isHidden = i.isMirrored(); !c.isHidden {
			i = image{}
		}
	}
	if i.isMirrored() {
		i, err = c.withProgress(ctx, i)
	}
	if err != nil && i.exists() {
		// In a resync, the mirror daemon can remove the image between two commands.
		if now, again := c.info(ctx, c.openSpec()); again == nil && (now.ID != i.ID || !now.isMirrored()) {
			i, err = now, nil
		}
	}
	c.image = i
	return err
}

// withProgress returns the image with its current snapshots and report.
func (c *replica) withProgress(ctx context.Context, i image) (image, error) {
	var snapshots []snapshot
	if err := c.query(ctx, &snapshots, "snap", "ls", "--all", c.openSpec()); err != nil {
		return i, err
	}
	i.snapshots, i.userSnapshots = nil, nil
	for _, s := range snapshots {
		switch s.Namespace.Type {
		case "mirror":
			i.snapshots = append(i.snapshots, s)
		case "user":
			i.userSnapshots = append(i.userSnapshots, s.ID)
		}
	}
	if len(i.snapshots) > 0 {
		// Ceph derives it in the same way.
		i.Mirroring.Primary = i.newest().Namespace.State == "primary"
	}
	i.report = report{}
	if i.isPrimary() {
		return i, nil
	}
	err := c.query(ctx, &i.report, "mirror", "image", "status", c.openSpec())
	return i, err
}

// readReport reads the report of an image. read omits it for a primary one, where it rarely matters.
func (c *replica) readReport(ctx context.Context) (r report, err error) {
	return r, c.query(ctx, &r, "mirror", "image", "status", c.openSpec())
}

// readProgress is read for an image that stays mirrored. It needs one command less.
func (c *replica) readProgress(ctx context.Context) (err error) {
	c.image, err = c.withProgress(ctx, c.image)
	return err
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
		return refuse("its image is mirrored with a journal, and these commands need snapshots")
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
			"run it again. Otherwise, volume protect takes it back", c.cluster.Name)
	}
	if c.isHidden || c.image.hasReadOnlyFlag() {
		return refuse("its promotion in %[1]s hasn't finished, so it can't be mounted. To finish it, run volume "+
			"failover with --force and with %[1]s as the second context", c.cluster.Name)
	}
	return nil
}
