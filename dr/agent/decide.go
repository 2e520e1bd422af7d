package agent

import (
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// action is the work that a volume needs in a round.
type action int

const (
	// reportOnly is for a volume that needs no write, or that the agent may not write to now.
	reportOnly action = iota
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

// decision is what the agent does about one volume. Its state is decided by package status.
type decision struct {
	action action
	role   Role
	// isSettled is true if one image is primary, and the other one follows it as far as that is known.
	isSettled bool
}

// isReported returns whether a volume is the agent's business. That is one that we have protected, or one that is
// required to have a copy. A volume that somebody else mirrors only becomes ours if it asks for protection, and
// its namespace allows that.
func isReported(v *volume.Volume) bool {
	switch {
	case v.From.Image.IsMirrored() && v.Protection == volume.Protected:
		isRequestedHere := v.From.Image.IsPrimary() && v.Need.IsRequested && v.Need.LabelErr == nil
		isAnnouncedByPeer := !v.From.Image.IsPrimary() && v.To.PV != nil
		return v.From.IsMarked() || isRequestedHere || isAnnouncedByPeer
	case v.From.IsMarked():
		// A protected volume of another pool is left to the commands, unless it asks for the agent's protection.
		return v.To.ImageName != "" || v.Need.IsRequested
	}
	return v.Need.IsRequired()
}

// decide returns what a volume needs. pool is nil unless it is one of the agent's.
func decide(v *volume.Volume, pool *observe.Pool, now time.Time) decision {
	s := v.From
	switch {
	case pool == nil || pool.Err != nil:
	case v.Protection == volume.Protected && s.Image.IsPrimary():
		return decidePrimary(v)
	case v.Protection == volume.Protected && s.Image.IsMirrored():
		return decideStandby(v, pool, now)
	case canStart(v):
		return decision{action: startFirstCopy, role: NoRole}
	}
	return decision{action: reportOnly, role: NoRole}
}

// canStart returns whether a PVC asks for a copy, and nothing that has been read stands in the way.
func canStart(v *volume.Volume) bool {
	isAskedFor := v.Need.IsRequested && v.Need.LabelErr == nil && v.Need.ManagedErr == nil
	if !isAskedFor || v.Protection != volume.Unprotected || v.From.IsHalfDeleted() {
		return false
	}
	_, unsupported := volume.Locate(v.From.PV)
	return unsupported == nil
}

func decidePrimary(v *volume.Volume) decision {
	s := v.From
	d := decision{action: reportOnly, role: PrimaryRole, isSettled: s.CheckMirrored() == nil &&
		v.CheckAgreement() == nil}
	if d.isSettled && s.HasPV() && s.Binding() == pvc.Claimed {
		d.action = maintainPrimary
	}
	return d
}

func decideStandby(v *volume.Volume, pool *observe.Pool, now time.Time) decision {
	s := v.From
	d := decision{
		action: reportOnly, role: StandbyRole,
		isSettled: s.CheckMirrored() == nil && v.Reversed().CheckAgreement() == nil,
	}
	switch {
	case !d.isSettled || !pool.IsPeerRecordCurrent(v.Pair, now):
	case v.Release == nil:
		if hasCompleteCopy := s.Image.DataTime(v.To.Image) != nil; hasCompleteCopy {
			d.action = followPrimary
		}
	case !s.IsMarked():
	case v.NeedsRetiring(*v.Release, now):
		d.action = retireStandby
	default:
		d.action = markReleased
	}
	return d
}
