package scenarios_test

import (
	"context"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
)

// In its multiClusterService mode, Rook exports the Services itself and resolves their addresses by DNS.
// rook-clusterset takes such a cluster over when the mode is disabled, and leaves it alone when it is enabled again.
func TestMultiClusterServiceMode(t *testing.T) {
	c := newClusterInRooksMode(t)
	before := c.daemonAddresses()
	c.requireTakeoverAdvice("Enable the namespace first", "All addresses stay the same, and no mon stops")

	c.label("enabled", "true")
	c.waitUntil("an event reports the mode", func() bool { return slices.Contains(c.events(), "NetworkUnsupported") })
	c.requireTakeoverAdvice("To finish the takeover", "All addresses stay the same, and no mon stops")
	c.requireExports(false)
	c.waitUntilGuarded("rook-ceph-mon-a")
	c.waitUntilGuarded("rook-ceph-osd-0")
	templates := c.daemonTemplates()

	c.setMultiClusterService(false)
	c.requireExports(true)
	require.Equal(t, before, c.daemonAddresses())
	said, err := c.World.Run(t.Context(), "status", "-n", c.Namespace, "--wait")
	require.NoError(t, err)
	require.Zero(t, said.Code, "%+v", said)
	for name, template := range c.daemonTemplates() {
		hasRestarted := !equality.Semantic.DeepEqual(templates[name], template)
		require.Equal(t, strings.Contains(name, "osd"), hasRestarted, "%s has restarted", name)
	}

	c.setMultiClusterService(true)
	c.waitForGlobalIPs(3)
	require.Equal(t, before, c.daemonAddresses())
	c.requireTakeoverAdvice("To stay in Rook's mode instead")

	c.label("enabled", "false")
	for _, command := range [][]string{{"status"}, {"check", "--uninstall"}} {
		said, err = c.World.Run(t.Context(), append(command, "-n", c.Namespace)...)
		require.NoError(t, err)
		require.Zero(t, said.Code, "%s: %+v", command, said)
	}
	said, err = c.World.Run(t.Context(), "check", "-n", c.Namespace)
	require.NoError(t, err)
	require.NotContains(t, said.Out, "change-the-mode")
	said, err = c.World.Run(t.Context(), "status", "-A")
	require.NoError(t, err)
	require.NotContains(t, strings.Join(strings.Fields(said.Out), " "),
		"namespace "+c.Namespace+" "+reason.NamespaceDisabled.Sentence())
}

func TestTakeoverInTheWrongOrderRestoresTheAddresses(t *testing.T) {
	c := newClusterInRooksMode(t)
	before := c.daemonAddresses()

	c.setMultiClusterService(false)
	require.NotEqual(t, before, c.daemonAddresses(), "the OSDs lose their global IPs")
	c.requireTakeoverAdvice("Keep Rook's ServiceExports", `global IP now: osd "0", osd "1", osd "2".`,
		"rook-clusterset.io/migrate=false rook-clusterset.io/enabled=true")

	c.label("migrate", "false")
	c.label("enabled", "true")
	c.requireExports(true)
	require.Contains(t, c.plan(), "rook-clusterset.io/migrate=true")
	c.label("migrate", "true")
	c.waitForGlobalIPs(3)
	require.Equal(t, before, c.daemonAddresses())
}

// The example in Rook's design has no clusterID.
func TestRooksModeWithoutAClusterID(t *testing.T) {
	c := shared.newNamespace(t, 1, false)
	c.createCephCluster(func(spec map[string]any) {
		spec["network"] = map[string]any{"multiClusterService": map[string]any{"enabled": true}}
	})
	c.startOperator(reportsHealth, func(o *rookstandin.Options) { o.Lookup = c.resolve })
	c.waitUntil("an event reports it", func() bool { return slices.Contains(c.events(), "RooksModeWithoutID") })
	for _, command := range []string{"plan", "status", "check"} {
		said, err := c.World.Run(t.Context(), command, "-n", c.Namespace)
		require.NoError(t, err)
		require.Equal(t, 1, said.Code, "%s: %+v", command, said)
		out := strings.Join(strings.Fields(said.Out), " ")
		require.Contains(t, out, "Rook never creates a mon", command)
		require.Contains(t, out, "first enable the namespace", command)
		require.NotContains(t, out, "restarts each OSD", command)
	}

	c.label("enabled", "true")
	c.setMultiClusterService(false)
	c.waitForGlobalIPs(3)
}

// newClusterInRooksMode returns a running cluster with multiClusterService, whose namespace isn't enabled.
func newClusterInRooksMode(t *testing.T) *cluster {
	t.Helper()
	c := shared.newNamespace(t, 1, false)
	c.createCephCluster(func(spec map[string]any) {
		spec["network"] = map[string]any{"multiClusterService": map[string]any{"enabled": true, "clusterID": "east"}}
	})
	c.startOperator(reportsHealth, func(o *rookstandin.Options) { o.Lookup = c.resolve })
	c.waitForRook()
	c.waitForGlobalIPs(3)
	return c
}

// requireTakeoverAdvice asserts that plan, status and check all print the texts, and no advice that harms a takeover.
func (c *cluster) requireTakeoverAdvice(texts ...string) {
	c.t.Helper()
	for command, code := range map[string]int{"plan": 0, "status": 1, "check": 1} {
		said, err := c.World.Run(c.t.Context(), command, "-n", c.Namespace)
		require.NoError(c.t, err)
		require.Equal(c.t, code, said.Code, "%s: %+v", command, said)
		out := strings.Join(strings.Fields(said.Out), " ")
		for _, text := range texts {
			require.Contains(c.t, out, text, command)
		}
		require.NotRegexp(c.t, `[Dd]elete (it|the export)|Remove the unsupported|stops the mons`, out, command)
	}
}

// daemonTemplates returns the pod template of each mon and OSD, by the name of its Deployment.
func (c *cluster) daemonTemplates() map[string]corev1.PodTemplateSpec {
	templates := map[string]corev1.PodTemplateSpec{}
	for name := range c.exports() {
		templates[name] = c.deployment(name).Spec.Template
	}
	return templates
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
