package records

import (
	"fmt"
	"strings"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// PointSummary is what a user needs to know about a recovery point.
type PointSummary struct {
	// Image is the name of the image that holds the point. It is in the same pool as the volume.
	Image string `json:"image"`
	// DataTime is when the volume had the point's data. It is only an upper bound for a discarded state.
	rbd.DataTime
	// IsUnverified is true if the copy may have been damaged when it had this data, because a resumed transfer hadn't
	// been compared yet, or the last verification had found damage.
	IsUnverified bool `json:"unverified,omitempty"`
	// IsDamaged is true if the point is unverified because a verification has found damage that it can have.
	IsDamaged bool `json:"damaged,omitempty"`
	// UncheckedRelease is the major release of Ceph under which the point was taken, if we haven't checked which data
	// the snapshots of that release hold. It is zero otherwise.
	UncheckedRelease int `json:"uncheckedRelease,omitempty"`
	// DiscardedFor is only set for the state that a failover has discarded. It is the value of that command's --as-of.
	DiscardedFor time.Time `json:"discardedFor,omitzero"`
	// Set is the ID of the set that the point is a part of, or zero. IsWithoutSet is true if the volume was in a
	// consistency group, but got an ordinary point because no set had arrived.
	Set          time.Time `json:"set,omitzero"`
	IsWithoutSet bool      `json:"withoutSet,omitempty"`
	// IsExpendable is true if the pool had no room for a complete overwrite when the point was taken. The agent may
	// delete all such points to keep the mirror going.
	IsExpendable bool `json:"expendable,omitempty"`
	// LacksRoom is true if a pool may lack the room to go back to the point now. Only volume status sets it, so it is
	// never stored.
	LacksRoom bool `json:"lacksRoom,omitempty"`
}

// Marks returns what sets the point apart from an ordinary one, in a few words each.
func (s PointSummary) Marks() []string {
	var marks []string
	if !s.DiscardedFor.IsZero() {
		marks = append(marks, "discarded by --as-of")
	}
	if s.IsWithoutSet {
		marks = append(marks, "not from a set")
	}
	if s.IsUnverified {
		marks = append(marks, "unverified")
	}
	if s.UncheckedRelease != 0 {
		marks = append(marks, fmt.Sprintf("Ceph %d not checked", s.UncheckedRelease))
	}
	if s.LacksRoom {
		marks = append(marks, "no room to restore")
	}
	return marks
}

// String returns the time of the point for a message, with its marks.
func (s PointSummary) String() string {
	marks := s.Marks()
	if len(marks) == 0 {
		return s.DataTime.String()
	}
	return fmt.Sprintf("%s (%s)", s.DataTime, strings.Join(marks, ", "))
}

// Doubt returns sentences, without the last period, that say why the user should check the point's data, or "".
func (s PointSummary) Doubt() string {
	switch {
	case s.IsUnverified:
		return fmt.Sprintf("the copy may have been damaged when it had the data of %s. Check the data before you "+
			"rely on it", s.DataTime)
	case s.UncheckedRelease != 0:
		return fmt.Sprintf("we haven't checked which data the snapshots of Ceph %d hold, so this data may be one "+
			"interval newer than %s. Check the data before you rely on it", s.UncheckedRelease, s.DataTime)
	}
	return ""
}

// Requester says what has asked for a point.
type Requester string

// The values of Requester.
const (
	// ByDefault means that the Namespace had no annotation, and ByAnnotation that it had one.
	ByDefault    Requester = "default"
	ByAnnotation Requester = "annotation"
	// ByCommand is for a state that a command has discarded.
	ByCommand Requester = "command"
)

// Point is the record of a recovery point.
type Point struct {
	PointSummary

	// Volume is the name of the volume's image, and Namespace is that of its PVC when the point was taken.
	Volume    string `json:"volume"`
	Namespace string `json:"namespace"`
	// DataPool is as in rbd.Image.
	DataPool string `json:"dataPool,omitempty"`
	// Used is the allocated size of the volume in bytes when the agent took the point, and zero for other points.
	Used int64 `json:"used,omitempty"`
	// RequestedBy is empty in format 2, in which removing the annotation was the way to keep points from expiring.
	RequestedBy Requester `json:"requestedBy,omitempty"`
	// SetSize is the number of points that its set was kept with. It is zero in formats 2 and 3.
	SetSize int `json:"setSize,omitempty"`
	// IsTemporary is true for a part of a set until all members have theirs. In format 2, it is also true for the
	// newest set of a group, which only stays until the next one has arrived.
	IsTemporary bool `json:"temporary,omitempty"`
	// IsSuperseded is true for a part of a set if the volume has been promoted in this cluster since. The set then
	// lacks writes that a failover has already carried over, so only --as-of chooses it.
	IsSuperseded bool `json:"superseded,omitempty"`
	// Kept is zero while the image is being created or deleted. Such a point is unfinished, and has no usable data.
	Kept rbd.Kept `json:"kept,omitzero"`
}

// IsFinished returns whether the point's data can be used.
func (p Point) IsFinished() bool { return p.Kept.ID != "" }
