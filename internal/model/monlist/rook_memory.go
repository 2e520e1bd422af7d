package monlist

import (
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// RookMemory contains the outdated mon addresses in the memory of Rook's operator, as far as its writes have shown
// them.
type RookMemory struct {
	// Mons are the entries that were corrected when Rook last wrote its memory.
	Mons []Endpoint
	// Operator is the namespace of the operator that wrote them, and Written the time.
	Operator string
	Written  time.Time
	// ReloadRequested is when Rook was last requested to read the mon endpoints again.
	ReloadRequested time.Time
	// TokenCorrectSince is since when the peer token, which Rook writes from the same memory, is correct. It is zero if
	// the token is wrong or unknown.
	TokenCorrectSince time.Time
	// ReconcileTook is the duration of the last full reconcile that the leader observed, or zero.
	ReconcileTook time.Duration
	// MonHost is the progress after a migration of all mons.
	MonHost v1alpha1.MonHost
	// MonRestarts is the progress of the restarts around the replacement of mons.
	MonRestarts v1alpha1.MonRestarts
	// Version is the resource version of the CephClusterAddresses. It is empty if nothing is stored, because no mon had
	// to be corrected yet or because the object was lost.
	Version string
	// Stored is the data in the status, and namespace the UID of the namespace.
	Stored    v1alpha1.RookMemory
	namespace types.UID
}

// ReadRookMemory reads the status of the CephClusterAddresses with that resource version. It ignores data of another
// namespace, which a backup can restore.
func ReadRookMemory(stored v1alpha1.RookMemory, version string, namespace types.UID) RookMemory {
	if isEmpty(stored) || stored.NamespaceUID != namespace {
		return RookMemory{namespace: namespace, Stored: stored}
	}
	mons, _ := Parse(strings.Join(stored.Mons, ","))
	return RookMemory{
		Mons:              mons,
		Operator:          stored.OperatorNamespace,
		Written:           stored.Written.UTC(),
		ReloadRequested:   stored.ReloadRequested.UTC(),
		TokenCorrectSince: stored.PeerTokenCorrectSince.UTC(),
		ReconcileTook:     max(stored.ReconcileTook.Duration, 0),
		MonHost:           stored.MonHost,
		MonRestarts:       stored.MonRestarts,
		Version:           version,
		Stored:            stored,
		namespace:         namespace,
	}
}

// Data returns the data that ReadRookMemory reads.
func (r RookMemory) Data() v1alpha1.RookMemory {
	toSecond := func(t time.Time) metav1.Time { return metav1.NewTime(t.UTC().Truncate(time.Second)) }
	data := v1alpha1.RookMemory{
		OperatorNamespace:     r.Operator,
		Written:               toSecond(r.Written),
		ReloadRequested:       toSecond(r.ReloadRequested),
		PeerTokenCorrectSince: toSecond(r.TokenCorrectSince),
		ReconcileTook:         metav1.Duration{Duration: r.ReconcileTook},
		MonHost:               r.MonHost,
		MonRestarts:           r.MonRestarts,
	}
	for _, mon := range r.Mons {
		data.Mons = append(data.Mons, mon.String())
	}
	if !isEmpty(data) {
		data.NamespaceUID = r.namespace
	}
	return data
}

func isEmpty(data v1alpha1.RookMemory) bool {
	return equality.Semantic.DeepEqual(data, v1alpha1.RookMemory{})
}

// Known returns whether a write of Rook has shown its memory. If not, no mon had to be corrected yet, or the stored
// state is lost.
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
	// ContainsGlobalIP is true if the write contains the global IP of a mon.
	ContainsGlobalIP bool
}

// CanBeInMemory returns the entries that can come from Rook's memory. Rook takes the address of a mon from its Service
// or from the stored mon endpoints (live, which may be nil), and can keep an older one. Another client made up the
// other entries.
func CanBeInMemory(written, before []Endpoint, live *corev1.ConfigMap, mons map[string]inventory.Observed) []Endpoint {
	listed := validEntries(live)
	return slices.DeleteFunc(slices.Clone(written), func(e Endpoint) bool {
		m := mons[e.ID]
		isServices := slices.Contains(m.ClusterIPs, e.Addr.Addr()) && (m.Port == 0 || m.Port == e.Addr.Port())
		return !isServices && !slices.Contains(before, e) && !slices.Contains(listed, e)
	})
}

// After returns Rook's memory after a write, and whether it changed. A write that is not from memory does not show the
// rest of the memory.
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
	// Without a stored state the peer token counts as wrong, so that the first write that shows all of Rook's memory is
	// stored.
	if len(w.Wrong) > 0 || !r.Known() && w.FromMemory && w.ContainsGlobalIP {
		after.Operator = w.Operator
		after.TokenCorrectSince = time.Time{}
		// This time only shows that the operator is running, so it need not be exact.
		if now.Sub(inventory.IgnoreFuture(r.Written, now)) > writtenResolution {
			after.Written = now.UTC().Truncate(time.Second)
		}
	}
	return after, !equality.Semantic.DeepEqual(r.Stored, after.Data())
}

// writtenResolution limits how often the time of a write is stored. Rook writes its list several times in a reconcile.
const writtenResolution = time.Minute
