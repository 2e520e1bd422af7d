package peertoken

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Issuer is the current state of the cluster that issued the tokens.
type Issuer struct {
	// Mons are the entries of Rook's mon endpoints.
	Mons []netip.AddrPort
	// KeyGeneration is the current generation of the key (see the KeyGeneration function).
	KeyGeneration int64
}

// State returns the first problem with the recorded tokens, or reason.PeersUpToDate. A stale token takes precedence
// over an invalid record. The result is empty if there are no records, or no mons to compare them with. records may be
// nil.
func State(records *corev1.ConfigMap, now Issuer) reason.Reason {
	if records == nil || len(records.Data) == 0 || len(now.Mons) == 0 {
		return reason.Reason{}
	}
	var stale []reason.Reason
	var invalid reason.Reason
	for _, key := range slices.Sorted(maps.Keys(records.Data)) {
		record, err := parse(records.Data[key])
		if err != nil {
			if invalid.Code == "" {
				invalid = reason.Reason{
					Code:   reason.PeerRecordInvalid,
					Detail: fmt.Sprintf("key %s of ConfigMap %s/%s: %v", key, records.Namespace, records.Name, err),
				}
			}
			continue
		}
		if problem := record.Problem(now); problem.Code != "" {
			stale = append(stale, problem)
		}
	}
	if len(stale) == 0 {
		if invalid.Code != "" {
			return invalid
		}
		return reason.Reason{Code: reason.PeersUpToDate}
	}
	first := stale[0]
	if len(stale) > 1 {
		first.Detail += fmt.Sprintf("; %d tokens are stale", len(stale))
	}
	return first
}

// Problem returns why the token no longer works or is about to stop working, or an empty Reason. A token that still has
// the current addresses of two mons is fine, because it survives the next mon failover.
func (r Record) Problem(now Issuer) reason.Reason {
	if now.KeyGeneration > r.KeyGeneration {
		return reason.Reason{
			Code:   reason.PeerTokenOutdated,
			Detail: fmt.Sprintf("%s has key generation %d instead of %d", r, r.KeyGeneration, now.KeyGeneration),
		}
	}
	all := sets.New[netip.Addr]()
	left := sets.New[netip.Addr]()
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

// serves reports whether a mon listens at the address. Rook only lists one port for each mon, but every mon also serves
// the msgr2 port.
func (i Issuer) serves(address netip.AddrPort) bool {
	return slices.ContainsFunc(i.Mons, func(mon netip.AddrPort) bool {
		isMsgr2OfMon := mon.Addr() == address.Addr() && address.Port() == msgr2Port
		return mon == address || isMsgr2OfMon
	})
}

// maxRecords limits how many records are cached, and with that the memory that each replica needs for them.
const maxRecords = 256

// Trim reduces the ConfigMap to its first maxRecords records for the cache. It blanks a record that is too long, which
// State then reports as invalid.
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
