package monlist

import (
	"maps"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// disasterProtection is the finalizer that Rook puts on the mon list (rook v1.19 pkg/operator/ceph/cluster/mon/mon.go).
const disasterProtection = "ceph.rook.io/disaster-protection"

// WithFirstMon returns the mon list to store so that Rook can start its first mon. It corrects the addresses in live,
// which is the stored ConfigMap or nil, and adds the new mons whose Services the CephCluster owns. It returns nil if
// there is nothing to store, because Rook can already reach a listed mon or because no address is known.
//
// It doesn't use anything from the admission request, because any client on the network can send one.
func WithFirstMon(
	live *corev1.ConfigMap, cluster inventory.Cluster, mons map[string]inventory.Observed,
) *corev1.ConfigMap {
	stored := emptyEndpoints(cluster)
	if live != nil {
		stored = live.DeepCopy()
	}
	if stored.Data == nil {
		stored.Data = map[string]string{}
	}
	if isTooLong(stored.Data[rook.EndpointsDataKey]) {
		return nil
	}
	var endpoints []Endpoint
	changed := false
	for _, e := range (Input{New: stored, Mons: mons}).entries() {
		if e.isReachable {
			return nil
		}
		if e.address.IsValid() {
			e.Addr = netip.AddrPortFrom(e.address, e.Addr.Port())
			changed = true
		}
		endpoints = append(endpoints, e.Endpoint)
	}
	listed := Listed(stored)
	for _, id := range slices.Sorted(maps.Keys(mons)) {
		mon := mons[id]
		if live == nil && mon.Deployed {
			// The list of a running cluster was lost, and an admin has to restore it.
			return nil
		}
		address, known := mon.ActualAddress()
		_, isListed := listed[id]
		hasServiceOfCluster := mon.Port != 0 && mon.ServiceOwner == cluster.UID
		if isListed || mon.Deployed || !known || !hasServiceOfCluster {
			continue
		}
		endpoints = append(endpoints, Endpoint{ID: id, Addr: netip.AddrPortFrom(address, mon.Port)})
		changed = true
	}
	if !changed {
		return nil
	}
	stored.Data[rook.EndpointsDataKey] = Format(endpoints)
	stored.Data[rook.EndpointsCSIKey], _, _ = UpdateCSIConfig(stored.Data[rook.EndpointsCSIKey],
		map[string]StoredMons{stored.Namespace: ReadStoredMons(stored)})
	return stored
}

// emptyEndpoints returns the ConfigMap as Rook stores it before it has any mons.
func emptyEndpoints(cluster inventory.Cluster) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		Namespace:       cluster.Namespace,
		Name:            rook.MonEndpointsName,
		OwnerReferences: []metav1.OwnerReference{inventory.ControlledBy(cluster)},
		Finalizers:      []string{disasterProtection},
		Data: map[string]string{
			rook.EndpointsDataKey:      "",
			rook.EndpointsMaxMonIDKey:  "-1",
			rook.EndpointsMappingKey:   `{"node":{}}`,
			rook.EndpointsOutOfQuorum:  "",
			rook.EndpointsExternalMons: "",
			rook.EndpointsCSIKey:       `[{"clusterID":"` + cluster.Namespace + `","monitors":[],"namespace":""}]`,
		},
	}
}
