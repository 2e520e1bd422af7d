package monlist

import (
	"encoding/json"
	"errors"
	"fmt"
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

// StoredMons maps the ID of each mon to its address in the stored mon list. Rook copies the addresses into other
// objects from its memory, which can be outdated. The Update methods replace the addresses in such a copy with the
// stored ones.
type StoredMons map[string]netip.AddrPort

// ReadStoredMons returns the mons in the ConfigMap, which may be nil. It returns nil if any entry is malformed, because
// a copy that lacks that mon would be worse than the one that Rook wrote.
func ReadStoredMons(endpoints *corev1.ConfigMap) StoredMons {
	if endpoints == nil {
		return nil
	}
	return parseStoredMons(endpoints.Data[rook.EndpointsDataKey])
}

// MonsForCopies returns the addresses to write into the copies. They are those of ReadStoredMons, except that a new mon
// which is temporarily listed at its ClusterIP (see listedAddress) gets its current or last known global IP. If a copy
// had the ClusterIP, Rook's next update would only repeat it, and the API server doesn't send such an update to the
// webhook.
func MonsForCopies(endpoints *corev1.ConfigMap, mons map[string]inventory.Observed) StoredMons {
	stored := ReadStoredMons(endpoints)
	for id, listed := range stored {
		mon := mons[id]
		entry := Input{New: endpoints, Mons: mons}.entry(Endpoint{ID: id, Addr: listed})
		global := mon.Export.GlobalIP
		if !global.IsValid() {
			global = mon.Recorded
		}
		if entry.isNew && global.IsValid() && slices.Contains(mon.ClusterIPs, listed.Addr()) {
			stored[id] = netip.AddrPortFrom(global, listed.Port())
		}
	}
	return stored
}

const (
	// maxCopied is more mons than Rook ever lists. Each entry of the CSI configuration repeats all of them, so a longer
	// list could multiply the size of a review.
	maxCopied = 32
	// maxCSIConfig is what a ConfigMap can hold.
	maxCSIConfig = 1 << 20
)

func parseStoredMons(data string) StoredMons {
	endpoints, err := Parse(data)
	if err != nil || len(endpoints) > maxCopied {
		return nil
	}
	mons := make(StoredMons, len(endpoints))
	for _, e := range endpoints {
		mons[e.ID] = e.Addr
	}
	return mons
}

// UpdateMonHost corrects mon_host in the rook-ceph-config Secret, and reports whether it changed anything.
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

// MonHost returns all mons in the format of Ceph's mon_host option.
func (m StoredMons) MonHost() string {
	var hosts []string
	for _, id := range m.ids() {
		hosts = append(hosts, "["+formatMonHost(m[id])+"]")
	}
	return strings.Join(hosts, ",")
}

// UpdateEndpointSlice corrects the EndpointSlice that has the mons of one IP family, and reports whether it changed
// anything.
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
	// Rook puts all addresses into one endpoint. Drop that if it is empty, because the API server would reject it.
	s.Endpoints[0].Addresses = stored
	s.Endpoints = s.Endpoints[:min(1, len(stored))]
	return true
}

// UpdateCephConnection corrects spec.monitors of a CephConnection, and reports whether it changed anything.
func (m StoredMons) UpdateCephConnection(connection *unstructured.Unstructured) bool {
	written, found, err := unstructured.NestedStringSlice(connection.Object, "spec", "monitors")
	if err != nil || !found {
		return false
	}
	monitors, changed := m.monitors(written)
	return changed && unstructured.SetNestedStringSlice(connection.Object, monitors, "spec", "monitors") == nil
}

// errCSIConfig doesn't quote the malformed JSON, because any client on the network can send any text.
var errCSIConfig = errors.New(rook.EndpointsCSIKey + " is not a JSON list of CephClusters")

// UpdateCSIConfig corrects the mons of each CephCluster in a value of csi-cluster-config-json, and reports whether it
// changed anything. stored is keyed by the namespaces of the CephClusters. An entry that is correct keeps its text.
func UpdateCSIConfig(text string, stored map[string]StoredMons) (updated string, changed bool, err error) {
	if text == "" || strings.TrimSpace(text) == "null" {
		return text, false, nil
	}
	decoder := json.NewDecoder(strings.NewReader(text))
	if first, _ := decoder.Token(); first != json.Delim('[') || !json.Valid([]byte(text)) {
		return text, false, errCSIConfig
	}
	// Only one entry is decoded at a time, because a list of tiny entries would take fifty times its size in memory.
	var entry map[string]json.RawMessage
	var result strings.Builder
	copied := 0
	for decoder.More() {
		start := int(decoder.InputOffset())
		clear(entry)
		if decoder.Decode(&entry) != nil {
			return text, false, errCSIConfig
		}
		if !updateCSIEntry(entry, stored) {
			continue
		}
		replacement, err := json.Marshal(entry)
		if err != nil {
			return text, false, fmt.Errorf("encode an entry of %s: %w", rook.EndpointsCSIKey, err)
		}
		// A comma and spaces can precede the entry.
		start += strings.IndexByte(text[start:], '{')
		result.WriteString(text[copied:start])
		result.Write(replacement)
		copied, changed = int(decoder.InputOffset()), true
		if result.Len() > maxCSIConfig {
			return text, false, errors.New(rook.EndpointsCSIKey + " would be too large with the addresses of the mons")
		}
	}
	return result.String() + text[copied:], changed, nil
}

func updateCSIEntry(entry map[string]json.RawMessage, stored map[string]StoredMons) bool {
	var written []string
	if raw, found := entry["monitors"]; !found || json.Unmarshal(raw, &written) != nil {
		return false
	}
	// A CephCluster's clusterID is its namespace. The entry of a subvolume group or a RADOS namespace has its own
	// clusterID, and names the CephCluster's namespace separately.
	namespace := stringOf(entry["namespace"])
	if namespace == "" {
		namespace = stringOf(entry["clusterID"])
	}
	monitors, changed := stored[namespace].monitors(written)
	if !changed {
		return false
	}
	raw, err := json.Marshal(monitors)
	entry["monitors"] = raw
	return err == nil
}

// monitors returns the endpoints for the CSI drivers, and whether they differ from the written ones. If the CephCluster
// requires msgr2, Rook writes the msgr2 port even for mons that are stored with the msgr1 port, so we do too.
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

// isSameSet compares two lists regardless of their order, because Rook writes the mons in a random order.
func isSameSet(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

func stringOf(raw json.RawMessage) (text string) {
	_ = json.Unmarshal(raw, &text)
	return text
}

// monHostSeparator separates the mons in mon_host: [v2:10.96.0.1:3300,v1:10.96.0.1:6789],[v2:[fd00::2]:3300]
const monHostSeparator = "],["

// MonHosts returns the address of each mon in the rook-ceph-config Secret, by mon ID.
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

// monHosts returns the mon IDs and each mon's part of mon_host, which Rook writes in the same order. It returns nil if
// the Secret isn't in Rook's format.
func monHosts(secret *corev1.Secret) (ids, hosts []string) {
	members := string(secret.Data[rook.MonMembersKey])
	monHost := string(secret.Data[rook.MonHostKey])
	if isTooLong(members) || isTooLong(monHost) {
		return nil, nil
	}
	ids = items(members)
	hosts = strings.Split(strings.Trim(strings.Join(items(monHost), ","), "[]"), monHostSeparator)
	if len(ids) != len(hosts) {
		return nil, nil
	}
	return ids, hosts
}

// hostAddress returns the IP in one mon's part of mon_host, such as "v2:10.96.0.1:3300,v1:10.96.0.1:6789".
func hostAddress(host string) netip.Addr {
	first, _, _ := strings.Cut(host, ",")
	_, endpoint, _ := strings.Cut(first, ":")
	parsed, _ := netip.ParseAddrPort(endpoint)
	return parsed.Addr().Unmap()
}

// formatMonHost returns one mon's part of mon_host. Like Rook, it leaves out the msgr1 address of a mon that is stored
// with the msgr2 port.
func formatMonHost(mon netip.AddrPort) string {
	host := "v2:" + netip.AddrPortFrom(mon.Addr(), rook.MonPortV2).String()
	if mon.Port() != rook.MonPortV2 {
		host += ",v1:" + mon.String()
	}
	return host
}
