package volume

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Failover makes the selected volumes primary in the other cluster, without loss of data. It demotes none before all
// are unused and their mirrors work. With the clusters swapped, it takes back a failover that has not finished.
func (r Run) Failover(ctx context.Context, from, to Cluster) error {
	pairs, err := r.pairs(ctx, from, to)
	if err != nil {
		return err
	}
	if err := all(pairs, func(p pair) error { return cmp.Or(p.to.checkMirrored(), p.checkNotSplit()) }); err != nil {
		return err
	}
	primaries := slices.DeleteFunc(slices.Clone(pairs), func(p pair) bool { return !p.from.image.isPrimary() })
	if err := r.confirmOneWay(ctx, primaries); err != nil {
		return err
	}
	err = r.prepareDemotion(ctx, primaries)
	if err == nil {
		err = all(primaries, func(p pair) error { return r.change(p.from, "demote", p.from.mirror(ctx, "demote")) })
	}
	if err == nil {
		err = await(ctx, r, pairs, func(p pair) error { return r.promote(ctx, p) })
	}
	if err != nil && !r.DryRun {
		r.printPlaces(ctx, pairs)
	}
	return err
}

// confirmOneWay asks before volumes go to a cluster from which nothing is mirrored back.
func (r Run) confirmOneWay(ctx context.Context, pairs []pair) error {
	onePerPool := slices.CompactFunc(slices.Clone(pairs), func(a, b pair) bool {
		return a.from.rookNamespace == b.from.rookNamespace && a.from.pool == b.from.pool
	})
	err := all(onePerPool, func(p pair) error { return p.from.checkReceives(ctx) })
	if _, isOneWay := errors.AsType[RefusedError](err); !isOneWay {
		return err
	}
	r.Print("The mirror is one-way: after the failover, these volumes have no second copy and cannot return.")
	if r.DryRun {
		return nil
	}
	return r.Confirm("Fail over anyway?")
}

// prepareDemotion proves with a snapshot that data arrives, because the state up+replaying does not. That also makes
// the time short in which no image is primary.
func (r Run) prepareDemotion(ctx context.Context, pairs []pair) error {
	var sources []*replica
	for _, p := range pairs {
		sources = append(sources, p.from)
	}
	if err := r.checkUnused(ctx, sources); err != nil {
		return err
	}
	err := all(sources, func(c *replica) error {
		if err := r.change(c, "take a snapshot", c.mirror(ctx, "snapshot")); err != nil {
			return err
		}
		return c.readProgress(ctx)
	})
	if err != nil {
		return err
	}
	err = await(ctx, r, pairs, func(p pair) error {
		if err := p.to.readProgress(ctx); err != nil {
			return err
		}
		hasArrived := r.DryRun || p.to.image.hasReceived(p.from.image.newest().ID)
		if !hasArrived || p.to.image.report.State != replaying {
			return cmp.Or(p.checkNotSplit(), p.to.notYet("has not confirmed the snapshot"))
		}
		return nil
	})
	if err != nil {
		return err
	}
	return r.checkUnused(ctx, sources)
}

// checkPromotion returns nil if the image that is not primary has all data, and can be promoted.
func (p pair) checkPromotion() error {
	last, newest := p.from.image.newest(), p.to.image.newest()
	switch {
	case p.from.image.isPrimary():
		return refuse("another client has promoted it in %s again", p.from.cluster.Name)
	case last.isOrphan():
		return refuse("a forced promotion has begun in %s: finish it with --force", p.from.cluster.Name)
	case newest.isOwnDemotion() && !last.isOwn():
		// The other cluster was never promoted, so this takes back a demotion.
		return nil
	case !last.isOwnDemotion() || !newest.isCompleteCopy() || newest.Namespace.PrimaryID != last.ID:
		return p.to.notYet("does not have the last snapshot")
	case p.to.image.report.State != bothDemoted:
		// A daemon that still works on the image would delete a snapshot that the other cluster needs, which ends in a
		// split-brain (seen with Ceph 20.2.4).
		return p.to.notYet("has the last snapshot")
	}
	return nil
}

func (r Run) promote(ctx context.Context, p pair) error {
	if p.to.image.newest().isOwnDemotion() {
		// The promotion of an interrupted failover can still run in the other toolbox.
		if err := p.from.checkUnwatched(ctx); err != nil {
			return err
		}
	}
	if err := p.readProgress(ctx); err != nil {
		return err
	}
	if err := p.checkNotSplit(); err != nil {
		return err
	}
	if p.to.image.isPrimary() {
		return r.finishEarlierPromotion(ctx, p.to)
	}
	if err := p.checkPromotion(); err != nil && !r.DryRun {
		return err
	}
	if err := r.change(p.to, "promote", p.to.mirror(ctx, "promote")); err != nil {
		return err
	}
	return r.finishPromotion(ctx, p.to)
}

// finishEarlierPromotion is finishPromotion for an image whose promotion can have been killed.
func (r Run) finishEarlierPromotion(ctx context.Context, c *replica) error {
	if err := c.read(ctx); err != nil {
		return err
	}
	if err := c.checkWritable(); err != nil {
		return err
	}
	return r.finishPromotion(ctx, c)
}

func (r Run) finishPromotion(ctx context.Context, c *replica) error {
	if !r.DryRun {
		r.say(c, "primary in %s", c.cluster.Name)
	}
	return r.ensureSchedule(ctx, c)
}

// printPlaces says where each volume is after a failover that has not finished, also after Ctrl-C.
func (r Run) printPlaces(ctx context.Context, pairs []pair) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), answerTimeout)
	defer cancel()
	// The last read of an image can be from before its demotion.
	readAgain := func(c *replica) error {
		err := c.readProgress(ctx)
		if err != nil {
			c.image = image{}
		}
		return err
	}
	for i, err := range each(pairs, func(p pair) error { return errors.Join(readAgain(p.to), readAgain(p.from)) }) {
		p := pairs[i]
		switch where := primariesOf(p.from, p.to); {
		case len(where) > 0:
			r.say(p, "now primary in %s", strings.Join(where, " and "))
		case err != nil:
			r.say(p, "its state is unknown")
		default:
			r.say(p, "now primary in neither cluster; no data is lost")
		}
	}
	r.Print(fmt.Sprintf("To go on, run the same command again. To go back, run it with %s before %s.",
		pairs[0].to.cluster.Name, pairs[0].from.cluster.Name))
}

// primariesOf returns the names of the clusters in which the image is primary.
func primariesOf(copies ...*replica) []string {
	names := []string{}
	for _, c := range copies {
		if c.image.isPrimary() {
			names = append(names, c.cluster.Name)
		}
	}
	return names
}
