package drtest

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func (s *ModelSite) takeSet(members []rbd.SetMember) (rbd.TakenSet, error) {
	taken := rbd.TakenSet{Set: time.Now().Add(s.ClockAhead).UTC().Truncate(time.Second)}
	taken.ID = slices.MaxFunc([]time.Time{taken.Set, members[0].Label.Set}, time.Time.Compare)
	for _, member := range members {
		i := s.open(member.Image)
		if i == nil || !i.IsPrimary() {
			return taken, ErrNoImage
		}
		label := member.Label
		if label.Previous != i.Newest().ID {
			label.Previous, label.PreviousSet = i.Newest().ID, time.Time{}
		}
		due := nextDue(rbd.ScheduleFor(s.Schedules, "pool", i.name), taken.Set)
		label.Set, label.Time = taken.ID, taken.Set
		label.MirrorUUID, label.Until = s.name, taken.Set.Add(due.Sub(taken.Set)/2)
		i.SetLabel = Encode(label)
		taken.Snapshots = append(taken.Snapshots, s.Snapshot(i, "primary", "primary").ID)
		if !s.LeavesLabels {
			i.SetLabel = ""
		}
	}
	return taken, nil
}

// setFallback is as lazy as the mgr, which only follows a copied entry after a command that comes a minute later.
func (s *ModelSite) setFallback(images []rbd.ScheduledImage, item rbd.ScheduleItem, isUrgent bool) {
	for _, i := range s.Images {
		if i.copiedFallback != nil && time.Since(i.copiedAt) >= time.Minute {
			s.replaceSchedule(i, *i.copiedFallback)
		}
	}
	for n, image := range images {
		i := s.Images[image.Name]
		if n == 0 || isUrgent || rbd.ScheduleFor(s.Schedules, "pool", i.name).Interval() != item.Every() {
			s.replaceSchedule(i, item)
		} else {
			i.copiedFallback, i.copiedAt = &item, time.Now()
		}
	}
}

func (s *ModelSite) replaceSchedule(i *ModelImage, item rbd.ScheduleItem) {
	s.Schedules = slices.DeleteFunc(s.Schedules, func(other rbd.Schedule) bool { return other.Image == i.name })
	s.Schedules = append(s.Schedules, rbd.Schedule{Pool: "pool", Image: i.name, Items: []rbd.ScheduleItem{item}})
	i.copiedFallback = nil
}

// nextDue returns the first time after the given one at which the mgr follows a schedule. Only a fallback keeps to its
// start time, so that other tests don't depend on the time of day.
func nextDue(schedule rbd.Schedule, after time.Time) time.Time {
	every := schedule.Interval().Duration()
	if len(schedule.Items) != 1 || !schedule.Items[0].MayBeFallback() {
		return after.Add(every)
	}
	start, _ := time.Parse(time.RFC3339, schedule.Items[0].StartTime)
	return after.Add(every - after.Sub(start)%every)
}

func isScheduleDue(schedule rbd.Schedule, newest rbd.Snapshot, now time.Time) bool {
	return schedule.Interval() > 0 && now.After(nextDue(schedule, rbd.ParseTime(newest.Timestamp)))
}
