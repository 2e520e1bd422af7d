package observe

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// setsPerRequest is the number of object sets for which one request asks the OSDs.
const setsPerRequest = 1024

// CheckEmpty reads the side's image, and returns a refusal unless that is as the CSI driver has created it: without any
// object, parent, snapshot or watcher. The refusal is a clause about the image. Without an object map, the check asks
// for each object that the image could have.
func CheckEmpty(ctx context.Context, s *volume.Side) error {
	if err := checkUntouched(ctx, s); err != nil {
		return err
	}
	for first := int64(0); first*s.Image.Period < s.Image.Size; {
		end, err := checkNoObjects(ctx, s, first)
		if err != nil {
			return err
		}
		if end <= first {
			return obstacle.Refuse("its image has just been resized")
		}
		first = end
	}
	// A client can have opened the image, and written to a part that had already been checked.
	return checkUntouched(ctx, s)
}

// CheckSeemsEmpty is like CheckEmpty, but takes the same short time for an image of any size. Without an object map, it
// only looks at the beginning of the image, where file systems and partition tables have their headers.
func CheckSeemsEmpty(ctx context.Context, s *volume.Side) error {
	if err := checkUntouched(ctx, s); err != nil {
		return err
	}
	_, err := checkNoObjects(ctx, s, 0)
	return err
}

// checkNoObjects looks at some object sets from the one numbered first, and returns the number of the next one.
func checkNoObjects(ctx context.Context, s *volume.Side, first int64) (end int64, _ error) {
	found, err := s.Pool().ObjectVersions(ctx, s.ImageName, rbd.Head, first, setsPerRequest)
	if err != nil {
		return 0, s.Cluster.Unreadable("list the objects of image "+s.Spec(), err)
	}
	if len(found.Sets) > 0 {
		return 0, obstacle.Refuse("its image has data")
	}
	return found.End, nil
}

func checkUntouched(ctx context.Context, s *volume.Side) error {
	if err := ReadImage(ctx, s); err != nil {
		return err
	}
	switch i := s.Image; {
	case !i.Exists():
		return obstacle.Refuse("its image can't be found")
	case i.Parent != nil:
		return obstacle.Refuse("its image is a clone")
	case i.IsMirrored():
		return obstacle.Refuse("its image is mirrored")
	case len(i.Snapshots)+len(i.UserSnapshots) > 0:
		return obstacle.Refuse("its image has a snapshot")
	}
	// The CSI driver keeps a VolumeSnapshot as a clone, and hides the snapshot that it was made from.
	clones, err := s.Pool().Descendants(ctx, s.ImageName)
	if err != nil {
		return s.Cluster.Unreadable("list the clones of image "+s.Spec(), err)
	}
	if len(clones) > 0 {
		return obstacle.Refuse("its image has a snapshot")
	}
	clients, err := Clients(ctx, s)
	if len(clients) > 0 {
		return obstacle.Refuse("%s has its image open", clients[0].Name)
	}
	return err
}
