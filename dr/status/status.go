// Package status decides whether a volume is protected. Decide applies one list of pure checks to what package observe
// has read, for volume status and for the volume agent. Read puts the report of the command together, Summarize chooses
// what people see of it, and the plugin prints that. Nothing in this package changes anything.
package status

import (
	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/progress"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// State sums up a Status.
type State string

// The values of State.
const (
	// Protected means that data arrives as promised.
	Protected State = "protected"
	// Unprotected means that nobody mirrors the image of the PVC.
	Unprotected State = "unprotected"
	// NewClone is the state of an unprotected clone until its PVC has reached the age of volume.CloneGracePeriod. It
	// doesn't count as a problem, so Status.Warnings says why there is no copy.
	NewClone State = "new-clone"
	// Released means that the PVC is gone in the cluster where the volume is primary. Both images still exist.
	Released State = "released"
	// Pending means that the volume waits for its first copy or its standby objects, for rbd-mirror to begin
	// replaying it, or for the end of a restore. Only the volume agent reports this state.
	Pending State = "pending"
	// Problem means that Status.Problems isn't empty.
	Problem State = "problem"
	// Unknown means that no problem was found, but Status.Unknown isn't empty.
	Unknown State = "unknown"
)

// Status is the state of one volume.
type Status struct {
	Namespace string `json:"namespace"`
	Claim     string `json:"claim"`
	State     State  `json:"state"`
	// PersistentVolume tells apart volumes whose PVCs have the same name.
	PersistentVolume string `json:"persistentVolume,omitempty"`
	// Image is POOL/NAME.
	Image string `json:"image,omitempty"`
	// Primary lists the clusters that answer and have a primary image.
	Primary []string `json:"primary"`
	// Interval is the time between two snapshots that Ceph applies to the primary image. It is empty if it is unknown.
	Interval string `json:"interval,omitempty"`
	// PromisedInterval is the one that the volume was protected with, or empty.
	PromisedInterval string `json:"-"`
	// CopyIn is the cluster with the newest complete copy, Copy is the time of its data, and AgeSeconds is the age of
	// that data when it was read. All three are empty if there is no such copy.
	CopyIn     string        `json:"copyIn,omitempty"`
	Copy       *rbd.DataTime `json:"copy,omitempty"`
	AgeSeconds *int64        `json:"ageSeconds,omitempty"`
	// Verification is the result of the last comparison of the copy with its original. It is nil if there was none.
	Verification *volume.Verification `json:"verification,omitempty"`
	// Verifying says how far the volume agent is with the next comparison. It is nil unless one is unfinished.
	Verifying *volume.VerificationProgress `json:"verifying,omitempty"`
	// FirstCopy says how far the first copy had come in the last round of the volume agent. It is nil unless one is
	// under way, and only volume status sets it.
	FirstCopy *progress.Estimate `json:"firstCopy,omitempty"`
	// RecoveryPoints has an entry for each cluster that answers and has points of the volume. Only volume status sets
	// it.
	RecoveryPoints []Points `json:"recoveryPoints,omitempty"`
	// Disaster is what a forced failover to the standby cluster would give the volume now. It is nil if there is no
	// standby that answers. Only volume status sets it.
	Disaster *Disaster `json:"forcedFailover,omitempty"`
	// Group is only set for a volume in a consistency group.
	Group *Group `json:"consistencyGroup,omitempty"`
	// Differences are those of the Warnings that say how the standby differs from one that would be created today, and
	// that nothing is going to correct.
	Differences []string `json:"-"`
	// ClaimIn is the cluster that has the PVC of a volume without a copy. IsOnlyCounted is true if that PVC is on other
	// storage and nobody has asked for a copy, so that people only need the sum for its namespace.
	ClaimIn       string `json:"claimIn,omitempty"`
	IsOnlyCounted bool   `json:"-"`
	// Released is only set for a released volume.
	Released *pvc.Release `json:"released,omitempty"`
	// Problems says why the volume isn't protected, and Unknown says what couldn't be read. Warnings don't change the
	// state.
	Problems []string `json:"problems"`
	Unknown  []string `json:"unknown,omitempty"`
	Warnings []string `json:"warnings,omitempty"`
	// Commands are those that the Problems recommend.
	Commands []advice.Command `json:"-"`
	// NotChecked lists what the reader had no permission or no means to check. That doesn't change the state either.
	NotChecked []volume.Unchecked `json:"notChecked,omitempty"`
	// Own is only set for the volume agent.
	Own OwnCluster `json:"-"`

	// traits are those of the messages, by their words.
	traits   map[string]traits
	takeover *takeover
	leftover leftover
	protect  protectRefusal
}

// OwnCluster is the part of a Status that only the agent of one cluster can find out, and tells the other agent.
type OwnCluster struct {
	// Findings are the problems and the failed requests that concern this cluster alone.
	Findings []string
	// IsUnknown is true if all Findings are failed requests.
	IsUnknown bool
	// HasStandby is true if the cluster has the objects with which a pod could use a copy.
	HasStandby bool
}
