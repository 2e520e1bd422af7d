// Package move is the method that gives a mon another address in place, and takes it back after a failure. An init
// container changes the address in the monmap, so the mon keeps its name and its store.
package move

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// Method implements method.Interface.
type Method struct{}

// IsFor implements method.Interface.
func (Method) IsFor(kind rook.Type) bool { return kind == rook.Mon }

// IsSelected implements method.Interface. A move is the default, because Ceph can give one ID to two clients when a mon
// is added or removed.
func (Method) IsSelected(f method.Input) bool {
	if chosen := f.Cluster.Settings.MonMethod; chosen != "" {
		return chosen == v1alpha1.MonMigrationInPlace
	}
	return unmetRequirement(f) == ""
}

// Takes implements method.Interface.
func (Method) Takes(method.Input, inventory.Daemon) bool { return true }

// Rank implements method.Interface.
func (Method) Rank(f method.Input, mon inventory.Daemon) method.Rank {
	hasDrifted := mon.HasDrifted() && !f.LeavesGlobalIP(mon)
	switch {
	case hasDrifted && (noMove(f, mon).Code != "" || movedInVain(f, mon).Code != ""):
		// The OSDs can have lost their addresses too.
		return method.RankBlocked
	case noTarget(f, mon).Code != "":
		return method.RankBlockedMon
	case isLost(f, mon):
		return method.RankLostMon
	}
	return method.RankMon
}

// Needs implements method.Interface.
func (Method) Needs(f method.Input) method.Needs {
	isDue := isUsed(f) && slices.ContainsFunc(f.Mons(), f.Remains)
	hasBegun := f.Move != nil || slices.ContainsFunc(f.Mons(), inventory.Daemon.HasLostMove)
	needs := method.Needs{MovePolicy: hasBegun || slices.ContainsFunc(f.Mons(), f.Cluster.IsOffTarget)}
	if hasBegun {
		needs.Pods = []string{rook.MonApp}
	}
	canBegin := isDue && !f.IsOff() && noMove(f, inventory.Daemon{}).Code == ""
	isBeforeRestart := slices.ContainsFunc(f.Mons(), func(mon inventory.Daemon) bool {
		return mon.Move != nil && !mon.Move.IsReturn() && mon.Address != mon.Move.To
	})
	needs.Nodes = canBegin && f.IsAtLastMon() && (!hasBegun || isBeforeRestart)
	if hasBegun || canBegin {
		needs.Probes = endpoints(f)
	}
	return needs
}

// Preconditions implements method.Interface.
func (Method) Preconditions(f method.Input, mon inventory.Daemon) []method.Precondition {
	if isRepair(f, mon) {
		return beforeRepair
	}
	return beforeMove
}

// Begin implements method.Interface.
func (Method) Begin(f method.Input, mon inventory.Daemon) (method.Step, reason.Reason) {
	move := inventory.Move{
		Mon: mon.Daemon.ID, From: mon.Address, To: f.TargetOf(mon).IP, Since: f.Timestamp(),
		DeploymentUID: mon.Rollout.UID,
	}
	step := method.Step{
		Action: StartMove, NeedsPause: true, Daemon: mon.Daemon, Move: move,
		Migration: inventory.Migration{Failed: mon.Export.Migration.Failed},
	}
	if isRepair(f, mon) {
		step.Exception = method.MonRepair
	}
	return step, moving(move, "")
}

// Continue implements method.Interface.
func (Method) Continue(f method.Input) (method.Step, reason.Reason) {
	var step method.Step
	var why reason.Reason
	switch lost, hasLost := inventory.Find(f.Mons(), inventory.Daemon.HasLostMove); {
	case f.SkipReason().Code != "":
	case f.Move != nil:
		step, why = followMove(f, *f.Move)
	case f.UnfinishedMove != nil:
		mon := rook.Daemon{Type: rook.Mon, ID: f.UnfinishedMove.Mon, Namespace: f.Namespace}
		step = method.Step{Action: DropMove, Daemon: mon, Move: *f.UnfinishedMove}
		why = reason.Reason{Code: reason.Settling}
	case hasLost:
		step, why = afterLoss(f, lost)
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
func (Method) UnderWay(f method.Input) (method.Progress, bool) {
	if f.Move == nil {
		return method.Progress{}, false
	}
	mon, _ := inventory.Find(f.Daemons, func(d inventory.Daemon) bool { return d.Move != nil })
	isRecent := f.Now.Sub(f.Noted(f.Move.Since)) < movePause
	return method.Progress{
		Daemon: mon, From: f.Move.From, To: f.Move.To, Since: f.Move.Since,
		PausesRook: f.Cluster.Paused() && isRecent && !rookKnowsOnly(f, f.Move.Mon),
	}, true
}

// Outlook implements method.Interface.
func (Method) Outlook(f method.Input, daemons int) method.Outlook {
	// The longest that a mon took from its restart to a full quorum (measured, Rook 1.20.6).
	const movingTime = 30 * time.Second
	duration := time.Duration(daemons) * movingTime
	if daemons > 0 && daemons == f.List.Mons {
		duration += f.Settings.Spread
	}
	return method.Outlook{
		Name: v1alpha1.MonMigrationInPlace, How: "moves in place", HowUnderWay: "moving",
		Duration: duration, Steps: daemons, AtOnce: 1, Obstacle: moveObstacle(f),
		Effects: "One restarts at a time, and keeps its name and its store. The other mons keep the quorum, so " +
			"clients continue. A new connection can wait about 10s. Ceph reports MON_DOWN meanwhile. " +
			"Another cluster that uses this one in Rook's external mode can miss a move and keep the old " +
			"addresses: correct them there afterwards (docs/external-clients.md#after-mons-have-moved).",
	}
}

// DryRun implements method.Interface.
func (Method) DryRun(ctx context.Context, w method.Writer, f method.Input, step method.Step) error {
	if step.Action == StartMove {
		if _, err := createMove(ctx, client.NewDryRunClient(w.Client), step); err != nil {
			return err
		}
	}
	return w.DryRun(ctx, f, step)
}

// Execute implements method.Interface.
func (Method) Execute(ctx context.Context, w method.Writer, f method.Input, step method.Step) error {
	if slices.Contains([]method.Action{StartMove, ReverseMove, EndMove, DropMove, ConfirmMove, WriteList},
		step.Action) {
		return executeMove(ctx, w, f, step)
	}
	return w.Execute(ctx, f, step)
}

func isRepair(f method.Input, mon inventory.Daemon) bool { return mon.HasDrifted() || isLost(f, mon) }

func isUsed(f method.Input) bool { return f.MethodFor(rook.Mon) == Method{} }

// endpoints returns where the mons are, and where they would move.
func endpoints(f method.Input) (found []netip.AddrPort) {
	for _, mon := range f.Mons() {
		addresses := []netip.Addr{mon.Address}
		switch {
		case mon.Move != nil:
			addresses = []netip.Addr{mon.Move.From, mon.Move.To}
		case isUsed(f) && f.Remains(mon):
			addresses = append(addresses, f.TargetOf(mon).IP)
		}
		for _, address := range addresses {
			if address.IsValid() {
				found = append(found, method.Endpoint(mon, address))
			}
		}
	}
	return found
}
