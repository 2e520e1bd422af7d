package move

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

const (
	// policyDelay is how long the API servers may take to see a MonMove, before the new pod is created.
	policyDelay = 2 * time.Second
	// markedAfter is the time after which the container can only wait with its mark. Without one, it ends within 60 s.
	markerDeadline = 75 * time.Second
	// answerTimeout is how long a Ready mon may take to answer at its new address.
	answerTimeout = time.Minute
	// restartInterval is the time between two attempts to get a pod that confirms the return of a mon.
	restartInterval = 2 * time.Minute
	// podTimeout is how long the old pod of a mon may take to stop, and the new one to be created.
	podTimeout = 90 * time.Second
	// movePause limits how long a move pauses Rook.
	maxPause = 10 * time.Minute
)

// followMove returns the next step for the mon that moves.
//
// A move that fails is a move in the other direction. So every end is confirmed by the container, which is the only one
// to see the monmap, and the Deployment only gets the old address back when the quorum can spare the mon.
func followMove(in method.Input, move inventory.Move) (method.Step, reason.Reason) {
	mon, _ := inventory.Find(in.Daemons, func(d inventory.Daemon) bool { return move.Of(d.Daemon) != nil })
	if mon.Daemon.ID == "" {
		mon.Daemon = rook.Daemon{Type: rook.Mon, ID: move.Mon, Namespace: in.Namespace}
	}
	wait := method.Step{Daemon: mon.Daemon}
	isRemoved := in.List.Mons > 0 && !mon.Listed.IsValid() && (!mon.Deployed || in.IsLeftBehind(mon))
	switch {
	case isRemoved:
		return method.Step{Action: EndMove, Daemon: mon.Daemon, Data: move},
			reason.Reason{Code: reason.MonReplaced, Detail: "while it was being moved"}
	case !mon.Deployed, !mon.Address.IsValid():
		return wait, movingReason(move, "no Deployment is running the mon")
	case isStoppedForRestart(mon):
		return method.Step{Action: method.StartMon, Daemon: mon.Daemon, Migration: mon.Export.Migration},
			movingReason(move, "the mon is restarting")
	case mon.Stopped:
		return wait, movingReason(move, "Rook or an admin has stopped the mon")
	case mon.Address != move.To && !move.IsReturn():
		return beforeRestart(in, mon, move)
	case mon.Listed.IsValid() && mon.Listed != move.To:
		return moveStep(WriteMonList, mon, move), movingReason(move, "")
	case mon.Address != move.To:
		if why := restartBlocker(in, mon); why.Code != "" {
			return wait, movingReason(move, "its restart "+why.String())
		}
		return annotateMon(in, mon, move)
	}
	return afterRestart(in, mon, move)
}

// isStoppedForRestart returns whether the leader has stopped the mon, to get a new pod. The API server can omit a scale
// to 0 from the managed fields, so the record has the generation before it.
func isStoppedForRestart(mon inventory.Daemon) bool {
	before := mon.Export.Migration.Generation
	isByLeader := mon.Rollout.ScaledByMigration || before > 0 && mon.Rollout.Generation == before+1
	return mon.Stopped && isByLeader && !mon.Rollout.Skipped
}

func moveStep(action method.Action, mon inventory.Daemon, move inventory.Move) method.Step {
	return method.Step{Action: action, Daemon: mon.Daemon, Data: move, Migration: mon.Export.Migration}
}

// beforeRestart continues a move while the mon is untouched, so that it can end without a restart.
func beforeRestart(in method.Input, mon inventory.Daemon, move inventory.Move) (method.Step, reason.Reason) {
	cancel := moveStep(EndMove, mon, move)
	if !isUsed(in) || mon.Address != move.From || in.TargetOf(mon).IP != move.To {
		return cancel, reason.Reason{
			Code: reason.MonNotMoved, Detail: move.To.String() + " is no longer its target address",
		}
	}
	if why := notRewritten(in, mon, move); why.Code != "" {
		cancel.Migration = in.AfterFailure(cancel.Migration)
		return cancel, why
	}
	untouched := mon
	untouched.Move = nil
	if why, isBlocked := method.FirstBlocker(in, untouched, untilRestart); isBlocked {
		return cancel, why
	}
	if mon.Listed != move.To {
		return moveStep(WriteMonList, mon, move), movingReason(move, "")
	}
	return annotateMon(in, mon, move)
}

// notWritten reports a mon that was annotated, but whose address admission did not change.
func notRewritten(in method.Input, mon inventory.Daemon, move inventory.Move) reason.Reason {
	asked := mon.Export.Asked
	isAsked := asked.For == move.To && !asked.At.Before(move.Since) && mon.Rollout.Asked.Equal(asked.Request())
	return method.ReasonIf(isAsked && in.Now.Sub(in.PastOrZero(asked.At)) < restartInterval, reason.NotRewritten,
		"last attempt at %s", method.FormatTime(asked.At))
}

// writeMon returns the step that gives the Deployment the new address, which restarts the mon.
func annotateMon(in method.Input, mon inventory.Daemon, move inventory.Move) (method.Step, reason.Reason) {
	wait := method.Step{Daemon: mon.Daemon}
	if why := notRewritten(in, mon, move); why.Code != "" {
		return wait, why
	}
	if in.Now.Sub(in.PastOrZero(move.Since)) < policyDelay {
		return wait, movingReason(move, "")
	}
	step := moveStep(method.AnnotateDaemon, mon, move)
	step.Address = move.To
	return step, movingReason(move, "")
}

// afterRestart continues a move after the Deployment has the new address.
func afterRestart(in method.Input, mon inventory.Daemon, move inventory.Move) (method.Step, reason.Reason) {
	wait := method.Step{Daemon: mon.Daemon}
	pod, exists := podOf(in, mon, move)
	// +guard=move-is-confirmed
	switch {
	case !exists:
		return handleMissingPod(in, mon, move)
	case !pod.Mover.Exists:
		return handleNotMoved(in, mon, move, pod, "its pod started without the "+v1alpha1.MoveMonName+" container")
	case !pod.Mover.Since.IsZero() && in.Now.Sub(in.PastOrZero(pod.Mover.Since)) > markerDeadline:
		return wait, reason.Reason{Code: reason.MonWaitsForQuorum, Detail: fmt.Sprintf(
			"pod %s has been waiting since %s; bring the other mons back, or see "+advice.Docs+"operate/recovery.md",
			pod.Name, method.FormatTime(pod.Mover.Since))}
	case !pod.Mover.HasEnded && pod.Node == "":
		return wait, movingReason(move, "pod "+pod.Name+" is waiting for a node: "+
			cmp.Or(mon.Unschedulable.Cause, "see its events"))
	case !pod.Mover.HasEnded:
		return wait, movingReason(move, "pod "+pod.Name+" is updating the monmap")
	case pod.Mover.MovedTo != move.To:
		return handleNotMoved(in, mon, move, pod,
			"its init container didn't find the other mons in quorum, or failed before changing anything")
	case pod.ReadySince.IsZero():
		return wait, movingReason(move, "pod "+pod.Name+" is not Ready")
	}
	if move.IsReturn() && isUnserved(mon, move.To) {
		// It may never join there, and its repair is a new move.
		return endReturn(in, mon, move)
	}
	// A mon that returns has the address that it had before, whether that works or not.
	if result := in.Probes.Result(mon, move.To, move.To); result.Verdict != reach.Works && !move.IsReturn() {
		return handleUnreachable(in, mon, move, pod, result)
	}
	if !hasJoined(in, mon, pod) {
		return wait, movingReason(move, "Rook hasn't seen the mon in quorum yet")
	}
	if move.IsReturn() && move.From != move.To {
		return endReturn(in, mon, move)
	}
	end := method.Step{Action: EndMove, Daemon: mon.Daemon, Data: move}
	return end, reason.Reason{Code: reason.MonMoved, Detail: fmt.Sprintf("from %s to %s", move.From, move.To)}
}

// noPodCause is the cause of a return after which the mon needs no confirmation, because no container has run.
const noPodCause = "its new pod was not created: see the events of its ReplicaSet"

// withoutPod continues with a mon that has no pod for the new address. Another admission policy can reject every pod
// with the container, also on the way back. Then only the end of the move lets the mon start.
func handleMissingPod(in method.Input, mon inventory.Daemon, move inventory.Move) (method.Step, reason.Reason) {
	isOverdue := func(since time.Time) bool { return in.Now.Sub(in.PastOrZero(since)) >= podTimeout }
	hadPod := slices.ContainsFunc(in.Pods, func(pod inventory.Pod) bool {
		return pod.Deployment == mon.Daemon.Name() && pod.Mover.Exists
	})
	switch {
	// A pod is also missing for a moment after its deletion, and its container can have changed the monmap.
	case hadPod, !mon.Rollout.PodRejected, !isOverdue(move.Since), !isOverdue(mon.Export.Asked.At):
	case !move.IsReturn():
		return reverse(in, mon, move, noPodCause)
	case move.ReturnCause == noPodCause:
		return endReturn(in, mon, move)
	case move.From == move.To:
		// The mon ran without the container after its MonMove was lost. Let it do so again.
		drop := moveStep(DropMove, mon, move)
		drop.Migration = in.AfterFailure(drop.Migration)
		return drop, reason.Reason{Code: reason.MoveUnconfirmed, Detail: noPodCause}
	}
	return method.Step{Daemon: mon.Daemon}, movingReason(move, "the new pod doesn't exist yet")
}

// endReturn returns the step that ends a failed move.
func endReturn(in method.Input, mon inventory.Daemon, move inventory.Move) (method.Step, reason.Reason) {
	end := method.Step{Action: EndMove, Daemon: mon.Daemon, Data: move, Migration: in.AfterFailure(mon.Export.Migration)}
	return end, reason.Reason{Code: reason.MonNotMoved, Detail: fmt.Sprintf(
		"%s; the move will be retried at %s", move.ReturnCause, method.FormatTime(end.Migration.RetryAt))}
}

// podOf returns the newest pod of the mon that has the new address.
func podOf(in method.Input, mon inventory.Daemon, move inventory.Move) (newest inventory.Pod, exists bool) {
	for _, pod := range in.Pods {
		isCurrent := pod.Deployment == mon.Daemon.Name() && pod.Address == move.To && !pod.Terminating
		if isCurrent && (!exists || pod.Created.After(newest.Created)) {
			newest = pod
			exists = true
		}
	}
	return newest, exists
}

// hasJoined returns whether a status of the CephCluster from after the start of the pod has the mon in quorum.
func hasJoined(in method.Input, mon inventory.Daemon, pod inventory.Pod) bool {
	isNewer := in.Health.Checked.After(in.PastOrZero(pod.ReadySince).Add(in.Settings.Settle))
	return isNewer && !isOutOfQuorum(in, mon) && unexplainedAbsence(in, inventory.Daemon{}).Code == ""
}

// isUnserved returns whether no Service leads from the address to the mon any more, because its export has another one.
func isUnserved(mon inventory.Daemon, address netip.Addr) bool {
	isCurrent := address == mon.Export.GlobalIP || slices.Contains(mon.ClusterIPs, address)
	return mon.Export.Ready() && !isCurrent && !mon.HasFallbackFor(address)
}

// notMoved continues after a pod has started the mon at the address that it had. A mon that has lost its old address
// does not return, but restarts until the container confirms the new one.
func handleNotMoved(
	in method.Input, mon inventory.Daemon, move inventory.Move, pod inventory.Pod, cause string,
) (method.Step, reason.Reason) {
	if !move.IsReturn() && !isUnserved(mon, move.From) {
		return reverse(in, mon, move, cause)
	}
	why := reason.Reason{
		Code: reason.MoveUnconfirmed, Detail: fmt.Sprintf("it should be at %s, but %s", move.To, cause),
	}
	switch busy := restartBlocker(in, mon); {
	case in.MoveSupport.Missing != "":
		why.Detail += "; install " + in.MoveSupport.Missing
	case busy.Code != "":
		why.Detail += "; its next restart " + busy.String()
	case in.Now.Sub(in.PastOrZero(pod.Created)) >= restartInterval:
		stop := moveStep(method.StopMon, mon, move)
		stop.Migration.Generation = mon.Rollout.Generation
		return stop, why
	}
	return method.Step{Daemon: mon.Daemon}, why
}

// silent continues with a mon that has moved, and does not answer at its new address. The quorum does not show that.
func handleUnreachable(
	in method.Input, mon inventory.Daemon, move inventory.Move, pod inventory.Pod, result reach.Result,
) (method.Step, reason.Reason) {
	wait := method.Step{Daemon: mon.Daemon}
	isStarting := in.Now.Sub(in.PastOrZero(pod.ReadySince)) < min(answerTimeout, 2*in.Settings.Settle)
	if isStarting || result.Verdict == reach.Fails && result.Failures < method.MinFailures {
		return wait, movingReason(move, "the mon isn't answering at that address yet")
	}
	why := reason.Reason{Code: reason.MonUnreachable, Detail: fmt.Sprintf("%s: %s", move.To, result.Problem)}
	if in.Probes.Result(mon, move.From, move.To).Verdict != reach.Works {
		why.Detail += fmt.Sprintf("; the mon stays there, because it can't be reached at %s either", move.From)
		if result.Verdict == reach.Unknown {
			why = uncheckedReason(mon, result)
		}
		if isUnserved(mon, move.To) {
			// The next move takes it to the address that its export has now.
			return moveStep(EndMove, mon, move), why
		}
		return wait, why
	}
	if busy := restartBlocker(in, mon); busy.Code != "" {
		why.Detail += "; moving it back " + busy.String()
		return wait, why
	}
	return reverse(in, mon, move, fmt.Sprintf("it did not answer at %s (%s)", move.To, result.Problem))
}

// turnBack returns the step that reverses a move. It restores Rook's list, and restarts nothing yet.
func reverse(in method.Input, mon inventory.Daemon, move inventory.Move, cause string) (method.Step, reason.Reason) {
	move.From, move.To = move.To, move.From
	move.DeploymentUID = mon.Rollout.UID
	move.Since = in.Timestamp()
	move.ReturnCause = reason.Shorten(cause, reason.MaxDetail/2)
	return moveStep(ReverseMove, mon, move), reason.Reason{Code: reason.MonNotMoved, Detail: move.ReturnCause}
}

func movingReason(move inventory.Move, progress string) reason.Reason {
	detail := fmt.Sprintf("from %s to %s", move.From, move.To)
	if move.IsReturn() {
		detail = fmt.Sprintf("back to %s, because %s", move.To, move.ReturnCause)
	}
	if progress != "" {
		detail += "; " + progress
	}
	return reason.Reason{Code: reason.MonMoving, Detail: detail}
}
