package observe

import (
	"context"
	"errors"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// DescribeImage reads any image of the side's Ceph cluster.
func DescribeImage(ctx context.Context, s *volume.Side, pool, name string) (rbd.Image, error) {
	i, err := rbd.Pool{Name: pool, Call: s.Pool().Call}.Describe(ctx, name)
	return i, s.Cluster.Unreadable("ask Ceph", err)
}

// ReadImage reads the side's image into s.Image, even if a forced failover has hidden it. After an error, s.Image is
// zero.
func ReadImage(ctx context.Context, s *volume.Side) error {
	var err error
	s.Image, err = s.Pool().Find(ctx, s.ImageName)
	return s.Cluster.Unreadable("ask Ceph", err)
}

// Refresh reads the image again, and refuses a mirrored image that has been removed or replaced, or is no longer
// mirrored. After an error, s.Image is unchanged.
func Refresh(ctx context.Context, s *volume.Side) error {
	i, err := DescribeImage(ctx, s, s.PoolName, s.OpenName())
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
func ReadReport(ctx context.Context, s *volume.Side) (rbd.Report, error) {
	report, err := s.Pool().Report(ctx, s.OpenName())
	return report, s.Cluster.Unreadable("ask Ceph", err)
}

// RefreshPair reads both images again. It reads the receiving image first, so that it can't have a snapshot that the
// read of the sending image lacks.
func RefreshPair(ctx context.Context, p volume.Pair) error {
	return errors.Join(Refresh(ctx, p.To), Refresh(ctx, p.From))
}

// CheckNotOvertaken reads both images again, and refuses a volume that is no longer primary in the side From alone.
// It is for a command that has read the images without the lock, so that a failover can have come in between.
func CheckNotOvertaken(ctx context.Context, p volume.Pair) error {
	if err := RefreshPair(ctx, p); err != nil {
		return err
	}
	if err := p.CheckNotSplit(); err != nil {
		return err
	}
	switch {
	case p.To.Image.IsPrimary():
		return obstacle.Refuse("a failover has moved it to %s in the meantime. Check volume status before you run "+
			"this command again", p.To.Cluster.Name)
	case !p.From.Image.IsPrimary() || p.To.Image.Newest().IsOrphan():
		return obstacle.Refuse("a failover has begun in the meantime. Check volume status before you run this " +
			"command again")
	}
	return nil
}

// ReadPair is like OpenPair, but for a command that doesn't hold the lock. It refuses an interrupted forced failover
// instead of undoing it.
func ReadPair(ctx context.Context, p volume.Pair) error {
	for _, s := range p.Sides() {
		if err := s.CheckUnmanaged(ctx); err != nil {
			return err
		}
		if err := ReadImage(ctx, s); err != nil {
			return err
		}
		if s.Image.IsHidden {
			return s.CheckWritable()
		}
	}
	return p.CheckSameData()
}

// Saved returns the record of the side's saved image, or nil unless that image has data for the side's present image.
func Saved(ctx context.Context, s *volume.Side) (*rbd.Saved, error) {
	savedName := rbd.SavedName(s.ImageName)
	saved, err := s.Pool().Saved(ctx, savedName)
	if err != nil {
		return nil, s.Cluster.Unreadable("read image "+savedName, err)
	}
	if saved != nil && saved.ImageID != s.Image.ID {
		saved = nil
	}
	return saved, nil
}
