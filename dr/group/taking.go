package group

import (
	"hash/crc32"
	"math"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file decides when the primary cluster takes a set, and what its label says.

const (
	// maxOffset limits how far a group's sets are from the times at which Ceph would take its snapshots.
	maxOffset = 5 * time.Minute
	// fallbackLead is how long before the fallback a set stops waiting for a slow member, so that it comes first.
	fallbackLead = 30 * time.Second
	// userSnapshotPatience is how long a set waits for a new user snapshot to go away, as that of a VolumeSnapshot
	// does.
	userSnapshotPatience = 15 * time.Second
)

// PeriodOf returns the start of the interval that a time is in. A group gets one set in each. The groups of a site
// start at different times, so that they don't all make their applications wait for the same mons.
func PeriodOf(namespace string, every rbd.Interval, at time.Time) time.Time {
	period := int64(every.Duration().Seconds())
	offset := int64(crc32.ChecksumIEEE([]byte(namespace))) % min(period, int64(maxOffset.Seconds()))
	return time.Unix((at.Unix()-offset)/period*period+offset, 0)
}

// Member is a primary volume that is about to take part in a set.
type Member struct {
	volume.Location

	Image rbd.Image
	Last  records.LastSet
	// IsTakenOver is true if the other cluster's image has left this one behind, so that no set arrives there. It stays
	// a member, so that the rest of a partial failover doesn't get a later set than it has.
	IsTakenOver bool
}

// IsAtSet returns whether no other mirror snapshot has followed the member's last set.
func (m Member) IsAtSet() bool { return !m.Last.Set.IsZero() && m.Image.Newest().ID <= m.Last.Snapshot }

func (m Member) hasNewUserSnapshot() bool {
	isNew := func(s rbd.UserSnapshot) bool { return s.ID > m.Image.Newest().ID }
	return slices.ContainsFunc(m.Image.UserSnapshots, isNew)
}

// HoldsUp returns whether the next set should wait for this member. due is when that set became due. A member that is
// still receiving the last set would otherwise be left with nothing in common with the others.
func (m Member) HoldsUp(every rbd.Interval, due, now time.Time) bool {
	if m.hasNewUserSnapshot() && now.Sub(due) < userSnapshotPatience {
		return true
	}
	// Without a set to wait for, the ordinary schedule can keep a slow member busy for ever.
	limit := due.Add(MaxAge(every.Duration()) - every.Duration())
	if m.IsAtSet() {
		limit = FallbackAfter(every, m.Last.Set)
	}
	return m.Image.IsAwaited && !m.IsTakenOver && now.Before(limit.Add(-fallbackLead))
}

// hasReceivedSet returns whether the standby has received the last set, and nothing since.
func (m Member) hasReceivedSet() bool {
	return m.Image.Newest().ID == m.Last.Snapshot && !m.Image.IsAwaited && !m.Image.IsUnlinked
}

// Plan is what a set records about itself.
type Plan struct {
	// Labels and IsMember have an element for each volume that takes part.
	Labels   []rbd.SetLabel
	IsMember []bool
}

// PlanSet decides on the members of the next set, and on its place in the order.
//
// A volume that is joining gets its part too, but only counts as a member once it has received a set. However long that
// takes, the sets of the others are whole in the meantime.
func PlanSet(namespace string, all []Member) Plan {
	var newest, earliest time.Time
	for _, m := range all {
		// A killed attempt leaves snapshots but no record, and its ID must not be used again.
		unrecorded := min(max(m.Image.Newest().ID, m.Last.Snapshot)-m.Last.Snapshot, math.MaxInt32)
		free := m.Last.SetID().Add((time.Duration(unrecorded) + 1) * time.Millisecond)
		earliest = slices.MaxFunc([]time.Time{earliest, free}, time.Time.Compare)
		newest = slices.MaxFunc([]time.Time{newest, m.Last.SetID()}, time.Time.Compare)
	}
	hasJoined := func(m Member) bool { return m.Last.SetID().Equal(newest) && (m.Last.IsMember || m.hasReceivedSet()) }
	isFirstSet := !slices.ContainsFunc(all, hasJoined)

	var plan Plan
	var members []volume.Location
	for _, m := range all {
		isMember := isFirstSet || hasJoined(m)
		if plan.IsMember = append(plan.IsMember, isMember); isMember {
			members = append(members, m.Location)
		}
	}
	roster := NewRoster(members)
	for _, m := range all {
		plan.Labels = append(plan.Labels, m.label(namespace, earliest.UTC(), roster))
	}
	return plan
}

// label returns the label for the member's next snapshot. It names the last set only if the snapshot that the copy
// creates for the transfer is going to hold exactly that set.
func (m Member) label(namespace string, earliest time.Time, members Roster) rbd.SetLabel {
	newest := m.Image.Newest()
	label := rbd.SetLabel{
		Set: earliest, Namespace: namespace, Members: string(members), GlobalID: m.Image.Mirroring.GlobalID,
		Previous: newest.ID, UserSnapshots: len(m.Image.UserSnapshots),
	}
	if m.hasReceivedSet() && !m.hasNewUserSnapshot() && m.Image.Size >= newest.Size {
		label.PreviousSet, label.PreviousTime = m.Last.SetID(), m.Last.Set
	}
	return label
}

// FallbackAfter returns when Ceph's schedule should take over, if nothing follows the snapshots of this time.
func FallbackAfter(every rbd.Interval, taken time.Time) time.Time {
	return taken.Add(MaxAge(every.Duration())).Truncate(time.Minute)
}

// Fallback returns the schedule of a member after the snapshots of this time. Up to Ceph 20, a schedule can't begin at
// a date, so it needs a longer interval to stay silent.
func Fallback(every rbd.Interval, taken time.Time) rbd.ScheduleItem {
	return rbd.FallbackItem(rbd.Interval(MaxAge(every.Duration()).Minutes()), FallbackAfter(every, taken))
}

// reloadTime is how long the mgr may need to read a new fallback by itself.
const reloadTime = 90 * time.Second

// IsUrgent returns whether the fallback of the set before can be due until the mgr follows that of this set. That
// usually happens when the next set is due.
func IsUrgent(every rbd.Interval, before, set time.Time) bool {
	return FallbackAfter(every, before).Sub(set) < every.Duration()+reloadTime || !IsPostponedLazily(every)
}

// IsPostponedLazily returns whether the sets are far enough apart for the mgr to read each new fallback in between.
func IsPostponedLazily(every rbd.Interval) bool { return every.Duration() >= 2*reloadTime }
