package volume

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/obstacle"
	"github.com/rook-clusterset/rook-clusterset/internal/pvc"
	"github.com/rook-clusterset/rook-clusterset/internal/rbd"
)

// ProtectOptions are the choices of the user. All can be empty.
type ProtectOptions struct {
	// StorageClass is the one that names the driver and the Secrets in the peer.
	StorageClass string
	// Interval is the time between two snapshots. Without it, a volume keeps the interval that it has.
	Interval string
	// OnlyNew is for a run on a schedule. It neither locks nor changes a volume that has been protected before, and a
	// volume that is refused doesn't hold up the others.
	OnlyNew bool
}

// Protect mirrors the selected volumes to the peer, and creates their PersistentVolumes and PVCs there when a new
// snapshot has arrived. It checks all volumes before it changes the first.
func (r Run) Protect(ctx context.Context, from, to Cluster, o ProtectOptions) error {
	found, err := r.volumesToProtect(ctx, from, to, o)
	if err != nil {
		return err
	}
	if len(found) == 0 {
		r.Print(fmt.Sprintf("%s has no new volume to protect.", from.Name))
		return nil
	}
	found, planErr := passing(found, func(v *candidate) error { return v.planProtection(ctx, o.StorageClass) })
	if planErr != nil && !o.OnlyNew {
		return planErr
	}
	var pairs []pair
	for _, v := range found {
		pairs = append(pairs, v.pair)
	}
	return errors.Join(planErr, r.work(ctx, pairs, func(ctx context.Context, r Run) error {
		pairs, err := passing(pairs, func(p pair) error { return r.checkProtection(ctx, p) })
		if err != nil && !o.OnlyNew {
			return err
		}
		return errors.Join(err, r.protect(ctx, pairs, o))
	}))
}

func (r Run) protect(ctx context.Context, pairs []pair, o ProtectOptions) error {
	var mirrors, claims []pair
	for _, p := range pairs {
		switch {
		case p.needsOnlyClaim():
			claims = append(claims, p)
		case p.isReversed():
			r.progress(p, "skipped: it is mirrored from %s to %s", p.to.cluster.Name, p.from.cluster.Name)
		default:
			mirrors = append(mirrors, p)
		}
	}
	if len(mirrors)+len(claims) == 0 && !o.OnlyNew {
		return obstacle.Refuse("these volumes are primary in %s: list that cluster first", pairs[0].to.cluster.Name)
	}
	r.warnOfTrim(mirrors)
	claimErr := all(claims, func(p pair) error { return r.restoreClaim(ctx, p) })
	started, startErr := passing(mirrors, func(p pair) error { return r.startMirror(ctx, p, o.Interval) })
	return errors.Join(claimErr, startErr,
		r.awaitCopies(ctx, started, func(p pair) error { return r.finishProtection(ctx, p) }))
}

// volumesToProtect returns the selected volumes of the first cluster that are in mirrored pools.
func (r Run) volumesToProtect(ctx context.Context, a, b Cluster, o ProtectOptions) (accepted []*candidate, err error) {
	from, to := r.readInventories(ctx, a, b)
	if err := errors.Join(from.Err, to.Err); err != nil {
		return nil, err
	}
	found := r.find(ctx, from, to)
	accepts := func(v *candidate) bool {
		return v.protection == protected || v.protection != otherStorage && v.from.HasClaim()
	}
	if err := r.checkNames(found, accepts); err != nil {
		return nil, err
	}
	for _, v := range found {
		// The peer only gets its PersistentVolume when the first copy has arrived.
		isNew := v.from.HasClaim() && (!v.from.IsMarked() || !v.to.IsMarked())
		switch {
		case accepts(v) && (isNew || !o.OnlyNew):
			accepted = append(accepted, v)
		case !accepts(v) && v.from.HasClaim():
			r.say(v, "skipped: %v", v.reason)
		}
	}
	if len(accepted) == 0 && !o.OnlyNew {
		return nil, r.errNothingSelected(nil, "PVC of "+a.Name+" in a mirrored pool")
	}
	return accepted, nil
}

func (v *candidate) planProtection(ctx context.Context, class string) error {
	if v.protection == undecided {
		return v.reason
	}
	if v.from.PV != nil {
		if _, err := locate(v.from.PV); err != nil {
			return err
		}
	}
	return v.complete(ctx, class)
}

func (r Run) checkProtection(ctx context.Context, p pair) error {
	if err := r.openPair(ctx, p); err != nil {
		return err
	}
	if p.isReversed() && !p.needsOnlyClaim() && len(r.Names) == 0 {
		return nil
	}
	if p.wantsClaim() {
		if err := p.to.CheckClaimable(ctx); err != nil {
			return err
		}
	}
	if err := p.to.checkUsable(ctx, p.from); err != nil || p.needsOnlyClaim() {
		return err
	}
	if err := errors.Join(p.from.checkSource(), pvc.CheckNotHook(p.from.Claim)); err != nil {
		return err
	}
	if !p.to.image.Exists() {
		if err := p.from.checkIndependent(ctx); err != nil {
			return err
		}
	}
	if err := p.checkPools(ctx); err != nil {
		return err
	}
	return errors.Join(p.checkDataPool(ctx), p.checkNotSplit())
}

// warnOfTrim warns once if a node can zero parts of an image by deallocating them. rbd-mirror doesn't copy that
// (findings/rbd-mirror-keeps-zeroed-objects.sh), and only a new PersistentVolume can get other options.
func (r Run) warnOfTrim(pairs []pair) {
	canTrim := func(c *replica) bool {
		return !strings.Contains(c.PV.Spec.CSI.VolumeAttributes["mapOptions"], "notrim")
	}
	if replicas := bothSides(pairs); slices.ContainsFunc(replicas, canTrim) {
		c := replicas[slices.IndexFunc(replicas, canTrim)]
		r.Print(fmt.Sprintf("Warning: some volumes, such as %s in %s, lack the map option notrim. If an application "+
			"zeroes a range of such a volume, the copy can keep the old data (docs/failover.md#zeroed-ranges).",
			c.name(), c.cluster.Name))
	}
}

// wantsClaim returns false if the user has deleted the PVC in the first cluster. Only a failover brings it back then.
func (p pair) wantsClaim() bool { return p.from.HasClaim() }

func (p pair) isReversed() bool { return p.to.image.IsPrimary() && !p.from.image.IsPrimary() }

// needsOnlyClaim returns whether the peer has lost the PVC of a protected volume, and can't receive its data now.
func (p pair) needsOnlyClaim() bool {
	hasLostClaim := p.wantsClaim() && !p.to.HasClaim() && p.to.image.IsMirrored()
	canReceive := p.from.image.IsPrimary() && p.checkNotSplit() == nil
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
func (c *replica) checkSource() error {
	if !c.image.Exists() || c.image.IsMirrored() {
		if err := c.checkMirrored(); err != nil {
			return err
		}
		if !c.image.IsPrimary() {
			return obstacle.Refuse("it is not primary in %s: list the cluster where it is primary first", c.cluster.Name)
		}
	}
	return nil
}

// checkIndependent refuses an image that needs another one which isn't mirrored. rbd-mirror never copies it.
func (c *replica) checkIndependent(ctx context.Context) error {
	parent := c.image.Parent
	if parent == nil && !slices.Contains(c.image.OpFeatures, "clone-child") {
		return nil
	}
	if parent != nil {
		found, err := c.describe(ctx, parent.Pool, parent.Image)
		if err != nil || found.IsMirrored() {
			return err
		}
	}
	var steps []string
	// Without deep-flatten, the snapshots of an image keep their parent when the image is flattened.
	if parent == nil || !slices.Contains(c.image.Features, "deep-flatten") {
		descendants, err := c.script().Descendants(ctx, c.imageName)
		if err != nil {
			return c.cluster.unreadable("list its clones", err)
		}
		if len(descendants) > 0 {
			steps = append(steps, fmt.Sprintf("Its VolumeSnapshots and clones must be deleted or become independent. "+
				"To keep them, run rbd flatten for each of these images: %s", strings.Join(descendants, ", ")))
		}
		if len(c.image.UserSnapshots) > 0 {
			steps = append(steps, "Remove the snapshots that rbd snap ls shows for "+c.spec())
		}
	}
	if parent == nil {
		if len(steps) == 0 {
			steps = append(steps, "Remove the snapshots that rbd snap ls --all shows for "+c.spec())
		}
		return obstacle.Refuse("it was flattened, but its snapshots still depend on an image that isn't mirrored. %s",
			strings.Join(steps, ". "))
	}
	steps = append(steps, fmt.Sprintf("Make it independent in the toolbox of %s: %s", c.cluster.Name,
		advice.FlattenImage(c.spec())))
	return obstacle.Refuse("it is a clone of %s/%s, which is not mirrored. %s", parent.Pool, parent.Image,
		strings.Join(steps, ". "))
}

// recordVolume stores the PersistentVolume with its primary image, so that a failover can create it again.
func (r Run) recordVolume(ctx context.Context, c *replica) error {
	return r.change(c, "store the PersistentVolume in the metadata of the image", func() error {
		return c.script().SetMetadata(ctx, c.imageName, v1alpha1.VolumeMetadataKey, pvc.EncodeVolume(c.PV))
	})
}

// startMirror enables mirroring and the schedule, and takes the snapshot for which finishProtection waits.
func (r Run) startMirror(ctx context.Context, p pair, named string) error {
	from := p.from
	current, err := from.schedule(ctx)
	if err != nil {
		return err
	}
	every := from.interval(current.Interval())
	if named != "" {
		every = rbd.ParseInterval(named)
	}
	if err := r.writeVolume(ctx, from, intervalAnnotation(every)); err != nil {
		return err
	}
	if err := r.recordVolume(ctx, from); err != nil {
		return err
	}
	if from.image.IsMirrored() {
		err = r.takeSnapshot(ctx, from)
	} else {
		// This takes the first snapshot.
		err = r.change(from, "enable mirroring", from.mirror(ctx, "enable"))
		if err == nil {
			err = from.read(ctx)
		}
	}
	if err != nil {
		return err
	}
	if p.to.IsMarked() && p.to.HasPV() {
		// A disaster can come before the snapshot has arrived, and a forced failover only knows this annotation.
		if err := r.writeVolume(ctx, p.to, intervalAnnotation(every)); err != nil {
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
	if err := r.copyPVCMetadata(ctx, p); err != nil {
		return err
	}
	every := p.from.interval()
	if err := r.writePeerVolume(ctx, p, every); err != nil {
		return err
	}
	if p.wantsClaim() {
		if err := p.to.WriteClaim(ctx, r.writer(p.to)); err != nil {
			return err
		}
	}
	for _, warning := range p.to.DeploymentWarnings(&p.from.Volume) {
		r.say(p, "warning: %s", warning)
	}
	if !r.DryRun {
		r.progress(p, "protected: %s has a complete copy, and gets a new one every %s", p.to.cluster.Name, every)
	}
	return nil
}
