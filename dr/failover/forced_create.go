package failover

import (
	"context"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/state"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// A volume whose original has been deleted has no image to promote. create first copies the chosen state into a new
// image, unless the copy in the trash can be used as it is. It then records the failover, gives the image the volume's
// name, and mirrors it as a primary image. If a kill leaves that image unmirrored, the record leads the next run to it.

// create gives the volume a primary image with the chosen state.
func (f *forcedFailover) create(ctx context.Context, t *promotion) error {
	switch {
	case t.createdID != "":
	case t.Image.Exists():
		t.createdID = t.Image.ID
	case !t.choice.Origin.NeedsCopy:
		t.createdID = t.choice.Origin.ImageID
	default:
		if err := f.copyIntoNewImage(ctx, t); err != nil {
			return err
		}
	}
	// An interrupted failover can have saved older data of the same copy.
	if err := change.EndRecovery(ctx, f.Runner, t.Side); err != nil {
		return err
	}
	if err := f.restrict(ctx, t, t.createdID); err != nil {
		return err
	}
	f.recordFailover(ctx, t)
	if t.choice.Source == state.Point {
		if err := recordChoice(ctx, f.Runner, &t.delivery, t.createdID, true); err != nil {
			return err
		}
	}
	err := f.Change(ctx, t.Side, "bring the image back as a primary one",
		func() error { return t.Pool().Undelete(ctx, t.ImageName, t.createdID) })
	if err != nil || f.DryRun {
		return err
	}
	t.isUnscheduled = true
	t.Owner.Conclusion = "undeleted in " + t.Cluster.Name + ", but not finished: run the command again"
	if err := readPromoted(ctx, t.Side); err != nil {
		return err
	}
	f.recordFailover(ctx, t)
	return nil
}

// copyIntoNewImage sets createdID.
func (f *forcedFailover) copyIntoNewImage(ctx context.Context, t *promotion) error {
	origin := t.choice.Origin
	if t.choice.Source == state.Point {
		// The PVC already has the size of the last copy.
		origin.Size = max(origin.Size, t.Trashed.Size)
	}
	err := f.Change(ctx, t.Side, "copy its data into a new image", func() error {
		id, err := t.Pool().CopyForUndeletion(ctx, t.ImageName, origin)
		if err == nil {
			// The volume agent doesn't add this once the image is mirrored.
			err = t.Pool().SetMetadata(ctx, rbd.UndeletingName(t.ImageName), v1alpha1.VolumeMetadataKey, t.Encode())
		}
		if err == nil {
			t.createdID = id
		}
		return err
	})
	if rbd.HasNumber(err, rbd.Busy) {
		return obstacle.Pending("an interrupted run still has its new image in %s open", t.Cluster.Name)
	}
	return err
}

// remains is what one cluster still has of a volume whose image is gone from the surviving cluster.
type remains struct {
	cluster string
	image   rbd.Image
	trash   []rbd.Deletion
}

// readRemains returns the remains in the lost cluster, if its Ceph answers.
func (f *forcedFailover) readRemains(ctx context.Context, t *promotion) (found []remains, err error) {
	// The PersistentVolume can have been deleted with the image, so this goes by the name of the pool.
	for _, pool := range volume.Filter(f.lost.Pools(), func(s *volume.Side) bool { return s.PoolName == t.PoolName }) {
		if _, err := observe.PoolInfo(toolbox.WithRequestTimeout(ctx, peerTimeout), pool); err != nil {
			continue
		}
		other := remains{cluster: f.lost.Name}
		if other.image, err = pool.Pool().Find(ctx, t.ImageName); err == nil {
			other.trash, err = pool.Pool().Deletions(ctx, t.ImageName)
		}
		if err != nil {
			return nil, f.lost.Unreadable("look for its original", err)
		}
		found = append(found, other)
	}
	return found, nil
}

// checkNoOriginal refuses a volume whose original still exists, or can be restored, because that has newer data than
// any copy. A user who asks for a point doesn't want that data, so only an original that is still mirrored counts then.
func (f *forcedFailover) checkNoOriginal(ctx context.Context, t *promotion) error {
	inLost, err := f.readRemains(ctx, t)
	switch {
	case err != nil:
		return err
	case f.wish.IsNewest():
		return checkNothingNewer(t, append(inLost, remains{cluster: t.Cluster.Name, trash: t.Deletions}))
	case slices.ContainsFunc(inLost, func(r remains) bool { return r.image.IsMirrored() }):
		return obstacle.Refuse("%s has no image %s, but %s still mirrors one. Run the command again when volume "+
			"status shows a complete copy", t.Cluster.Name, t.Spec(), f.lost.Name)
	case slices.ContainsFunc(inLost, func(r remains) bool { return r.image.Exists() }):
		f.WarnOf(t, "%s still has a writable image under its name. Keep the application from running there, and "+
			"rename that image before you protect the volume again", f.lost.Name)
	}
	return nil
}

func checkNothingNewer(t *promotion, all []remains) error {
	for _, r := range all {
		if r.image.Exists() {
			return obstacle.Refuse("%s has no image %s, but %s still has one, which can be newer than anything in the "+
				"trash. Use that image, or rename it if it has the wrong data", t.Cluster.Name, t.Spec(), r.cluster)
		}
		for _, entry := range r.trash {
			// An image that went to the trash before the copy was created isn't its original.
			if !entry.IsCopy && !entry.Moved.Before(rbd.ParseTime(t.Trashed.Created)) {
				return obstacle.Refuse("its original is in the trash of %s with the ID %s, and has the newest data. "+
					"Restore it there, and then run volume protect (%s)", r.cluster, reason.Foreign(entry.ID),
					volume.TrashPage)
			}
		}
	}
	return nil
}
