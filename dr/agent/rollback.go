package agent

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// rbd-mirror misses some or all of the changes of rbd snap rollback, so a rollback makes a copy due for verification.
// Only an image with a user snapshot can be rolled back, and the agent asks once for each snapshot that has arrived. A
// comparison wouldn't find the damage any earlier, because it reads the snapshot that the copy has received.

// rollbackCheck is the last look for a rollback of an image.
type rollbackCheck struct {
	// verified is the time of the data that had last been verified, and snapshot is the ID of the one that was checked.
	verified time.Time
	snapshot uint64
	// noticed is when the agent found a rollback, or zero if it found none. shownAt is the time of the snapshot in
	// which it found it.
	noticed, shownAt time.Time
}

// noticeRollback checks whether a primary image has been rolled back since its last verification began, even if that
// one is unfinished.
func (r *round) noticeRollback(ctx context.Context, v *agentVolume) rollbackCheck {
	s := v.From
	verified := v.verifiedDataTime()
	if verified.IsZero() || !s.Image.IsPrimary() {
		return rollbackCheck{}
	}
	check := r.rollbackChecks[s.Spec()]
	if !check.verified.Equal(verified) {
		check = rollbackCheck{verified: verified}
	}
	received := receivedSnapshot(v.Pair)
	isUnchecked := received.ID != check.snapshot && rbd.ParseTime(received.Timestamp).After(verified)
	// A rollback that has been noticed still counts after its user snapshot has been deleted.
	if !isUnchecked || !check.noticed.IsZero() || len(s.Image.UserSnapshots) == 0 {
		return check
	}
	check.snapshot = received.ID
	// After an error, the next snapshot still shows the rollback.
	switch isRolledBack, err := s.Pool().IsRolledBack(ctx, s.ImageName, received.ID, verified); {
	case err != nil:
		r.Print(fmt.Sprintf("%s: couldn't check whether its image has been rolled back: %v", v.Label, err))
	case isRolledBack:
		r.Print(v.Label + ": its image has been rolled back, so its copy is due for verification")
		check.noticed = r.now
		check.shownAt = rbd.ParseTime(received.Timestamp)
	}
	r.rollbackChecks[s.Spec()] = check
	return check
}

// verifiedDataTime returns the time of the data with which the last verification began, or zero if there was none.
func (v *agentVolume) verifiedDataTime() time.Time {
	if c := v.seen.Checkpoint; c != nil && !c.DataTime.IsZero() {
		return c.DataTime
	}
	if record := v.seen.LastVerification; record != nil {
		return record.DataTime
	}
	return time.Time{}
}

// receivedSnapshot returns the snapshot of the side From that has last arrived in full, or the zero Snapshot.
func receivedSnapshot(p volume.Pair) rbd.Snapshot {
	copied, _ := p.To.Image.NewestComplete()
	snapshots := p.From.Image.Snapshots
	i := slices.IndexFunc(snapshots, func(s rbd.Snapshot) bool { return s.ID == copied.Namespace.PrimaryID })
	if i < 0 {
		return rbd.Snapshot{}
	}
	return snapshots[i]
}
