package agent

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// followPeer is the last step of protect, with a source that can't be trusted.
func followPeer(ctx context.Context, p protect.Protector, sides volume.Pair) error {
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
	if err := completeFromPeer(ctx, s, source); err != nil {
		return err
	}
	// A failover creates the PVC that the agent may not create.
	isBound := s.IsClaimed() && s.Claim.Spec.VolumeName != ""
	hasClaim := (isAllowed || isBound) && !s.IsDisplaced()
	if hasClaim {
		if err := s.CheckClaimable(ctx); err != nil {
			return err
		}
	}
	if err := volume.CheckUsable(ctx, s, source); err != nil {
		return err
	}
	if hasClaim {
		return volume.WriteObjects(ctx, p.Runner, sides, source.Interval())
	}
	s.Claim = pvc.PeerClaim(&source.Volume, s.PV)
	if err := volume.WritePeerPV(ctx, p.Runner, sides, source.Interval()); err != nil || !s.IsDisplaced() {
		return err
	}
	return s.CheckClaimName()
}

// completeFromPeer is CompleteFrom for a source from which pvc.Distrust has removed the mount options.
func completeFromPeer(ctx context.Context, s *volume.Side, source *volume.Side) error {
	if err := volume.CompleteFrom(ctx, s, source, ""); err != nil || s.HasPV() {
		return err
	}
	class, err := s.Cluster.ClassFor(&source.Volume, source.PoolName, "")
	s.PV.Spec.MountOptions = class.MountOptions
	return err
}
