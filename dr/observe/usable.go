package observe

import (
	"context"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// CheckUsable refuses a volume that a pod couldn't mount, or that it would get in a different form than in the other
// cluster. Somebody else may have created its PersistentVolume, for example from a backup. source is the volume in the
// other cluster, or nil if that cluster is down.
func CheckUsable(ctx context.Context, s *volume.Side, source *volume.Side) error {
	var original *pvc.Volume
	if source != nil {
		original = &source.Volume
		if err := s.CheckSameClaim(&source.Volume); err != nil {
			return err
		}
	}
	if err := s.CheckSpec(original); err != nil {
		return err
	}
	if err := checkHandle(ctx, s, source); err != nil {
		return err
	}
	if err := s.CheckSecrets(ctx, s.PoolName); err != nil {
		return err
	}
	return s.CheckNodes(ctx)
}

// CheckDataPool refuses an image with a separate data pool if Ceph would silently store the copy's data in the metadata
// pool instead. That pool is usually small, and blocks all of its volumes when it is full.
func CheckDataPool(ctx context.Context, p volume.Pair) error {
	s := p.To
	original := p.From.Image.DataPool
	if original == "" {
		return nil
	}
	chosen, err := Once(s, "data pool in "+s.PoolName+" for "+original,
		func() (string, error) { return s.Pool().DataPoolFor(ctx, original) })
	switch {
	case err != nil:
		return s.Cluster.Unreadable("look for pool "+original, err)
	case chosen == "":
		return obstacle.Refuse("its data is in pool %[1]s, which %[2]s lacks, so Ceph would store the copy in pool "+
			"%[3]s. Create pool %[1]s in %[2]s, or name another one in the option rbd_default_data_pool of "+
			"pool %[3]s there", original, s.Cluster.Name, s.PoolName)
	case chosen != s.PoolName && s.Image.IsMirrored() && !s.Image.IsPrimary() && s.Image.DataPool == "":
		return obstacle.Refuse("its copy in %s has its data in pool %s instead of %s. To copy it again, run this in "+
			"the toolbox of %[1]s: %[4]s", s.Cluster.Name, s.PoolName, chosen, advice.ResyncImage(s.Spec()))
	}
	return nil
}
