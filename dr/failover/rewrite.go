package failover

import (
	"cmp"
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/points"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// An image is rewritten if its promotion doesn't give it the chosen state. That is so for a recovery point, and for a
// half-copied image, which Ceph 18 and 20 would roll back by one transfer too many, possibly to an empty image
// (findings/rbd-mirror-snapshots-lag-by-one.sh). A forced failover and volume restore both take these steps:
//
//	hide     The image can't be mounted from now on.
//	save     The chosen data gets an image of its own, IMAGE-rook-clusterset-saved. A half-copied image is saved just
//	         before it is hidden, because its promotion deletes the snapshot that has the data.
//	promote  Each command has its own way.
//	write    For a point, the image's data first becomes a point itself. The saved image is then written to it.
//	reveal   The image gets its name back, and the saved image is removed.
//
// The saved image says what is being written, so whoever finds a hidden primary image can go on. A half-copied image
// that goes back to a point is written twice, so that the state which is kept is one that the volume has had.

// delivery is the way of one volume to the state that has been chosen for it.
type delivery struct {
	*state.Listing

	choice state.Choice
	// found is the phase in which the command has found the image.
	found rbd.Phase
	// discardedTime is the time of the data that a point replaces, if the command knows it better than the Listing.
	discardedTime time.Time
	// discarded is the point that has the first state which this run has overwritten, or nil.
	discarded *records.PointSummary
	// isUnscheduled is true if this run has left the image without a snapshot schedule, whatever it had before.
	isUnscheduled bool
}

func (d *delivery) way() state.Way { return d.Way(d.choice) }

// wasPrimary returns whether the image was already primary when the command began.
func (d *delivery) wasPrimary() bool {
	return d.found == rbd.Primary || d.found == rbd.Promoting || d.found == rbd.Restoring
}

// hideForPoint keeps an image that goes back to a point from being mounted.
func hideForPoint(ctx context.Context, r *run.Runner, d *delivery) error {
	if !d.choice.GoesBack() || !d.Image.Exists() || d.Image.Phase() == rbd.Restoring {
		return nil
	}
	// Beside a hidden primary image, a saved image that an earlier run has left would look like unfinished work.
	saved, err := readLeftover(ctx, d)
	if err == nil && saved != nil && (saved.Point != nil || d.choice.Wish.Returns) {
		err = change.RemoveSaved(ctx, r, d.Side)
	}
	if err != nil {
		return err
	}
	return change.Hide(ctx, r, d.Side)
}

// unschedule keeps a peer that follows the image from getting the mix of two states that the image is about to have.
func unschedule(ctx context.Context, r *run.Runner, d *delivery) error {
	current, err := observe.Schedule(ctx, d.Side)
	if err != nil {
		return err
	}
	d.isUnscheduled = d.isUnscheduled || current.Image == d.ImageName
	return change.RemoveSchedules(ctx, r, d.Side, current, 0)
}

// recordChoice stores the chosen point in records.Restores, unless it is already there. imageID is that of the image
// which gets the point.
func recordChoice(ctx context.Context, r *run.Runner, d *delivery, imageID string, isWritten bool) error {
	c := d.choice
	record := records.Restore{
		ImageID: imageID, Point: c.Point.Image, Data: c.Time, AsOf: c.Wish.AsOf, Ago: c.Wish.Ago, IsOfSet: c.IsDefault,
		Returns: c.Wish.Returns, IsWritten: isWritten, Changed: time.Now().UTC().Truncate(time.Second),
	}
	if earlier := d.Restore; c.IsWritten && earlier.IsWritten && earlier.ImageID == imageID {
		return nil
	}
	what := "record that it goes back to a recovery point"
	if isWritten {
		what = "record that it has the data of its recovery point"
	}
	return r.Change(ctx, d.Side, what, func() error {
		err := records.Restores.Put(ctx, d.Side, d.ImageName, record)
		if err == nil {
			d.Restore, d.choice.IsWritten = record, isWritten
		}
		return err
	})
}

// saveHalfCopy keeps the snapshots that a half-copied image needs in images of their own, unless an earlier run has
// done so.
func saveHalfCopy(ctx context.Context, r *run.Runner, d *delivery) error {
	s, recovery := d.Side, d.Newest.Recovery
	complete, _ := s.Image.NewestComplete()
	keep := func(snapshot uint64, name string) error {
		saved, err := s.Pool().Saved(ctx, name)
		if err != nil {
			return s.Cluster.Unreadable("read image "+name, err)
		}
		// rbd-mirror can replace the incomplete snapshot when it restarts, so the first saved image counts. That is,
		// unless the plan has had to fall back to the complete snapshot since.
		isOfSameTransfer := saved != nil && saved.ImageID == s.Image.ID && saved.Complete == complete.ID
		if isOfSameTransfer && (snapshot != complete.ID || saved.Snapshot == snapshot) {
			return nil
		}
		return r.Change(ctx, s, "save its data as image "+s.PoolName+"/"+name, func() error {
			return s.Pool().Save(ctx, s.OpenName(), name,
				rbd.Saved{ImageID: s.Image.ID, Snapshot: snapshot, Complete: complete.ID, Size: recovery.Size})
		})
	}
	if recovery.Alternative != 0 {
		if err := keep(recovery.Alternative, recovery.AlternativeName(s.ImageName, s.Image.ID)); err != nil {
			return err
		}
	}
	return keep(recovery.Snapshot, rbd.SavedName(s.ImageName))
}

// savePoint makes the chosen point the saved image, which also marks the point as in use.
func savePoint(ctx context.Context, r *run.Runner, d *delivery) (*rbd.Saved, error) {
	plan := &rbd.SavedPoint{
		AsOf: d.choice.Wish.AsOf, IsOfSet: d.choice.IsDefault, DiscardedData: d.timeOfDiscarded(time.Now()),
		IsDiscardedUnverified: d.Newest.IsUnverified && d.discardedTime.IsZero(),
	}
	return &rbd.Saved{Point: plan}, points.Save(ctx, r, d.Side, d.choice.Point, plan)
}

// timeOfDiscarded returns the time of the data that the point replaces.
func (d *delivery) timeOfDiscarded(now time.Time) rbd.DataTime {
	at := d.Newest.Time
	switch {
	case !d.discardedTime.IsZero():
		at = rbd.DataTime{Time: d.discardedTime}
	case d.wasPrimary() && !d.choice.IsDefault:
		at = rbd.DataTime{Time: now.UTC().Truncate(time.Second), IsUpperBound: d.found == rbd.Restoring}
	case d.HasUnplannedDemotion():
		// The image can have writes from after the time of its data, and --as-of must not return those too early.
		at = rbd.DataTime{Time: now.UTC().Truncate(time.Second), IsUpperBound: true}
	}
	at = d.Kept().TimeOfDiscarded(at)
	if d.discarded != nil && !at.Time.After(points.UndoTime(*d.discarded)) {
		// This run has also finished an interrupted one, whose discarded state needs a time of its own.
		at = rbd.DataTime{Time: points.UndoTime(*d.discarded).Add(time.Second), IsUpperBound: true}
	}
	return at
}

// rewrite gives a hidden primary image the chosen state, and leaves it hidden. It can be repeated.
func rewrite(ctx context.Context, r *run.Runner, d *delivery) error {
	if d.choice.IsWritten {
		return nil
	}
	// The script of an interrupted run can still be writing. This check has to come before the saved image is read,
	// because that script marks it as used when it has finished.
	if err := observe.CheckNoClient(ctx, d.Side); err != nil {
		return err
	}
	saved, err := observe.Saved(ctx, d.Side)
	if err != nil {
		return err
	}
	if !d.choice.GoesBack() {
		if saved == nil {
			return checkSavedExists(ctx, d.Side)
		}
		return writeSaved(ctx, r, d, saved)
	}

	if isChosen := saved != nil && saved.Point != nil && saved.Point.Image == d.choice.Point.Image; !isChosen {
		// The image may be a mix of two states until it has what the saved image was made for.
		if saved != nil {
			if err := writeSaved(ctx, r, d, saved); err != nil {
				return err
			}
		}
		if saved, err = savePoint(ctx, r, d); err != nil {
			return err
		}
	}
	if err := writeSaved(ctx, r, d, saved); err != nil {
		return err
	}
	return recordChoice(ctx, r, d, d.Image.ID, true)
}

// writeSaved writes the saved image to the volume's image. It waits if that is still read-only, as it is while an
// rbd-mirror that hasn't noticed the promotion holds its lock.
func writeSaved(ctx context.Context, r *run.Runner, d *delivery, saved *rbd.Saved) error {
	var err error
	r.ShowRestore(d.Side)
	defer func() { r.EndWork(d.Side, err == nil) }()
	if saved.Point == nil {
		err = r.Change(ctx, d.Side, "write the saved data back",
			func() error { return d.Pool().Restore(ctx, d.OpenName(), rbd.SavedName(d.ImageName)) })
	} else {
		var kept records.PointSummary
		if kept, err = points.WriteBack(ctx, r, d.Side, *saved.Point); err == nil && !r.DryRun {
			d.discarded = cmp.Or(d.discarded, &kept)
		}
	}
	if rbd.HasNumber(err, rbd.ReadOnly) {
		return obstacle.PendingError{Err: err}
	}
	return err
}

// reveal lets pods mount a primary image that has the chosen state, and removes the saved image. It reads a hidden
// image again, because its snapshots and its size can have changed.
func reveal(ctx context.Context, r *run.Runner, d *delivery) error {
	if _, err := readLeftover(ctx, d); err != nil {
		return err
	}
	wasHidden := d.Image.IsHidden
	if err := change.EndRecovery(ctx, r, d.Side); err != nil || !wasHidden {
		return err
	}
	return readPromoted(ctx, d.Side)
}

// readLeftover returns the record of a saved image that isn't in use, or nil. It refuses a primary image that has never
// got its saved data, because a pod may have written to it, so that we can't overwrite it either.
func readLeftover(ctx context.Context, d *delivery) (*rbd.Saved, error) {
	if d.Image.Phase() == rbd.Restoring {
		return nil, nil
	}
	saved, err := observe.Saved(ctx, d.Side)
	if saved != nil && saved.Point == nil && d.Image.IsPrimary() {
		return nil, obstacle.Refuse("something else has promoted it in %s after an interrupted run of this command, "+
			"so it may contain older data than was shown, as well as newer writes. Image %s/%s has the data that was "+
			"shown. Keep what you need, and then remove that image (%s)",
			d.Cluster.Name, d.PoolName, rbd.SavedName(d.ImageName), state.SecondImagePage)
	}
	return saved, err
}

// checkSavedExists refuses a hidden image without a saved image, which is only removed after the reveal.
func checkSavedExists(ctx context.Context, s *volume.Side) error {
	savedName := rbd.SavedName(s.ImageName)
	saved, err := observe.DescribeImage(ctx, s, s.PoolName, savedName)
	if err == nil && !saved.Exists() {
		return obstacle.Refuse("it stays hidden from pods, because its data is unknown. If a command with --as-of was "+
			"interrupted, run that again. Otherwise, image %[1]s/%[2]s was removed before its data had been written "+
			"back, so the volume may have older data than was shown, or none. You can copy what is left from image "+
			"%[1]s/%[3]s", s.PoolName, savedName, s.OpenName())
	}
	return err
}

// finishPromotion makes a primary image writable if its promotion was killed just before the end. The image has just
// been read.
func finishPromotion(ctx context.Context, r *run.Runner, s *volume.Side) error {
	if err := checkPromoted(s); err != nil || !s.Image.HasReadOnlyFlag() {
		return err
	}
	// The promotion can also still be running.
	if err := observe.CheckNoClient(ctx, s); err != nil {
		return err
	}
	err := r.Change(ctx, s, "finish an interrupted promotion",
		func() error { return s.Pool().EndPromotion(ctx, s.OpenName()) })
	if err != nil {
		return err
	}
	return readPromoted(ctx, s)
}

// readPromoted reads an image that has been promoted, and refuses it if it is no longer primary.
func readPromoted(ctx context.Context, s *volume.Side) error {
	if err := observe.ReadImage(ctx, s); err != nil {
		return err
	}
	return checkPromoted(s)
}

func checkPromoted(s *volume.Side) error {
	if !s.Image.IsPrimary() {
		return obstacle.Refuse("another client has demoted or removed its image in %s after the promotion. Check "+
			"volume status, and run this command again", s.Cluster.Name)
	}
	return nil
}
