package drtest

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"time"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/agent"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// agents are the volume agents of both sites. The test runs their rounds.
type agents struct {
	*world

	ofEast, ofWest *testAgent
	// period is the time between two rounds.
	period time.Duration
}

// testAgent is an agent whose requests go through a command, which counts its writes and can kill it.
type testAgent struct {
	*agent.Agent

	run        *command
	site, peer *site
	last       agent.Report
}

// startAgents labels the namespace shop in both sites, and gives each an agent.
func (w *world) startAgents() *agents {
	w.t.Helper()
	for _, s := range []*site{w.east, w.west} {
		s.add(&corev1.Namespace{
			Name: "shop", Labels: map[string]string{v1alpha1.ProtectLabel: "true"},
		}, guardPolicy(), s.guardBinding())
	}
	a := &agents{world: w, period: 30 * time.Second}
	if w.model == nil {
		a.period = time.Second
	}
	a.ofEast, a.ofWest = w.newAgent(w.east, w.west), w.newAgent(w.west, w.east)
	return a
}

// newAgent returns an agent that has just started. It can only read its peer.
func (w *world) newAgent(s, peer *site) *testAgent {
	run := w.command()
	cluster := s.cluster(run)
	return &testAgent{run: run, site: s, peer: peer, Agent: &agent.Agent{
		Namespace: "rook-" + s.name, Pools: []string{"pool"}, MaxFirstCopies: 3, VerifyInterval: 7 * 24 * time.Hour,
		Client: cluster.Client, Local: cluster.RBD("rook-" + s.name), Print: run.Print,
		Peer: func(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
			if peer.isDown.Load() || w.isCut() {
				return nil, errDown
			}
			if write := describeWrite(request); write != "" {
				w.t.Errorf("the agent of %s has written to its peer: %s", s.name, write)
				return nil, errors.New("operation not permitted")
			}
			return peer.Call(ctx, request)
		},
	}}
}

func (w *world) isCut() (isCut bool) {
	if w.model != nil {
		w.model.edit(func() { isCut = w.model.isCut })
	}
	return isCut
}

// round runs a round, unless the site is down.
func (a *testAgent) round() {
	a.site.t.Helper()
	if a.site.isDown.Load() || a.run.isKilled() {
		return
	}
	report, err := a.Round(a.site.t.Context())
	if !a.run.isKilled() {
		require.NoError(a.site.t, errors.Join(err, report.Err))
		a.last = report
		// A failure shows in the next round.
		_ = a.FlattenNext(a.site.t.Context())
	}
}

// status returns what the last round has reported for a PVC. Of two volumes, it prefers the one that isn't released.
func (a *testAgent) status(claim string) agent.VolumeStatus {
	var found agent.VolumeStatus
	for _, status := range a.last.Volumes {
		if status.Claim == claim && (found.Claim == "" || status.Released == nil) {
			found = status
		}
	}
	return found
}

// verifyAll verifies the copies that are due, and returns their number.
func (a *testAgent) verifyAll() (count int) {
	for {
		if isFound, _ := a.VerifyNext(a.site.t.Context()); !isFound {
			return count
		}
		count++
	}
}

// volumeWrites returns the writes of the agent to Kubernetes and to images, and forgets them.
func (a *testAgent) volumeWrites() []string {
	written := volume.Filter(a.run.written, func(write string) bool { return write != a.site.name+": set_omap" })
	a.run.written = nil
	return written
}

func (a *agents) round() {
	a.t.Helper()
	a.ofEast.round()
	a.ofWest.round()
	time.Sleep(a.period)
}

// settle runs enough rounds for a change to reach the other site, and for the answer to come back.
func (a *agents) settle() {
	a.t.Helper()
	for range 5 {
		a.round()
	}
}

// await runs rounds until both agents report a state for a PVC.
func (a *agents) await(claim string, state status.State) {
	a.t.Helper()
	a.world.await("both agents report "+claim+" as "+string(state), func() bool {
		a.round()
		return a.ofEast.status(claim).State == state && a.ofWest.status(claim).State == state
	})
}

func (s *site) editNamespace(change func(*corev1.Namespace)) {
	s.t.Helper()
	namespace := get(s, &corev1.Namespace{Name: "shop"})
	change(namespace)
	require.NoError(s.t, s.admin.Update(s.t.Context(), namespace))
}

func withoutLabels(namespace *corev1.Namespace) { namespace.Labels = nil }

// beforeNextLock runs a function once, when a round has read the clusters and is about to lock a volume.
func (a *testAgent) beforeNextLock(do func()) {
	once := sync.OnceFunc(do)
	a.Client = interceptor.NewClient(a.Client.(client.WithWatch), interceptor.Funcs{
		Get: func(
			ctx context.Context, to client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption,
		) error {
			if key.Name == v1alpha1.VolumeLocksName {
				once()
			}
			return to.Get(ctx, key, o)
		},
	})
}

// restartMirrorPod lets the pod of west's rbd-mirror show that its container has just started.
func (w *world) restartMirrorPod() {
	pod := get(w.west, &corev1.Pod{Namespace: "rook-west", Name: "mirror"})
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{
		{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Now()}}},
	}
	require.NoError(w.t, w.west.admin.Status().Update(w.t.Context(), pod))
}

// guardPolicy and guardBinding have the fields of the agent's manifests that the status reads.
func guardPolicy() *admissionregistrationv1.ValidatingAdmissionPolicy {
	return &admissionregistrationv1.ValidatingAdmissionPolicy{
		Name: v1alpha1.GuardPolicyName,
	}
}

func (s *site) guardBinding() *admissionregistrationv1.ValidatingAdmissionPolicyBinding {
	return &admissionregistrationv1.ValidatingAdmissionPolicyBinding{
		Name: v1alpha1.GuardPolicyName,
		Spec: admissionregistrationv1.ValidatingAdmissionPolicyBindingSpec{
			PolicyName:        v1alpha1.GuardPolicyName,
			ParamRef:          &admissionregistrationv1.ParamRef{Namespace: "rook-" + s.name, Name: v1alpha1.AgentName},
			ValidationActions: []admissionregistrationv1.ValidationAction{admissionregistrationv1.Deny},
		},
	}
}
