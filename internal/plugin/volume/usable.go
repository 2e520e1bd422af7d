package volume

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/pvc"
)

// checkUsable refuses a volume that a pod couldn't mount, or that it would get in another form than in the other
// cluster. Its PersistentVolume can be anybody's, for example from a backup. source is nil if that cluster is down.
func (c *replica) checkUsable(ctx context.Context, source *replica) error {
	var original *pvc.Volume
	if source != nil {
		original = &source.Volume
		if err := c.CheckSameClaim(&source.Volume); err != nil {
			return err
		}
	}
	if err := c.CheckSpec(original); err != nil {
		return err
	}
	if err := c.checkHandle(ctx, source); err != nil {
		return err
	}
	csi := c.PV.Spec.CSI
	for _, ref := range []*corev1.SecretReference{csi.NodeStageSecretRef, csi.ControllerPublishSecretRef} {
		if err := c.CheckSecret(ctx, ref, c.pool); err != nil {
			return err
		}
	}
	return c.CheckNodes(ctx)
}

// checkDataPool refuses an image whose data would silently go into the pool that only has its metadata in the sending
// cluster. That pool is usually small, and blocks all of its volumes when it is full.
func (p pair) checkDataPool(ctx context.Context) error {
	c, original := p.to, p.from.image.DataPool
	if original == "" {
		return nil
	}
	chosen, err := once(c, "data pool in "+c.pool+" for "+original,
		func() (string, error) { return c.script().DataPoolFor(ctx, original) })
	switch {
	case err != nil:
		return c.cluster.unreadable("look for pool "+original, err)
	case chosen == "":
		return obstacle.Refuse("its data is in pool %[1]s, which %[2]s lacks, so Ceph would store the copy in pool %[3]s. "+
			"Create pool %[1]s in %[2]s, or name another one in the option rbd_default_data_pool of pool %[3]s there",
			original, c.cluster.Name, c.pool)
	case chosen != c.pool && c.image.IsMirrored() && !c.image.IsPrimary() && c.image.DataPool == "":
		return obstacle.Refuse("its copy in %s has its data in pool %s instead of %s. To copy it again, run this in the "+
			"toolbox of %[1]s: %[4]s", c.cluster.Name, c.pool, chosen, advice.ResyncImage(c.spec()))
	}
	return nil
}
