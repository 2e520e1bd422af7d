package pvc

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// Size is the size of a volume. The driver rounds a request up, and a manifest that asks for less than its PVC is
// refused, so the request has to be kept apart from the capacity.
type Size struct{ capacity, request resource.Quantity }

func compareQuantities(a, b resource.Quantity) int { return a.Cmp(b) }

func largest(all ...resource.Quantity) resource.Quantity {
	return slices.MaxFunc(all, compareQuantities)
}

func smallest(all ...resource.Quantity) resource.Quantity {
	return slices.MinFunc(all, compareQuantities)
}

func SetRequest(claim *corev1.PersistentVolumeClaim, request resource.Quantity) {
	claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: request}
}

// recordedRequest returns the request in the record of a PersistentVolume, unless the volume has grown since.
func recordedRequest(pv *corev1.PersistentVolume) (resource.Quantity, bool) {
	record, _ := claimRecordOf(pv)
	if record.Spec == nil || !record.Capacity.Equal(*pv.Spec.Capacity.Storage()) {
		return resource.Quantity{}, false
	}
	return *record.Spec.Resources.Requests.Storage(), true
}

// Size returns the size that the objects of the volume should have. The record can be ahead of the PVC, which can only
// grow while its image is primary.
func (v *Volume) Size() Size {
	capacity := *v.PV.Spec.Capacity.Storage()
	// During a resize, the PVC asks for more than the volume has.
	request := smallest(*v.Claim.Spec.Resources.Requests.Storage(), capacity)
	recorded, _ := recordedRequest(v.PV)
	return Size{largest(capacity, v.Minimum.capacity), largest(request, recorded, v.Minimum.request)}
}

// Grow gives the objects of a volume the size of its image, which has just become primary.
func (v *Volume) Grow(ctx context.Context, write Writer, imageSize int64) error {
	// The driver can't resize a static volume, whose capacity is whatever its author wrote.
	if IsStatic(v.PV) || !v.HasPV() {
		return nil
	}
	actual, known := *resource.NewQuantity(imageSize, resource.BinarySI), v.Size()
	if actual.Cmp(known.capacity) > 0 {
		// The volume has grown since the last protect, and the request is lost with the other cluster. A manifest may
		// not ask for less than its PVC, so it has to raise a request that the driver would round.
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
	now, err := v.readClaim(ctx)
	if err != nil || !IsStored(now) || now.UID != v.Claim.UID {
		return err
	}
	request := v.Size().request
	if request.Cmp(*now.Spec.Resources.Requests.Storage()) <= 0 {
		return nil
	}
	v.Claim = now
	return v.patchClaim(ctx, write, "resize the PVC to "+request.String(), func() { SetRequest(v.Claim, request) })
}

// IsLargerThan returns whether the PersistentVolume claims more space than its image has, in bytes. That happens if a
// disaster comes between a resize and the next snapshot.
func (v *Volume) IsLargerThan(imageSize int64) bool {
	capacity := v.Size().capacity
	return !IsStatic(v.PV) && v.HasPV() && capacity.CmpInt64(imageSize) > 0
}
