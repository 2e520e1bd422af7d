package pvc

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// Other volumes read the Inventory while a volume is written. If a write changed it, Go could end the command in the
// middle of a failover with "concurrent map read and map write".
func TestWritesLeaveTheInventoryAsItWasRead(t *testing.T) {
	write := func(_ context.Context, _ string, write func() error) error { return write() }
	for name, c := range map[string]struct {
		// boundTo is the volumeName of the PVC, and reservedFor is the UID in the claimRef.
		boundTo     string
		reservedFor types.UID
		do          func(context.Context, *Volume) error
	}{
		"annotate the PersistentVolume": {
			boundTo: "pv",
			do: func(ctx context.Context, v *Volume) error {
				return v.WritePV(ctx, write, map[string]string{v1alpha1.UnusedAnnotation: "true"})
			},
		},
		"hand the PVC over to the application": {
			boundTo: "pv",
			do:      func(ctx context.Context, v *Volume) error { return v.WriteClaim(ctx, write) },
		},
		"bind the volume's pending PVC": {
			do: func(ctx context.Context, v *Volume) error { return v.WriteClaim(ctx, write) },
		},
		"bind a pending PVC that has taken the name": {
			reservedFor: "earlier",
			do:          func(ctx context.Context, v *Volume) error { return v.BindPendingRival(ctx, write) },
		},
		"retire the standby": {
			boundTo: "pv",
			do:      func(ctx context.Context, v *Volume) error { return v.Retire(ctx, write, Release{}) },
		},
		"delete the PVC": {
			boundTo: "pv",
			do:      func(ctx context.Context, v *Volume) error { return v.DeleteClaim(ctx, write) },
		},
	} {
		t.Run(name, func(t *testing.T) {
			claim := &corev1.PersistentVolumeClaim{
				Namespace: "shop", Name: "data", UID: "present", Labels: map[string]string{"app": "shop"},
				Spec: corev1.PersistentVolumeClaimSpec{VolumeName: c.boundTo},
			}
			SetRequest(claim, resource.MustParse("1Gi"))
			pv := &corev1.PersistentVolume{
				Name: "pv",
				Spec: corev1.PersistentVolumeSpec{
					Capacity: claim.Spec.Resources.Requests, ClaimRef: ReferenceTo(claim),
					PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimDelete,
				},
			}
			pv.Spec.ClaimRef.UID = c.reservedFor
			cluster := fake.NewClientBuilder().WithReturnManagedFields().WithObjects(pv).Build()
			require.NoError(t, cluster.Create(t.Context(), claim, client.FieldOwner(v1alpha1.Manager)))
			read := func() *Inventory {
				inventory := &Inventory{Name: "west", Client: cluster}
				require.NoError(t, inventory.Read(t.Context(), "shop"))
				return inventory
			}
			inventory, before := read(), read()

			v := inventory.VolumeOf(&inventory.Volumes[0])
			require.NoError(t, c.do(t.Context(), &v))

			require.Equal(t, before.Volumes, inventory.Volumes)
			require.Equal(t, before.Claims, inventory.Claims)
			require.NotEqual(t, before, read(), "nothing was written")
		})
	}
}
