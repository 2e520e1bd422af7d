package rbd

import (
	"fmt"
	"slices"
)

// Recovery says where a half-copied image has its newest consistent data.
type Recovery struct {
	// Snapshot has that data, and size is the size that the image had with it.
	Snapshot uint64
	Size     int64
	// Alternative is the other snapshot if the choice isn't certain, and otherwise zero.
	Alternative uint64
	// IsOlder is true if the data can be that of an earlier copy than the last complete one.
	IsOlder bool
}

// PlanRecovery chooses between the two snapshots of an interrupted copy. It returns false if neither is usable.
//
// rbd-mirror creates a snapshot and then writes the data to the image. With Ceph 18.2.7 and 20.2.4, these writes don't
// reach that snapshot. So the incomplete snapshot has the last complete copy, and the complete one, to which Ceph
// rolls back, has the copy before that. A later release may write into the snapshot, so the data has to decide: the
// incomplete snapshot is right unless the interrupted copy has changed it.
func PlanRecovery(i Image, c Comparison) (Recovery, bool) {
	complete, _ := i.NewestComplete()
	incomplete := i.LastCopy()
	// After an earlier attempt to promote, the image can also differ because of a partial rollback.
	lags := c.ChangedBeforeCopy || c.HeadDiffers && !i.Newest().IsOrphan()
	// The data of a snapshot that somebody took in between does reach the incomplete snapshot, and so does shrinking.
	isExposed := incomplete.Size < complete.Size ||
		slices.ContainsFunc(i.UserSnapshots, func(id uint64) bool { return complete.ID < id && id < incomplete.ID })
	mayBeTorn := c.ChangedDuringCopy || isExposed && c.ChangedAtUnknownTime
	switch {
	case !mayBeTorn && (lags || !c.ChangedAtUnknownTime):
		return Recovery{Snapshot: incomplete.ID, Size: complete.Size}, true
	case !mayBeTorn:
		// Nothing shows how this Ceph behaves, so this assumes that it behaves like all known releases.
		return Recovery{Snapshot: incomplete.ID, Size: complete.Size, Alternative: complete.ID}, true
	case !lags && !isExposed || complete.IsOwn():
		return Recovery{Snapshot: complete.ID, Size: complete.Size}, true
	}
	older := Recovery{Snapshot: complete.ID, Size: complete.Size, Alternative: incomplete.ID, IsOlder: true}
	return older, c.CompleteHasData
}

// SavedName is the image that keeps the data through the promotion, which deletes both snapshots.
func SavedName(image string) string { return image + "-rook-clusterset-saved" }

// HiddenName is the only name by which the image can be opened from its promotion until it has the right data.
func HiddenName(image string) string { return image + "-rook-clusterset-hidden" }

// AlternativeName is the image that keeps the other snapshot for the user.
func (plan Recovery) AlternativeName(image, imageID string) string {
	return fmt.Sprintf("%s-alternative-%s-%d", image, imageID, plan.Alternative)
}
