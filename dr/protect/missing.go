package protect

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// reportMissingCopies tells the peer for which PVCs it has no standby, so that a forced failover can name them. The
// volume agent keeps the same records up to date. A user who may only read one namespace only reports that one.
func reportMissingCopies(ctx context.Context, r *run.Runner, from, to volume.Cluster) error {
	if r.DryRun {
		return nil
	}
	// The inventories of the command don't show what it has written.
	namespace := ""
	source := observe.ReadInventory(ctx, from, namespace)
	if volume.IsDenied(source.Err) {
		namespace = r.Namespace
		source = observe.ReadInventory(ctx, from, namespace)
	}
	peer := observe.ReadInventory(ctx, to, r.Namespace)
	if err := errors.Join(source.Err, peer.Err); err != nil {
		return err
	}
	missing := withoutStandby(observe.ClaimsOf(ctx, source), peer)
	pools := map[string]*volume.Side{}
	for _, v := range r.Volumes {
		if v.To.Image.IsMirrored() {
			pools[v.To.RookNamespace+"/"+v.To.PoolName] = v.To
		}
	}
	var errs []error
	for _, s := range pools {
		stored, err := observe.Omap(ctx, s, records.PeerImages.Object)
		if err == nil {
			wanted := records.WithMissingClaims(stored, namespace, missing)
			err = records.UpdateOmap(ctx, s, v1alpha1.PeerRecordsObject, stored, wanted)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// withoutStandby returns the PVCs for whose image the peer has no protected PersistentVolume with the same PVC name.
func withoutStandby(claims []records.ImageClaim, peer *volume.Inventory) []records.ImageClaim {
	names := map[string]types.NamespacedName{}
	for _, s := range peer.MarkedSides() {
		if !s.IsMarkedReleased() {
			names[s.Spec()] = client.ObjectKeyFromObject(s.Claim)
		}
	}
	return volume.Filter(claims,
		func(claim records.ImageClaim) bool {
			return names[claim.Image.Spec()] != client.ObjectKeyFromObject(claim)
		})
}
