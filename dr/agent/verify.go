package agent

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/verify"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// The agent verifies a volume in the cluster where it is primary, because only that one can repair it. The other agent
// takes the result and the progress over in its next round.

const (
	// verifyTurn is how long a verification runs before the other volumes that are due get their turn.
	verifyTurn = time.Hour
	// verifyRetryDelay is how long a volume waits after a verification that has left damage.
	verifyRetryDelay = time.Hour
	// verifyResumeDelay is how long a volume waits after an interruption. It doubles with each attempt that gets no
	// further, up to verifyRetryDelay.
	verifyResumeDelay = 30 * time.Second
	// verifyTimeout is how long a verification waits for a pause between two transfers, or for a snapshot.
	verifyTimeout = 15 * time.Minute
	// verifyInterval is the time between two checks during such a wait.
	verifyInterval = 5 * time.Second
)

// dueVolume is a volume that should be verified. It shares no object with a round.
type dueVolume struct {
	volume.Location

	key   types.NamespacedName
	pv    *corev1.PersistentVolume
	claim *corev1.PersistentVolumeClaim
	since time.Time
	// suspicion is zero unless a resumed transfer has to be compared.
	suspicion records.Suspicion
	// rolledBackIn is the time of the snapshot in which the agent has noticed a rollback, or zero.
	rolledBackIn time.Time
	// remapped is when its old mappings ended, if the copy has received a snapshot since. Otherwise, it is zero.
	remapped time.Time
}

// checkUndisturbed refuses a checkpoint from before something that can have damaged any part of the copy.
func (v dueVolume) checkUndisturbed(c records.Checkpoint) error {
	switch {
	case v.suspicion.Exists() && !c.Coverage.Covers(v.suspicion):
		return obstacle.Refuse("rbd-mirror in %s may have resumed a transfer, so its verification starts again",
			peerName)
	case !c.DataTime.IsZero() && v.rolledBackIn.After(c.DataTime):
		return obstacle.Refuse("its image has been rolled back, so its verification starts again")
	case !c.DataTime.IsZero() && !c.DataTime.After(v.remapped):
		return obstacle.Refuse("its old mappings are gone, so its verification starts again")
	}
	return nil
}

// attempt is the last turn of a volume since the agent has started.
type attempt struct {
	verify.Outcome

	ended     time.Time
	hasFailed bool
	// remapped and suspicion are those of the dueVolume.
	remapped  time.Time
	suspicion records.Suspicion
	// postponed says why its repair has to wait, or is nil.
	postponed error
	// delay is how long the volume waits for its next turn.
	delay time.Duration
}

// next returns the attempt that follows this one.
func (a attempt) next(outcome verify.Outcome, hasFailed bool, now time.Time) attempt {
	next := attempt{Outcome: outcome, ended: now, hasFailed: hasFailed}
	switch {
	case outcome.IsFinished:
		next.delay = verifyRetryDelay
	case !hasFailed:
	case outcome.HasAdvanced || a.IsFinished:
		next.delay = verifyResumeDelay
	default:
		next.delay = min(max(2*a.delay, verifyResumeDelay), verifyRetryDelay)
	}
	return next
}

// allows returns whether a volume that is due since the given time may be verified now.
func (a attempt) allows(since, now time.Time) bool {
	// A round that has overlapped with the attempt doesn't know its result yet.
	isNewlyDue := !a.hasFailed && since.After(a.Began)
	return isNewlyDue || now.Sub(a.ended) >= a.delay
}

// queueVerifications hands the volumes that are due to VerifyNext.
func (r *round) queueVerifications() {
	var due []dueVolume
	isDue := map[string]bool{}
	for _, v := range r.volumes {
		since := r.verificationDue(v)
		if last := v.lastVerification(); last != nil && last.Result == volume.Different {
			if last.Time.After(r.now) {
				// It was written with a wrong clock, and only a new result replaces it.
				since = time.Time{}
			} else if r.Repair {
				since = last.Time
			}
		}
		isVerifiable := v.action == maintainPrimary && v.hasCompleteCopy() && v.pool.PeerErr == nil
		if !isVerifiable {
			continue
		}
		suspicion, isWholeDue := v.standby().Replay.Suspicion, !since.After(r.now)
		if isWholeDue && v.standby().Agent.IsSilent {
			// Each transfer is suspect while that agent is down, so the verification would never end.
			suspicion = records.Suspicion{}
		}
		if !isWholeDue {
			since = time.Time{}
		}
		if isWholeDue || suspicion.Exists() {
			isDue[v.From.Spec()] = true
			due = append(due, dueVolume{
				Location: v.From.Location, key: v.Key, pv: v.From.PV.DeepCopy(), claim: v.From.Claim.DeepCopy(),
				since: since, suspicion: suspicion, rolledBackIn: v.rollback.shownAt,
				remapped: v.remapped(),
			})
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.due = due
	maps.DeleteFunc(r.attempts,
		func(spec string, a attempt) bool { return !isDue[spec] && r.now.Sub(a.ended) > verifyRetryDelay })
}

// nextSuspect returns a volume that hasn't had a turn since it became suspect.
func (a *Agent) nextSuspect() (dueVolume, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	var found []dueVolume
	for _, v := range a.due {
		if last := a.attempts[v.Spec()]; v.suspicion.IsNewerThan(last.suspicion) {
			found = append(found, v)
		}
	}
	if len(found) == 0 {
		return dueVolume{}, false
	}
	// A volume that keeps becoming suspect mustn't keep the others waiting.
	return slices.MinFunc(found, func(v, w dueVolume) int {
		return a.attempts[v.Spec()].ended.Compare(a.attempts[w.Spec()].ended)
	}), true
}

// nextDue returns a new suspect, or else the volume that has waited the longest, since it became due or since its last
// turn.
func (a *Agent) nextDue(now time.Time) (dueVolume, bool) {
	if v, exists := a.nextSuspect(); exists {
		return v, true
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	allowed := volume.Filter(a.due, func(v dueVolume) bool {
		last := a.attempts[v.Spec()]
		// A partial comparison doesn't put off the whole one.
		followsPartial := last.IsFinished && last.IsPartial && !last.hasFailed && !v.suspicion.Exists()
		return last.allows(v.since, now) || followsPartial || v.remapped.After(last.remapped)
	})
	if len(allowed) == 0 {
		return dueVolume{}, false
	}
	waitsSince := func(v dueVolume) time.Time {
		if ended := a.attempts[v.Spec()].ended; ended.After(v.since) {
			return ended
		}
		return v.since
	}
	return slices.MinFunc(allowed, func(v, w dueVolume) int { return waitsSince(v).Compare(waitsSince(w)) }), true
}

// refreshDue returns what the last round knows about a volume. If it is no longer due, it returns v and false.
func (a *Agent) refreshDue(v dueVolume) (dueVolume, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	i := slices.IndexFunc(a.due, func(other dueVolume) bool { return other.Location == v.Location })
	if i < 0 {
		return v, false
	}
	return a.due[i], true
}

// VerifyNext gives the copy that has waited the longest a turn of up to about an hour, in which it begins or continues
// its verification, and repairs it if the agent may. It returns false if no copy is due. The error says why the copy
// couldn't be compared, or that it differs.
func (a *Agent) VerifyNext(ctx context.Context) (bool, error) {
	began := time.Now()
	due, isDue := a.nextDue(began)
	if !isDue {
		return false, nil
	}
	var outcome verify.Outcome
	var err error
	hasAdvanced, remapped, suspicion := false, due.remapped, due.suspicion
	for isDue && err == nil && !outcome.IsFinished && time.Since(began) < verifyTurn {
		outcome, err = a.verifyPart(ctx, due)
		hasAdvanced = hasAdvanced || outcome.HasAdvanced
		due, isDue = a.refreshDue(due)
		if other, exists := a.nextSuspect(); exists && other.Location != due.Location {
			break
		}
	}
	outcome.HasAdvanced = hasAdvanced

	a.mu.Lock()
	defer a.mu.Unlock()
	if a.attempts == nil {
		a.attempts = map[string]attempt{}
	}
	next := a.attempts[due.Spec()].next(outcome, err != nil, time.Now())
	next.remapped, next.suspicion, next.postponed = remapped, suspicion, verify.PostponementIn(err)
	a.attempts[due.Spec()] = next
	return true, err
}

// repairProblemOf returns why the last turn of a volume has put off its repair, or "".
func (a *Agent) repairProblemOf(v *agentVolume) string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return messageOf(a.attempts[v.From.Spec()].postponed)
}

// verifyPart verifies the part of a volume that follows its checkpoint.
func (a *Agent) verifyPart(ctx context.Context, due dueVolume) (verify.Outcome, error) {
	local, peer := a.newClusters()
	v := &volume.Volume{From: local.EmptySide(), To: peer.EmptySide()}
	v.Identify(due.key, due.key.String())
	v.From.Location, v.To.Location = due.Location, due.Location
	v.From.PV, v.From.Claim = due.pv, due.claim

	verification := verify.Resumable{
		Repair: a.Repair, MaxRate: a.VerifyRate, WrittenSince: due.suspicion.WrittenSince,
		CheckUndisturbed: func(c records.Checkpoint) error {
			due, _ = a.refreshDue(due)
			return due.checkUndisturbed(c)
		},
	}
	options := a.runOptions()
	options.Timeout = verifyTimeout
	options.Interval = verifyInterval
	var outcome verify.Outcome
	err := options.Run(ctx, func(ctx context.Context, r *run.Runner) error {
		r.Volumes = []*volume.Volume{v}
		a.lockOnDemand(r)
		if err := checkFollowsOwn(ctx, v); err != nil {
			return volume.FailureOf(v, err)
		}
		outcome = verification.Advance(ctx, r, v)
		return nil
	}).Err()
	return outcome, err
}

// checkFollowsOwn reads both images, and refuses a volume unless the second one is a copy that follows the first.
func checkFollowsOwn(ctx context.Context, v *volume.Volume) error {
	if err := errors.Join(observe.ReadImage(ctx, v.To), observe.ReadImage(ctx, v.From)); err != nil {
		return err
	}
	if !v.From.Image.IsPrimary() {
		return obstacle.Refuse("it is no longer primary in %s", v.From.Cluster.Name)
	}
	return errors.Join(v.To.CheckMirrored(), v.CheckAgreement())
}

// nextVerification returns when a copy should be verified next. copied is when the copy was created. rolledBack is zero
// unless the agent has noticed a rollback that the last verification didn't cover.
func nextVerification(
	last *volume.Verification, copied time.Time, every time.Duration, rolledBack time.Time,
) time.Time {
	if last == nil {
		return copied
	}
	due := last.Time.Add(every)
	if !rolledBack.IsZero() && rolledBack.Before(due) {
		due = rolledBack
	}
	return due
}
