package move

import (
	"cmp"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// handleLostMove continues a move whose MonMove disappeared before the init container had confirmed the address. If the
// mon or its pod shows the expected address, that confirms the move. Otherwise a new MonMove restarts the mon with the
// init container, in the same way as after a failed move.
func handleLostMove(in method.Input, mon inventory.Daemon) (method.Step, reason.Reason) {
	move := inventory.Move{
		Mon: mon.Daemon.ID, From: mon.Address, To: mon.Address, Since: in.Timestamp(),
		ReturnCause: "its MonMove was lost", DeploymentUID: mon.Rollout.UID,
	}
	pod, _ := podOf(in, mon, move)
	advertised := in.Probes[method.Endpoint(mon, mon.Address)].Advertised
	observed := advertised
	if !observed.IsValid() {
		observed = pod.Mover.MovedTo
	}
	if observed == mon.Address {
		return moveStep(ConfirmMove, mon, move), reason.Reason{Code: reason.Settling}
	}
	// The annotation may have been restored from a backup. The restart therefore counts as a new step, which an admin
	// can prevent.
	gate, _ := method.Gate(in, method.Step{Action: method.StopMon, Daemon: mon.Daemon, Exception: method.MonRepair})
	why := cmp.Or(method.BlockedBySettings(in, mon), moveImpossible(in, mon), previousMoveFailed(in, mon), gate)
	if why.Code != "" {
		detail := "its MonMove was lost, and the mon " + why.String()
		if advertised.IsValid() {
			detail = fmt.Sprintf("it advertises %s; %s", advertised, detail)
		}
		return method.Step{Daemon: mon.Daemon}, reason.Reason{Code: reason.MoveUnconfirmed, Detail: detail}
	}
	return moveStep(StartMove, mon, move), movingReason(move, "")
}
