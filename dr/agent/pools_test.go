package agent

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// followerRig is a poolFollower in rook-ceph. readErr is the error of each read of a CephClient.
type followerRig struct {
	*poolFollower

	logged  strings.Builder
	readErr error
}

func newFollowerRig(t *testing.T, objects ...client.Object) *followerRig {
	t.Helper()
	scheme := runtime.NewScheme()
	require.NoError(t, errors.Join(corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)))
	r := &followerRig{}
	api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).WithInterceptorFuncs(interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object,
			_ ...client.GetOption,
		) error {
			if _, isOfRook := o.(*unstructured.Unstructured); isOfRook && r.readErr != nil {
				return r.readErr
			}
			return c.Get(ctx, key, o)
		},
	}).Build()
	r.poolFollower = &poolFollower{
		client: api, namespace: "rook-ceph", log: slog.New(slog.NewTextHandler(&r.logged, nil)), metrics: &collector{},
		work: func(context.Context, []string, func(context.Context) bool) { t.Fatal("the agent has no pools") },
	}
	return r
}

func markedPV(rookNamespace string) *corev1.PersistentVolume {
	pv := &corev1.PersistentVolume{
		Name: "pvc-1", Annotations: map[string]string{v1alpha1.SnapshotIntervalAnnotation: "5m"},
	}
	pv.Spec.CSI = &corev1.CSIPersistentVolumeSource{VolumeAttributes: map[string]string{"clusterID": rookNamespace}}
	return pv
}

func TestAnAgentWithoutPoolsIdlesQuietly(t *testing.T) {
	for name, readErr := range map[string]error{"no CephClient": nil, "no CRD": &meta.NoKindMatchError{}} {
		t.Run(name, func(t *testing.T) {
			unprotected := markedPV("rook-ceph")
			unprotected.Name, unprotected.Annotations = "pvc-2", nil
			r := newFollowerRig(t, markedPV("another-ceph"), unprotected)
			r.readErr = readErr
			for range 2 {
				require.NoError(t, r.follow(t.Context()))
			}
			require.NotZero(t, r.metrics.ended, "VolumeAgentMissing must not fire")
			require.Equal(t, 1, strings.Count(r.logged.String(), "\n"))
		})
	}
}

func TestIdlingIsNoRoundIfVolumesAreProtected(t *testing.T) {
	r := newFollowerRig(t, markedPV("rook-ceph"))
	require.ErrorContains(t, r.follow(t.Context()), "Run connect")
	require.Zero(t, r.metrics.ended)
}

func TestAnUnreadableCephClientIsNoReasonToIdle(t *testing.T) {
	r := newFollowerRig(t)
	r.readErr = errors.New("the API server is down")
	require.Error(t, r.follow(t.Context()))
	require.Zero(t, r.metrics.ended)
}

func TestAnIdleAgentStopsGuardingFormerStandbyPVCs(t *testing.T) {
	list := &v1alpha1.StandbyClaims{
		Namespace: "rook-ceph", Name: v1alpha1.AgentName, Volumes: map[string]string{"shop/data": "pvc-1"},
	}
	r := newFollowerRig(t, list)
	require.NoError(t, r.follow(t.Context()))
	stored := &v1alpha1.StandbyClaims{}
	require.NoError(t, r.client.Get(t.Context(), client.ObjectKeyFromObject(list), stored))
	require.Empty(t, stored.Volumes)
}

func TestTheAgentStartsAfreshWhenItsCephClientChanges(t *testing.T) {
	caps := map[string]any{"mgr": "profile rbd pool=a", "osd": "profile rbd pool=a, profile rbd pool=ec"}
	user := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "ceph.rook.io/v1", "kind": "CephClient",
		"metadata": map[string]any{"namespace": "rook-ceph", "name": v1alpha1.AgentName},
		"spec":     map[string]any{"caps": caps},
	}}
	r := newFollowerRig(t, user)
	set := func(value any, path ...string) error {
		return errors.Join(unstructured.SetNestedField(user.Object, value, path...), r.client.Update(t.Context(), user))
	}
	changes := []func() error{
		func() error { return set("profile rbd pool=b, profile rbd pool=a", "spec", "caps", "mgr") },
		func() error { return set(int64(2), "status", "observedGeneration") },
		func() error { return r.client.Delete(t.Context(), user) },
	}
	var started [][]string
	r.work = func(ctx context.Context, pools []string, isCurrent func(context.Context) bool) {
		require.True(t, isCurrent(ctx))
		require.NoError(t, changes[len(started)]())
		started = append(started, pools)
		r.readErr = errors.New("the API server is down")
		require.True(t, isCurrent(ctx))
		r.readErr = nil
		require.False(t, isCurrent(ctx))
	}
	require.NoError(t, r.follow(t.Context()))
	require.Equal(t, [][]string{{"a"}, {"a", "b"}, {"a", "b"}}, started)
	require.Contains(t, r.logged.String(), "idles")
}

func TestWorkEndsWithItsPools(t *testing.T) {
	r := newFollowerRig(t)
	o := &options{Pools: []string{"a"}, period: maxPeriod}
	o.work(t.Context(), r.client, r.log, r.metrics, t.TempDir(), func(context.Context) bool { return false })
	require.Zero(t, r.metrics.ended)
}
