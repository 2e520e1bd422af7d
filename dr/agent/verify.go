package agent

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/verify"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// The agent verifies a volume in the cluster where it is primary, because only that one can repair it. The other agent
// takes the result over in its next round.

const (
	// verifyRetryDelay is how long a volume waits after a verification that has failed or has found damage.
	verifyRetryDelay = time.Hour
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
}

// attempt is the last verification of a volume since the agent has started.
type attempt struct {
	began, ended time.Time
	hasFailed    bool
}

// allows returns whether a volume that is due since the given time may be verified now.
func (a attempt) allows(since, now time.Time) bool {
	// A round that has overlapped with the attempt doesn't know its result yet.
	isNewlyDue := !a.hasFailed && since.After(a.began)
	return isNewlyDue || now.Sub(a.ended) >= verifyRetryDelay
}

// queueVerifications hands the volumes that are due to VerifyNext.
func (r *round) queueVerifications() {
	var due []dueVolume
	for _, v := range r.volumes {
		since := v.status.VerificationDue
		if last := v.status.Verification; r.Repair && last != nil && last.Result == volume.Different {
			since = last.Time
		}
		if v.isVerifiable && !since.After(r.now) {
			due = append(due, dueVolume{v.From.Location, v.Key, v.From.PV.DeepCopy(), v.From.Claim.DeepCopy(), since})
		}
	}
	slices.SortStableFunc(due, func(a, b dueVolume) int { return a.since.Compare(b.since) })
	r.mu.Lock()
	defer r.mu.Unlock()
	r.due = due
	maps.DeleteFunc(r.attempts, func(_ string, a attempt) bool { return r.now.Sub(a.ended) > verifyRetryDelay })
}

func (a *Agent) nextDue(now time.Time) (dueVolume, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, v := range a.due {
		if a.attempts[v.Spec()].allows(v.since, now) {
			return v, true
		}
	}
	return dueVolume{}, false
}

// VerifyNext verifies the copy that has been due the longest, and repairs it if the agent may. It returns false if no
// copy is due. The error says why the copy couldn't be compared, or that it differs.
func (a *Agent) VerifyNext(ctx context.Context) (bool, error) {
	began := time.Now()
	due, isFound := a.nextDue(began)
	if !isFound {
		return false, nil
	}
	local, peer := a.newClusters()
	v := &volume.Volume{Pair: volume.Pair{From: local.EmptySide(), To: peer.EmptySide()}}
	v.Identify(due.key, due.key.String())
	v.From.Location, v.To.Location = due.Location, due.Location
	v.From.PV, v.From.Claim = due.pv, due.claim

	options := a.runOptions()
	options.Timeout = verifyTimeout
	options.Interval = verifyInterval
	err := options.Run(ctx, func(ctx context.Context, r *volume.Runner) error {
		r.Volumes = []*volume.Volume{v}
		r.LockOnDemand = func(s *volume.Side) error { return r.TryLock(ctx, s, &a.locks) }
		choices := verify.Options{Repair: a.Repair, MaxRate: a.VerifyRate}
		steps := verify.Steps(r, checkFollowsOwn, choices, verify.LockEachWrite)
		volume.RunSteps(ctx, r, []*verify.Task{{Volume: v}}, steps)
		return nil
	}).Err()

	a.mu.Lock()
	defer a.mu.Unlock()
	if a.attempts == nil {
		a.attempts = map[string]attempt{}
	}
	a.attempts[due.Spec()] = attempt{began: began, ended: time.Now(), hasFailed: err != nil}
	return true, err
}

// checkFollowsOwn reads both images, and refuses a volume unless the second one is a copy that follows the first.
func checkFollowsOwn(ctx context.Context, t *verify.Task) error {
	if err := errors.Join(t.To.ReadImage(ctx), t.From.ReadImage(ctx)); err != nil {
		return err
	}
	if !t.From.Image.IsPrimary() {
		return obstacle.Refuse("it is no longer primary in %s", t.From.Cluster.Name)
	}
	return errors.Join(t.To.CheckMirrored(), t.CheckAgreement())
}

// verificationDue returns when a copy should be verified next. copied is when the copy was created. restarted is when
// the rbd-mirror that writes it last restarted, which can make it skip an object. rolledBack is zero unless the agent
// has noticed a rollback that the last verification didn't cover.
func verificationDue(
	last *volume.Verification, copied time.Time, every time.Duration, restarted, rolledBack time.Time,
) time.Time {
	if last == nil {
		return copied
	}
	due := last.Time.Add(every)
	if restarted.After(last.Time) && restarted.Before(due) {
		due = restarted
	}
	if !rolledBack.IsZero() && rolledBack.Before(due) {
		due = rolledBack
	}
	return due
}
