package proof_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

// site has the address of the node of a cluster, and the range of its namespace.
type site struct{ id, nodeIP, cidr string }

var sites = [2]site{
	{id: "east", nodeIP: "192.0.2.1", cidr: "10.200.1.0/24"},
	{id: "west", nodeIP: "203.0.113.1", cidr: "10.200.2.0/24"},
}

var routedSettings = install.Settings{LoadBalancer: install.LoadBalancer{CIDRs: []string{"10.200.0.0/16"}}}

// TestLoadBalancer tests the provider loadbalancer in the routed mode. No MCS implementation and no load balancer runs.
func TestLoadBalancer(t *testing.T) {
	p := newProof(t, "make e2e-load-balancer")
	p.run(t, []step{
		{"clusters", "both clusters run without the MCS API and without external IPs", p.startRoutedClusters},
		{"ceph", "both Ceph clusters use the addresses of their ranges", p.createCephClustersInRanges},
		{"routes", "status and check succeed, and probe does with a static route each way", p.routeAndProbe},
		{"connect", "connect mirrors a pool between the clusters", p.connectPool},
		{"failover", "a volume is protected, fails over and is mirrored back", p.mirrorImage},
		{"outside-host", "a host outside both clusters reads and writes", p.useFromHost},
	})
}

// startSite starts a cluster whose kube-proxy ignores external IPs.
func (p *proof) startSite(ctx context.Context, s site) (*cluster, error) {
	c, err := startNode(ctx, s.id, p.paths, node.Options{
		NodeIP:        netip.MustParseAddr(s.nodeIP),
		KubeProxyArgs: []string{"--feature-gates=AllowServiceExternalIPs=false"},
	})
	if err != nil {
		return nil, err
	}
	c.global = netip.MustParsePrefix(s.cidr)
	c.globalIP = func(namespace, service string) (netip.Addr, bool) { return c.loadBalancerIP(ctx, namespace, service) }
	return c, nil
}

func (p *proof) startSites(ctx context.Context, pt point, pair [2]site) {
	var err error
	p.east, p.west, err = both(func(i int, _ member) (*cluster, error) { return p.startSite(ctx, pair[i]) })
	require.NoError(pt, err)
}

// startRoutedClusters starts both clusters, connects them to a router and installs rook-clusterset.
func (p *proof) startRoutedClusters(ctx context.Context, pt point) {
	p.startSites(ctx, pt, sites)
	require.NoError(pt, p.createRoutedNetwork(ctx))
	for _, c := range p.clusters() {
		require.NoError(pt, c.install(ctx, routedSettings))
		crds := need(c.node.Kubectl(ctx, nil, "get", "crds", "-o", "name"))(pt)
		require.NotRegexp(pt, `multicluster\.x-k8s\.io|submariner\.io`, crds)
		c.checkExternalIPsIgnored(ctx, pt)
		pt.logf("%s at %s has no CRD of MCS or Submariner, and kube-proxy ignores external IPs",
			c.node.Name, c.node.NodeIP)
	}
}

// checkExternalIPsIgnored asserts that kube-proxy writes a rule for the ClusterIP of a Service, but none for its
// external IP.
func (c *cluster) checkExternalIPsIgnored(ctx context.Context, pt point) {
	const clusterIP, externalIP = "10.96.0.99", "242.0.0.99"
	manifest := fmt.Sprintf("{apiVersion: v1, kind: Service, metadata: {name: external}, "+
		"spec: {clusterIP: %s, externalIPs: [%s], ports: [{port: 80}]}}", clusterIP, externalIP)
	need(c.node.Kubectl(ctx, []byte("---\n"+manifest), "apply", "-f", "-"))(pt)
	var rules string
	require.NoError(pt, until(ctx, func() (err error) {
		if rules, err = c.rules(ctx); err == nil && !strings.Contains(rules, clusterIP) {
			err = fmt.Errorf("%s has no rule for %s", c.node.Name, clusterIP)
		}
		return err
	}))
	require.NotContains(pt, rules, externalIP)
}

// createCephClustersInRanges creates both Ceph clusters, and checks that each daemon has an address of its block.
func (p *proof) createCephClustersInRanges(ctx context.Context, pt point) {
	var err error
	p.eastCeph, p.westCeph, err = both(func(i int, m member) (*cephCluster, error) {
		return createCephCluster(ctx, [2]*cluster{p.east, p.west}[i], p.report,
			clusterOptions{name: m.id, namespace: cephNamespace, enabled: true, cidr: sites[i].cidr})
	})
	require.NoError(pt, err)
	for _, c := range []*cephCluster{p.eastCeph, p.westCeph} {
		c.checkAddresses(ctx, pt)
		offset := func(daemon string) int {
			address, _ := c.globalIP(c.namespace, "rook-ceph-"+daemon)
			return int(address.As4()[3])
		}
		require.ElementsMatch(pt, []int{1, 2, 3}, []int{offset("mon-a"), offset("mon-b"), offset("mon-c")})
		require.Equal(pt, []int{32, 33, 34}, []int{offset("osd-0"), offset("osd-1"), offset("osd-2")})
		c.checkUse(ctx, pt)
	}
}

// loadBalancerIP returns the address in the status of the LoadBalancer Service of a daemon, such as rook-ceph-mon-a.
func (c *cluster) loadBalancerIP(ctx context.Context, namespace, daemon string) (netip.Addr, bool) {
	var service corev1.Service
	key := client.ObjectKey{Namespace: namespace, Name: strings.Replace(daemon, "rook-ceph-", "rook-clusterset-", 1)}
	if c.node.Client.Get(ctx, key, &service) != nil || len(service.Status.LoadBalancer.Ingress) == 0 {
		return netip.Addr{}, false
	}
	return netip.MustParseAddr(service.Status.LoadBalancer.Ingress[0].IP), true
}

// routeAndProbe runs the commands with which an admin checks both clusters, and adds the routes.
func (p *proof) routeAndProbe(ctx context.Context, pt point) {
	for _, c := range []*cephCluster{p.eastCeph, p.westCeph} {
		require.NoError(pt, until(ctx, func() error { return c.checkHealthy(ctx) }))
		var report struct {
			Items []struct{ Check, Verdict, Found string }
		}
		need(c.commandJSON(ctx, &report, "", "check"))(pt)
		results := report.Items
		problems := map[string]string{}
		for _, r := range results {
			if r.Verdict != "ok" && r.Verdict != "pending" {
				problems[r.Check] = r.Verdict
			}
		}
		// The simulated operator cannot enable Ceph's encryption.
		require.Equal(pt, map[string]string{"encryption": "warning"}, problems, "%+v", results)
		pt.logf("%s: status is ok for 6 daemons, and of %d checks only encryption warns", c.name, len(results))
	}

	unrouted := p.westCeph.probe(ctx, pt, p.eastCeph)
	require.Zero(pt, unrouted["ok"], "%v", unrouted)
	pt.logf("without a route, the verdicts of the probe in west are %v", unrouted)
	for _, c := range []*cluster{p.east, p.west} {
		require.NoError(pt, p.addRoute(ctx, c))
	}
	for from, to := range map[*cephCluster]*cephCluster{p.westCeph: p.eastCeph, p.eastCeph: p.westCeph} {
		require.Equal(pt, map[string]int{"ok": 12}, from.probe(ctx, pt, to))
		pt.logf("with a route of %s to %s, the probe in %s reaches both ports of 6 daemons",
			to.cluster.global, to.node.NodeIP, from.name)
	}
}

// probe probes the daemons of the peer from a pod, and returns the number of connections with each verdict.
func (c *cephCluster) probe(ctx context.Context, pt point, peer *cephCluster) map[string]int {
	daemons, _, err := peer.command(ctx, "", "status", "-o", "json")
	require.NoError(pt, err)
	var findings struct{ Items []struct{ Verdict string } }
	need(c.commandJSON(ctx, &findings, daemons, "probe", "--in-cluster", "--status", "-"))(pt)
	require.Len(pt, findings.Items, 12)
	verdicts := map[string]int{}
	for _, f := range findings.Items {
		verdicts[f.Verdict]++
	}
	return verdicts
}

// useFromHost uses both Ceph clusters from a network namespace that only has a default route.
func (p *proof) useFromHost(ctx context.Context, pt point) {
	d := disk{pool: "outside", image: "disk"}
	for _, c := range []*cephCluster{p.eastCeph, p.westCeph} {
		require.NoError(pt, realceph.CreatePool(ctx, c.shell, d.pool))
		h := host{namespace: p.paths.name(hostID), cephRoot: c.cephRoot, access: c.shell.access}
		data := make([]byte, writeSize)
		need(rand.Read(data))(pt)
		started := time.Now()
		require.NoError(pt, realceph.CreateImage(ctx, h, d.pool, d.image, writeSize>>20))
		require.NoError(pt, realceph.WriteImage(ctx, h, d.pool, d.image, 0, data))
		require.Equal(pt, sumOf(data), need(realceph.ImageSum(ctx, h, d.pool, d.image))(pt), "read by the host")
		took := time.Since(started)
		require.Equal(pt, sumOf(data), need(realceph.ImageSum(ctx, c.shell, d.pool, d.image))(pt), "read by a pod")
		pt.logf("the host at %s wrote and read an RBD image of 16 MiB in %s in %.1fs, and a pod read the same data",
			hostIP, c.name, took.Seconds())
	}
}
