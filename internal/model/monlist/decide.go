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

// Input is the input of Decide.
type Input struct {
	New *corev1.ConfigMap
	// Stored is the object that New replaces, also if Rook creates an object that exists. It is nil if there is none.
	Stored *corev1.ConfigMap
	Mons   map[string]inventory.Observed
	// SkipReason is the result of SkipReason.
	SkipReason reason.Code
	// HoldEnded is why the request cannot wait longer.
	HoldEnded reason.Code
	// ByOtherClient is true if the client is not Rook. It gets a warning if its write is corrected.
	ByOtherClient bool
	// AllowsClusterIPs is true if a new mon need not wait for a global IP.
	AllowsClusterIPs bool
	// KeepsClusterIPs is true if a new mon doesn't get its global IP even if that is known.
	KeepsClusterIPs bool
}

// SkipReason returns why written mon endpoints are stored as they are, or "". The CephCluster is nil if there is none.
// The input of the mons are by their IDs.
func SkipReason(written *corev1.ConfigMap, cluster *inventory.Cluster, mons map[string]inventory.Observed) reason.Code {
	if cluster != nil {
		return cluster.Unsupported().Code
	}
	if rook.OwnerCluster(written) != "" {
		return ""
	}
	// The script that imports an external cluster creates them before the CephCluster, and without an owner (rook v1.20
	// deploy/examples/external/import-external-cluster.sh). They also have no owner after Rook's guide to restore a
	// deleted CephCluster, but then the mons still run.
	for _, mon := range mons {
		if mon.Deployed {
			return ""
		}
	}
	return reason.ExternalCluster
}

// ContainsGlobalIP returns whether the write contains the global IP of a mon.
func (in Input) ContainsGlobalIP() bool {
	for id, listed := range Listed(in.New) {
		if listed == in.Mons[id].Export.GlobalIP {
			return true
		}
	}
	return false
}

// Decision is the decision on a write of the mon endpoints.
type Decision struct {
	admit.Decision
	// Corrected is the corrected write, or nil. It is also nil with StoreAndRefuse, which stores WithFirstMon.
	Corrected *corev1.ConfigMap
	// Wrong are the entries that were corrected, as the client wrote them.
	Wrong []Endpoint
	// NewMon is the ID of the mon for whose sake the write is held or refused.
	NewMon string
}

// Decide decides on a write of the mon endpoints by the table at monEntry. It only holds or refuses a write that adds a
// new mon, because Rook retries that at once. Every other write must never fail.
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
		// Otherwise Rook would wait for quorum for 20 minutes. After the refusal it reads the stored list.
		return Decision{
			Decision: admit.Decision{Action: admit.StoreAndRefuse, Code: reason.FirstMonStored, Message: fmt.Sprintf(
				"ConfigMap %s/%s %s (mon %q at %s)",
				in.New.Namespace, in.New.Name, reason.FirstMonStored.Sentence(), newMons[0].ID, newMons[0].address)},
			NewMon: newMons[0].ID,
		}
	}
	return in.correct(entries)
}

// correct corrects the mon list and the copy of it for CSI. It does not change what it cannot parse, and reports that.
func (in Input) correct(entries []monEntry) Decision {
	stored, addresses := Listed(in.Stored), map[string]netip.Addr{}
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
	if len(wrong) > 0 || csiChanged {
		d.Action = admit.Rewrite
		d.Code = reason.EndpointsCorrected
		d.Corrected = in.New.DeepCopy()
		d.Corrected.Data[rook.EndpointsDataKey], d.Corrected.Data[rook.EndpointsCSIKey] = data, csi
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
