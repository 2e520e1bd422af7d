package volume

import (
	"cmp"
	"context"
	"fmt"
	"slices"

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
	pairs = slices.DeleteFunc(pairs, func(p pair) bool {
		if !p.from.image.isPrimary() {
			r.say(p, "skipped: it is not primary in %s", kept.Name)
		}
		return !p.from.image.isPrimary()
	})
	if len(pairs) == 0 {
		return refuse("these volumes are not primary in %s, so nothing is discarded: run volume status", kept.Name)
	}
	var diverged []pair
	oldIDs := map[string]string{}
	for _, p := range pairs {
		if p.hasDiverged() {
			diverged = append(diverged, p)
			oldIDs[p.name()] = p.to.image.ID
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

// hasDiverged returns whether the receiving image can have data that its primary never got.
func (p pair) hasDiverged() bool {
	newest := p.to.image.newest()
	isOriginal := func(s snapshot) bool { return s.ID == newest.Namespace.PrimaryID }
	if slices.ContainsFunc(p.from.image.snapshots, isOriginal) {
		// A report of a split-brain is that of an image that was discarded before.
		return false
	}
	isHandedOver := newest.isOwnDemotion() && p.from.image.hasReceived(newest.ID)
	return p.to.image.report.isSplit() || newest.isOrphan() || newest.isOwn() && !isHandedOver
}

// checkStillPrimary reads the kept image again, because a question or a copy can take long.
func (p pair) checkStillPrimary(ctx context.Context) error {
	id := p.from.image.ID
	if err := p.from.read(ctx); err != nil {
		return err
	}
	if !p.from.image.isPrimary() || p.from.image.ID != id {
		return refuse("it is no longer primary in %s, so it is not discarded", p.from.cluster.Name)
	}
	return nil
}

func (r Run) discard(ctx context.Context, pairs []pair, keepCopy bool) error {
	var copies []*replica
	for _, p := range pairs {
		copies = append(copies, p.to)
	}
	if len(copies) == 0 {
		return nil
	}
	if err := all(copies, func(c *replica) error { return c.checkReceives(ctx) }); err != nil {
		return err
	}
	if err := r.checkUnused(ctx, copies); err != nil {
		return err
	}
	for _, c := range copies {
		if slices.ContainsFunc(c.image.snapshots, snapshot.isOrphan) {
			r.say(c, "warning: it was promoted by force in %s, so this can be the newer version", c.cluster.Name)
		}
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
	return all(pairs, func(p pair) error {
		c := p.to
		if err := p.checkStillPrimary(ctx); err != nil {
			return err
		}
		// A demoted image cannot change while it is copied.
		if c.image.isPrimary() {
			if err := r.change(c, "demote", c.mirror(ctx, "demote")); err != nil {
				return err
			}
		}
		if keepCopy {
			if err := cmp.Or(r.keepCopy(ctx, c), p.checkStillPrimary(ctx)); err != nil {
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
	if err := c.readProgress(ctx); err != nil {
		return err
	}
	// The image can have been promoted, written and demoted again since an interrupted run has copied it.
	name := fmt.Sprintf("%s-before-resync-%s-%d", c.spec(), c.image.ID, c.image.newest().ID)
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
