package state

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file says what the user wants, and how that relates to the command that has last taken the volumes back.

// Wish says which data the user wants. The zero value asks for the newest.
type Wish struct {
	// AsOf asks for the newest recovery point at or before this time.
	AsOf time.Time
	// Ago is set if the user has given AsOf as a time before now.
	Ago time.Duration
	// Returns is true for volume restore, which gives the volume back to the other cluster afterwards.
	Returns bool

	// isNew is true unless the command only finishes an earlier one. Settle sets it.
	isNew bool
}

// IsNewest returns whether the wish is for the newest data.
func (w Wish) IsNewest() bool { return w.AsOf.IsZero() }

// Announce tells the user which instant a relative time stands for. It does nothing for any other wish.
func (w Wish) Announce(r *run.Runner) {
	if w.Ago != 0 {
		r.Announce("--as-of stands for %s.", volume.FormatAsOf(w.AsOf))
	}
}

// repetitionWindow is how long after its last write the same relative time still stands for the same forced failover,
// or for a restore that has only recorded its choice.
const repetitionWindow = time.Hour

// Settle returns the wish that a command goes by. A relative time keeps the instant of an earlier run that this one
// repeats. "2h" would otherwise be a later time with each run, and could reach a point that already has the mistake.
//
// The arguments can't tell a retry from a second mistake, so Settle reads the volumes that the same arguments have
// already taken back, to see whether they have been written to since.
func (w Wish) Settle(ctx context.Context, listings []*Listing, now time.Time) (Wish, error) {
	if w.IsNewest() {
		return w, nil
	}
	same := volume.Filter(listings, w.hasArgumentsOf)
	finished, interrupted := volume.Filter(same, w.hasFinished), volume.Filter(same, w.isInterrupted)
	beginsOthers := len(finished)+len(interrupted) < len(listings)
	// A restore writes all points before it finishes any volume. A forced failover only gets to its last steps after
	// pods can write, so it has to be repeatable at any time.
	isOnlyReturning := len(interrupted) > 0 && len(volume.Filter(interrupted, w.isWritten)) == len(interrupted)
	if w.isNew = beginsOthers || w.Returns && !isOnlyReturning; w.Returns || w.isNew {
		if err := volume.ForEach(finished, func(l *Listing) error { return l.findLaterWrites(ctx, w) }); err != nil {
			return w, err
		}
	}
	isRecent := func(l *Listing) bool {
		return now.Sub(l.Restore.Changed) < repetitionWindow && (!w.Returns || !l.Restore.IsWritten)
	}
	differs := func(l *Listing) bool { return l.hasLaterWrites || !l.Restore.AsOf.Equal(finished[0].Restore.AsOf) }
	switch recent := slices.IndexFunc(same, isRecent); {
	case w.Ago == 0:
	case len(interrupted) > 0:
		w.AsOf = interrupted[0].Restore.AsOf
	case recent >= 0:
		w.AsOf = same[recent].Restore.AsOf
	case w.Returns && !beginsOthers && len(finished) > 0 && !slices.ContainsFunc(finished, differs):
		w.AsOf = finished[0].Restore.AsOf
	}
	return w, nil
}

// goesBackAgain returns whether the command may take a volume back that the same arguments have already finished. A
// forced failover never does, because the application is meant to start on each volume as soon as that is ready.
func (w Wish) goesBackAgain() bool { return w.isNew && w.Returns }

// hasArgumentsOf returns whether the command that has last taken a volume back had the same time, as it was typed.
func (w Wish) hasArgumentsOf(l *Listing) bool {
	earlier := l.Restore
	return earlier.AsOf.Equal(w.AsOf) || w.Ago != 0 && earlier.Ago == w.Ago && earlier.Returns == w.Returns
}

// hasFinished returns whether the same arguments have already given a volume its point, and pods can have used it.
func (w Wish) hasFinished(l *Listing) bool {
	return w.hasArgumentsOf(l) && w.isWritten(l) && !w.isInterrupted(l)
}

// isInterrupted is like IsRestoreUnfinished, but knows that a restore is over before the standby has heard of that.
func (w Wish) isInterrupted(l *Listing) bool {
	isBack := w.Returns && w.isWritten(l) && l.Peer.Image.Phase() == rbd.Primary
	return l.IsRestoreUnfinished() && !isBack
}

// isWritten returns whether the volume got the point in its record from the same kind of command. A copy can have
// received any data since, unless that command is one that ends with a copy.
func (w Wish) isWritten(l *Listing) bool {
	if w.Returns {
		return l.Restore.IsWritten && l.Restore.Returns
	}
	// A forced failover can finish an interrupted restore, but has nothing to do with one that had ended.
	isOwn := !l.Restore.Returns || l.Image.IsHidden || l.LastForcedFailover() != nil
	return l.Restore.IsWritten && l.isUsable() && isOwn
}

// findLaterWrites compares the image that pods use with the point that it has gone back to. Nothing else would do,
// because Ceph removes the snapshots of that time. If the point is gone, the volume counts as written.
func (l *Listing) findLaterWrites(ctx context.Context, w Wish) error {
	live := l.Side
	if w.Returns {
		live = l.Peer
	}
	point := l.findPoint(l.Restore.Point, l.Restore.Data).Point
	if l.hasLaterWrites = true; !point.IsFinished() || !live.Image.Exists() {
		return nil
	}
	isSame, err := rbd.HaveSameData(ctx,
		rbd.Data{Pool: live.Pool(), Image: live.OpenName(), Size: live.Image.Size},
		rbd.Data{Pool: l.Pool(), Image: point.Image, Snapshot: point.Kept.Snapshot, Size: point.Kept.Size},
		live.Image.Period)
	l.hasLaterWrites = !isSame
	return live.Cluster.Unreadable("compare it with the recovery point that it has gone back to", err)
}
