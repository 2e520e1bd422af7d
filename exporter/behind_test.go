package exporter

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// oldList is a cache with an old mon list.
type oldList struct {
	client.Reader
	list *corev1.ConfigMap
}

func (o oldList) Get(ctx context.Context, key client.ObjectKey, object client.Object, opts ...client.GetOption) error {
	if endpoints, ok := object.(*corev1.ConfigMap); ok && key.Name == rook.MonEndpointsName {
		o.list.DeepCopyInto(endpoints)
		return nil
	}
	return o.Reader.Get(ctx, key, object, opts...)
}

func TestMonIsNotForgottenIfTheCacheIsOld(t *testing.T) {
	for name, c := range map[string]struct {
		deployed bool
		list     string
		lives    bool
	}{
		"the cache has no Deployment of the mon":   {true, "b=242.0.0.2:6789", true},
		"the cache has a mon list without the mon": {false, "a=242.0.0.1:6789,b=242.0.0.2:6789", true},
		"the mon was deleted":                      {false, "b=242.0.0.2:6789", false},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoop(t, enabledNamespace(), cephClusterObject(nil), endpointsOf(c.list))
			l.record(rookDaemon(monA), inventory.Record{GlobalIP: addr("242.0.0.1"), Advertised: addr("242.0.0.1")})
			if c.deployed {
				l.create(deployment(monA, "242.0.0.1"))
			}
			behind := oldList{
				hides[*appsv1.Deployment, *appsv1.DeploymentList]{l.client}, endpointsOf("b=242.0.0.2:6789"),
			}
			l.readFrom(behind)
			l.reconcile()
			require.Equal(t, c.lives, l.export(monA).Advertised.IsValid())

			l.clock = noon.Add(2 * time.Hour)
			l.reconcile()
			l.clock = noon.Add(4 * time.Hour)
			l.reconcile()
			require.Equal(t, c.lives, l.export(monA).Exists)
		})
	}
}
