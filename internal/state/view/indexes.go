package view

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// These cache indexes keep the cost of handling one daemon independent of the total number of daemons.
const (
	// addressIndex looks up Deployments by the address that they advertise.
	addressIndex = "global-ip"
	// osdIndex looks up the result of an OSD prepare Job by OSD ID.
	osdIndex = "osd"
)

// Index adds the cache indexes for Deployments and Services. Indexes for custom resources are added later, once their
// CRDs are installed.
func Index(ctx context.Context, cached client.FieldIndexer) error {
	return errors.Join(
		index(ctx, cached, &appsv1.Deployment{}, addressIndex, advertised),
		index[client.Object](ctx, cached, &appsv1.Deployment{}, resolver.MonIndex, resolver.IndexMons),
		index[client.Object](ctx, cached, &corev1.Service{}, resolver.MonIndex, resolver.IndexMons),
	)
}

func index[T client.Object](
	ctx context.Context, cached client.FieldIndexer, kind T, name string, keys func(T) []string,
) error {
	//nolint:forcetypeassert // The cache has one type.
	err := cached.IndexField(ctx, kind, name, func(o client.Object) []string { return keys(o.(T)) })
	if err != nil {
		return fmt.Errorf("index %T by %s: %w", kind, name, err)
	}
	return nil
}

// advertised returns the addressIndex key of a Deployment, which is the address that its daemon advertises. It doesn't
// check who owns the Deployment.
func advertised(d *appsv1.Deployment) []string {
	_, code := rook.Identify(d)
	if address, ok := rook.Address(d); ok && code == "" {
		return []string{address.String()}
	}
	return nil
}
