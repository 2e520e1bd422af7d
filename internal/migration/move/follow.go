package move

import (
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
	// policyDelay is the time that the API servers get to notice a new MonMove before the mon's new pod is created.
	policyDelay = 2 * time.Second
	// markerDeadline is how long the init container can run without having written its marker file. It gives up within
	// 60 s if it hasn't, so a container that runs longer has begun the change and is waiting for a quorum.
	markerDeadline = 75 * time.Second
	// answerTimeout is how long a mon may take to answer at its new address after its pod has become Ready.
	answerTimeout = time.Minute
	// restartInterval is the time between two attempts to restart a mon whose address hasn't been changed or confirmed.
	restartInterval = 2 * time.Minute
	// podTimeout is the time allowed for the mon's old pod to stop and its new pod to be created.
	podTimeout = 90 * time.Second
	// maxPause limits how long a single move keeps Rook paused.
	maxPause = 10 * time.Minute
)

// followMove returns the next step of a move that is under way.
//
// A failed move is undone by a second move in the opposite direction, called a return. That way the result is always
// confirmed by the init container, which is the only party that sees the monmap. It also means that the Deployment only
// gets its old address back when the quorum can do without the mon.
func followMove(in method.Input, move inventory.Move) (method.Step, reason.Reason) {
	mon, _ := inventory.Find(in.Daemons, func(d inventory.Daemon) bool { return move.Of(d.Daemon) != nil })
	if mon.Daemon.ID == "" {
		mon.Daemon = rook.Daemon{Type: rook.Mon, ID: move.Mon, Namespace: in.Namespace}
	}
	wait := method.Step{Daemon: mon.Daemon}
	isUnlisted := in.List.Mons > 0 && !mon.Listed.IsValid()
	isOutOfService := !mon.Deployed || in.IsLeftBehind(mon)
	isRemoved := isUnlisted && isOutOfService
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

// isStoppedForRestart reports whether the leader has scaled the mon to 0 in order to get a new pod. The API server
// doesn't always record a scale to 0 in the managed fields, so the generation in the mon's record, which was stored
// just before, serves as a second sign.
func isStoppedForRestart(mon inventory.Daemon) bool {
	before := mon.Export.Migration.Generation
	isNextGeneration := before > 0 && mon.Rollout.Generation == before+1
	isByLeader := mon.Rollout.ScaledByMigration || isNextGeneration
	return mon.Stopped && isByLeader && !mon.Rollout.Skipped
}

// moveStep returns a step for the move that leaves the mon's stored progress unchanged.
func moveStep(action method.Action, mon inventory.Daemon, move inventory.Move) method.Step {
	return method.Step{Action: action, Daemon: mon.Daemon, Data: move, Migration: mon.Export.Migration}
}

// beforeRestart continues a move whose mon hasn't restarted yet. At this stage the move can still be cancelled without
// a restart, and it is cancelled as soon as a precondition fails.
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

// notRewritten returns a reason if the Deployment was recently annotated for this move, but the webhook didn't change
// its address.
func notRewritten(in method.Input, mon inventory.Daemon, move inventory.Move) reason.Reason {
	asked := mon.Export.Asked
	isAsked := asked.For == move.To && !asked.At.Before(move.Since) && mon.Rollout.Asked.Equal(asked.Request())
	return method.ReasonIf(isAsked && in.Now.Sub(in.PastOrZero(asked.At)) < restartInterval, reason.NotRewritten,
		"last attempt at %s", method.FormatTime(asked.At))
}

// annotateMon returns the step that gives the Deployment the new address and thereby restarts the mon, or a wait if it
// is too early for that.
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

// afterRestart continues a move once the Deployment has the new address. It follows the new pod until the init
// container has confirmed the address, the mon answers there, and Rook has seen it in quorum.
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
		cause := mon.Unschedulable.Cause
		if cause == "" {
			cause = "see its events"
		}
		return wait, movingReason(move, "pod "+pod.Name+" is waiting for a node: "+cause)
	case !pod.Mover.HasEnded:
		return wait, movingReason(move, "pod "+pod.Name+" is updating the monmap")
	case pod.Mover.MovedTo != move.To:
		return handleNotMoved(in, mon, move, pod,
			"its init container didn't find the other mons in quorum, or failed before changing anything")
	case pod.ReadySince.IsZero():
		return wait, movingReason(move, "pod "+pod.Name+" is not Ready")
	}
	if move.IsReturn() && isUnserved(mon, move.To) {
		// The mon may never join the quorum at this address, and repairing it takes a new move.
		return endReturn(in, mon, move)
	}
	// A return isn't tested, because the mon goes back to its previous address whether that works or not.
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

// noPodCause is the cause of a return after the mon's new pod couldn't be created. No init container has run in that
// case, so the monmap is unchanged and the return doesn't have to be confirmed.
const noPodCause = "its new pod was not created: see the events of its ReplicaSet"

// handleMissingPod continues a move whose mon has no pod with the new address. Another admission policy can reject
// every pod that has the init container, including the pod for the return. The mon can then only start again once the
// MonMove is gone.
func handleMissingPod(in method.Input, mon inventory.Daemon, move inventory.Move) (method.Step, reason.Reason) {
	isOverdue := func(since time.Time) bool { return in.Now.Sub(in.PastOrZero(since)) >= podTimeout }
	hadPod := slices.ContainsFunc(in.Pods, func(pod inventory.Pod) bool {
		return pod.Deployment == mon.Daemon.Name() && pod.Mover.Exists
	})
	switch {
	// Keep waiting unless pods are being rejected. A pod is also missing briefly after it has been deleted, and its
	// init container may have changed the monmap.
	case hadPod, !mon.Rollout.PodRejected, !isOverdue(move.Since), !isOverdue(mon.Export.Asked.At):
	case !move.IsReturn():
		return reverse(in, mon, move, noPodCause)
	case move.ReturnCause == noPodCause:
		return endReturn(in, mon, move)
	case move.From == move.To:
		// This move only had to confirm the address after a MonMove was lost. The mon was running without the init
		// container before, so let it do that again.
		drop := moveStep(DropMove, mon, move)
		drop.Migration = in.AfterFailure(drop.Migration)
		return drop, reason.Reason{Code: reason.MoveUnconfirmed, Detail: noPodCause}
	}
	return method.Step{Daemon: mon.Daemon}, movingReason(move, "the new pod doesn't exist yet")
}

// endReturn returns the step that ends a reversed move and records the failure, which delays the next attempt.
func endReturn(in method.Input, mon inventory.Daemon, move inventory.Move) (method.Step, reason.Reason) {
	end := method.Step{
		Action: EndMove, Daemon: mon.Daemon, Data: move, Migration: in.AfterFailure(mon.Export.Migration),
	}
	return end, reason.Reason{Code: reason.MonNotMoved, Detail: fmt.Sprintf(
		"%s; the move will be retried at %s", move.ReturnCause, method.FormatTime(end.Migration.RetryAt))}
}

// podOf returns the mon's newest pod that has the move's new address and isn't terminating.
func podOf(in method.Input, mon inventory.Daemon, move inventory.Move) (newest inventory.Pod, exists bool) {
	for _, pod := range in.Pods {
		isCurrent := pod.Deployment == mon.Daemon.Name() && pod.Address == move.To && !pod.Terminating
		isNewest := !exists || pod.Created.After(newest.Created)
		if isCurrent && isNewest {
			newest = pod
			exists = true
		}
	}
	return newest, exists
}

// hasJoined reports whether the mon is in quorum according to a CephCluster status that was written well after the pod
// became Ready.
func hasJoined(in method.Input, mon inventory.Daemon, pod inventory.Pod) bool {
	isNewer := in.Health.Checked.After(in.PastOrZero(pod.ReadySince).Add(in.Settings.Settle))
	return isNewer && !isOutOfQuorum(in, mon) && unexplainedAbsence(in, inventory.Daemon{}).Code == ""
}

// isUnserved reports whether the address no longer leads to the mon, because its export has a different address now and
// no other Service serves this one.
func isUnserved(mon inventory.Daemon, address netip.Addr) bool {
	isCurrent := address == mon.Export.GlobalIP || slices.Contains(mon.ClusterIPs, address)
	return mon.Export.Ready() && !isCurrent && !mon.HasFallbackFor(address)
}

// handleNotMoved continues a move whose pod has started the mon without changing its address. Normally the move is
// reversed. If it is a return already, or the mon has lost its old address, there is nowhere to go back to, and the mon
// is restarted until the init container confirms the address.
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

// handleUnreachable continues a move whose mon has the new address but doesn't answer there, which the quorum doesn't
// reveal. It reverses the move if the old address still leads to the mon and a restart is safe.
func handleUnreachable(
	in method.Input, mon inventory.Daemon, move inventory.Move, pod inventory.Pod, result reach.Result,
) (method.Step, reason.Reason) {
	wait := method.Step{Daemon: mon.Daemon}
	isStarting := in.Now.Sub(in.PastOrZero(pod.ReadySince)) < min(answerTimeout, 2*in.Settings.Settle)
	hasTooFewFailures := result.Verdict == reach.Fails && result.Failures < method.MinFailures
	if isStarting || hasTooFewFailures {
		return wait, movingReason(move, "the mon isn't answering at that address yet")
	}
	why := reason.Reason{Code: reason.MonUnreachable, Detail: fmt.Sprintf("%s: %s", move.To, result.Problem)}
	if in.Probes.Result(mon, move.From, move.To).Verdict != reach.Works {
		why.Detail += fmt.Sprintf("; the mon stays there, because it can't be reached at %s either", move.From)
		if result.Verdict == reach.Unknown {
			why = uncheckedReason(mon, result)
		}
		if isUnserved(mon, move.To) {
			// End this move, so that the next one can take the mon to the address that its export has now.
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

// reverse returns the step that turns a move into a return. That step restores Rook's mon list, but doesn't restart the
// mon yet.
func reverse(in method.Input, mon inventory.Daemon, move inventory.Move, cause string) (method.Step, reason.Reason) {
	move.From, move.To = move.To, move.From
	move.DeploymentUID = mon.Rollout.UID
	move.Since = in.Timestamp()
	move.ReturnCause = reason.Shorten(cause, reason.MaxDetail/2)
	return moveStep(ReverseMove, mon, move), reason.Reason{Code: reason.MonNotMoved, Detail: move.ReturnCause}
}

// movingReason returns the reason to report while a move is making progress. progress may be empty.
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
