package volume

import (
	"context"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/rook-clusterset/rook-clusterset/internal/connect"
)

// Resync discards the images in one cluster after a split-brain, and waits until it has copied those of the other one.
// It discards no image that follows its primary. With keepCopy, it first copies each into one that is not mirrored.
func (r Run) Resync(ctx context.Context, kept, discarded Cluster, keepCopy bool) error {
	pairs, err := r.pairs(ctx, kept, discarded)
	if err != nil {
		return err
	}
	var diverged []*replica
	oldIDs := map[string]string{}
	for _, p := range pairs {
		if !p.from.image.isPrimary() {
			return refuse("%s: it is not primary in %s, so %s can have the newest data: check --discard",
				p.name(), kept.Name, discarded.Name)
		}
		if i := p.to.image; i.newest().isOwn() || i.report.isSplit() {
			diverged = append(diverged, p.to)
			oldIDs[p.name()] = i.ID
		}
	}
	if err := r.discard(ctx, diverged, keepCopy); err != nil {
		return err
	}
	if r.DryRun {
		return nil
	}
	return await(ctx, r, pairs, func(p pair) error {
		if err := p.to.read(ctx); err != nil {
			return err
		}
		// The report can still be that of the old image, and would stop a failover.
		if i := p.to.image; i.ID == oldIDs[p.name()] || !i.hasReceived(0) || i.report.State != replaying {
			return p.to.notYet("has not confirmed a complete copy")
		}
		r.say(p, "protected: %s has a complete copy", discarded.Name)
		return nil
	})
}

func (r Run) discard(ctx context.Context, copies []*replica, keepCopy bool) error {
	if len(copies) == 0 {
		return nil
	}
	if err := r.checkUnused(ctx, copies); err != nil {
		return err
	}
	for _, c := range copies {
		r.say(c, "%s loses its image %s (%s), with its snapshots and with all writes that never reached the peer",
			c.cluster.Name, c.spec(), resource.NewQuantity(c.image.Size, resource.BinarySI))
	}
	if !r.DryRun {
		if err := r.Confirm("Discard these images in " + copies[0].cluster.Name + "?"); err != nil {
			return err
		}
		// The answer can have taken long.
		if err := r.checkUnused(ctx, copies); err != nil {
			return err
		}
	}
	return all(copies, func(c *replica) error {
		// A demoted image cannot change while it is copied.
		if c.image.isPrimary() {
			if err := r.change(c, "demote", c.mirror(ctx, "demote")); err != nil {
				return err
			}
		}
		if keepCopy {
			if err := r.keepCopy(ctx, c); err != nil {
				return err
			}
		}
		// Ceph has stored the request if only a dead client fails to confirm it.
		if err := r.change(c, "request a resync", c.mirror(ctx, "resync")); !hasExitCode(err, timedOut) {
			return err
		}
		return nil
	})
}

// keepCopy copies an image. The copy only gets its name when it is complete.
func (r Run) keepCopy(ctx context.Context, c *replica) error {
	name := c.spec() + "-before-resync-" + c.image.ID
	existing, err := c.info(ctx, name)
	if err != nil {
		return err
	}
	if existing.exists() {
		return nil
	}
	ctx = connect.WithTimeout(ctx, r.Timeout)
	return r.change(c, "keep a copy as "+name, func() error {
		partial := name + "-partial"
		if _, err := c.rbd(ctx, "rm", "--no-progress", partial); err != nil && !hasExitCode(err, notFound) {
			return err
		}
		if _, err := c.rbd(ctx, "cp", "--no-progress", c.spec(), partial); err != nil {
			return err
		}
		return c.command(ctx, "rename", partial, name)()
	})
}
