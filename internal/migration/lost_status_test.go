package migration

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/move"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/state/store"
)

// withLostMemory returns a cluster in which mon a has its global IP, and whose status has nothing of Rook's memory.
func withLostMemory(t *testing.T) (*aCluster, *loop) {
	t.Helper()
	c := newCluster(t)
	mon := &appsv1.Deployment{}
	require.NoError(t, c.world.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: "rook-ceph-mon-a"}, mon))
	mon.Spec.Template.Spec.Containers[0].Args = []string{"--public-addr=242.0.0.1"}
	require.NoError(t, c.world.Update(t.Context(), mon))
	object := store.NewObject(inventory.Cluster{Namespace: ns, Name: "my-cluster"})
	require.NoError(t, c.world.Get(t.Context(), client.ObjectKeyFromObject(object), object))
	require.NoError(t, store.SetStatus(object, v1alpha1.CephClusterAddressesStatus{}))
	require.NoError(t, c.world.Status().Update(t.Context(), object))
	leader := c.leader()
	c.passes(0)
	return c, leader
}

func readLive(t *testing.T, leader *loop) method.Input {
	t.Helper()
	in, err := ReadInput(t.Context(), leader.live, ns, leader.settings, leader.now())
	require.NoError(t, err)
	return in
}

func TestMovedMonStaysOutdatedIfTheStatusIsLostDuringTheNextMove(t *testing.T) {
	_, leader := withLostMemory(t)
	in := readLive(t, leader)
	mon := in.Mons()[1]
	end := method.Step{Action: move.EndMove, Daemon: mon.Daemon, Data: inventory.Move{To: mon.Export.GlobalIP}}
	require.NoError(t, move.Method{}.Execute(t.Context(), leader.writer, in, end))
	require.Equal(t, 2, readLive(t, leader).List.Stale)
}

func TestAllMonsCountAsOutdatedIfTheStatusIsLostDuringARollback(t *testing.T) {
	c, leader := withLostMemory(t)
	namespace := &corev1.Namespace{}
	require.NoError(t, c.world.Get(t.Context(), client.ObjectKey{Name: ns}, namespace))
	namespace.Labels[v1alpha1.RollbackLabel] = "true"
	require.NoError(t, c.world.Update(t.Context(), namespace))
	require.Equal(t, 3, readLive(t, leader).List.Stale)
}
