package points

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/records"
)

// This file decides which points give way when space runs out, as pure functions.

// promotionGrace is how long a promotion alone costs a volume no point. The failover has just offered those points, and
// the user only finds out afterwards whether the application starts.
const promotionGrace = 24 * time.Hour

func (s *subject) isJustPromoted(now time.Time) bool {
	return s.IsPrimary && now.Sub(s.PrimarySince) < promotionGrace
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

// limit returns the free space below which the point has to go.
func (d dispensablePoint) limit(room Room, now time.Time) int64 {
	switch {
	case d.turn.rank != inProduction:
		return room.Reserve
	case d.isJustPromoted(now):
		return min(2*room.Reserve, room.Floor())
	}
	return 2 * room.Reserve
}

// courtesyLimit returns the free space below which the point goes for the sake of others, as long as that helps. Only
// the points that nobody has asked for and that aren't guaranteed have one. wanted is the result of roomForCopy.
func (d dispensablePoint) courtesyLimit(room Room, wanted int64, now time.Time) int64 {
	switch {
	case !d.isByCourtesy(d.point):
		return 0
	case d.isJustPromoted(now):
		return room.Backfillfull
	}
	return max(room.Nearfull, wanted)
}

func (s *subject) isByCourtesy(p records.Point) bool {
	return s.policy.Mode == Default && p.RequestedBy == records.ByDefault && p.IsExpendable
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

// yield is the points of one pool that give way.
type yield struct {
	// isNeeded is true if the pool is short of space, even if no point can help.
	isNeeded bool
	// urgent go at once. Points hold on to overwritten data together, so a large overwrite only ends if all of them go.
	urgent []target
	// periods go one after the other, and courteous follow them as long as that helps.
	periods, courteous [][]target
}

// planYield lets the points go one period at a time below their limit, and at once below half of it unless they are
// guaranteed.
func planYield(subjects []*subject, room Room, wanted int64, now time.Time) yield {
	plan := yield{isNeeded: room.Free < max(2*room.Reserve, room.Nearfull, wanted)}
	if !plan.isNeeded {
		return plan
	}
	needed, courteous := map[turn][]target{}, map[turn][]target{}
	for _, s := range subjects {
		for _, d := range s.dispensable() {
			switch limit := d.limit(room, now); {
			case room.Free < limit/2 && d.turn.rank != guaranteed:
				plan.urgent = append(plan.urgent, d.target)
			case room.Free < limit:
				needed[d.turn] = append(needed[d.turn], d.target)
			case room.Free < d.courtesyLimit(room, wanted, now):
				courteous[d.turn] = append(courteous[d.turn], d.target)
			}
		}
	}
	plan.periods, plan.courteous = inTurns(needed), inTurns(courteous)
	return plan
}

func inTurns(byTurn map[turn][]target) (periods [][]target) {
	compare := func(a, b turn) int { return cmp.Or(cmp.Compare(a.rank, b.rank), cmp.Compare(a.order, b.order)) }
	for _, t := range slices.SortedFunc(maps.Keys(byTurn), compare) {
		periods = append(periods, byTurn[t])
	}
	return periods
}

// roomForCopy returns the least free space that a waiting first copy needs in the pool, or zero if none waits or none
// could fit. Points can't hold more than what the pool stores beyond the data of their volumes.
func roomForCopy(subjects []*subject, room Room, waiting []records.SpaceNeed) (wanted int64) {
	most := room.Free + room.Stored
	for _, s := range subjects {
		if s.To.Image.Exists() {
			most -= s.points.lastUsed()
		}
	}
	for _, need := range waiting {
		couldFit := need.Pool == room.Pool && room.Free < need.Bytes && need.Bytes <= most
		if couldFit && (wanted == 0 || need.Bytes < wanted) {
			wanted = need.Bytes
		}
	}
	return wanted
}

// forecast says when a standby would begin to lose points in this room, if it were promoted now.
func (s *subject) forecast(room Room, now time.Time) records.PointLoss {
	if !s.IsStandby || s.policy.Mode != Default {
		return ""
	}
	promoted := *s
	promoted.IsPrimary, promoted.IsFollowing, promoted.PrimarySince = true, false, now
	losesPoints := func(at time.Time) bool {
		plan := planYield([]*subject{&promoted}, room, 0, at)
		return len(plan.urgent)+len(plan.periods)+len(plan.courteous) > 0
	}
	switch {
	case losesPoints(now):
		return records.AtOnce
	case losesPoints(now.Add(promotionGrace)):
		return records.AfterADay
	}
	return ""
}
