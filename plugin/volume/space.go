package volume

import (
	"cmp"
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// maxSpaceShare is the part of the free space that new data may take. A full pool blocks the writes to all of its
// volumes, and those need room in the meantime.
const maxSpaceShare = 0.9

// checkCopySpace refuses the first copy of a volume if the receiving cluster, with its quota, has no room for it beside
// the copies that are under way. The pools of a Ceph cluster usually share their OSDs, so their shares add up.
func checkCopySpace(ctx context.Context, underWay []pair, next pair) error {
	all := append(filter(underWay, func(p pair) bool { return p.to.rookNamespace == next.to.rookNamespace }), next)
	// Finding the allocated size of a large image is slow, and isn't necessary if even the full size fits.
	fullSize := func(s *side) (int64, error) { return s.image.Size, nil }
	if err := checkShares(ctx, all, fullSize); !obstacle.IsRefused(err) {
		return err
	}
	return checkShares(ctx, all, func(s *side) (int64, error) {
		space, err := once(s, "space of "+s.spec(),
			func() (rbd.Space, error) { return s.pool().Space(ctx, s.imageName) })
		return space.Used, s.cluster.unreadable("read the size of the image", err)
	})
}

// checkShares refuses the last of the copies unless all of them fit.
func checkShares(ctx context.Context, copies []pair, sizeOf func(*side) (int64, error)) error {
	var size, total int64
	var share float64
	var free rbd.Space
	for _, p := range copies {
		var err error
		if size, err = sizeOf(p.from); err != nil {
			return err
		}
		if free, err = freeSpaceForCopy(ctx, p); err != nil {
			return err
		}
		total += size
		share += float64(size) / float64(max(1, free.Available))
	}
	if share <= maxSpaceShare && free.Available > 0 {
		return nil
	}
	others := ""
	if total > size {
		others = ", of which other new copies need " + formatBytes(total-size)
	}
	return obstacle.Refuse("its data needs %s in %s, but pool %s there has only %s free%s. Add capacity, or raise "+
		"the pool's quota", formatBytes(size), copies[len(copies)-1].to.cluster.Name, free.DataPool,
		formatBytes(free.Available), others)
}

// freeSpaceForCopy returns the free space of the pool in which the receiving cluster would store the data.
func freeSpaceForCopy(ctx context.Context, p pair) (rbd.Space, error) {
	s, original := p.to, p.from.image.DataPool
	return once(s, "free space in "+s.poolName+" for "+original, func() (rbd.Space, error) {
		dataPool, err := s.pool().DataPoolFor(ctx, original)
		if err != nil {
			return rbd.Space{}, s.cluster.unreadable("look for the data pool", err)
		}
		free, err := s.pool().FreeSpaceIn(ctx, cmp.Or(dataPool, s.poolName))
		return free, s.cluster.unreadable("read the free space", err)
	})
}
