package method

import (
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Settings are those of the manager.
type Settings struct {
	// Settle is how long after the last change of a daemon Rook must have updated the status, before the next step.
	Settle time.Duration
	// Slack is how much longer than Rook's own timeout the replacement of a mon may take.
	Slack time.Duration
	// Spread is how long the pods may take to see a change of a Secret that they mount.
	Spread time.Duration
	// NoProbes is true if the leader may not connect to daemons.
	NoProbes bool
}

// DefaultSettings are the defaults of the manager's flags. A pod saw a Secret up to 85 s late (measured with Kubernetes
// 1.37.2).
var DefaultSettings = Settings{Settle: 30 * time.Second, Slack: 10 * time.Minute, Spread: 90 * time.Second}

// Input is the input of Next.
type Input struct {
	inventory.Snapshot
	// RookMemory has the outdated mon addresses in the memory of Rook's operator, and the duration of its last full
	// reconcile.
	RookMemory monlist.RookMemory
	// MoveSupport is only read if a mon has to get another address.
	MoveSupport inventory.MoveSupport
	// Nodes, and the Pods of the mons, mgrs and MDS daemons, are only read while a restart can be due.
	Nodes []inventory.Node
	Pods  []inventory.Pod
	// LooksAhead makes the preconditions also report what only blocks a later step.
	IncludeLaterSteps bool
	Probes            Probes
	// Routes has the checks of the other daemons. It is nil in a command, which assumes that all addresses work.
	Routes map[reach.Route]reach.Result
	// Methods are all methods. For each type of daemons, the last one is always selected.
	Methods  []Interface
	Settings Settings
	Now      time.Time
}

const (
	// StatusAge is the maximum age of the status of a CephCluster, which Rook writes once a minute. It is also the
	// maximum difference of clocks.
	MaxStatusAge = rook.MaxHealthAge
	// MaxFailed limits how often a mon is stopped in vain. Each time, the cluster bears one failure less for as long as
	// the mon is stopped.
	MaxAttempts = 3
	// MinMons are so many that one can be down.
	MinMons = 3
)

// Find returns the state of a daemon.
func (in Input) Find(daemon rook.Daemon) (inventory.Daemon, bool) {
	return inventory.Find(in.Daemons, func(d inventory.Daemon) bool { return d.Daemon == daemon })
}

// Mons returns the mons that have a Deployment.
func (in Input) Mons() []inventory.Daemon {
	return inventory.Filter(in.Daemons, func(d inventory.Daemon) bool {
		return d.Deployed && d.Daemon.Type == rook.Mon && !in.IsLeftBehind(d)
	})
}

// Noted returns a stored time, or none if it is in the future.
func (in Input) PastOrZero(at time.Time) time.Time { return inventory.IgnoreFuture(at, in.Now) }

// NeedsReload returns whether Rook has to read its mon endpoints before the next step. During a pause, it is enough
// that it has the correct address of one mon besides the next one, because it then reaches the cluster. After a pause,
// an outdated address shows that Rook has not reconciled yet, for example because its operator reconciles another
// CephCluster. So no new pause begins.
func (in Input) NeedsReload() bool {
	return in.List.Stale > 0 && (!in.Cluster.Paused() || in.List.Mons-in.List.Stale < 2)
}

// AwaitsMonHost returns whether all mons have their new addresses, and Rook has yet to write them for the pods.
func (in Input) AwaitsMonHost() bool {
	return in.RookMemory.MonHost.Changing && in.Move == nil && !slices.ContainsFunc(in.Mons(), in.NeedsMigration)
}

// Clock returns a time as messages have it.
func FormatTime(t time.Time) string { return t.UTC().Format(time.RFC3339) }

// OSDs returns the OSDs that have a Deployment, also those that a rollback has taken to their pod IPs.
func (in Input) OSDs() []inventory.Daemon {
	isOSD := func(d inventory.Daemon) bool { return d.Deployed && d.Daemon.Type == rook.OSD && !d.Rollout.Replaced }
	return append(inventory.Filter(in.Daemons, isOSD), inventory.Filter(in.AtPodIPs, isOSD)...)
}

// ChangedAt returns when a daemon last started, stopped, or was changed by a step.
func (in Input) ChangedAt(d inventory.Daemon) time.Time {
	return slices.MaxFunc([]time.Time{
		in.PastOrZero(d.Rollout.AvailableSince), in.PastOrZero(d.Export.Asked.At), in.PastOrZero(d.Export.Migration.Since),
	}, time.Time.Compare)
}

// LastChange returns the latest ChangedAt of the daemons.
func (in Input) LastChange(daemons []inventory.Daemon) time.Time {
	var last time.Time
	for _, d := range daemons {
		if at := in.ChangedAt(d); at.After(last) {
			last = at
		}
	}
	return last
}

// Timestamp returns the time as it is stored.
func (in Input) Timestamp() time.Time { return in.Now.UTC().Truncate(time.Second) }
