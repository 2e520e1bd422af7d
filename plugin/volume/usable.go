package volume

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
)

// checkUsable refuses a volume that a pod couldn't mount, or that it would get in a different form than in the other
// cluster. Somebody else may have created its PersistentVolume, for example from a backup. source is the volume in the
// other cluster, or nil if that cluster is down.
func checkUsable(ctx context.Context, s *side, source *side) error {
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
	csi := s.PV.Spec.CSI
	for _, ref := range []*corev1.SecretReference{csi.NodeStageSecretRef, csi.ControllerPublishSecretRef} {
		if err := s.CheckSecret(ctx, ref, s.poolName); err != nil {
			return err
		}
	}
	return s.CheckNodes(ctx)
}

// checkDataPool refuses an image with a separate data pool if Ceph would silently store the copy's data in the metadata
// pool instead. That pool is usually small, and blocks all of its volumes when it is full.
func checkDataPool(ctx context.Context, p pair) error {
	s, original := p.to, p.from.image.DataPool
	if original == "" {
		return nil
	}
	chosen, err := once(s, "data pool in "+s.poolName+" for "+original,
		func() (string, error) { return s.pool().DataPoolFor(ctx, original) })
	switch {
	case err != nil:
		return s.cluster.unreadable("look for pool "+original, err)
	case chosen == "":
		return obstacle.Refuse("its data is in pool %[1]s, which %[2]s lacks, so Ceph would store the copy in pool "+
			"%[3]s. Create pool %[1]s in %[2]s, or name another one in the option rbd_default_data_pool of "+
			"pool %[3]s there", original, s.cluster.Name, s.poolName)
	case chosen != s.poolName && s.image.IsMirrored() && !s.image.IsPrimary() && s.image.DataPool == "":
		return obstacle.Refuse("its copy in %s has its data in pool %s instead of %s. To copy it again, run this in "+
			"the toolbox of %[1]s: %[4]s", s.cluster.Name, s.poolName, chosen, advice.ResyncImage(s.spec()))
	}
	return nil
}
