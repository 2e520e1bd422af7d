package method

import (
	"net/netip"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Action names what a step does. Its value appears in error messages, in front of the daemon's name.
type Action string

// The actions that Writer and the control loop implement, or that Step.Restarts has to know. A method can define more.
const (
	// Wait doesn't change anything.
	Wait Action = ""
	// StopMon stores the progress, and then scales the mon's Deployment to 0.
	StopMon Action = "stop mon"
	// StartMon stores the progress, and then scales the mon's Deployment back to 1.
	StartMon Action = "start mon"
	// StoreProgress only stores Step.Migration, for example when the replacement of a mon has ended.
	StoreProgress Action = "store progress"
	// AnnotateDaemon annotates the daemon's Deployment, so that the webhook changes its address to Step.Address.
	AnnotateDaemon Action = "write daemon"
	// StoreMonHost stores the v1alpha1.MonHost in Step.Data, which tracks the restarts of the mgrs.
	StoreMonHost Action = "store the progress of the mgrs in"
	// MarkOSDs marks Step.Daemons, so that Rook restarts them at their targets.
	MarkOSDs Action = "mark the OSDs in"
	// Evict evicts Step.Pod.
	Evict Action = "evict"
)

// Step is the next thing that a migration does. The zero value waits.
type Step struct {
	Action Action
	// Method is the method that executes the step. It is nil for a step that doesn't belong to any method, such as the
	// restart of a mgr.
	Method Interface
	// NeedsPause is true if Rook's reconciles have to be paused before the step is executed.
	NeedsPause bool
	// Exception selects the preconditions that Gate applies, so that a repair can restart a daemon in an unhealthy
	// cluster.
	Exception Exception
	// Daemon is the daemon that the step changes or waits for. Its ID is empty if the step concerns the whole cluster.
	Daemon rook.Daemon
	// Daemons lists the daemons of a step that changes several at once.
	Daemons []inventory.Daemon
	// Migration is the progress to store in the daemon's record.
	Migration inventory.Migration
	// Address is the address that AnnotateDaemon requests. The zero value requests the pod IP.
	Address netip.Addr
	// Pod is the pod to evict.
	Pod inventory.Pod
	// Data holds anything else that is needed to execute the step. Only the package that created the step interprets
	// it.
	Data any
}

// Restarts reports whether the step stops or restarts a daemon, or begins a change that will.
func (s Step) Restarts() bool {
	return s.NeedsPause || slices.Contains([]Action{StopMon, AnnotateDaemon, Evict, MarkOSDs}, s.Action)
}

// Describe returns a sentence that says what the step does or waits for. Its subject is the step's daemon, or otherwise
// the CephCluster or the namespace.
func (in Input) Describe(step Step, why reason.Reason) string {
	if why.ClusterCause != 0 {
		return in.Cluster.Describe(why)
	}
	if step.Daemon.ID == "" {
		if in.Cluster == nil {
			return "namespace " + in.Namespace + " " + why.String()
		}
		return "CephCluster " + in.Cluster.Name + " " + why.String()
	}
	return step.Daemon.String() + " " + why.String()
}
