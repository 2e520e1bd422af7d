package main

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// updateRoutes reads from the Services which address leads to which mon or OSD.
func (m *moveRun) updateRoutes() {
	m.routes = map[netip.Addr]string{}
	m.osdRoutes = map[netip.Addr]string{}
	for _, o := range m.store.all(serviceKind, movesNamespace) {
		service := o.(*corev1.Service)
		routes := m.routes
		switch service.Spec.Selector["app"] {
		case "rook-ceph-mon":
		case "rook-ceph-osd":
			routes = m.osdRoutes
		default:
			continue
		}
		addresses := append([]string{service.Spec.ClusterIP}, service.Spec.ExternalIPs...)
		for _, ingress := range service.Status.LoadBalancer.Ingress {
			addresses = append(addresses, ingress.IP)
		}
		for _, text := range addresses {
			if address, err := netip.ParseAddr(text); err == nil {
				selector := service.Spec.Selector
				routes[address] = cmp.Or(selector["ceph_daemon_id"], selector["mon"], selector["ceph-osd-id"])
			}
		}
	}
}

// monAt returns the ID of the mon that an address leads to, or "".
func (m *moveRun) monAt(address netip.Addr) string {
	if m.now.Before(m.blocked[address]) {
		return ""
	}
	return m.routes[address]
}

// connect is the probe of the leader. It runs concurrently, so it changes nothing.
func (m *moveRun) connect(_ context.Context, to netip.AddrPort, _ time.Duration) (netip.Addr, error) {
	if m.now.Before(m.blindUntil) {
		return netip.Addr{}, errors.New("no answer")
	}
	if to.Port() == rook.PortV2 || to.Port() == rook.PortV1 {
		return m.connectToOSD(to.Addr())
	}
	id := m.monAt(to.Addr())
	if p := m.pods[monPrefix+id]; p == nil || p.phase < podStarted || p.phase == podTerminating || m.isCrashed(id) {
		return netip.Addr{}, errors.New("no answer")
	}
	if to.Port() == 3300 {
		return netip.Addr{}, nil
	}
	advertised, _ := m.cluster.ceph.Advertised(id)
	return advertised, nil
}

// updateQuorum takes the mons out of the quorum that a fault keeps from it. A mon whose address leads nowhere can stay
// through the connections that it opens itself, but two such mons cannot connect to each other.
func (m *moveRun) updateQuorum() {
	c, monmap := m.cluster, m.cluster.ceph.Monmap()
	mayJoin := m.joinsWithoutRoute
	for _, id := range slices.Sorted(maps.Keys(monmap)) {
		isOut := m.isCrashed(id) || m.now.Before(m.partitioned[id])
		if !isOut && m.monAt(monmap[id]) != id {
			isOut, mayJoin = !mayJoin, false
		}
		if isOut == c.killed[id] {
			continue
		}
		if c.killed[id] = isOut; isOut {
			m.logf("mon %s cannot be in the quorum", id)
			m.outSince[id] = m.now
			c.ceph.Kill(id)
		} else {
			m.logf("mon %s can be in the quorum again", id)
			c.ceph.Revive(id)
		}
	}
}
