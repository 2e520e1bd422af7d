package volume

import "github.com/rook-clusterset/rook-clusterset/api/advice"

// DoubtKind names a reason to think that a command would lose data, hand out the wrong data, or let a rehearsal act on
// the real world. The user accepts doubts by their kind.
type DoubtKind string

// The values of DoubtKind.
const (
	// OutdatedDoubt means that the other cluster has had newer data than a forced failover would hand out, apart from
	// the writes since the last snapshot.
	OutdatedDoubt DoubtKind = "outdated"
	// InUseDoubt means that the application still runs in the cluster that a forced failover takes the volume from.
	InUseDoubt DoubtKind = "in-use"
	// DamagedDoubt means that a verification has found damage which the data can have.
	DamagedDoubt DoubtKind = "damaged"
	// UnverifiedDoubt means that rbd-mirror may have resumed a transfer of the data, which hasn't been compared since.
	UnverifiedDoubt DoubtKind = "unverified"
	// NoSetDoubt means that the volumes of a consistency group wouldn't get data from one instant.
	NoSetDoubt DoubtKind = "no-set"
	// InterruptedDoubt means that a command with --as-of hasn't finished, so that the newest copy can have the data
	// that the user wanted to discard.
	InterruptedDoubt DoubtKind = "interrupted"
	// RepeatedDoubt means that the same --as-of has already taken a volume back, so that the command may be a retry
	// which would discard good writes.
	RepeatedDoubt DoubtKind = "repeated"
	// NewerDataDoubt means that a resync would discard the version that may be the newer one.
	NewerDataDoubt DoubtKind = "newer-data"
	// DeletedByMistakeDoubt means that the application may still need a volume whose PVC is gone.
	DeletedByMistakeDoubt DoubtKind = "deleted-by-mistake"
	// NameTakenDoubt means that a failback would take the name of a PVC from another volume, which can hold the only
	// real data.
	NameTakenDoubt DoubtKind = "name-taken"
	// SharedDoubt means that several nodes write to a volume, and that the lock which mirroring needs slows them down.
	SharedDoubt DoubtKind = "shared"
	// NotIsolatedDoubt means that the application of a rehearsal could connect to the outside from its namespace.
	NotIsolatedDoubt DoubtKind = "not-isolated"
)

// Doubt is a reason to leave a volume alone, unless the user accepts it. --force and --yes don't.
type Doubt struct {
	Kind DoubtKind
	// Text says what is wrong, and Remedy what the user can do instead of accepting it. Neither names the volume or
	// ends with a period. Remedy can be empty.
	Text, Remedy string
	// Command ends the Remedy, unless it is the zero value.
	Command advice.Command
}
