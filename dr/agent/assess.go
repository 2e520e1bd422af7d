package agent

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/rbdmirror"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// assessment is the state of a volume at the end of a round.
type assessment struct {
	status VolumeStatus
	// findings are the problems and the failed requests of this cluster's side.
	findings []error
	// isUnfinished is true while the volume lacks its first copy or its standby objects.
	isUnfinished bool
	// isVerifiable is true if the agent may compare the volume with its copy.
	isVerifiable bool
}

// assess collects the facts about a volume after the round's work, and lets package status decide its state. It sends
// no request.
func (r *round) assess(v *agentVolume) assessment {
	a := assessment{findings: v.listFindings()}
	facts := status.Facts{
		Namespace: v.Key.Namespace, Claim: v.Key.Name, Image: v.ImageSpec(), Release: v.release,
		IsUnprotected: v.unprotected != nil, Deletion: v.deletionErr, Findings: slices.Clone(a.findings),
		IsNewClone: v.IsNewClone(r.now),
	}
	var due time.Time
	switch original, copied := v.examinedSides(); {
	case copied == nil:
		a.isUnfinished = v.awaitsBinding || v.action == startFirstCopy
	case copied.Image.DataTime(original.Image) == nil:
		a.isUnfinished = true
		r.addCopy(&facts, v, original, copied)
	default:
		r.addCopy(&facts, v, original, copied)
		if record := v.pool.lastVerification(v, r.now); record != nil {
			facts.Verification = &record.Verification
		}
		due = verificationDue(facts.Verification, rbd.ParseTime(copied.Image.Created), r.VerifyInterval,
			r.copierRestarted(v), v.rollback.noticed)
		if c := v.pool.checkpoint(v.From.ImageName); c != nil {
			facts.Verifying = &c.VerificationProgress
			// The damage that an unfinished verification has recorded doesn't put off the rest of it.
			if c.Began.Before(due) {
				due = c.Began
			}
		}
		a.isVerifiable = v.role == PrimaryRole && v.pool.peerErr == nil
		a.isUnfinished = v.role == StandbyRole && !copied.HasPV()
	}
	if a.isVerifiable {
		err := v.checkStandbyConfirmed(r.now)
		a.isUnfinished = obstacle.IsPending(err)
		if !a.isUnfinished {
			facts.Findings = append(facts.Findings, err)
		}
	}
	facts.IsWaiting = a.isUnfinished

	a.status = VolumeStatus{
		Status: status.Decide(facts, status.Options{AllowsPending: true, AcceptsEstimatedAge: true}, r.now),
		Role:   v.role, PersistentVolume: v.volumeName(), VerificationDue: due, IsShadowed: v.checkNotShadowed() != nil,
		IsOutdatedInUse: obstacle.IsRefused(v.outdatedErr), Points: v.points,
	}
	if v.From.HasClaim() {
		a.status.ClaimUID = v.From.Claim.UID
	}
	return a
}

// listFindings returns the errors of the round for a volume, except for those that only make the work wait for the next
// round.
func (v *agentVolume) listFindings() []error {
	if volume.OffersOptOut(v.unprotected) {
		return []error{v.unprotected}
	}
	if v.unprotected != nil {
		return []error{obstacle.RefusedError{Err: v.unprotected}, obstacle.Refuse("%s", volume.OptOutAdvice)}
	}
	errs := []error{v.obstacle, v.actErr}
	if v.action == maintainPrimary {
		errs = append(errs, pvc.CheckNotHook(v.From.Claim))
	}
	errs = append(errs, v.checkNotShadowed())
	return slices.DeleteFunc(volume.SplitErrors(errors.Join(errs...)), obstacle.IsPending)
}

// checkNotShadowed refuses a volume in one of the agent's pools that another PVC shadows.
func (v *agentVolume) checkNotShadowed() error {
	if v.pool == nil {
		return nil
	}
	return v.CheckNotShadowed()
}

// volumeName returns the name of the PersistentVolume in this cluster, or else of that in the other one, or "".
func (v *agentVolume) volumeName() string {
	for _, s := range v.Sides() {
		if s.PV != nil {
			return s.PV.Name
		}
	}
	return ""
}

// examinedSides returns the sides with the original and the copy. Both are nil if the state of the copy doesn't matter,
// because the volume isn't mirrored, is released, or has a more basic problem.
func (v *agentVolume) examinedSides() (original, copied *volume.Side) {
	switch {
	case v.action == maintainPrimary:
		return v.From, v.To
	case v.role == StandbyRole && v.obstacle == nil && v.release == nil:
		return v.To, v.From
	}
	return nil, nil
}

// addCopy adds the copy and its interval to the facts, and whether the other cluster could be read.
func (r *round) addCopy(facts *status.Facts, v *agentVolume, original, copied *volume.Side) {
	facts.Copies = []status.Copy{{
		Cluster: copied.Cluster.Name, OriginalCluster: original.Cluster.Name, Image: copied.Image,
		Original: original.Image, Daemon: r.copierState(v), IsDisconnected: v.isDisconnected,
		IsLastKnown:         copied == v.To && v.pool.peerErr != nil,
		IsOriginalLastKnown: original == v.To && v.pool.peerErr != nil,
	}}
	if original.PV != nil {
		facts.Interval = original.Interval()
	} else {
		facts.Interval = copied.Interval()
	}
	facts.ExpectedInterval = facts.Interval
	facts.Findings = append(facts.Findings, v.peerReadErr)
}

// checkStandbyConfirmed passes on what the other agent says about the standby PV and PVC. It returns a pending error
// while that agent can still be about to create them.
func (v *agentVolume) checkStandbyConfirmed(now time.Time) error {
	record := records.ImageIn(v.pool.peerRecords, v.From.ImageName, v.From.Image.Mirroring.GlobalID)
	// After its own start, this agent needs a while to see the other one's heartbeat change.
	isPeerSilent := !v.pool.isPeerAgentAlive(now) && now.Sub(v.pool.since) >= peerSilence
	switch {
	case record.HasStandby && isPeerSilent:
		return fmt.Errorf("the volume agent in %s has stopped, so it is unknown whether the standby PVC still exists",
			peerName)
	case record.HasStandby:
		return nil
	case record.Problem != "":
		return obstacle.Refuse(`its data is mirrored, but a pod couldn't use the copy. The other cluster's agent `+
			`reports: "%s"`, records.QuoteAgent(record.Problem))
	case !isPeerSilent:
		return obstacle.Pending("the other agent hasn't created the standby PVC yet")
	}
	return obstacle.Refuse("its data is mirrored, but no volume agent runs in %s to create its standby PVC. Check "+
		"that the agent there is installed for pool %s", peerName, v.From.PoolName)
}

// copierState returns whether the rbd-mirror that writes a volume's copy runs. The agent can't see the pods of the
// other cluster, so it only knows that daemon's state while the agent there reports it.
func (r *round) copierState(v *agentVolume) rbdmirror.State {
	switch {
	case v.role != PrimaryRole:
		return r.mirrorState
	case v.pool.isPeerAgentAlive(r.now):
		return records.Heartbeats.Lookup(v.pool.peerRecords, "").MirrorState
	}
	return rbdmirror.Unknown
}

// copierRestarted returns when the rbd-mirror that writes a volume's copy last started or was killed.
func (r *round) copierRestarted(v *agentVolume) time.Time {
	if v.role == PrimaryRole {
		return records.Heartbeats.Lookup(v.pool.peerRecords, "").MirrorRestarted
	}
	return r.localMirrorRestarted(v.pool)
}

// localMirrorRestarted also considers the agent's own record, because a pod that has been deleted leaves no trace.
func (r *round) localMirrorRestarted(pool *poolState) time.Time {
	if recorded := records.Heartbeats.Lookup(pool.localRecords, "").MirrorRestarted; recorded.After(r.mirrorRestarted) {
		return recorded
	}
	return r.mirrorRestarted
}
