package volume

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// size is the size of a volume. The driver rounds a request up, and a manifest that asks for less than its PVC is
// refused, so the request has to be kept apart from the capacity.
type size struct{ capacity, request resource.Quantity }

func compareQuantities(a, b resource.Quantity) int { return a.Cmp(b) }

func largest(all ...resource.Quantity) resource.Quantity {
	return slices.MaxFunc(all, compareQuantities)
}

func smallest(all ...resource.Quantity) resource.Quantity {
	return slices.MinFunc(all, compareQuantities)
}

func setRequest(claim *corev1.PersistentVolumeClaim, request resource.Quantity) {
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

// size returns the size that the objects of the volume should have. The record can be ahead of the PVC, which can only
// grow while its image is primary.
func (c *replica) size() size {
	capacity := *c.pv.Spec.Capacity.Storage()
	// During a resize, the PVC asks for more than the volume has.
	request := smallest(*c.claim.Spec.Resources.Requests.Storage(), capacity)
	recorded, _ := recordedRequest(c.pv)
	return size{largest(capacity, c.minimum.capacity), largest(request, recorded, c.minimum.request)}
}

// grow gives the objects of a volume the size of its image, which has just become primary.
func (r Run) grow(ctx context.Context, c *replica) error {
	// The driver can't resize a static volume, whose capacity is whatever its author wrote.
	if isStatic(c.pv) || !c.hasVolume() {
		return nil
	}
	actual, known := *resource.NewQuantity(c.image.Size, resource.BinarySI), c.size()
	switch actual.Cmp(known.capacity) {
	case -1:
		// A disaster has come between a resize and the next snapshot.
		r.say(c, "note: its image in %s is smaller than its PersistentVolume. Raise the size of the PVC to "+
			"correct that", c.cluster.Name)
	case 1:
		// The volume has grown since the last protect, and the request is lost with the other cluster. A manifest may
		// not ask for less than its PVC, so it has to raise a request that the driver would round.
		c.minimum.capacity = actual
		if known.request.Equal(known.capacity) {
			c.minimum.request = actual
		}
		if err := r.writeVolume(ctx, c, nil); err != nil {
			return err
		}
	}
	if !c.hasClaim() {
		return nil
	}
	now, err := c.readClaim(ctx)
	if err != nil || !isStored(now) || now.UID != c.claim.UID {
		return err
	}
	request := c.size().request
	if request.Cmp(*now.Spec.Resources.Requests.Storage()) <= 0 {
		return nil
	}
	c.claim = now
	return r.patchClaim(ctx, c, "resize the PVC to "+request.String(), func() { setRequest(c.claim, request) })
}
