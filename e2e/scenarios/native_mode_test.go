package scenarios_test

import (
	"context"
	"maps"
	"net"
	"net/netip"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// In its multiClusterService mode, Rook exports the Services itself and resolves their addresses by DNS.
// rook-clusterset takes such a cluster over when the mode is disabled, and leaves it alone when it is enabled again.
func TestMultiClusterServiceMode(t *testing.T) {
	c := shared.newNamespace(t, 1, true)
	c.createCephCluster(func(spec map[string]any) {
		spec["network"] = map[string]any{"multiClusterService": map[string]any{"enabled": true, "clusterID": "east"}}
	})
	c.startOperator(func(o *rookstandin.Options) { o.Lookup = c.resolve })
	c.waitForRook()
	c.waitForGlobalIPs(3)
	c.requireExports(false)
	c.waitUntil("an event reports the mode", func() bool { return slices.Contains(c.events(), "NetworkUnsupported") })
	before := c.daemonAddresses()

	c.setMultiClusterService(false)
	c.requireExports(true)
	c.reconcile()
	require.Equal(t, before, c.daemonAddresses())
	c.waitUntil("status reports no fault", func() bool { return c.status().Code == 0 })

	c.setMultiClusterService(true)
	c.waitForGlobalIPs(3)
	require.Equal(t, before, c.daemonAddresses())
}

// resolve asks the DNS server of the clusterset.
func (c *cluster) resolve(ctx context.Context, name string) (netip.Addr, error) {
	resolver := net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, c.World.MCS.DNSAddr())
	}}
	found, err := resolver.LookupNetIP(ctx, "ip4", name+".")
	if err != nil {
		return netip.Addr{}, err
	}
	return found[0], nil
}

func (c *cluster) setMultiClusterService(enabled bool) {
	c.t.Helper()
	c.patchCephCluster(
		map[string]any{"network": map[string]any{"multiClusterService": map[string]any{"enabled": enabled}}})
	c.reconcile()
}

// daemonAddresses returns the address of each mon and OSD.
func (c *cluster) daemonAddresses() map[string]netip.Addr {
	all := c.Ceph.OSDMap()
	maps.Copy(all, c.endpoints())
	return all
}

// requireExports waits until rook-clusterset, or Rook, manages each ServiceExport and each Service of an OSD.
func (c *cluster) requireExports(managed bool) {
	c.t.Helper()
	c.waitUntil("all exports have the right owner", func() bool {
		services := &corev1.ServiceList{}
		require.NoError(c.t,
			c.World.Plane.Client.List(c.t.Context(), services, client.InNamespace(c.Namespace),
				client.MatchingLabels{"app": "rook-ceph-osd"}))
		objects := []client.Object{}
		for _, export := range c.exports() {
			objects = append(objects, &export)
		}
		for i := range services.Items {
			objects = append(objects, &services.Items[i])
		}
		return len(objects) == 9 && !slices.ContainsFunc(objects, func(o client.Object) bool {
			isManaged := o.GetLabels()["app.kubernetes.io/managed-by"] == "rook-clusterset" &&
				len(o.GetOwnerReferences()) == 0
			return isManaged != managed
		})
	})
}
