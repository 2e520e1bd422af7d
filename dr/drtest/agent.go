package drtest

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/stretchr/testify/require"
	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/agent"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// Agents are the volume agents of both sites. The test runs their rounds.
type Agents struct {
	*World

	OfEast, OfWest *Agent
	// Period is the time between two rounds.
	Period time.Duration
}

// Agent is an agent whose requests go through a command, which counts its writes and can kill it.
type Agent struct {
	*agent.Agent

	Command        *Command
	Site, PeerSite *Site
	Last           agent.Report
}

// StartAgents labels the namespace shop in both sites, and gives each an agent.
func (w *World) StartAgents() *Agents {
	w.T.Helper()
	for _, s := range []*Site{w.East, w.West} {
		s.Add(&corev1.Namespace{
			Name: "shop", Labels: map[string]string{v1alpha1.ProtectLabel: "true"},
		}, GuardPolicy(), s.GuardBinding())
		if !w.hasGroups.Load() {
			s.AskForGroup("false")
		}
	}
	a := &Agents{World: w, Period: 30 * time.Second}
	if w.Model == nil {
		a.Period = time.Second
		if !w.CanClone() {
			// Every volume would be a problem otherwise.
			w.East.AskForPoints("0")
			w.West.AskForPoints("0")
		}
	}
	a.OfEast, a.OfWest = w.NewAgent(w.East, w.West), w.NewAgent(w.West, w.East)
	return a
}

// NewAgent returns an agent that has just started. It can only read its peer.
func (w *World) NewAgent(s, peer *Site) *Agent {
	w.hasHadAgents.Store(true)
	run := w.Command()
	cluster := s.Cluster(run)
	return &Agent{Command: run, Site: s, PeerSite: peer, Agent: &agent.Agent{
		Namespace: "rook-" + s.Name, Pools: []string{"pool"}, MaxFirstCopies: 3, VerifyInterval: 7 * 24 * time.Hour,
		Client: cluster.Client, Local: cluster.RBD("rook-" + s.Name), Print: run.Print,
		Peer: func(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
			if peer.IsDown.Load() || w.isCut() {
				return nil, ErrDown
			}
			if write := DescribeWrite(request); write != "" {
				w.T.Errorf("the agent of %s has written to its peer: %s", s.Name, write)
				return nil, errors.New("operation not permitted")
			}
			return peer.Call(ctx, request)
		},
	}}
}

func (w *World) isCut() (isCut bool) {
	if w.Model != nil {
		w.Model.Edit(func() { isCut = w.Model.IsCut })
	}
	return isCut
}

// RunRound runs a round, unless the site is down.
func (a *Agent) RunRound() {
	a.Site.T.Helper()
	if a.Site.IsDown.Load() || a.Command.IsKilled() {
		return
	}
	report, err := a.Round(a.Site.T.Context())
	if !a.Command.IsKilled() {
		require.NoError(a.Site.T, errors.Join(err, report.Err))
		a.Last = report
		// A failure shows in the next round.
		_ = a.FlattenNext(a.Site.T.Context())
	}
}

// Status returns what the last round has reported for a PVC. Of two volumes, it prefers the one that isn't released.
func (a *Agent) Status(claim string) agent.VolumeStatus {
	var found agent.VolumeStatus
	for _, status := range a.Last.Volumes {
		if status.Claim == claim && (found.Claim == "" || status.Released == nil) {
			found = status
		}
	}
	return found
}

// VerifyAll verifies the copies that are due, and returns their number.
func (a *Agent) VerifyAll() (count int) {
	for {
		if isFound, _ := a.VerifyNext(a.Site.T.Context()); !isFound {
			return count
		}
		count++
	}
}

// VolumeWrites returns the writes of the agent to Kubernetes and to images, and forgets them.
func (a *Agent) VolumeWrites() []string {
	written := volume.Filter(a.Command.Written, func(write string) bool { return write != a.Site.Name+": set_omap" })
	a.Command.Written = nil
	return written
}

// Round lets each agent work once, and then waits for their period.
func (a *Agents) Round() {
	a.T.Helper()
	a.OfEast.RunRound()
	a.OfWest.RunRound()
	time.Sleep(a.Period)
}

// Settle runs enough rounds for a change to reach the other site, and for the answer to come back.
func (a *Agents) Settle() {
	a.T.Helper()
	for range 5 {
		a.Round()
	}
}

// Await runs rounds until both agents report a state for a PVC.
func (a *Agents) Await(claim string, state status.State) {
	a.T.Helper()
	a.World.Await("both agents report "+claim+" as "+string(state), func() bool {
		a.Round()
		return a.OfEast.Status(claim).State == state && a.OfWest.Status(claim).State == state
	})
}

// EditNamespace changes the namespace shop.
func (s *Site) EditNamespace(change func(*corev1.Namespace)) {
	s.T.Helper()
	namespace := Get(s, &corev1.Namespace{Name: "shop"})
	change(namespace)
	require.NoError(s.T, s.Admin.Update(s.T.Context(), namespace))
}

// WithoutLabels removes all labels of a namespace.
func WithoutLabels(namespace *corev1.Namespace) { namespace.Labels = nil }

// RestartMirrorPod lets the pod of west's rbd-mirror show that its container has just started.
func (w *World) RestartMirrorPod() { w.West.restartMirrorPod() }

func (s *Site) restartMirrorPod() {
	pod := s.MirrorPod()
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{
		{State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.Now()}}},
	}
	require.NoError(s.T, s.Admin.Status().Update(s.T.Context(), pod))
}

// GuardPolicy and GuardBinding have the fields of the agent's manifests that the status reads.
func GuardPolicy() *admissionregistrationv1.ValidatingAdmissionPolicy {
	return &admissionregistrationv1.ValidatingAdmissionPolicy{
		Name: v1alpha1.GuardPolicyName,
	}
}

// GuardBinding returns the binding that applies the guard's admission policy in this site.
func (s *Site) GuardBinding() *admissionregistrationv1.ValidatingAdmissionPolicyBinding {
	return &admissionregistrationv1.ValidatingAdmissionPolicyBinding{
		Name: v1alpha1.GuardPolicyName,
		Spec: admissionregistrationv1.ValidatingAdmissionPolicyBindingSpec{
			PolicyName:        v1alpha1.GuardPolicyName,
			ParamRef:          &admissionregistrationv1.ParamRef{Namespace: "rook-" + s.Name, Name: v1alpha1.AgentName},
			ValidationActions: []admissionregistrationv1.ValidationAction{admissionregistrationv1.Deny},
		},
	}
}

// Statuses returns what the command and both agents say about a PVC, by who says it.
func (a *Agents) Statuses(claim string) map[string]status.Status {
	a.T.Helper()
	return map[string]status.Status{
		"volume status":     a.Command().Status()[claim],
		"the agent of east": a.OfEast.Status(claim).Status,
		"the agent of west": a.OfWest.Status(claim).Status,
	}
}
