// Package move implements the migration method that changes a mon's address in the monmap, so that the mon keeps its
// name and its store, and that reverses the change if it fails. It only holds the leader's part, because the monmap
// itself is edited by an init container that an admission policy adds to the mon's pod.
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

// Method migrates mons by moving them. It implements method.Interface.
type Method struct{}

// SupportsType reports whether the type is a mon.
func (Method) SupportsType(kind rook.Type) bool { return kind == rook.Mon }

// IsSelected reports whether the namespace asks for moves, or hasn't chosen a method and meets the requirements of a
// move. Moving is the default because adding or removing a mon can make Ceph give the same ID to two clients.
func (Method) IsSelected(in method.Input) bool {
	if chosen := in.Cluster.Settings.MonMethod; chosen != "" {
		return chosen == v1alpha1.MethodMove
	}
	return unmetRequirement(in) == ""
}

// Handles is always true, because a move can take a mon from any address to any other.
func (Method) Handles(method.Input, inventory.Daemon) bool { return true }

// Rank puts a lost mon first, and a mon that has no address to move to behind the other mons.
func (Method) Rank(in method.Input, mon inventory.Daemon) method.Rank {
	hasDrifted := mon.HasDrifted() && !in.LeavesGlobalIP(mon)
	switch {
	case hasDrifted && areMovesBlocked(in, mon):
		// This mon can't be repaired now, and must not hold up the OSDs, which may have lost their addresses too.
		return method.RankBlocked
	case noTarget(in, mon).Code != "":
		return method.RankBlockedMon
	case isLost(in, mon):
		return method.RankLostMon
	}
	return method.RankMon
}

// areMovesBlocked reports whether moves are impossible in this cluster, or are on hold after a failure.
func areMovesBlocked(in method.Input, mon inventory.Daemon) bool {
	return moveImpossible(in, mon).Code != "" || previousMoveFailed(in, mon).Code != ""
}

// Needs requests connections to all mons while a move is under way or could begin. It also requests the admission
// policy if a mon is off its target, and both the policy and the pods during a move.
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

// Preconditions returns the checks before a move. A repair has fewer than an ordinary move.
func (Method) Preconditions(in method.Input, mon inventory.Daemon) []method.Precondition {
	if isRepair(in, mon) {
		return beforeRepair
	}
	return beforeMove
}

// Begin returns the step that creates the MonMove.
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

// Continue follows the current MonMove. It also deletes a MonMove whose creation was interrupted, and recovers a move
// whose MonMove was lost.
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

// Finish never has anything to do, because a move is complete once its MonMove is deleted.
func (Method) Finish(method.Input) (method.Step, reason.Reason) {
	return method.Step{}, reason.Reason{}
}

// UnderWay returns the current move. Rook stays paused for it, because a reconcile would ask Ceph whether it may stop
// the other mons, and while it waits for that, Rook wouldn't fail over a mon that is down.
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

// Summary describes moving the given number of mons.
func (Method) Summary(in method.Input, daemons int) method.Summary {
	// The longest time that we measured from the restart of a mon to a full quorum, with Rook 1.20.6.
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

// DryRun tests the step's writes, including the creation of the MonMove.
func (Method) DryRun(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	if step.Action == StartMove {
		if _, err := createMove(ctx, client.NewDryRunClient(w.Client), step); err != nil {
			return err
		}
	}
	return w.DryRun(ctx, in, step)
}

// Execute performs the actions of this package itself, and leaves the shared ones to the Writer.
func (Method) Execute(ctx context.Context, w method.Writer, in method.Input, step method.Step) error {
	if slices.Contains([]method.Action{StartMove, ReverseMove, EndMove, DropMove, ConfirmMove, WriteMonList},
		step.Action) {
		return executeMove(ctx, w, in, step)
	}
	return w.Execute(ctx, in, step)
}

// isRepair reports whether moving the mon repairs it, because its address is no longer its own or the mon is lost.
func isRepair(in method.Input, mon inventory.Daemon) bool { return mon.HasDrifted() || isLost(in, mon) }

// isUsed reports whether the namespace currently uses this method for its mons.
func isUsed(in method.Input) bool { return in.MethodFor(rook.Mon) == Method{} }

// endpoints returns the endpoints to probe: each mon's current address and every address that it could move to.
func endpoints(in method.Input) (found []netip.AddrPort) {
	for _, mon := range in.Mons() {
		for _, address := range method.Addresses(mon) {
			found = append(found, method.Endpoint(mon, address))
		}
	}
	return found
}
