package volume

import (
	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/rbdmirror"
)

// TrashPage is the address of the instructions for recovering an image from Ceph's trash.
const TrashPage = advice.Docs + "use/delete.md#recover-a-deleted-image"

// ErrJournaled refuses an image that somebody else mirrors with a journal.
var ErrJournaled = obstacle.Refuse("its image is mirrored with a journal, but these commands only support snapshot " +
	"mirroring")

// Pool returns the pool of the image.
func (s *Side) Pool() rbd.Pool {
	return rbd.Pool{Name: s.PoolName, Call: s.Cluster.RBD(s.RookNamespace)}
}

// RbdMirror returns the mirror daemon of the side's Ceph cluster.
func (s *Side) RbdMirror() rbdmirror.Daemon {
	return rbdmirror.Daemon{Cluster: s.Cluster.Name, Namespace: s.RookNamespace, Client: s.Cluster.Client}
}

// OpenName returns the name under which the image can be opened now. It differs from ImageName while a command
// hides the image.
func (s *Side) OpenName() string {
	if s.Image.IsHidden {
		return rbd.HiddenName(s.ImageName)
	}
	return s.ImageName
}

// CheckMirrored refuses an image that isn't mirrored by snapshots.
func (s *Side) CheckMirrored() error {
	if s.IsHalfDeleted() {
		return s.HalfDeletedError()
	}
	if s.IsBeingUndeleted() {
		return obstacle.Refuse("a forced failover to %s was interrupted while it brought the deleted image back. Run "+
			"it again", s.Cluster.Name)
	}
	switch s.Image.Phase() {
	case rbd.Absent:
		return s.NoImageError()
	case rbd.Unlinked:
		return obstacle.Refuse("its image in %s is a read-only copy that isn't linked to a primary. If it was "+
			"restored from the trash, make a writable copy of it (%s)", s.Cluster.Name, TrashPage)
	case rbd.Unmirrored:
		return s.NotMirroredError()
	case rbd.Journaled:
		return ErrJournaled
	default:
		return nil
	}
}

// NoImageError is the refusal of a volume whose image doesn't exist on this side.
func (s *Side) NoImageError() error {
	return obstacle.Refuse("%s has no image %s. If it was deleted recently, it may still be in the trash (%s)",
		s.Cluster.Name, s.Spec(), TrashPage)
}

// NotMirroredError is the refusal of a volume whose image exists on this side, but isn't mirrored.
func (s *Side) NotMirroredError() error {
	return obstacle.NeedsProtectAs("its image in "+s.Cluster.Name+" isn't mirrored",
		"Run volume protect, or wait for the volume agent if you have just labeled the PVC or its namespace")
}

// CheckWritable refuses an image whose promotion has been interrupted.
func (s *Side) CheckWritable() error {
	switch s.Image.Phase() {
	case rbd.Hidden:
		return obstacle.NeedsProtectAs("a forced failover to "+s.Cluster.Name+" was interrupted before the promotion, "+
			"or a volume restore hasn't finished. Run that command again", "To undo it instead, run volume protect")
	case rbd.Restoring:
		return obstacle.Refuse("its promotion in %[1]s hasn't finished, so it can't be mounted. To finish it, run the "+
			"interrupted command again: volume restore, or volume failover --force with %[1]s as the second context",
			s.Cluster.Name)
	case rbd.Promoting:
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
