// Package volume has what all operations on mirrored RBD volumes share: it finds a volume in both clusters, locks it,
// runs the steps of a command and reports the results. The steps of one operation belong in that operation's package,
// such as protect or failover, requests to Ceph in package rbd, and the rules for PersistentVolumes and PVCs in package
// pvc.
//
// Steps work out what remains to be done from the state of the clusters, so an interrupted command can simply be run
// again. These are the files by subject:
//
//	Types                 volume.go, pair.go (both clusters), side.go (one cluster)
//	Finding volumes       find.go, inventory.go, match.go, names.go
//	Running a command     runner.go, steps.go, await.go
//	Locking               lock.go, brief_lock.go
//	Output and results    progress.go, summary.go, result.go
//	Images and pools      image.go, pool.go, schedule.go, transfer.go, receiver.go, space.go
//	PVs and PVCs          objects.go, cephcsi.go
//	Checks                usable.go, users.go, deletion.go, hidden.go, outdated.go
//	Deleted or uncopied   released.go, missing.go, deleted_image.go
//	Stored records        records.go, peer_records.go, verification.go
package volume

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// Cluster is one of the two Kubernetes clusters.
type Cluster struct {
	// Name is the name of the kubeconfig context.
	Name   string
	Client client.Client
	// RBD returns the connection to the Ceph cluster in one of Rook's namespaces. It is called for each request.
	RBD func(namespace string) rbd.Caller
	// Err says why there is no client, for example because the kubeconfig lacks the context. Such a cluster counts as
	// down.
	Err error
}

// Options are the settings that all commands share.
type Options struct {
	pvc.Selection

	// DryRun runs the checks and prints the writes without making them.
	DryRun bool
	// Verbose shows the progress of each volume, even if there are many.
	Verbose bool
	// Timeout limits each wait, and Interval is the time between two checks during a wait.
	Timeout, Interval time.Duration
	// Print shows a line of progress. It has to be safe for concurrent use.
	Print func(line string)
	// PrintWarning shows a warning. It has to be safe for concurrent use. If it is nil, Print shows the warnings too.
	PrintWarning func(advice.Warning)
	// Confirm asks the user a question, and returns an error unless the answer is yes.
	Confirm func(question string) error
	// Ask asks the user a question that --yes doesn't answer. It returns an error if nobody can be asked.
	Ask func(question string) (isYes bool, err error)
	// Holder describes this command to other people who run into its lock.
	Holder string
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
	history

	// Key is the namespace and name of the PVC, and Label is the volume's name in messages.
	Key   types.NamespacedName
	Label string

	Protection Protection
	// Reason says why the volume isn't protected, or why that is undecided.
	Reason error
	// LacksCopy is true for a PVC that an application would miss after a failover: either it could be protected but
	// isn't, or it uses other storage in a namespace that has protected PVCs.
	LacksCopy bool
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
