package mcsstandin

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestDeniedNamespaces(t *testing.T) {
	for namespace, denied := range map[string]bool{
		"rook-ceph": false, "openshift": true, "openshift-storage": false, "openshift-rook": true, "openshifted": false,
		"kube-system": true,
	} {
		s := newTestStandin(t, Options{Release: V024})
		got, err := s.denies(t.Context(), namespace)
		require.NoError(t, err)
		require.Equal(t, denied, got, namespace)
		s.options.Release = V019
		got, err = s.denies(t.Context(), namespace)
		require.NoError(t, err)
		require.False(t, got, "0.19 denies no namespace")
	}
}

func TestExportIsDeniedAfterARestartOfTheAgent(t *testing.T) {
	s := newTestStandin(t, Options{Release: V024}, export("e1"), service("s1"))
	s.reconcileOnce(t)
	require.Equal(t, metav1.ConditionTrue, s.conditionOf(t, "Valid").Status)

	config := &corev1.ConfigMap{Namespace: OperatorNamespace, Name: AgentConfigMap}
	config.Data = map[string]string{"import-namespace-deny-list": "rook-"}
	require.NoError(t, s.client.Create(t.Context(), config))
	s.reconcileOnce(t)
	require.Equal(t, metav1.ConditionTrue, s.conditionOf(t, "Valid").Status, "the agent has not read it yet")

	s.RestartLighthouse(0)
	s.reconcileOnce(t)
	valid := s.conditionOf(t, "Valid")
	require.Equal(t, metav1.ConditionFalse, valid.Status)
	require.Equal(t, "RestrictedNamespace", valid.Reason)
	require.Equal(t, `Service in namespace "rook-ceph" cannot be exported due to namespace restriction`, valid.Message)
	require.Equal(t, first, s.ingressIP(t), "Globalnet also allocates an address for a denied export")
}

func TestServiceImportOfADualStackServiceHasBothAddresses(t *testing.T) {
	dual := service("s1")
	dual.Spec.ClusterIPs = []string{dual.Spec.ClusterIP, "fd00:10:96::a"}
	s := newTestStandin(t, Options{Release: V024}, export("e1"), dual)
	s.reconcileOnce(t)
	require.Equal(t, []string{first, "fd00:10:96::a"}, s.importIPs(t))
}
