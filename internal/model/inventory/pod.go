package inventory

import (
	"net/netip"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/rook/cephflag"
)

// Pod is the pod of one of Rook's daemons, reduced to what our decisions need.
type Pod struct {
	Name string
	UID  types.UID
	// Deployment is the name of the pod's Deployment, App is the value of rook.AppLabel, and ID is the daemon's ID.
	Deployment, App, ID string
	Created             time.Time
	// Started is when the oldest running container started, or Created if none is running. It matters because a
	// container only reads mon_host when it starts.
	Started time.Time
	// Scheduled is when the pod was assigned to a node, or zero.
	Scheduled time.Time
	// ReadySince is when the pod became Ready. It is zero if the pod isn't Ready.
	ReadySince  time.Time
	Terminating bool
	// IsActiveMgr is true for the mgr that Rook has labelled as the active one.
	IsActiveMgr bool
	// IP is the pod IP, and Node is the name of the pod's node.
	IP   netip.Addr
	Node string
	// Address is the value of --public-addr in a mon's pod. It is invalid for other daemons.
	Address netip.Addr
	Mover   Mover
}

// Mover is the state of the init container that changes a mon's address in the monmap during a move.
type Mover struct {
	Exists bool
	// Since is when the container started. It is zero unless the container is running.
	Since time.Time
	// HasEnded is true if the container has exited successfully, which lets the mon start.
	HasEnded bool
	// MovedTo is the mon's new address, as the container read it from the quorum's monmap. It is invalid if the mon
	// hasn't moved.
	MovedTo netip.Addr
}

// movedPrefix starts the init container's termination message after a successful move. The mon's address follows it.
const movedPrefix = "moved "

// ReadPod converts the pod of a daemon. It returns false for a pod that has terminated, for a mon canary, and for a pod
// that doesn't belong to a Deployment of the Rook cluster in its namespace.
func ReadPod(pod *corev1.Pod) (Pod, bool) {
	owner := metav1.GetControllerOfNoCopy(pod)
	hasEnded := pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
	_, isCanary := pod.Labels[rook.CanaryLabel]
	isOfRook := strings.HasPrefix(pod.Name, rook.NamePrefix) && pod.Labels[rook.ClusterLabel] == pod.Namespace
	if owner == nil || owner.Kind != "ReplicaSet" || hasEnded || isCanary || !isOfRook {
		return Pod{}, false
	}
	p := Pod{
		Name: pod.Name, UID: pod.UID, App: pod.Labels[rook.AppLabel], ID: pod.Labels[rook.DaemonIDLabel],
		// A ReplicaSet's name is the name of its Deployment followed by a hash.
		Deployment:  owner.Name[:max(0, strings.LastIndex(owner.Name, "-"))],
		Created:     pod.CreationTimestamp.UTC(),
		Terminating: pod.DeletionTimestamp != nil,
		IsActiveMgr: pod.Labels[rook.MgrRoleLabel] == rook.MgrRoleActive,
		Mover:       readMover(pod),
		IP:          rook.AddressOrNone(pod.Status.PodIP),
		Node:        pod.Spec.NodeName,
	}
	for _, status := range pod.Status.ContainerStatuses {
		running := status.State.Running
		if running == nil {
			continue
		}
		if p.Started.IsZero() || p.Started.After(running.StartedAt.Time) {
			p.Started = running.StartedAt.UTC()
		}
	}
	if p.Started.IsZero() {
		p.Started = p.Created
	}
	p.ReadySince, _ = rook.PodReadySince(pod)
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodScheduled && condition.Status == corev1.ConditionTrue {
			p.Scheduled = condition.LastTransitionTime.UTC()
		}
	}
	for _, container := range pod.Spec.Containers {
		if container.Name == string(rook.Mon) {
			text, _ := cephflag.Value(container.Args, rook.PublicAddrFlag)
			p.Address = rook.AddressOrNone(text)
		}
	}
	return p, true
}

func readMover(pod *corev1.Pod) (m Mover) {
	for _, container := range pod.Spec.InitContainers {
		m.Exists = m.Exists || container.Name == v1alpha1.MoveMonName
	}
	for _, status := range pod.Status.InitContainerStatuses {
		if status.Name != v1alpha1.MoveMonName {
			continue
		}
		if running := status.State.Running; running != nil {
			m.Since = running.StartedAt.UTC()
		}
		if ended := status.State.Terminated; ended != nil && ended.ExitCode == 0 {
			m.HasEnded = true
			line, _, _ := strings.Cut(ended.Message, "\n")
			if address, hasMoved := strings.CutPrefix(line, movedPrefix); hasMoved {
				m.MovedTo = rook.AddressOrNone(strings.TrimSpace(address))
			}
		}
	}
	return m
}
