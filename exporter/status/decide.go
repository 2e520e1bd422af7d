// Package status writes the status of CephClusterAddresses on the leader: the records of all daemons, and the
// conditions that GitOps tools wait for.
package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/store"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
)

// Input are the input of Decide.
type Input struct {
	view.Snapshot
	// RookMemory has the outdated mon addresses in the memory of Rook's operator.
	RookMemory monlist.RookMemory
	// Migration is the state of the migration. It is nil if this leader has not looked at it yet.
	Migration *v1alpha1.MigrationStatus
	// Attempts are those to connect to the mons. It is nil if that is disabled.
	Attempts Attempts
	// Name and Generation are those of the object.
	Name       string
	Generation int64
}

// Decide returns the new status of an object. A condition that does not change keeps its lastTransitionTime.
func Decide(f Input, before v1alpha1.CephClusterAddressesStatus, now time.Time) v1alpha1.CephClusterAddressesStatus {
	complete := f.complete(meta.IsStatusConditionTrue(before.Conditions, v1alpha1.ConditionAddressesComplete))
	token := f.token(complete)
	// Remove conditions of other clients and releases, which nothing would update.
	own := slices.DeleteFunc(slices.Clone(before.Conditions), func(c metav1.Condition) bool {
		return !slices.Contains(conditionTypes, c.Type)
	})
	after := v1alpha1.CephClusterAddressesStatus{
		ObservedGeneration: f.Generation, NamespaceUID: f.NamespaceUID, RookMemory: before.RookMemory, Conditions: own,
	}
	switch {
	case f.IsPartial:
		// The daemons are not known, and a cleanup needs their records.
		after.Daemons = before.Daemons
		after.Details = before.Details
		after.Provider = before.Provider
		after.CIDR = before.CIDR
	case f.Cluster == nil || f.Cluster.Name == f.Name:
		f.addDaemons(&after)
	}
	if f.skipReason().Code == "" {
		after.Migration = cmp.Or(f.Migration, before.Migration)
	}
	conditions := []metav1.Condition{complete, token}
	if reachable := f.reachable(meta.FindStatusCondition(own, v1alpha1.ConditionMonsReachable), now); reachable != nil {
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
	for _, condition := range slices.Insert(conditions, 0, ready) {
		condition.ObservedGeneration = f.Generation
		condition.LastTransitionTime = metav1.Time{Time: now.UTC().Truncate(time.Second)}
		condition.Message = reason.Shorten(condition.Message, maxMessage)
		meta.SetStatusCondition(&after.Conditions, condition)
	}
	if f.skipReason().Code == "" {
		after.Total = len(f.Daemons)
		atClusterIPs := inventory.Filter(f.Daemons, func(d inventory.Daemon) bool {
			return d.State().Code == reason.AtClusterIP
		})
		after.AtGlobalIPs = after.Total - len(f.unhealthy()) - len(atClusterIPs)
	}
	return after
}

// addDaemons adds the record of each daemon, and the state of those that are not healthy.
func (f Input) addDaemons(status *v1alpha1.CephClusterAddressesStatus) {
	if f.Cluster != nil {
		status.Provider = f.Cluster.Provider()
		if f.Cluster.Range.Prefix.IsValid() {
			status.CIDR = f.Cluster.Range.Prefix.String()
		}
	}
	status.Unhealthy = map[string]reason.Code{}
	status.Denied = store.DeniedWrites(f.Denied[:min(len(f.Denied), maxDenied)])
	for _, d := range f.Daemons {
		record := d.Export.Record
		if len(status.Details) >= maxExplained {
			// With many refusals or false exports, the object would become larger than etcd accepts.
			if !record.OrphanedSince.IsZero() {
				continue
			}
			record.RefusedDetail = ""
		}
		store.AddRecord(status, d.Daemon.Name(), record)
		if !d.IsHealthy() && f.skipReason().Code == "" {
			status.Unhealthy[store.Key(d.Daemon.Name())] = d.State().Code
		}
	}
}

var conditionTypes = []string{
	v1alpha1.ConditionReady, v1alpha1.ConditionAddressesComplete, v1alpha1.ConditionPeerTokenRight,
	v1alpha1.ConditionMonsReachable,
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

// skipReason returns why the CephCluster is skipped, or an empty State.
func (f Input) skipReason() inventory.State {
	if f.Cluster != nil && f.Cluster.Name != f.Name {
		f.Cluster = nil
	}
	return f.SkipReason()
}

// complete returns the condition AddressesComplete. It stays True while Rook reconciles, as long as no daemon changes.
func (f Input) complete(was bool) metav1.Condition {
	no := func(code reason.Code, message string) metav1.Condition {
		return metav1.Condition{
			Type: v1alpha1.ConditionAddressesComplete, Status: metav1.ConditionFalse, Reason: code.Event(),
			Message: message,
		}
	}
	why := f.skipReason()
	if why.Code == "" {
		why = cmp.Or(f.Cluster.Rollback(), f.Cluster.NetworkProblem(), f.Cluster.PortProblem(), f.Cluster.RangeProblem)
	}
	if why.Code != "" {
		return no(why.Code, "CephCluster "+f.Name+" "+why.String())
	}
	unhealthy := f.unhealthy()
	mons := len(
		inventory.Filter(f.Daemons, func(d inventory.Daemon) bool { return d.Daemon.Type == rook.Mon && d.Deployed }))
	switch {
	case len(unhealthy) > 0:
		return no(unhealthy[0].State().Code, f.counted(unhealthy))
	case mons == 0 || mons < f.Cluster.MonCount:
		return no(reason.MonCountDiffers,
			fmt.Sprintf("it %s: of %d there are %d", reason.MonCountDiffers.Sentence(), f.Cluster.MonCount, mons))
	case !was && !f.Cluster.IsReady():
		return no(reason.ClusterNotReady, "it "+reason.ClusterNotReady.Sentence())
	}
	return metav1.Condition{
		Type: v1alpha1.ConditionAddressesComplete, Status: metav1.ConditionTrue, Reason: reason.OK.Event(),
		Message: fmt.Sprintf("all %d daemons advertise their global IPs", len(f.Daemons)),
	}
}

func (f Input) unhealthy() []inventory.Daemon {
	return inventory.Filter(f.Daemons, func(d inventory.Daemon) bool { return !d.IsHealthy() })
}

// counted returns the number of unhealthy daemons, and the names of the first ones.
func (f Input) counted(unhealthy []inventory.Daemon) string {
	var named []string
	for _, d := range unhealthy[:min(len(unhealthy), maxNamed)] {
		named = append(named, d.Daemon.String()+" "+d.State().String())
	}
	if more := len(unhealthy) - len(named); more > 0 {
		named = append(named, fmt.Sprintf("and %d more", more))
	}
	return fmt.Sprintf("%d of %d daemons are not at their global IPs: %s",
		len(unhealthy), len(f.Daemons), strings.Join(named, "; "))
}

// token returns the condition PeerTokenRight. The token counts as wrong until a write of Rook has shown that it is
// correct.
func (f Input) token(complete metav1.Condition) metav1.Condition {
	condition := metav1.Condition{
		Type: v1alpha1.ConditionPeerTokenRight, Status: metav1.ConditionTrue, Reason: reason.PeerTokenRight.Event(),
	}
	switch {
	case f.skipReason().Code != "":
		condition.Status = metav1.ConditionUnknown
		condition.Reason = complete.Reason
		condition.Message = complete.Message
	case f.Cluster.RollsBack:
		condition.Status = metav1.ConditionFalse
		condition.Reason = complete.Reason
		condition.Message = complete.Message
	case slices.ContainsFunc(f.Daemons, isListedAtNode):
		condition.Status = metav1.ConditionFalse
		condition.Reason = reason.HostNetwork.Event()
		condition.Message = f.secret() + " has a mon that " + reason.HostNetwork.Sentence()
	case f.RookMemory.Stale(), f.RookMemory.TokenCorrectSince.IsZero():
		condition.Status = metav1.ConditionFalse
		condition.Reason = reason.PeerTokenStale.Event()
		condition.Message = f.secret() + " " + reason.PeerTokenStale.Sentence()
	default:
		condition.Message = f.secret() +
			" contains the mon addresses in Rook's memory, of which none is known to be wrong"
	}
	return condition
}

func isListedAtNode(d inventory.Daemon) bool { return d.Listed.IsValid() && d.Rollout.HostNetwork }

// reachable returns the condition MonsReachable, or nil if there is none. It does not change before the result is
// final, so that neither a restart of a mon nor a new leader changes it.
func (f Input) reachable(before *metav1.Condition, now time.Time) *metav1.Condition {
	if f.Attempts == nil || f.Cluster == nil || f.Cluster.Name != f.Name {
		return nil
	}
	unreachable, final := f.Attempts.unreachable()
	if !final {
		return before
	}
	condition := &metav1.Condition{Type: v1alpha1.ConditionMonsReachable, Status: metav1.ConditionTrue}
	state := inventory.State{Code: reason.MonsReachable}
	if len(unreachable) > 0 {
		condition.Status = metav1.ConditionFalse
		state.Code = reason.MonsUnreachable
		if !f.Health.HasQuorum(now) {
			state.Code = reason.QuorumEndangered
		}
		var names []string
		for _, mon := range unreachable {
			names = append(names, mon.String())
		}
		state.Detail = strings.Join(names, ", ") + "; rook-clusterset check finds the cause"
	}
	condition.Reason = state.Code.Event()
	condition.Message = "CephCluster " + f.Name + " " + state.String()
	return condition
}

func (f Input) secret() string { return "Secret " + f.Namespace + "/" + monlist.PeerTokenName(f.Name) }
