package volume

import (
	"context"
	"maps"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/pvc"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// complete builds the objects that one cluster lacks from those of the other one, without writing them. class names
// the StorageClass for a new PersistentVolume, and can be empty.
func (p pair) complete(ctx context.Context, class string) error {
	source := *p.from
	if !p.from.HasPV() && p.to.HasPV() {
		source = *p.to
	}
	for _, c := range p.sides() {
		if c.cluster.Err == nil {
			if err := c.completeFrom(ctx, &source, class); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *replica) completeFrom(ctx context.Context, source *replica, chosen string) error {
	isNew := !c.HasPV()
	if isNew {
		class, err := c.cluster.ClassFor(&source.Volume, source.pool, chosen)
		if err != nil {
			return err
		}
		c.location = source.location
		c.rookNamespace = class.Parameters["clusterID"]
		if !c.hasPool() {
			return obstacle.Refuse("StorageClass %s in %s needs a valid clusterID", class.Name, c.cluster.Name)
		}
		poolID, err := c.poolID(ctx)
		if err != nil {
			return err
		}
		at := pvc.Copy{Pool: c.pool, Image: c.imageName}
		if h, isKnown := handleOf(source.PV); isKnown {
			at.Handle = rbd.Handle{ClusterID: c.rookNamespace, PoolID: poolID, UUID: h.UUID}.String()
		}
		c.PV = pvc.PeerPV(&source.Volume, class, at)
		maps.Copy(c.PV.Annotations, intervalAnnotation(source.interval()))
	}
	if !isNew && c.HasClaim() {
		return nil
	}
	if isNew || source.HasClaim() || c.Claim.Namespace == "" {
		c.Claim = pvc.PeerClaim(&source.Volume, c.PV)
	}
	if stored := c.cluster.Claims[client.ObjectKeyFromObject(c.Claim)]; stored != nil && c.CanBind(stored) {
		c.Claim = stored
	}
	return nil
}

// writeVolume is pvc.Volume.WritePV, and registers a new PersistentVolume with the CSI driver first.
func (r Run) writeVolume(ctx context.Context, c *replica, notes map[string]string) error {
	if c.HasPV() {
		return c.WritePV(ctx, r.writer(c), notes)
	}
	if err := r.writeRecords(ctx, c); err != nil {
		return err
	}
	if pvc.IsStatic(c.PV) {
		r.say(c, "warning: its PersistentVolume in %s is static, because the original is static or has a "+
			"volumeHandle of an unknown form. Pods can mount it there, but it can't be resized, snapshotted or cloned",
			c.cluster.Name)
	}
	return c.WritePV(ctx, r.writer(c), notes)
}

// removeAnnotation only writes the PersistentVolume if that has the annotation.
func (r Run) removeAnnotation(ctx context.Context, c *replica, key string) error {
	if !c.HasPV() || c.PV.Annotations[key] == "" {
		return nil
	}
	return r.writeVolume(ctx, c, map[string]string{key: ""})
}

// writePeerVolume gives the receiving cluster a PersistentVolume with the interval and the size of the source.
func (r Run) writePeerVolume(ctx context.Context, p pair, every rbd.Interval) error {
	p.to.Minimum = p.from.Size()
	if p.to.HasPV() {
		// It can have been restored from a backup.
		if err := r.writeRecords(ctx, p.to); err != nil {
			return err
		}
	}
	return r.writeVolume(ctx, p.to, intervalAnnotation(every))
}

// writeObjects is writePeerVolume, and gives the receiving cluster a PVC too.
func (r Run) writeObjects(ctx context.Context, p pair, every rbd.Interval) error {
	if err := r.copyPVCMetadata(ctx, p); err != nil {
		return err
	}
	if err := r.writePeerVolume(ctx, p, every); err != nil {
		return err
	}
	return p.to.WriteClaim(ctx, r.writer(p.to))
}

// prepareForPods follows a promotion. The volume is usable without it, so a failure is only a warning.
func (r Run) prepareForPods(ctx context.Context, c *replica) {
	all, err := c.EarlierAttachments(ctx)
	if err == nil {
		err = c.RetryDetach(ctx, r.writer(c), all)
	}
	if err != nil {
		r.say(c, "warning: a pod may have to wait for up to five minutes: %v", err)
	}
	if c.IsLargerThan(c.image.Size) {
		r.say(c, "note: its image in %s is smaller than its PersistentVolume. Raise the size of the PVC to "+
			"correct that", c.cluster.Name)
	}
	if err := c.Grow(ctx, r.writer(c), c.image.Size); err != nil {
		r.say(c, "warning: its PVC or PersistentVolume shows a smaller size than its image has: %v", err)
	}
}

// copyPVCMetadata leaves the PVC alone if the application already runs in the receiving cluster.
func (r Run) copyPVCMetadata(ctx context.Context, p pair) error {
	if p.to.image.IsPrimary() {
		return nil
	}
	return p.to.CopyMetadata(ctx, r.writer(p.to), &p.from.Volume)
}
