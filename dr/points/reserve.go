package points

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file deletes the points that yield.go has chosen, if their pool is running out of space.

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

	// isForCopy is true if they have made room for a first copy.
	isForCopy bool
}

// String says what was deleted, and why.
func (d EarlyDeletion) String() string {
	var times []string
	for _, p := range d.Points {
		times = append(times, p.DataTime.String())
	}
	why := fmt.Sprintf("pool %s had only %s free, and has to keep a reserve of %s", d.Room.Pool,
		volume.FormatBytes(d.Room.Free), volume.FormatBytes(d.Room.Reserve))
	switch {
	case d.Room.BeforeDeletion() < 0:
	case d.Room.IsNearfull():
		why = fmt.Sprintf("an OSD of pool %s was nearfull", d.Room.Pool)
	case d.isForCopy:
		why = fmt.Sprintf("pool %s lacked the room for the first copy of a new volume", d.Room.Pool)
	}
	return why + ", so these recovery points were deleted early: " + strings.Join(times, ", ")
}

// freeing is the last early deletion in a pool.
type freeing struct {
	at time.Time
	// free is the pool's free space in the last round, and stored is its own data just before the deletion.
	free, stored int64
}

// isOver returns whether the pool's figures have followed the deletion, given the free space that they show now.
func (f freeing) isOver(free int64, now time.Time) bool {
	return now.Sub(f.at) >= freeingTime && free <= f.free
}

// isWorthGoingOn returns whether so many more periods can free what is missing, judging by the last one. It gets
// another try once the pool has grown by a hundredth of its capacity, because points grow too.
func (f freeing) isWorthGoingOn(room Room, periods int, missing int64) bool {
	freed := f.stored - room.Stored
	return f.at.IsZero() || freed*int64(periods) >= missing || -freed > room.Reserve/reserveDivisor
}

// keepReserves deletes some points in each pool that is running out of space.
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
	if err != nil {
		return err
	}
	for _, s := range subjects {
		s.afterPromotion = s.forecast(room, now)
	}
	wanted := roomForCopy(subjects, room, k.FirstCopies)
	plan := planYield(subjects, room, wanted, now)
	if !plan.isNeeded {
		delete(k.freeing, room.Pool)
		return nil
	}
	last := k.freeing[room.Pool]
	k.freeing[room.Pool] = freeing{last.at, room.Free, last.stored}
	isFreeing := !last.at.IsZero() && !last.isOver(room.Free, now)

	periods, missing := plan.periods, wanted-room.Free
	if room.IsNearfull() {
		missing = 1
	}
	if last.isWorthGoingOn(room, len(plan.courteous), missing) {
		periods = slices.Concat(periods, plan.courteous)
	}
	deleted, err := k.deleteAll(ctx, plan.urgent)
	// A command can hold its lock for hours, so a period whose points are all locked or in use is passed over.
	for ; !isFreeing && len(deleted) == 0 && err == nil && len(periods) > 0; periods = periods[1:] {
		deleted, err = k.deleteAll(ctx, periods[0])
	}
	for _, t := range deleted {
		k.freeing[room.Pool] = freeing{now, room.Free, room.Stored}
		all := append(k.deletedEarly[t.To.Location].Points, t.point.PointSummary)
		k.deletedEarly[t.To.Location] = EarlyDeletion{At: now, Room: room, Points: all, isForCopy: wanted > 0}
	}
	isStuck := err != nil || len(deleted) == 0 && !isFreeing
	if isStuck && room.BeforeDeletion() < 0 {
		for _, s := range subjects {
			s.exhaustedPool = room.Pool
		}
	}
	return err
}
