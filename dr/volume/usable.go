package volume

import (
	"cmp"
	"fmt"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// Surroundings is what a cluster has around the PersistentVolume of a side, as far as a pod depends on it.
type Surroundings struct {
	pvc.Dependencies
	// PoolID and CSIRecord are only read for a volumeHandle whose format is known.
	PoolID    int64
	CSIRecord rbd.CSIRecord
	// Err says why the other fields couldn't be read.
	Err error
}

// CheckUsable refuses a volume that a pod couldn't mount, or that it would get in a different form than in the other
// cluster. Somebody else may have created its PersistentVolume, for example from a backup. source is the volume in the
// other cluster, or nil if that cluster is down.
func (s *Side) CheckUsable(source *Side, found Surroundings) error {
	var original *pvc.Volume
	if source != nil {
		original = &source.Volume
		if err := s.CheckSameClaim(original); err != nil {
			return err
		}
	}
	if err := s.CheckSpec(original); err != nil {
		return err
	}
	if found.Err != nil {
		return found.Err
	}
	if err := s.checkHandle(source, found); err != nil {
		return err
	}
	return s.CheckDependencies(found.Dependencies, s.PoolName)
}

// checkHandle refuses a PersistentVolume for which the driver would look for the image in the wrong place.
func (s *Side) checkHandle(source *Side, found Surroundings) error {
	h, isKnown := HandleOf(s.PV)
	if !isKnown {
		// Only the original may have an unknown handle, and its peer is then a static volume.
		if source != nil && !pvc.IsStatic(s.PV) && !pvc.IsStatic(source.PV) {
			return s.UnusableError("has a volumeHandle that doesn't lead to its image")
		}
		return nil
	}
	if h.ClusterID != s.RookNamespace || h.PoolID != found.PoolID {
		return s.UnusableError("has a volumeHandle for pool ID %d of %s, but the image is in pool ID %d of %s",
			h.PoolID, h.ClusterID, found.PoolID, s.RookNamespace)
	}
	if name := found.CSIRecord.Image; name != "" && name != s.ImageName {
		return obstacle.Refuse("the CSI driver in %s knows its volumeHandle as image %s/%s. Remove that volume there",
			s.Cluster.Name, s.PoolName, name)
	}
	return nil
}

// CheckRegistered refuses a PersistentVolume that the driver has no record of. Since 3.17.2, it can't attach that.
func (s *Side) CheckRegistered(record rbd.CSIRecord) error {
	if _, isKnown := HandleOf(s.PV); isKnown && record.Image == "" {
		return obstacle.NeedsProtect("the CSI driver in %s has no record of it", s.Cluster.Name)
	}
	return nil
}

// CheckDataPool refuses an image with a separate data pool if Ceph would silently store the copy's data in the metadata
// pool instead. That pool is usually small, and blocks all of its volumes when it is full. chosen is the result of
// rbd.Pool.DataPoolFor in the receiving cluster.
func (p Pair) CheckDataPool(chosen string) error {
	s := p.To
	switch original := p.From.Image.DataPool; {
	case original == "":
	case chosen == "":
		return obstacle.Refuse("its data is in pool %[1]s, which %[2]s lacks, so Ceph would store the copy in pool "+
			"%[3]s. Create pool %[1]s in %[2]s, or name another one in the option rbd_default_data_pool of "+
			"pool %[3]s there", original, s.Cluster.Name, s.PoolName)
	case chosen != s.PoolName && s.Image.IsMirrored() && !s.Image.IsPrimary() && s.Image.DataPool == "":
		return advice.Error{
			Err: obstacle.Refuse("its copy in %s has its data in pool %s instead of %s. To copy it again, run this "+
				"in the toolbox of %[1]s", s.Cluster.Name, s.PoolName, chosen),
			Command: advice.ResyncImage(s.Spec()),
		}
	}
	return nil
}

// DescribeFullPool returns sentences, without the last period, for a copy whose pool has no free space.
func (s *Side) DescribeFullPool() string {
	return fmt.Sprintf("pool %s in %s is full, so rbd-mirror can't go on. Add capacity, raise the pool's quota, or "+
		"delete recovery points or images in the trash that you no longer need",
		cmp.Or(s.Image.DataPool, s.PoolName), s.Cluster.Name)
}
