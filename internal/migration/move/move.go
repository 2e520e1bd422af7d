// Package move is the method that gives a mon another address in the monmap, and takes it back after a failure. An init
// container changes the address in the monmap, so the mon keeps its name and its store.
package move

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Method implements method.Interface.
type Method struct{}

// IsFor implements method.Interface.
func (Method) SupportsType(kind rook.Type) bool { return kind == rook.Mon }

// IsSelected implements method.Interface. A move is the default, because Ceph can give one ID to two clients when a mon
// is added or removed.
func (Method) IsSelected(in method.Input) bool {
	if chosen := in.Cluster.Settings.MonMethod; chosen != "" {
		return chosen == v1alpha1.MethodMove
	}
	return unmetRequirement(in) == ""
}

// Takes implements method.Interface.
func (Method) Handles(method.Input, inventory.Daemon) bool { return true }

// Rank implements method.Interface.
func (Method) Rank(in method.Input, mon inventory.Daemon) method.Rank {
	hasDrifted := mon.HasDrifted() && !in.LeavesGlobalIP(mon)
	switch {
	case hasDrifted && (moveImpossible(in, mon).Code != "" || previousMoveFailed(in, mon).Code != ""):
		// The OSDs can have lost their addresses too.
		return method.RankBlocked
	case noTarget(in, mon).Code != "":
		return method.RankBlockedMon
	case isLost(in, mon):
		return method.RankLostMon
	}
	return method.RankMon
}

// Needs implements method.Interface.
func (Method) Needs(in method.Input) method.Needs {
	isDue := isUsed(in) && slices.ContainsFunc(in.Mons(), in.NeedsMigration)
	hasBegun := in.Move != nil || slices.ContainsFunc(in.Mons(), inventory.Daemon.HasLostMove)
	needs := method.Needs{MovePolicy: hasBegun || slices.ContainsFunc(in.Mons(), in.Cluster.IsOffTarget)}
	needs.Nodes = hasBegun
	canBegin := isDue && !in.IsBlockedBySettings() && moveImpossible(in, inventory.Daemon{}).Code == ""
	if hasBegun || canBegin {
		needs.Probes = endpoints(in)
	}
	return needs
}

// Preconditions implements method.Interface.
func (Method) Preconditions(in method.Input, mon inventory.Daemon) []method.Precondition {
	if isRepair(in, mon) {
		return beforeRepair
	}
	return beforeMove
}

// Begin implements method.Interface.
func (Method) Begin(in method.Input, mon inventory.Daemon) (method.Step, reason.Reason) {
	move := inventory.Move{
		Mon: mon.Daemon.ID, From: mon.Address, To: in.TargetOf(mon).IP, Since: in.Timestamp(),
		DeploymentUID: mon.Rollout.UID,
	}
	step := method.Step{
		Action: StartMove, NeedsPause: true, Daemon: mon.Daemon, Data: move,
		Migration: inventory.Migration{Failed: mon.Export.Migration.Failed},
	}
	if isRepair(in, mon) {
		step.Exception = method.MonRepair
	}
	return step, movingReason(move, "")
}

// Continue implements method.Interface.
func (Method) Continue(in method.Input) (method.Step, reason.Reason) {
	var step method.Step
	var why reason.Reason
	switch lost, hasLost := inventory.Find(in.Mons(), inventory.Daemon.HasLostMove); {
	case in.SkipReason().Code != "":
	case in.Move != nil:
		step, why = followMove(in, *in.Move)
	case in.UnfinishedMove != nil:
		mon := rook.Daemon{Type: rook.Mon, ID: in.UnfinishedMove.Mon, Namespace: in.Namespace}
		step = method.Step{Action: DropMove, Daemon: mon, Data: *in.UnfinishedMove}
		why = reason.Reason{Code: reason.Settling}
	case hasLost:
		step, why = handleLostMove(in, lost)
	}
	step.Exception = method.MoveUnderWay
	return step, why
}

// Finish implements method.Interface.
func (Method) Finish(method.Input) (method.Step, reason.Reason) {
	return method.Step{}, reason.Reason{}
}

// UnderWay implements method.Interface. A reconcile would ask Ceph whether it may stop the other mons, and block the
// failover of one that is down.
func (Method) UnderWay(in method.Input) (method.Progress, bool) {
	if in.Move == nil {
		return method.Progress{}, false
	}
	mon, _ := inventory.Find(in.Daemons, func(d inventory.Daemon) bool { return d.Move != nil })
	isRecent := in.Now.Sub(in.PastOrZero(in.Move.Since)) < maxPause
	return method.Progress{
		Daemon: mon, From: in.Move.From, To: in.Move.To, Since: in.Move.Since,
		PausesRook: in.Cluster.Paused() && isRecent && !rookKnowsOnly(in, in.Move.Mon),
	}, true
}

// Outlook implements method.Interface.
func (Method) Summary(in method.Input, daemons int) method.Summary {
	// The longest that a mon took from its restart to a full quorum (measured, Rook 1.20.6).
	const movingTime = 30 * time.Second
	duration := time.Duration(daemons) * movingTime
	if daemons > 0 && daemons == in.List.Mons {
		duration += in.Settings.Spread
	}
	return method.Summary{
		Name:     v1alpha1.MethodMove,
		Duration: duration, Steps: daemons, AtOnce: 1, Obstacle: moveObstacle(in),
		Effects: "They restart one at a time and keep their names and data. The other mons keep the quorum, so " +
			"clients keep working, but a new connection can take about 10s and Ceph reports MON_DOWN. " +
			"A cluster that uses this one in Rook's external mode can miss a move and keep the old " +
			"addresses, so correct them there afterwards (" +
			advice.Docs + "use/external-clients.md#after-mons-have-moved).",
	}
}

// DryRun implements method.Interface.
func (Method) DryRun(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	if step.Action == StartMove {
		if _, err := createMove(ctx, client.NewDryRunClient(w.Client), step); err != nil {
			return err
		}
	}
	return w.DryRun(ctx, in, step)
}

// Execute implements method.Interface.
func (Method) Execute(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	if slices.Contains([]method.Action{StartMove, ReverseMove, EndMove, DropMove, ConfirmMove, WriteMonList},
		step.Action) {
		return executeMove(ctx, w, in, step)
	}
	return w.Execute(ctx, in, step)
}

func isRepair(in method.Input, mon inventory.Daemon) bool { return mon.HasDrifted() || isLost(in, mon) }

func isUsed(in method.Input) bool { return in.MethodFor(rook.Mon) == Method{} }

// endpoints returns where the mons are, and where they would move.
func endpoints(in method.Input) (found []netip.AddrPort) {
	for _, mon := range in.Mons() {
		for _, address := range method.Addresses(mon) {
			found = append(found, method.Endpoint(mon, address))
		}
	}
	return found
}
