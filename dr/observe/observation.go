package observe

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/rbdmirror"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Observation is all that is known about a volume at one time, as plain values. Package status judges it. For a volume
// that isn't protected, only the embedded Volume and AgentRefusal are set.
type Observation struct {
	*volume.Volume
	// AgentRefusal is why the volume agent doesn't protect a PVC, as that agent has published it.
	AgentRefusal string
	// Sites has an entry for From and one for To, in that order.
	Sites [2]Site
	// Trash is only read if neither cluster has an image.
	Trash volume.Trash
	// IsSuperseded is true for a released volume that has lost its name to a volume that is in use.
	IsSuperseded bool
	// LastVerification is the last comparison of the copy with its original, and Checkpoint is an unfinished one. Both
	// can be nil.
	LastVerification *records.Verification
	Checkpoint       *records.Checkpoint
	// Members is the number of protected volumes in its namespace.
	Members int
	// Errors are from the requests that concern neither cluster in particular. Entries can be nil.
	Errors []error
}

// Site is what one cluster has for a volume, apart from the objects and the image in its Side.
type Site struct {
	*volume.Side
	// IsRead is true if the image has just been read. Otherwise, ReadErr can say why not, and the image is either zero
	// or as the volume agent has last seen it.
	IsRead  bool
	ReadErr error
	Agent   Agent
	// IsDisconnected is true if the original's cluster no longer hears from the rbd-mirror of this one. That daemon
	// keeps reporting up+replaying in its own cluster, but its report in the other one goes down within a minute.
	IsDisconnected bool
	// WayErr refuses a primary image that can't be mirrored to the other cluster, because the way back is closed.
	WayErr error
	// MirrorState is what the pods of this cluster's rbd-mirror show. Like the guard, it is only read where the image
	// isn't primary.
	MirrorState rbdmirror.State
	// Replay says whether a resumed transfer can have damaged the image.
	Replay     records.Replay
	NotChecked []volume.Subject
	// Remap is nil unless the image is primary, and has had a mapping without the settings that mirroring needs.
	Remap *records.Remap

	// The remaining fields are only set if HasAPI is true, and only where they matter.

	// Namespace is that of the PVC. It is empty if it doesn't exist or can't be read.
	Namespace *corev1.Namespace
	// ManagedErr refuses a volume that another tool promotes and demotes.
	ManagedErr error
	// RemapErr is the result of CheckRemapped.
	RemapErr error
	// HiddenMode is the result of the function of that name, for a primary image.
	HiddenMode string
	// ToolboxFault is the result of rbd.Preflight.ImageFault for the toolbox, which the volume agent doesn't use.
	ToolboxFault string
	// OutdatedPod is the name of a pod that uses the image, although the other cluster has taken it over by force.
	OutdatedPod string
	// BlocklistedPods are the names of the pods whose mapping of a primary image Ceph has blocklisted.
	BlocklistedPods []string
	// Caution precedes the advice to stop one of those pods, or OutdatedPod.
	Caution pvc.Caution
	// Schedule is that of a primary image.
	Schedule *rbd.Schedule
	// The next four fields are about a copy. DataPool is the result of rbd.Pool.DataPoolFor.
	Surroundings *volume.Surroundings
	DataPool     *string
	DeleteDelay  *rbd.DeleteDelay
	// EncryptionErr refuses a copy whose data arrives in clear text, or says why that is unknown.
	EncryptionErr error
	// IsPoolFull is true if the pool of the copy is known to have no free space.
	IsPoolFull bool
	Guard      *Guard
	// Differences say how the standby objects differ from those that would be created today.
	Differences []pvc.Difference
	// DeploymentWarnings say why the application's manifests might not work in this cluster.
	DeploymentWarnings []string
	// Errors say why some of these fields are missing. Entries can be nil.
	Errors []error
}

// Agent is what the volume agent of a cluster has published.
type Agent struct {
	records.Heartbeat
	// Record is the zero value unless it is about the image in its present role.
	Record records.Image
	// IsSilent is true if no agent runs, or if it has stopped.
	IsSilent bool
	// Err says why the records couldn't be read.
	Err error
}

// HasAPI returns whether the objects of the side come from its API server. The volume agent only knows its peer from
// the records of the other agent.
func (s *Site) HasAPI() bool { return !s.Cluster.IsReadOnly && s.Cluster.Err == nil }

// HasCopy returns whether the image is mirrored, but isn't primary.
func (s *Site) HasCopy() bool { return s.Image.IsMirrored() && !s.Image.IsPrimary() }

// Direction is the two sites of a volume, from the point of view of one of them.
type Direction struct{ Here, There *Site }

// Directions returns the volume as each of its sites sees it.
func (o *Observation) Directions() [2]Direction {
	return [2]Direction{{&o.Sites[0], &o.Sites[1]}, {&o.Sites[1], &o.Sites[0]}}
}

// Incoming returns the pair in which this site receives the data.
func (d Direction) Incoming() volume.Pair { return volume.Pair{From: d.There.Side, To: d.Here.Side} }

// AwaitsCopy returns whether rbd-mirror has yet to create the copy of a primary image in this site.
func (d Direction) AwaitsCopy() bool {
	return d.There.Image.IsPrimary() && d.Here.ImageName != "" && !d.Here.Image.IsMirrored() &&
		!d.Here.Image.IsWritable()
}

// ReadSides returns the sides whose images have just been read.
func (o *Observation) ReadSides() []*volume.Side {
	var sides []*volume.Side
	for i := range o.Sites {
		if o.Sites[i].IsRead {
			sides = append(sides, o.Sites[i].Side)
		}
	}
	return sides
}

func newObservation(v *volume.Volume) *Observation {
	return &Observation{Volume: v, Sites: [2]Site{{Side: v.From}, {Side: v.To}}}
}
