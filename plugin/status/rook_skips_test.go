package status

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestPlanNamesWhatKeepsRookFromReconciling(t *testing.T) {
	operator := func(replicas int32) []client.Object {
		return []client.Object{&appsv1.Deployment{
			Namespace: "rook-ceph", Name: rook.OperatorName,
			Labels: map[string]string{rook.OperatorLabel: "rook"}, Spec: appsv1.DeploymentSpec{Replicas: &replicas},
		}}
	}
	second := kube.Named(kube.CephCluster.WithVersion("v1"), "rook-ceph", "second")
	for want, s := range map[string]setup{
		"spec.cleanupPolicy.confirmation is set":      {spec: "cleanupPolicy: {confirmation: yes-really-destroy-data}"},
		"spec.dataDirHostPath is /etc/ceph":           {spec: "dataDirHostPath: /etc/ceph/"},
		"another CephCluster, second":                 {more: []client.Object{second}},
		"rook-ceph/rook-ceph-operator has 0 replicas": {more: operator(0)},
	} {
		t.Run(want, func(t *testing.T) {
			s.label = "none"
			require.Contains(t, s.ask(t).plan, want)
		})
	}
	usual := setup{
		label: "none", spec: "cleanupPolicy: {confirmation: ''}, dataDirHostPath: /var/lib/rook", more: operator(1),
	}
	require.NotContains(t, usual.ask(t).plan, reason.RookSkipsCluster.Sentence())
}
