package main

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

var podKind = schema.GroupKind{Kind: "Pod"}

type podPhase int

// The phases of a pod, in their order.
const (
	podPending podPhase = iota
	// podMoving is while the container of a move runs.
	podMoving
	// podStarted is while a mon is Ready, but has not joined the quorum yet.
	podStarted
	podJoined
	podTerminating
)

// quorumTimeout is how long the container of a move waits for a quorum without a mark.
const quorumTimeout = 50 * time.Second

// pod is the pod of a Deployment.
type pod struct {
	name string
	// mon is the ID of the mon, or empty for another daemon.
	mon     string
	address netip.Addr
	created time.Time
	// node is the one in its node selector, or empty if any will do.
	node        string
	isScheduled bool
	phase       podPhase
	// since is when the phase began, and until when it ends at the earliest.
	since, until time.Time
	// isOutdated is set if the pod has to be replaced.
	isOutdated bool
	// moves is true if the pod has the container of a move, and message is its termination message.
	moves   bool
	message string
	// readySince is zero if the pod is not Ready.
	readySince time.Time
}

// move is the spec of the MonMove. It is empty if there is none.
type move struct {
	mon      string
	to       netip.Addr
	isReturn bool
}

func (m move) String() string {
	if m.mon == "" {
		return "deleted"
	}
	return fmt.Sprintf("that of mon %s to %s, a return: %t", m.mon, m.to, m.isReturn)
}

func readMove(o client.Object) move {
	if o == nil {
		return move{}
	}
	spec, _, _ := unstructured.NestedStringMap(o.(*unstructured.Unstructured).Object, "spec")
	if spec["objectUID"] != string(o.GetUID()) {
		// The policy ignores it.
		return move{}
	}
	return move{mon: spec["mon"], to: netip.MustParseAddr(spec["to"]), isReturn: spec["returnCause"] != ""}
}

func (m *moveRun) move() move { return readMove(m.store.get(moveKind, moveKey)) }

// installPolicy creates or deletes the policy that adds the container, and its binding.
func (m *moveRun) installPolicy(isInstalled bool) {
	m.hasPolicy = isInstalled
	for _, kind := range []string{"MutatingAdmissionPolicy", "MutatingAdmissionPolicyBinding"} {
		gvk := admissionregistrationv1.SchemeGroupVersion.WithKind(kind)
		var object client.Object
		if isInstalled {
			object = newObject(gvk, "", ceph.MoveContainer)
		}
		m.store.put(gvk.GroupKind(), types.NamespacedName{Name: ceph.MoveContainer}, object)
	}
}

// getsContainer returns whether the policy adds the container to a new pod.
func (m *moveRun) getsContainer(p *pod) bool {
	seen := m.move()
	if m.now.Sub(m.moveChanged) < m.policyLag {
		seen = m.moveBefore
	}
	return m.hasPolicy && seen.mon != "" && seen.mon == p.mon && seen.to == p.address
}

// stepOfPods is the Deployment controller with the strategy Recreate, and the kubelet.
func (m *moveRun) stepOfPods(ctx context.Context) {
	m.updateQuorum()
	for _, o := range m.store.all(deploymentKind, movesNamespace) {
		d := o.(*appsv1.Deployment)
		if shapes.IsCanary(d) {
			continue
		}
		isWanted := ptr.Deref(d.Spec.Replicas, 1) > 0
		isRejected := m.pods[d.Name] == nil && isWanted && !m.createPod(d)
		if p := m.pods[d.Name]; p != nil {
			p.isOutdated = p.isOutdated || !isWanted
			m.stepOfPod(ctx, d.Name, p)
		}
		m.writeRollout(d, isRejected)
	}
	m.updateQuorum()
}

// createPod returns false if the pod is rejected.
func (m *moveRun) createPod(d *appsv1.Deployment) bool {
	p := &pod{name: fmt.Sprintf("%s-hash-%d", d.Name, m.store.version), address: addressOf(d), created: m.now}
	if id, isOfMon := strings.CutPrefix(d.Name, monPrefix); isOfMon {
		p.mon = id
	}
	p.node = d.Spec.Template.Spec.NodeSelector[corev1.LabelHostname]
	p.isScheduled = !m.isCordoned(p.node)
	p.moves = m.getsContainer(p)
	if p.moves && m.rejectsPods {
		return false
	}
	m.pods[d.Name] = p
	m.logf("pod %s is created for %s, with the container: %t", p.name, p.address, p.moves)
	m.enter(d.Name, p, podPending, m.between(0, 8*time.Second))
	return true
}

func (m *moveRun) stepOfPod(ctx context.Context, deployment string, p *pod) {
	isDown := m.isCrashed(p.mon)
	switch {
	case p.isOutdated && p.phase != podTerminating:
		m.logf("pod %s stops", p.name)
		m.cluster.ceph.StopMon(p.mon)
		m.enter(deployment, p, podTerminating, m.between(0, 4*time.Second))
	case (p.phase == podStarted || p.phase == podJoined) && isDown != p.readySince.IsZero():
		// The container of the mon ends, or starts again.
		m.cluster.ceph.StopMon(p.mon)
		m.enter(deployment, p, podStarted, m.between(0, joinTime))
	case m.now.Before(p.until):
	case p.phase == podTerminating:
		m.removePod(deployment)
	case !p.isScheduled:
		if p.isScheduled = !m.isCordoned(p.node); p.isScheduled {
			m.enter(deployment, p, podPending, 0)
		}
	case isDown:
	case p.phase == podPending && p.moves:
		m.enter(deployment, p, podMoving, 0)
	case p.phase == podMoving:
		if p.message = m.cluster.ceph.StepMove(p.mon, p.address, m.now.Sub(p.since) > quorumTimeout); p.message != "" {
			m.logf("the container of pod %s ends: %s", p.name, p.message)
			m.enter(deployment, p, podStarted, m.between(0, joinTime))
		}
	case p.phase == podPending:
		m.enter(deployment, p, podStarted, m.between(0, joinTime))
	case p.phase == podStarted:
		p.phase = podJoined
		delete(m.downByLeader, p.mon)
		m.startMon(ctx, p)
	}
}

// joinTime limits how long a Ready mon takes to join the quorum.
const joinTime = 20 * time.Second

func (m *moveRun) startMon(ctx context.Context, p *pod) {
	if p.mon == "" {
		return
	}
	secret := &corev1.Secret{}
	m.noError(m.api.Get(ctx, types.NamespacedName{Namespace: movesNamespace, Name: rookstandin.ConfigSecret}, secret))
	m.cluster.ceph.StartMon(ceph.MonStart{
		ID: p.mon, MkfsAddr: p.address, MonHost: shapes.ParseMonHost(string(secret.Data["mon_host"])),
		InitialMembers: strings.Split(string(secret.Data["mon_initial_members"]), ","),
	})
	m.logf("mon %s runs; the quorum is %s", p.mon, m.cluster.ceph.InQuorum())
}

func (m *moveRun) removePod(deployment string) {
	if p := m.pods[deployment]; p != nil {
		m.store.put(podKind, types.NamespacedName{Namespace: movesNamespace, Name: p.name}, nil)
		delete(m.pods, deployment)
	}
}

// enter begins a phase, and stores the pod of a mon or OSD.
func (m *moveRun) enter(deployment string, p *pod, phase podPhase, lasts time.Duration) {
	p.phase, p.since, p.until, p.readySince = phase, m.now, m.now.Add(lasts), time.Time{}
	if phase == podStarted && !m.isCrashed(p.mon) {
		p.readySince = m.now
	}
	if p.mon != "" || strings.HasPrefix(deployment, osdPrefix) {
		m.store.put(podKind, types.NamespacedName{Namespace: movesNamespace, Name: p.name}, p.object(deployment))
	}
}

func toSecond(t time.Time) metav1.Time { return metav1.NewTime(t.Truncate(time.Second)) }

func (p *pod) object(deployment string) *corev1.Pod {
	o := &corev1.Pod{
		Namespace: movesNamespace, Name: p.name, CreationTimestamp: toSecond(p.created),
		Labels: map[string]string{"app": "rook-ceph-mon", "ceph_daemon_id": p.mon, "rook_cluster": movesNamespace},
		OwnerReferences: []metav1.OwnerReference{
			{Kind: "ReplicaSet", Name: deployment + "-hash", Controller: new(true)},
		},
	}
	o.Spec.Containers = []corev1.Container{{Name: "mon", Args: []string{"--public-addr=" + p.address.String()}}}
	o.UID = types.UID(p.name)
	if p.isScheduled {
		o.Spec.NodeName = p.node
	}
	if id, isOfOSD := strings.CutPrefix(deployment, osdPrefix); isOfOSD {
		o.Labels["app"] = "rook-ceph-osd"
		o.Labels["ceph_daemon_id"] = id
		o.Status.PodIP = osdPodIP(id).String()
	}
	if p.phase == podTerminating {
		o.DeletionTimestamp = new(toSecond(p.since))
	}
	if !p.readySince.IsZero() {
		o.Status.Conditions = []corev1.PodCondition{
			{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: toSecond(p.readySince)},
		}
	}
	if !p.moves {
		return o
	}
	status := corev1.ContainerStatus{Name: ceph.MoveContainer}
	if p.message != "" {
		status.State.Terminated = &corev1.ContainerStateTerminated{Message: p.message + "\n"}
	} else if p.phase == podMoving {
		status.State.Running = &corev1.ContainerStateRunning{StartedAt: toSecond(p.since)}
	}
	o.Spec.InitContainers = []corev1.Container{{Name: ceph.MoveContainer}}
	o.Status.InitContainerStatuses = []corev1.ContainerStatus{status}
	return o
}

// writeRollout writes the status of a Deployment if it has changed.
func (m *moveRun) writeRollout(d *appsv1.Deployment, isRejected bool) {
	var pods, available int32
	condition := corev1.ConditionFalse
	if p := m.pods[d.Name]; p != nil && p.phase != podTerminating {
		if pods = 1; !p.readySince.IsZero() {
			available, condition = 1, corev1.ConditionTrue
		}
	}
	before := d.Status
	hasSamePods := before.Replicas == pods && before.AvailableReplicas == available
	if before.ObservedGeneration == d.Generation && hasSamePods && isRejected == (len(before.Conditions) > 1) {
		return
	}
	// Stored objects never change, so the copy can share the spec.
	updated := *d
	updated.Status = appsv1.DeploymentStatus{
		ObservedGeneration: d.Generation, Replicas: pods, UpdatedReplicas: pods, ReadyReplicas: available,
		AvailableReplicas: available, Conditions: before.Conditions,
	}
	if before.Conditions == nil || before.AvailableReplicas != available {
		updated.Status.Conditions = []appsv1.DeploymentCondition{
			{Type: appsv1.DeploymentAvailable, Status: condition, LastTransitionTime: m.timestamp()},
		}
	}
	updated.Status.Conditions = updated.Status.Conditions[:1:1]
	if isRejected {
		updated.Status.Conditions = append(updated.Status.Conditions,
			appsv1.DeploymentCondition{Type: appsv1.DeploymentReplicaFailure, Status: corev1.ConditionTrue})
	}
	m.store.put(deploymentKind, client.ObjectKeyFromObject(d), &updated)
}

// monIDs returns the mons of the monmap, sorted.
func (m *moveRun) monIDs() []string { return slices.Sorted(maps.Keys(m.cluster.ceph.Monmap())) }
