package monlist

import (
	"encoding/json"
	"maps"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// monEntry is a mon in a written list. The first row that applies decides what becomes of the entry:
//
//	the mon                                               | Rook reaches it | its address
//	------------------------------------------------------+-----------------+-------------
//	is external, or has an ID that Rook gives to no mon,  | yes             | stays
//	or is listed at the address of its node               |                 |
//	has an unknown address and was deployed,              | yes             | stays
//	or keeps its ClusterIP, or its global IP is deferred  |                 |
//	is new and has no address yet                         | no              | stays
//	has the written address                               | yes             | stays
//	has another address                                   | no              | is corrected
//
// The stored entry is the address of a mon that was stopped for maintenance before it was recorded.
//
// A write that adds a new mon waits for its address. If Rook reaches no mon of the list, the corrected list is stored
// first and the write is refused. Every other write is corrected.
type monEntry struct {
	Endpoint
	// address is the correct address. It is invalid if it is unknown, or if Rook chooses it.
	address     netip.Addr
	isReachable bool
	// isNew is true for a mon that was never deployed.
	isNew bool
}

func (in Input) entries() []monEntry {
	endpoints, _ := Parse(in.New.Data[rook.EndpointsDataKey])
	nodes := nodeAddresses(in.New)
	entries := make([]monEntry, len(endpoints))
	for i, e := range endpoints {
		if e.Addr.Addr() == nodes[e.ID] && len(in.Mons[e.ID].ClusterIPs) == 0 {
			entries[i] = monEntry{Endpoint: e, isReachable: true}
			continue
		}
		entries[i] = in.entry(e)
	}
	return entries
}

// nodeAddresses returns the address of the node of each mon. A mon that is listed there uses the host network, whatever
// the CephCluster says now, and has no Service. Rook recognizes it in the same way (rook v1.19
// pkg/operator/ceph/cluster/mon/mon.go).
func nodeAddresses(endpoints *corev1.ConfigMap) map[string]netip.Addr {
	var mapping struct {
		Node map[string]struct{ Address string }
	}
	text := endpoints.Data[rook.EndpointsMappingKey]
	if isTooLong(text) || json.Unmarshal([]byte(text), &mapping) != nil {
		return nil
	}
	addresses := map[string]netip.Addr{}
	for id, node := range mapping.Node {
		addresses[id] = rook.AddressOrNone(node.Address)
	}
	return addresses
}

func (in Input) entry(e Endpoint) monEntry {
	mon := in.Mons[e.ID]
	address, known := mon.ActualAddress()
	if !known && mon.Deployed && slices.Contains(mon.ClusterIPs, e.Addr.Addr()) {
		address, known = Listed(in.Stored)[e.ID]
	}
	isPlanned := LifecycleOf(mon, in.New, e.ID) == Planned
	isChosenByRook := !known && (!isPlanned || mon.Floating || in.AllowsClusterIPs)
	if isChosenByRook || isPlanned && in.KeepsClusterIPs || !CanBeDaemon(in.New, e.ID) {
		return monEntry{Endpoint: e, isReachable: true}
	}
	return monEntry{Endpoint: e, address: address, isReachable: known && address == e.Addr.Addr(), isNew: isPlanned}
}

// newMons returns the new mons that the write adds and that Rook does not reach. Rook repeats a stored mon if it only
// updates another key. But if it reaches no mon at all, it would wait in vain for a stored one too. A stored mon
// without a Service has to pass, because Rook creates the Service only after this write.
func (in Input) newMons(entries []monEntry, reachesAny bool) []monEntry {
	stored := validEntries(in.Stored)
	return slices.DeleteFunc(slices.Clone(entries), func(e monEntry) bool {
		hasService := len(in.Mons[e.ID].ClusterIPs) > 0
		// +guard=mon-without-service
		isRepeated := slices.Contains(stored, e.Endpoint) && (reachesAny || !hasService)
		return !e.isNew || e.isReachable || isRepeated
	})
}

// listedAddress returns the address to store for a mon. If the global IP of a new mon has changed, Rook can already
// have copied the stored one to mon_host, and a mon that starts with that never gets a rank. So the ClusterIP is stored
// first. Admission refuses the mon until Rook has written the list and mon_host again.
func (in Input) listedAddress(e monEntry, stored netip.Addr) netip.Addr {
	clusterIPs := in.Mons[e.ID].ClusterIPs
	if e.isNew && !e.isReachable && stored.IsValid() && stored != e.address && len(clusterIPs) > 0 &&
		!slices.Contains(clusterIPs, stored) {
		return clusterIPs[0]
	}
	return e.address
}

// maxUnverified is more mons than Rook lists. The API server is asked about each.
const maxUnverified = 16

// Unverified returns the IDs of listed mons for which the cache is not enough: mons that were deployed according to
// their ID, and have no Deployment in the cache; and mons with an unknown address that a client other than Rook wrote.
// Such a client is this webhook on another replica, whose cache can be newer.
func (in Input) Unverified() []string {
	var ids []string
	for _, e := range in.entries() {
		isUnknownFromOtherClient := in.ByOtherClient && !e.isReachable && !e.address.IsValid()
		isUnverified := HasHadDeployment(in.New, e.ID) || isUnknownFromOtherClient
		// The leader writes the list a moment after it has begun, reversed or ended a move.
		canHaveMoved := in.ByOtherClient && in.Mons[e.ID].Deployed && e.address.IsValid() && !e.isReachable
		needsRead := isUnverified && !in.Mons[e.ID].Deployed || canHaveMoved
		if needsRead && CanBeDaemon(in.New, e.ID) && !slices.Contains(ids, e.ID) && len(ids) < maxUnverified {
			ids = append(ids, e.ID)
		}
	}
	return ids
}

// isExternal returns whether the mon endpoints, which may be nil, list the mon as one that runs outside of Kubernetes.
func isExternal(endpoints *corev1.ConfigMap, id string) bool {
	if endpoints == nil || isTooLong(endpoints.Data[rook.EndpointsExternalMons]) {
		return false
	}
	return strings.Contains(","+endpoints.Data[rook.EndpointsExternalMons]+",", ","+id+",")
}

// CanBeDaemon returns whether Rook runs the listed mon: it is not external, and has an ID that Rook gives.
func CanBeDaemon(endpoints *corev1.ConfigMap, id string) bool {
	return rook.Mon.IsID(id) && !isExternal(endpoints, id)
}

// ListedDaemons is Listed without the mons that Rook does not run.
func ListedDaemons(endpoints *corev1.ConfigMap) map[string]netip.Addr {
	listed := Listed(endpoints)
	maps.DeleteFunc(listed, func(id string, _ netip.Addr) bool { return !CanBeDaemon(endpoints, id) })
	return listed
}
