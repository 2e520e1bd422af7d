package keeper

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestReloadConfigMapIsControlledByTheCephCluster(t *testing.T) {
	var created *corev1.ConfigMap
	api := fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			created = o.DeepCopyObject().(*corev1.ConfigMap)
			return c.Create(ctx, o, opts...)
		},
	}).Build()
	require.NoError(t, New(nil, nil, api, api).RequestReconcile(t.Context(), fixture.TheCluster))
	require.Equal(t, []metav1.OwnerReference{inventory.ControlledBy(fixture.TheCluster)}, created.OwnerReferences)
	require.Equal(t, v1alpha1.Manager, created.Labels[v1alpha1.ManagedByLabel])
	err := api.Get(t.Context(), client.ObjectKeyFromObject(created), &corev1.ConfigMap{})
	require.True(t, apierrors.IsNotFound(err))
}
