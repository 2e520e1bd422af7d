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

// disasterProtection is the finalizer of the mon endpoints (rook v1.19 pkg/operator/ceph/cluster/mon/mon.go).
const disasterProtection = "ceph.rook.io/disaster-protection"

// WithFirstMon returns the mon endpoints with which Rook can start its first mon: the stored ones, which may be nil,
// with corrected addresses, and the new mons whose Services the CephCluster owns. It returns nil if nothing has to be
// stored, because Rook reaches a stored mon or no address is known. It uses nothing of the write, because any client in
// the network can send one.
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
			// A person has to restore the lost list.
			return nil
		}
		address, known := mon.ActualAddress()
		if _, isListed := listed[id]; isListed || mon.Deployed || !known || mon.Port == 0 ||
			mon.ServiceOwner != cluster.UID {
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

// emptyEndpoints returns the mon endpoints that Rook stores before the first mon.
func emptyEndpoints(cluster inventory.Cluster) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{
			Namespace:       cluster.Namespace,
			Name:            rook.MonEndpointsName,
			OwnerReferences: []metav1.OwnerReference{inventory.ControlledBy(cluster)},
			Finalizers:      []string{disasterProtection},
		},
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
