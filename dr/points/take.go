package points

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file takes the points that decide.go and sets.go have chosen.

// retryDelay is how long a volume waits at most after a point couldn't be taken. Some of the checks are slow.
const retryDelay = 5 * time.Minute

// takeAll takes the points that are due. Why one couldn't be taken goes into the memory of its volume.
func (k *Keeper) takeAll(ctx context.Context, namespaces [][]*subject, room *ledger, now time.Time) error {
	var errs []error
	groups := map[string][]*subject{}
	for _, subjects := range namespaces {
		members := membersOf(subjects)
		groups[subjects[0].namespace()] = members
		// An earlier round can have been interrupted.
		errs = append(errs, k.keepSet(ctx, members))
	}
	width := func(batch []choice) int { return len(batch) }
	return errors.Join(append(errs, sideBySide(chooseAll(namespaces, now), width,
		func(batch []choice, _ time.Time) error {
			for i, err := range k.take(ctx, batch, room, now) {
				batch[i].noteResult(err, now)
			}
			if batch[0].set.IsZero() {
				return nil
			}
			members := groups[batch[0].namespace()]
			noteKeptSet(members)
			return k.keepSet(ctx, members)
		}))...)
}

// keepSet makes the parts of a group's keptSet regular points.
func (k *Keeper) keepSet(ctx context.Context, members []*subject) error {
	parts := partsToKeep(members)
	for _, t := range parts {
		t.memory.ready = time.Time{}
	}
	return k.rewrite(ctx, parts, "keep the set of %s as a recovery point")
}

// noteResult remembers how the attempt to take a point has ended.
func (c choice) noteResult(err error, now time.Time) {
	if !c.set.IsZero() {
		c.memory.triedSet = now
	}
	// rbd-mirror can have replaced the snapshot with a newer one.
	if obstacle.IsPending(err) || rbd.HasNumber(err, rbd.NotFound) {
		return
	}
	if c.memory.err = err; err != nil {
		c.memory.retry = now.Add(min(retryDelay, c.policy.apart()))
	}
	// A member goes on waiting until its set is complete, so that sets which keep failing end in an ordinary point.
	if c.set.IsZero() {
		c.memory.ready = time.Time{}
	}
}

// take takes points of different volumes under one lock, or none of them if a pool lacks the room. It returns an error
// or nil for each.
func (k *Keeper) take(ctx context.Context, batch []choice, room *ledger, now time.Time) []error {
	admitted, err := room.admit(ctx, batch)
	if err != nil {
		return slices.Repeat([]error{err}, len(batch))
	}
	var sides []*volume.Side
	for _, c := range batch {
		sides = append(sides, c.To)
	}
	return k.forEachLocked(ctx, sides, func(ctx context.Context, r *run.Runner, i int) error {
		c := batch[i]
		p, err := c.describe(ctx, now)
		if err != nil {
			return err
		}
		p.Used, p.IsExpendable = admitted.used[i], admitted.isExpendable
		if p, err = Take(ctx, r, c.To, c.snapshot, p); err == nil {
			at, _ := slices.BinarySearchFunc(c.points, p, comparePoints)
			c.points = slices.Insert(c.points, at, p)
		}
		return err
	})
}

// describe returns the record of the point, without what depends on the room.
func (c choice) describe(ctx context.Context, now time.Time) (records.Point, error) {
	found, err := observe.Preflight(ctx, c.To)
	p := records.Point{
		RequestedBy: c.policy.requester(), IsTemporary: !c.set.IsZero(),
		Image: ImageName(c.To.ImageName, now), Time: c.time,
		IsDamaged:    c.Verification.CheckNotDamaged() != nil,
		IsUnverified: !c.IsVerified, Set: c.set, SetSize: c.setSize, IsWithoutSet: c.IsInGroup && c.set.IsZero(),
	}
	for _, v := range found.Daemons {
		if v.Major > rbd.LastLaggingRelease {
			p.UncheckedRelease = v.Major
		}
	}
	return p, c.To.Cluster.Unreadable("ask for the release of Ceph", err)
}
