package monlist

import (
	"encoding/json"
	"maps"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// monEntry is one mon in a written list, together with what we know about it. The first row that applies decides what
// happens to the entry:
//
//	The mon                                               | Rook can reach it | Its written address
//	------------------------------------------------------+-------------------+--------------------
//	is external, has an ID that Rook wouldn't assign,     | yes               | stays
//	or is listed at the address of its node               |                   |
//	has been deployed at an address that we don't know,   | yes               | stays
//	keeps its ClusterIP, or has its global IP deferred    |                   |
//	is new and has no address yet                         | no                | stays
//	has the written address                               | yes               | stays
//	has a different address                               | no                | is corrected
//
// A mon can be stopped for maintenance before we have recorded its address. Its entry in the stored list then counts
// as its address.
type monEntry struct {
	Endpoint
	// address is the mon's correct address. It is invalid if it is unknown, or if the written address stays.
	address netip.Addr
	// isReachable is true if Rook can reach the mon at the written address.
	isReachable bool
	// isNew is true if the mon has never been deployed.
	isNew bool
}

// entries returns the well-formed entries of the written list.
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

// nodeAddresses returns the address of each mon's node, by mon ID. A mon that is listed at that address uses the host
// network and has no Service, whatever the CephCluster says now. Rook recognizes such a mon in the same way (rook v1.19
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

// entry applies the rules of monEntry to a mon that isn't on the host network.
func (in Input) entry(e Endpoint) monEntry {
	mon := in.Mons[e.ID]
	address, known := mon.ActualAddress()
	if !known && mon.Deployed && slices.Contains(mon.ClusterIPs, e.Addr.Addr()) {
		address, known = Listed(in.Stored)[e.ID]
	}
	isPlanned := LifecycleOf(mon, in.New, e.ID) == Planned
	needsGlobalIP := isPlanned && !mon.Floating && !in.AllowsClusterIPs
	isChosenByRook := !known && !needsGlobalIP
	isDeferred := isPlanned && in.KeepsClusterIPs
	if isChosenByRook || isDeferred || !CanBeDaemon(in.New, e.ID) {
		return monEntry{Endpoint: e, isReachable: true}
	}
	return monEntry{Endpoint: e, address: address, isReachable: known && address == e.Addr.Addr(), isNew: isPlanned}
}

// newMons returns the new mons that the write adds and that Rook can't reach at their written addresses.
//
// An entry that is already stored usually doesn't count, because Rook repeats the list when it only updates another
// key. It does count if Rook can't reach any mon, because Rook would then wait for it in vain. However, a stored mon
// without a Service always has to pass, because Rook only creates the Service after this write.
func (in Input) newMons(entries []monEntry, reachesAny bool) []monEntry {
	stored := validEntries(in.Stored)
	return slices.DeleteFunc(slices.Clone(entries), func(e monEntry) bool {
		hasService := len(in.Mons[e.ID].ClusterIPs) > 0
		// +guard=mon-without-service
		mayPassAgain := reachesAny || !hasService
		isRepeated := slices.Contains(stored, e.Endpoint) && mayPassAgain
		return !e.isNew || e.isReachable || isRepeated
	})
}

// listedAddress returns the address to store for a mon, given the one that is stored now.
//
// That is normally the mon's correct address. But if a new mon's global IP has changed, Rook may already have copied
// the old one into mon_host, and a mon that starts with it never joins the quorum. We then store the ClusterIP first,
// which makes the webhook refuse the mon until Rook has rewritten both the list and mon_host.
func (in Input) listedAddress(e monEntry, stored netip.Addr) netip.Addr {
	clusterIPs := in.Mons[e.ID].ClusterIPs
	isStoredAtLostAddress := stored.IsValid() && stored != e.address && !slices.Contains(clusterIPs, stored)
	if e.isNew && !e.isReachable && isStoredAtLostAddress && len(clusterIPs) > 0 {
		return clusterIPs[0]
	}
	return e.address
}

// maxUnverified limits the live reads that one request can cause. It is more than the number of mons that Rook ever
// lists.
const maxUnverified = 16

// Unverified returns the IDs of the listed mons that have to be read from the API server, because the cache may be
// outdated:
//
//   - The mon's ID says that it has been deployed, but the cache doesn't have its Deployment.
//   - A client other than Rook lists the mon at an address that we don't know yet. That client may be our other pod,
//     whose cache can be newer.
func (in Input) Unverified() []string {
	var ids []string
	for _, e := range in.entries() {
		isUnknownFromOtherClient := in.ByOtherClient && !e.isReachable && !e.address.IsValid()
		isUnverified := HasHadDeployment(in.New, e.ID) || isUnknownFromOtherClient
		// The leader writes the list right after it has begun, reversed or ended a move.
		canHaveMoved := in.ByOtherClient && in.Mons[e.ID].Deployed && e.address.IsValid() && !e.isReachable
		canBeMissingFromCache := isUnverified && !in.Mons[e.ID].Deployed
		needsRead := canBeMissingFromCache || canHaveMoved
		if needsRead && CanBeDaemon(in.New, e.ID) && !slices.Contains(ids, e.ID) && len(ids) < maxUnverified {
			ids = append(ids, e.ID)
		}
	}
	return ids
}

// isExternal reports whether the ConfigMap lists the mon as running outside Kubernetes. The ConfigMap may be nil.
func isExternal(endpoints *corev1.ConfigMap, id string) bool {
	if endpoints == nil || isTooLong(endpoints.Data[rook.EndpointsExternalMons]) {
		return false
	}
	return slices.Contains(items(endpoints.Data[rook.EndpointsExternalMons]), id)
}

// CanBeDaemon reports whether a listed mon can be one that Rook runs. It must not be external, and must have an ID that
// Rook would assign.
func CanBeDaemon(endpoints *corev1.ConfigMap, id string) bool {
	return rook.Mon.IsID(id) && !isExternal(endpoints, id)
}

// ListedDaemons is like Listed, but leaves out the mons that Rook doesn't run.
func ListedDaemons(endpoints *corev1.ConfigMap) map[string]netip.Addr {
	listed := Listed(endpoints)
	maps.DeleteFunc(listed, func(id string, _ netip.Addr) bool { return !CanBeDaemon(endpoints, id) })
	return listed
}
