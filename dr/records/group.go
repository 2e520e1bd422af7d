package records

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// LastSet is the last set that a primary image has been a part of.
type LastSet struct {
	// Set is the ID of the set, and Snapshot that of the image's mirror snapshot in it.
	Set      time.Time `json:"set"`
	Snapshot uint64    `json:"snapshot"`
	// Interval is the time between the sets that the volume agent takes. It is written before the agent replaces the
	// image's schedule with a fallback, and is zero if only a command has taken sets.
	Interval rbd.Interval `json:"minutes,omitempty"`
}

// Group is what the volume agent of a cluster knows about the consistency group of a volume.
type Group struct {
	// Annotation is the value of ConsistencyGroupAnnotation in that cluster. The other fields are only set for a
	// volume that is in a group.
	Annotation string `json:"annotation,omitempty"`

	// Where the volume is primary, Refusal says why no set can be taken until somebody acts. Skipped says why the last
	// one wasn't taken there, or can't become complete in the standby cluster.
	Refusal string `json:"refusal,omitempty"`
	Skipped string `json:"skipped,omitempty"`

	// Where the volume is a copy, NewestSet is the time of the newest set that has all volumes of the group, or zero.
	// Since is when the cluster began to wait for sets, or last lost its newest one.
	NewestSet time.Time `json:"newestSet,omitzero"`
	Since     time.Time `json:"since,omitzero"`
	// Failed is when rbd-mirror was last seen to report an error for the copy.
	Failed time.Time `json:"failed,omitzero"`
}

// MirrorRun is the time for which one rbd-mirror daemon has been running.
type MirrorRun struct {
	Started time.Time `json:"started,omitzero"`
	Ended   time.Time `json:"ended,omitzero"`
}
