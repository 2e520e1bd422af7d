package observe

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// imageSource tells classify about pools and images. A command asks Ceph each time, and the volume agent answers from
// the images that it has listed.
type imageSource interface {
	// checkPool refuses a pool whose volumes can't be protected. Any other error leaves that open.
	checkPool(ctx context.Context, s *volume.Side) error
	// describe returns the side's image. It returns false if it only knows that there is no such mirrored image.
	describe(ctx context.Context, s *volume.Side) (i rbd.Image, isKnown bool, err error)
}

// liveCeph is the imageSource of the commands.
type liveCeph struct{}

func (liveCeph) checkPool(ctx context.Context, s *volume.Side) error {
	switch pool, err := PoolInfo(ctx, s); {
	case IsForeign(ctx, s, err):
		return foreignError(ctx, s, err)
	case err != nil:
		return err
	case !pool.IsMirrored():
		return obstacle.Refuse("its pool %s in %s isn't mirrored", s.PoolName, s.Cluster.Name)
	}
	return nil
}

func (liveCeph) describe(ctx context.Context, s *volume.Side) (rbd.Image, bool, error) {
	i, err := DescribeImage(ctx, s, s.PoolName, s.ImageName)
	return i, true, err
}

// classify decides whether a volume is protected, and if not, why. The annotation that volume protect sets isn't enough
// to tell, because an admin may have set up or ended the mirroring by hand.
func classify(ctx context.Context, v *volume.Volume, source imageSource) {
	s := v.From
	if s.PV == nil {
		s = v.To
	}
	switch {
	case v.Protection != volume.Undecided:
	case !v.IsMarked():
		v.Protection, v.Reason = classifyUnmarked(ctx, s, v.Reason, source)
	case v.Reason != nil:
		v.Protection = volume.Unprotected
	case v.From.IsMarked() && v.To.IsMarked():
		v.Protection = volume.Protected
	default:
		v.Protection, v.Reason = classifyHalfMarked(ctx, s, source)
	}
}

// classifyHalfMarked classifies a volume that is only known to be marked in one cluster.
func classifyHalfMarked(ctx context.Context, s *volume.Side, source imageSource) (volume.Protection, error) {
	// The callers read the image again, and report it then if it is missing or can't be read.
	read := *s
	read.Image, _, _ = source.describe(ctx, s)
	if read.Image.Phase() == rbd.Unmirrored && !read.IsBeingUndeleted() {
		return volume.Unprotected, read.CheckMirrored()
	}
	return volume.Protected, nil
}

// classifyUnmarked classifies a volume that volume protect hasn't marked. unsupported says why that command can't
// handle the volume, or is nil.
func classifyUnmarked(
	ctx context.Context, s *volume.Side, unsupported error, source imageSource,
) (volume.Protection, error) {
	if err := pvc.CheckFilled(s.Claim); err != nil {
		return volume.OtherStorage, err
	}
	switch err := source.checkPool(ctx, s); {
	case obstacle.IsRefused(err):
		return volume.OtherStorage, err
	case err != nil:
		return volume.Undecided, err
	case unsupported != nil:
		return volume.Unprotected, unsupported
	}

	switch i, isKnown, err := source.describe(ctx, s); {
	case err != nil:
		return volume.Undecided, err
	case isKnown && !i.Exists():
		return volume.Unprotected, s.NoImageError()
	case i.Phase() == rbd.Journaled:
		return volume.Exempt, volume.ErrJournaled
	case !i.IsMirrored():
		// IsNewClone needs the image.
		s.Image = i
		if err := pvc.CheckNotHook(s.Claim); err != nil {
			return volume.Unprotected, err
		}
		if i.Parent != nil {
			return volume.Unprotected, volume.RefuseClone(i.Parent)
		}
		return volume.Unprotected, s.NotMirroredError()
	}
	if err := s.CheckUnmanaged(ctx); obstacle.IsRefused(err) {
		return volume.Exempt, err
	}
	return volume.Protected, nil
}
