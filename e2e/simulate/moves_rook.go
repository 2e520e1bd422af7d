package main

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
)

const pauseLabel = "ceph.rook.io/do-not-reconcile"

// adaptRook lets an operator use the mons that run in pods, and wait long enough for them.
func (m *moveRun) adaptRook(options *rookstandin.Options) {
	options.Ceph = nil
	if m.subject == ofOSDs {
		options.Timing.OKToStopInterval = 5 * time.Second
	}
	// Without a list, the model would create three OSDs.
	options.OSDs = append([]rookstandin.OSD{}, options.OSDs...)
	options.Commands = routedCommands{Cluster: m.cluster.ceph, run: m, operator: m.cluster.rook}
	options.Timing.QuorumTries, options.Timing.DetectVersion = 24, m.between(2*time.Second, 20*time.Second)
}

// stepOfRook runs a health check or a reconcile if one is due, and then a tick.
func (m *moveRun) stepOfRook(ctx context.Context) {
	c := m.cluster
	if c.rook.gone {
		m.logf("Rook's operator starts")
		m.noError(c.start(ctx))
	}
	switch {
	case m.isRookMonitoring() && !m.now.Before(c.nextHealthCheck):
		// The model waits before the health check, so this time has already passed.
		c.waited += healthInterval
		_ = c.model.CheckHealth(ctx)
		c.nextHealthCheck = m.now.Add(healthInterval)
	case c.model.NeedsReconcile():
		_ = c.model.Reconcile(ctx)
	}
	m.passFor(c)
	m.tick(ctx)
}

// isRookMonitoring returns whether the health checks run. They begin after the first reconcile of an operator.
func (m *moveRun) isRookMonitoring() bool {
	return !m.cluster.rook.gone && m.cluster.model.Operator().Reconciled() > 0
}

func isPaused(cluster client.Object) bool {
	_, has := cluster.GetLabels()[pauseLabel]
	return has
}

// rookMemory returns the addresses of the mons in the memory of the operator.
func (m *moveRun) rookMemory() map[string]netip.Addr {
	addresses := map[string]netip.Addr{}
	for id, endpoint := range m.cluster.model.Operator().Memory() {
		addresses[id] = endpoint.Addr()
	}
	return addresses
}

// stepOfRookStatus writes the health of Ceph once a minute, also during a reconcile or a pause.
func (m *moveRun) stepOfRookStatus(ctx context.Context) {
	if !m.isRookMonitoring() || m.now.Before(m.nextStatus) {
		return
	}
	m.nextStatus = m.now.Add(time.Minute)
	cluster := m.store.get(clusterKind, clusterKey).(*unstructured.Unstructured).DeepCopy()
	m.setHealth(cluster)
	m.noError(m.api.Status().Update(ctx, cluster))
}

func (m *moveRun) setHealth(cluster *unstructured.Unstructured) {
	checks := map[string]any{}
	health := map[string]any{"health": "HEALTH_OK", "lastChecked": m.now.Format(time.RFC3339), "details": checks}
	fail := func(status, check, message string) {
		health["health"], checks[check] = status, map[string]any{"severity": status, "message": message}
	}
	quorum, err := m.quorumAt(slices.Collect(maps.Values(m.rookMemory())))
	if err != nil {
		fail("HEALTH_ERR", "error", err.Error())
	} else {
		health["versions"] = map[string]any{"mon": map[string]any{"ceph version 20.2.4-0": int64(len(quorum.Members))}}
	}
	if down := len(quorum.Monmap) - len(quorum.Members); down > 0 {
		fail("HEALTH_WARN", "MON_DOWN",
			fmt.Sprintf("%d/%d mons down, quorum %s", down, len(quorum.Monmap), strings.Join(quorum.Members, ",")))
	}
	if err == nil && !m.areOSDsUp("") {
		fail("HEALTH_WARN", "OSD_DOWN", fmt.Sprintf("%d osds down", len(m.downOSDs(""))))
	}
	m.logf("Rook writes %s with the mons %s", health["health"], quorum.Members)
	m.noError(unstructured.SetNestedMap(cluster.Object, health, "status", "ceph"))
}

// quorumAt returns what a client gets that dials these addresses.
func (m *moveRun) quorumAt(dial []netip.Addr) (ceph.Quorum, error) {
	monmap := m.cluster.ceph.Monmap()
	return m.cluster.ceph.QuorumAt(slices.DeleteFunc(dial, func(address netip.Addr) bool {
		return monmap[m.monAt(address)] != address
	})...)
}

// routedCommands only reaches mons whose addresses lead to them. Time passes before each command.
type routedCommands struct {
	*ceph.Cluster
	run      *moveRun
	operator *rookClient
}

func (r routedCommands) QuorumStatus(_ context.Context, access ceph.Access) (ceph.Quorum, error) {
	if r.run.passFor(r.run.cluster); r.operator.gone {
		return ceph.Quorum{}, context.Canceled
	}
	var dial []netip.Addr
	for _, endpoint := range access.Dial {
		dial = append(dial, endpoint.Addr())
	}
	return r.run.quorumAt(dial)
}

func (r routedCommands) RemoveMon(ctx context.Context, access ceph.Access, id string) error {
	if _, err := r.QuorumStatus(ctx, access); err != nil {
		return err
	}
	return r.Cluster.RemoveMon(ctx, access, id)
}

// SubResource implements client.Client.
func (c *rookClient) SubResource(string) client.SubResourceClient {
	return rookStatusWriter{statusWriter{api: c.apiServer}, c}
}

// rookStatusWriter replaces the health that a reconcile writes in a run with moves. The model has a clock of its own,
// and always reports HEALTH_OK.
type rookStatusWriter struct {
	statusWriter
	operator *rookClient
}

func (s rookStatusWriter) Update(ctx context.Context, o client.Object, _ ...client.SubResourceUpdateOption) error {
	cluster, isCustom := o.(*unstructured.Unstructured)
	if m := s.api.world.moves; m != nil && isCustom && actorOf(ctx) == actorRook {
		if s.operator.gone {
			return context.Canceled
		}
		checked, _, _ := unstructured.NestedString(cluster.Object, "status", "ceph", "lastChecked")
		if strings.HasPrefix(checked, "1970") {
			m.setHealth(cluster)
		}
	}
	return s.statusWriter.Update(ctx, o)
}
