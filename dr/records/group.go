package records

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// Set describes the mirror snapshots that the volumes of a consistency group have got at one instant.
type Set struct {
	// Time is that instant by the clock of the primary cluster, and also identifies the set within its namespace.
	Time time.Time `json:"time"`
	// Snapshots has the volumes in the record's own pool, by the names of their images.
	Snapshots map[string]rbd.SetSnapshot `json:"snapshots"`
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
	// Since is when the cluster began to wait for sets, or last found that it no longer had a complete one.
	NewestSet time.Time `json:"newestSet,omitzero"`
	Since     time.Time `json:"since,omitzero"`
}

// MirrorRun is the time for which one rbd-mirror daemon has been running.
type MirrorRun struct {
	Started time.Time `json:"started,omitzero"`
	Ended   time.Time `json:"ended,omitzero"`
}
