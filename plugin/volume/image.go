package volume

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/rbdmirror"
)

const trashPage = advice.Docs + "use/failover.md#recover-a-deleted-image"

// pool returns the pool of the image.
func (s *side) pool() rbd.Pool {
	return rbd.Pool{Name: s.poolName, Call: s.cluster.RBD(s.rookNamespace)}
}

// rbdMirror returns the mirror daemon of the side's Ceph cluster.
func (s *side) rbdMirror() rbdmirror.Daemon {
	return rbdmirror.Daemon{Cluster: s.cluster.Name, Namespace: s.rookNamespace, Client: s.cluster.Client}
}

// openName returns the name under which the image can be opened now.
func (s *side) openName() string {
	if s.image.IsHidden {
		return rbd.HiddenName(s.imageName)
	}
	return s.imageName
}

// changeMirroring makes the change that rbd mirror image ACTION makes. what describes it to the user.
func changeMirroring(ctx context.Context, r *runner, s *side, what, action string) error {
	return r.change(s, what, func() error { return s.pool().Mirror(ctx, action, s.openName()) })
}

// describe reads any image of the side's Ceph cluster.
func (s *side) describe(ctx context.Context, pool, name string) (rbd.Image, error) {
	i, err := rbd.Pool{Name: pool, Call: s.pool().Call}.Describe(ctx, name)
	return i, s.cluster.unreadable("ask Ceph", err)
}

// read reads the side's image, even if a forced failover has hidden it. After an error, s.image is zero.
func (s *side) read(ctx context.Context) error {
	var err error
	s.image, err = s.pool().Find(ctx, s.imageName)
	return s.cluster.unreadable("ask Ceph", err)
}

// refresh is read for an image that has to stay the same mirrored image. After an error, s.image is unchanged.
func (s *side) refresh(ctx context.Context) error {
	i, err := s.describe(ctx, s.poolName, s.openName())
	if err != nil {
		return err
	}
	if s.image.IsMirrored() && (!i.IsMirrored() || i.ID != s.image.ID) {
		return obstacle.Refuse("something else has removed or replaced its image in %s, or disabled its mirroring. "+
			"Check volume status", s.cluster.Name)
	}
	i.IsHidden = s.image.IsHidden
	s.image = i
	return nil
}

// readReport reads the mirror status of the image. read omits it for a primary image, where it rarely matters.
func (s *side) readReport(ctx context.Context) (rbd.Report, error) {
	report, err := s.pool().Report(ctx, s.openName())
	return report, s.cluster.unreadable("ask Ceph", err)
}

// open reads the image for a command that holds its lock and is about to change it. It undoes a forced failover that
// was interrupted before its promotion, and refuses one that was interrupted later.
func open(ctx context.Context, r *runner, s *side) error {
	if err := s.CheckUnmanaged(ctx); err != nil {
		return err
	}
	if err := s.read(ctx); err != nil {
		return err
	}
	switch s.image.Phase() {
	case rbd.Restoring:
		return s.checkWritable()
	case rbd.Hidden:
		if s.checkNoClient(ctx) != nil {
			// The promotion can still be running.
			return s.checkWritable()
		}
		return endRecovery(ctx, r, s)
	case rbd.Unmirrored, rbd.Unlinked, rbd.FirstCopy, rbd.CompleteCopy, rbd.HalfCopied, rbd.Demoted, rbd.Orphaned:
		if s.lastForcedFailover() != nil {
			// There can be a saved image.
			return endRecovery(ctx, r, s)
		}
	case rbd.Absent, rbd.Journaled, rbd.Promoting, rbd.Primary:
	}
	return nil
}

// checkMirrored refuses an image that isn't mirrored by snapshots.
func (s *side) checkMirrored() error {
	switch s.image.Phase() {
	case rbd.Absent:
		return obstacle.Refuse("%s has no image %s. If it was deleted recently, it may still be in the trash (%s)",
			s.cluster.Name, s.spec(), trashPage)
	case rbd.Unlinked:
		return obstacle.Refuse("its image in %s is a read-only copy that isn't linked to a primary. If it was "+
			"restored from the trash, make a writable copy of it (%s)", s.cluster.Name, trashPage)
	case rbd.Unmirrored:
		return s.errNotMirrored()
	case rbd.Journaled:
		return obstacle.Refuse("its image is mirrored with a journal, but these commands only support snapshot " +
			"mirroring")
	default:
		return nil
	}
}

func (s *side) errNotMirrored() error {
	return obstacle.Refuse("its image in %s isn't mirrored. Run volume protect, or wait for the volume agent if you "+
		"have just labeled the PVC or its namespace", s.cluster.Name)
}

// checkWritable refuses an image whose promotion has been interrupted.
func (s *side) checkWritable() error {
	switch s.image.Phase() {
	case rbd.Hidden:
		return obstacle.Refuse("a forced failover to %s was interrupted before the promotion. If the other cluster is "+
			"down, run it again. Otherwise, run volume protect to undo it", s.cluster.Name)
	case rbd.Restoring, rbd.Promoting:
		return obstacle.Refuse("its promotion in %[1]s hasn't finished, so it can't be mounted. To finish it, run "+
			"volume failover --force with %[1]s as the second context", s.cluster.Name)
	default:
		return nil
	}
}
