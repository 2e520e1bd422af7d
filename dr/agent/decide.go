package agent

import (
	"errors"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
)

// action is the work that a volume needs in a round.
type action int

const (
	// ignore is for a volume that isn't the agent's business. It isn't even reported.
	ignore action = iota
	// reportOnly is for a volume that needs no write, or that the agent may not write to now.
	reportOnly
	// startFirstCopy protects a PVC, as soon as only a few other first copies are under way.
	startFirstCopy
	// maintainPrimary keeps the annotations and the schedule of a primary volume current.
	maintainPrimary
	// followPrimary applies the peer's record to the PersistentVolume and the PVC of a copy.
	followPrimary
	// markReleased tells the standby of a released volume about that, and retireStandby also deletes its PVC.
	markReleased
	retireStandby
)

// decision is what the agent concludes from its observation of one volume.
type decision struct {
	action action
	role   Role
	// release is nil unless the volume is released.
	release *pvc.Release
	// unprotected says why the agent doesn't protect a PVC that should have a copy.
	unprotected error
	// obstacle says why the agent may not work on the volume, or what it couldn't read.
	obstacle error
	// awaitsBinding is true for a PVC that should have a copy, but has no PersistentVolume yet.
	awaitsBinding bool
}

// decide returns what a volume needs. It sends no request, and changes nothing.
func decide(o observation, now time.Time) decision {
	s := o.From
	switch {
	case o.isPlaceholder:
		return decision{action: ignore}
	case o.readErr != nil:
		if s.IsMarked() || o.asksForProtection() {
			return decision{action: reportOnly, role: NoRole, obstacle: o.readErr}
		}
		return decision{action: ignore}
	case o.deletionErr != nil && s.Image.IsMirrored():
		return decision{action: reportOnly, role: StandbyRole}
	case o.deletionErr != nil:
		return decision{action: reportOnly, role: NoRole}
	case !s.Image.IsMirrored():
		return decideUnmirrored(o)
	case !o.isOurs():
		return decision{action: ignore}
	case s.Image.IsPrimary():
		return decidePrimary(o, now)
	}
	return decideStandby(o, now)
}

// asksForProtection returns whether the PVC or its namespace has the label that asks for a copy.
func (o observation) asksForProtection() bool {
	return o.From.HasClaim() && pvc.AsksForProtection(o.From.Claim, o.namespace)
}

// isOurs returns false for an image that somebody else mirrors.
func (o observation) isOurs() bool {
	isRequestedHere := o.From.Image.IsPrimary() && o.asksForProtection()
	isAnnouncedByPeer := !o.From.Image.IsPrimary() && o.To.PV != nil
	return o.From.IsMarked() || isRequestedHere || isAnnouncedByPeer
}

// shouldHaveCopy returns whether a PVC without a mirrored image asks for a copy, has an invalid label, or would be
// missed by an application whose other PVCs are protected.
func (o observation) shouldHaveCopy() bool {
	s := o.From
	// A protected volume of another pool is left to the commands, or to another agent.
	isOfAnotherAgent := o.pool == nil && s.IsMarked()
	if !s.HasClaim() || pvc.CheckNeedsCopy(s.Claim) != nil || isOfAnotherAgent {
		return false
	}
	return o.asksForProtection() || o.LacksCopy || pvc.CheckLabels(s.Claim, o.namespace) != nil
}

// decideUnmirrored decides whether to protect a PVC that has no mirrored image, and otherwise says why not.
func decideUnmirrored(o observation) decision {
	if !o.shouldHaveCopy() || o.isManagedElsewhere {
		return decision{action: ignore}
	}
	s := o.From
	d := decision{action: reportOnly, role: NoRole}
	switch labelErr := pvc.CheckLabels(s.Claim, o.namespace); {
	case o.shadowingErr != nil:
		d.obstacle = o.shadowingErr
		d.unprotected = o.Reason
	case labelErr != nil:
		d.unprotected = labelErr
	case s.PV == nil:
		d.awaitsBinding = true
	case o.Reason != nil:
		d.unprotected = o.Reason
	case o.pool == nil:
		d.unprotected = obstacle.Refuse("its pool %s in namespace %s isn't one of the volume agent's pools",
			s.PoolName, s.RookNamespace)
	case !o.asksForProtection():
		d.unprotected = obstacle.Refuse("other PVCs in its namespace are protected, but this one isn't labeled for "+
			"protection. Give it or its namespace the label %s=true", v1alpha1.ProtectLabel)
	default:
		d.action = startFirstCopy
	}
	return d
}

func decidePrimary(o observation, now time.Time) decision {
	s := o.From
	earlier := records.ImageIn(o.pool.localRecords, s.ImageName, s.Image.Mirroring.GlobalID)
	d := decision{
		action: reportOnly, role: PrimaryRole, release: s.Release(earlier.Released, now),
		obstacle: errors.Join(o.outdatedErr, s.CheckMirrored(), o.CheckAgreement()),
	}
	switch {
	case d.obstacle != nil || s.Binding() == pvc.Shadowed:
	case d.release != nil && d.release.Since.IsZero() && !s.HasPV():
		// The cluster may have lost all of its objects.
		d.obstacle = obstacle.Refuse("its PVC and its PersistentVolume have both disappeared. Bring them back with " +
			"volume rebind, or delete the volume with volume prune")
	case d.release != nil:
	case !s.HasPV():
		d.obstacle = obstacle.Refuse("the PVC has lost its PersistentVolume: run volume protect")
	case s.Binding() != pvc.Claimed:
		d.obstacle = obstacle.Refuse("it is primary in %s, but has no PVC there: run the failover again", localName)
	default:
		d.action = maintainPrimary
	}
	return d
}

func decideStandby(o observation, now time.Time) decision {
	s, primary := o.From, o.To
	d := decision{
		action: reportOnly, role: StandbyRole, release: s.RecordedRelease(),
		obstacle: errors.Join(s.CheckMirrored(), o.Reversed().CheckAgreement(), o.pool.rejected[s.ImageName]),
	}
	// An outdated record would undo what a command has done in the meantime.
	isRecordCurrent := o.pool.isPeerAgentAlive(now) && primary.PV != nil && primary.Image.IsPrimary()
	if isRecordCurrent || !s.HasPV() {
		d.release = primary.RecordedRelease()
	}
	switch {
	case d.obstacle != nil || !isRecordCurrent:
	case d.release == nil:
		if hasCompleteCopy := s.Image.DataTime(primary.Image) != nil; hasCompleteCopy {
			d.action = followPrimary
		}
	case !s.IsMarked():
	case o.NeedsRetiring(*d.release, now):
		d.action = retireStandby
	default:
		d.action = markReleased
	}
	return d
}
