package agent

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// tend decides what a volume needs, and does that unless it is a first copy.
func (w *round) tend(ctx context.Context, t *agentVolume) {
	s := t.From
	if s.HasClaim() {
		// observe has listed the namespaces.
		namespace, _ := w.local.Namespace(ctx, s.Claim.Namespace)
		t.asks = pvc.AsksForProtection(s.Claim, namespace)
	}
	switch {
	case t.isIgnored:
	case t.pool == nil:
		w.tendUnmirrored(ctx, t)
	case t.pool.err != nil || t.pool.images.Entries()[s.ImageName].Err != nil:
		t.isIgnored = !s.IsMarked() && !t.asks
		t.note(cmp.Or(t.pool.err, w.local.Unreadable("ask Ceph", t.pool.images.Entries()[s.ImageName].Err)))
	case !s.Image.IsMirrored():
		w.tendUnmirrored(ctx, t)
	case !s.IsMarked() && (s.Image.IsPrimary() && !t.asks || !s.Image.IsPrimary() && t.To.PV == nil):
		// Somebody else mirrors this image.
		t.isIgnored = true
	case s.Image.IsPrimary():
		w.tendPrimary(ctx, t)
	default:
		w.tendStandby(ctx, t)
	}
	if err := t.CheckNotHidden(); err != nil && t.pool != nil {
		t.status.IsHidden = true
		t.note(err)
	}
}

// note adds an error to the status, unless it only says that the work has to wait for the next round.
func (t *agentVolume) note(err error) {
	for _, part := range volume.SplitErrors(err) {
		if !obstacle.IsPending(part) {
			t.status.Add(part)
		}
	}
}

// tendUnmirrored finds out whether a volume without a mirrored image should have one, and why it hasn't.
func (w *round) tendUnmirrored(ctx context.Context, t *agentVolume) {
	s := t.From
	if !s.HasClaim() || pvc.CheckNeedsCopy(s.Claim) != nil || t.pool == nil && s.IsMarked() {
		// A protected volume of another pool is left to the commands, or to another agent.
		t.isIgnored = true
		return
	}
	namespace, _ := w.local.Namespace(ctx, s.Claim.Namespace)
	labelErr := pvc.CheckLabels(s.Claim, namespace)
	if !t.asks && !t.LacksCopy && labelErr == nil || obstacle.IsRefused(s.CheckUnmanaged(ctx)) {
		t.isIgnored = true
		return
	}
	if err := volume.CheckHidesNothing(ctx, s); err != nil {
		t.note(err)
		return
	}
	switch {
	case labelErr != nil:
		t.Reason = labelErr
	case s.PV == nil:
		t.isWaiting, t.Reason = true, nil
	case t.Reason != nil:
	case t.pool == nil:
		t.Reason = obstacle.Refuse("its pool %s in namespace %s isn't one of the volume agent's pools",
			s.PoolName, s.RookNamespace)
	case !t.asks:
		t.Reason = obstacle.Refuse("other PVCs in its namespace are protected, but this one isn't labeled for "+
			"protection. Give it or its namespace the label %s=true", v1alpha1.ProtectLabel)
	default:
		t.isWaiting = true
	}
}

// tendPrimary keeps the annotations and the schedule of a primary volume current. It never writes to the image.
func (w *round) tendPrimary(ctx context.Context, t *agentVolume) {
	s, globalID := t.From, t.From.Image.Mirroring.GlobalID
	t.status.Role = PrimaryRole
	t.Release = s.Release(t.pool.localRecords.Volume(s.ImageName, globalID).Released, w.now)
	outdated := volume.CheckOutdatedUnused(ctx, t.Pair)
	t.status.IsOutdatedInUse = obstacle.IsRefused(outdated)
	if err := errors.Join(outdated, s.CheckMirrored(), t.CheckAgreement()); err != nil {
		t.note(err)
		return
	}
	switch {
	case s.IsHidden():
		return
	case t.Release != nil && t.Release.Since.IsZero() && !s.HasPV():
		// The cluster may have lost all of its objects.
		t.status.AddProblem("its PVC and its PersistentVolume have both disappeared. Bring them back with volume " +
			"failover --released=move, or delete the volume with volume prune")
		return
	case t.Release != nil:
		return
	case !s.HasPV():
		t.status.AddProblem("the PVC has lost its PersistentVolume: run volume protect")
		return
	case !s.IsClaimed():
		t.status.AddProblem("it is primary in %s, but has no PVC there: run the failover again", localName)
		return
	}
	t.note(w.work(ctx, func(ctx context.Context, p protect.Protector) error {
		task := &protect.Task{Volume: t.Volume}
		if err := s.CheckUnmanaged(ctx); err != nil {
			return err
		}
		if err := p.MarkPV(ctx, task); err != nil {
			return err
		}
		return p.Schedule(ctx, task)
	}))
	t.note(pvc.CheckNotHook(s.Claim))
	t.note(cmp.Or(t.pool.peerErr, w.peer.Unreadable("ask Ceph", t.pool.peerImages.Entries()[s.ImageName].Err)))
	if t.pool.peerErr != nil {
		// The copy has at least the data that it had when the peer last answered.
		w.examineCopy(t, t.Pair)
		return
	}
	if t.isVerifiable = w.examineCopy(t, t.Pair); t.isVerifiable {
		w.checkStandbyConfirmed(t, t.pool.peerRecords.Volume(s.ImageName, globalID))
	}
}

// checkStandbyConfirmed passes on what the other agent says about the standby PV and PVC.
func (w *round) checkStandbyConfirmed(t *agentVolume, record volume.VolumeRecord) {
	switch {
	case record.HasStandby:
	case record.Problem != "":
		t.status.AddProblem("its data is mirrored, but a pod couldn't use the copy: %s",
			reason.Foreign(reason.Shorten(fromPeer(record.Problem), maxPeerMessage)))
	case t.pool.isPeerAgentAlive(w.now) || w.now.Sub(t.pool.since) < peerSilence:
		t.isWaiting = true
	default:
		t.status.AddProblem("its data is mirrored, but no volume agent runs in %s to create its standby PVC. Check "+
			"that the agent there is installed for pool %s", peerName, t.From.PoolName)
	}
}

// maxPeerMessage limits the length of a message from the other agent.
const maxPeerMessage = 700

// examineCopy adds the age and the last verification of the copy to the status. It returns false if there is no
// complete copy.
func (w *round) examineCopy(t *agentVolume, p volume.Pair) bool {
	copied, status := p.To.Image, &t.status
	for _, s := range p.Reversed().Sides() {
		if s.PV != nil {
			status.Interval = s.Interval().String()
		}
	}
	if copied.Report.State == "up+error" {
		status.AddProblem("rbd-mirror in %s reports %s", p.To.Cluster.Name, copied.Report)
	}
	if status.Copy = copied.DataTime(p.From.Image); status.Copy == nil {
		t.isWaiting = true
		return false
	}
	if record := t.pool.lastVerification(t, w.now); record != nil {
		status.Verification = &record.Verification
	}
	restarted := w.mirrorRestarted
	if published := t.pool.peerRecords.Agent(); p.To == t.To {
		restarted = published.MirrorRestarted
	} else if own := t.pool.localRecords.Agent(); own.MirrorRestarted.After(restarted) {
		restarted = own.MirrorRestarted
	}
	status.VerificationDue = verificationDue(status.Verification, rbd.ParseTime(copied.Created), restarted,
		w.VerifyInterval)
	return true
}

// tendStandby applies the peer's record to the objects of a copy.
func (w *round) tendStandby(ctx context.Context, t *agentVolume) {
	s, p := t.From, t.Reversed()
	t.status.Role = StandbyRole
	isCurrent := t.pool.isPeerAgentAlive(w.now) && p.From.PV != nil && p.From.Image.IsPrimary()
	if t.Release = s.RecordedRelease(); isCurrent || !s.HasPV() {
		t.Release = p.From.RecordedRelease()
	}
	if t.pool.peerErr != nil && !p.From.Image.IsPrimary() {
		// This image is from before a failover, and its snapshots say nothing about the copy.
		p.From.Image = rbd.Image{}
	}
	if err := errors.Join(s.CheckMirrored(), p.CheckAgreement(), t.pool.rejected[s.ImageName]); err != nil {
		t.note(err)
		return
	}
	if t.Release != nil {
		if isCurrent && s.IsMarked() {
			t.note(w.work(ctx, func(ctx context.Context, r protect.Protector) error {
				if t.NeedsRetiring(w.now) {
					return s.Retire(ctx, r.Writer(s), *t.Release)
				}
				return s.MarkReleased(ctx, r.Writer(s), *t.Release)
			}))
		}
		return
	}
	switch hasCopy := w.examineCopy(t, p); {
	case hasCopy && isCurrent:
		t.note(w.work(ctx, func(ctx context.Context, r protect.Protector) error { return followPeer(ctx, r, p) }))
		// The last step of protect may only have built the objects.
		t.isWaiting = !s.HasPV()
	case !s.HasPV():
		t.isWaiting = true
	}
}

// conclude returns the finished status, and false for a volume that the agent doesn't report.
func (w *round) conclude(t *agentVolume) (VolumeStatus, bool) {
	s := &t.status
	s.Released = t.Release
	if t.From.HasClaim() {
		s.ClaimUID = t.From.Claim.UID
	}
	switch {
	case t.Reason != nil:
		s.State, s.Problems = status.Unprotected, []string{t.Reason.Error(), volume.OptOutAdvice}
	case len(s.Problems) > 0:
		s.State = status.Problem
	case t.Release != nil:
		s.State = status.Released
	case len(s.Unknown) > 0:
		s.State = status.Unknown
	case t.isWaiting:
		s.State = status.Pending
	default:
		s.State = status.Protected
	}
	return *s, !t.isIgnored
}

// verificationDue returns when a copy should be verified next. copied is when the copy was created, and restarted is
// when the rbd-mirror that writes it last restarted, which can make it skip an object.
func verificationDue(last *volume.Verification, copied, restarted time.Time, every time.Duration) time.Time {
	if last == nil {
		return copied
	}
	due := last.Time.Add(every)
	if restarted.After(last.Time) && restarted.Before(due) {
		return restarted
	}
	return due
}
