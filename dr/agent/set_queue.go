package agent

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file decides which groups get an attempt to take a set, and which single volumes one to take a snapshot.

const (
	// An attempt that hasn't made the application wait is repeated after a quarter of the time for which the set has
	// been due, within these limits. The longest delay leaves time for an attempt just before the fallback.
	minSetRetryDelay, maxSetRetryDelay = 2 * time.Second, 20 * time.Second
	// extraSetDelay is the least time between a set and one that comes before its interval is over. It doubles with
	// each of those, so that a tool which keeps taking snapshots doesn't keep making the application wait.
	extraSetDelay = 30 * time.Second
)

// primaryGroup is a consistency group of which this cluster takes sets, or a single volume whose ordinary snapshots
// count as its sets here. It shares no object with a round.
type primaryGroup struct {
	namespace string
	interval  rbd.Interval
	members   []primaryMember
	// isOneOfMany is the result of group.AreManySingles for a single volume.
	isSingle, isOneOfMany bool
	// seenAt is when the round began, and lastSet is the oldest of the sets that the members were last a part of.
	seenAt, lastSet time.Time
	// hasLostSet is true if the standby is about to have no set, or already has none, because of another snapshot, or
	// if its last set has other volumes than these.
	hasLostSet bool
	// hasFallback is true if sets have taken the place of all members' schedules.
	hasFallback bool
}

// key has the interval of a single volume, so that a new interval applies at once.
func (g primaryGroup) key() string {
	if g.isSingle {
		return g.members[0].side.Spec() + " " + g.interval.String()
	}
	return g.namespace
}

func (g primaryGroup) periodOf(at time.Time) time.Time {
	if g.isSingle {
		return group.PeriodOfSingles(g.interval, at)
	}
	return group.PeriodOf(g.namespace, g.interval, at)
}

// pace returns the interval that the fallback is derived from.
func (g primaryGroup) pace() rbd.Interval {
	if g.isOneOfMany {
		return group.PaceOfManySingles(g.interval)
	}
	return g.interval
}

type primaryMember struct {
	side volume.Side
	// isTakenOver is as in group.Member, and isInGroup as in change.Single.
	isTakenOver, isInGroup bool
}

// setProgress is what the attempts for one group have led to.
type setProgress struct {
	// served is when the last attempt began that has made the application wait, and ended is when the last one ended.
	served, ended time.Time
	// due is when the set that is still missing became due, or zero. nudged is when the mgr was last made to follow the
	// fallback.
	due, nudged time.Time
	// postponed is the time of the set that the fallback was last given for.
	postponed time.Time
	// silentSince is when the missing set began to wait for a watcher, and heldUntil is the time to which the fallback
	// has been put off for that or for a node. Both can be zero.
	silentSince, heldUntil time.Time
	// extras is the number of sets beyond the first in the period of the last one.
	extras int
	// err is why the last attempt has failed, and failingSince is the first of the failures in a row.
	err          error
	failingSince time.Time
	isRunning    bool
}

// isDue returns whether the group gets an attempt. One that makes the application wait is only repeated in the next
// interval.
func (p setProgress) isDue(g primaryGroup, now time.Time) bool {
	period := g.periodOf(now)
	// A set from the future shows that a clock has been wrong.
	hasSet := !g.lastSet.Before(period) && !g.lastSet.After(now)
	switch {
	case p.isRunning:
		return false
	case !p.due.IsZero():
		return now.Sub(p.ended) >= min(max(minSetRetryDelay, p.ended.Sub(p.due)/4), maxSetRetryDelay)
	case !hasSet && p.served.Before(period):
		return true
	}
	return g.hasLostSet && p.err == nil && g.seenAt.After(p.ended) && now.Sub(p.ended) >= extraSetDelay<<p.extras
}

// serve notes an attempt that makes the application wait.
func (p *setProgress) serve(g primaryGroup, now time.Time) {
	if p.extras++; p.served.Before(g.periodOf(now)) {
		p.extras = 0
	}
	p.served, p.due, p.silentSince, p.heldUntil = now, time.Time{}, time.Time{}, time.Time{}
}

// needsWatchers returns whether the next attempt still waits for a client that doesn't hold a lock.
func (p setProgress) needsWatchers() bool {
	return p.silentSince.IsZero() || time.Since(p.silentSince) < group.WatcherPatience
}

// isFailing returns whether the volumes should get their ordinary schedules. Those are better than old copies, even if
// they don't fit together, but they would blocklist a node that is away.
func (p setProgress) isFailing(g primaryGroup, now time.Time) bool {
	patience := g.interval.Duration()
	if isAway(p.err) {
		patience = max(patience, group.MaxAway)
	}
	return p.err != nil && now.Sub(p.failingSince) >= patience
}

// setQueue is what the rounds and TakeSets share, by primaryGroup.key. The zero value is ready to use.
type setQueue struct {
	mu       sync.Mutex
	groups   map[string]primaryGroup
	progress map[string]setProgress
	// slots has an element for each attempt that is under way.
	slots chan struct{}
}

func (q *setQueue) replaceGroups(groups map[string]primaryGroup) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.groups = groups; q.progress == nil {
		q.progress, q.slots = map[string]setProgress{}, make(chan struct{}, maxConcurrentSets)
	}
	maps.DeleteFunc(q.progress,
		func(key string, p setProgress) bool { return groups[key].members == nil && !p.isRunning })
}

func (q *setQueue) progressOf(key string) setProgress {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.progress[key]
}

// begin marks the groups that are due as running, and returns them with the most overdue first.
func (q *setQueue) begin(now time.Time) []primaryGroup {
	q.mu.Lock()
	defer q.mu.Unlock()
	var due []primaryGroup
	for key, g := range q.groups {
		if p := q.progress[key]; p.isDue(g, now) {
			if p.isRunning = true; p.due.IsZero() {
				p.due = time.Now()
			}
			q.progress[key], due = p, append(due, g)
		}
	}
	slices.SortFunc(due, func(a, b primaryGroup) int {
		return a.lastSet.Add(a.interval.Duration()).Compare(b.lastSet.Add(b.interval.Duration()))
	})
	return due
}

// end stores the progress after an attempt that has ended with err, and returns whether that is a new failure.
func (q *setQueue) end(key string, p setProgress, err error) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	before := p.err
	p.isRunning, p.ended, p.err = false, time.Now(), err
	switch {
	case err == nil:
		p.failingSince = time.Time{}
	case p.failingSince.IsZero() || isAway(err) != isAway(before):
		p.failingSince = p.ended
	}
	q.progress[key] = p
	return err != nil && messageOf(err) != messageOf(before)
}
