package inventory

import (
	"bytes"
	"encoding/json"
	"net/netip"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Record is what the leader stores about a daemon.
type Record struct {
	// GlobalIP is the address that the sources report. AddressesStatus has it in another field.
	GlobalIP netip.Addr `json:"-"`
	// Advertised is the address that a mon was created with. It never changes, whatever the sources report later.
	Advertised netip.Addr `json:"advertised,omitzero"`
	// New is true for a mon that was observed before it was created. Its letter does not say whether it was, because a mon with a later
	// letter can be created first.
	New bool `json:"new,omitempty"`
	// Refused is why the sources have no usable address.
	Refused       reason.Code `json:"refused,omitempty"`
	RefusedDetail string      `json:"refusedDetail,omitempty"`
	// OrphanedSince is when the daemon was first missing.
	OrphanedSince time.Time `json:"orphanedSince,omitzero"`
	// Migration and Asked are the progress of the migration.
	Migration Migration `json:"migration,omitzero"`
	Asked     Asked     `json:"asked,omitzero"`
}

// usual returns the record of a healthy daemon, of which only the global IP is stored.
func usual(kind rook.Type, address netip.Addr) Record {
	if kind == rook.Mon {
		return Record{GlobalIP: address, Advertised: address}
	}
	return Record{GlobalIP: address}
}

// AddressesStatus is the status of an object of AddressesKind.
type AddressesStatus struct {
	// ObservedGeneration is the generation of the object. Its spec is empty.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// NamespaceUID is the UID of the namespace. A status that was restored in another cluster has another one, and is ignored.
	NamespaceUID types.UID `json:"namespaceUID,omitempty"`
	// ObjectUID is the UID of the object. An object that was restored in the same namespace has another one, and its status is ignored too.
	ObjectUID types.UID `json:"objectUID,omitempty"`
	// Total is the number of daemons, and AtGlobalIPs that of the healthy ones.
	Total       int `json:"total"`
	AtGlobalIPs int `json:"atGlobalIPs"`
	// Daemons has the global IP of each daemon, for example osd-7: 242.0.0.9.
	Daemons map[string]string `json:"daemons,omitempty"`
	// Details has the records that differ from that of a healthy daemon.
	Details map[string]Record `json:"details,omitempty"`
	// Unhealthy has the state of each daemon that is not healthy.
	Unhealthy map[string]reason.Code `json:"unhealthy,omitempty"`
	// Denied has the writes of the leader that the API server denies.
	Denied []Denial `json:"denied,omitempty"`
	// RookMemory is written by admission. ReadMemory reads it.
	RookMemory map[string]string  `json:"rookMemory,omitempty"`
	Conditions []metav1.Condition `json:"conditions"`
}

// StoredName returns the name of a daemon in the status: osd-7 for rook-ceph-osd-7.
func StoredName(name string) string { return strings.TrimPrefix(name, rook.NamePrefix) }

// Store adds a record to the status. The name is that of the daemon's objects.
func (s *AddressesStatus) Store(name string, r Record) {
	kind, _, _ := rook.ParseName(name)
	if r.GlobalIP.IsValid() {
		if s.Daemons == nil {
			s.Daemons = map[string]string{}
		}
		s.Daemons[StoredName(name)] = r.GlobalIP.String()
		if r == usual(kind, r.GlobalIP) {
			return
		}
	}
	if r == (Record{}) {
		return
	}
	if s.Details == nil {
		s.Details = map[string]Record{}
	}
	r.RefusedDetail = reason.Shorten(r.RefusedDetail, reason.MaxDetail)
	s.Details[StoredName(name)] = r
}

// Records returns the stored records by the names of the daemons' objects.
func (s *AddressesStatus) Records() map[string]Record {
	records := make(map[string]Record, len(s.Daemons)+len(s.Details))
	for stored, address := range s.Daemons {
		name, ip := rook.NamePrefix+stored, rook.AddressOrNone(address)
		if kind, _, known := rook.ParseName(name); known && ip.IsValid() {
			records[name] = usual(kind, ip)
		}
	}
	for stored, r := range s.Details {
		name := rook.NamePrefix + stored
		if _, _, known := rook.ParseName(name); known {
			r.GlobalIP = records[name].GlobalIP
			if !r.Refused.Known() {
				r.Refused, r.RefusedDetail = "", ""
			}
			records[name] = r
		}
	}
	return records
}

// Equal returns whether two statuses are stored as the same text.
func (s *AddressesStatus) Equal(other *AddressesStatus) bool {
	a, errA := json.Marshal(s)
	b, errB := json.Marshal(other)
	return errA == nil && errB == nil && bytes.Equal(a, b)
}

// Migration is the progress of the replacement of a mon. For an MDS or mgr, only Failed and RetryAt are used.
type Migration struct {
	// Since is when the replacement began, or zero. It is stored just before the mon is stopped.
	Since time.Time `json:"since,omitzero"`
	// Generation is the generation of the Deployment before the mon was stopped. If it has not changed, the mon was not stopped yet.
	Generation int64 `json:"generation,omitempty"`
	// Newest is the ID of the newest mon at that time.
	Newest string `json:"newest,omitempty"`
	// Undone is how often Rook has started the mon again.
	Undone int `json:"undone,omitempty"`
	// Failed is the number of failed replacements, or of failed starts at a global IP, and RetryAt the time of the next one.
	Failed  int       `json:"failed,omitempty"`
	RetryAt time.Time `json:"retryAt,omitzero"`
}

// UnderWay returns whether the replacement has begun and not ended.
func (m Migration) UnderWay() bool { return !m.Since.IsZero() }

// Asked is the last write of the leader that made admission change the address of a daemon other than a mon.
type Asked struct {
	// For is its new global IP, or none for the pod IP.
	For netip.Addr `json:"for"`
	At  time.Time  `json:"at"`
}
