// Package status writes the status of CephClusterAddresses objects, tests whether the daemons answer at their global
// IPs, and exposes their state as metrics. It only reports: the diagnosis comes from package health, and the exporter
// and the migration make the changes.
//
// The status holds the record of every daemon and the conditions that GitOps tools wait for. This package's controller
// only runs on the leader.
package status

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
)

// Input is everything that Decide needs to know about a namespace.
type Input struct {
	inventory.Snapshot
	// RookMemory lists the outdated mon addresses that Rook's operator still has in memory.
	RookMemory monlist.RookMemory
	// Migration is the state of the migration, or nil if this leader hasn't examined it yet.
	Migration *v1alpha1.MigrationStatus
	// Attempts are the results of connecting to the mons, or nil if these checks are disabled.
	Attempts Attempts
	// Routes are the results of connecting to the other daemons, or nil if these checks are disabled.
	Routes Routes
	// Unserved is the result of view.View.Unserved.
	Unserved map[string]reason.Reason
	// Node is the node from which the connections are made, or empty if it is unknown.
	Node string
	// Name and Generation come from the metadata of the CephClusterAddresses object.
	Name       string
	Generation int64
}

// Decide computes the new status of a CephClusterAddresses object from the previous one. It merges in the results of
// the connection checks, diagnoses the cluster, lists the daemons and finally sets the conditions. A condition whose
// status doesn't change keeps its lastTransitionTime.
func Decide(in Input, before v1alpha1.CephClusterAddressesStatus, now time.Time) v1alpha1.CephClusterAddressesStatus {
	// Drop conditions that another client or another release has added, because nothing would keep them up to date.
	own := slices.DeleteFunc(slices.Clone(before.Conditions), func(c metav1.Condition) bool {
		return !slices.Contains(conditionTypes, c.Type)
	})
	after := v1alpha1.CephClusterAddressesStatus{
		ObservedGeneration: in.Generation, NamespaceUID: in.NamespaceUID, RookMemory: before.RookMemory,
		Globalnet: before.Globalnet || in.HasGlobalnet, Conditions: own,
	}
	if in.skipReason().Code == "" {
		after.Migration = in.latestMigration(before)
	}
	after.UnreachableMons = in.unreachableMons(before.UnreachableMons, now)
	after.Unchecked = in.unchecked(before.Unchecked)
	after.UnreachableFrom = in.unreachableFrom(before)
	after.NewAddressesUnreachable = in.areNewAddressesUnreachable(before, after)
	observed := in.healthInput(before, after, now)
	after.Rejected = observed.Rejections()
	diagnosis := health.Diagnose(observed)
	after.Since = diagnosis.Since
	switch {
	case !in.Enabled:
		// Keep the records, because they are needed if the namespace is enabled again.
		after.Daemons = before.Daemons
		after.Details = before.Details
		after.Provider = before.Provider
		after.CIDR = before.CIDR
	case in.Cluster == nil || in.Cluster.Name == in.Name:
		in.addDaemons(&after, diagnosis)
		after.Guarded = in.Guarded()
	}
	addresses := in.addresses(diagnosis, observed)
	after.AddressesComplete = addresses.code == reason.OK
	conditions := []metav1.Condition{in.ready(addresses, diagnosis, after.UnreachableMons), healthyCondition(diagnosis)}
	// Ready doesn't depend on PeersUpToDate. Only the peer can fix an outdated token, and a GitOps sync of this cluster
	// must not wait for that.
	if current := in.peerTokens(); current != nil {
		conditions = append(conditions, *current)
	} else {
		meta.RemoveStatusCondition(&after.Conditions, v1alpha1.ConditionPeersUpToDate)
	}
	for _, condition := range conditions {
		condition.ObservedGeneration = in.Generation
		condition.LastTransitionTime = metav1.Time{Time: now.UTC().Truncate(time.Second)}
		meta.SetStatusCondition(&after.Conditions, condition)
	}
	return after
}

// latestMigration returns the state of the migration, or the stored state if this leader hasn't examined it yet.
func (in Input) latestMigration(before v1alpha1.CephClusterAddressesStatus) *v1alpha1.MigrationStatus {
	if in.Migration != nil {
		return in.Migration
	}
	return before.Migration
}

// healthInput builds the input for the diagnosis, including the findings that the new status is about to report.
func (in Input) healthInput(before, after v1alpha1.CephClusterAddressesStatus, now time.Time) health.Input {
	observed := health.Input{Snapshot: in.Snapshot, RookMemory: in.RookMemory, Unserved: in.Unserved, Now: now}
	if in.Cluster != nil && in.Cluster.Name != in.Name {
		observed.Cluster = nil
		observed.Daemons = nil
	}
	observed.Reported.Migration = in.latestMigration(before)
	observed.Reported.Unhealthy = in.Routes.unreachable(before.Unhealthy)
	observed.Reported.Rejected = before.Rejected
	observed.Reported.Since = maps.Clone(before.Since)
	if in.Migration != nil && before.Migration != nil && in.Migration.Remaining < before.Migration.Remaining {
		delete(observed.Reported.Since, health.MigrationKey)
	}
	observed.Reported.AddressesComplete = before.AddressesComplete
	observed.Reported.UnreachableMons = after.UnreachableMons
	observed.Reported.UnreachableFrom = after.UnreachableFrom
	observed.Reported.Unchecked = after.Unchecked
	return observed
}

// addDaemons fills in the record of each daemon, the state of each unhealthy daemon, and the totals.
func (in Input) addDaemons(status *v1alpha1.CephClusterAddressesStatus, diagnosis health.Diagnosis) {
	if in.Cluster != nil {
		status.Provider = in.Cluster.Provider.Name
		if in.Cluster.Provider.Range.IsValid() {
			status.CIDR = in.Cluster.Provider.Range.String()
		}
	}
	status.Unhealthy = map[string]reason.Code{}
	status.Denied = store.DeniedWrites(in.Denied[:min(len(in.Denied), maxDenied)])
	for _, d := range diagnosis.Daemons {
		record := d.Observed.Export.Record
		if len(status.Details) >= maxDetails && !record.OrphanedSince.IsZero() {
			// With many bogus exports, the object would otherwise exceed etcd's size limit.
			continue
		}
		name := d.Observed.Daemon.Name()
		store.AddRecord(status, name, record)
		if !diagnosis.IsSkipped && d.Class != reason.Healthy {
			status.Unhealthy[store.Key(name)] = d.Code
		}
	}
	if !diagnosis.IsSkipped {
		status.Total, status.AtGlobalIPs = diagnosis.Count()
	}
}

var conditionTypes = []string{v1alpha1.ConditionReady, v1alpha1.ConditionHealthy, v1alpha1.ConditionPeersUpToDate}

const (
	// maxDetails is the number of detailed records after which orphans are left out.
	maxDetails = 500
	// maxDenied is the maximum number of denied writes in the status.
	maxDenied = 100
	// maxMessage is the maximum length of each cause in a condition's message, and maxNamed is the maximum number of
	// daemons that it names.
	maxMessage = 1000
	maxNamed   = 3
)

// skipReason returns why rook-clusterset skips the CephCluster that the object is named after, or an empty Reason if it
// doesn't.
func (in Input) skipReason() reason.Reason {
	if in.Cluster != nil && in.Cluster.Name != in.Name {
		in.Cluster = nil
	}
	return in.SkipReason()
}

// check is the result of one of the checks behind the Ready condition. Its code is reason.OK if the check passed.
type check struct {
	code    reason.Code
	message string
}

// ready returns the Ready condition. Its reason comes from the first failed check, but its message describes all of
// them, so that a long-standing problem with one daemon doesn't hide a wrong peer token or unreachable mons.
func (in Input) ready(
	addresses check, diagnosis health.Diagnosis, unreachable *v1alpha1.UnreachableMons,
) metav1.Condition {
	var failed []check
	if addresses.code != reason.OK {
		failed = append(failed, addresses)
	}
	// If the cluster isn't meant to serve peers at all, the address check has already reported that.
	servesPeers := !diagnosis.IsSkipped && in.Cluster.Goal().ExcludesPeers.Code == ""
	if servesPeers && diagnosis.Token.Code != reason.PeerTokenRight {
		failed = append(failed, check{diagnosis.Token.Code, diagnosis.Token.Message})
	}
	// The leader doesn't connect to the mons of a disabled namespace, so its last result may be stale.
	if unreachable != nil && in.Enabled {
		failed = append(failed, check{unreachable.Reason, unreachable.Message})
	}
	if len(failed) == 0 {
		return metav1.Condition{
			Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue, Reason: reason.OK.Event(),
			Message: addresses.message,
		}
	}
	messages := make([]string, len(failed))
	for i, c := range failed {
		messages[i] = reason.Shorten(c.message, maxMessage)
	}
	return metav1.Condition{
		Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: failed[0].code.Event(),
		Message: strings.Join(messages, ". "),
	}
}

// addresses checks that the CephCluster has all of its mons and that every daemon is healthy. Once the check has
// passed, it keeps passing while Rook reconciles, as long as no daemon changes.
func (in Input) addresses(diagnosis health.Diagnosis, observed health.Input) check {
	why := in.skipReason()
	if why.Code == "" {
		why = cmp.Or(in.Cluster.Goal().ExcludesPeers, in.Cluster.NetworkProblem(), in.Cluster.PortProblem(),
			in.ProviderProblem)
	}
	if why.ClusterCause != 0 {
		return check{why.Code, in.Cluster.Describe(why)}
	}
	if why.Code != "" {
		return check{why.Code, "CephCluster " + in.Name + " " + why.String()}
	}
	total, atGlobalIPs := diagnosis.Count()
	unhealthy := slices.DeleteFunc(slices.Clone(diagnosis.Daemons), func(d health.Daemon) bool {
		// The Ready condition has a check of its own for unreachable mons.
		isUnreachableMon := d.Code == reason.MonsUnreachable || d.Code == reason.QuorumEndangered
		return !d.IsCounted() || d.Class == reason.Healthy || isUnreachableMon
	})
	if len(unhealthy) > 0 {
		return check{unhealthy[0].Code, describeUnhealthy(unhealthy, total)}
	}
	if why := observed.WaitForRook(); why.Code != "" {
		return check{why.Code, "the cluster " + why.String()}
	}
	message := fmt.Sprintf("all %d daemons advertise their global IPs", total)
	if atGlobalIPs < total {
		message = fmt.Sprintf("%d of %d daemons advertise their global IPs; the others are stopped, belong to a "+
			"failover, or return to their pod IPs", atGlobalIPs, total)
	}
	return check{reason.OK, message}
}

// describeUnhealthy returns a message that counts the unhealthy daemons and names the first few.
func describeUnhealthy(unhealthy []health.Daemon, total int) string {
	var named []string
	for _, d := range unhealthy[:min(len(unhealthy), maxNamed)] {
		named = append(named, d.Observed.Daemon.String()+" "+d.Message)
	}
	if more := len(unhealthy) - len(named); more > 0 {
		named = append(named, fmt.Sprintf("and %d more", more))
	}
	return fmt.Sprintf("%d of %d daemons are not at their global IPs: %s",
		len(unhealthy), total, strings.Join(named, "; "))
}

var statusOfClass = map[reason.Class]metav1.ConditionStatus{
	reason.Healthy: metav1.ConditionTrue, reason.InProgress: metav1.ConditionFalse,
	reason.Unhealthy: metav1.ConditionFalse, reason.Unknown: metav1.ConditionUnknown,
}

// healthyCondition returns the Healthy condition.
func healthyCondition(diagnosis health.Diagnosis) metav1.Condition {
	// Shorten the description first, so that truncating the whole message doesn't cut off the remedy.
	cause := diagnosis.Cause()
	room := maxMessage - len("...") - len(". ") - len(cause.Advice().Words)
	cause.Message = reason.Shorten(cause.Message, max(room, maxMessage/3))
	return metav1.Condition{
		Type: v1alpha1.ConditionHealthy, Status: statusOfClass[diagnosis.Class], Reason: diagnosis.Class.Event(),
		Message: reason.Shorten(cause.String(), maxMessage),
	}
}

// peerTokens returns the PeersUpToDate condition, or nil if no token is recorded or the cluster is skipped.
func (in Input) peerTokens() *metav1.Condition {
	if in.PeerTokens.Code == "" || in.skipReason().Code != "" {
		return nil
	}
	condition := &metav1.Condition{
		Type: v1alpha1.ConditionPeersUpToDate, Status: metav1.ConditionFalse, Reason: in.PeerTokens.Code.Event(),
		Message: reason.Shorten("CephCluster "+in.Name+" "+in.PeerTokens.String(), maxMessage),
	}
	if in.PeerTokens.Code == reason.PeersUpToDate {
		condition.Status = metav1.ConditionTrue
	}
	return condition
}
