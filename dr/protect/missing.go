package protect

import (
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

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
	missing := claimsWithoutCopy(ctx, r.Volumes, from)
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
			wanted := records.WithMissingClaims(stored, r.Namespace, missing)
			err = records.UpdateOmap(ctx, s, v1alpha1.PeerRecordsObject, stored, wanted)
		}
		errs = append(errs, err)
	}
	return errors.Join(errs...)
}

// claimsWithoutCopy returns the PVCs that still lack a copy after the command. The inventory doesn't show what the
// command has written, so the selected volumes say which ones it has marked.
func claimsWithoutCopy(
	ctx context.Context, selected []*volume.Volume, from *volume.Inventory,
) []*corev1.PersistentVolumeClaim {
	_, namespaces := volume.ProtectedClaims(from)
	marked := sets.New[types.NamespacedName]()
	var notArrived []*corev1.PersistentVolumeClaim
	for _, v := range selected {
		if v.From.IsMarked() && v.From.Binding() == pvc.Claimed {
			namespaces.Insert(v.From.Claim.Namespace)
			marked.Insert(client.ObjectKeyFromObject(v.From.Claim))
			if !v.To.HasPV() {
				notArrived = append(notArrived, v.From.Claim)
			}
		}
	}
	isUnmarked := func(claim *corev1.PersistentVolumeClaim) bool {
		return !marked.Has(client.ObjectKeyFromObject(claim))
	}
	return append(volume.Filter(observe.ClaimsWithoutCopy(ctx, from, namespaces), isUnmarked), notArrived...)
}
