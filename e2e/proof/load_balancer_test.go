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

	"github.com/rook-clusterset/rook-clusterset/e2e/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/node"
	"github.com/rook-clusterset/rook-clusterset/e2e/realceph"
)

// sites has the address of the node and the range of the namespace, in the order of members.
var sites = [2]struct{ nodeIP, cidr string }{
	{nodeIP: "192.0.2.1", cidr: "10.200.1.0/24"},
	{nodeIP: "203.0.113.1", cidr: "10.200.2.0/24"},
}

// TestLoadBalancer tests the provider loadbalancer in the routed mode. No MCS implementation and no load balancer runs.
func TestLoadBalancer(t *testing.T) {
	p := newProof(t, "make e2e-load-balancer")
	p.run(t, []step{
		{"0", "both clusters run without the MCS API and without external IPs", p.startRoutedClusters},
		{"1", "both Ceph clusters use the addresses of their ranges", p.createCephClustersInRanges},
		{"2", "status and check succeed, and probe does with a static route each way", p.routeAndProbe},
		{"3", "connect mirrors a pool, and an image fails over and is mirrored back", p.mirrorImage},
		{"4", "a host outside both clusters reads and writes", p.useFromHost},
	})
}

// startRoutedClusters starts both clusters, connects them to a router and installs rook-clusterset.
func (p *proof) startRoutedClusters(ctx context.Context, pt point) {
	var err error
	p.east, p.west, err = both(func(i int, m member) (*cluster, error) {
		c, err := startNode(ctx, m.id, p.paths, node.Options{
			NodeIP:        netip.MustParseAddr(sites[i].nodeIP),
			KubeProxyArgs: []string{"--feature-gates=AllowServiceExternalIPs=false"},
		})
		if err != nil {
			return nil, err
		}
		c.global = netip.MustParsePrefix(sites[i].cidr)
		return c, c.install(ctx, install.Settings{LoadBalancer: install.LoadBalancer{CIDRs: []string{"10.200.0.0/16"}}})
	})
	require.NoError(pt, err)
	require.NoError(pt, createRoutedNetwork(ctx, p.east.node, p.west.node))
	for _, c := range []*cluster{p.east, p.west} {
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
		served := c.loadBalancerIPs(ctx, pt)
		c.globalIP = func(_, service string) (netip.Addr, bool) {
			address, ok := served[strings.Replace(service, "rook-ceph-", "rook-clusterset-", 1)]
			return address, ok
		}
		c.checkAddresses(ctx, pt)
		offset := func(daemon string) int { return int(served["rook-clusterset-"+daemon].As4()[3]) }
		require.ElementsMatch(pt, []int{1, 2, 3}, []int{offset("mon-a"), offset("mon-b"), offset("mon-c")})
		require.Equal(pt, []int{32, 33, 34}, []int{offset("osd-0"), offset("osd-1"), offset("osd-2")})
		c.checkUse(ctx, pt)
	}
}

// loadBalancerIPs returns the addresses in the status of the Services, by the name of the Service.
func (c *cephCluster) loadBalancerIPs(ctx context.Context, pt point) map[string]netip.Addr {
	var services corev1.ServiceList
	require.NoError(pt, c.node.Client.List(ctx, &services, client.InNamespace(c.namespace)))
	served := map[string]netip.Addr{}
	for _, service := range services.Items {
		for _, ingress := range service.Status.LoadBalancer.Ingress {
			served[service.Name] = netip.MustParseAddr(ingress.IP)
		}
	}
	return served
}

// routeAndProbe runs the commands with which an admin checks both clusters, and adds the routes.
func (p *proof) routeAndProbe(ctx context.Context, pt point) {
	for _, c := range []*cephCluster{p.eastCeph, p.westCeph} {
		require.NoError(pt, until(ctx, func() error { return c.checkHealthy(ctx) }))
		var results []struct{ Check, Verdict, Found string }
		need(c.commandJSON(ctx, &results, "", "check"))(pt)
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
		require.NoError(pt, addRoute(ctx, c.global, c.node))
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
	var findings []struct{ Verdict string }
	need(c.commandJSON(ctx, &findings, daemons, "probe", "--in-cluster", "--status", "-"))(pt)
	require.Len(pt, findings, 12)
	verdicts := map[string]int{}
	for _, f := range findings {
		verdicts[f.Verdict]++
	}
	return verdicts
}

// useFromHost uses both Ceph clusters from a network namespace that only has a default route.
func (p *proof) useFromHost(ctx context.Context, pt point) {
	d := disk{pool: "outside", image: "disk"}
	for _, c := range []*cephCluster{p.eastCeph, p.westCeph} {
		require.NoError(pt, realceph.CreatePool(ctx, c.shell, d.pool))
		h := host{cephRoot: c.cephRoot, access: c.shell.access}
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
