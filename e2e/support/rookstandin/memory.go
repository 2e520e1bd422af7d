package rookstandin

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// memory is the state that the operator keeps between two reconciles. Each reconcile loads it from the ConfigMap of the
// mon endpoints, nothing else does.
type memory struct {
	// These fields are protected by Operator.orchestration.
	maxMonID int
	mapping  map[string]*nodeInfo

	mu   sync.Mutex
	mons shapes.Mons
	// conf is the operator's own ceph.conf. It is written from memory, and from the ConfigMap at the start of a
	// reconcile.
	conf ceph.Access
}

// nodeInfo is the node of a mon, with the field names of Rook's ConfigMap.
type nodeInfo struct{ Name, Hostname, Address string }

func newMemory() *memory {
	return &memory{maxMonID: -1, mons: shapes.Mons{}, mapping: map[string]*nodeInfo{}}
}

// readMemory decodes the ConfigMap.
func readMemory(cm *corev1.ConfigMap) (*memory, error) {
	fresh := newMemory()
	out := strings.Split(cm.Data[shapes.OutOfQuorumKey], ",")
	for entry := range strings.SplitSeq(cm.Data[shapes.EndpointsKey], ",") {
		id, text, _ := strings.Cut(strings.TrimSpace(entry), "=")
		if id == "" {
			continue
		}
		endpoint, err := netip.ParseAddrPort(text)
		if err != nil {
			return nil, fmt.Errorf("decode the endpoint of mon %q: %w", id, err)
		}
		fresh.mons[id] = shapes.Mon{Endpoint: endpoint, OutOfQuorum: slices.Contains(out, id)}
		fresh.maxMonID = max(fresh.maxMonID, shapes.MonIndex(id))
	}
	if stored, err := strconv.Atoi(cm.Data[shapes.MaxMonIDKey]); err == nil {
		fresh.maxMonID = max(fresh.maxMonID, stored)
	}
	if text := cm.Data[shapes.MappingKey]; text != "" {
		mapping := struct {
			Node *map[string]*nodeInfo `json:"node"`
		}{&fresh.mapping}
		if err := json.Unmarshal([]byte(text), &mapping); err != nil {
			return nil, fmt.Errorf("decode the mapping of the mons: %w", err)
		}
	}
	return fresh, nil
}

// change runs a function with the lock.
func (m *memory) change(do func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	do()
}

// snapshot returns a copy of the mons.
func (m *memory) snapshot() shapes.Mons {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.mons)
}

func (m *memory) set(id string, info shapes.Mon) {
	m.change(func() { m.mons[id] = info })
}

func (m *memory) forget(id string) {
	m.change(func() {
		delete(m.mons, id)
		delete(m.mapping, id)
	})
}

// writeConf updates ceph.conf from memory.
func (m *memory) writeConf() { m.change(func() { m.conf.Dial = m.mons.Dialled() }) }

// access returns the current ceph.conf.
func (m *memory) access() ceph.Access {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.conf
}
