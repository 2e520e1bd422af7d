package rbd

import (
	"context"
	"fmt"
	"time"
)

// Recovery says which snapshot of a half-copied image holds its newest consistent data.
type Recovery struct {
	// Snapshot is the ID of the snapshot to restore, and Size is the size in bytes that the image had with that data.
	Snapshot uint64
	Size     int64
	// Alternative is the ID of the other snapshot if the choice isn't certain, and zero otherwise.
	Alternative uint64
	// IsOlder is true if the data may come from an earlier transfer than the last complete one.
	IsOlder bool
}

// PlanRecovery chooses which of two snapshots to restore after an interrupted transfer: the last complete one, or the
// incomplete one. It returns false if neither is usable.
//
// rbd-mirror first creates a snapshot, and then writes the data to the image. With Ceph 18.2.7 and 20.2.4, those writes
// don't end up in that snapshot, so each snapshot lags one transfer behind. The incomplete snapshot therefore holds the
// last complete copy, while the complete snapshot, which Ceph rolls back to, holds the copy before that. A later
// release may write into the snapshot, so the decision is based on the data: the incomplete snapshot is the right one
// unless the interrupted transfer has changed it.
func PlanRecovery(i Image, c Comparison) (Recovery, bool) {
	complete, _ := i.NewestComplete()
	incomplete := i.NewestNonOrphan()

	// After an earlier attempt to promote, the image's current data can also differ because of a partial rollback.
	transferBypassedSnapshot := c.HeadDiffers && !i.Newest().IsOrphan()
	// Either difference shows that snapshots lag behind in this Ceph release.
	snapshotsLag := c.ChangedBeforeCopy || transferBypassedSnapshot

	transferCanChangeSnapshot := i.CanTransferChangeItsSnapshot()
	hasSuspectChange := transferCanChangeSnapshot && c.ChangedAtUnknownTime
	mayBeTorn := c.ChangedDuringCopy || hasSuspectChange

	changesAreExplained := snapshotsLag || !c.ChangedAtUnknownTime
	// If nothing else explains why the incomplete snapshot has changed, this Ceph release writes into its snapshots.
	cephWritesIntoSnapshots := !snapshotsLag && !transferCanChangeSnapshot
	switch {
	case !mayBeTorn && changesAreExplained:
		return Recovery{Snapshot: incomplete.ID, Size: complete.Size}, true
	case !mayBeTorn:
		// The data doesn't show how this Ceph release behaves, so assume that it behaves like all known releases.
		return Recovery{Snapshot: incomplete.ID, Size: complete.Size, Alternative: complete.ID}, true
	case cephWritesIntoSnapshots || complete.IsOwn():
		return Recovery{Snapshot: complete.ID, Size: complete.Size}, true
	}
	older := Recovery{Snapshot: complete.ID, Size: complete.Size, Alternative: incomplete.ID, IsOlder: true}
	return older, c.CompleteHasData
}

// SavedName returns the name of the image that preserves the chosen snapshot's data during a forced promotion, which
// deletes both snapshots.
func SavedName(image string) string { return image + "-rook-clusterset-saved" }

// HiddenName returns the alias of an image during a forced failover. From its promotion until its data has been
// restored, the image can only be opened by this name, so that clients don't see the wrong data.
func HiddenName(image string) string { return image + "-rook-clusterset-hidden" }

// AlternativeName returns the name of the image in which the alternative snapshot is kept for the user.
func (plan Recovery) AlternativeName(image, imageID string) string {
	return fmt.Sprintf("%s-alternative-%s-%d", image, imageID, plan.Alternative)
}

// Comparison says how the two snapshots of an interrupted transfer differ from each other and from the image's current
// data.
type Comparison struct {
	// CompleteHasData is false if the complete snapshot has no objects.
	CompleteHasData bool `json:"completeHasData"`
	// HeadDiffers is true if the image has writes that the incomplete snapshot lacks.
	HeadDiffers bool `json:"headDiffers"`
	// The remaining fields describe the objects that differ between the two snapshots, and say whether they were
	// written before or after the interrupted transfer started. The time is unknown for an object that was deleted, or
	// that was written in the second in which the transfer started.
	ChangedBeforeCopy    bool `json:"changedBeforeCopy"`
	ChangedDuringCopy    bool `json:"changedDuringCopy"`
	ChangedAtUnknownTime bool `json:"changedAtUnknownTime"`
}

// Compare compares the last complete mirror snapshot of an image with the incomplete one, given their IDs. It checks
// the RADOS objects that the object maps have, or every possible one if the maps can't be trusted, but doesn't read the
// data.
func (p Pool) Compare(ctx context.Context, image string, complete, incomplete uint64) (Comparison, error) {
	return ask[Comparison](ctx, p, "compare", image, complete, incomplete)
}

// Saved describes an image in which Pool.Save has preserved a snapshot of another image, the source.
type Saved struct {
	// ImageID and Snapshot identify the source.
	ImageID  string `json:"imageID"`
	Snapshot uint64 `json:"snapshot"`
	// Complete is the ID of the source's newest complete snapshot at the time of saving.
	Complete uint64 `json:"complete"`
	// Size is the size to restore, in bytes.
	Size int64 `json:"size"`
	// Point is only set if the data comes from a recovery point. Snapshot is then the ID of that point's KeptSnapshot,
	// and ImageID that of the image to restore.
	Point *SavedPoint `json:"point,omitempty"`
}

// SavedPoint has all that is needed to finish going back to a recovery point after an interruption.
type SavedPoint struct {
	// Image is the name of the point's image, and Data is the time of its data. ParentSnapshot is as in Kept.
	Image          string   `json:"image"`
	Data           DataTime `json:"data"`
	ParentSnapshot uint64   `json:"parentSnapshot"`
	// AsOf is the time that the user has asked for.
	AsOf time.Time `json:"asOf"`
	// IsOfSet is true if a forced failover has chosen the point as a part of a set. AsOf is then the time of that set.
	IsOfSet bool `json:"ofSet,omitempty"`
	// The remaining fields describe the new point that keeps the data which is overwritten.
	DiscardedImage        string   `json:"discardedImage"`
	DiscardedData         DataTime `json:"discardedData"`
	IsDiscardedUnverified bool     `json:"discardedUnverified,omitempty"`
}

// Save preserves a snapshot of the image as the image target, replacing any image with that name. It clones the
// snapshot, or copies it if Ceph can't clone it. It fails if the copy would fill the pool.
func (p Pool) Save(ctx context.Context, image, target string, record Saved) error {
	return p.do(ctx, "save", image, target, record)
}

// Saved returns what Save has stored in the image target. It returns nil if Save hasn't finished, and after Restore
// unless the data comes from a recovery point.
func (p Pool) Saved(ctx context.Context, target string) (*Saved, error) {
	return ask[*Saved](ctx, p, "saved", target)
}

// ReplaceSnapshots replaces the mirror snapshots of a primary image with a single new one. A peer that has an older
// version of the image then reports a split-brain, instead of applying changes on top of that version.
func (p Pool) ReplaceSnapshots(ctx context.Context, image string) error {
	return p.do(ctx, "replace_snapshots", image)
}

// Restore writes the data that Save has stored in the image source back to a primary image, and then does what
// ReplaceSnapshots does. It can be repeated after an interruption, but fails if it has already run to the end.
//
// For a recovery point, it keeps the snapshots, never shrinks the image, and can always be repeated.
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

// NoteDifferences notes in the saved image where it can differ from the half-copied image after its promotion, so that
// Restore only has to look there. Call it before each attempt to promote, when no client has the image open.
func (p Pool) NoteDifferences(ctx context.Context, image, saved string) error {
	return p.do(ctx, "note_differences", image, saved)
}

// promoteByForce is the operation that Session sends to a process of its own.
const promoteByForce = "promote_by_force"

// PromoteByForce promotes an image without the cooperation of its peer. newest is the ID of the newest mirror snapshot
// that the caller has seen, and isComplete says whether that snapshot was complete. It gives up if rbd-mirror has
// started or finished a transfer since then, because Ceph would roll back to data that the caller hasn't saved. Giving
// up can also make other promotions fail that are running at that moment. Each of them can be repeated.
func (p Pool) PromoteByForce(ctx context.Context, image string, newest uint64, isComplete bool) error {
	return p.do(ctx, promoteByForce, image, newest, isComplete)
}

// EndPromotion removes the non-primary feature from a primary image. A promotion that is killed just before its last
// step leaves the feature behind, and clients then can't write to the image.
func (p Pool) EndPromotion(ctx context.Context, image string) error {
	return p.do(ctx, "end_promotion", image)
}
