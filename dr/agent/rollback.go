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
	// noticed is when the agent found a rollback, or zero if it found none.
	noticed time.Time
}

// noticeRollback returns when the agent noticed that a primary image has been rolled back since its last verification,
// or the zero time.
func (r *round) noticeRollback(ctx context.Context, o observation) time.Time {
	s := o.From
	record := findVerification(o.pool.verifications, s.ImageName, o.Pair)
	if record == nil || !s.Image.IsPrimary() || len(s.Image.UserSnapshots) == 0 {
		return time.Time{}
	}
	verified := record.DataTime
	if verified.IsZero() {
		verified = record.Time
	}
	check := o.pool.rollbackChecks[s.ImageName]
	if !check.verified.Equal(verified) {
		check = rollbackCheck{verified: verified}
	}
	received := receivedSnapshot(o.Pair)
	isUnchecked := received.ID != check.snapshot && rbd.ParseTime(received.Timestamp).After(verified)
	if !isUnchecked || !check.noticed.IsZero() {
		return check.noticed
	}
	check.snapshot = received.ID
	// After an error, the next snapshot still shows the rollback.
	switch isRolledBack, err := s.Pool().IsRolledBack(ctx, s.ImageName, received.ID, verified); {
	case err != nil:
		r.Print(fmt.Sprintf("%s: couldn't check whether its image has been rolled back: %v", o.Label, err))
	case isRolledBack:
		r.Print(o.Label + ": its image has been rolled back, so its copy is due for verification")
		check.noticed = r.now
	}
	o.pool.rollbackChecks[s.ImageName] = check
	return check.noticed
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
