// Package method answers how a daemon gets to its target. It has the interface of a method, and the input, the steps,
// the preconditions and the writes that the methods share.
package method

import (
	"context"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Interface is one way in which a daemon gets to its target. All methods but DryRun and Execute are pure.
type Interface interface {
	// IsFor returns whether the method can handle daemons of the type.
	SupportsType(kind rook.Type) bool
	// IsSelected returns whether the namespace uses the method, unless an earlier one in Input.Methods is selected.
	IsSelected(in Input) bool
	// Takes returns whether the method brings this daemon to its target. The daemon is not there.
	Handles(in Input, d inventory.Daemon) bool
	// Rank returns the place of such a daemon in the order of the migration.
	Rank(in Input, d inventory.Daemon) Rank
	// Needs returns what has to be read for the next step, besides the snapshot.
	Needs(in Input) Needs
	// Preconditions returns what has to pass before Begin, in the order in which it is checked.
	Preconditions(in Input, d inventory.Daemon) []Precondition
	// Begin returns the first step for a daemon, and the reason for it.
	Begin(in Input, d inventory.Daemon) (Step, reason.Reason)
	// Continue returns the next step of what the method has begun, or an empty reason. Each method is asked, because an
	// admin can select another one at any time.
	Continue(in Input) (Step, reason.Reason)
	// Finish returns what the method still does or waits for after its daemons have their addresses, or an empty
	// reason. Until then no other OSD, MDS or mgr gets a global IP, and the migration is not done. Each method is
	// asked.
	Finish(in Input) (Step, reason.Reason)
	// UnderWay returns the daemon whose change has begun and not ended.
	UnderWay(in Input) (Progress, bool)
	// Outlook describes the method for this number of daemons.
	Summary(in Input, daemons int) Summary
	// DryRun returns why a step that restarts a daemon would fail, and Execute does a step.
	DryRun(ctx context.Context, w Writer, in Input, step Step) error
	Execute(ctx context.Context, w Writer, in Input, step Step) error
}

// Rank is a group of daemons. A blocked mon blocks the other daemons, and any other blocked daemon comes last.
type Rank int

// The groups, in the order of their migration.
const (
	// RankLostMon is for a mon that the others cannot count on. It blocks every other step.
	RankLostMon Rank = iota
	// RankLostOSD is for an OSD that advertises an address which it has lost, so that its clients wait.
	RankLostOSD
	// RankBackToPodIP comes early, because a disabled type does not wait for a migration that is off.
	RankBackToPodIP
	RankMon
	RankBlockedMon
	RankOSD
	RankMDSOrMgr
	RankBlocked
	// RankNotChecked is for the daemons beyond MaxRoutes.
	RankNotChecked
)

// Needs are the parts of an Input that are only read on demand.
type Needs struct {
	// MovePolicy asks for Input.MoveSupport.
	MovePolicy bool
	// Probes are the endpoints of Input.Probes. The method is asked for them after the rest was read.
	Probes []netip.AddrPort
	// Routes are the keys of Input.Routes.
	Routes []reach.Route
	// Nodes asks for Input.Nodes and Input.Pods. They are also read while daemons remain and the migration is on.
	Nodes bool
}

// Progress is the change of one daemon that is under way.
type Progress struct {
	Daemon inventory.Daemon
	// To is invalid if another daemon takes its place.
	From, To netip.Addr
	Since    time.Time
	// PausesRook is true while the full reconciles of Rook have to be paused for it.
	PausesRook bool
}

// Outlook is what the command plan says about a method.
type Summary struct {
	// Name is the name of the method, such as v1alpha1.MethodMove.
	Name string
	// Replaces is true if a new daemon with another address takes the place of the old one.
	Replaces bool
	// Effects says what clients notice, in sentences.
	Effects string
	// Duration is the time that the daemons take, without the waits that all methods share.
	Duration time.Duration
	// Steps is how often the migration waits for a healthy cluster in that time.
	Steps int
	// AtOnce is the number of daemons that are down at the same time.
	AtOnce int
	// Obstacle is why the method is not possible, or empty.
	Obstacle reason.Reason
}

// MethodFor returns the method that the namespace uses for a type of daemons.
func (in Input) MethodFor(kind rook.Type) Interface {
	isUsed := func(m Interface) bool { return m.SupportsType(kind) && m.IsSelected(in) }
	return in.Methods[slices.IndexFunc(in.Methods, isUsed)]
}

// Remains returns whether the migration has to bring a daemon to its target.
func (in Input) NeedsMigration(d inventory.Daemon) bool {
	if in.Cluster == nil || !in.Cluster.Controls(d.Daemon) || in.IsLeftBehind(d) {
		return false
	}
	return in.Cluster.IsOffTarget(d) && in.MethodFor(d.Daemon.Type).Handles(in, d)
}

// LeavesGlobalIP returns whether the target of a daemon is the address that Rook gives it.
func (in Input) LeavesGlobalIP(d inventory.Daemon) bool {
	return in.TargetOf(d).Kind != inventory.GlobalIP
}

// Remaining returns the daemons to migrate, in their order.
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
