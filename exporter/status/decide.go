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

	"github.com/rook-clusterset/rook-clusterset/api/advice"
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
	// Name and Generation are those of the object.
	Name       string
	Generation int64
}

// Decide returns the new status of an object. A condition that does not change keeps its lastTransitionTime.
func Decide(f Input, before v1alpha1.CephClusterAddressesStatus, now time.Time) v1alpha1.CephClusterAddressesStatus {
	// Remove conditions of other clients and releases, which nothing would update.
	own := slices.DeleteFunc(slices.Clone(before.Conditions), func(c metav1.Condition) bool {
		return !slices.Contains(conditionTypes, c.Type)
	})
	after := v1alpha1.CephClusterAddressesStatus{
		ObservedGeneration: f.Generation, NamespaceUID: f.NamespaceUID, RookMemory: before.RookMemory, Conditions: own,
	}
	if f.skipReason().Code == "" {
		after.Migration = cmp.Or(f.Migration, before.Migration)
	}
	reachable := f.reachable(meta.FindStatusCondition(own, v1alpha1.ConditionMonsReachable), now)
	in := f.healthInput(before, reachable, now)
	diagnosis := health.Diagnose(in)
	after.Since = diagnosis.Since
	switch {
	case !f.Enabled:
		// The records are needed if the namespace is enabled again.
		after.Daemons = before.Daemons
		after.Details = before.Details
		after.Provider = before.Provider
		after.CIDR = before.CIDR
	case f.Cluster == nil || f.Cluster.Name == f.Name:
		f.addDaemons(&after, diagnosis)
	}
	complete := f.complete(diagnosis, in)
	conditions := []metav1.Condition{complete, token(diagnosis, complete)}
	if reachable != nil {
		conditions = append(conditions, *reachable)
	} else {
		meta.RemoveStatusCondition(&after.Conditions, v1alpha1.ConditionMonsReachable)
	}
	ready := complete
	if i := slices.IndexFunc(conditions, func(c metav1.Condition) bool {
		return c.Status != metav1.ConditionTrue
	}); i >= 0 {
		ready = conditions[i]
	} else {
		ready.Message += ", and the peer token is not known to be wrong"
	}
	ready.Type = v1alpha1.ConditionReady
	// Ready does not depend on this one: the peer has to act, and a sync of this cluster must not wait for that.
	if current := f.peerTokens(); current != nil {
		conditions = append(conditions, *current)
	} else {
		meta.RemoveStatusCondition(&after.Conditions, v1alpha1.ConditionPeersUpToDate)
	}
	for _, condition := range append(slices.Insert(conditions, 0, ready), classOf(diagnosis)) {
		condition.ObservedGeneration = f.Generation
		condition.LastTransitionTime = metav1.Time{Time: now.UTC().Truncate(time.Second)}
		condition.Message = reason.Shorten(condition.Message, maxMessage)
		meta.SetStatusCondition(&after.Conditions, condition)
	}
	return after
}

// healthInput returns the input of the diagnosis, with what the new status is going to report.
func (f Input) healthInput(
	before v1alpha1.CephClusterAddressesStatus, reachable *metav1.Condition, now time.Time,
) health.Input {
	in := health.Input{Snapshot: f.Snapshot, RookMemory: f.RookMemory, Now: now}
	if f.Cluster != nil && f.Cluster.Name != f.Name {
		in.Cluster = nil
		in.Daemons = nil
	}
	in.Reported.Migration = cmp.Or(f.Migration, before.Migration)
	in.Reported.Unhealthy = f.Routes.unreachable(before.Unhealthy)
	in.Reported.Since = maps.Clone(before.Since)
	if f.Migration != nil && before.Migration != nil && f.Migration.Remaining < before.Migration.Remaining {
		delete(in.Reported.Since, health.MigrationKey)
	}
	complete := meta.FindStatusCondition(before.Conditions, v1alpha1.ConditionAddressesComplete)
	for _, condition := range []*metav1.Condition{complete, reachable} {
		if condition != nil {
			in.Reported.Conditions = append(in.Reported.Conditions, *condition)
		}
	}
	return in
}

// addDaemons adds the record of each daemon, the state of those that are not healthy, and their numbers.
func (f Input) addDaemons(status *v1alpha1.CephClusterAddressesStatus, diagnosis health.Diagnosis) {
	if f.Cluster != nil {
		status.Provider = f.Cluster.Provider.Name
		if f.Cluster.Provider.Range.IsValid() {
			status.CIDR = f.Cluster.Provider.Range.String()
		}
	}
	status.Unhealthy = map[string]reason.Code{}
	status.Denied = store.DeniedWrites(f.Denied[:min(len(f.Denied), maxDenied)])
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

var conditionTypes = []string{
	v1alpha1.ConditionReady, v1alpha1.ConditionAddressesComplete, v1alpha1.ConditionPeerTokenRight,
	v1alpha1.ConditionHealthy, v1alpha1.ConditionMonsReachable, v1alpha1.ConditionPeersUpToDate,
}

const (
	// maxExplained limits the number of orphans that are stored, and of refusals with their detail.
	maxExplained = 500
	// maxDenied limits the number of denied writes that are stored.
	maxDenied = 100
	// maxMessage limits the length of the message of a condition, and maxNamed the number of daemons in it.
	maxMessage = 1000
	maxNamed   = 3
)

// skipReason returns why the CephCluster is skipped, or an empty Reason.
func (f Input) skipReason() reason.Reason {
	if f.Cluster != nil && f.Cluster.Name != f.Name {
		f.Cluster = nil
	}
	return f.SkipReason()
}

// complete returns the condition AddressesComplete. It stays True while Rook reconciles, as long as no daemon changes.
func (f Input) complete(diagnosis health.Diagnosis, in health.Input) metav1.Condition {
	no := func(code reason.Code, message string) metav1.Condition {
		return metav1.Condition{
			Type: v1alpha1.ConditionAddressesComplete, Status: metav1.ConditionFalse, Reason: code.Event(),
			Message: message,
		}
	}
	why := f.skipReason()
	if why.Code == "" {
		why = cmp.Or(f.Cluster.Goal().ExcludesPeers, f.Cluster.NetworkProblem(), f.Cluster.PortProblem(),
			f.ProviderProblem)
	}
	if why.Code != "" {
		return no(why.Code, "CephCluster "+f.Name+" "+why.String())
	}
	total, atGlobalIPs := diagnosis.Count()
	unhealthy := slices.DeleteFunc(slices.Clone(diagnosis.Daemons), func(d health.Daemon) bool {
		return !d.IsCounted() || d.Class == reason.Healthy
	})
	if len(unhealthy) > 0 {
		return no(unhealthy[0].Code, counted(unhealthy, total))
	}
	if why := in.WaitForRook(); why.Code != "" {
		return no(why.Code, "it "+why.String())
	}
	message := fmt.Sprintf("all %d daemons advertise their global IPs", total)
	if atGlobalIPs < total {
		message = fmt.Sprintf("%d of %d daemons advertise their global IPs; the others are stopped, belong to a "+
			"failover, or return to their pod IPs", atGlobalIPs, total)
	}
	return metav1.Condition{
		Type: v1alpha1.ConditionAddressesComplete, Status: metav1.ConditionTrue, Reason: reason.OK.Event(),
		Message: message,
	}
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

// token returns the condition PeerTokenRight.
func token(diagnosis health.Diagnosis, complete metav1.Condition) metav1.Condition {
	condition := metav1.Condition{
		Type: v1alpha1.ConditionPeerTokenRight, Status: metav1.ConditionFalse, Reason: diagnosis.Token.Code.Event(),
		Message: diagnosis.Token.Message,
	}
	switch {
	case diagnosis.IsSkipped:
		condition.Status = metav1.ConditionUnknown
		condition.Reason = complete.Reason
		condition.Message = complete.Message
	case diagnosis.Token.Code == reason.PeerTokenRight:
		condition.Status = metav1.ConditionTrue
	}
	return condition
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
		Message: cause.String(),
	}
}

// reachable returns the condition MonsReachable, or nil if there is none. It does not change before the result is
// final, so that neither a restart of a mon nor a new leader changes it.
func (f Input) reachable(before *metav1.Condition, now time.Time) *metav1.Condition {
	if f.Attempts == nil || f.Cluster == nil || f.Cluster.Name != f.Name {
		return nil
	}
	if !f.Cluster.WantsGlobalIPs() && len(f.Attempts) == 0 {
		// No mon is at a global IP any more.
		return nil
	}
	unreachable, final := f.Attempts.unreachable()
	if !final {
		return before
	}
	condition := &metav1.Condition{Type: v1alpha1.ConditionMonsReachable, Status: metav1.ConditionTrue}
	state := reason.Reason{Code: reason.MonsReachable}
	if len(unreachable) > 0 {
		condition.Status = metav1.ConditionFalse
		state.Code = reason.MonsUnreachable
		if !f.Health.HasQuorum(now) {
			state.Code = reason.QuorumEndangered
		}
		var names []string
		for _, mon := range unreachable {
			name := mon.String()
			if other := f.Attempts[mon].Advertised; other.IsValid() {
				name += fmt.Sprintf(" advertises %s instead, so let Rook replace it", other)
			}
			names = append(names, name)
		}
		state.Detail = strings.Join(names, ", ") + advice.CheckAll().After("; find the cause")
	}
	condition.Reason = state.Code.Event()
	condition.Message = "CephCluster " + f.Name + " " + state.String()
	return condition
}

// peerTokens returns the condition PeersUpToDate, or nil if no token is recorded.
func (f Input) peerTokens() *metav1.Condition {
	if f.PeerTokens.Code == "" || f.skipReason().Code != "" {
		return nil
	}
	condition := &metav1.Condition{
		Type: v1alpha1.ConditionPeersUpToDate, Status: metav1.ConditionFalse, Reason: f.PeerTokens.Code.Event(),
		Message: "CephCluster " + f.Name + " " + f.PeerTokens.String(),
	}
	if f.PeerTokens.Code == reason.PeersUpToDate {
		condition.Status = metav1.ConditionTrue
	}
	return condition
}
