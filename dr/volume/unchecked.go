package volume

import "fmt"

// Subject is something that a volume's protection depends on, but that not every reader is able to check.
type Subject string

// The values of Subject.
const (
	// Secrets are those that the CSI driver needs to mount the copy. The volume agent may not read any Secret.
	Secrets Subject = "secrets"
	// Nodes only matter for a PersistentVolume with a node affinity. The volume agent may not list them.
	Nodes Subject = "nodes"
	// Guard is the admission policy that keeps a new PVC from shadowing a copy.
	Guard Subject = "guard"
	// Replications are the VolumeReplications of csi-addons, which would undo a failover.
	Replications Subject = "replications"
	// Restarts are those of rbd-mirror, which can damage a copy that is in transfer.
	Restarts Subject = "restarts"
	// Objects are all that a volume agent only learns from the agent in the other cluster, such as the PVC there.
	Objects Subject = "objects"
)

var subjectNames = map[Subject]string{
	Secrets:      "the Secrets that a pod needs to mount the copy",
	Nodes:        "the nodes on which a pod could mount the copy",
	Guard:        "the guard of the standby PVC",
	Replications: "the VolumeReplications that could manage the PVC",
	Restarts:     "the restarts of rbd-mirror",
	Objects:      "the PVC, the PersistentVolume and the settings of Ceph",
}

// IsKnown returns false for a subject that this release doesn't have. The other cluster can name any.
func (s Subject) IsKnown() bool { return subjectNames[s] != "" }

// Unchecked is a subject that a reader had no permission or no means to check in the named cluster. Unlike a request
// that fails, it doesn't change the state of the volume.
type Unchecked struct {
	Subject Subject `json:"subject"`
	Cluster string  `json:"cluster"`
}

// String returns a sentence without a period.
func (u Unchecked) String() string {
	return fmt.Sprintf("%s couldn't be checked in %s", subjectNames[u.Subject], u.Cluster)
}
