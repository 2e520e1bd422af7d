package pvc

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// A PVC is renamed, or moved to another namespace, by binding its retained PersistentVolume to a new PVC. The standby
// keeps the former name until somebody deletes it, or a forced failover replaces it.

// Rename makes the Inventory pair the volume's PersistentVolume with a PVC like this one, which is the volume's PVC in
// the other cluster. That only needs a name. Rename doesn't write to the cluster, and isn't safe for concurrent use.
func (v *Volume) Rename(present *corev1.PersistentVolumeClaim) {
	claim := portableClaim(present)
	if len(claim.Spec.AccessModes) == 0 {
		claim.Spec = *v.Claim.Spec.DeepCopy()
	}
	claim.Spec.VolumeName = v.PV.Name
	if stored := v.Cluster.Claims[client.ObjectKeyFromObject(claim)]; stored != nil && v.CanBind(stored) {
		claim = stored
	}
	if v.Cluster.renamed == nil {
		v.Cluster.renamed = map[string]*corev1.PersistentVolumeClaim{}
	}
	v.Cluster.renamed[v.PV.Name] = claim
	*v = v.Cluster.VolumeOf(v.PV)
}

// IsRenamed returns whether Rename has been called for the volume, and its PersistentVolume hasn't been written since.
func (v *Volume) IsRenamed() bool {
	return v.HasPV() && v.Cluster.renamed[v.PV.Name] != nil && !refersTo(v.PV, v.Claim)
}

// FormerName returns the name of the PVC that the PersistentVolume of a renamed volume still refers to.
func (v *Volume) FormerName() types.NamespacedName {
	return client.ObjectKeyFromObject(FormerClaim(v.PV))
}

// DeleteFormerClaim deletes the standby PVC of a renamed volume, and does nothing for any other volume. It doesn't wait
// until that PVC is gone, because WritePV takes the PersistentVolume away from it.
func (v *Volume) DeleteFormerClaim(ctx context.Context, write Writer) error {
	if !v.IsRenamed() {
		return nil
	}
	former := Volume{Cluster: v.Cluster, PV: v.PV, Claim: FormerClaim(v.PV)}
	current, err := former.readClaim(ctx)
	if err != nil || current.Spec.VolumeName != v.PV.Name {
		return err
	}
	if v.PV.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimRetain {
		// Otherwise, the driver would delete the image.
		former.Claim = current
		if err := former.WritePV(ctx, write, nil); err != nil {
			return err
		}
		v.PV = former.PV
	}
	return write(ctx, "delete the standby PVC "+v.FormerName().String(), func() error { return v.delete(ctx, current) })
}
