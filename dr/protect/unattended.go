package protect

import (
	"context"
	"errors"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/change"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// This file has the parts of volume protect that the volume agents run, each in its own cluster. They need a runner
// that has LockOnDemand.

// CheckFirstCopy refuses a volume that isn't mirrored yet if Ceph wouldn't copy it, or if the copy doesn't fit beside
// those that are under way. Both images have to be read.
func CheckFirstCopy(ctx context.Context, p volume.Pair, underWay []volume.Pair) error {
	if err := errors.Join(p.CheckSameData(), checkMirrorable(ctx, p)); err != nil {
		return err
	}
	if err := checkLockIsHarmless(ctx, p.From); err != nil {
		return err
	}
	if err := checkIndependent(ctx, p.From); err != nil {
		return err
	}
	return checkCopySpace(ctx, underWay, p)
}

// OnlyNeedsFlattening returns whether CheckFirstCopy has refused a clone for no other reason than its parent.
func OnlyNeedsFlattening(err error) bool {
	_, found := errors.AsType[flattenError](err)
	return found
}

// CheckFlattening refuses to flatten a clone unless that is safe, and both clusters have room for its data.
func CheckFlattening(ctx context.Context, p volume.Pair, underWay []volume.Pair) error {
	if err := checkSafeToFlatten(ctx, p.From); err != nil {
		return err
	}
	if err := checkCopySpace(ctx, nil, volume.Pair{From: p.From, To: p.From}); err != nil {
		return err
	}
	if err := checkCopySpace(ctx, underWay, p); err != nil {
		return err
	}
	_, err := observe.CheckNodesReady(ctx, p.From)
	return err
}

// StartFirstCopy marks a volume, makes it safe to mirror, enables its mirroring and schedules its snapshots. It doesn't
// wait for the copy, and returns a pending error while a node that uses the volume isn't Ready.
func StartFirstCopy(ctx context.Context, r *run.Runner, v *volume.Volume) error {
	if _, err := observe.CheckNodesReady(ctx, v.From); err != nil {
		return err
	}
	p := protector{Runner: r}
	t := &task{Volume: v}
	if err := p.markSource(ctx, t); err != nil {
		return err
	}
	if err := p.makeSafe(ctx, t); err != nil {
		return err
	}
	if t.hasUnlistedMappings() {
		if err := p.listOldMappings(ctx, []*task{t}); err != nil {
			return err
		}
	}
	if err := p.startMirroring(ctx, t); err != nil {
		return err
	}
	return p.schedule(ctx, t)
}

// Maintain corrects the PersistentVolume and the schedule of a primary volume. It never writes to the image, because
// that can blocklist a node that is briefly away.
func Maintain(ctx context.Context, r *run.Runner, v *volume.Volume) error {
	p := protector{Runner: r}
	t := &task{Volume: v}
	if err := p.markPV(ctx, t); err != nil {
		return err
	}
	// The agent decides about a fallback when it knows whether its own snapshots succeed.
	if current, err := observe.Schedule(ctx, v.From); err != nil || current.IsFallback() {
		return err
	}
	return p.schedule(ctx, t)
}

// FollowMode gives a primary image the ms_mode that its clusters have got since it was protected. That writes to the
// image once, so it waits for a round in which all nodes that use the volume are Ready.
func FollowMode(ctx context.Context, r *run.Runner, p volume.Pair) error {
	if hidden, err := observe.HiddenMode(ctx, p); err != nil || hidden == "" {
		return err
	}
	switch _, err := observe.CheckNodesReady(ctx, p.From); {
	case obstacle.IsPending(err):
		return nil
	case err != nil:
		return err
	}
	return change.FollowMode(ctx, r, p)
}

// FollowPeer creates or updates the standby PersistentVolume and PVC, like the last step of the command. The side From
// comes from the other agent's record, so it can't be trusted.
func FollowPeer(ctx context.Context, r *run.Runner, sides volume.Pair) error {
	source, s := sides.From, sides.To
	namespace, err := s.Cluster.Namespace(ctx, source.Claim.Namespace)
	if err != nil {
		return err
	}
	isAllowed := pvc.AcceptsStandby(namespace)
	isKnown := s.IsMarked() && client.ObjectKeyFromObject(s.Claim) == client.ObjectKeyFromObject(source.Claim)
	if !isAllowed && !isKnown {
		return obstacle.Refuse("namespace %s in %s doesn't accept standby PVCs. Create it there if it is missing, and "+
			"give it the label %s=true or %s=true", source.Claim.Namespace, s.Cluster.Name, v1alpha1.ProtectLabel,
			v1alpha1.StandbyLabel)
	}
	if err := s.CheckUnmanaged(ctx); err != nil {
		return err
	}
	if err := observe.CompleteFrom(ctx, s, source, ""); err != nil {
		return err
	}
	// A failover creates the PVC that the agent may not create.
	isBound := s.Binding() == pvc.Claimed && s.Claim.Spec.VolumeName != ""
	mayHaveClaim := isAllowed || isBound
	hasClaim := mayHaveClaim && !s.IsDisplaced()
	if hasClaim {
		if err := s.CheckClaimable(ctx); err != nil {
			return err
		}
	}
	if err := observe.CheckUsable(ctx, s, source); err != nil {
		return err
	}
	if hasClaim {
		return change.WriteObjects(ctx, r, sides, source.Interval())
	}
	s.Claim = pvc.PeerClaim(&source.Volume, s.PV)
	if err := change.WritePeerPV(ctx, r, sides, source.Interval()); err != nil || !s.IsDisplaced() {
		return err
	}
	return s.CheckClaimName()
}
