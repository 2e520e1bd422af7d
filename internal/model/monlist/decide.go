package monlist

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/admit"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Input is everything that Decide needs to know about one write of the mon list.
type Input struct {
	// New is the ConfigMap as the client sent it.
	New *corev1.ConfigMap
	// Stored is the ConfigMap that New would replace, or nil. It is also set if Rook tries to create a ConfigMap that
	// already exists.
	Stored *corev1.ConfigMap
	// Mons has the state of each mon, by ID.
	Mons map[string]inventory.Observed
	// SkipReason is the result of the SkipReason function.
	SkipReason reason.Code
	// HoldEnded says why the request can't wait any longer, and is empty while it can.
	HoldEnded reason.Code
	// ByOtherClient is true if the client isn't Rook. Such a client gets a warning if its write is corrected.
	ByOtherClient bool
	// AllowsClusterIPs is true if a new mon doesn't have to wait for its global IP.
	AllowsClusterIPs bool
	// KeepsClusterIPs is true if a new mon doesn't get its global IP even if that is known.
	KeepsClusterIPs bool
}

// SkipReason returns why a write of the mon list has to be left alone, or "" if it should be checked. cluster is nil if
// there is no CephCluster, and mons is keyed by ID.
func SkipReason(written *corev1.ConfigMap, cluster *inventory.Cluster, mons map[string]inventory.Observed) reason.Code {
	if cluster != nil {
		return cluster.Unsupported().Code
	}
	if rook.OwnerCluster(written) != "" {
		return ""
	}
	// The script that imports an external cluster creates the ConfigMap without an owner, before the CephCluster exists
	// (rook v1.20 deploy/examples/external/import-external-cluster.sh). The ConfigMap also has no owner while an admin
	// follows Rook's guide to restoring a deleted CephCluster, but in that case the mons are still deployed.
	for _, mon := range mons {
		if mon.Deployed {
			return ""
		}
	}
	return reason.ExternalCluster
}

// ContainsGlobalIP reports whether the write lists at least one mon at its global IP.
func (in Input) ContainsGlobalIP() bool {
	for id, listed := range Listed(in.New) {
		if listed == in.Mons[id].Export.GlobalIP {
			return true
		}
	}
	return false
}

// Decision says what to do with a write of the mon list.
type Decision struct {
	admit.Decision
	// Corrected is the corrected ConfigMap if the action is Rewrite, and otherwise nil. For StoreAndRefuse, the caller
	// stores the result of WithFirstMon instead.
	Corrected *corev1.ConfigMap
	// Wrong are the entries that were corrected, as the client wrote them.
	Wrong []Endpoint
	// NewMon is the ID of the new mon that causes the write to be held or refused.
	NewMon string
}

// Decide returns what to do with a write of the mon list. The comment of monEntry has the rules for a single entry.
//
// A write that adds a new mon is held until that mon's address is known. If Rook couldn't reach any mon at its written
// address, the corrected list is stored and the write is refused, so that Rook reloads it. Rook retries these writes
// immediately. All other writes must never fail, so they are corrected instead.
func Decide(in Input) Decision {
	if in.SkipReason != "" {
		return Decision{Decision: admit.Allowed(in.SkipReason)}
	}
	entries := in.entries()
	reachesAny := slices.ContainsFunc(entries, func(e monEntry) bool { return e.isReachable })
	newMons := in.newMons(entries, reachesAny)
	for _, e := range newMons {
		if !e.address.IsValid() {
			mon := rook.Daemon{Type: rook.Mon, ID: e.ID, Namespace: in.New.Namespace}
			return Decision{
				Decision: admit.HoldOrRefuse(mon, reason.EndpointUnknown, in.Mons[e.ID].Obstacle(mon), in.HoldEnded),
				NewMon:   e.ID,
			}
		}
	}
	if len(newMons) > 0 && !reachesAny {
		// If we only corrected the write, Rook would wait 20 minutes for a quorum at the addresses in its memory. After
		// a refusal, it reads the stored list instead.
		return Decision{
			Action: admit.StoreAndRefuse, Code: reason.FirstMonStored, Message: fmt.Sprintf(
				"ConfigMap %s/%s %s (mon %q at %s)",
				in.New.Namespace, in.New.Name, reason.FirstMonStored.Sentence(), newMons[0].ID, newMons[0].address),
			NewMon: newMons[0].ID,
		}
	}
	return in.correct(entries)
}

// correct returns the decision that corrects the mon list and the CSI configuration in the same ConfigMap. It leaves
// whatever it can't parse unchanged, and reports it as Malformed.
func (in Input) correct(entries []monEntry) Decision {
	stored := Listed(in.Stored)
	addresses := map[string]netip.Addr{}
	var malformed []string
	for _, e := range entries {
		if e.address.IsValid() {
			addresses[e.ID] = in.listedAddress(e, stored[e.ID])
		}
		if !rook.Mon.IsID(e.ID) && !isExternal(in.New, e.ID) {
			malformed = append(malformed,
				fmt.Sprintf("mon endpoint %q has an ID that Rook wouldn't give to a mon and that isn't listed in %s",
					e.Endpoint, rook.EndpointsExternalMons))
		}
	}
	data, wrong, err := Correct(in.New.Data[rook.EndpointsDataKey], addresses)
	csi, csiChanged, csiErr := UpdateCSIConfig(in.New.Data[rook.EndpointsCSIKey],
		map[string]StoredMons{in.New.Namespace: parseStoredMons(data)})
	for _, err := range []error{err, csiErr} {
		if err != nil {
			malformed = append(malformed, strings.ReplaceAll(err.Error(), "\n", "; "))
		}
	}

	d := Decision{Decision: admit.Allowed(reason.AlreadyRight), Wrong: wrong}
	if data != in.New.Data[rook.EndpointsDataKey] || csiChanged {
		d.Action = admit.Rewrite
		d.Code = reason.EndpointsCorrected
		d.Corrected = in.New.DeepCopy()
		d.Corrected.Data[rook.EndpointsDataKey] = data
		d.Corrected.Data[rook.EndpointsCSIKey] = csi
		if in.ByOtherClient {
			d.Code = reason.HandEditCorrected
		}
		if in.ByOtherClient && len(wrong) > 0 {
			d.Message = reason.Shorten(Format(wrong), reason.MaxDetail) +
				" was replaced. To restore the list of an earlier cluster, " +
				"first label the namespace with " + v1alpha1.EnabledLabel + "=false"
		}
	}
	if len(malformed) > 0 {
		d.Code = reason.Malformed
		d.Message = reason.Shorten(strings.Join(malformed, "; "), reason.MaxDetail)
	}
	return d
}
