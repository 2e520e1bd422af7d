package volume

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// ProtectOptions are the choices of the user. Both can be empty.
type ProtectOptions struct {
	// StorageClass is that of the peer.
	StorageClass string
	// Interval is the time between two snapshots if no schedule covers the image.
	Interval string
}

// Protect mirrors the selected volumes to the peer, and creates their PersistentVolumes and claims there when the first
// copy is complete. It checks all volumes before it changes the first.
func (r Run) Protect(ctx context.Context, from, to Cluster, o ProtectOptions) error {
	sources, err := from.selected(ctx, r.Selection)
	if err != nil {
		return err
	}
	classes := &storagev1.StorageClassList{}
	if err := to.Client.List(ctx, classes); err != nil {
		return fmt.Errorf("list the StorageClasses in %s: %w", to.Name, err)
	}
	var pairs []pair
	for _, source := range sources {
		pairs = append(pairs, pair{source, &replica{cluster: to}})
	}
	err = all(pairs, func(p pair) error {
		if err := p.from.open(ctx); err != nil {
			return err
		}
		if err := p.planPeer(ctx, classes.Items, o.StorageClass); err != nil {
			return err
		}
		if err := p.checkPeer(ctx); err != nil {
			return err
		}
		if p.needsOnlyClaim() {
			return nil
		}
		return cmp.Or(p.from.checkSource(ctx), p.checkPools(ctx), p.checkNotSplit())
	})
	if err != nil {
		return err
	}
	var mirrors, claims []pair
	for _, p := range pairs {
		if p.needsOnlyClaim() {
			claims = append(claims, p)
		} else {
			mirrors = append(mirrors, p)
		}
	}
	if err := all(claims, func(p pair) error { return r.writeClaim(ctx, p) }); err != nil {
		return err
	}
	if err := all(mirrors, func(p pair) error { return r.startMirror(ctx, p, o.Interval) }); err != nil {
		return err
	}
	return await(ctx, r, mirrors, func(p pair) error { return r.finishProtection(ctx, p) })
}

// needsOnlyClaim returns whether the peer has lost the claim of a protected volume, and cannot receive its data now.
// The commands that change this, failover and resync, need both claims.
func (p pair) needsOnlyClaim() bool {
	hasLostClaim := isStored(p.to.pv) && !isStored(p.to.claim) && p.to.image.isMirrored()
	canReceive := p.from.image.isPrimary() && p.checkNotSplit() == nil
	return hasLostClaim && !canReceive
}

// checkSource refuses a volume unless it can be the source of a mirror.
func (c *replica) checkSource(ctx context.Context) error {
	if !c.image.exists() || c.image.isMirrored() {
		if err := c.checkMirrored(); err != nil {
			return err
		}
		if !c.image.isPrimary() {
			return refuse("it is not primary in %s: name the cluster first in which it is", c.cluster.Name)
		}
	}
	if parent := c.image.Parent; parent != nil {
		found, err := c.info(ctx, parent.Pool+"/"+parent.Image)
		if err != nil {
			return err
		}
		if !found.isMirrored() {
			return refuse("it is a clone of %s/%s, which is not mirrored. Make it independent in the toolbox of %s: %s",
				parent.Pool, parent.Image, c.cluster.Name, advice.FlattenImage(c.spec()))
		}
	}
	return nil
}

// planPeer reads the claim and the PersistentVolume of the peer, and builds those that are missing.
func (p pair) planPeer(ctx context.Context, classes []storagev1.StorageClass, chosen string) error {
	to := p.to
	to.claim = &corev1.PersistentVolumeClaim{}
	to.pv = &corev1.PersistentVolume{}
	err := client.IgnoreNotFound(to.cluster.Client.Get(ctx, client.ObjectKeyFromObject(p.from.claim), to.claim))
	if err == nil {
		err = to.cluster.Client.Get(ctx, client.ObjectKey{Name: cmp.Or(to.claim.Spec.VolumeName, p.from.pv.Name)},
			to.pv)
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("read the claim and its volume in %s: %w", to.cluster.Name, err)
	}
	if !isStored(to.pv) {
		class, err := classFor(classes, p.from, chosen)
		if err != nil {
			return err
		}
		to.pv = peerVolume(p.from, class)
	}
	if !isStored(to.claim) {
		to.claim = peerClaim(p.from, to.pv)
	}
	to.location, err = locate(to.pv)
	if err != nil || to.claim.Spec.VolumeName != to.pv.Name || !isFor(to.pv, to.claim) || to.spec() != p.from.spec() {
		return refuse("in %s, a claim with this name or PersistentVolume %s is for other data: "+
			"rename or remove it there",
			to.cluster.Name, to.pv.Name)
	}
	return nil
}

// checkPeer refuses a peer that cannot take the volume.
func (p pair) checkPeer(ctx context.Context) error {
	to := p.to
	if !isStored(to.claim) {
		// This finds a missing namespace, a quota and a policy.
		if err := to.cluster.Client.Create(ctx, to.claim.DeepCopy(), client.DryRunAll); err != nil {
			return refuse("%s would not accept the claim: %w", to.cluster.Name, err)
		}
	}
	if err := cmp.Or(to.checkUnmanaged(ctx), to.read(ctx)); err != nil {
		return err
	}
	return p.checkSameData()
}

func (p pair) checkNotSplit() error {
	if p.from.image.isPrimary() && p.to.image.isPrimary() || p.from.image.report.isSplit() ||
		p.to.image.report.isSplit() {
		return refuse("both clusters have changed it (split-brain): discard one version with volume resync")
	}
	return nil
}

func (p pair) isCopied() bool {
	return p.to.image.hasReceived(0) && p.to.image.Size >= p.from.image.Size
}

func (r Run) startMirror(ctx context.Context, p pair, interval string) error {
	from := p.from
	err := r.writeVolume(ctx, from, from.pv.Spec.Capacity, cmp.Or(interval, from.interval()))
	switch {
	case err != nil:
	case !from.image.isMirrored():
		err = r.change(from, "enable mirroring for "+from.spec(), from.mirror(ctx, "enable", "snapshot"))
	case !p.isCopied():
		// Ceph copies no snapshot that is older than the peer, and a new size only with a snapshot.
		err = r.change(from, "take a snapshot", from.mirror(ctx, "snapshot"))
	}
	if err != nil {
		return err
	}
	return r.ensureSchedule(ctx, from)
}

// finishProtection creates the claim in the peer. So a claim there always had a complete copy.
func (r Run) finishProtection(ctx context.Context, p pair) error {
	to := p.to
	if err := to.read(ctx); err != nil {
		return err
	}
	if !r.DryRun && !p.isCopied() {
		return to.notYet("has no complete copy")
	}
	if err := r.writeClaim(ctx, p); err != nil {
		return err
	}
	if !r.DryRun {
		r.say(p, "protected: %s has a complete copy", to.cluster.Name)
	}
	return nil
}

// writeClaim creates or corrects the PersistentVolume in the peer, and creates the claim if it is missing.
func (r Run) writeClaim(ctx context.Context, p pair) error {
	to := p.to
	if err := r.writeVolume(ctx, to, p.from.pv.Spec.Capacity, p.from.interval()); err != nil {
		return err
	}
	if isStored(to.claim) {
		return nil
	}
	return r.change(to, "create the claim", func() error {
		return to.cluster.Client.Create(ctx, to.claim, client.FieldOwner(v1alpha1.Manager))
	})
}
