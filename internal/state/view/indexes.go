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

// The indexes of the caches. Without them, the work for one daemon would grow with the number of all daemons.
const (
	// addressIndex finds the daemons that advertise an address.
	addressIndex = "global-ip"
	// osdIndex finds whether an OSD was prepared.
	osdIndex = "osd"
)

// Index adds the indexes for the built-in kinds. Those of other kinds are added when their CRDs are installed.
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

// advertised returns the address that a daemon advertises. The owner of the Deployment does not matter.
func advertised(d *appsv1.Deployment) []string {
	_, code := rook.Identify(d)
	if address, ok := rook.Address(d); ok && code == "" {
		return []string{address.String()}
	}
	return nil
}
