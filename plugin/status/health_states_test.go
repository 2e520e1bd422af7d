package status

import (
	"net/netip"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	leader "github.com/rook-clusterset/rook-clusterset/exporter/status"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// healthyCluster returns a cluster with three mons and two OSDs at their global IPs.
func healthyCluster() method.Input {
	in := runningCluster()
	in.RookMemory.TokenCorrectSince = lookedAt.Add(-time.Hour)
	for i := range in.Daemons {
		d := &in.Daemons[i]
		d.Address = d.Export.GlobalIP
		if d.Listed.IsValid() {
			d.Listed = d.Address
		}
	}
	return in
}

// stateCase is a cluster in one state.
type stateCase struct {
	name string
	// code is the state that a daemon or the cluster must show.
	code reason.Code
	// first is the class of the namespace when the state begins, and later its class after a day.
	first, later reason.Class
	// edit changes a healthy cluster, and what the leader knows about it.
	edit func(*leader.Input)
}

const (
	healthy    = reason.Healthy
	inProgress = reason.InProgress
	unhealthy  = reason.Unhealthy
	unknown    = reason.Unknown
)

func stateCases() []stateCase {
	return slices.Concat(casesOfNewMons(), casesOfRunningDaemons(), casesOfClusters(), casesOfMigrations())
}

// casesOfNewMons returns a case for each state, in which a fourth mon has it.
func casesOfNewMons() (cases []stateCase) {
	for classes, states := range map[[2]reason.Class][]reason.Code{
		{healthy, healthy}:   {reason.OK, reason.Leaving, reason.AtClusterIP},
		{healthy, unhealthy}: {reason.MonReplacing},
		{unknown, unhealthy}: {reason.SourceUnreadable},
		{inProgress, unhealthy}: {
			reason.ExportMissing, reason.ExportNotValid, reason.AddressUnknown, reason.NoAnswer,
			reason.GlobalIPNotAllocated, reason.LoadBalancerPending, reason.NoDeployment, reason.KeepsClusterIP,
			reason.AddressForeign, reason.NotAdvertised, reason.EndpointWrong, reason.MonMoving,
			reason.ExportPostponed, reason.ExportOfRook, reason.MonNotCreated,
		},
		{unhealthy, unhealthy}: {
			reason.WriteDenied, reason.HostNetwork, reason.ExportForeign, reason.NamespaceRestricted,
			reason.ExportStuck, reason.ClusterIDUnknown, reason.DNSFailed, reason.SeveralExporters,
			reason.SourcesDisagree, reason.ServiceAddress, reason.OutsideGlobalCIDR,
			reason.UsedByAnother, reason.RangeFull, reason.LoadBalancerUnsuitable,
			reason.ServedByFallback, reason.NotStarted, reason.AddressDrifted, reason.ExportWithdrawn,
			reason.PodRejected, reason.ServiceUnexpected, reason.AllocationLost, reason.InternalServiceBroken,
			reason.InternalServiceDeleted, reason.LookupUnconfigured, reason.OtherExporter,
		},
	} {
		for _, state := range states {
			edit := func(in *leader.Input) {
				in.Daemons = append(in.Daemons, daemonIn(state, "d"))
				in.Cluster.Settings.Rollback = state == reason.AtClusterIP
				if in.Cluster.Settings.Rollback {
					in.Daemons = in.Daemons[len(in.Daemons)-1:]
				}
			}
			cases = append(cases, stateCase{"a mon is " + string(state), state, classes[0], classes[1], edit})
		}
	}
	return cases
}

func casesOfRunningDaemons() []stateCase {
	other := netip.MustParseAddr("242.0.0.99")
	return []stateCase{
		{"an OSD has lost its address", reason.NoAnswer, unhealthy, unhealthy, func(in *leader.Input) {
			in.Daemons[3].Export.Refused = reason.NoAnswer
		}},
		{"a mon has lost its address", reason.ExportNotValid, unhealthy, unhealthy, func(in *leader.Input) {
			in.Daemons[0].Export.Valid, in.Daemons[0].Export.GlobalIP = "False", netip.Addr{}
		}},
		{"an OSD has drifted during a pause", reason.NotAdvertised, inProgress, unhealthy, func(in *leader.Input) {
			in.Daemons[3].Export.GlobalIP = other
			in.Migration = &v1alpha1.MigrationStatus{Reason: reason.MigrationOff}
		}},
		{"a mon is in an old range in a pause", reason.AddressForeign, inProgress, unhealthy, func(in *leader.Input) {
			in.Daemons = append(in.Daemons, daemonIn(reason.AddressForeign, "d"))
			in.Migration = &v1alpha1.MigrationStatus{Reason: reason.MigrationOff}
		}},
		{"a mgr is on the host network", reason.HostNetwork, healthy, healthy, func(in *leader.Input) {
			in.Daemons[4].Daemon.Type, in.Daemons[4].Rollout.HostNetwork = rook.Mgr, true
		}},
		{"a mon floats", reason.KeepsClusterIP, unhealthy, unhealthy, func(in *leader.Input) {
			in.Daemons[0] = inventory.Daemon{
				Daemon: in.Daemons[0].Daemon, Floating: true, Listed: other,
			}
		}},
		{"a replaced mon is left behind", reason.KeepsClusterIP, inProgress, unhealthy, func(in *leader.Input) {
			left := daemonIn(reason.KeepsClusterIP, "d")
			left.Stopped, left.Listed = true, netip.Addr{}
			in.Daemons = append(in.Daemons, left)
		}},
		{"the admin stays in Rook's mode", reason.RooksMode, healthy, healthy, func(in *leader.Input) {
			useRooksMode(&in.Snapshot)
			in.Cluster.Settings.Disabled = true
		}},
		{"the host network is enough", reason.OnHostNetwork, healthy, healthy, func(in *leader.Input) {
			in.Enabled, in.Cluster.HostNetwork = false, "spec.network.provider"
			in.Daemons = []inventory.Daemon{{Daemon: in.Daemons[0].Daemon, Listed: other}}
		}},
		{"the mons are external", reason.ExternalCluster, healthy, healthy, func(in *leader.Input) {
			in.Cluster.External = true
			in.Daemons = []inventory.Daemon{{Daemon: in.Daemons[0].Daemon, Listed: other}}
		}},
		{"a mon will be on the host network", reason.HostNetwork, unhealthy, unhealthy, func(in *leader.Input) {
			in.Cluster.HostNetwork = "spec.network.provider is host"
			in.Daemons = []inventory.Daemon{{Daemon: in.Daemons[0].Daemon, Listed: other}}
		}},
	}
}

func casesOfClusters() []stateCase {
	fault := func(code reason.Code, edit func(*leader.Input)) stateCase {
		return stateCase{"the cluster is " + string(code), code, unhealthy, unhealthy, edit}
	}
	wait := func(code reason.Code, edit func(*leader.Input)) stateCase {
		return stateCase{"the cluster is " + string(code), code, inProgress, unhealthy, edit}
	}
	unreachable := func(in *leader.Input) { in.Attempts = leader.Attempts{in.Daemons[0].Daemon: {Count: 10}} }
	cases := []stateCase{
		{"nothing is wrong", reason.Served, healthy, healthy, func(*leader.Input) {}},
		{"there is no CephCluster", reason.ClusterUnknown, unknown, unknown, func(in *leader.Input) {
			in.Cluster = nil
		}},
		{"the range cannot be checked", reason.SourceUnreadable, unknown, unhealthy, func(in *leader.Input) {
			in.ProviderProblem = reason.Reason{Code: reason.SourceUnreadable, Detail: "nodes is forbidden"}
		}},
		{"a setting has changed", reason.NetworkUnsupported, unhealthy, unhealthy, func(in *leader.Input) {
			in.Cluster.Multus, in.Cluster.HasGlobalIPs = "spec.network.provider is multus", true
		}},
		fault(reason.NamespaceNotEnabled, func(in *leader.Input) {
			in.Enabled = false
			for i := range in.Daemons {
				in.Daemons[i].Export = inventory.Export{}
			}
		}),
		fault(reason.TakeoverPending, func(in *leader.Input) { useRooksMode(&in.Snapshot) }),
		fault(reason.RooksModeWithoutID, func(in *leader.Input) {
			useRooksMode(&in.Snapshot)
			in.Cluster.LacksClusterID = true
		}),
		fault(reason.NoRights, func(in *leader.Input) { in.LacksRoleBinding = true }),
		fault(reason.NamespaceDisabled, func(in *leader.Input) { in.Enabled = false }),
		fault(reason.NetworkUnsupported, func(in *leader.Input) { in.Cluster.Multus = "multus" }),
		fault(reason.VersionTooOld, func(in *leader.Input) { in.Cluster.RookVersion = "v1.10.13" }),
		fault(reason.NoServiceExportKind, func(in *leader.Input) { in.Cluster.Provider.LacksExportKind = true }),
		fault(reason.MonListMalformed, func(in *leader.Input) { in.List.Malformed = "b=mon-b" }),
		fault(reason.MoveForeign, func(in *leader.Input) { in.ForeignMove = &inventory.Move{Mon: "a"} }),
		fault(reason.SettingInvalid, func(in *leader.Input) {
			in.Cluster.Settings.Mistakes = []string{"it is no JSON"}
		}),
		fault(reason.WriteDenied, func(in *leader.Input) {
			in.Denied = []inventory.Denial{{Kind: "ConfigMap", Name: "x"}, {Kind: rook.CephClusterKind, Name: "y"}}
		}),
		fault(reason.MonsUnreachable, unreachable),
		fault(reason.DaemonUnreachable, func(in *leader.Input) {
			in.Routes = leader.Routes{{Daemon: in.Daemons[len(in.Daemons)-1].Daemon}: {Failures: 2}}
		}),
		fault(reason.QuorumEndangered, func(in *leader.Input) {
			unreachable(in)
			in.Health.Checks = []string{"MON_DOWN"}
		}),
		wait(reason.RookBlocked, func(*leader.Input) {}),
		wait(reason.ClusterDeleting, func(in *leader.Input) { in.Cluster.Deleting = true }),
		wait(reason.MonCountDiffers, func(in *leader.Input) { in.Daemons = in.Daemons[1:] }),
		wait(reason.ClusterNotReady, func(in *leader.Input) { in.Cluster.Phase = "Progressing" }),
		fault(reason.PeerCIDROverlaps, func(in *leader.Input) {
			in.PeerOverlaps = []string{"west has the same range"}
		}),
		wait(reason.PeerTokenStale, func(in *leader.Input) { in.RookMemory.TokenCorrectSince = time.Time{} }),
		fault(reason.RangeInvalid, func(in *leader.Input) {
			in.ProviderProblem.Code = reason.RangeInvalid
		}),
	}
	for _, code := range []reason.Code{reason.PeerTokenOutdated, reason.PeerRecordInvalid} {
		cases = append(cases, fault(code, func(in *leader.Input) { in.PeerTokens.Code = code }))
	}
	return cases
}

// atStep returns an edit after which all daemons wait for a migration with this step.
func atStep(step reason.Code) func(*leader.Input) {
	return func(in *leader.Input) {
		in.Daemons = runningCluster().Daemons
		in.Migration = &v1alpha1.MigrationStatus{Reason: step, Message: "it " + step.Sentence(), Remaining: 5}
	}
}

func casesOfMigrations() []stateCase {
	rollback := func(step reason.Code) func(*leader.Input) {
		return func(in *leader.Input) {
			in.Cluster.Settings.Rollback = true
			in.Migration = &v1alpha1.MigrationStatus{Reason: step}
		}
	}
	cases := []stateCase{
		{"a rollback is incomplete", reason.RollingBack, inProgress, unhealthy, func(in *leader.Input) {
			in.Cluster.Settings.Rollback = true
			in.Daemons = nil
			in.Migration = &v1alpha1.MigrationStatus{Reason: reason.MigrationIncomplete}
		}},
		{"the leader sees no mon", reason.AddressUnchecked, unknown, unhealthy, atStep(reason.AddressUnchecked)},
		{"a migration is paused", reason.MigrationOff, inProgress, inProgress, atStep(reason.MigrationOff)},
		{"a rollback is under way", reason.RollingBack, inProgress, unhealthy, rollback(reason.PodIPRestored)},
		{"a rollback has not begun", reason.RollingBack, inProgress, unhealthy, rollback(reason.MigrationDone)},
		{"a rollback is paused", reason.MigrationOff, inProgress, inProgress, rollback(reason.MigrationOff)},
		{"a rollback is done", reason.RolledBack, healthy, healthy, func(in *leader.Input) {
			rollback(reason.RollbackDone)(in)
			in.Daemons = []inventory.Daemon{daemonIn(reason.AtClusterIP, "a")}
		}},
		{"the mgrs have to restart", reason.Migrating, inProgress, unhealthy, func(in *leader.Input) {
			in.RookMemory.MonHost.Written.Time = lookedAt
		}},
	}
	for _, step := range stepsThatPass {
		cases = append(cases,
			stateCase{"the step " + string(step), reason.Migrating, inProgress, unhealthy, atStep(step)})
	}
	for _, step := range stepsThatNeedAnAdmin {
		cases = append(cases,
			stateCase{"the step " + string(step), reason.MigrationStuck, unhealthy, unhealthy, atStep(step)})
	}
	return cases
}

var (
	stepsThatPass = []reason.Code{
		reason.ReconcileSkipped, reason.ClusterNotReady, reason.StatusOld, reason.CephUnhealthy, reason.MonCountDiffers,
		reason.Unavailable, reason.Settling, reason.MonStopped, reason.MonReplaced, reason.MonLeftBehind,
		reason.MonHostSpreading,
		reason.NodeAway, reason.PodRestarts, reason.OSDUpdateStarted, reason.OSDUpdateStopped,
		reason.MonMoved, reason.DaemonRestarts, reason.PodIPRestored,
		reason.StepFailed, reason.CannotStart, reason.OSDSkipped,
	}
	stepsThatNeedAnAdmin = []reason.Code{
		reason.NoFailover, reason.LegacyClients, reason.OutsideNetwork, reason.MonNotReplaced, reason.MoveImpossible,
		reason.HasFloatingMon, reason.NewAddressUnreachable, reason.NoQuorum, reason.MonNotMoved,
		reason.MonWaitsForQuorum, reason.MonHostFixed, reason.RookSkipsCluster,
		reason.MonUnreachable, reason.MoveUnconfirmed, reason.NotRewritten,
	}
)
