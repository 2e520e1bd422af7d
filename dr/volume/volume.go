// Package volume describes a mirrored RBD volume in both of its clusters, and has the rules that follow from that
// description. Nothing in it sends a request: package observe fills in the values, and package change writes.
//
// An Inventory has the objects of one cluster. A Side is a volume in one cluster, with its PersistentVolume, its PVC
// and its image as they were last read. A Pair has both sides, and a Volume is a pair that the user has selected.
package volume

import (
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
)

// Cluster is one of the two Kubernetes clusters.
type Cluster struct {
	// Name is the name of the kubeconfig context.
	Name   string
	Client client.Client
	// RBD returns the connection to the Ceph cluster in one of Rook's namespaces. It is called for each request.
	RBD func(namespace string) rbd.Caller
	// Exec runs a command in a toolbox. The volume agent doesn't have it.
	Exec toolbox.Exec
	// Err says why there is no client, for example because the kubeconfig lacks the context. Such a cluster counts as
	// down.
	Err error
}

// Protection says whether a volume is mirrored and, if it isn't, whether it should be.
type Protection int

// The values of Protection.
const (
	// Undecided means that Ceph hasn't been asked about the volume yet, or hasn't answered.
	Undecided Protection = iota
	// Protected means that the volume is mirrored, whether volume protect or an admin has set that up.
	Protected
	// Unprotected means that the pool is mirrored, but the volume's image isn't.
	Unprotected
	// OtherStorage means that these commands can't protect the PVC.
	OtherStorage
	// Exempt means that the PVC doesn't need a copy from these commands, for example because it has opted out.
	Exempt
)

// Volume is a volume that the user has selected, with its side in each cluster and what the command has done to it.
type Volume struct {
	Pair
	History

	// Key is the namespace and name of the PVC, and Label is the volume's name in messages.
	Key   types.NamespacedName
	Label string

	Protection Protection
	// Reason says why the volume isn't protected, or why that is undecided.
	Reason error
	// Need is zero if neither cluster has a PVC for the volume.
	Need Need
	// Release is nil unless the command has found that the volume is released.
	Release *pvc.Release
}

// Identify names the volume, and links both sides to it.
func (v *Volume) Identify(key types.NamespacedName, label string) {
	v.Key, v.Label = key, label
	v.From.Owner, v.To.Owner = v, v
}

// Item is anything that steps can work on: a volume, one of its sides, or an operation's own data about either.
type Item interface {
	// GetVolume returns the volume that the item belongs to.
	GetVolume() *Volume
}

// IsProtected returns whether a volume is mirrored. Most commands pass it to FindPairs to choose their volumes.
func IsProtected(v *Volume) bool { return v.Protection == Protected }
