package volume

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/client-go/util/exec"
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

// command returns the function that runs rbd, for Run.change.
func (c *replica) command(ctx context.Context, args ...string) func() error {
	return func() error {
		_, err := c.rbd(ctx, args...)
		return err
	}
}

// mirror is command for a subcommand of rbd mirror image.
func (c *replica) mirror(ctx context.Context, verb string, args ...string) func() error {
	return c.command(ctx, append([]string{"mirror", "image", verb, c.spec()}, args...)...)
}

func (c *replica) query(ctx context.Context, into any, args ...string) error {
	out, err := c.rbd(ctx, append(args, "--format=json")...)
	if err != nil {
		return fmt.Errorf("ask Ceph in %s: %w", c.cluster.Name, err)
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

// read reads the image again.
func (c *replica) read(ctx context.Context) error {
	i, err := c.info(ctx, c.spec())
	if i.isMirrored() {
		i, err = c.withProgress(ctx, i)
	}
	if err != nil && i.exists() {
		// In a resync, the mirror daemon can remove the image between two commands.
		if now, again := c.info(ctx, c.spec()); again == nil && (now.ID != i.ID || !now.isMirrored()) {
			i, err = now, nil
		}
	}
	c.image = i
	return err
}

// withProgress returns the image with its current snapshots and report.
func (c *replica) withProgress(ctx context.Context, i image) (image, error) {
	var snapshots []snapshot
	if err := c.query(ctx, &snapshots, "snap", "ls", "--all", c.spec()); err != nil {
		return i, err
	}
	i.snapshots = slices.DeleteFunc(snapshots, func(s snapshot) bool { return s.Namespace.Type != "mirror" })
	if len(i.snapshots) > 0 {
		// Ceph derives it in the same way.
		i.Mirroring.Primary = i.newest().Namespace.State == "primary"
	}
	i.report = report{}
	if i.isPrimary() {
		return i, nil
	}
	err := c.query(ctx, &i.report, "mirror", "image", "status", c.spec())
	return i, err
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
		return refuse("%s has no image %s", c.cluster.Name, c.spec())
	case !c.image.isMirrored():
		return refuse("its image in %s is not mirrored: run volume protect", c.cluster.Name)
	case c.image.Mirroring.Mode != "snapshot":
		return refuse("its image is mirrored with a journal, and these commands need snapshots")
	}
	return nil
}

// checkWritable refuses a primary image that still has the feature which a promotion removes at its end.
func (c *replica) checkWritable() error {
	if slices.Contains(c.image.Features, "non-primary") {
		return refuse("its promotion in %s has not ended, so clients cannot write. If that lasts, copy image %s with "+
			"rbd cp, and give the application the copy", c.cluster.Name, c.spec())
	}
	return nil
}

// notYet returns a pendingError with the report of the mirror daemon.
func (c *replica) notYet(what string) error {
	return pending("%s %s, and its rbd-mirror reports %s", c.cluster.Name, what, c.image.report)
}
