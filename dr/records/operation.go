package records

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// OperationKind says which command an Operation describes.
type OperationKind string

// The values of OperationKind.
const (
	RehearsalKind       OperationKind = "rehearsal"
	PlannedFailoverKind OperationKind = "planned-failover"
	ForcedFailoverKind  OperationKind = "forced-failover"
	RestoreKind         OperationKind = "restore"
	FailbackKind        OperationKind = "failback"
)

// Operation is what one run of a command has done to the volumes of one namespace.
type Operation struct {
	Kind      OperationKind `json:"kind"`
	Namespace string        `json:"namespace"`
	// From and To are the clusters that the data came from and went to, as the user's kubeconfig calls them.
	From string `json:"from"`
	To   string `json:"to"`
	// Began and Ended are those of the whole command, by the clock of the machine that has run it.
	Began time.Time `json:"began"`
	Ended time.Time `json:"ended"`
	// Outcome is succeeded if that is true for all volumes. Otherwise, it is failed, refused or stopped, and Message
	// has the first reason.
	Outcome string `json:"outcome"`
	Message string `json:"message,omitempty"`
	// OldestData is the oldest Data of any volume.
	OldestData *rbd.DataTime `json:"oldestData,omitempty"`
	// Volumes only has the first few of VolumeCount volumes, beginning with those that haven't succeeded.
	Volumes     []OperationVolume `json:"volumes"`
	VolumeCount int               `json:"volumeCount"`
}

// OperationVolume is one volume of an Operation.
type OperationVolume struct {
	Claim   string `json:"claim"`
	Outcome string `json:"outcome"`
	// Data is the time of the data that was chosen for the volume. It is nil if the command has ended before that, and
	// for a planned failover or a failback, which move all writes.
	Data *rbd.DataTime `json:"data,omitempty"`
}
