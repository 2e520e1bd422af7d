package protect

import (
	"cmp"
	"context"
	"errors"

	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// checkCopySpace refuses the first copy of a volume if the receiving cluster, with its quota, has no room for it beside
// the copies that are under way.
func checkCopySpace(ctx context.Context, underWay []volume.Pair, next volume.Pair) error {
	isToSameCeph := func(p volume.Pair) bool { return p.To.RookNamespace == next.To.RookNamespace }
	all := append(volume.Filter(underWay, isToSameCeph), next)
	// Finding the allocated size of a large image is slow, and isn't necessary if even the full size fits.
	fullSize := func(s *volume.Side) (int64, error) { return s.Image.Size, nil }
	if err := checkShares(ctx, all, fullSize); !obstacle.IsRefused(err) {
		return err
	}
	return checkShares(ctx, all, func(s *volume.Side) (int64, error) {
		space, err := observe.Once(s, "space of "+s.Spec(),
			func() (rbd.Space, error) { return s.Pool().Space(ctx, s.ImageName) })
		return space.Used, s.Cluster.Unreadable("read the size of the image", err)
	})
}

// checkShares refuses the last of the copies unless all of them fit.
func checkShares(ctx context.Context, copies []volume.Pair, sizeOf func(*volume.Side) (int64, error)) error {
	var demands volume.Demands
	var size int64
	var free rbd.Space
	for _, p := range copies {
		var err error
		if size, err = sizeOf(p.From); err != nil {
			return err
		}
		if free, err = freeSpaceForCopy(ctx, p); err != nil {
			return err
		}
		demands = append(demands, volume.Demand{Size: size, Free: free.Available})
	}
	if demands.Fit() && free.Available > 0 {
		return nil
	}
	others := ""
	if total := demands.Size(); total > size {
		others = ", of which other new copies need " + volume.FormatBytes(total-size)
	}
	refusal := obstacle.Refuse("its data needs %s in %s, but pool %s there has only %s free%s. Add capacity, or raise "+
		"the pool's quota. Discarded copies and recovery points count as used, and volume status shows them. For a "+
		"PVC that is labeled for protection, the volume agent deletes expendable points if that makes it fit",
		volume.FormatBytes(size), copies[len(copies)-1].To.Cluster.Name, free.DataPool,
		volume.FormatBytes(free.Available), others)
	if next := copies[len(copies)-1]; next.To == next.From {
		return refusal
	}
	return spaceError{refusal, records.SpaceNeed{Pool: free.DataPool, Bytes: demands.NeededFree()}}
}

type spaceError struct {
	error

	need records.SpaceNeed
}

func (e spaceError) Unwrap() error { return e.error }

// SpaceNeedOf returns what a first copy needs in the receiving cluster, if that is why it was refused, or else zero.
func SpaceNeedOf(err error) records.SpaceNeed {
	refusal, _ := errors.AsType[spaceError](err)
	return refusal.need
}

// freeSpaceForCopy returns the free space of the pool in which the receiving cluster would store the data.
func freeSpaceForCopy(ctx context.Context, p volume.Pair) (rbd.Space, error) {
	s := p.To
	original := p.From.Image.DataPool
	return observe.Once(s, "free space in "+s.PoolName+" for "+original, func() (rbd.Space, error) {
		dataPool, err := s.Pool().DataPoolFor(ctx, original)
		if err != nil {
			return rbd.Space{}, s.Cluster.Unreadable("look for the data pool", err)
		}
		free, err := s.Pool().FreeSpaceIn(ctx, cmp.Or(dataPool, s.PoolName))
		return free, s.Cluster.Unreadable("read the free space", err)
	})
}
