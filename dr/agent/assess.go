package agent

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// observe completes the observation of each volume.
func (r *round) observe(ctx context.Context) {
	var volumes []*volume.Volume
	for _, v := range r.volumes {
		volumes = append(volumes, v.Volume)
	}
	for i, seen := range r.reading.Observe(ctx, volumes) {
		r.volumes[i].seen = seen
	}
}

// assess lets package status judge each volume.
func (r *round) assess(ctx context.Context) {
	r.noticeRestores(ctx)
	for _, v := range r.volumes {
		seen := v.seen
		// The checks get from this agent what they get from the records of the other one.
		seen.Sites[0].Agent.Record = records.Image{
			PointsProblem: messageOf(v.points.Problem), Group: v.groupRecord(v.points.NewestSet, r.now),
			CannotKeepPoints: points.IsUnable(v.points.Problem), RepairProblem: r.repairProblemOf(v),
		}
		v.rollback = r.noticeRollback(ctx, v)
		if earlier, isRefused := r.refusals[v.ImageSpec()]; isRefused && v.action == startFirstCopy {
			v.From.Image = earlier.image
		}
		v.status = VolumeStatus{
			Status: status.Decide(seen, status.Options{Agent: new(r.workOn(v))}, r.now), Role: v.role,
			IsShadowed:      !v.IsGivenUp() && v.From.Binding() == pvc.Shadowed,
			IsOutdatedInUse: seen.Sites[0].OutdatedPod != "",
			VerificationDue: r.nextComparison(v),
			Points:          v.points,
		}
		if v.From.HasClaim() {
			v.status.ClaimUID = v.From.Claim.UID
		}
	}
}

// noticeRestores finds the volumes that volume restore is at work on. They pass through states that would otherwise be
// problems. That ends half a minute after the command has been killed.
func (r *round) noticeRestores(ctx context.Context) {
	isUnsettled := func(v *agentVolume) bool { return v.role != NoRole && !v.isSettled }
	if len(r.restoring) == 0 && !slices.ContainsFunc(r.volumes, isUnsettled) {
		return
	}
	// The command can have ended since the images were read, so the last round counts too.
	earlier := r.restoring
	// If the locks can't be read, an alert is the lesser evil.
	r.restoring, _ = r.restoreLocks.Restoring(ctx, r.reading.Pools[0].Local.Cluster, r.Namespace)
	for _, v := range r.volumes {
		if spec := v.ImageSpec(); slices.Contains(r.restoring, spec) || slices.Contains(earlier, spec) {
			r.work[spec], v.points.Problem = status.Work{IsRestoring: true}, nil
		}
	}
}

// workOn returns what the agent has done about a volume, or why it doesn't protect it.
func (r *round) workOn(v *agentVolume) status.Work {
	work := r.work[v.ImageSpec()]
	switch {
	case v.action == startFirstCopy:
		return status.Work{IsQueued: true, Err: cmp.Or(work.Err, r.refusals[v.ImageSpec()].err)}
	case v.role == StandbyRole && v.pool.Rejected[v.From.ImageName] != nil:
		return status.Work{Err: v.pool.Rejected[v.From.ImageName]}
	case v.role != NoRole:
		return work
	case v.From.PV == nil:
		return status.Work{IsQueued: v.Protection == volume.OtherStorage}
	case v.Protection == volume.Unprotected && !v.Need.IsRequested && v.To.ImageName != "" && !v.IsMarked():
		return status.Work{Err: obstacle.Refuse("other PVCs in its namespace are protected, but this one isn't "+
			"labeled for protection. Give its namespace the label %s=true, or give the PVC that label and its "+
			"namespace %s=true", v1alpha1.ProtectLabel, v1alpha1.StandbyLabel)}
	}
	return status.Work{}
}

// standby returns the site of a mirrored volume's copy.
func (v *agentVolume) standby() *observe.Site {
	if v.role == PrimaryRole {
		return &v.seen.Sites[1]
	}
	return &v.seen.Sites[0]
}

// hasCompleteCopy returns whether the volume is in use, and its copy follows it and has data.
func (v *agentVolume) hasCompleteCopy() bool {
	_, hasData := v.standby().Image.NewestComplete()
	return v.isSettled && v.Release == nil && hasData
}

// lastVerification returns the result of the last comparison as it was stored, or nil.
func (v *agentVolume) lastVerification() *volume.Verification {
	if v.seen.LastVerification == nil {
		return nil
	}
	return &v.seen.LastVerification.Verification
}

// nextComparison is like verificationDue, but includes the comparison after a resumed transfer.
func (r *round) nextComparison(v *agentVolume) time.Time {
	due := r.verificationDue(v)
	if due.IsZero() || !v.standby().Replay.Suspicion.Exists() || due.Before(r.now) {
		return due
	}
	return r.now
}

// verificationDue returns when all of the copy should be verified next, or zero if there is nothing to verify.
func (r *round) verificationDue(v *agentVolume) time.Time {
	if !v.hasCompleteCopy() {
		return time.Time{}
	}
	standby := v.standby()
	due := nextVerification(v.lastVerification(), rbd.ParseTime(standby.Image.Created), r.VerifyInterval,
		v.rollback.noticed)
	if remapped := v.remapped(); !remapped.IsZero() && remapped.Before(due) {
		due = remapped
	}
	// The damage that an unfinished verification has recorded doesn't put off the rest of it.
	if c := v.seen.Checkpoint; c != nil && c.Began.Before(due) {
		return c.Began
	}
	return due
}
