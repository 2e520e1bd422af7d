package peertoken

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Issuer is the present state of the cluster that issued the tokens.
type Issuer struct {
	// Mons are the entries of Rook's mon endpoints.
	Mons []netip.AddrPort
	// KeyGeneration is the result of the function KeyGeneration.
	KeyGeneration int64
}

// State returns the first problem of the recorded tokens, or reason.PeersUpToDate. A stale token comes before an
// invalid record. The State is empty if there is no record, or no mon to compare with. records can be nil.
func State(records *corev1.ConfigMap, now Issuer) reason.Reason {
	if records == nil || len(records.Data) == 0 || len(now.Mons) == 0 {
		return reason.Reason{}
	}
	var stale []reason.Reason
	var invalid reason.Reason
	for _, key := range slices.Sorted(maps.Keys(records.Data)) {
		record, err := parse(records.Data[key])
		if err != nil {
			invalid = cmp.Or(invalid, reason.Reason{
				Code:   reason.PeerRecordInvalid,
				Detail: fmt.Sprintf("key %s of ConfigMap %s/%s: %v", key, records.Namespace, records.Name, err),
			})
		} else if problem := record.Problem(now); problem.Code != "" {
			stale = append(stale, problem)
		}
	}
	if len(stale) == 0 {
		return cmp.Or(invalid, reason.Reason{Code: reason.PeersUpToDate})
	}
	first := stale[0]
	if len(stale) > 1 {
		first.Detail += fmt.Sprintf("; %d tokens are stale", len(stale))
	}
	return first
}

// Problem returns why the token no longer works or is about to stop working, or an empty Reason. A token with two
// living mons has no problem, because it survives the next failover.
func (r Record) Problem(now Issuer) reason.Reason {
	if now.KeyGeneration > r.KeyGeneration {
		return reason.Reason{
			Code:   reason.PeerTokenOutdated,
			Detail: fmt.Sprintf("%s has key generation %d instead of %d", r, r.KeyGeneration, now.KeyGeneration),
		}
	}
	all, left := sets.New[netip.Addr](), sets.New[netip.Addr]()
	for _, mon := range r.Mons {
		all.Insert(mon.Addr())
		if now.serves(mon) {
			left.Insert(mon.Addr())
		}
	}
	if left.Len() < all.Len() && left.Len() <= 1 {
		return reason.Reason{
			Code:   reason.PeerTokenOutdated,
			Detail: fmt.Sprintf("%s has a current address for %d of its %d mons", r, left.Len(), all.Len()),
		}
	}
	return reason.Reason{}
}

// serves returns whether a mon listens at the address. Rook lists one port, and every mon also serves msgr2.
func (i Issuer) serves(address netip.AddrPort) bool {
	return slices.ContainsFunc(i.Mons, func(mon netip.AddrPort) bool {
		return mon == address || (mon.Addr() == address.Addr() && address.Port() == msgr2Port)
	})
}

// maxRecords limits the records that are read, and so the memory of each replica.
const maxRecords = 256

// Trim keeps the records of the ConfigMap. It empties one that is too long, which State then reports.
func Trim(records *corev1.ConfigMap) *corev1.ConfigMap {
	trimmed := &corev1.ConfigMap{ObjectMeta: rook.TrimMeta(records.ObjectMeta), Data: map[string]string{}}
	keys := slices.Sorted(maps.Keys(records.Data))
	for _, key := range keys[:min(len(keys), maxRecords)] {
		trimmed.Data[key] = ""
		if value := records.Data[key]; len(value) <= rook.MaxText {
			trimmed.Data[key] = value
		}
	}
	return trimmed
}
