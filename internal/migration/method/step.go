package method

import (
	"net/netip"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Action is the action of a step.
type Action string

// The actions that Writer and the loop do. A method can have more.
const (
	// Wait changes nothing.
	Wait Action = ""
	// StopMon stores the start of the replacement, and stops the mon.
	StopMon Action = "stop mon"
	// StartMon stores that the replacement failed, and starts the mon again.
	StartMon Action = "start mon"
	// StoreProgress stores the result of the replacement of a mon.
	StoreProgress Action = "store progress"
	// WriteDaemon annotates a daemon, so that admission gives it the address Step.For.
	AnnotateDaemon Action = "write daemon"
	// NoteMonHost stores the v1alpha1.MonHost in Step.Data.
	StoreMonHost Action = "store the progress of the mgrs in"
	// MarkOSDs lets Rook restart Step.Daemons.
	MarkOSDs Action = "mark the OSDs in"
	// Evict evicts Step.Pod.
	Evict Action = "evict"
)

// Step is the next step of a migration.
type Step struct {
	Action Action
	// Method is the one that does the step. It is nil for a step of the migration as a whole.
	Method Interface
	// NeedsPause is true if Rook has to be paused before the step.
	NeedsPause bool
	// Exception lets a restart pass the Gate of a cluster that is not healthy.
	Exception Exception
	// Daemon is the daemon to change or to wait for. It has no ID if the step is about the whole cluster.
	Daemon rook.Daemon
	// Daemons are those of a step that changes several.
	Daemons []inventory.Daemon
	// Migration is the new progress of the daemon.
	Migration inventory.Migration
	// For is the address that WriteDaemon gives, or none for the pod IP.
	Address netip.Addr
	// Pod is the pod that Evict evicts.
	Pod inventory.Pod
	// Data is whatever else the author of the step needs to execute it. No other code reads it.
	Data any
}

// Restarts returns whether the step stops or restarts a daemon, or begins to.
func (s Step) Restarts() bool {
	return s.NeedsPause || slices.Contains([]Action{StopMon, AnnotateDaemon, Evict, MarkOSDs}, s.Action)
}

// Sentence describes what a step does or waits for.
func (in Input) Describe(step Step, why reason.Reason) string {
	if step.Daemon.ID == "" {
		if in.Cluster == nil {
			return "namespace " + in.Namespace + " " + why.String()
		}
		return "CephCluster " + in.Cluster.Name + " " + why.String()
	}
	return step.Daemon.String() + " " + why.String()
}
