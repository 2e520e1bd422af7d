package services

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// Repair reverts another client's changes to a LoadBalancer Service. It patches the Service instead of recreating it,
// so that the daemon keeps its address. Server-side apply wouldn't be enough, because it leaves the ports that the
// other client owns.
type Repair struct {
	existing, wanted *corev1.Service
	// fields names the parts of the Service that differ, for use in the event.
	fields []string
}

// PlanRepair returns a Repair if the Service selects the wrong pods, has extra ports, requests the wrong address, or
// has source ranges that another client has changed. Otherwise it returns nil.
func PlanRepair(existing, wanted *corev1.Service) *Repair {
	r := &Repair{existing: existing, wanted: wanted}
	if inventory.RequestedAddress(existing) != inventory.RequestedAddress(wanted) {
		r.fields = append(r.fields, "address")
	}
	if !maps.Equal(existing.Spec.Selector, wanted.Spec.Selector) {
		r.fields = append(r.fields, "selector")
	}
	if slices.ContainsFunc(existing.Spec.Ports, func(port corev1.ServicePort) bool { return !hasPort(wanted, port) }) {
		r.fields = append(r.fields, "ports")
	}
	// If the hash differs too, the admin has changed the settings, which calls for an ordinary update and not a repair.
	const hash = v1alpha1.MetadataHashAnnotation
	isByAdmin := existing.Annotations[hash] != "" && existing.Annotations[hash] != wanted.Annotations[hash]
	if !isByAdmin && !slices.Equal(existing.Spec.LoadBalancerSourceRanges, wanted.Spec.LoadBalancerSourceRanges) {
		r.fields = append(r.fields, sourceRangesField)
	}
	if len(r.fields) == 0 {
		return nil
	}
	return r
}

const sourceRangesField = "source ranges"

// Event returns the event that reports the repair.
func (r *Repair) Event() reason.Reason {
	return *reason.Errorf(reason.ServiceUnexpected,
		"another client changed the %s of Service %s/%s, and the change was reverted",
		strings.Join(r.fields, " and the "), r.existing.Namespace, r.existing.Name)
}

// Repair applies a repair to the Service.
func (w Writer) Repair(ctx context.Context, r *Repair) error {
	// Compute the patch against the live object, because the caches drop a selector that is too long.
	stored := &corev1.Service{}
	key := client.ObjectKeyFromObject(r.existing)
	if err := w.Live.Get(ctx, key, stored); err != nil {
		return fmt.Errorf("repair Service %s: %w", key, err)
	}
	repaired := stored.DeepCopy()
	metav1.SetMetaDataAnnotation(&repaired.ObjectMeta, v1alpha1.AddressAnnotation,
		inventory.RequestedAddress(r.wanted).String())
	repaired.Spec.Selector = r.wanted.Spec.Selector
	repaired.Spec.Ports = r.wanted.Spec.Ports
	repaired.Spec.AllocateLoadBalancerNodePorts = new(false)
	if slices.Contains(r.fields, sourceRangesField) {
		repaired.Spec.LoadBalancerSourceRanges = r.wanted.Spec.LoadBalancerSourceRanges
	}
	patch := client.MergeFromWithOptions(stored, client.MergeFromWithOptimisticLock{})
	if err := w.Client.Patch(ctx, repaired, patch, client.FieldOwner(v1alpha1.Manager)); err != nil {
		return fmt.Errorf("repair Service %s: %w", key, inventory.DeniedWrite(Kind.Kind, key.Name, err))
	}
	return nil
}
