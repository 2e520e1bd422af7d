package protect

import (
	"context"
	"errors"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/pvc"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// reportMissingCopies tells the peer which PVCs of a cluster have no copy, so that a forced failover can
// name them. The volume agent keeps the same records up to date.
func reportMissingCopies(ctx context.Context, r *run.Runner, from *volume.Inventory) error {
	if r.DryRun {
		return nil
	}
	_, namespaces := volume.ProtectedClaims(from)
	missing := observe.ClaimsWithoutCopy(ctx, from, namespaces)
	pools := map[string]*volume.Side{}
	for _, v := range r.Volumes {
		if v.To.Image.IsMirrored() {
			pools[v.To.RookNamespace+"/"+v.To.PoolName] = v.To
		}
		// Its first copy hasn't arrived.
		if v.From.IsMarked() && v.From.Binding() == pvc.Claimed && !v.To.HasPV() {
			missing = append(missing, v.From.Claim)
		}
	}
	var errs []error
	for _, s := range pools {
		stored, err := observe.Omap(ctx, s, records.PeerImages.Object)
		if err == nil {
			wanted := records.WithMissingClaims(stored, r.Namespace, missing)
			err = records.UpdateOmap(ctx, s, v1alpha1.PeerRecordsObject, stored, wanted)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}
