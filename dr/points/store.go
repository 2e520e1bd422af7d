package points

import (
	"cmp"
	"context"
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

// Read returns the points of all volumes in the side's pool. A point whose image somebody has removed or replaced is
// unfinished.
func Read(ctx context.Context, pool *volume.Side) (List, error) {
	all, _, err := ReadWithRestores(ctx, pool)
	return all, err
}

// ReadWithRestores is like Read, but also returns the pool's records.Restores, which are in the same object.
func ReadWithRestores(ctx context.Context, pool *volume.Side) (List, map[string]records.Restore, error) {
	stored, err := records.ReadOmap(ctx, pool, records.Points.Object)
	if err != nil || len(stored) == 0 {
		return nil, nil, err
	}
	ids, err := pool.Pool().ImageIDs(ctx)
	if err != nil {
		return nil, nil, pool.Cluster.Unreadable("list the images of pool "+pool.PoolName, err)
	}
	return withImages(records.Points.All(stored), ids), records.Restores.All(stored), nil
}

// withImages leaves out a record that names an image which can't be a point, or which isn't the one that we have
// created.
func withImages(stored map[string]records.Point, ids map[string]string) List {
	var all List
	for name, p := range stored {
		if p.Image != name || !strings.HasPrefix(name, p.Volume+nameInfix) {
			continue
		}
		switch id := ids[name]; {
		case id == "":
			p.Kept = rbd.Kept{}
		case p.IsFinished() && id != p.Kept.ID:
			continue
		}
		all = append(all, p)
	}
	slices.SortFunc(all, func(a, b records.Point) int {
		return cmp.Or(a.Time.Compare(b.Time), strings.Compare(a.Image, b.Image))
	})
	return all
}

// ReadOf returns the points of the side's volume, including unfinished ones.
func ReadOf(ctx context.Context, s *volume.Side) (List, error) {
	all, err := Read(ctx, s)
	return all.Of(s.ImageName), err
}

// readOne is like Read, for the point with this image name. The list has at most one element.
func readOne(ctx context.Context, s *volume.Side, name string) (List, error) {
	stored, _, err := records.Points.Get(ctx, s, name)
	if err != nil {
		return nil, err
	}
	i, err := observe.DescribeImage(ctx, s, s.PoolName, name)
	return withImages(map[string]records.Point{name: stored}, map[string]string{name: i.ID}), err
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
		return p, obstacle.Refuse("Ceph in %s can't clone its copy. Recovery points need the image feature layering, "+
			"and Ceph %d or later in the standby cluster and in the image of its volume agent", s.Cluster.Name,
			rbd.FirstCloningRelease)
	}
	return p, err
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
