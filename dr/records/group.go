package records

import (
	"cmp"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// LastSet is the last set that a primary image has been a part of, and what else the volume agent has to remember about
// its snapshots.
type LastSet struct {
	// Set is the time of the set, and Snapshot is the ID of the image's mirror snapshot in it.
	Set      time.Time `json:"set"`
	Snapshot uint64    `json:"snapshot"`
	// ID is zero in format 3. Use SetID.
	ID time.Time `json:"id,omitzero"`
	// IsMember is false while the image is joining the group.
	IsMember bool `json:"member,omitempty"`
	// Interval is the time between the volume agent's snapshots. It is written before the agent replaces the
	// image's schedule with a fallback, and is zero if only a command has taken sets.
	Interval rbd.Interval `json:"minutes,omitempty"`
	// Size is the number of images that have taken part.
	Size int `json:"size,omitempty"`

	// Single is when the agent last took a snapshot of the image by itself, or zero if a set has followed.
	Single time.Time `json:"single,omitzero"`
	// AwaySince is when the owner of a lock was first found silent, or zero if the agent has taken a snapshot since.
	AwaySince time.Time `json:"awaySince,omitzero"`
	// Mapping is the address of the last client that was seen to have mapped the image. IsBlocklisted outlasts that
	// client's entry in the blocklist, because the mapping stays broken.
	Mapping       string `json:"mapping,omitempty"`
	IsBlocklisted bool   `json:"blocklisted,omitempty"`
}

// WithMapping returns the record after a snapshot that has found a mapping at this address, which can be empty.
func (l LastSet) WithMapping(address string) LastSet {
	if address != "" {
		l.Mapping, l.IsBlocklisted = address, false
	}
	return l
}

// SetID returns the ID of the set.
func (l LastSet) SetID() time.Time { return cmp.Or(l.ID, l.Set) }

// SeenSets are the sets that the volume agent has found in a copy.
type SeenSets struct {
	// ImageID, Snapshot and IsComplete describe the copy and its newest snapshot at that time.
	ImageID    string `json:"imageID"`
	Snapshot   uint64 `json:"snapshot"`
	IsComplete bool   `json:"complete,omitempty"`
	// Sets has their IDs.
	Sets []time.Time `json:"sets"`
}

// Describes returns whether no transfer has begun or ended in the copy since the sets were seen.
func (s SeenSets) Describes(i rbd.Image) bool {
	last := i.NewestNonOrphan()
	return s.ImageID == i.ID && s.Snapshot == last.ID && s.IsComplete == last.Namespace.Complete
}

// Group is what the volume agent of a cluster knows about the consistency group of a volume.
type Group struct {
	// Annotation is the value of ConsistencyGroupAnnotation in that cluster. Except for Seen, the other fields
	// are only set for a volume that is in a group.
	Annotation string `json:"annotation,omitempty"`

	// Where the volume is primary, Refusal says why it can't be in a set until somebody acts. Skipped says why the last
	// one wasn't taken there, or can't be recognized in the standby cluster.
	Refusal string `json:"refusal,omitempty"`
	Skipped string `json:"skipped,omitempty"`

	// Where the volume is a copy, NewestSet is the time of the group's newest whole set, or zero if the volume has no
	// part of that. Since is when the volume began to wait for sets, or last lost its newest one.
	NewestSet time.Time `json:"newestSet,omitzero"`
	Since     time.Time `json:"since,omitzero"`
	// Failed is only written in format 3, where it stands for Replay.Failed.
	Failed time.Time `json:"failed,omitzero"`
	Seen   SeenSets  `json:"seen,omitzero"`
}

// MirrorRun is the time for which one rbd-mirror daemon has been running.
type MirrorRun struct {
	Started time.Time `json:"started,omitzero"`
	Ended   time.Time `json:"ended,omitzero"`
}
