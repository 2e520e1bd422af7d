package rookstandin

import (
	"context"
	"fmt"
	"net/netip"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// ensureMonService creates or updates the Service of a mon, and returns its ClusterIP. If the Service of an existing
// mon is missing, Rook requests the address of the mon as its ClusterIP.
func (o *Operator) ensureMonService(ctx context.Context, m mon) (netip.Addr, error) {
	v := o.monValues(m)
	if m.endpoint.Addr().IsValid() {
		err := o.write.get(ctx, o.cluster.Namespace, shapes.MonResource(m.id), &corev1.Service{})
		if apierrors.IsNotFound(err) {
			v["clusterIP"] = m.endpoint.Addr().String()
		}
	}
	return o.createOrUpdateService(ctx, shapes.Make[corev1.Service](o.cluster, "monService", v))
}

// createOrUpdateService creates the Service, or updates it without changing its ClusterIP.
func (o *Operator) createOrUpdateService(ctx context.Context, service *corev1.Service) (netip.Addr, error) {
	fresh := service.DeepCopy()
	err := o.write.create(ctx, service)
	if apierrors.IsAlreadyExists(err) {
		existing := &corev1.Service{}
		if err = o.write.get(ctx, fresh.Namespace, fresh.Name, existing); err == nil {
			service = fresh
			service.ResourceVersion, service.Spec.ClusterIP = existing.ResourceVersion, existing.Spec.ClusterIP
			err = o.write.update(ctx, service)
		}
	}
	if err != nil {
		return netip.Addr{}, err
	}
	ip, err := netip.ParseAddr(service.Spec.ClusterIP)
	if err != nil {
		return netip.Addr{}, fmt.Errorf("service %s has no ClusterIP: %w", service.Name, err)
	}
	return ip, nil
}

// export exports a Service like Rook in native mode, and reads its address from DNS.
func (o *Operator) export(ctx context.Context, service string) (netip.Addr, error) {
	export := shapes.Make[unstructured.Unstructured](o.cluster, "serviceExport", shapes.Values{"name": service})
	if err := o.write.create(ctx, export); err != nil && !apierrors.IsAlreadyExists(err) {
		return netip.Addr{}, err
	}
	name := fmt.Sprintf("%s.%s.%s.svc.clusterset.local",
		o.cluster.Spec.Network.MultiClusterService.ClusterID, service, o.cluster.Namespace)
	var address netip.Addr
	err := o.try(ctx, o.options.Timing.LookupTries, o.options.Timing.LookupInterval, func() (err error) {
		address, err = o.options.Lookup(ctx, name)
		return err
	})
	if err != nil {
		return netip.Addr{}, fmt.Errorf("failed to get exported IP of service %q: %w", service, err)
	}
	return address, nil
}
