package rookstandin

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/ceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin/shapes"
)

// The tests in this file repeat what Rook 1.20.6 did while mons were moved by hand.

// movedCluster is a cluster whose mons a, b and c were created at 10.96.0.1 to 10.96.0.3.
type movedCluster struct {
	*fakeCluster
	t    *testing.T
	rook *Model
	ceph *ceph.Cluster
}

func newMovedCluster(t *testing.T, monTimeout string) *movedCluster {
	t.Helper()
	c := &movedCluster{fakeCluster: newFakeCluster(t, nil), t: t, ceph: ceph.New()}
	c.createCluster(t, func(spec map[string]any) {
		spec["healthCheck"] = map[string]any{
			"daemonHealth": map[string]any{"mon": map[string]any{"timeout": monTimeout}},
		}
	})
	var err error
	c.rook, err = NewModel(t.Context(), Options{Client: c.client, AssumePods: c.client, Ceph: c.ceph})
	require.NoError(t, err)
	require.NoError(t, c.rook.Reconcile(t.Context()))
	require.False(t, c.rook.NeedsReconcile())
	return c
}

func (c *movedCluster) clusterIP(id string) string {
	return stored(c.t, c.fakeCluster, shapes.MonResource(id), &corev1.Service{}).Spec.ClusterIP
}

func (c *movedCluster) writeList(id string) {
	list := c.endpoints(c.t)
	list.Data["data"] = strings.Replace(list.Data["data"], c.clusterIP(id), globalOf(c.clusterIP(id)), 1)
	require.NoError(c.t, c.rook.Client().Update(c.t.Context(), list))
}

// move moves a mon to its global IP with an init container in its Deployment.
func (c *movedCluster) move(id string) {
	to := globalOf(c.clusterIP(id))
	c.ceph.StopMon(id)
	for range 3 {
		c.ceph.StepMove(id, netip.MustParseAddr(to), false)
	}
	d := c.deployment(c.t, shapes.MonResource(id))
	pod := &d.Spec.Template.Spec
	for _, args := range [][]string{pod.InitContainers[1].Args, pod.Containers[0].Args} {
		for i := range args {
			args[i] = strings.Replace(args[i], c.clusterIP(id), to, 1)
		}
	}
	pod.InitContainers = append(pod.InitContainers, corev1.Container{Name: "move"})
	require.NoError(c.t, c.rook.Client().Update(c.t.Context(), d))
	require.Len(c.t, c.ceph.InQuorum(), 3)
}

func (c *movedCluster) checkHealth(times int) {
	for range times {
		require.NoError(c.t, c.rook.CheckHealth(c.t.Context()))
	}
}

func (c *movedCluster) count(event Event) int { return c.rook.Operator().Journal().Count(event) }

// copies returns the text of each object that repeats the addresses of the mons.
func (c *movedCluster) copies() map[string]string {
	connection := &unstructured.Unstructured{}
	connection.SetGroupVersionKind(CephConnectionKind)
	monitors, _, _ := unstructured.NestedStringSlice(
		stored(c.t, c.fakeCluster, "rook-ceph", connection).Object, "spec", "monitors")
	token := stored(c.t, c.fakeCluster, "cluster-peer-token-my-cluster", &corev1.Secret{})
	return map[string]string{
		"Secret":         shapes.SecretText(stored(c.t, c.fakeCluster, ConfigSecret, &corev1.Secret{}), "mon_host"),
		"CephConnection": strings.Join(monitors, ","),
		"EndpointSlice":  stored(c.t, c.fakeCluster, shapes.ActiveMons+"ipv4", &discoveryv1.EndpointSlice{}).String(),
		"token":          decoded(c.t, string(token.Data["token"])),
	}
}

func TestMonCheckGoesByNames(t *testing.T) {
	c := newMovedCluster(t, "60s")
	c.writeList("a")
	c.ceph.StopMon("a")
	c.checkHealth(1)
	require.Equal(t, "a", c.endpoints(t).Data["outOfQuorum"])
	c.move("a")
	c.checkHealth(200)
	require.Empty(t, c.endpoints(t).Data["outOfQuorum"])
	require.Zero(t, c.count(FailoverStarted))
	require.False(t, c.rook.NeedsReconcile(), "no change of the list or the Deployment starts a reconcile")
	require.Contains(t, c.endpoints(t).Data["data"], "a=242.0.0.1:6789", "Rook writes no old address back")
	require.Equal(t, "10.96.0.1:6789", c.rook.Operator().Memory()["a"].String())
}

func TestReloadAfterAllMonsHaveMoved(t *testing.T) {
	c := newMovedCluster(t, "1s")
	for _, id := range []string{"a", "b", "c"} {
		c.checkHealth(1)
		c.writeList(id)
		c.move(id)
	}
	for range 10 {
		require.ErrorIs(t, c.rook.CheckHealth(t.Context()), ceph.ErrNoAnswer)
	}
	require.Zero(t, c.count(FailoverStarted))
	for object, text := range c.copies() {
		require.NotContains(t, text, "242.0.0.", object)
	}

	require.NoError(t, c.rook.Reconcile(t.Context()))
	c.checkHealth(1)
	for object, text := range c.copies() {
		require.NotContains(t, text, "10.96.", object)
		require.Contains(t, text, "242.0.0.3", object)
	}
	template := c.deployment(t, "rook-ceph-mon-a").Spec.Template
	require.Len(t, template.Spec.InitContainers, 2, "Rook removes an init container from the Deployment")
	require.True(t, c.rook.NeedsReconcile(), "the changed token starts a second reconcile")
	require.NoError(t, c.rook.Reconcile(t.Context()))
	require.Equal(t, template, c.deployment(t, "rook-ceph-mon-a").Spec.Template)
	require.False(t, c.rook.NeedsReconcile())
}

func TestReconcileBetweenTheListAndTheMove(t *testing.T) {
	for name, tc := range map[string]struct {
		first            func(*movedCluster, string)
		argument, monmap string
	}{
		"the list comes first": {(*movedCluster).writeList, "242.0.0.1", "10.96.0.1"},
		"the move comes first": {(*movedCluster).move, "10.96.0.1", "242.0.0.1"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newMovedCluster(t, "1s")
			tc.first(c, "a")
			require.NoError(t, c.rook.Reconcile(t.Context()))
			c.checkHealth(10)
			pod := c.deployment(t, "rook-ceph-mon-a").Spec.Template.Spec
			require.Equal(t, tc.argument, ceph.PublicAddr(pod.Containers, "mon").String())
			require.Contains(t, c.copies()["token"], tc.argument)
			require.Equal(t, tc.monmap, c.ceph.Monmap()["a"].String())
			require.Len(t, c.ceph.InQuorum(), 3)
			require.Zero(t, c.count(FailoverStarted))
		})
	}
}

func TestReloadOmitsAMonOutOfQuorumForAMoment(t *testing.T) {
	c := newMovedCluster(t, "60s")
	c.ceph.Kill("a")
	c.checkHealth(1)
	c.ceph.Revive("a")
	var members []string
	c.setAdmission(func(_ client.WithWatch, o client.Object) error {
		if secret, ok := o.(*corev1.Secret); ok && secret.Name == ConfigSecret {
			members = append(members, shapes.SecretText(secret, "mon_initial_members"))
		}
		return nil
	})
	require.NoError(t, c.rook.Reconcile(t.Context()))
	require.Equal(t, []string{"b,c", "a,b,c"}, members)
}

func TestMonTimeout(t *testing.T) {
	for timeout, failovers := range map[string]int{"1s": 1, "0": 0, "0s": 0} {
		t.Run(timeout, func(t *testing.T) {
			c := newMovedCluster(t, timeout)
			c.ceph.Kill("a")
			c.checkHealth(10)
			require.Equal(t, failovers, c.count(FailoverStarted))
		})
	}
}
