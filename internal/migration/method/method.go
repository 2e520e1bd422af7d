// Package method defines what a migration method has to implement, and holds the input, steps, preconditions and writes
// that the methods share. The methods themselves are in the sibling packages, and the choice of the next daemon is in
// package migration.
package method

import (
	"context"
	"maps"
	"net/netip"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Interface is a migration method: one way of bringing a daemon to its target address. All of its functions except
// DryRun, TryWrites and Execute are pure.
type Interface interface {
	// SupportsType reports whether the method can migrate daemons of the given type.
	SupportsType(kind rook.Type) bool
	// IsSelected reports whether the namespace's settings and cluster allow the method. If several methods are selected
	// for a type, the first one in Input.Methods is used.
	IsSelected(in Input) bool
	// Handles reports whether the method migrates this particular daemon. The caller must already have established that
	// the daemon is off its target.
	Handles(in Input, d inventory.Daemon) bool
	// Rank returns the daemon's place in the order of the migration. It only applies to daemons that the method
	// handles.
	Rank(in Input, d inventory.Daemon) Rank
	// Needs returns what the caller has to read or test, in addition to the snapshot, before the next step can be
	// decided.
	Needs(in Input) Needs
	// Preconditions returns the checks that have to pass before Begin is called, in the order in which they run.
	Preconditions(in Input, d inventory.Daemon) []Precondition
	// Begin returns the first step of a daemon's migration, and the reason to report for it.
	Begin(in Input, d inventory.Daemon) (Step, reason.Reason)
	// Continue returns the next step of a change that the method has already begun. The reason is empty if there is no
	// such change. It is called on every method, selected or not, because an admin can switch methods at any time.
	Continue(in Input) (Step, reason.Reason)
	// Finish returns what the method still has to do or wait for after its daemons have their new addresses. Until the
	// reason is empty, no further OSD, MDS or mgr gets a global IP, and the migration isn't complete. Like Continue, it
	// is called on every method.
	Finish(in Input) (Step, reason.Reason)
	// UnderWay returns the change that the method has begun but not completed, and false if there isn't one.
	UnderWay(in Input) (Progress, bool)
	// Summary describes how the method would migrate the given number of daemons, and how long that would take.
	Summary(in Input, daemons int) Summary
	// DryRun returns the error with which a step that restarts a daemon would fail, without changing the daemon.
	DryRun(ctx context.Context, w Writer, in Input, step Step) error
	// TryWrites sends the writes with which the method would migrate the daemon, and returns their results. api must
	// only send dry runs.
	TryWrites(ctx context.Context, api client.Client, in Input, d inventory.Daemon) []error
	// Execute performs the writes of a step.
	Execute(ctx context.Context, w Writer, in Input, step Step) error
}

// Rank orders the daemons of a migration, lowest rank first. Only the first daemon is considered for the next step, so
// a blocked daemon holds up all those behind it. A blocked mon is meant to hold up the OSDs, MDS daemons and mgrs,
// while any other blocked daemon is moved to the end.
type Rank int

// The ranks, in the order in which their daemons are migrated.
const (
	// RankLostMon is for a mon that is out of quorum or doesn't answer at its address. No other daemon can be migrated
	// until it is repaired.
	RankLostMon Rank = iota
	// RankLostOSD is for an OSD that advertises an address which no longer works, and therefore blocks its clients.
	RankLostOSD
	// RankBackToPodIP is for a daemon that returns to its pod IP. It comes early because the daemons of a disabled type
	// have to return even while the migration of the others is suspended.
	RankBackToPodIP
	RankMon
	RankBlockedMon
	RankOSD
	RankMDSOrMgr
	RankBlocked
	// RankNotChecked is for the daemons whose global IPs weren't tested because there are more than MaxRoutes.
	RankNotChecked
)

// Needs selects the parts of an Input that are only filled in on demand.
type Needs struct {
	// MovePolicy requests Input.MoveSupport.
	MovePolicy bool
	// Probes lists the mon endpoints to connect to for Input.Probes. It is evaluated after the rest of the input has
	// been read, so it can depend on MoveSupport.
	Probes []netip.AddrPort
	// Routes lists the routes to test for Input.Routes.
	Routes []reach.Route
	// Nodes requests Input.Nodes and Input.Pods. Even without it, they are read whenever a daemon's migration could
	// begin.
	Nodes bool
}

// Progress describes a change of one daemon that has begun but isn't complete.
type Progress struct {
	Daemon inventory.Daemon
	// From and To are the old and the new address. To is invalid if a new daemon replaces this one.
	From, To netip.Addr
	Since    time.Time
	// PausesRook is true while Rook's full reconciles have to stay paused for this change.
	PausesRook bool
}

// Summary describes a method for the output of the plan command.
type Summary struct {
	// Name is the name under which admins know the method, such as v1alpha1.MethodMove.
	Name string
	// Replaces is true if the method replaces each daemon with a new one, instead of changing its address.
	Replaces bool
	// Effects explains in whole sentences what happens to the daemons and what their clients notice.
	Effects string
	// Duration estimates how long the daemons take, not counting the waits that are the same for all methods.
	Duration time.Duration
	// Steps is the number of times that the migration has to wait for a healthy cluster.
	Steps int
	// AtOnce is the largest number of daemons that are down at the same time.
	AtOnce int
	// Obstacle explains why the method can't be used in this cluster. It is empty if the method is possible.
	Obstacle reason.Reason
}

// MethodFor returns the method that the namespace uses for daemons of the given type. in.Cluster must not be nil.
func (in Input) MethodFor(kind rook.Type) Interface {
	isUsed := func(m Interface) bool { return m.SupportsType(kind) && m.IsSelected(in) }
	return in.Methods[slices.IndexFunc(in.Methods, isUsed)]
}

// NeedsMigration reports whether the migration still has to bring the daemon to its target.
func (in Input) NeedsMigration(d inventory.Daemon) bool {
	if in.Cluster == nil || !in.Cluster.Controls(d.Daemon) || in.IsLeftBehind(d) {
		return false
	}
	return in.Cluster.IsOffTarget(d) && in.MethodFor(d.Daemon.Type).Handles(in, d)
}

// LeavesGlobalIP reports whether the daemon's target is the address that Rook would give it, which is a ClusterIP or a
// pod IP. That is the case in a rollback, and for a type of daemon that is disabled.
func (in Input) LeavesGlobalIP(d inventory.Daemon) bool {
	return in.TargetOf(d).Kind != inventory.GlobalIP
}

// Remaining returns the daemons that still need to be migrated, ordered by their Rank.
func (in Input) Remaining() []inventory.Daemon {
	byRank := map[Rank][]inventory.Daemon{}
	for _, d := range inventory.Filter(in.Daemons, in.NeedsMigration) {
		rank := in.MethodFor(d.Daemon.Type).Rank(in, d)
		byRank[rank] = append(byRank[rank], d)
	}
	var all []inventory.Daemon
	for _, rank := range slices.Sorted(maps.Keys(byRank)) {
		all = append(all, byRank[rank]...)
	}
	return all
}
