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

// Pod is the state of the pod of one of Rook's daemons.
type Pod struct {
	Name string
	UID  types.UID
	// Deployment is the name of its Deployment, App the value of rook.AppLabel, and ID the ID of its daemon.
	Deployment, App, ID string
	Created             time.Time
	// Started is the earliest start of a container that runs now, or else Created. A container reads mon_host then.
	Started time.Time
	// Scheduled is when it got its node, or zero.
	Scheduled time.Time
	// ReadySince is zero if the pod is not Ready.
	ReadySince  time.Time
	Terminating bool
	// IsActiveMgr is true for the mgr that Rook has labelled as the active one.
	IsActiveMgr bool
	// IP is the pod IP, and Node the name of its node.
	IP   netip.Addr
	Node string
	// Address is the one in the args of a mon.
	Address netip.Addr
	Mover   Mover
}

// Mover is the state of the init container that moves a mon.
type Mover struct {
	Exists bool
	// Since is when it began to run. It is zero if it does not run.
	Since time.Time
	// HasEnded is true if it has let the mon start.
	HasEnded bool
	// MovedTo is the address that it has read from the quorum's monmap. It is invalid if the mon has not moved.
	MovedTo netip.Addr
}

// movedPrefix begins the termination message of the container if the mon has the address that follows.
const movedPrefix = "moved "

// ReadPod reads a pod. It returns false for one that has ended, and for one that no Deployment of a Rook cluster in
// this namespace controls.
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
		// A ReplicaSet has the name of its Deployment and a hash.
		Deployment:  owner.Name[:max(0, strings.LastIndex(owner.Name, "-"))],
		Created:     pod.CreationTimestamp.UTC(),
		Terminating: pod.DeletionTimestamp != nil,
		IsActiveMgr: pod.Labels[rook.MgrRoleLabel] == rook.MgrRoleActive,
		Mover:       readMover(pod),
		IP:          rook.AddressOrNone(pod.Status.PodIP),
		Node:        pod.Spec.NodeName,
	}
	for _, status := range pod.Status.ContainerStatuses {
		if running := status.State.Running; running != nil &&
			(p.Started.IsZero() || p.Started.After(running.StartedAt.Time)) {
			p.Started = running.StartedAt.UTC()
		}
	}
	if p.Started.IsZero() {
		p.Started = p.Created
	}
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodReady && condition.Status == corev1.ConditionTrue {
			p.ReadySince = condition.LastTransitionTime.UTC()
		}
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
