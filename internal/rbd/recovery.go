package rbd

import (
	"context"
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

// Comparison says how the two snapshots of an interrupted copy differ from each other and from the image.
type Comparison struct {
	// CompleteHasData is false if the complete snapshot has no objects.
	CompleteHasData bool `json:"completeHasData"`
	// HeadDiffers is true if the image has writes that the incomplete snapshot lacks.
	HeadDiffers bool `json:"headDiffers"`
	// The other fields say when the objects were written in which the incomplete snapshot differs from the complete
	// one: before the interrupted copy began, or after. The time is unknown for an object that was deleted, or written
	// in the same second.
	ChangedBeforeCopy    bool `json:"changedBeforeCopy"`
	ChangedDuringCopy    bool `json:"changedDuringCopy"`
	ChangedAtUnknownTime bool `json:"changedAtUnknownTime"`
}

// Compare compares the last complete mirror snapshot of an image with the incomplete one. It visits every object.
func (p Pool) Compare(ctx context.Context, image string, complete, incomplete uint64) (Comparison, error) {
	return ask[Comparison](ctx, p, "compare", image, complete, incomplete)
}

// Saved describes an image that has the data of a snapshot of another image.
type Saved struct {
	// ImageID and Snapshot identify the source.
	ImageID  string `json:"imageID"`
	Snapshot uint64 `json:"snapshot"`
	// Complete is the newest complete snapshot of the source at that time.
	Complete uint64 `json:"complete"`
	// Size is the size to restore, in bytes.
	Size int64 `json:"size"`
}

// Save replaces the image target by a clone of a snapshot, or by a copy if Ceph can't clone it. It fails instead of
// filling the pool with a copy.
func (p Pool) Save(ctx context.Context, image, target string, what Saved) error {
	return p.do(ctx, "save", image, target, what)
}

// Saved returns what Save has stored in the image target. It returns nil if Save hasn't finished, and after Restore.
func (p Pool) Saved(ctx context.Context, target string) (*Saved, error) {
	return ask[*Saved](ctx, p, "saved", target)
}

// ReplaceSnapshots replaces the mirror snapshots of a primary image by a new one. A peer that has an older version of
// the image then reports a split-brain, instead of building on that version.
func (p Pool) ReplaceSnapshots(ctx context.Context, image string) error {
	return p.do(ctx, "replace_snapshots", image)
}

// Restore gives a primary image the data that Save has stored in source, and then does what ReplaceSnapshots does.
// It can be repeated after an interruption, and fails once it has finished.
func (p Pool) Restore(ctx context.Context, image, source string) error {
	return p.do(ctx, "restore", image, source)
}

// Hide makes an image unavailable under its name, and available under the alias instead. Unlike a rename, this works
// for an image that isn't primary. It doesn't affect clients that have the image open, or that open it by its ID.
func (p Pool) Hide(ctx context.Context, image, alias string) error {
	return p.do(ctx, "hide", image, alias)
}

// Reveal undoes Hide, if the image is hidden.
func (p Pool) Reveal(ctx context.Context, image, alias string) error {
	return p.do(ctx, "reveal", image, alias)
}

// PromoteByForce promotes an image, given the ID of its newest mirror snapshot and whether that is complete. It gives
// up if rbd-mirror begins or finishes a copy, because Ceph would then roll back to data that the caller hasn't saved.
func (p Pool) PromoteByForce(ctx context.Context, image string, newest uint64, isComplete bool) error {
	return p.do(ctx, "promote_by_force", image, newest, isComplete)
}

// EndPromotion removes the feature non-primary from a primary image. A promotion that is killed just before its end
// leaves that feature, and clients then can't write.
func (p Pool) EndPromotion(ctx context.Context, image string) error {
	return p.do(ctx, "end_promotion", image)
}
