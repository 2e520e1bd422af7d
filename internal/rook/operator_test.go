package rook_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestServiceAccount(t *testing.T) {
	for username, want := range map[string]types.NamespacedName{
		"system:serviceaccount:rook-ceph:rook-ceph-system": {Namespace: "rook-ceph", Name: "rook-ceph-system"},
		"system:serviceaccount::rook-ceph-system":          {},
		"system:serviceaccount:rook-ceph":                  {},
		"rook-ceph:rook-ceph-system":                       {},
		"kubernetes-admin":                                 {},
		"":                                                 {},
	} {
		require.Equal(t, want, rook.ServiceAccount(username), username)
	}
}

func TestRunsOperator(t *testing.T) {
	for name, c := range map[string]struct {
		deployment string
		want       bool
	}{
		"Rook's manifests": {`{metadata: {name: rook-ceph-operator}}`, true},
		"a name prefix": {
			`{metadata: {name: x-rook-ceph-operator}, spec: {template: {metadata: {labels: {app: ` +
				`rook-ceph-operator}}}}}`, true,
		},
		"other labels": {
			`{metadata: {name: storage}, spec: {template: {spec: {containers: [{args: [ceph, operator]}]}}}}`, true,
		},
		"the whole command": {
			`{metadata: {name: storage}, spec: {template: {spec: {containers: [{}, {command: [rook, ceph], args: ` +
				`[operator]}]}}}}`, true,
		},
		"the toolbox": {
			`{metadata: {name: rook-ceph-tools}, spec: {template: {spec: {containers: [{command: [/bin/bash]}]}}}}`,
			false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := &appsv1.Deployment{}
			require.NoError(t, yaml.UnmarshalStrict([]byte(c.deployment), d))
			require.Equal(t, c.want, rook.RunsOperator(d))
		})
	}
}

func TestAccountOf(t *testing.T) {
	d := &appsv1.Deployment{}
	d.Namespace = "rook-ceph"
	require.Equal(t, types.NamespacedName{Namespace: "rook-ceph", Name: "default"}, rook.AccountOf(d))
	d.Spec.Template.Spec = corev1.PodSpec{ServiceAccountName: "renamed"}
	require.Equal(t, types.NamespacedName{Namespace: "rook-ceph", Name: "renamed"}, rook.AccountOf(d))
}
