package replace

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// This file works around Ceph issue 63891, which we reproduced with Ceph 20.2.4. Each mon keeps a counter of client IDs
// in memory, and hands out the IDs that match its rank. After a mon has been added or removed, it can therefore hand
// out an ID that another mon has already used, and an OSD then acknowledges writes without storing them. A mon gets a
// block of unused IDs when it restarts, so the mons are restarted in one round before the replacements and in another
// afterwards.

// The actions that store the round of restarts which RoundOf returns for their step.
const (
	// BeginRestarts stores a new round, after checking with a dry run that Step.Daemon can be stopped.
	BeginRestarts method.Action = "prepare the replacement of"
	// StoreRestarts only stores the round.
	StoreRestarts method.Action = "store the restarts of the mons for"
)

const (
	// idBlockLifetime is how long a round of restarts is considered to protect the cluster. A block of IDs lasts for
	// about 2,000 clients, which an idle Rook starts in 7 hours.
	idBlockLifetime = time.Hour
	// idBlockDelay is how long all mons have to be in quorum between two restarts. The mons reserve the next block of
	// IDs about 5 s after one of them has started.
	idBlockDelay = 10 * time.Second
)

// RoundOf returns the round of restarts that a step of this method stores. It is the zero value for the step that ends
// the final round.
func RoundOf(step method.Step) v1alpha1.MonRestarts {
	round, _ := step.Data.(v1alpha1.MonRestarts)
	return round
}

// restartsBefore returns the next step of the round that has to precede the replacement of next. The reason is empty
// once that round is complete.
func restartsBefore(in method.Input, next inventory.Daemon) (method.Step, reason.Reason) {
	if !hasRecentRound(in) {
		return method.Step{Action: BeginRestarts, Daemon: next.Daemon, Data: newRound(in, false)},
			reason.Reason{Code: reason.Settling, Detail: "the other mons have to restart first"}
	}
	return continueRound(in, next.Daemon)
}

// hasRecentRound reports whether a round has begun recently enough to protect the next replacement.
func hasRecentRound(in method.Input) bool {
	round := in.RookMemory.MonRestarts
	return !round.IsFinal && in.Now.Sub(in.PastOrZero(round.Since.Time)) < idBlockLifetime
}

// Finish runs the final round after the last replacement, which restarts every mon except the newest.
func (Method) Finish(in method.Input) (method.Step, reason.Reason) {
	round := in.RookMemory.MonRestarts
	mons := in.Mons()
	// The round waits until all mons are at their targets, because a mon that has lost its address may not rejoin after
	// a restart. The reason stays empty, so that the OSDs don't have to wait for that mon's repair.
	if !round.NeedsFinal || len(mons) < method.MinMons || slices.ContainsFunc(mons, in.Cluster.IsOffTarget) {
		return method.Step{}, reason.Reason{}
	}
	if why, isBlocked := method.FirstBlocker(in, inventory.Daemon{}, beforeRestart); isBlocked {
		return method.Step{}, why
	}
	newest := mons[len(mons)-1].Daemon
	if !round.IsFinal {
		return method.Step{Action: StoreRestarts, Daemon: mons[0].Daemon, Data: newRound(in, true)},
			reason.Reason{Code: reason.Settling, Detail: "all mons except the newest have to restart"}
	}
	if step, why := continueRound(in, newest); why.Code != "" {
		return step, why
	}
	return method.Step{Action: StoreRestarts}, reason.Reason{Code: reason.Settling}
}

// newRound returns a round that begins now. The caller must have checked that all mons are in quorum.
func newRound(in method.Input, isFinal bool) v1alpha1.MonRestarts {
	before := in.RookMemory.MonRestarts
	round := v1alpha1.MonRestarts{
		Since: kube.Time(in.Timestamp()), QuorumSince: kube.Time(in.Timestamp()), Evicted: before.Evicted,
		NeedsFinal: before.NeedsFinal, IsFinal: isFinal,
	}
	for _, pod := range monPods(in) {
		round.Pods = append(round.Pods, pod.UID)
	}
	return round
}

func monPods(in method.Input) []inventory.Pod {
	mons := in.Mons()
	return slices.DeleteFunc(slices.Clone(in.Pods), func(pod inventory.Pod) bool {
		isOwner := func(mon inventory.Daemon) bool { return mon.Daemon.Name() == pod.Deployment }
		return !slices.ContainsFunc(mons, isOwner)
	})
}

// continueRound returns the next step of the current round. The reason is empty once every mon except spared has a new
// pod and the quorum has been stable for long enough.
func continueRound(in method.Input, spared rook.Daemon) (method.Step, reason.Reason) {
	round := in.RookMemory.MonRestarts
	pods := monPods(in)
	step := method.Step{Daemon: spared}
	next := slices.IndexFunc(pods, func(pod inventory.Pod) bool {
		return pod.Deployment != spared.Name() && slices.Contains(round.Pods, pod.UID)
	})
	if next >= 0 {
		step.Daemon.ID = pods[next].ID
	}

	// It takes a moment for an eviction to show in the Deployment's status.
	changed := in.PastOrZero(round.Evicted.Time)
	for _, pod := range pods {
		if pod.Terminating || pod.ReadySince.IsZero() {
			return step, reason.Reason{Code: reason.Unavailable, Detail: "pod " + pod.Name}
		}
		if ready := in.PastOrZero(pod.ReadySince); ready.After(changed) {
			changed = ready
		}
	}
	settling := reason.Reason{Code: reason.Settling, Detail: "all mons have to be in quorum for a while"}
	// The extra second makes up for stored times being truncated to whole seconds.
	delay := min(idBlockDelay+time.Second, 4*in.Settings.Settle)
	quorumSince := in.PastOrZero(round.QuorumSince.Time)
	hasChangedSince := quorumSince.Before(changed) && changed.Before(in.Now)
	switch {
	case !in.Health.Checked.After(changed.Add(in.Settings.Settle)):
		return step, settling
	case quorumSince.IsZero(), hasChangedSince:
		round.QuorumSince = kube.Time(in.Timestamp())
		return method.Step{Action: StoreRestarts, Daemon: step.Daemon, Data: round}, settling
	case in.Now.Sub(quorumSince) < delay:
		return step, settling
	case next < 0:
		return method.Step{}, reason.Reason{}
	}
	round.Evicted = kube.Time(in.Timestamp())
	round.QuorumSince = metav1.Time{}
	detail := "pod " + pods[next].Name + ", so that Ceph doesn't give the same ID to two clients"
	return method.Step{Action: method.Evict, Daemon: step.Daemon, Pod: pods[next], Data: round},
		reason.Reason{Code: reason.PodRestarts, Detail: detail}
}

// otherMonCannotRestart blocks a replacement if another mon has to restart first, but couldn't start again. The round
// could never be completed, and would restart the remaining mons every hour.
func otherMonCannotRestart(in method.Input, next inventory.Daemon) reason.Reason {
	for _, mon := range in.Mons() {
		isDue := !hasRecentRound(in) || slices.ContainsFunc(in.Pods, func(pod inventory.Pod) bool {
			return pod.Deployment == mon.Daemon.Name() && slices.Contains(in.RookMemory.MonRestarts.Pods, pod.UID)
		})
		if why := method.CannotStart(in, mon); why.Code != "" && isDue && mon.Daemon != next.Daemon {
			return *reason.Errorf(why.Code, "%s has to restart first, but %s", mon.Daemon, why.Detail)
		}
	}
	return reason.Reason{}
}

// restartsLeft estimates how many restarts the replacement of the given number of mons still requires.
func restartsLeft(in method.Input, mons int) int {
	switch perRound := max(in.List.Mons-1, 0); {
	case mons == 0:
		return 0
	case hasRecentRound(in):
		return perRound
	default:
		return 2 * perRound
	}
}
