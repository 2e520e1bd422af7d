package drtest

import (
	"slices"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// WatchTimeout is how long Ceph counts a client that is gone as a watcher.
const WatchTimeout = 30 * time.Second

// SetNodeAway cuts east's node off from the model, or lets it return, while Kubernetes hasn't noticed. The node holds
// the locks of its pods' volumes.
func (w *World) SetNodeAway(isAway bool) {
	pods := &corev1.PodList{}
	require.NoError(w.T, w.East.Admin.List(w.T.Context(), pods))
	w.Model.Edit(func() {
		for _, pod := range pods.Items {
			for _, mounted := range pod.Spec.Volumes {
				if claim := mounted.PersistentVolumeClaim; claim != nil {
					if i := w.Model.East.Images[ImageOf(claim.ClaimName)]; i != nil {
						i.IsOwnerAway = isAway
					}
				}
			}
		}
	})
}

// takeLock breaks the lock of an owner that doesn't answer, and blocklists it.
func (s *ModelSite) takeLock(i *ModelImage) {
	if i.IsOwnerAway && i.Mapping != "" {
		s.Blocklist = append(s.Blocklist, i.Mapping)
		i.Mapping, i.HasClient = "", false
	}
	i.IsOwnerAway = false
}

func (s *ModelSite) checkAnswering(i *ModelImage, needsWatchers bool) error {
	isPeerSilent := s.IsPeerSlow || s.IsCut && time.Since(s.cutAt) < WatchTimeout
	switch {
	case i == nil || !i.IsPrimary():
		return ErrNoImage
	case i.IsOwnerAway:
		return rbd.Error{Message: "the owner of the lock doesn't answer", Number: rbd.SilentOwner}
	case isPeerSilent && needsWatchers:
		return rbd.Error{Message: "a client doesn't answer", Number: rbd.SilentWatcher}
	}
	return nil
}

func (s *ModelSite) takeSingle(i *ModelImage, needsWatchers bool) (string, error) {
	if err := s.checkAnswering(i, needsWatchers); err != nil {
		return "", err
	}
	i.SetLabel = ""
	s.Snapshot(i, "primary", "primary")
	return i.Mapping, nil
}

func (s *ModelSite) takeSet(members []rbd.SetMember) (rbd.TakenSet, error) {
	taken := rbd.TakenSet{Set: time.Now().Add(s.ClockAhead).UTC().Truncate(time.Second)}
	taken.ID = slices.MaxFunc([]time.Time{taken.Set, members[0].Label.Set}, time.Time.Compare)
	for _, member := range members {
		if err := s.checkAnswering(s.open(member.Image), member.NeedsWatchers); err != nil {
			return taken, err
		}
	}
	for _, member := range members {
		i := s.open(member.Image)
		taken.Mappings = append(taken.Mappings, i.Mapping)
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
			s.MgrCommands++
			s.replaceSchedule(i, item)
		} else {
			s.copyFallback(images[n:n+1], item)
		}
	}
}

func (s *ModelSite) copyFallback(images []rbd.ScheduledImage, item rbd.ScheduleItem) {
	for _, image := range images {
		i := s.Images[image.Name]
		i.copiedFallback, i.copiedAt = &item, time.Now()
	}
}

func (s *ModelSite) replaceSchedule(i *ModelImage, item rbd.ScheduleItem) {
	s.Schedules = slices.DeleteFunc(s.Schedules, func(other rbd.Schedule) bool { return other.Image == i.name })
	s.Schedules = append(s.Schedules, rbd.Schedule{Pool: "pool", Image: i.name, Items: []rbd.ScheduleItem{item}})
	i.copiedFallback, i.postponedAt = nil, time.Now().Add(s.ClockAhead)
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

func isScheduleDue(schedule rbd.Schedule, i *ModelImage, now time.Time) bool {
	last := rbd.ParseTime(i.Newest().Timestamp)
	if slices.ContainsFunc(schedule.Items, rbd.ScheduleItem.MayBeFallback) && i.postponedAt.After(last) {
		last = i.postponedAt
	}
	return schedule.Interval() > 0 && now.After(nextDue(schedule, last))
}
