// Package status writes the status of CephClusterAddresses on the leader: the records of all daemons, and the
// conditions that GitOps tools wait for.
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
	"github.com/rook-clusterset/rook-clusterset/internal/health"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/store"
)

// Input are the input of Decide.
type Input struct {
	inventory.Snapshot
	// RookMemory has the outdated mon addresses in the memory of Rook's operator.
	RookMemory monlist.RookMemory
	// Migration is the state of the migration. It is nil if this leader has not looked at it yet.
	Migration *v1alpha1.MigrationStatus
	// Attempts are those to connect to the mons. It is nil if that is disabled.
	Attempts Attempts
	// Routes are the checks of the other daemons. It is nil if they are disabled.
	Routes Routes
	// Node is the node from which the daemons are checked, or empty if it is unknown.
	Node string
	// Name and Generation are those of the object.
	Name       string
	Generation int64
}

// Decide returns the new status of an object. A condition that does not change keeps its lastTransitionTime.
func Decide(in Input, before v1alpha1.CephClusterAddressesStatus, now time.Time) v1alpha1.CephClusterAddressesStatus {
	// Remove conditions of other clients and releases, which nothing would update.
	own := slices.DeleteFunc(slices.Clone(before.Conditions), func(c metav1.Condition) bool {
		return !slices.Contains(conditionTypes, c.Type)
	})
	after := v1alpha1.CephClusterAddressesStatus{
		ObservedGeneration: in.Generation, NamespaceUID: in.NamespaceUID, RookMemory: before.RookMemory,
		Conditions: own,
	}
	if in.skipReason().Code == "" {
		after.Migration = cmp.Or(in.Migration, before.Migration)
	}
	after.UnreachableMons = in.unreachableMons(before.UnreachableMons, now)
	after.Unchecked = in.unchecked(before.Unchecked)
	after.UnreachableFrom = in.unreachableFrom(before)
	observed := in.healthInput(before, after, now)
	diagnosis := health.Diagnose(observed)
	after.Since = diagnosis.Since
	switch {
	case !in.Enabled:
		// The records are needed if the namespace is enabled again.
		after.Daemons = before.Daemons
		after.Details = before.Details
		after.Provider = before.Provider
		after.CIDR = before.CIDR
	case in.Cluster == nil || in.Cluster.Name == in.Name:
		in.addDaemons(&after, diagnosis)
	}
	addresses := in.addresses(diagnosis, observed)
	after.AddressesComplete = addresses.code == reason.OK
	conditions := []metav1.Condition{in.ready(addresses, diagnosis, after.UnreachableMons), classOf(diagnosis)}
	// Ready does not depend on this one: the peer has to act, and a sync of this cluster must not wait for that.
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

// healthInput returns the input of the diagnosis, with what the new status is going to report.
func (in Input) healthInput(before, after v1alpha1.CephClusterAddressesStatus, now time.Time) health.Input {
	observed := health.Input{Snapshot: in.Snapshot, RookMemory: in.RookMemory, Now: now}
	if in.Cluster != nil && in.Cluster.Name != in.Name {
		observed.Cluster = nil
		observed.Daemons = nil
	}
	observed.Reported.Migration = cmp.Or(in.Migration, before.Migration)
	observed.Reported.Unhealthy = in.Routes.unreachable(before.Unhealthy)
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

// addDaemons adds the record of each daemon, the state of those that are not healthy, and their numbers.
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
		if len(status.Details) >= maxExplained {
			// With many refusals or false exports, the object would become larger than etcd accepts.
			if !record.OrphanedSince.IsZero() {
				continue
			}
			record.RefusedDetail = ""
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
	// maxExplained limits the number of orphans that are stored, and of refusals with their detail.
	maxExplained = 500
	// maxDenied limits the number of denied writes that are stored.
	maxDenied = 100
	// maxMessage limits the length of each cause in a condition, and maxNamed the number of daemons in it.
	maxMessage = 1000
	maxNamed   = 3
)

// skipReason returns why the CephCluster is skipped, or an empty Reason.
func (in Input) skipReason() reason.Reason {
	if in.Cluster != nil && in.Cluster.Name != in.Name {
		in.Cluster = nil
	}
	return in.SkipReason()
}

// check is the result of one of the checks that the condition Ready depends on. Its code is reason.OK if it passes.
type check struct {
	code    reason.Code
	message string
}

// ready returns the condition Ready. Its reason is that of the first check that fails, and its message describes all
// that fail, so that a lasting problem with one daemon doesn't hide a wrong peer token or unreachable mons.
func (in Input) ready(
	addresses check, diagnosis health.Diagnosis, unreachable *v1alpha1.UnreachableMons,
) metav1.Condition {
	var failed []check
	if addresses.code != reason.OK {
		failed = append(failed, addresses)
	}
	// If the cluster isn't meant for peers at all, the first check has already said so.
	servesPeers := !diagnosis.IsSkipped && in.Cluster.Goal().ExcludesPeers.Code == ""
	if servesPeers && diagnosis.Token.Code != reason.PeerTokenRight {
		failed = append(failed, check{diagnosis.Token.Code, diagnosis.Token.Message})
	}
	// The leader doesn't connect to the mons of a disabled namespace, so its last result can be outdated.
	if unreachable != nil && in.Enabled {
		failed = append(failed, check{unreachable.Reason, unreachable.Message})
	}
	if len(failed) == 0 {
		return metav1.Condition{
			Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue, Reason: reason.OK.Event(),
			Message: addresses.message + ", and the peer token is not known to be wrong",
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

// addresses checks that the CephCluster has all its mons and that every daemon is healthy. Once it has passed, it keeps
// passing while Rook reconciles, as long as no daemon changes.
func (in Input) addresses(diagnosis health.Diagnosis, observed health.Input) check {
	why := in.skipReason()
	if why.Code == "" {
		why = cmp.Or(in.Cluster.Goal().ExcludesPeers, in.Cluster.NetworkProblem(), in.Cluster.PortProblem(),
			in.ProviderProblem)
	}
	if why.Code != "" {
		return check{why.Code, "CephCluster " + in.Name + " " + why.String()}
	}
	total, atGlobalIPs := diagnosis.Count()
	unhealthy := slices.DeleteFunc(slices.Clone(diagnosis.Daemons), func(d health.Daemon) bool {
		return !d.IsCounted() || d.Class == reason.Healthy
	})
	if len(unhealthy) > 0 {
		return check{unhealthy[0].Code, counted(unhealthy, total)}
	}
	if why := observed.WaitForRook(); why.Code != "" {
		return check{why.Code, "it " + why.String()}
	}
	message := fmt.Sprintf("all %d daemons advertise their global IPs", total)
	if atGlobalIPs < total {
		message = fmt.Sprintf("%d of %d daemons advertise their global IPs; the others are stopped, belong to a "+
			"failover, or return to their pod IPs", atGlobalIPs, total)
	}
	return check{reason.OK, message}
}

// counted returns the number of daemons that are not healthy, and the names of the first ones.
func counted(unhealthy []health.Daemon, total int) string {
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

// classOf returns the condition Healthy.
func classOf(diagnosis health.Diagnosis) metav1.Condition {
	// The remedy must survive the limit of the message.
	cause := diagnosis.Cause()
	cause.Message = reason.Shorten(cause.Message, maxMessage*2/3)
	return metav1.Condition{
		Type: v1alpha1.ConditionHealthy, Status: statusOfClass[diagnosis.Class], Reason: diagnosis.Class.Event(),
		Message: reason.Shorten(cause.String(), maxMessage),
	}
}

// peerTokens returns the condition PeersUpToDate, or nil if no token is recorded.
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
