package pvc

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Size holds the capacity of a PersistentVolume and the request of its PVC. They have to be tracked separately, because
// the driver rounds a request up, and the API server rejects a manifest that asks for less than the existing PVC.
type Size struct{ capacity, request resource.Quantity }

func compareQuantities(a, b resource.Quantity) int { return a.Cmp(b) }

func largest(all ...resource.Quantity) resource.Quantity {
	return slices.MaxFunc(all, compareQuantities)
}

func smallest(all ...resource.Quantity) resource.Quantity {
	return slices.MinFunc(all, compareQuantities)
}

// SetRequest replaces the resource requests of a PVC with this amount of storage. It only changes the object in memory.
func SetRequest(claim *corev1.PersistentVolumeClaim, request resource.Quantity) {
	claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: request}
}

// recordedRequest returns the request that is recorded in a PersistentVolume's ClaimAnnotation. It returns false if
// there is no record, or if the capacity has changed since the record was written.
func recordedRequest(pv *corev1.PersistentVolume) (resource.Quantity, bool) {
	record, _ := claimRecordOf(pv)
	if record.Spec == nil || !record.Capacity.Equal(*pv.Spec.Capacity.Storage()) {
		return resource.Quantity{}, false
	}
	return *record.Spec.Resources.Requests.Storage(), true
}

// Size returns the size that the PersistentVolume and the PVC should have. The recorded request can be larger than the
// PVC's, because a PVC can only be resized while its image is primary.
func (v *Volume) Size() Size {
	capacity := *v.PV.Spec.Capacity.Storage()
	// During a resize, the PVC asks for more than the volume has.
	request := smallest(*v.Claim.Spec.Resources.Requests.Storage(), capacity)
	recorded, _ := recordedRequest(v.PV)
	return Size{largest(capacity, v.Minimum.capacity), largest(request, recorded, v.Minimum.request)}
}

// Grow enlarges the PersistentVolume and the PVC to match their image, which must just have become primary. imageSize
// is in bytes. Grow never shrinks a volume, and leaves a static one alone.
func (v *Volume) Grow(ctx context.Context, write Writer, imageSize int64) error {
	// The driver can't resize a static volume, and its capacity is just a number that its author chose.
	if IsStatic(v.PV) || !v.HasPV() {
		return nil
	}
	actual := *resource.NewQuantity(imageSize, resource.BinarySI)
	known := v.Size()
	if actual.Cmp(known.capacity) > 0 {
		// The volume was resized after it was last protected, and the new request was lost with the other cluster. A
		// manifest can't ask for less than the existing PVC, so the request is only raised if it used to equal the
		// capacity. If the driver has rounded it up before, the application's manifest has to raise it.
		v.Minimum.capacity = actual
		if known.request.Equal(known.capacity) {
			v.Minimum.request = actual
		}
		if err := v.WritePV(ctx, write, nil); err != nil {
			return err
		}
	}
	if !v.HasClaim() {
		return nil
	}
	current, err := v.readClaim(ctx)
	if err != nil {
		return err
	}
	if !IsStored(current) || current.UID != v.Claim.UID {
		return nil
	}
	request := v.Size().request
	if request.Cmp(*current.Spec.Resources.Requests.Storage()) <= 0 {
		return nil
	}
	v.Claim = current
	return v.patchClaim(ctx, write, "resize the PVC to "+request.String(), func() { SetRequest(v.Claim, request) })
}

// IsLargerThan returns whether the capacity of the PersistentVolume exceeds the size of its image, in bytes. This
// happens if a cluster fails after a resize but before the next mirror snapshot. It is false for a static volume.
func (v *Volume) IsLargerThan(imageSize int64) bool {
	capacity := v.Size().capacity
	return !IsStatic(v.PV) && v.HasPV() && capacity.CmpInt64(imageSize) > 0
}
