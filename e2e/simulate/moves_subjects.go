package main

import (
	"context"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// subject is the part of a migration during which the faults of a run happen.
type subject int

const (
	ofMons subject = iota
	ofOSDs
	ofReplacement
	// ofNode has a node that is away until the last mon waits for it.
	ofNode
)

// runUntilSubject lets the migration run without faults until the subject of the run begins.
func (m *moveRun) runUntilSubject(ctx context.Context) {
	switch m.subject {
	case ofMons:
	case ofOSDs:
		m.runUntil(ctx, "an OSD is next", func(step v1alpha1.MigrationStatus) bool {
			return strings.HasPrefix(step.Daemon, osdPrefix) && step.Reason != reason.ClusterNotReady
		})
	case ofReplacement:
		// The faults begin with the restarts before the replacements, or with those after them.
		evictions := []int{1, 3}[m.rng.IntN(2)]
		m.runUntil(ctx, "mons restart", func(v1alpha1.MigrationStatus) bool {
			return m.faults[countedEvictions] >= evictions
		})
	case ofNode:
		m.knownToNode = m.cluster.ceph.Monmap()
		m.putNode(corev1.ConditionUnknown)
		m.runUntil(ctx, "the last mon waits with Rook running", func(step v1alpha1.MigrationStatus) bool {
			return step.Reason == reason.NodeAway && !m.hasBegun()
		})
		m.faults[countedNodeWaits]++
		m.putNode(corev1.ConditionTrue)
		caughtUp := m.now.Add(4 * time.Minute)
		m.runUntil(ctx, "the node has the monmap", func(v1alpha1.MigrationStatus) bool { return m.now.After(caughtUp) })
		m.knownToNode = nil
	}
}

func (m *moveRun) runUntil(ctx context.Context, what string, holds func(v1alpha1.MigrationStatus) bool) {
	for deadline := m.now.Add(2 * time.Hour); m.violation == ""; m.stepOfRook(ctx) {
		step := ptr.Deref(m.status().Migration, v1alpha1.MigrationStatus{})
		if holds(step) {
			return
		}
		if m.now.After(deadline) {
			m.violate("without faults, it never happens that %s: %s", what, step.Message)
		}
	}
}

func (m *moveRun) putNode(ready corev1.ConditionStatus) {
	m.logf("the condition Ready of a node is %s", ready)
	node := &corev1.Node{Name: "client", CreationTimestamp: toSecond(noon)}
	node.Status.Conditions = []corev1.NodeCondition{
		{Type: corev1.NodeReady, Status: ready, LastTransitionTime: toSecond(m.now)},
	}
	m.store.put(kindOf(node), client.ObjectKeyFromObject(node), node)
}

// checkNodeKeepsAMon checks that a node that is away knows another mon than the one that the leader stops.
func (m *moveRun) checkNodeKeepsAMon(stopped string) {
	for id, address := range m.cluster.ceph.Monmap() {
		if m.knownToNode == nil || id != stopped && m.knownToNode[id] == address {
			return
		}
	}
	m.violate("the leader stops mon %s, the last one that a node knows", stopped)
}
