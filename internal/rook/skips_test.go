package rook_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestOnlyTheValueTrueMakesRookIgnoreUpdates(t *testing.T) {
	for value, causes := range map[string]int{"true": 1, "false": 0} {
		cluster := &unstructured.Unstructured{}
		cluster.SetLabels(map[string]string{"do_not_reconcile": value})
		require.Len(t, rook.ReadSkips(cluster), causes)
	}
}

func TestTrimmedOperatorShowsWhichClustersItSkips(t *testing.T) {
	operator := &appsv1.Deployment{Namespace: "rook-ceph", Name: rook.OperatorName}
	operator.Spec.Template.Spec.Containers = []corev1.Container{
		{Env: []corev1.EnvVar{{Name: "ROOK_CURRENT_NAMESPACE_ONLY", Value: "true"}}},
	}
	skips := func(namespace string) []string {
		return rook.Settings{Operator: rook.TrimOperator(operator)}.Skips(namespace)
	}
	require.Empty(t, skips("rook-ceph"))
	require.Len(t, skips("other"), 1)
	operator.Spec.Replicas = new(int32(0))
	require.Len(t, skips("rook-ceph"), 1)
}
