package main

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

var (
	nodeKind   = schema.GroupKind{Kind: "Node"}
	budgetKind = schema.GroupKind{Group: policyv1.GroupName, Kind: "PodDisruptionBudget"}
)

// cordonNode keeps new pods off a node for a while.
func (m *moveRun) cordonNode(context.Context) bool {
	name := m.randomNode()
	m.cordoned[name] = m.faultEnd()
	m.logf("node %s is cordoned until %s", name, m.cordoned[name].Format(time.TimeOnly))
	return true
}

// drainNode also evicts the mons of the node as soon as the budgets allow it.
func (m *moveRun) drainNode(context.Context) bool {
	m.drained = m.randomNode()
	m.cordoned[m.drained] = m.faultEnd()
	m.logf("node %s is drained until %s", m.drained, m.cordoned[m.drained].Format(time.TimeOnly))
	return true
}

// blindLeader makes all connections of the leader to daemons fail for a while.
func (m *moveRun) blindLeader(context.Context) bool {
	m.blindUntil = m.faultEnd()
	m.logf("the leader reaches no daemon until %s", m.blindUntil.Format(time.TimeOnly))
	return true
}

func (m *moveRun) randomNode() string {
	return rookstandin.DefaultNodes[m.rng.IntN(len(rookstandin.DefaultNodes))].Name
}

func (m *moveRun) isCordoned(node string) bool { return m.now.Before(m.cordoned[node]) }

// stepOfNodes stores the nodes that have changed, and continues a drain.
func (m *moveRun) stepOfNodes() {
	for _, n := range rookstandin.DefaultNodes {
		key := types.NamespacedName{Name: n.Name}
		stored, exists := m.store.get(nodeKind, key).(*corev1.Node)
		if exists && stored.Spec.Unschedulable == m.isCordoned(n.Name) {
			continue
		}
		node := &corev1.Node{
			Name: n.Name, Labels: map[string]string{corev1.LabelHostname: n.Name},
			Spec: corev1.NodeSpec{Unschedulable: m.isCordoned(n.Name)},
		}
		node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		m.store.put(nodeKind, key, node)
	}
	if !m.isCordoned(m.drained) {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(m.pods)) {
		p := m.pods[name]
		runsThere := p.mon != "" && p.node == m.drained && p.isScheduled && !p.isOutdated
		if runsThere && m.rookAllowsEviction() && !m.isUnderOurBudget(p) {
			m.logf("the drain evicts pod %s", p.name)
			m.faults[countedDrained]++
			m.checkEviction(p.mon)
			p.isOutdated = true
		}
	}
}

// rookAllowsEviction is Rook's budget for the mons. Like the disruption controller, it only counts pods that exist.
func (m *moveRun) rookAllowsEviction() bool {
	unavailable := 0
	for _, p := range m.pods {
		if p.mon != "" && (p.readySince.IsZero() || p.isOutdated) {
			unavailable++
		}
	}
	return unavailable == 0
}

func (m *moveRun) isUnderOurBudget(p *pod) bool {
	for _, o := range m.store.all(budgetKind, movesNamespace) {
		selector, err := metav1.LabelSelectorAsSelector(o.(*policyv1.PodDisruptionBudget).Spec.Selector)
		m.noError(err)
		if selector.Matches(labels.Set(p.object(monPrefix + p.mon).Labels)) {
			return true
		}
	}
	return false
}

// checkEviction checks that a drain evicts no mon while another one is down because of the leader.
func (m *moveRun) checkEviction(evicted string) {
	for _, id := range m.monIDs() {
		if id != evicted && m.downByLeader[id] {
			m.violate("a drain evicts mon %s while the leader has taken mon %s down", evicted, id)
		}
	}
}

// checkCanStart checks that the leader only stops a daemon whose node takes its next pod.
func (m *moveRun) checkCanStart(deployment string) {
	if p := m.pods[deployment]; p != nil && m.isCordoned(p.node) {
		m.violate("the leader stops %s, whose node %s is cordoned", deployment, p.node)
	}
	if id, isOfMon := strings.CutPrefix(deployment, monPrefix); isOfMon {
		m.downByLeader[id] = true
	}
}
