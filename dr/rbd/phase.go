package rbd

// Phase names the state of an image in one cluster. Callers switch on it without a default branch wherever every state
// needs a decision, so that the linter finds them all when a phase is added.
//
// An image that is mirrored by snapshots usually goes through these phases:
//
//	original:          Unmirrored -> Primary -> Demoted -> CompleteCopy
//	copy:              Absent -> Unlinked -> FirstCopy -> CompleteCopy <-> HalfCopied
//	planned failover:  CompleteCopy -> Promoting -> Primary
//	forced failover:   CompleteCopy -> Orphaned -> Promoting -> Primary
//	                   HalfCopied -> Hidden -> Restoring -> Primary
//	volume restore:    CompleteCopy -> Hidden -> Restoring -> Hidden -> Demoted -> CompleteCopy
type Phase int

const (
	// Absent means that the pool has no image with this name.
	Absent Phase = iota
	// Unmirrored is an ordinary, writable image.
	Unmirrored
	// Unlinked is a read-only copy that isn't linked to a primary image. Either rbd-mirror has only just created it, or
	// somebody has restored it from the trash.
	Unlinked
	// Journaled is an image that is mirrored with a journal instead of snapshots.
	Journaled
	// FirstCopy is a copy that hasn't received any snapshot in full yet, so it has no data to promote.
	FirstCopy
	// CompleteCopy is a copy that has exactly the data of one snapshot of the primary image.
	CompleteCopy
	// HalfCopied is a copy that is receiving a snapshot, or whose transfer was interrupted. Its data is a mix of two
	// snapshots.
	HalfCopied
	// Demoted is a former primary image that hasn't received anything since its demotion.
	Demoted
	// Orphaned is a copy for which Ceph has begun a forced promotion. That promotion is either still waiting for
	// rbd-mirror, or was killed. The image may also be half-copied, or have no complete data at all.
	Orphaned
	// Hidden is an image that isn't primary, and that a forced failover or a restore has hidden from clients.
	Hidden
	// Restoring is a primary image that is still hidden, because the right data may not have been written to it yet.
	Restoring
	// Promoting is a primary image that clients can't write to, because the last step of its promotion is missing.
	Promoting
	// Primary is a mirrored image that clients can write to.
	Primary
)

// Phase returns the state of the image. The first case that applies decides.
func (i Image) Phase() Phase {
	_, hasCompleteData := i.NewestComplete()
	switch {
	case !i.Exists():
		return Absent
	case !i.IsMirrored() && i.HasReadOnlyFlag():
		return Unlinked
	case !i.IsMirrored():
		return Unmirrored
	case i.Mirroring.Mode != "snapshot":
		return Journaled
	case i.IsPrimary() && i.IsHidden:
		return Restoring
	case i.IsPrimary() && i.HasReadOnlyFlag():
		return Promoting
	case i.IsPrimary():
		return Primary
	case i.IsHidden:
		return Hidden
	case i.Newest().IsOrphan():
		return Orphaned
	case !hasCompleteData:
		return FirstCopy
	case i.IsHalfCopied():
		return HalfCopied
	case i.Newest().IsOwnDemotion():
		return Demoted
	default:
		return CompleteCopy
	}
}

// MirrorPhase is like Phase, but ignores that the image is hidden, as Ceph's mirroring does.
func (i Image) MirrorPhase() Phase {
	i.IsHidden = false
	return i.Phase()
}
