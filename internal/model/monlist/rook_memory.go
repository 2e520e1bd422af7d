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

// RookMemory describes the mon addresses that Rook's operator has in memory. We can't read that memory, so we infer it
// from the operator's writes of the mon list.
type RookMemory struct {
	// Mons are the outdated entries, which the webhook had to correct when Rook last wrote the list.
	Mons []Endpoint
	// Operator is the namespace of the operator that wrote them, and Written is when it did.
	Operator string
	Written  time.Time
	// ReloadRequested is when the leader last asked Rook to reload the mon list.
	ReloadRequested time.Time
	// TokenCorrectSince is when the peer token became correct. Rook builds that token from the same memory. It is zero
	// if the token is wrong, or if we don't know.
	TokenCorrectSince time.Time
	// ReconcileTook is how long the last full reconcile that the leader observed took, or zero.
	ReconcileTook time.Duration
	// MonHost tracks the restarts that are needed after all mons have changed their addresses.
	MonHost v1alpha1.MonHost
	// MonRestarts tracks the restarts of mons before and after mons are replaced.
	MonRestarts v1alpha1.MonRestarts
	// Version is the resourceVersion of the CephClusterAddresses. It is empty if nothing is stored, either because no
	// entry has needed a correction yet or because the object was lost.
	Version string
	// Stored is the data as it was read from the status.
	Stored v1alpha1.RookMemory
	// namespace is the UID of the namespace, which Data stores along with the other fields.
	namespace types.UID
}

// ReadRookMemory converts status.rookMemory of the CephClusterAddresses with the given resourceVersion. It ignores data
// that was written for a namespace with a different UID, which happens when a backup is restored.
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

// Data returns the value to store in status.rookMemory. It is the inverse of ReadRookMemory.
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

// Known reports whether a write by Rook has shown us its memory. If not, either no entry has needed a correction yet,
// or the stored state was lost.
func (r RookMemory) Known() bool { return !r.Written.IsZero() }

// Stale reports whether Rook has an outdated mon address in memory.
func (r RookMemory) Stale() bool { return len(r.Mons) > 0 }

// OperatorWrite is a write of the mon endpoints by Rook's operator.
type OperatorWrite struct {
	// Operator is the namespace of the operator.
	Operator string
	// FromMemory is true if Rook wrote the whole list from memory, and false if it modified the stored object.
	FromMemory bool
	// Wrong are the corrected entries, as Rook wrote them.
	Wrong []Endpoint
	// ContainsGlobalIP is true if the write contains the global IP of a mon.
	ContainsGlobalIP bool
}

// CanBeInMemory returns those of the written entries that Rook can plausibly have in memory, and drops the ones that
// another client must have made up. Rook gets a mon's address from its Service or from the stored list, and may keep an
// entry that it had before. live is the stored ConfigMap, or nil.
func CanBeInMemory(written, before []Endpoint, live *corev1.ConfigMap, mons map[string]inventory.Observed) []Endpoint {
	listed := validEntries(live)
	return slices.DeleteFunc(slices.Clone(written), func(e Endpoint) bool {
		m := mons[e.ID]
		portMatches := m.Port == 0 || m.Port == e.Addr.Port()
		isFromService := slices.Contains(m.ClusterIPs, e.Addr.Addr()) && portMatches
		return !isFromService && !slices.Contains(before, e) && !slices.Contains(listed, e)
	})
}

// After returns Rook's memory as it is after the write, and whether the stored data has to be updated. A write that
// isn't from memory can only add outdated entries, because it says nothing about the others.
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
	// Without a stored state, the peer token counts as wrong. So record the first write that shows all of Rook's
	// memory, even if it needed no correction.
	isFirstFullWrite := !r.Known() && w.FromMemory && w.ContainsGlobalIP
	if len(w.Wrong) > 0 || isFirstFullWrite {
		after.Operator = w.Operator
		after.TokenCorrectSince = time.Time{}
		// This time only shows that the operator is running, so it need not be exact.
		if now.Sub(inventory.IgnoreFuture(r.Written, now)) > writtenResolution {
			after.Written = now.UTC().Truncate(time.Second)
		}
	}
	return after, !equality.Semantic.DeepEqual(r.Stored, after.Data())
}

// writtenResolution limits how often the time of a write is stored, because Rook writes the list several times in each
// reconcile.
const writtenResolution = time.Minute
