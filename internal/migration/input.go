package migration

import (
	"context"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/view"
)

// Settings are those of the manager.
type Settings struct {
	// Disabled is true if no cluster is migrated.
	Disabled bool
	// Settle is how long after the last change of a daemon Rook must have updated the status, before the next step.
	Settle time.Duration
	// Slack is how much longer than Rook's own timeout the replacement of a mon may take.
	Slack time.Duration
	// Spread is how long the pods may take to see a change of a Secret that they mount.
	Spread time.Duration
	// NoProbes is true if the leader may not connect to mons.
	NoProbes bool
}

// DefaultSettings are the defaults of the manager's flags. A pod saw a Secret up to 85 s late (measured with Kubernetes
// 1.37.2).
var DefaultSettings = Settings{Settle: 30 * time.Second, Slack: 10 * time.Minute, Spread: 90 * time.Second}

// Input is the input of Next.
type Input struct {
	view.Snapshot
	// RookMemory has the outdated mon addresses in the memory of Rook's operator, and the duration of its last full
	// reconcile.
	RookMemory monlist.RookMemory
	// MissingForMoves is the object of the installation without which no mon can move. It is only read if one has to.
	MissingForMoves string
	// Pods are those of the mons during a move, and those of the mgrs before their restart.
	Pods     []inventory.Pod
	Probes   Probes
	Settings Settings
	Now      time.Time
}

// ReadInput reads a namespace.
func ReadInput(ctx context.Context, v *view.View, namespace string, settings Settings, now time.Time) (Input, error) {
	snapshot, err := v.Snapshot(ctx, namespace)
	if err != nil {
		return Input{}, fmt.Errorf("read namespace %s: %w", namespace, err)
	}
	rookMemory, err := v.RookMemory(ctx, namespace)
	if err != nil {
		return Input{}, err
	}
	snapshot.List.Stale = len(rookMemory.Mons)
	if !rookMemory.Known() {
		// The stored state can be lost. Rook can still have the old address of each replaced mon.
		mons := inventory.Filter(snapshot.Daemons, func(d inventory.Daemon) bool { return d.Daemon.Type == rook.Mon })
		snapshot.List.Stale = len(inventory.Filter(mons, inventory.Daemon.AtGlobalIP))
		if snapshot.List.Stale > 0 && snapshot.NamespaceSettings.RollsBack {
			// The others can have moved back.
			snapshot.List.Stale = len(mons)
		}
	}
	f := Input{Snapshot: snapshot, RookMemory: rookMemory, Settings: settings, Now: now}
	if f.SkipReason().Code != "" {
		return f, nil
	}
	if f.Move != nil || f.movesMons() && slices.ContainsFunc(f.mons(), f.remains) {
		if f.MissingForMoves, err = v.MissingForMoves(ctx); err != nil {
			return f, err
		}
	}
	switch {
	case f.Move != nil:
		f.Pods, err = v.Pods(ctx, namespace, rook.MonApp)
	case f.restartsMgrs():
		f.Pods, err = v.Pods(ctx, namespace, rook.Mgr.App())
	}
	return f, err
}

const (
	// statusAge is the maximum age of the status of a CephCluster, which Rook writes once a minute. It is also the
	// maximum difference of clocks.
	statusAge = rook.MaxHealthAge
	// maxUndone limits how often a mon is stopped again after Rook has started it.
	maxUndone = 3
	// maxFailed limits how often a mon is stopped in vain. Each time, the cluster bears one failure less for as long as
	// the mon is stopped.
	maxFailed = 3
	// minMons are so many that one can be down.
	minMons = 3
)

// remains returns whether a daemon has to be migrated: it exists, the CephCluster controls it, and it is not at the
// address that it should advertise.
func (f Input) remains(d inventory.Daemon) bool {
	if !d.Deployed || f.isLeftover(d) || f.Cluster == nil || !f.Cluster.Controls(d.Daemon) {
		return false
	}
	switch {
	case d.Daemon.Type == rook.Mon && f.rollsBack():
		return d.Address.IsValid() && !d.Rollout.HostNetwork && !slices.Contains(d.ClusterIPs, d.Address)
	case d.Daemon.Type == rook.Mon:
		return isOld(d) || f.movesMons() && hasDrifted(d)
	case d.Rollout.HostNetwork && !d.Daemon.Type.IsMonOrOSD():
		// The CephCluster asks for this, and only for this type.
		return false
	case d.Disabled:
		return d.Address.IsValid()
	}
	return !d.Export.GlobalIP.IsValid() || d.Address != d.Export.GlobalIP
}

// isOld returns whether a mon was created with another address than a global IP. One that advertises its recorded
// global IP never is, whatever the range of global IPs is said to be now.
func isOld(mon inventory.Daemon) bool {
	return mon.KeepsClusterIP() || (mon.Foreign && !mon.AtGlobalIP())
}

// remaining returns the daemons to migrate: mons, then OSDs, then the others. A blocked mon blocks the others, and any
// other blocked daemon comes last. Those of disabled types come first, because they do not wait for a migration that is
// disabled.
func (f Input) remaining() []inventory.Daemon {
	all := inventory.Filter(f.Daemons, f.remains)
	slices.SortStableFunc(all, func(a, b inventory.Daemon) int { return f.rank(a) - f.rank(b) })
	return all
}

// The groups of daemons, in the order of their migration.
const (
	// A mon that the others cannot count on blocks every other step.
	rankLostMon = iota
	rankBackToPodIP
	rankMon
	rankBlockedMon
	rankOSD
	rankMDSOrMgr
	rankBlocked
)

func (f Input) rank(d inventory.Daemon) int {
	switch isBlocked := blocked(f, d).Code != ""; {
	case d.Daemon.Type == rook.Mon && f.movesMons():
		return f.rankOfMove(d)
	case d.Daemon.Type == rook.Mon && !isBlocked:
		return rankMon
	case d.Daemon.Type == rook.Mon:
		return rankBlockedMon
	case isBlocked:
		return rankBlocked
	case d.Disabled:
		return rankBackToPodIP
	case d.Daemon.Type == rook.OSD:
		return rankOSD
	}
	return rankMDSOrMgr
}

func (f Input) rankOfMove(mon inventory.Daemon) int {
	isRepair := hasDrifted(mon) && !f.rollsBack()
	switch {
	case isRepair && (noMove(f, mon).Code != "" || movedInVain(f, mon).Code != ""):
		// The OSDs can have lost their addresses too.
		return rankBlocked
	case noTarget(f, mon).Code != "":
		return rankBlockedMon
	case f.isLost(mon):
		return rankLostMon
	}
	return rankMon
}

// blocked returns why this daemon cannot be migrated, or an empty Reason: it has no global IP, or must not be changed.
func blocked(f Input, d inventory.Daemon) reason.Reason {
	switch why := d.Export.NotReadyReason(d.Daemon); {
	case d.Rollout.HostNetwork:
		return reason.Reason{Code: reason.HostNetwork}
	case d.Rollout.Replaced:
		return reason.Reason{
			Code: reason.Unavailable, Detail: "Rook replaces its disk, and then creates it with its global IP",
		}
	case d.Rollout.Skipped:
		return reason.Reason{Code: reason.ReconcileSkipped, Detail: "on " + d.Daemon.Name()}
	case d.Disabled:
		return reason.Reason{}
	case d.Export.Refused != "":
		return reason.Reason{Code: d.Export.Refused, Detail: d.Export.RefusedDetail}
	case why != nil:
		return *why
	case d.Daemon.Type.IsMonOrOSD():
		return reason.Reason{}
	}
	// After one MDS has failed, the next would probably fail for the same reason.
	at := f.retryAt(d.Daemon.Type)
	return when(f.Now.Before(at), reason.NotStarted, "the next try is after %s", clock(at))
}

// daemon returns the state of a daemon.
func (f Input) daemon(daemon rook.Daemon) (inventory.Daemon, bool) {
	return find(f.Daemons, func(d inventory.Daemon) bool { return d.Daemon == daemon })
}

// mons returns the mons that have a Deployment.
func (f Input) mons() []inventory.Daemon {
	return inventory.Filter(f.Daemons, func(d inventory.Daemon) bool {
		return d.Deployed && d.Daemon.Type == rook.Mon && !f.isLeftover(d)
	})
}

// isLeftover returns whether only the Deployment of a replaced mon remains. Rook removes a mon from the monmap and from
// its list, and deletes the Deployment last. If that fails, Rook does not retry. Such a mon must not be started.
func (f Input) isLeftover(d inventory.Daemon) bool {
	return d.Daemon.Type == rook.Mon && d.Deployed && d.Rollout.Replicas == 0 && f.List.Mons > 0 && !d.Listed.IsValid()
}

// unusableTimeout is how long an MDS or mgr may be down at its global IP, or advertise one that a new export does not
// have. The image of its init container can be unavailable, or a policy can forbid the capability, and a file system
// without an MDS is worse than one that peers do not reach.
const unusableTimeout = 3 * time.Minute

// unusable returns an MDS or mgr that its own cluster cannot use at its global IP. It also returns one that is down for
// another reason, because its Deployment does not show the difference.
func (f Input) unusable() (inventory.Daemon, bool) {
	return find(f.Daemons, func(d inventory.Daemon) bool {
		isAtGlobalIP := !d.Daemon.Type.IsMonOrOSD() && d.Address.IsValid() && f.Cluster.Controls(d.Daemon)
		isLongAgo := func(at time.Time) bool { return f.Now.Sub(at) > unusableTimeout }
		if !isAtGlobalIP || !isLongAgo(f.noted(d.Export.Asked.At)) {
			return false
		}
		hasOtherPorts := d.Disabled && !f.rollsBack() && slices.Contains(f.Cluster.EnabledTypes, d.Daemon.Type)
		isDownTooLong := d.Rollout.Replicas > 0 && d.Rollout.Down && isLongAgo(d.Rollout.AvailableSince)
		isAddressLost := f.isAddressReleased(d) && isLongAgo(d.Export.Created)
		return hasOtherPorts || isDownTooLong || isAddressLost
	})
}

// isAddressReleased returns whether the global IP that an MDS advertises was released. Then Globalnet does not route it
// in its own cluster either. While the export is Valid, an address that the sources do not report is not lost: a source
// can have failed.
func (f Input) isAddressReleased(d inventory.Daemon) bool {
	switch export := d.Export; {
	case f.Cluster.Range.Prefix.Contains(d.Address):
		// The provider loadbalancer gives it the same address again.
		return false
	case d.HasFallbackFor(d.Address):
		return false
	case !export.Managed:
		return true
	case export.Ready():
		return d.Address != export.GlobalIP
	default:
		return !export.GlobalIP.IsValid() && export.Valid != metav1.ConditionTrue
	}
}

// migrating returns the mon that is being replaced.
func (f Input) migrating() (inventory.Daemon, bool) {
	return find(f.Daemons, func(d inventory.Daemon) bool { return d.Export.Migration.UnderWay() })
}

// stoppedMon returns a mon that a leader stopped. If its record was lost with the CephClusterAddresses, only
// rook-clusterset can start it again.
func (f Input) stoppedMon() (inventory.Daemon, bool) {
	return find(f.mons(), func(mon inventory.Daemon) bool {
		return mon.Rollout.ScaledByMigration && mon.Rollout.Replicas == 0 && !mon.Rollout.Skipped
	})
}

// lastStep returns when a daemon of the cluster last started, stopped, or was changed by a step.
func (f Input) lastStep() time.Time {
	var last time.Time
	for _, d := range slices.Concat(f.Daemons, f.RolledBack) {
		for _, at := range []time.Time{
			d.Rollout.AvailableSince, f.noted(d.Export.Asked.At), f.noted(d.Export.Migration.Since),
		} {
			if at.After(last) {
				last = at
			}
		}
	}
	return last
}

// noted returns a stored time, or none if it is in the future, because of a wrong clock or a manual change.
func (f Input) noted(at time.Time) time.Time {
	if at.After(f.Now.Add(statusAge)) {
		return time.Time{}
	}
	return at
}

func (f Input) replacementTimeout() time.Duration { return f.Failover.Timeout + f.Settings.Slack }

// find returns the first daemon that matches.
func find(daemons []inventory.Daemon, matches func(inventory.Daemon) bool) (inventory.Daemon, bool) {
	if i := slices.IndexFunc(daemons, matches); i >= 0 {
		return daemons[i], true
	}
	return inventory.Daemon{}, false
}
