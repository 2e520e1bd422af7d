package points

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file deletes points before they expire, if their pool has less than its reserve free.

const (
	// freeingTime is how long Ceph gets at least to free the space of deleted points, and to report that.
	freeingTime = time.Minute
	// deletionMemory is how long an early deletion stays in the State of its volume.
	deletionMemory = time.Hour
)

// EarlyDeletion describes the points of a volume that have been deleted for lack of space.
type EarlyDeletion struct {
	// At is when the last of them was deleted, and Room is that of their pool just before.
	At     time.Time
	Room   Room
	Points []records.PointSummary
}

// String says what was deleted, and why.
func (d EarlyDeletion) String() string {
	var times []string
	for _, p := range d.Points {
		times = append(times, p.DataTime.String())
	}
	return fmt.Sprintf("pool %s had only %s free, which is less than its reserve of %s, so these recovery points were "+
		"deleted early: %s", d.Room.Pool, volume.FormatBytes(d.Room.Free), volume.FormatBytes(d.Room.Reserve),
		strings.Join(times, ", "))
}

// freeing is the last early deletion in a pool, and the pool's free space in the last round.
type freeing struct {
	at   time.Time
	free int64
}

// isOver returns whether the pool's figures have followed the deletion, given the free space that they show now.
func (f freeing) isOver(free int64, now time.Time) bool {
	return now.Sub(f.at) >= freeingTime && free <= f.free
}

// dispensable returns the points of a volume that may be deleted early. Its oldest point is the one most likely to be
// from before any damage, and a state that a failover has discarded is the way to undo that failover.
func (p Policy) dispensable(existing List, isFollowing bool) List {
	taken := existing.ofAgent()
	if !p.IsSet || !isFollowing || len(taken) == 0 {
		return nil
	}
	return taken[1:]
}

// keepReserves deletes the points of one period in each pool that is below its reserve.
func (k *Keeper) keepReserves(ctx context.Context, subjects []*subject, now time.Time) error {
	if k.freeing == nil {
		k.freeing, k.deletedEarly = map[string]freeing{}, map[volume.Location]EarlyDeletion{}
	}
	maps.DeleteFunc(k.deletedEarly,
		func(_ volume.Location, d EarlyDeletion) bool { return now.Sub(d.At) > deletionMemory })
	byPool := map[string][]*subject{}
	for _, s := range volume.Filter(subjects, func(s *subject) bool { return len(s.points) > 0 }) {
		pool := dataPoolOf(s.To, s.points)
		byPool[pool] = append(byPool[pool], s)
	}
	var errs []error
	for _, inPool := range byPool {
		errs = append(errs, k.keepReserve(ctx, inPool, now))
	}
	return errors.Join(errs...)
}

func (k *Keeper) keepReserve(ctx context.Context, subjects []*subject, now time.Time) error {
	room, err := ReadRoom(ctx, subjects[0].To, subjects[0].points)
	if err != nil || room.BeforeDeletion() >= 0 {
		return err
	}
	last := k.freeing[room.Pool]
	k.freeing[room.Pool] = freeing{last.at, room.Free}
	if !last.at.IsZero() && !last.isOver(room.Free, now) {
		return nil
	}

	var candidates []target
	for _, s := range subjects {
		for _, p := range s.policy.dispensable(s.points, s.IsFollowing) {
			candidates = append(candidates, target{s, p})
		}
	}
	slices.SortStableFunc(candidates, func(a, b target) int { return b.point.Time.Compare(a.point.Time) })
	// period is the start of the period of the newest point that isn't in use or locked.
	var period time.Time
	var errs []error
	deletedFrom := map[*subject]bool{}
	for _, c := range candidates {
		if c.point.Time.Before(period) || deletedFrom[c.subject] {
			continue
		}
		err := k.delete(ctx, []target{c})[0]
		if obstacle.IsRefused(err) || obstacle.IsPending(err) {
			// A command can hold its lock for hours, so the other volumes don't wait for it.
			continue
		}
		if deletedFrom[c.subject] = true; period.IsZero() {
			period = c.point.Time.Truncate(c.policy.Apart)
		}
		if err != nil {
			errs = append(errs, volume.FailureOf(c.To, err))
			continue
		}
		k.freeing[room.Pool] = freeing{now, room.Free}
		deleted := append(k.deletedEarly[c.To.Location].Points, c.point.PointSummary)
		k.deletedEarly[c.To.Location] = EarlyDeletion{At: now, Room: room, Points: deleted}
	}
	if period.IsZero() || len(errs) > 0 {
		for _, s := range subjects {
			s.exhaustedPool = room.Pool
		}
	}
	return errors.Join(errs...)
}
