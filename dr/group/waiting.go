package group

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// This file decides how long the volume agent waits for a client that doesn't answer, for groups and single volumes.

const (
	// MaxAway is how long Ceph's schedule is kept from blocklisting a node that holds a lock and doesn't answer.
	MaxAway = 15 * time.Minute
	// WatcherPatience is how long a snapshot waits for any other client. Ceph forgets a client that is gone after 30
	// seconds, so one that is still there after this time is only slow, as rbd-mirror is behind a busy link.
	WatcherPatience = 45 * time.Second
)

// FallbackAt returns a fallback for volumes with this interval that is silent from now until the given minute.
func FallbackAt(every rbd.Interval, due, now time.Time) rbd.ScheduleItem {
	silence := max(MaxAge(every.Duration()), due.Sub(now.Truncate(time.Minute)))
	return rbd.FallbackItem(rbd.Interval(silence.Minutes()), due)
}

// DueWhileAway returns when the fallback should take over from an agent that has been waiting for a node since the
// given time. last is the time of the agent's last snapshot.
func DueWhileAway(every rbd.Interval, last, since time.Time) time.Time {
	limit := since.Add(MaxAway).Truncate(time.Minute)
	if usual := FallbackAfter(every, last); usual.After(limit) {
		return usual
	}
	return limit
}

// DueAfterWatchers returns the earliest minute for a fallback that mustn't come before the snapshot which has been
// waiting for a watcher since the given time.
func DueAfterWatchers(since time.Time) time.Time {
	return since.Add(WatcherPatience + fallbackLead + time.Minute).Truncate(time.Minute)
}
