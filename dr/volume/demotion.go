package volume

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// demotionWindow is how far a demotion may be from its record. It allows for a slow request and for clocks that differ,
// and keeps the record from vouching for a later demotion.
const demotionWindow = 5 * time.Minute

// PlannedDemotion returns the annotation that a command writes just before it demotes an image, once it has seen that
// the application has stopped and that the copy follows the image.
func PlannedDemotion(now time.Time) map[string]string {
	return map[string]string{v1alpha1.PlannedDemotionAnnotation: now.UTC().Format(time.RFC3339)}
}

// HasUnplannedDemotion returns whether the image has received nothing since it was demoted, and neither a planned
// failover nor a restore has demoted it. Such an image can be as outdated as one that is still primary.
func (s *Side) HasUnplannedDemotion() bool {
	last := s.Image.NewestNonOrphan()
	if !last.IsOwnDemotion() {
		return false
	}
	if s.PV == nil {
		return true
	}
	planned, err := time.Parse(time.RFC3339, s.PV.Annotations[v1alpha1.PlannedDemotionAnnotation])
	return err != nil || rbd.ParseTime(last.Timestamp).Sub(planned).Abs() > demotionWindow
}

// TimeOfPlannedStop returns the time of the snapshot that a command took between the stop of the application and its
// demotion of the image. It returns false for any other image, and if Ceph has removed that snapshot.
func (s *Side) TimeOfPlannedStop() (time.Time, bool) {
	last := s.Image.NewestNonOrphan()
	at := slices.Index(s.Image.Snapshots, last)
	if !last.IsOwnDemotion() || s.HasUnplannedDemotion() || at < 1 {
		return time.Time{}, false
	}
	before := s.Image.Snapshots[at-1]
	return rbd.ParseTime(before.Timestamp), before.IsOwn() && !before.IsDemotion()
}
