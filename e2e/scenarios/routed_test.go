package scenarios_test

import (
	"context"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rookstandin"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/world"
	"github.com/rook-clusterset/rook-clusterset/internal/state/peertoken"
	"github.com/rook-clusterset/rook-clusterset/plugin/check"
)

// routedOptions install no CRDs of the MCS API. The allowed ranges contain the networks of the cluster, so that a
// namespace can overlap them.
func routedOptions() world.Options {
	return world.Options{Settings: install.Settings{Range: install.Range{
		CIDRs: []string{"10.0.0.0/8", "192.168.0.0/16", "fd00:200::/32"}, PodCIDRs: []string{"10.244.0.0/16"},
	}}}
}

func TestNewRoutedCluster(t *testing.T) {
	c := routed.newNamespaceWithRange(t, "10.200.1.0/24", true)
	c.createRookDeployment()
	c.createCephCluster()
	stopOperator := c.startStoppableOperator(reportsHealth)
	want := map[string]string{
		"mon-a": "10.200.1.1", "mon-b": "10.200.1.2", "mon-c": "10.200.1.3",
		"osd-0": "10.200.1.32", "osd-1": "10.200.1.33", "osd-2": "10.200.1.34",
	}

	c.step("mons and OSDs are created with the addresses of their blocks", func(t *testing.T) {
		c.waitForRook()
		c.waitForGlobalIPs(3)
		c.waitForAddresses(want)
		require.Empty(t, c.Recorder.StaleClusterIPs(), "no object had a mon at its ClusterIP after its creation")
		c.requireCopies("EndpointSlice rook-ceph-active-mons-ipv4", "CephConnection "+c.Namespace)
		c.waitUntilReady()
	})
	c.step("status prints what the quick start shows", func(t *testing.T) {
		said, err := c.World.Run(t.Context(), "status", "-n", c.Namespace, "--wait")
		require.NoError(t, err)
		c.requireDocumentedOutput("docs/get-started/quick-start.md", said.Out)
	})
	c.step("a mgr and an MDS get addresses of their block", func(*testing.T) {
		// The mgr comes first, so that the addresses are not in the order of the names.
		c.label("mgr", "true")
		want["mgr-a"] = "10.200.1.11"
		c.waitForAddresses(want)
		c.label("cephfs", "true")
		want[strings.TrimPrefix(c.createDaemon("cephfs/v1.20.6").Name, "rook-ceph-")] = "10.200.1.12"
		c.waitForAddresses(want)
		c.waitUntilReady()
	})
	c.step("each Service leads to the pod of its daemon, and has no node port", c.servicesSelectTheirDaemons)
	c.step("these Services can't be deleted by accident", c.balancersAreGuarded)
	c.step("the commands and the metrics show the addresses", func(t *testing.T) {
		c.commandsShow(t, want)
	})
	c.step("the leader restores an emptied status, and no daemon changes", func(t *testing.T) {
		before := c.templates()
		for daemon := range want {
			c.emptyStatus(daemon)
		}
		c.waitForAddresses(want)
		require.Equal(t, before, c.templates())
	})
	c.step("after ten failovers, the first peer token has two living mons", c.keepsFirstPeerToken)
	c.step("a peer's token counts as outdated while it still has one living mon", c.reportsOutdatedToken)
	c.step("a restored namespace gets the same addresses", func(t *testing.T) {
		stopOperator()
		c.keepsAddressesInRestore(t)
	})
}

// startStoppableOperator starts Rook's operator, and returns a function that stops it.
func (c *cluster) startStoppableOperator(edit func(*rookstandin.Options)) (stop func()) {
	c.t.Helper()
	var options rookstandin.Options
	edit(&options)
	ctx, cancel := context.WithCancel(c.t.Context())
	c.t.Cleanup(cancel)
	require.NoError(c.t, c.StartOperator(ctx, options))
	return func() {
		cancel()
		c.Operator.Wait()
	}
}

func (c *cluster) servicesSelectTheirDaemons(t *testing.T) {
	daemons := c.daemons()
	for daemon, service := range c.loadBalancers() {
		var selected []string
		for name, d := range daemons {
			if labels.SelectorFromSet(service.Spec.Selector).Matches(labels.Set(d.Spec.Template.Labels)) {
				selected = append(selected, name)
			}
		}
		require.Equal(t, []string{daemon}, selected)
		require.Equal(t, new("rook-clusterset.io/routed"), service.Spec.LoadBalancerClass, daemon)
		require.Zero(t, service.Spec.HealthCheckNodePort, daemon)
		for _, port := range service.Spec.Ports {
			require.Zero(t, port.NodePort, daemon)
		}
	}
}

// commandsShow asserts that the commands work without the CRDs of the MCS API, and show the addresses of the daemons.
func (c *cluster) commandsShow(t *testing.T, want map[string]string) {
	var said statusOutput
	c.waitUntil("status reports no problem", func() bool { said = c.status(); return said.Code == 0 })
	shown := map[string]string{}
	for _, d := range said.Daemons {
		shown[d.Type+"-"+d.ID] = d.GlobalIP
	}
	require.Equal(t, want, shown)

	stored := c.addresses()
	require.Equal(t, want, stored.Daemons)
	require.Equal(t, "range", stored.Provider)
	require.Equal(t, c.cidr.String(), stored.CIDR)

	require.Regexp(t, `Addresses: In the range `+c.cidr.String()+`, the cluster needs 4 of the 10 `, c.plan())

	c.waitUntil("check warns only that the traffic is not encrypted", func() bool {
		report, _ := c.check("-n", c.Namespace)
		found := slices.DeleteFunc(report, func(r check.Result) bool { return r.Verdict == outcome.OK })
		return len(found) == 1 && found[0].Check == "encryption" && found[0].Verdict == outcome.Warning
	})

	for daemon := range want {
		series := `rook_clusterset_daemon_state{class="healthy",daemon="rook-ceph-` + daemon + `",namespace="` +
			c.Namespace + `",state="ok",target="global_ip"} 1`
		c.waitUntil("the metrics have "+series, func() bool { return strings.Contains(c.metrics(), series) })
	}
}

// keepsFirstPeerToken replaces the oldest mon ten times.
func (c *cluster) keepsFirstPeerToken(t *testing.T) {
	require.True(t, c.peerTokenIsRight())
	token, used := sets.New(c.peerToken()...), sets.New[netip.Addr]()
	for range 10 {
		oldest := slices.Min(slices.Collect(maps.Keys(c.endpoints())))
		c.replaceMon(oldest)
		living := sets.New(slices.Collect(maps.Values(c.endpoints()))...)
		require.GreaterOrEqual(t, living.Intersection(token).Len(), 2, "after the failover of mon %s", oldest)
		used = used.Union(living)
	}
	require.Len(t, used, 4)
}

func (c *cluster) reportsOutdatedToken(t *testing.T) {
	record := peertoken.Record{Peer: "west", Pool: "mirrored"}
	for _, address := range c.endpoints() {
		record.Mons = append(record.Mons, netip.AddrPortFrom(address, 3300))
	}
	for i, want := range []metav1.ConditionStatus{metav1.ConditionTrue, metav1.ConditionFalse} {
		record.Mons[i] = netip.AddrPortFrom(netip.AddrFrom4([4]byte{192, 0, 2, byte(i)}), 3300)
		require.NoError(t, peertoken.Store(t.Context(), c.World.Plane.Client, c.Namespace, record))
		c.waitUntil("PeersUpToDate is "+string(want), func() bool {
			conditions := c.addresses().Conditions
			return meta.IsStatusConditionPresentAndEqual(conditions, v1alpha1.ConditionPeersUpToDate, want)
		})
	}
}

// replaceMon makes Rook replace a mon, and waits until its address is free.
func (c *cluster) replaceMon(id string) {
	c.t.Helper()
	// Rook reverts a failover that takes too long, as on a slow machine.
	c.waitUntil("Rook has replaced mon "+id, func() bool { return c.Operator.FailOver(c.t.Context(), id) == nil })
	c.waitUntil("its address is free", func() bool { return c.loadBalancer("mon-"+id) == nil })
	c.waitForGlobalIPs(3)
}

func TestMigrationToRoutedAddresses(t *testing.T) {
	c := routed.newNamespaceWithRange(t, "10.200.2.0/24", false)
	c.migrate()
	c.waitUntilReady()
	c.waitUntil("only the Services of the new mons and the OSDs remain", func() bool {
		return maps.Equal(c.advertised(), c.served())
	})
	require.True(t, c.peerTokenIsRight())
}

// A load balancer can select its pool by these labels, and would withdraw the address without them.
func TestRepairedServiceKeepsItsLabelsWithoutACephCluster(t *testing.T) {
	c := routed.newNamespaceWithRange(t, "10.200.64.0/24", true)
	c.annotate("service-labels", `{"pool":"storage"}`)
	c.createCephCluster()
	stopOperator := c.startStoppableOperator(withOSDs("0"))
	c.waitForRook()
	stopOperator()

	admin := c.World.Plane.Client
	cephCluster := world.Object("ceph.rook.io/v1", "CephCluster", c.Namespace, "my-cluster")
	require.NoError(t, admin.Delete(t.Context(), cephCluster, client.PropagationPolicy(metav1.DeletePropagationOrphan)))
	c.waitUntil("the CephCluster is gone", func() bool {
		return apierrors.IsNotFound(admin.Get(t.Context(), client.ObjectKeyFromObject(cephCluster), cephCluster))
	})
	c.emptyStatus("mon-a")

	c.waitUntil("the address is served again", func() bool { return c.served()["mon-a"] == "10.200.64.1" })
	require.Equal(t, "storage", c.loadBalancer("mon-a").Labels["pool"])
}

func TestRoutedIPv6(t *testing.T) {
	c := routed.newNamespaceWithRange(t, "fd00:200:1::/120", true)
	c.createCephCluster(func(spec map[string]any) { spec["network"] = map[string]any{"ipFamily": "IPv6"} })
	c.startOperator()
	c.waitForRook()
	c.waitForGlobalIPs(3)
	c.waitForAddresses(map[string]string{
		"mon-a": "fd00:200:1::1", "mon-b": "fd00:200:1::2", "mon-c": "fd00:200:1::3",
		"osd-0": "fd00:200:1::20", "osd-1": "fd00:200:1::21", "osd-2": "fd00:200:1::22",
	})
	for daemon, service := range c.loadBalancers() {
		// kube-proxy serves only addresses of the family of the Service.
		require.Equal(t, []corev1.IPFamily{corev1.IPv6Protocol}, service.Spec.IPFamilies, daemon)
	}
	require.Empty(t, c.Recorder.StaleClusterIPs())
	c.requireCopies("EndpointSlice rook-ceph-active-mons-ipv6")
	c.waitUntil("the token for peers has the mons", c.peerTokenIsRight)
}
