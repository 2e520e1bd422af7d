package records

import "time"

// Rehearsal describes one clone of a rehearsal. It outlives the namespace of the rehearsal.
type Rehearsal struct {
	// Source is the namespace of the protected PVC.
	Source string    `json:"source"`
	Began  time.Time `json:"began"`
	// Data is a time before which the clone has all writes. It is zero until the clone is known to be right.
	Data time.Time `json:"data,omitzero"`
	// Point is the image of the recovery point that was cloned. It is empty for a clone of the copy itself.
	Point string `json:"point,omitempty"`
}
