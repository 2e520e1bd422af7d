package method

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Check returns the reason that blocks the next step for a daemon, or an empty Reason if the check passes.
type Check func(in Input, d inventory.Daemon) reason.Reason

// Precondition is a check, together with what its failure means for the rest of the migration.
type Precondition struct {
	Check Check
	// IsLasting is true if the failure doesn't go away by itself, for example because an admin has to act. While it
	// lasts, the migration doesn't begin with the daemons of other types either.
	IsLasting bool
	// EndsPause is true if Rook must not stay paused while the check fails.
	EndsPause bool
	// IsPerDaemon is true if a failure only concerns this daemon, so that the others don't have to wait.
	IsPerDaemon bool
}

// Transient returns preconditions for checks whose failures go away by themselves, even while Rook is paused.
func Transient(checks ...Check) []Precondition { return withChecks(Precondition{}, checks) }

// Lasting returns preconditions for checks whose failures don't go away by themselves. They end a pause.
func Lasting(checks ...Check) []Precondition {
	return withChecks(Precondition{IsLasting: true, EndsPause: true}, checks)
}

// AfterReconcile returns preconditions for checks whose failures go away by themselves, but which must not keep Rook
// paused, typically because they wait for its reconcile.
func AfterReconcile(checks ...Check) []Precondition {
	return withChecks(Precondition{EndsPause: true}, checks)
}

// PerDaemon is like Lasting, for checks whose failures only concern the daemon itself.
func PerDaemon(checks ...Check) []Precondition {
	return withChecks(Precondition{IsLasting: true, EndsPause: true, IsPerDaemon: true}, checks)
}

// withChecks returns a copy of the template for each check.
func withChecks(template Precondition, checks []Check) (preconditions []Precondition) {
	for _, check := range checks {
		template.Check = check
		preconditions = append(preconditions, template)
	}
	return preconditions
}

// FirstBlocker evaluates the preconditions in order. It returns the reason of the first one that fails, and whether any
// did.
func FirstBlocker(in Input, d inventory.Daemon, preconditions []Precondition) (reason.Reason, bool) {
	for _, p := range preconditions {
		if why := p.Check(in, d); why.Code != "" {
			return why, true
		}
	}
	return reason.Reason{}, false
}

// ReasonIf returns a reason with the code and the formatted detail if isBlocked is true, and an empty Reason otherwise.
func ReasonIf(isBlocked bool, code reason.Code, format string, args ...any) reason.Reason {
	if !isBlocked {
		return reason.Reason{}
	}
	return reason.Reason{Code: code, Detail: fmt.Sprintf(format, args...)}
}

// ReasonListing returns a reason whose detail is the prefix followed by the names of the matching daemons. It returns
// an empty Reason if no daemon matches.
func ReasonListing(
	daemons []inventory.Daemon, code reason.Code, prefix string, matches func(inventory.Daemon) bool,
) reason.Reason {
	var names []string
	for _, d := range inventory.Filter(daemons, matches) {
		names = append(names, d.Daemon.String())
	}
	return ReasonIf(len(names) > 0, code, "%s%s", prefix, strings.Join(names, ", "))
}

// BlockedBySettings blocks every new step if the cluster's network or Rook release is unsupported, a setting is
// invalid, or the admin has suspended the migration. A change that is already under way continues.
func BlockedBySettings(in Input, d inventory.Daemon) reason.Reason {
	return cmp.Or(
		in.Cluster.NetworkProblem(),
		UnsupportedRook(in, d),
		InvalidSetting(in, d),
		ReasonIf(in.Cluster.Settings.MigrationOff, reason.MigrationOff, "the namespace has the %s=false label",
			v1alpha1.MigrateLabel),
	)
}

// IsBlockedBySettings reports whether BlockedBySettings keeps new steps from beginning.
func (in Input) IsBlockedBySettings() bool {
	return BlockedBySettings(in, inventory.Daemon{}).Code != ""
}

// InvalidSetting blocks a step while a setting of the namespace is invalid, because the admin may have meant that
// setting to prevent the step.
func InvalidSetting(in Input, _ inventory.Daemon) reason.Reason { return in.Cluster.Settings.Problem() }

// UnsupportedRook blocks a step with a Rook release in which the CephCluster's phase doesn't show whether the operator
// is idle.
func UnsupportedRook(in Input, _ inventory.Daemon) reason.Reason { return in.Cluster.ReleaseProblem() }

// FloatingMon blocks the migration of all mons if one of them is a floating mon, which none of the methods supports.
func FloatingMon(in Input) reason.Reason {
	return ReasonIf(in.Floating, reason.HasFloatingMon, "the CephCluster sets spec.mon.floatingMon")
}

// FixedMonHost blocks a new address for a mon while a Ceph option names the mons. Whatever the option contains, it
// can't be right both before and after the change.
func FixedMonHost(in Input, _ inventory.Daemon) reason.Reason {
	return ReasonIf(in.Cluster.MonHost != "", reason.MonHostFixed, "%s", in.Cluster.MonHost)
}

// ProviderProblem blocks the whole cluster while a new daemon would get no global IP, or not the one that the admin
// intends.
func ProviderProblem(in Input, _ inventory.Daemon) reason.Reason { return in.ProviderProblem }

// DaemonBlocked returns why this particular daemon can't be migrated, or an empty Reason. Either the daemon must not be
// changed, or it needs a global IP and doesn't have a usable one.
func DaemonBlocked(in Input, d inventory.Daemon) reason.Reason {
	switch why := d.Export.NotReadyReason(d.Daemon); {
	case d.Rollout.HostNetwork:
		return reason.Reason{Code: reason.HostNetwork}
	case d.Rollout.Replaced:
		return reason.Reason{
			Code:   reason.Unavailable,
			Detail: "Rook is replacing the OSD's disk, and will recreate the OSD at its new address",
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

// NamespaceRestricted blocks the whole cluster if the MCS implementation refuses any of its exports because of the
// namespace. Older exports can still be Valid, but the export of a new mon would be refused too.
func NamespaceRestricted(in Input, _ inventory.Daemon) reason.Reason {
	for _, d := range in.Daemons {
		if why := d.Export.NotReadyReason(d.Daemon); why != nil && why.Code == reason.NamespaceRestricted {
			return reason.Reason{Code: why.Code, Detail: why.Detail}
		}
	}
	return reason.Reason{}
}

// OutsideNetwork blocks a step if the daemon's global IP is outside Ceph's public_network. Ceph would report HEALTH_ERR
// as soon as the first OSD had been migrated.
func OutsideNetwork(in Input, d inventory.Daemon) reason.Reason {
	ip := d.Export.GlobalIP
	return ReasonIf(ip.IsValid() && !in.LeavesGlobalIP(d) && !in.Cluster.Accepts(ip), reason.OutsideNetwork,
		"public_network is %s", rook.Quote(in.Cluster.PublicNetwork))
}

// RookSkipsCluster blocks a step while something other than the do-not-reconcile label keeps Rook from reconciling.
// Rook then doesn't publish new addresses, and doesn't replace a failed mon once its operator has restarted.
func RookSkipsCluster(in Input, _ inventory.Daemon) reason.Reason {
	causes := in.Cluster.RookSkips
	return ReasonIf(len(causes) > 0, reason.RookSkipsCluster, "%s", strings.Join(causes, "; "))
}

// OtherDaemonSkipped keeps a mon at a working address while an OSD, MDS or mgr has Rook's do-not-reconcile label. That
// daemon must not be restarted, so it could be left with only the old mon addresses. An OSD whose disk Rook is
// replacing has the label too, but gets a new pod anyway.
func OtherDaemonSkipped(in Input, mon inventory.Daemon) reason.Reason {
	isSkipped := func(d inventory.Daemon) bool {
		return d.Daemon.Type != rook.Mon && d.Rollout.Skipped && !d.Rollout.Replaced && !mon.HasDrifted()
	}
	return ReasonListing(slices.Concat(in.Daemons, in.AtPodIPs), reason.ReconcileSkipped, "the label is on ", isSkipped)
}

// ReconcileSkipped blocks the whole cluster while the CephCluster or a mon has Rook's do-not-reconcile label, or while
// RookSkipsCluster does. The label on a single mon's Deployment disables the failover of all mons.
func ReconcileSkipped(in Input, d inventory.Daemon) reason.Reason {
	if in.Failover.Skipped {
		return reason.Reason{Code: reason.ReconcileSkipped, Detail: "the label is on the CephCluster"}
	}
	onMons := ReasonListing(in.Mons(), reason.ReconcileSkipped, "the label is on ", func(mon inventory.Daemon) bool {
		return mon.Rollout.Skipped
	})
	return cmp.Or(onMons, RookSkipsCluster(in, d))
}
