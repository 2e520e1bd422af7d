package observe

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// CheckUsable reads the surroundings of a side, and returns the result of volume.Side.CheckUsable.
func CheckUsable(ctx context.Context, s *volume.Side, source *volume.Side) error {
	return s.CheckUsable(source, surroundings(ctx, s))
}

// surroundings only reads each fact once.
func surroundings(ctx context.Context, s *volume.Side) volume.Surroundings {
	var found volume.Surroundings
	if h, isKnown := volume.HandleOf(s.PV); isKnown {
		if found.PoolID, found.Err = PoolID(ctx, s); found.Err != nil {
			return found
		}
		if found.CSIRecord, found.Err = EarlierCSIRecord(ctx, s, h); found.Err != nil {
			return found
		}
	}
	found.Dependencies, found.Err = s.ReadDependencies(ctx)
	return found
}

// CSIRecord reads the CSI driver's record of a volume in the side's pool.
func CSIRecord(ctx context.Context, s *volume.Side, h rbd.Handle) (rbd.CSIRecord, error) {
	record, err := s.Pool().CSIRecord(ctx, h)
	return record, s.Cluster.Unreadable("read the CSI driver's record of it", err)
}

// EarlierCSIRecord is like CSIRecord, but only reads the record once.
func EarlierCSIRecord(ctx context.Context, s *volume.Side, h rbd.Handle) (rbd.CSIRecord, error) {
	return Once(s, "CSI record of "+s.PoolName+"/"+h.UUID,
		func() (rbd.CSIRecord, error) { return CSIRecord(ctx, s, h) })
}

// CheckDataPool asks the receiving cluster for its choice, and returns the result of volume.Pair.CheckDataPool.
func CheckDataPool(ctx context.Context, p volume.Pair) error {
	chosen, err := dataPoolForCopy(ctx, p)
	if err != nil {
		return err
	}
	return p.CheckDataPool(chosen)
}

func dataPoolForCopy(ctx context.Context, p volume.Pair) (string, error) {
	s, original := p.To, p.From.Image.DataPool
	if original == "" {
		return "", nil
	}
	chosen, err := Once(s, "data pool in "+s.PoolName+" for "+original,
		func() (string, error) { return s.Pool().DataPoolFor(ctx, original) })
	return chosen, s.Cluster.Unreadable("look for pool "+original, err)
}
