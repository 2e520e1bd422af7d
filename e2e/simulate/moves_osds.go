package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
)

const (
	hostLabel    = "topology-location-host"
	creatorLabel = "app.kubernetes.io/created-by"
)

// osdFaults are added to the faults of a run with the subject ofOSDs.
var osdFaults = []faultAction{
	{"addresses of OSDs blocked", 25, ofMoves((*moveRun).blockOSDs)},
	{"OSD starts slowly", 15, ofMoves((*moveRun).delayOSD)},
}

func (m *moveRun) blockOSDs(context.Context) bool {
	m.osdsBlockedUntil = m.faultEnd().Add(2 * time.Minute)
	m.logf("the global IPs of the OSDs lead nowhere until %s", m.osdsBlockedUntil.Format(time.TimeOnly))
	return true
}

// delayOSD keeps an OSD down for longer, also one whose pod is Ready.
func (m *moveRun) delayOSD(context.Context) bool {
	for _, id := range m.downOSDs("") {
		if p := m.pods[osdPrefix+id]; p != nil {
			p.until = m.now.Add(m.between(time.Minute, 8*time.Minute))
			m.logf("pod %s hangs until %s", p.name, p.until.Format(time.TimeOnly))
			return true
		}
	}
	return false
}

func osdPodIP(id string) netip.Addr { return netip.MustParseAddr("10.244.1." + id) }

func (m *moveRun) osd(id string) *appsv1.Deployment {
	key := types.NamespacedName{Namespace: movesNamespace, Name: osdPrefix + id}
	d, _ := m.store.get(deploymentKind, key).(*appsv1.Deployment)
	return d
}

// downOSDs returns the OSDs that are down, without those of the host.
func (m *moveRun) downOSDs(exceptHost string) (down []string) {
	for _, id := range m.cluster.osds {
		d, p := m.osd(id), m.pods[osdPrefix+id]
		isUp := p != nil && p.phase == podJoined && !p.isOutdated
		if d != nil && d.Labels[hostLabel] != exceptHost && !isUp {
			down = append(down, id)
		}
	}
	return down
}

func (m *moveRun) areOSDsUp(exceptHost string) bool { return len(m.downOSDs(exceptHost)) == 0 }

func (m *moveRun) connectToOSD(address netip.Addr) (netip.Addr, error) {
	for _, id := range m.cluster.osds {
		isRouted := m.osdRoutes[address] == id && !m.now.Before(m.osdsBlockedUntil)
		if p := m.pods[osdPrefix+id]; p != nil && p.phase == podJoined && (isRouted || address == osdPodIP(id)) {
			return cmp.Or(p.address, osdPodIP(id)), nil
		}
	}
	return netip.Addr{}, errors.New("no answer")
}

// OKToStopOSD allows the OSDs of one host to stop while all others are up.
func (r routedCommands) OKToStopOSD(ctx context.Context, access ceph.Access, id string, _ int) ([]string, error) {
	if _, err := r.QuorumStatus(ctx, access); err != nil {
		return nil, err
	}
	host := r.run.osd(id).Labels[hostLabel]
	if !r.run.areOSDsUp(host) {
		return nil, errors.New("OSDs of another host are down")
	}
	return slices.DeleteFunc(slices.Clone(r.run.cluster.osds), func(other string) bool {
		return r.run.osd(other) == nil || r.run.osd(other).Labels[hostLabel] != host
	}), nil
}

func isMarked(d *appsv1.Deployment) bool { return d.Labels[creatorLabel] == "" }

// checkOSDWrite checks that the leader sends no OSD to an address that leads nowhere, and never stops a second host.
func (m *moveRun) checkOSDWrite(ctx context.Context, before, after *appsv1.Deployment) {
	if !strings.HasPrefix(after.Name, osdPrefix) || actorOf(ctx) != actorLeader {
		return
	}
	rollsBack, isBlocked := m.label(v1alpha1.RollbackLabel) != "", m.now.Before(m.osdsBlockedUntil)
	restarts := !isEqual(&before.Spec.Template, &after.Spec.Template)
	switch {
	case restarts && isMarked(before) != isMarked(after):
		m.violate("a change of its mark restarts %s", after.Name)
	case restarts && !m.areOSDsUp(after.Labels[hostLabel]):
		m.violate("the leader restarts %s while the OSDs %s are down", after.Name, m.downOSDs(""))
	case restarts && addressOf(after).IsValid() && isBlocked:
		m.violate("%s goes to an address that leads nowhere", after.Name)
	case restarts && !addressOf(after).IsValid() && !rollsBack:
		m.faults[countedTakeBacks]++
	case isMarked(before) && !isMarked(after):
		m.faults[countedUnmarks]++
	case !isMarked(before) && isMarked(after):
		m.faults[countedMarks]++
		if isBlocked && !rollsBack {
			m.violate("%s is marked for an address that leads nowhere", after.Name)
		}
	}
}

// osdProblem returns why the run cannot end yet because of an OSD, or "".
func (m *moveRun) osdProblem(migrates, rollsBack bool) string {
	for _, id := range m.cluster.osds {
		d := m.osd(id)
		isAtTarget := m.osdRoutes[addressOf(d)] == id
		if rollsBack {
			isAtTarget = !addressOf(d).IsValid()
		}
		if isMarked(d) || migrates && !isAtTarget {
			return fmt.Sprintf("OSD %s is at %s, marked: %t", id, addressOf(d), isMarked(d))
		}
	}
	return ""
}
