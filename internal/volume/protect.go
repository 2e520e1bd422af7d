package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// ProtectOptions are the choices of the user. Both can be empty.
type ProtectOptions struct {
	// StorageClass is that of the peer.
	StorageClass string
	// Interval is the time between two snapshots. Without it, a volume keeps the interval that it has.
	Interval string
}

// Protect mirrors the selected volumes to the peer, and creates their PersistentVolumes and PVCs there when a new
// snapshot has arrived. It checks all volumes before it changes the first.
func (r Run) Protect(ctx context.Context, from, to Cluster, o ProtectOptions) error {
	pairs, err := r.pairsToProtect(ctx, from, to, o.StorageClass)
	if err != nil {
		return err
	}
	return r.locked(ctx, bothSides(pairs), func(ctx context.Context, r Run) error {
		if err := all(pairs, func(p pair) error { return r.checkProtection(ctx, p) }); err != nil {
			return err
		}
		var mirrors, claims []pair
		for _, p := range pairs {
			switch {
			case p.needsOnlyClaim():
				claims = append(claims, p)
			case p.isReversed():
				r.say(p, "skipped: it is mirrored from %s to %s", to.Name, from.Name)
			default:
				mirrors = append(mirrors, p)
			}
		}
		if len(mirrors)+len(claims) == 0 {
			return refuse("these volumes are primary in %s: list that cluster first", to.Name)
		}
		r.warnOfTrim(mirrors)
		if err := all(claims, func(p pair) error { return r.restoreClaim(ctx, p) }); err != nil {
			return err
		}
		if err := all(mirrors, func(p pair) error { return r.startMirror(ctx, p, o.Interval) }); err != nil {
			return err
		}
		return r.awaitCopies(ctx, mirrors, func(p pair) error { return r.finishProtection(ctx, p) })
	})
}

// pairsToProtect returns the selected volumes of the first cluster that are in mirrored pools.
func (r Run) pairsToProtect(ctx context.Context, a, b Cluster, class string) (pairs []pair, err error) {
	from, to := r.readInventories(ctx, a, b)
	if err := errors.Join(from.Err, to.Err); err != nil {
		return nil, err
	}
	found := r.find(ctx, from, to)
	accepts := func(v *candidate) bool {
		return v.protection == protected || v.protection != otherStorage && v.from.hasClaim()
	}
	if err := r.checkNames(found, accepts); err != nil {
		return nil, err
	}
	var errs []error
	for _, v := range found {
		if !accepts(v) {
			if v.from.hasClaim() {
				r.say(v, "skipped: %v", v.reason)
			}
			continue
		}
		pairs = append(pairs, v.pair)
		if err := v.planProtection(class); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", v.name(), err))
		}
	}
	if len(pairs) == 0 {
		return nil, r.errNothingSelected(nil, "PVC of "+a.Name+" in a mirrored pool")
	}
	return pairs, errors.Join(errs...)
}

func (v *candidate) planProtection(class string) error {
	if v.protection == undecided {
		return v.reason
	}
	if v.from.pv != nil {
		if _, err := locate(v.from.pv); err != nil {
			return err
		}
	}
	return v.complete(class)
}

func (r Run) checkProtection(ctx context.Context, p pair) error {
	if err := r.openPair(ctx, p); err != nil {
		return err
	}
	if p.isReversed() && !p.needsOnlyClaim() && len(r.Names) == 0 {
		return nil
	}
	if p.wantsClaim() {
		if err := p.to.checkClaimable(ctx); err != nil {
			return err
		}
	}
	if p.needsOnlyClaim() {
		return nil
	}
	if err := p.from.checkSource(ctx); err != nil {
		return err
	}
	if err := p.checkPools(ctx); err != nil {
		return err
	}
	return p.checkNotSplit()
}

// warnOfTrim warns once if a node can zero parts of an image by deallocating them. rbd-mirror doesn't copy that
// (findings/rbd-mirror-keeps-zeroed-objects.sh), and only a new PersistentVolume can get other options.
func (r Run) warnOfTrim(pairs []pair) {
	canTrim := func(c *replica) bool {
		return !strings.Contains(c.pv.Spec.CSI.VolumeAttributes["mapOptions"], "notrim")
	}
	if replicas := bothSides(pairs); slices.ContainsFunc(replicas, canTrim) {
		c := replicas[slices.IndexFunc(replicas, canTrim)]
		r.Print(fmt.Sprintf("Warning: some volumes, such as %s in %s, lack the map option notrim. If an application "+
			"zeroes a range of such a volume, the copy can keep the old data (docs/failover.md#zeroed-ranges).",
			c.name(), c.cluster.Name))
	}
}

// wantsClaim returns false if the user has deleted the PVC in the first cluster. Only a failover brings it back then.
func (p pair) wantsClaim() bool { return p.from.hasClaim() }

func (p pair) isReversed() bool { return p.to.image.isPrimary() && !p.from.image.isPrimary() }

// needsOnlyClaim returns whether the peer has lost the PVC of a protected volume, and can't receive its data now.
func (p pair) needsOnlyClaim() bool {
	hasLostClaim := p.wantsClaim() && !p.to.hasClaim() && p.to.image.isMirrored()
	canReceive := p.from.image.isPrimary() && p.checkNotSplit() == nil
	return hasLostClaim && !canReceive
}

// restoreClaim is all that protect does for a volume that can't be mirrored in the given direction.
func (r Run) restoreClaim(ctx context.Context, p pair) error {
	if err := r.writeObjects(ctx, p, p.to.interval()); err != nil {
		return err
	}
	r.say(p, "its mirror and its interval are unchanged, because it can't be mirrored from %s now", p.from.cluster.Name)
	return p.checkNotSplit()
}

// checkSource refuses a volume unless it can be the source of a mirror.
func (c *replica) checkSource(ctx context.Context) error {
	if !c.image.exists() || c.image.isMirrored() {
		if err := c.checkMirrored(); err != nil {
			return err
		}
		if !c.image.isPrimary() {
			return refuse("it is not primary in %s: list the cluster in which it is primary first", c.cluster.Name)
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

// startMirror enables mirroring and the schedule, and takes the snapshot for which finishProtection waits.
func (r Run) startMirror(ctx context.Context, p pair, named string) error {
	from := p.from
	current, err := from.schedule(ctx)
	if err != nil {
		return err
	}
	every := from.interval(current.interval())
	if named != "" {
		every = parseInterval(named)
	}
	if err := r.writeVolume(ctx, from, nil, every.annotation()); err != nil {
		return err
	}
	err = r.change(from, "store the PersistentVolume in the metadata of "+from.spec(),
		from.command(ctx, "image-meta", "set", from.spec(), v1alpha1.VolumeMetadataKey, encodeVolume(from.pv)))
	if err != nil {
		return err
	}
	if from.image.isMirrored() {
		err = r.takeSnapshot(ctx, from)
	} else {
		// This takes the first snapshot.
		err = r.change(from, "enable mirroring for "+from.spec(), from.mirror(ctx, "enable", "snapshot"))
		if err == nil {
			err = from.read(ctx)
		}
	}
	if err != nil {
		return err
	}
	if p.to.hasVolume() {
		// A disaster can come before the snapshot has arrived, and a forced failover only knows this annotation.
		if err := r.writeVolume(ctx, p.to, nil, every.annotation()); err != nil {
			return err
		}
	}
	return r.ensureSchedule(ctx, from, every)
}

// finishProtection creates the PVC in the peer. So a PVC there always had a complete copy.
func (r Run) finishProtection(ctx context.Context, p pair) error {
	if err := p.to.read(ctx); err != nil {
		return err
	}
	if !r.DryRun && !p.hasArrived() {
		return p.notYet(ctx, "hasn't received the snapshot")
	}
	if err := r.copyLabels(ctx, p); err != nil {
		return err
	}
	every := p.from.interval()
	if err := r.writeVolume(ctx, p.to, p.from.pv.Spec.Capacity, every.annotation()); err != nil {
		return err
	}
	if p.wantsClaim() {
		if err := r.writeClaim(ctx, p.to); err != nil {
			return err
		}
	}
	if !r.DryRun {
		r.say(p, "protected: %s has a complete copy, and gets a new one every %s", p.to.cluster.Name, every)
	}
	return nil
}
