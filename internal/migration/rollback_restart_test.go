package migration

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

// The status of the CephCluster is healthy in each case, because Ceph takes seconds to notice that an OSD has stopped.
func TestRollbackWaitsForTheOSDThatHasJustGotItsPodIP(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(status *appsv1.DeploymentStatus, now time.Time)
		want   reason.Code
	}{
		"it has been available for long": {func(*appsv1.DeploymentStatus, time.Time) {}, reason.PodIPRestored},
		"it restarts": {
			func(status *appsv1.DeploymentStatus, _ time.Time) { status.AvailableReplicas = 0 }, reason.Unavailable,
		},
		"it has just become available": {
			func(status *appsv1.DeploymentStatus, now time.Time) {
				status.Conditions = []appsv1.DeploymentCondition{{
					Type: appsv1.DeploymentAvailable, Status: corev1.ConditionTrue,
					LastTransitionTime: metav1.NewTime(now),
				}}
			},
			reason.Settling,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c, ctx := newCluster(t), t.Context()
			leader := c.leader()
			c.passes(0)
			c.passes(time.Hour)
			namespace, first, next := &corev1.Namespace{}, &appsv1.Deployment{}, &appsv1.Deployment{}
			require.NoError(t, c.world.Get(ctx, client.ObjectKey{Name: ns}, namespace))
			namespace.Labels[v1alpha1.RollbackLabel] = "true"
			require.NoError(t, c.world.Update(ctx, namespace))
			require.NoError(t, c.world.Get(ctx, client.ObjectKey{Namespace: ns, Name: "rook-ceph-osd-1"}, next))
			next.Spec.Template.Spec.Containers[0].Args = []string{"--public-addr=242.0.1.1"}
			require.NoError(t, c.world.Update(ctx, next))
			require.NoError(t, c.world.Get(ctx, client.ObjectKey{Namespace: ns, Name: "rook-ceph-osd-0"}, first))
			tc.change(&first.Status, leader.now())
			require.NoError(t, c.world.Status().Update(ctx, first))

			_, why := Next(readLive(t, leader))
			require.Equal(t, tc.want, why.Code, why.Detail)
		})
	}
}
