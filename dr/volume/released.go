package volume

import (
	"fmt"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// A volume is released when its PVC is gone in the cluster where it is primary. Its images stay mirrored until the user
// prunes them, but the application has usually moved on, and must not find the old data after a failover.

// retirementDelay is how long a released volume keeps its standby PVC, in case its own PVC was deleted to stop the
// application for a planned failover. It has no effect on which volumes a failover moves.
const retirementDelay = time.Hour

// FindRelease returns the release of the volume, or nil if it isn't released. It uses the images as they were last read
// and, if neither is known to be primary, the release that is recorded on the PersistentVolumes. A volume in a
// split-brain is never released, because it is unclear which cluster's PVC counts.
func (p Pair) FindRelease(now time.Time) *pvc.Release {
	switch primaries := Filter(p.Sides(), func(s *Side) bool { return s.Image.IsPrimary() }); len(primaries) {
	case 0:
		if p.From.Image.Exists() && p.To.Image.Exists() {
			// A planned failover is under way, or the volume isn't mirrored.
			return nil
		}
		if recorded := p.To.RecordedRelease(); recorded != nil {
			return recorded
		}
		return p.From.RecordedRelease()
	case 1:
		// A promotion that hasn't finished has to go on, with or without a PVC.
		if p.CheckNotSplit() == nil && primaries[0].Image.IsWritable() && !primaries[0].Image.IsHidden {
			return primaries[0].Release(p.Standby().RecordedRelease(), now)
		}
	}
	return nil
}

// Standby returns the side whose image isn't primary. If no primary image is known, that is the side that could be
// read.
func (p Pair) Standby() *Side {
	isOnlyCandidate := p.From.Image.Exists() && !p.From.Image.IsPrimary() && !p.To.Image.Exists()
	if p.To.Image.IsPrimary() || isOnlyCandidate {
		return p.From
	}
	return p.To
}

// Original returns the side that isn't the standby.
func (p Pair) Original() *Side {
	if p.Standby() == p.To {
		return p.From
	}
	return p.To
}

// NeedsRetiring returns whether the standby PVC of a released volume should be deleted now, without waiting for a
// failover. That PVC is kept while the release could still be part of a planned failover, because deploying the
// application in the standby cluster would otherwise recreate it with an empty volume.
func (v *Volume) NeedsRetiring(release pvc.Release, now time.Time) bool {
	isOld := !release.Since.IsZero() && now.Sub(release.Since) > retirementDelay
	if v.Original().Binding() == pvc.Replaced {
		return true
	}
	return isOld && !v.IsStandbyWanted()
}

// IsStandbyWanted returns whether the PVC of a released volume can still be deployed in the standby cluster. Retiring
// the standby would then give the application an empty volume there.
func (v *Volume) IsStandbyWanted() bool {
	return v.From.IsDeclared() || v.To.IsDeclared() || v.Standby().Binding() == pvc.Shadowed
}

// DescribeDeletion returns a clause that says where and when the PVC of a released volume was deleted.
func (v *Volume) DescribeDeletion() string {
	return fmt.Sprintf("its PVC in %s was deleted %s", v.Original().Cluster.Name, v.Release)
}

// DescribeRelease returns a clause that says that the volume is released, and why.
func (v *Volume) DescribeRelease() string { return "it is released, because " + v.DescribeDeletion() }

// DescribeRebind returns a sentence, without a period, that says how a released volume gets its PVC back where it was.
func (v *Volume) DescribeRebind() string {
	return fmt.Sprintf("To give it its PVC back, run volume rebind %s %s", v.Original().Cluster.Name, v.Arguments())
}
