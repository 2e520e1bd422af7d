package volume

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/rbdmirror"
)

// TrashPage is the address of the instructions for recovering an image from Ceph's trash.
const TrashPage = advice.Docs + "use/protect.md#recover-a-deleted-image"

// Pool returns the pool of the image.
func (s *Side) Pool() rbd.Pool {
	return rbd.Pool{Name: s.PoolName, Call: s.Cluster.RBD(s.RookNamespace)}
}

// RbdMirror returns the mirror daemon of the side's Ceph cluster.
func (s *Side) RbdMirror() rbdmirror.Daemon {
	return rbdmirror.Daemon{Cluster: s.Cluster.Name, Namespace: s.RookNamespace, Client: s.Cluster.Client}
}

// OpenName returns the name under which the image can be opened now. It differs from ImageName while a forced failover
// hides the image.
func (s *Side) OpenName() string {
	if s.Image.IsHidden {
		return rbd.HiddenName(s.ImageName)
	}
	return s.ImageName
}

// ChangeMirroring does the same as "rbd mirror image ACTION", for an action such as promote or snapshot. what describes
// the change to the user, as for Runner.Change.
func ChangeMirroring(ctx context.Context, r *Runner, s *Side, what, action string) error {
	return r.Change(s, what, func() error { return s.Pool().Mirror(ctx, action, s.OpenName()) })
}

// DescribeImage reads any image of the side's Ceph cluster.
func (s *Side) DescribeImage(ctx context.Context, pool, name string) (rbd.Image, error) {
	i, err := rbd.Pool{Name: pool, Call: s.Pool().Call}.Describe(ctx, name)
	return i, s.Cluster.Unreadable("ask Ceph", err)
}

// ReadImage reads the side's image into s.Image, even if a forced failover has hidden it. After an error, s.Image is
// zero.
func (s *Side) ReadImage(ctx context.Context) error {
	var err error
	s.Image, err = s.Pool().Find(ctx, s.ImageName)
	return s.Cluster.Unreadable("ask Ceph", err)
}

// Refresh reads the image again, and refuses a mirrored image that has been removed or replaced, or is no longer
// mirrored. After an error, s.Image is unchanged.
func (s *Side) Refresh(ctx context.Context) error {
	i, err := s.DescribeImage(ctx, s.PoolName, s.OpenName())
	if err != nil {
		return err
	}
	isSameMirroredImage := i.IsMirrored() && i.ID == s.Image.ID
	if s.Image.IsMirrored() && !isSameMirroredImage {
		return obstacle.Refuse("something else has removed or replaced its image in %s, or disabled its mirroring. "+
			"Check volume status", s.Cluster.Name)
	}
	i.IsHidden = s.Image.IsHidden
	s.Image = i
	return nil
}

// ReadReport reads the mirror status of the image. ReadImage leaves it out for a primary image, where it rarely
// matters.
func (s *Side) ReadReport(ctx context.Context) (rbd.Report, error) {
	report, err := s.Pool().Report(ctx, s.OpenName())
	return report, s.Cluster.Unreadable("ask Ceph", err)
}

// Open reads the image for a command that holds its lock and is about to change it. It undoes a forced failover that
// was interrupted before its promotion, and refuses one that was interrupted later.
func Open(ctx context.Context, r *Runner, s *Side) error {
	if err := s.CheckUnmanaged(ctx); err != nil {
		return err
	}
	if err := s.ReadImage(ctx); err != nil {
		return err
	}
	switch s.Image.Phase() {
	case rbd.Restoring:
		return s.CheckWritable()
	case rbd.Hidden:
		if s.CheckNoClient(ctx) != nil {
			// The promotion can still be running.
			return s.CheckWritable()
		}
		return EndRecovery(ctx, r, s)
	case rbd.Unmirrored, rbd.Unlinked, rbd.FirstCopy, rbd.CompleteCopy, rbd.HalfCopied, rbd.Demoted, rbd.Orphaned:
		if s.LastForcedFailover() != nil {
			// An interrupted forced failover may have left a saved image behind.
			return EndRecovery(ctx, r, s)
		}
	case rbd.Primary:
		return removeSavedPoint(ctx, r, s)
	case rbd.Absent, rbd.Journaled, rbd.Promoting:
	}
	return nil
}

// removeSavedPoint removes the clone of a recovery point that an interrupted failover has left beside a primary image,
// because it keeps the point from expiring. The saved data of a half-copied image stays, as it may be the only copy.
func removeSavedPoint(ctx context.Context, r *Runner, s *Side) error {
	savedName := rbd.SavedName(s.ImageName)
	saved, err := s.Pool().Saved(ctx, savedName)
	if err != nil {
		return s.Cluster.Unreadable("read image "+savedName, err)
	}
	if saved == nil || saved.Point == nil {
		return nil
	}
	return EndRecovery(ctx, r, s)
}

// CheckMirrored refuses an image that isn't mirrored by snapshots.
func (s *Side) CheckMirrored() error {
	if s.IsHalfDeleted() {
		return s.halfDeletedError()
	}
	switch s.Image.Phase() {
	case rbd.Absent:
		return s.noImageError()
	case rbd.Unlinked:
		return obstacle.Refuse("its image in %s is a read-only copy that isn't linked to a primary. If it was "+
			"restored from the trash, make a writable copy of it (%s)", s.Cluster.Name, TrashPage)
	case rbd.Unmirrored:
		return s.notMirroredError()
	case rbd.Journaled:
		return obstacle.Refuse("its image is mirrored with a journal, but these commands only support snapshot " +
			"mirroring")
	default:
		return nil
	}
}

func (s *Side) noImageError() error {
	return obstacle.Refuse("%s has no image %s. If it was deleted recently, it may still be in the trash (%s)",
		s.Cluster.Name, s.Spec(), TrashPage)
}

func (s *Side) notMirroredError() error {
	return obstacle.Refuse("its image in %s isn't mirrored. Run volume protect, or wait for the volume agent if you "+
		"have just labeled the PVC or its namespace", s.Cluster.Name)
}

// CheckWritable refuses an image whose promotion has been interrupted.
func (s *Side) CheckWritable() error {
	switch s.Image.Phase() {
	case rbd.Hidden:
		return obstacle.Refuse("a forced failover to %s was interrupted before the promotion. If the other cluster is "+
			"down, run it again. Otherwise, run volume protect to undo it", s.Cluster.Name)
	case rbd.Restoring, rbd.Promoting:
		return obstacle.Refuse("its promotion in %[1]s hasn't finished, so it can't be mounted. To finish it, run "+
			"volume failover --force with %[1]s as the second context", s.Cluster.Name)
	default:
		return nil
	}
}

// CheckSource refuses an image that can't be the source of a mirror.
func (s *Side) CheckSource() error {
	switch s.Image.Phase() {
	case rbd.Unmirrored, rbd.Restoring, rbd.Promoting, rbd.Primary:
	case rbd.Absent, rbd.Unlinked, rbd.Journaled:
		return s.CheckMirrored()
	case rbd.FirstCopy, rbd.CompleteCopy, rbd.HalfCopied, rbd.Demoted, rbd.Orphaned, rbd.Hidden:
		return obstacle.Refuse("it is not primary in %s: list the cluster where it is primary first", s.Cluster.Name)
	}
	return nil
}

// EndRecovery cleans up after a forced failover that has recovered a half-copied image, or had begun to. It reveals the
// image if it is hidden, and then removes the saved image if there is one.
func EndRecovery(ctx context.Context, r *Runner, s *Side) error {
	if s.Image.IsHidden {
		err := r.Change(s, "allow pods to mount it again", func() error {
			err := s.Pool().Reveal(ctx, s.ImageName, rbd.HiddenName(s.ImageName))
			s.Image.IsHidden = err != nil
			return err
		})
		if err != nil {
			return err
		}
	}
	savedName := rbd.SavedName(s.ImageName)
	saved, err := s.DescribeImage(ctx, s.PoolName, savedName)
	if err != nil {
		return err
	}
	if !saved.Exists() {
		return nil
	}
	return r.Change(s, "remove image "+s.PoolName+"/"+savedName,
		func() error { return s.Pool().Remove(ctx, savedName) })
}
