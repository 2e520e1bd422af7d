package points

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file deletes points before they expire, if their pool is running out of space.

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
	return fmt.Sprintf("pool %s had only %s free, and has to keep a reserve of %s, so these recovery points were "+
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

// rank says how early a point gives way, beginning with the first.
type rank int

const (
	// inProduction is for a point that yields to production.
	inProduction rank = iota
	expendable
	// lastExpendable is for the newest set of a group, which a failover falls back on.
	lastExpendable
	guaranteed
)

// limits returns the free space below which the points of a rank are deleted one period at a time, and below which all
// are deleted at once. Points hold on to overwritten data together, so a large overwrite only ends if all of them go.
func (r rank) limits(reserve int64) (gradual, urgent int64) {
	switch r {
	case inProduction:
		return 2 * reserve, reserve * 3 / 2
	case expendable, lastExpendable:
		return reserve, reserve / 2
	case guaranteed:
	}
	return reserve, math.MinInt64
}

// dispensablePoint is a point that may be deleted early.
type dispensablePoint struct {
	target

	turn turn
}

// turn is the same for the points that are deleted together.
type turn struct {
	rank rank
	// order is the start of the period in Unix seconds. It is negated for guaranteed points, whose newest go first.
	order int64
}

// dispensable returns the points of a volume that may be deleted early. Of the guaranteed ones, the oldest is the most
// likely to be from before any damage, and the newest set is what a failover falls back on. A state that a failover has
// discarded is the way to undo that failover.
func (s *subject) dispensable() []dispensablePoint {
	if !s.policy.TakesPoints() {
		return nil
	}
	var found []dispensablePoint
	hasOlderGuaranteed := false
	for _, p := range s.points {
		add := func(r rank, order int64) { found = append(found, dispensablePoint{target{s, p}, turn{r, order}}) }
		period := p.Time.Truncate(s.policy.apart()).Unix()
		isNewestSet := s.keptSet.Exists() && p.Set.Equal(s.keptSet.ID)
		switch {
		case !isOfAgent(p) || s.policy.spares(p):
		case s.yieldsToProduction(p):
			add(inProduction, period)
		case !s.IsFollowing:
		case p.IsExpendable && isNewestSet:
			add(lastExpendable, period)
		case p.IsExpendable:
			add(expendable, period)
		case hasOlderGuaranteed && !isNewestSet:
			add(guaranteed, -period)
		default:
			hasOlderGuaranteed = true
		}
	}
	return found
}

// chooseEarly returns the points that have to go at once, and the periods that go one after the other.
func chooseEarly(subjects []*subject, room Room) (urgent []target, periods [][]target) {
	byTurn := map[turn][]target{}
	for _, s := range subjects {
		for _, d := range s.dispensable() {
			switch gradualLimit, urgentLimit := d.turn.rank.limits(room.Reserve); {
			case room.Free < urgentLimit:
				urgent = append(urgent, d.target)
			case room.Free < gradualLimit:
				byTurn[d.turn] = append(byTurn[d.turn], d.target)
			}
		}
	}
	compare := func(a, b turn) int { return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.order, b.order)) }
	for _, t := range slices.SortedFunc(maps.Keys(byTurn), compare) {
		periods = append(periods, byTurn[t])
	}
	return urgent, periods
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
	if firstLimit, _ := inProduction.limits(room.Reserve); room.Free >= firstLimit {
		return nil
	}
	last := k.freeing[room.Pool]
	k.freeing[room.Pool] = freeing{last.at, room.Free}
	isFreeing := !last.at.IsZero() && !last.isOver(room.Free, now)

	urgent, periods := chooseEarly(subjects, room)
	deleted, err := k.deleteAll(ctx, urgent)
	// A command can hold its lock for hours, so a period whose points are all locked or in use is passed over.
	for ; !isFreeing && len(deleted) == 0 && err == nil && len(periods) > 0; periods = periods[1:] {
		deleted, err = k.deleteAll(ctx, periods[0])
	}
	for _, t := range deleted {
		k.freeing[room.Pool] = freeing{now, room.Free}
		all := append(k.deletedEarly[t.To.Location].Points, t.point.PointSummary)
		k.deletedEarly[t.To.Location] = EarlyDeletion{At: now, Room: room, Points: all}
	}
	isStuck := err != nil || len(deleted) == 0 && !isFreeing
	if isStuck && room.BeforeDeletion() < 0 {
		for _, s := range subjects {
			s.exhaustedPool = room.Pool
		}
	}
	return err
}
