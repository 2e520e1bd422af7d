package volume

import (
	"cmp"
	"context"
	"errors"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// tend decides what a volume needs, and does that unless it is a first copy.
func (w *round) tend(ctx context.Context, t *tended) {
	s := t.from
	if s.HasClaim() {
		// observe has listed the namespaces.
		namespace, _ := w.local.Namespace(ctx, s.Claim.Namespace)
		t.asks = pvc.AsksForProtection(s.Claim, namespace)
	}
	switch {
	case t.isIgnored:
	case t.pool == nil:
		w.tendUnmirrored(ctx, t)
	case t.pool.err != nil || t.pool.images.Entries()[s.imageName].Err != nil:
		t.isIgnored = !s.IsMarked() && !t.asks
		t.note(cmp.Or(t.pool.err, w.local.unreadable("ask Ceph", t.pool.images.Entries()[s.imageName].Err)))
	case !s.image.IsMirrored():
		w.tendUnmirrored(ctx, t)
	case !s.IsMarked() && (s.image.IsPrimary() && !t.asks || !s.image.IsPrimary() && t.to.PV == nil):
		// Somebody else mirrors this image.
		t.isIgnored = true
	case s.image.IsPrimary():
		w.tendPrimary(ctx, t)
	default:
		w.tendStandby(ctx, t)
	}
	if err := t.checkNotHidden(); err != nil && t.pool != nil {
		t.status.IsHidden = true
		t.note(err)
	}
}

// note adds an error to the status, unless it only says that the work has to wait for the next round.
func (t *tended) note(err error) {
	for _, part := range splitErrors(err) {
		if !obstacle.IsPending(part) {
			t.status.add(part)
		}
	}
}

// tendUnmirrored finds out whether a volume without a mirrored image should have one, and why it hasn't.
func (w *round) tendUnmirrored(ctx context.Context, t *tended) {
	s := t.from
	if !s.HasClaim() || pvc.CheckNeedsCopy(s.Claim) != nil || t.pool == nil && s.IsMarked() {
		// A protected volume of another pool is left to the commands, or to another agent.
		t.isIgnored = true
		return
	}
	namespace, _ := w.local.Namespace(ctx, s.Claim.Namespace)
	labelErr := pvc.CheckLabels(s.Claim, namespace)
	if !t.asks && !t.lacksCopy && labelErr == nil || obstacle.IsRefused(s.CheckUnmanaged(ctx)) {
		t.isIgnored = true
		return
	}
	if err := checkHidesNothing(ctx, s); err != nil {
		t.note(err)
		return
	}
	switch {
	case labelErr != nil:
		t.reason = labelErr
	case s.PV == nil:
		t.isWaiting, t.reason = true, nil
	case t.reason != nil:
	case t.pool == nil:
		t.reason = obstacle.Refuse("its pool %s in namespace %s isn't one of the volume agent's pools",
			s.poolName, s.rookNamespace)
	case !t.asks:
		t.reason = obstacle.Refuse("other PVCs in its namespace are protected, but this one isn't labeled for "+
			"protection. Give it or its namespace the label %s=true", v1alpha1.ProtectLabel)
	default:
		t.isWaiting = true
	}
}

// checkAgreement refuses a volume unless the copy follows the primary image, as far as both are known.
func (p pair) checkAgreement() error {
	if err := errors.Join(p.from.checkWritable(), p.to.checkWritable(), p.checkNotSplit()); err != nil {
		return err
	}
	if !p.from.image.Exists() || !p.to.image.Exists() {
		return nil
	}
	switch err := errors.Join(p.from.checkMirrored(), p.checkSameData()); {
	case err != nil:
		return err
	case !p.from.image.IsPrimary():
		return obstacle.Refuse("it is primary in neither cluster: finish with volume failover")
	case p.hasDiverged():
		return obstacle.Refuse("its copy in %s no longer follows it: finish the volume failover or volume resync "+
			"that has begun", p.to.cluster.Name)
	}
	return nil
}

// tendPrimary keeps the annotations and the schedule of a primary volume current. It never writes to the image.
func (w *round) tendPrimary(ctx context.Context, t *tended) {
	s, globalID := t.from, t.from.image.Mirroring.GlobalID
	t.status.Role = PrimaryRole
	t.release = s.Release(t.pool.own.volume(s.imageName, globalID).Released, w.now)
	outdated := checkOutdatedUnused(ctx, t.pair)
	t.status.IsOutdatedInUse = obstacle.IsRefused(outdated)
	if err := errors.Join(outdated, s.checkMirrored(), t.checkAgreement()); err != nil {
		t.note(err)
		return
	}
	switch {
	case s.IsHidden():
		return
	case t.release != nil && t.release.Since.IsZero() && !s.HasPV():
		// The cluster may have lost all of its objects.
		t.status.addProblem("its PVC and its PersistentVolume have both disappeared. Bring them back with volume " +
			"failover --released=move, or delete the volume with volume prune")
		return
	case t.release != nil:
		return
	case !s.HasPV():
		t.status.addProblem("the PVC has lost its PersistentVolume: run volume protect")
		return
	case !s.IsClaimed():
		t.status.addProblem("it is primary in %s, but has no PVC there: run the failover again", localName)
		return
	}
	t.note(w.work(ctx, func(ctx context.Context, p protector) error {
		task := &protectTask{volume: t.volume}
		if err := s.CheckUnmanaged(ctx); err != nil {
			return err
		}
		if err := p.markPV(ctx, task); err != nil {
			return err
		}
		return p.schedule(ctx, task)
	}))
	t.note(pvc.CheckNotHook(s.Claim))
	t.note(cmp.Or(t.pool.peerErr, w.peer.unreadable("ask Ceph", t.pool.peerImages.Entries()[s.imageName].Err)))
	if t.pool.peerErr != nil {
		// The copy has at least the data that it had when the peer last answered.
		w.examineCopy(t, t.pair)
		return
	}
	if t.isVerifiable = w.examineCopy(t, t.pair); t.isVerifiable {
		w.checkStandbyConfirmed(t, t.pool.ofPeer.volume(s.imageName, globalID))
	}
}

// checkStandbyConfirmed passes on what the other agent says about the standby PV and PVC.
func (w *round) checkStandbyConfirmed(t *tended, record volumeRecord) {
	switch {
	case record.HasStandby:
	case record.Problem != "":
		t.status.addProblem("its data is mirrored, but a pod couldn't use the copy: %s",
			reason.Foreign(reason.Shorten(fromPeer(record.Problem), maxPeerMessage)))
	case t.pool.isPeerAgentAlive(w.now) || w.now.Sub(t.pool.since) < peerSilence:
		t.isWaiting = true
	default:
		t.status.addProblem("its data is mirrored, but no volume agent runs in %s to create its standby PVC. Check "+
			"that the agent there is installed for pool %s", peerName, t.from.poolName)
	}
}

// maxPeerMessage limits the length of a message from the other agent.
const maxPeerMessage = 700

// examineCopy adds the age and the last verification of the copy to the status. It returns false if there is no
// complete copy.
func (w *round) examineCopy(t *tended, p pair) bool {
	copied, status := p.to.image, &t.status
	for _, s := range p.reversed().sides() {
		if s.PV != nil {
			status.Interval = s.interval().String()
		}
	}
	if copied.Report.State == "up+error" {
		status.addProblem("rbd-mirror in %s reports %s", p.to.cluster.Name, copied.Report)
	}
	if status.Copy = copied.DataTime(p.from.image); status.Copy == nil {
		t.isWaiting = true
		return false
	}
	if record := t.pool.lastVerification(t, w.now); record != nil {
		status.Verification = &record.Verification
	}
	restarted := w.mirrorRestarted
	if published := t.pool.ofPeer.agent(); p.to == t.to {
		restarted = published.MirrorRestarted
	} else if own := t.pool.own.agent(); own.MirrorRestarted.After(restarted) {
		restarted = own.MirrorRestarted
	}
	status.VerificationDue = verificationDue(status.Verification, rbd.ParseTime(copied.Created), restarted,
		w.VerifyInterval)
	return true
}

// tendStandby applies the peer's record to the objects of a copy.
func (w *round) tendStandby(ctx context.Context, t *tended) {
	s, p := t.from, t.reversed()
	t.status.Role = StandbyRole
	isCurrent := t.pool.isPeerAgentAlive(w.now) && p.from.PV != nil && p.from.image.IsPrimary()
	if t.release = s.RecordedRelease(); isCurrent || !s.HasPV() {
		t.release = p.from.RecordedRelease()
	}
	if t.pool.peerErr != nil && !p.from.image.IsPrimary() {
		// This image is from before a failover, and its snapshots say nothing about the copy.
		p.from.image = rbd.Image{}
	}
	if err := errors.Join(s.checkMirrored(), p.checkAgreement(), t.pool.rejected[s.imageName]); err != nil {
		t.note(err)
		return
	}
	if t.release != nil {
		if isCurrent && s.IsMarked() {
			t.note(w.work(ctx, func(ctx context.Context, r protector) error {
				if t.needsRetiring(w.now) {
					return s.Retire(ctx, r.writer(s), *t.release)
				}
				return s.MarkReleased(ctx, r.writer(s), *t.release)
			}))
		}
		return
	}
	switch hasCopy := w.examineCopy(t, p); {
	case hasCopy && isCurrent:
		t.note(w.work(ctx, func(ctx context.Context, r protector) error { return followPeer(ctx, r, p) }))
		// The last step of protect may only have built the objects.
		t.isWaiting = !s.HasPV()
	case !s.HasPV():
		t.isWaiting = true
	}
}

// followPeer is the last step of protect, with a source that can't be trusted.
func followPeer(ctx context.Context, p protector, sides pair) error {
	source, s := sides.from, sides.to
	namespace, err := s.cluster.Namespace(ctx, source.Claim.Namespace)
	if err != nil {
		return err
	}
	isAllowed := pvc.AcceptsStandby(namespace)
	isKnown := s.IsMarked() && client.ObjectKeyFromObject(s.Claim) == client.ObjectKeyFromObject(source.Claim)
	if !isAllowed && !isKnown {
		return obstacle.Refuse("namespace %s in %s doesn't accept standby PVCs. Create it there if it is missing, and "+
			"give it the label %s=true or %s=true", source.Claim.Namespace, s.cluster.Name, v1alpha1.ProtectLabel,
			v1alpha1.StandbyLabel)
	}
	if err := s.CheckUnmanaged(ctx); err != nil {
		return err
	}
	if err := completeFromPeer(ctx, s, source); err != nil {
		return err
	}
	// A failover creates the PVC that the agent may not create.
	isBound := s.IsClaimed() && s.Claim.Spec.VolumeName != ""
	hasClaim := (isAllowed || isBound) && !s.IsDisplaced()
	if hasClaim {
		if err := s.CheckClaimable(ctx); err != nil {
			return err
		}
	}
	if err := checkUsable(ctx, s, source); err != nil {
		return err
	}
	if hasClaim {
		return writeObjects(ctx, p.runner, sides, source.interval())
	}
	s.Claim = pvc.PeerClaim(&source.Volume, s.PV)
	if err := writePeerPV(ctx, p.runner, sides, source.interval()); err != nil || !s.IsDisplaced() {
		return err
	}
	return s.CheckClaimName()
}

// completeFromPeer is completeFrom for a source from which pvc.Distrust has removed the mount options.
func completeFromPeer(ctx context.Context, s *side, source *side) error {
	if err := completeFrom(ctx, s, source, ""); err != nil || s.HasPV() {
		return err
	}
	class, err := s.cluster.ClassFor(&source.Volume, source.poolName, "")
	s.PV.Spec.MountOptions = class.MountOptions
	return err
}

// conclude returns the finished status, and false for a volume that the agent doesn't report.
func (w *round) conclude(t *tended) (AgentStatus, bool) {
	s := &t.status
	s.Released = t.release
	if t.from.HasClaim() {
		s.ClaimUID = t.from.Claim.UID
	}
	switch {
	case t.reason != nil:
		s.State, s.Problems = Unprotected, []string{t.reason.Error(), optOutAdvice}
	case len(s.Problems) > 0:
		s.State = Problem
	case t.release != nil:
		s.State = Released
	case len(s.Unknown) > 0:
		s.State = Unknown
	case t.isWaiting:
		s.State = Pending
	default:
		s.State = Protected
	}
	return *s, !t.isIgnored
}

// verificationDue returns when a copy should be verified next. copied is when the copy was created, and restarted is
// when the rbd-mirror that writes it last restarted, which can make it skip an object.
func verificationDue(last *Verification, copied, restarted time.Time, every time.Duration) time.Time {
	if last == nil {
		return copied
	}
	due := last.Time.Add(every)
	if restarted.After(last.Time) && restarted.Before(due) {
		return restarted
	}
	return due
}
