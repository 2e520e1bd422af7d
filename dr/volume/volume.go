// Package volume has the volume commands of the plugin, which protect the RBD volumes of PVCs by mirroring and fail
// them over. They run with the user's own permissions.
//
// Each command has a file that begins with its list of steps: protect.go, verify.go, failover.go, force.go,
// rebind.go, resync.go, unprotect.go, prune.go, rehearse.go, rehearsal_end.go and status.go. The steps get everything
// about images from package rbd, and everything about PersistentVolumes and PVCs from package pvc. They work out what
// remains to do from the state of the clusters, so an interrupted command can simply be run again. steps.go runs the
// steps, and result.go turns their outcome into a Report.
//
// The volume agent runs some of the same steps unattended, in one cluster. agent.go explains how.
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

// Protection says whether the commands are responsible for a volume.
type Protection int

const (
	// Undecided means that Ceph hasn't been asked about the volume yet, or hasn't answered.
	Undecided Protection = iota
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

	// Key is the namespace and name of the PVC, and label is the volume's name in messages.
	Key   types.NamespacedName
	Label string

	Protection Protection
	// Reason says why the volume isn't protected, or why that is undecided.
	Reason error
	// LacksCopy is true for a PVC that an application would miss after a failover. That is one that could be protected,
	// or one of other storage in a namespace that has protected PVCs.
	LacksCopy bool
	// Release is nil unless the command has found that the volume is released.
	Release *pvc.Release
}

// Identify names the volume, and links both sides to it.
func (v *Volume) Identify(key types.NamespacedName, label string) {
	v.Key, v.Label = key, label
	v.From.Owner, v.To.Owner = v, v
}

// Item is a volume, one of its sides, or a command's own data about either.
type Item interface {
	// GetVolume returns the volume that the member belongs to.
	GetVolume() *Volume
}

func IsProtected(v *Volume) bool { return v.Protection == Protected }
