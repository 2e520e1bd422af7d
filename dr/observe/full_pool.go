package observe

import (
	"cmp"
	"context"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

const (
	// spaceLifetime is how long the volumes of a command share one reading of the free space.
	spaceLifetime = 5 * time.Second
	// fullPoolPatience is how long a wait goes on in a full pool. The command may just have deleted something, and Ceph
	// takes a while to notice that.
	fullPoolPatience = 20 * time.Second
)

// IsPoolFull returns whether the pool that has the data of the side's image is known to have no free space.
func IsPoolFull(ctx context.Context, s *volume.Side) bool {
	pool := cmp.Or(s.Image.DataPool, s.PoolName)
	period := time.Now().Truncate(spaceLifetime).Format(time.RFC3339)
	space, err := Once(s, "space of "+pool+" at "+period,
		func() (rbd.Space, error) { return s.Pool().FreeSpaceIn(ctx, pool) })
	return err == nil && space.Available == 0
}

// checkNotStalled ends a wait for rbd-mirror, which can neither write nor remove a copy while its pool is full.
func checkNotStalled(ctx context.Context, s *volume.Side) error {
	if !IsPoolFull(ctx, s) {
		return nil
	}
	pool := cmp.Or(s.Image.DataPool, s.PoolName)
	since, _ := Once(s, "first seen full: "+pool, func() (time.Time, error) { return time.Now(), nil })
	if time.Since(since) < fullPoolPatience {
		return nil
	}
	return obstacle.Refuse("%s. Run the command again when Ceph has freed the space", s.DescribeFullPool())
}
