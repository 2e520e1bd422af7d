package monlist

import (
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// The keys of AddressesStatus.RookMemory.
const (
	monsKey            = "mons"
	operatorKey        = "operatorNamespace"
	writtenKey         = "written"
	reloadRequestedKey = "reloadRequested"
	tokenCorrectKey    = "peerTokenCorrectSince"
	reconcileTookKey   = "reconcileTook"
	namespaceUIDKey    = "namespaceUID"
)

// RookMemory contains the outdated mon addresses in the memory of Rook's operator, as far as its writes have shown them.
type RookMemory struct {
	// Mons are the entries that were corrected when Rook last wrote its memory.
	Mons []Endpoint
	// Operator is the namespace of the operator that wrote them, and Written the time.
	Operator string
	Written  time.Time
	// ReloadRequested is when Rook was last requested to read the mon endpoints again.
	ReloadRequested time.Time
	// TokenCorrectSince is since when the peer token, which Rook writes from the same memory, is correct. It is zero if the token is
	// wrong or unknown.
	TokenCorrectSince time.Time
	// ReconcileTook is the duration of the last full reconcile that the leader observed, or zero.
	ReconcileTook time.Duration
	// Version is the resource version of the CephClusterAddresses. It is empty if nothing is stored, because no mon had to be corrected
	// yet or because the object was lost.
	Version string
	// Stored is the data in the status, and namespace the UID of the namespace.
	Stored    map[string]string
	namespace types.UID
}

// ReadRookMemory reads the status of the CephClusterAddresses with that resource version. It ignores data of another namespace, which a
// backup can restore.
func ReadRookMemory(memory map[string]string, version string, namespace types.UID) RookMemory {
	if len(memory) == 0 || memory[namespaceUIDKey] != string(namespace) {
		return RookMemory{namespace: namespace, Stored: memory}
	}
	mons, _ := Parse(memory[monsKey])
	took, _ := time.ParseDuration(memory[reconcileTookKey])
	return RookMemory{
		namespace: namespace, Stored: memory,
		Mons:              mons,
		Operator:          memory[operatorKey],
		Written:           rook.TimeOrNone(memory[writtenKey]),
		ReloadRequested:   rook.TimeOrNone(memory[reloadRequestedKey]),
		TokenCorrectSince: rook.TimeOrNone(memory[tokenCorrectKey]),
		ReconcileTook:     max(took, 0),
		Version:           version,
	}
}

// Data returns the data that ReadRookMemory reads.
func (r RookMemory) Data() map[string]string {
	data := map[string]string{
		monsKey:            Format(r.Mons),
		operatorKey:        r.Operator,
		writtenKey:         timeText(r.Written),
		reloadRequestedKey: timeText(r.ReloadRequested),
		tokenCorrectKey:    timeText(r.TokenCorrectSince),
	}
	maps.DeleteFunc(data, func(_, value string) bool { return value == "" })
	if r.ReconcileTook > 0 {
		data[reconcileTookKey] = r.ReconcileTook.String()
	}
	if len(data) > 0 && r.namespace != "" {
		data[namespaceUIDKey] = string(r.namespace)
	}
	return data
}

// Known returns whether a write of Rook has shown its memory. If not, no mon had to be corrected yet, or the stored state is lost.
func (r RookMemory) Known() bool { return !r.Written.IsZero() }

// Stale returns whether Rook has an outdated address of a mon in its memory.
func (r RookMemory) Stale() bool { return len(r.Mons) > 0 }

// OperatorWrite is a write of the mon endpoints by Rook's operator.
type OperatorWrite struct {
	// Operator is the namespace of the operator.
	Operator string
	// FromMemory is true if Rook wrote its whole memory, and false if it changed a part of the stored object.
	FromMemory bool
	// Wrong are the corrected entries, as Rook wrote them.
	Wrong []Endpoint
	// NamesGlobalIP is true if the write contains the global IP of a mon.
	NamesGlobalIP bool
}

// CanBeInMemory returns the entries that can come from Rook's memory. Rook takes the address of a mon from its Service or from the
// stored mon endpoints (live, which may be nil), and can keep an older one. Another client made up the other entries.
func CanBeInMemory(written, before []Endpoint, live *corev1.ConfigMap, mons map[string]inventory.Daemon) []Endpoint {
	listed := validEntries(live)
	return slices.DeleteFunc(slices.Clone(written), func(e Endpoint) bool {
		m := mons[e.ID]
		isServices := slices.Contains(m.ClusterIPs, e.Addr.Addr()) && (m.Port == 0 || m.Port == e.Addr.Port())
		return !isServices && !slices.Contains(before, e) && !slices.Contains(listed, e)
	})
}

// After returns Rook's memory after a write, and whether it changed. A write that is not from memory does not show the rest of the
// memory.
func (r RookMemory) After(w OperatorWrite, now time.Time) (RookMemory, bool) {
	// Like Rook, use the last of several entries with the same ID.
	reported := slices.Clone(w.Wrong)
	slices.Reverse(reported)
	if !w.FromMemory {
		reported = append(reported, r.Mons...)
	}
	slices.SortStableFunc(reported, func(a, b Endpoint) int { return strings.Compare(a.ID, b.ID) })
	after := r
	after.Mons = slices.CompactFunc(reported, func(a, b Endpoint) bool { return a.ID == b.ID })
	// Without a stored state the peer token counts as wrong, so that the first write that shows all of Rook's memory is stored.
	if len(w.Wrong) > 0 || !r.Known() && w.FromMemory && w.NamesGlobalIP {
		after.Operator, after.TokenCorrectSince = w.Operator, time.Time{}
		// This time only shows that the operator is running, so it need not be exact.
		if now.Sub(r.Written) > writtenGrain {
			after.Written = now.UTC().Truncate(time.Second)
		}
	}
	return after, !maps.Equal(r.Stored, after.Data())
}

// writtenGrain limits how often the time of a write is stored. Rook writes its list several times in a reconcile.
const writtenGrain = time.Minute

func timeText(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.UTC().Format(time.RFC3339)
}
