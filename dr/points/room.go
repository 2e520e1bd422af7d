package points

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// A pool's capacity or quota, divided by reserveDivisor, is the reserve that points must leave free.
const reserveDivisor = 10

// Room is the space in a pool that holds the data of recovery points. All sizes are in bytes, before replication.
//
// Points can only hold on to data that exists, so the most that they can grow by is the used size of their volumes.
type Room struct {
	Cluster string `json:"cluster"`
	Pool    string `json:"pool"`
	Free    int64  `json:"freeBytes"`
	Reserve int64  `json:"reserveBytes"`
	// Used is the allocated size of the volumes that have points in the pool.
	Used int64 `json:"usedByVolumesBytes"`
}

// ReadRoom returns the room in the pool that has the data of a volume and its points, without Used. Each pool is read
// once.
func ReadRoom(ctx context.Context, s *volume.Side, existing List) (Room, error) {
	pool := dataPoolOf(s, existing)
	space, err := observe.Once(s, "space for points in "+pool,
		func() (rbd.Space, error) { return s.Pool().FreeSpaceIn(ctx, pool) })
	room := Room{Cluster: s.Cluster.Name, Pool: pool, Free: space.Available, Reserve: space.Capacity / reserveDivisor}
	return room, s.Cluster.Unreadable("read the free space", err)
}

// dataPoolOf goes by the points if the image is gone.
func dataPoolOf(s *volume.Side, existing List) string {
	if !s.Image.Exists() && len(existing) > 0 {
		return cmp.Or(existing[len(existing)-1].DataPool, s.PoolName)
	}
	return cmp.Or(s.Image.DataPool, s.PoolName)
}

// BeforeStop returns how much more the pool can store until no new points are taken. It is negative beyond that.
func (r Room) BeforeStop() int64 { return r.BeforeDeletion() - r.Used }

// BeforeDeletion returns how much more the pool can store until points are deleted early. It is negative beyond that.
func (r Room) BeforeDeletion() int64 { return r.Free - r.Reserve }

// String says how far the pool is from each of the two limits.
func (r Room) String() string {
	return fmt.Sprintf("Pool %s in %s has room for %s more before recovery points are no longer taken, and for %s "+
		"before they are deleted early.", r.Pool, r.Cluster, volume.FormatBytes(max(0, r.BeforeStop())),
		volume.FormatBytes(max(0, r.BeforeDeletion())))
}

// UsedSize returns the allocated size that the volume of these points had when the agent last took one.
func (l List) UsedSize() int64 {
	if taken := l.ofAgent(); len(taken) > 0 {
		return taken[len(taken)-1].Used
	}
	return 0
}

// checkRoom refuses new points unless their pools could keep the reserve if all volumes with points were overwritten.
func checkRoom(ctx context.Context, chosen []choice, all []*subject) error {
	for _, c := range chosen {
		space, err := c.To.Pool().Space(ctx, c.To.OpenName())
		if err != nil {
			return c.To.Cluster.Unreadable("read its used size", err)
		}
		c.used = space.Used
	}
	for _, c := range chosen {
		room, err := ReadRoom(ctx, c.To, c.points)
		if err != nil {
			return err
		}
		for _, s := range all {
			switch {
			case !s.To.Image.Exists() || dataPoolOf(s.To, s.points) != room.Pool:
			case slices.ContainsFunc(chosen, func(other choice) bool { return other.subject == s }):
				room.Used += s.used
			default:
				room.Used += s.points.UsedSize()
			}
		}
		if room.BeforeStop() < 0 {
			return obstacle.Refuse("no recovery point is taken, because pool %s has only %s free. It needs a reserve "+
				"of %s, and %s in case the volumes with points are overwritten. Add capacity, or change the "+
				"annotation %s of a namespace: a lower number frees the space of its oldest points, and with 0 its "+
				"volumes only count if they are in a consistency group (%s)", room.Pool, volume.FormatBytes(room.Free),
				volume.FormatBytes(room.Reserve), volume.FormatBytes(room.Used), v1alpha1.RecoveryPointsAnnotation,
				Page+"#space")
		}
	}
	return nil
}
