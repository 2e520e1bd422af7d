package points

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// A point's record is written before its image is created, and removed after the image is gone, so no interruption
// leaves an image that nobody knows of. The record only counts as finished in between. Whoever takes, deletes or begins
// to use a point holds the lock of its volume in the point's cluster.

// Stored is what a pool has recorded about points. Both maps are by the name of the volume's image.
type Stored struct {
	// Points includes the unfinished ones. A point whose image somebody has removed or replaced is unfinished.
	Points   map[string]List
	Restores map[string]records.Restore
	// ids has the ID of each image that has been listed, by its name.
	ids map[string]string
}

// HasImage returns whether the image of a volume with points exists. It only works on the result of ReadPool.
func (s Stored) HasImage(name string) bool {
	return s.ids[name] != "" || s.ids[rbd.HiddenName(name)] != ""
}

// ReadPool returns the points of all volumes in the side's pool.
func ReadPool(ctx context.Context, pool *volume.Side) (Stored, error) {
	return read(ctx, pool, []string{""}, nil)
}

// ReadVolumes returns the points of the volumes with these images in the side's pool. It takes two requests, whose
// cost doesn't depend on the points of other volumes.
func ReadVolumes(ctx context.Context, pool *volume.Side, images ...string) (Stored, error) {
	var names []string
	for _, image := range images {
		names = append(names, image+nameInfix)
	}
	return read(ctx, pool, append(slices.Clip(names), records.Restores.Prefix), names)
}

// read takes the prefixes of the keys of the records, and those of the names of the images.
func read(ctx context.Context, pool *volume.Side, keys, names []string) (Stored, error) {
	found := Stored{Points: map[string]List{}, Restores: map[string]records.Restore{}}
	err := records.ScanOmap(ctx, pool, records.Points.Object, keys, func(part records.Omap) {
		maps.Copy(found.Restores, records.Restores.All(part))
		for key := range part {
			if p := records.Points.Lookup(part, key); isRecordOf(p, key) {
				found.Points[p.Volume] = append(found.Points[p.Volume], p)
			}
		}
	})
	if err != nil {
		return Stored{}, err
	}
	if len(found.Points) == 0 {
		return found, nil
	}
	if found.ids, err = pool.Pool().ImageIDs(ctx, names...); err != nil {
		return Stored{}, pool.Cluster.Unreadable("list the images of pool "+pool.PoolName, err)
	}
	for image, list := range found.Points {
		found.Points[image] = list.withImages(found.ids)
	}
	maps.DeleteFunc(found.Points, func(_ string, list List) bool { return len(list) == 0 })
	return found, nil
}

// isRecordOf returns false for a record that names another image than its key, or an image that can't be a point.
func isRecordOf(p records.Point, key string) bool {
	return p.Image == key && strings.HasPrefix(key, p.Volume+nameInfix)
}

// withImages sorts the list in place, and leaves out each point whose image isn't the one that we have created.
func (l List) withImages(ids map[string]string) List {
	for i, p := range l {
		if ids[p.Image] == "" {
			l[i].Kept = rbd.Kept{}
		}
	}
	l = slices.DeleteFunc(l, func(p records.Point) bool { return p.IsFinished() && ids[p.Image] != p.Kept.ID })
	slices.SortFunc(l, comparePoints)
	return l
}

func comparePoints(a, b records.Point) int {
	return cmp.Or(a.Time.Compare(b.Time), strings.Compare(a.Image, b.Image))
}

// ReadOf returns the points of the side's volume, including unfinished ones.
func ReadOf(ctx context.Context, s *volume.Side) (List, error) {
	found, err := ReadVolumes(ctx, s, s.ImageName)
	return found.Points[s.ImageName], err
}

// readOne is like ReadOf, for the point with this image name. The list has at most one element.
func readOne(ctx context.Context, s *volume.Side, name string) (List, error) {
	stored, _, err := records.Points.Get(ctx, s, name)
	if err != nil {
		return nil, err
	}
	if !isRecordOf(stored, name) {
		return nil, nil
	}
	i, err := observe.DescribeImage(ctx, s, s.PoolName, name)
	return List{stored}.withImages(map[string]string{name: i.ID}), err
}

// Take keeps a snapshot of the side's image as a point, and returns the point. The snapshot can be rbd.Head if the
// image is primary. A second call with the same Image replaces the point. It sets the other names and Kept itself.
func Take(
	ctx context.Context, r *run.Runner, s *volume.Side, snapshot uint64, p records.Point,
) (records.Point, error) {
	p.Volume, p.Namespace, p.DataPool = s.ImageName, s.Owner.Key.Namespace, s.Image.DataPool
	err := r.Change(ctx, s, "keep the data as of "+p.DataTime.String()+" as a recovery point", func() error {
		err := records.Points.Put(ctx, s, p.Image, p)
		if err != nil {
			return err
		}
		if p.Kept, err = s.Pool().Keep(ctx, s.OpenName(), snapshot, p.Image); err != nil {
			return err
		}
		return records.Points.Put(ctx, s, p.Image, p)
	})
	if rbd.HasNumber(err, rbd.Unsupported) {
		return p, unableError{obstacle.Refuse("Ceph in %s can't clone its copy. Recovery points need the image "+
			"feature layering, and Ceph %d or later in the standby cluster and in the image of its volume agent",
			s.Cluster.Name, rbd.FirstCloningRelease)}
	}
	return p, err
}

// unableError means that a cluster can't keep any point of a volume until somebody upgrades it or changes the image.
type unableError struct{ error }

func (e unableError) Unwrap() error { return e.error }

// IsUnable returns whether an error means that the cluster can't keep any point of the volume.
func IsUnable(err error) bool {
	_, isUnable := errors.AsType[unableError](err)
	return isUnable
}

// CheckUnused refuses a point of which a rehearsal or anything else has a clone, or that a client has open.
func CheckUnused(ctx context.Context, s *volume.Side, p records.Point) error {
	clones, err := s.Pool().Descendants(ctx, p.Image)
	if rbd.HasNumber(err, rbd.NotFound) {
		return nil
	}
	if err != nil {
		return s.Cluster.Unreadable("list the clones of image "+p.Image, err)
	}
	if len(clones) > 0 {
		return obstacle.Refuse("its recovery point of %s in %s is in use. End the rehearsal, or delete or flatten "+
			"these clones: %s", p.DataTime, s.Cluster.Name, strings.Join(clones, ", "))
	}
	clients, err := s.Pool().Clients(ctx, p.Image)
	if len(clients) > 0 {
		return obstacle.Refuse("its recovery point of %s in %s is in use, because %s at %s has image %s open",
			p.DataTime, s.Cluster.Name, clients[0].Name, clients[0].Address, p.Image)
	}
	return s.Cluster.Unreadable("list the clients of image "+p.Image, err)
}

// Delete removes a point of the side's volume, unless CheckUnused refuses it.
func Delete(ctx context.Context, r *run.Runner, s *volume.Side, p records.Point) error {
	what := "delete the recovery point of " + p.DataTime.String()
	if !p.IsFinished() {
		what = "remove what is left of the recovery point of " + p.DataTime.String()
	}
	return r.Change(ctx, s, what, func() error {
		// Only now is the lock certain to be held.
		if err := CheckUnused(ctx, s, p); err != nil {
			return err
		}
		p.Kept = rbd.Kept{}
		if err := records.Points.Put(ctx, s, p.Image, p); err != nil {
			return err
		}
		if err := s.Pool().RemoveKept(ctx, p.Image); err != nil {
			return err
		}
		return records.Points.Delete(ctx, s, p.Image)
	})
}
