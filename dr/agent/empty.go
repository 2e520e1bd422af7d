package agent

import (
	"context"
	"slices"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
)

// If both clusters get the same manifests, and the StorageClass binds immediately, each provisions a volume for the
// PVC. Only the one that the application uses may be mirrored: the copy of the other one would shadow it, and a
// failover only takes the PVC from a volume that has no snapshots. An empty volume has nothing to lose, so it can wait.

const (
	// namesakeDelay is how long an empty volume waits for the other agent to report a PVC of the same name.
	namesakeDelay = time.Minute
	// deployedNamesakeDelay applies to a PVC from Flux or Argo CD, which can reach the other cluster much later.
	deployedNamesakeDelay = 15 * time.Minute
)

// checkWorthMirroring returns an error for a volume that is empty and unused, if the other cluster has a volume of its
// own for that PVC. The error is a pending one while such a volume may yet turn up.
func (r *round) checkWorthMirroring(ctx context.Context, v *agentVolume) error {
	if v.IsMarked() || v.From.Claim.Annotations[v1alpha1.ReplacesAnnotation] != "" {
		return nil
	}
	spec, delay := v.ImageSpec(), namesakeDelay
	if v.From.IsDeclared() {
		delay = deployedNamesakeDelay
	}
	hasNamesake := r.hasNamesakeInPeer(v)
	if !hasNamesake && r.now.Sub(r.waitingSince[spec]) >= delay {
		return nil
	}
	if pod, err := v.From.StartedPod(ctx); err != nil || pod != "" {
		return err
	}
	side := *v.From
	switch err := observe.CheckSeemsEmpty(ctx, &side); {
	case obstacle.IsRefused(err):
		return nil
	case err != nil:
		return err
	case hasNamesake:
		return obstacle.Refuse("nothing has used it yet, and %s has a volume of its own for a PVC of this name. The "+
			"volume agent only mirrors the one that the application uses", peerName)
	}
	return obstacle.Pending("nothing has used it yet")
}

// hasNamesakeInPeer returns whether the other agent reports another image for the volume's PVC.
func (r *round) hasNamesakeInPeer(v *agentVolume) bool {
	isDescribed := r.reading.Peer.Claims[v.Key] != nil
	return isDescribed || slices.ContainsFunc(r.reading.Pools, func(pool *observe.Pool) bool {
		return records.MissingClaims.Lookup(pool.PeerRecords, v.Key.String()).Image != ""
	})
}
