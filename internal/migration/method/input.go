package method

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Settings holds the manager's settings for migrations.
type Settings struct {
	// Settle is how long the cluster gets to settle after a daemon has changed. The next step waits for a CephCluster
	// status that was written at least this long after the change.
	Settle time.Duration
	// Slack is the time that Rook gets to replace a mon, on top of its own failover timeout.
	Slack time.Duration
	// Spread is the time allowed for a change of a Secret to reach the pods that mount it.
	Spread time.Duration
	// NoProbes is true if the leader isn't allowed to test addresses by connecting to the daemons.
	NoProbes bool
}

// DefaultSettings holds the defaults of the manager's flags. Spread is based on a measurement with Kubernetes 1.37.2,
// in which a pod saw the change of a Secret up to 85 s late.
var DefaultSettings = Settings{Settle: 30 * time.Second, Slack: 10 * time.Minute, Spread: 90 * time.Second}

// Input is everything that the decision about a namespace's next step depends on, including the time.
type Input struct {
	inventory.Snapshot
	// RookMemory tells which outdated mon addresses the Rook operator still has in memory, and how long its last full
	// reconcile took. It also carries the progress of the mon and mgr restarts.
	RookMemory monlist.RookMemory
	// MoveSupport tells whether the Kubernetes cluster has what a move needs. It is only read if a mon's address has to
	// change.
	MoveSupport inventory.MoveSupport
	// Nodes holds all nodes, and Pods the pods of the mons, mgrs and MDS daemons. Both are only read while a daemon may
	// have to restart.
	Nodes []inventory.Node
	Pods  []inventory.Pod
	// IncludeLaterSteps makes the preconditions also report problems that would only block a later step.
	IncludeLaterSteps bool
	Probes            Probes
	// Routes holds the results of the connection tests for OSDs, MDS daemons and mgrs. It is nil in the plugin's
	// commands, which don't connect to daemons and assume that every address works.
	Routes map[reach.Route]reach.Result
	// Methods lists all methods in order of preference. For each type of daemon, the last one must always be selected.
	Methods  []Interface
	Settings Settings
	Now      time.Time
}

const (
	// MaxStatusAge is the age up to which a CephCluster's status, which Rook updates once a minute, is trusted. It is
	// also the largest clock skew that is tolerated.
	MaxStatusAge = rook.MaxHealthAge
	// MaxAttempts is the number of failed attempts after which the migration gives up on a mon. The attempts aren't
	// free, because the cluster tolerates one failure less while the mon is down.
	MaxAttempts = 3
	// MinMons is the smallest number of mons that keeps its quorum while one of them is down.
	MinMons = 3
)

// Find returns the state of the given daemon, and false if it isn't in in.Daemons.
func (in Input) Find(daemon rook.Daemon) (inventory.Daemon, bool) {
	return inventory.Find(in.Daemons, func(d inventory.Daemon) bool { return d.Daemon == daemon })
}

// Mons returns the mons that have a Deployment, except for replaced mons whose Deployment Rook has left behind.
func (in Input) Mons() []inventory.Daemon {
	return inventory.Filter(in.Daemons, func(d inventory.Daemon) bool {
		return d.Deployed && d.Daemon.Type == rook.Mon && !in.IsLeftBehind(d)
	})
}

// PastOrZero returns the stored time, or the zero time if it lies further in the future than clock skew can explain.
// This keeps a wrong timestamp from blocking the migration.
func (in Input) PastOrZero(at time.Time) time.Time { return inventory.IgnoreFuture(at, in.Now) }

// NeedsReload reports whether Rook has to reload the mon endpoints before the next step.
//
// While Rook is paused, it only needs the correct address of one mon other than the next one to be migrated, because it
// can then still reach the cluster. Outside a pause, any outdated address shows that Rook hasn't reconciled since the
// last pause, for example because the operator is busy with another CephCluster. A new pause must not begin until it
// has.
func (in Input) NeedsReload() bool {
	if in.List.Stale <= 0 {
		return false
	}
	knowsTooFewMons := in.List.Mons-in.List.Stale < 2
	return !in.Cluster.Paused() || knowsTooFewMons
}

// AwaitsMonHost reports whether all mons have their new addresses, but Rook hasn't yet written them to mon_host, from
// which the pods read them.
func (in Input) AwaitsMonHost() bool {
	return in.RookMemory.MonHost.Changing && in.Move == nil && !slices.ContainsFunc(in.Mons(), in.NeedsMigration)
}

// FormatTime formats a time for messages and stored values, in UTC and according to RFC 3339.
func FormatTime(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// OSDs returns the OSDs that have a Deployment, including those that a rollback has returned to their pod IPs. It
// leaves out an OSD whose disk Rook is replacing.
func (in Input) OSDs() []inventory.Daemon {
	isOSD := func(d inventory.Daemon) bool { return d.Deployed && d.Daemon.Type == rook.OSD && !d.Rollout.Replaced }
	return append(inventory.Filter(in.Daemons, isOSD), inventory.Filter(in.AtPodIPs, isOSD)...)
}

// ChangedAt returns when the daemon last started, stopped or was changed by a step, or the zero time if that is
// unknown.
func (in Input) ChangedAt(d inventory.Daemon) time.Time {
	return slices.MaxFunc([]time.Time{
		in.PastOrZero(d.Rollout.AvailableSince),
		in.PastOrZero(d.Export.Asked.At),
		in.PastOrZero(d.Export.Migration.Since),
	}, time.Time.Compare)
}

// LastChange returns the latest ChangedAt among the daemons.
func (in Input) LastChange(daemons []inventory.Daemon) time.Time {
	var last time.Time
	for _, d := range daemons {
		if at := in.ChangedAt(d); at.After(last) {
			last = at
		}
	}
	return last
}

// Timestamp returns the current time in the form in which it is stored: in UTC and in whole seconds.
func (in Input) Timestamp() time.Time { return in.Now.UTC().Truncate(time.Second) }
