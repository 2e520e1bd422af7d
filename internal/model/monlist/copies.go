package monlist

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// StoredMons are the mons of ConfigMap MonEndpointsName by ID. Rook copies them into other objects from its memory,
// which can be outdated. The functions below replace such a copy with the stored mons.
type StoredMons map[string]netip.AddrPort

// ReadStoredMons returns the mons of the ConfigMap, which may be nil. It returns none if an entry is malformed, because
// a copy without that mon would be worse than the one that Rook wrote.
func ReadStoredMons(endpoints *corev1.ConfigMap) StoredMons {
	if endpoints == nil {
		return nil
	}
	return parseStoredMons(endpoints.Data[rook.EndpointsDataKey])
}

// MonsForCopies is ReadStoredMons, but a new mon that waits at its ClusterIP (see listedAddress) has its global IP, or
// the last known one. Rook would repeat the ClusterIP in a copy, and admission does not see such an update.
func MonsForCopies(endpoints *corev1.ConfigMap, mons map[string]inventory.Observed) StoredMons {
	stored := ReadStoredMons(endpoints)
	for id, listed := range stored {
		mon, entry := mons[id], Input{New: endpoints, Mons: mons}.entry(Endpoint{ID: id, Addr: listed})
		if global := cmp.Or(mon.Export.GlobalIP, mon.Recorded); entry.isNew && global.IsValid() &&
			slices.Contains(mon.ClusterIPs, listed.Addr()) {
			stored[id] = netip.AddrPortFrom(global, listed.Port())
		}
	}
	return stored
}

func parseStoredMons(data string) StoredMons {
	endpoints, err := Parse(data)
	if err != nil {
		return nil
	}
	mons := make(StoredMons, len(endpoints))
	for _, e := range endpoints {
		mons[e.ID] = e.Addr
	}
	return mons
}

// UpdateMonHost updates mon_host in Secret ConfigSecretName and returns whether it changed.
func (m StoredMons) UpdateMonHost(secret *corev1.Secret) bool {
	ids, hosts := monHosts(secret)
	changed := false
	for i, id := range ids {
		if mon, stored := m[id]; stored && hostAddress(hosts[i]) != mon.Addr() {
			hosts[i] = formatMonHost(mon)
			changed = true
		}
	}
	if changed {
		secret.Data[rook.MonHostKey] = []byte("[" + strings.Join(hosts, monHostSeparator) + "]")
	}
	return changed
}

// MonHost returns a mon_host with all mons.
func (m StoredMons) MonHost() string {
	var hosts []string
	for _, id := range m.ids() {
		hosts = append(hosts, "["+formatMonHost(m[id])+"]")
	}
	return strings.Join(hosts, ",")
}

// UpdateEndpointSlice updates the EndpointSlice of the mons for one IP family and returns whether it changed.
func (m StoredMons) UpdateEndpointSlice(s *discoveryv1.EndpointSlice) bool {
	var written, stored []string
	for _, e := range s.Endpoints {
		written = append(written, e.Addresses...)
	}
	for _, id := range m.ids() {
		if address := m[id].Addr(); address.Is4() == (s.AddressType == discoveryv1.AddressTypeIPv4) {
			stored = append(stored, address.String())
		}
	}
	if len(m) == 0 || len(s.Endpoints) == 0 || isSameSet(written, stored) {
		return false
	}
	// Rook writes one endpoint. An endpoint without addresses is invalid.
	s.Endpoints[0].Addresses = stored
	s.Endpoints = s.Endpoints[:min(1, len(stored))]
	return true
}

// UpdateCephConnection updates spec.monitors of a CephConnection and returns whether it changed.
func (m StoredMons) UpdateCephConnection(connection *unstructured.Unstructured) bool {
	written, found, err := unstructured.NestedStringSlice(connection.Object, "spec", "monitors")
	if err != nil || !found {
		return false
	}
	monitors, changed := m.monitors(written)
	return changed && unstructured.SetNestedStringSlice(connection.Object, monitors, "spec", "monitors") == nil
}

// errCSIConfig does not quote the JSON, because an unknown client can send any text.
var errCSIConfig = errors.New(rook.EndpointsCSIKey + " is not a JSON list of CephClusters")

// UpdateCSIConfig returns a csi-cluster-config-json with the stored mons of each CephCluster, and whether it changed.
// The keys of stored are the namespaces of the CephClusters.
func UpdateCSIConfig(text string, stored map[string]StoredMons) (updated string, changed bool, err error) {
	if text == "" {
		return text, false, nil
	}
	var entries []map[string]json.RawMessage
	if json.Unmarshal([]byte(text), &entries) != nil {
		return text, false, errCSIConfig
	}
	for _, entry := range entries {
		changed = updateCSIEntry(entry, stored) || changed
	}
	if !changed {
		return text, false, nil
	}
	replacement, err := json.Marshal(entries)
	return string(replacement), err == nil, err
}

func updateCSIEntry(entry map[string]json.RawMessage, stored map[string]StoredMons) bool {
	var written []string
	if raw, found := entry["monitors"]; !found || json.Unmarshal(raw, &written) != nil {
		return false
	}
	// The entry of a subvolume group or RADOS namespace has its own ID, and the namespace of the CephCluster.
	namespace := cmp.Or(stringOf(entry["namespace"]), stringOf(entry["clusterID"]))
	monitors, changed := stored[namespace].monitors(written)
	if !changed {
		return false
	}
	raw, err := json.Marshal(monitors)
	entry["monitors"] = raw
	return err == nil
}

// monitors returns the endpoints for the CSI drivers, and whether they differ from those that Rook wrote. If the
// CephCluster requires msgr2, Rook writes its port for mons that are stored with the port of msgr1.
func (m StoredMons) monitors(written []string) (monitors []string, changed bool) {
	hasPort := func(port string) bool {
		return slices.ContainsFunc(written, func(endpoint string) bool { return strings.HasSuffix(endpoint, port) })
	}
	requiresMsgr2 := hasPort(":3300") && !hasPort(":6789")
	for _, id := range m.ids() {
		mon := m[id]
		if requiresMsgr2 && mon.Port() == rook.MonPortV1 {
			mon = netip.AddrPortFrom(mon.Addr(), rook.MonPortV2)
		}
		monitors = append(monitors, mon.String())
	}
	return monitors, len(m) > 0 && !isSameSet(written, monitors)
}

func (m StoredMons) ids() []string { return slices.Sorted(maps.Keys(m)) }

// isSameSet ignores the order, which is random in what Rook writes.
func isSameSet(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

func stringOf(raw json.RawMessage) (text string) {
	_ = json.Unmarshal(raw, &text)
	return text
}

// monHostSeparator separates the mons in mon_host: [v2:10.96.0.1:3300,v1:10.96.0.1:6789],[v2:[fd00::2]:3300]
const monHostSeparator = "],["

// MonHosts returns the address of each mon in Secret ConfigSecretName.
func MonHosts(secret *corev1.Secret) map[string]netip.Addr {
	ids, hosts := monHosts(secret)
	addresses := map[string]netip.Addr{}
	for i, id := range ids {
		if address := hostAddress(hosts[i]); address.IsValid() {
			addresses[id] = address
		}
	}
	return addresses
}

// monHosts returns the mon IDs and the part of mon_host for each. Rook writes both in the same order. It returns none
// if the Secret was not written by Rook.
func monHosts(secret *corev1.Secret) (ids, hosts []string) {
	members, monHost := string(secret.Data[rook.MonMembersKey]), string(secret.Data[rook.MonHostKey])
	if isTooLong(members) || isTooLong(monHost) {
		return nil, nil
	}
	ids = strings.Split(members, ",")
	hosts = strings.Split(strings.Trim(monHost, "[]"), monHostSeparator)
	if len(ids) != len(hosts) {
		return nil, nil
	}
	return ids, hosts
}

// hostAddress returns the address of v2:10.96.0.1:3300,v1:10.96.0.1:6789
func hostAddress(host string) netip.Addr {
	first, _, _ := strings.Cut(host, ",")
	_, endpoint, _ := strings.Cut(first, ":")
	parsed, _ := netip.ParseAddrPort(endpoint)
	return parsed.Addr().Unmap()
}

// formatMonHost omits msgr1 for a mon that is stored with the port of msgr2, as Rook does.
func formatMonHost(mon netip.AddrPort) string {
	host := "v2:" + netip.AddrPortFrom(mon.Addr(), rook.MonPortV2).String()
	if mon.Port() != rook.MonPortV2 {
		host += ",v1:" + mon.String()
	}
	return host
}
