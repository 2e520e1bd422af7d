package pvc

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

func TestBindingSaysWhatHasBecomeOfTheName(t *testing.T) {
	const own, other = "pv-own", "pv-other"
	claimOf := func(volumeName, replaces string) *corev1.PersistentVolumeClaim {
		return &corev1.PersistentVolumeClaim{
			Namespace: "shop", Name: "data", UID: "new", ResourceVersion: "1",
			Annotations: map[string]string{v1alpha1.ReplacesAnnotation: replaces},
			Spec:        corev1.PersistentVolumeClaimSpec{VolumeName: volumeName},
		}
	}
	for name, c := range map[string]struct {
		// boundTo is the UID in the claimRef, and mark is an annotation of the PersistentVolume.
		boundTo    types.UID
		mark       string
		claim      *corev1.PersistentVolumeClaim
		want       Binding
		isReleased bool
	}{
		"a bound PVC":                 {boundTo: "new", claim: claimOf(own, ""), want: Claimed},
		"a pending PVC that can bind": {claim: claimOf("", ""), want: Claimed},
		"a standby of a released volume that still has its PVC": {
			boundTo: "new", mark: v1alpha1.ReleasedAnnotation, claim: claimOf(own, ""), want: Claimed,
		},
		"a PV that waits for its PVC":                  {want: Reserved},
		"a PV that waits, and a PVC of another volume": {claim: claimOf(other, ""), want: Shadowed},
		"an unused PV, and a PVC of another volume": {
			boundTo: "old", mark: v1alpha1.UnusedAnnotation, claim: claimOf(other, ""), want: Shadowed,
		},
		"an unused PV, and a pending PVC that can't bind": {
			boundTo: "old", mark: v1alpha1.UnusedAnnotation, claim: claimOf("", ""), want: Shadowed,
		},
		"an unused PV that is replaced on purpose": {
			boundTo: "old", mark: v1alpha1.UnusedAnnotation, claim: claimOf(other, own), want: Replaced,
			isReleased: true,
		},
		"a used PV, and a PVC of another volume": {
			boundTo: "old", claim: claimOf(other, ""), want: Replaced, isReleased: true,
		},
		"a used PV, and a pending PVC": {boundTo: "old", claim: claimOf("", ""), want: Released, isReleased: true},
		"a deleted PVC":                {boundTo: "old", want: Released, isReleased: true},
	} {
		t.Run(name, func(t *testing.T) {
			pv := &corev1.PersistentVolume{
				Name: own, ResourceVersion: "1",
				Annotations: map[string]string{v1alpha1.SnapshotIntervalAnnotation: "5m", c.mark: "true"},
			}
			pv.Spec.ClaimRef = &corev1.ObjectReference{Namespace: "shop", Name: "data", UID: c.boundTo}
			cluster := &Inventory{Claims: map[types.NamespacedName]*corev1.PersistentVolumeClaim{
				{Namespace: "shop", Name: "data"}: c.claim,
			}}

			v := cluster.VolumeOf(pv)
			require.Equal(t, c.want, v.Binding())
			require.Equal(t, c.isReleased, v.Release(nil, time.Now()) != nil)
		})
	}
}
