package method

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// Check returns what blocks the step for a daemon, or an empty Reason.
type Check func(in Input, d inventory.Daemon) reason.Reason

// Precondition is a check, and how long its failure can last.
type Precondition struct {
	Check Check
	// IsLasting is true if the wait does not end by itself, for example because it needs an admin. No daemon of another
	// type begins meanwhile.
	IsLasting bool
	// EndsPause is true if Rook must not stay paused during the wait.
	EndsPause bool
	// IsOfDaemon is true if it says nothing about the other daemons, so that they need not wait.
	IsPerDaemon bool
}

// Passing returns preconditions whose failures end by themselves.
func Transient(checks ...Check) []Precondition { return withChecks(Precondition{}, checks) }

// Lasting returns preconditions with IsLasting.
func Lasting(checks ...Check) []Precondition {
	return withChecks(Precondition{IsLasting: true, EndsPause: true}, checks)
}

// AfterReconcile returns preconditions whose failures end by themselves, but not while Rook is paused.
func AfterReconcile(checks ...Check) []Precondition {
	return withChecks(Precondition{EndsPause: true}, checks)
}

// OfDaemon returns lasting preconditions with IsOfDaemon.
func PerDaemon(checks ...Check) []Precondition {
	return withChecks(Precondition{IsLasting: true, EndsPause: true, IsPerDaemon: true}, checks)
}

func withChecks(template Precondition, checks []Check) (preconditions []Precondition) {
	for _, check := range checks {
		template.Check = check
		preconditions = append(preconditions, template)
	}
	return preconditions
}

// First returns the first reason that blocks the step for a daemon.
func FirstBlocker(in Input, d inventory.Daemon, preconditions []Precondition) (reason.Reason, bool) {
	for _, p := range preconditions {
		if why := p.Check(in, d); why.Code != "" {
			return why, true
		}
	}
	return reason.Reason{}, false
}

// When returns the reason if isBlocked is true, and otherwise an empty one.
func ReasonIf(isBlocked bool, code reason.Code, format string, args ...any) reason.Reason {
	if !isBlocked {
		return reason.Reason{}
	}
	return reason.Reason{Code: code, Detail: fmt.Sprintf(format, args...)}
}

// About returns the code and the names of the daemons for which the function returns true.
func ReasonListing(
	daemons []inventory.Daemon, code reason.Code, prefix string, matches func(inventory.Daemon) bool,
) reason.Reason {
	var names []string
	for _, d := range inventory.Filter(daemons, matches) {
		names = append(names, d.Daemon.String())
	}
	return ReasonIf(len(names) > 0, code, "%s%s", prefix, strings.Join(names, ", "))
}

// Off returns why the settings let no step begin. A step that is under way continues.
func BlockedBySettings(in Input, d inventory.Daemon) reason.Reason {
	return cmp.Or(
		in.Cluster.NetworkProblem(),
		UnsupportedRook(in, d),
		InvalidSetting(in, d),
		ReasonIf(in.Cluster.Settings.MigrationOff, reason.MigrationOff, "the namespace has the %s=false label",
			v1alpha1.MigrateLabel),
	)
}

// IsOff returns whether Off blocks all steps.
func (in Input) IsBlockedBySettings() bool {
	return BlockedBySettings(in, inventory.Daemon{}).Code != ""
}

// Mistake reports a wrong setting. The admin can have meant to prevent the step.
func InvalidSetting(in Input, _ inventory.Daemon) reason.Reason { return in.Cluster.Settings.Problem() }

// OldRook reports a release of Rook whose phase doesn't show whether it is idle.
func UnsupportedRook(in Input, _ inventory.Daemon) reason.Reason { return in.Cluster.ReleaseProblem() }

// ProviderProblem blocks the whole cluster while a new daemon can get no address, or another than the admin means.
func ProviderProblem(in Input, _ inventory.Daemon) reason.Reason { return in.ProviderProblem }

// Blocked returns why this daemon cannot be migrated, or an empty Reason: it has no global IP, or must not be changed.
func DaemonBlocked(in Input, d inventory.Daemon) reason.Reason {
	switch why := d.Export.NotReadyReason(d.Daemon); {
	case d.Rollout.HostNetwork:
		return reason.Reason{Code: reason.HostNetwork}
	case d.Rollout.Replaced:
		return reason.Reason{
			Code:   reason.Unavailable,
			Detail: "Rook is replacing the OSD's disk, and will recreate the OSD with its global IP",
		}
	case d.Rollout.Skipped:
		return reason.Reason{Code: reason.ReconcileSkipped, Detail: "the label is on " + d.Daemon.Name()}
	case in.LeavesGlobalIP(d):
		return reason.Reason{}
	case d.Export.Refused != "":
		return reason.Reason{Code: d.Export.Refused, Detail: d.Export.RefusedDetail}
	case why != nil:
		return *why
	}
	return reason.Reason{}
}

// Restricted blocks the whole cluster if the MCS implementation refuses one of its exports because of the namespace.
// Some exports can still be Valid, but that of a new mon would be refused.
func NamespaceRestricted(in Input, _ inventory.Daemon) reason.Reason {
	for _, d := range in.Daemons {
		if why := d.Export.NotReadyReason(d.Daemon); why != nil && why.Code == reason.NamespaceRestricted {
			return reason.Reason{Code: why.Code, Detail: why.Detail}
		}
	}
	return reason.Reason{}
}

// OutsideNetwork reports a setting with which Ceph would be at HEALTH_ERR after the first OSD was migrated.
func OutsideNetwork(in Input, d inventory.Daemon) reason.Reason {
	ip := d.Export.GlobalIP
	return ReasonIf(ip.IsValid() && !in.LeavesGlobalIP(d) && !in.Cluster.Accepts(ip), reason.OutsideNetwork,
		"public_network is %s", in.Cluster.PublicNetwork)
}

// Skipped concerns the whole cluster, because the label on the Deployment of one mon disables the failover of all.
func ReconcileSkipped(in Input, _ inventory.Daemon) reason.Reason {
	if in.Failover.Skipped {
		return reason.Reason{Code: reason.ReconcileSkipped, Detail: "the label is on the CephCluster"}
	}
	return ReasonListing(in.Mons(), reason.ReconcileSkipped, "the label is on ", func(mon inventory.Daemon) bool {
		return mon.Rollout.Skipped
	})
}
