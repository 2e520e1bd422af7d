package proof_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// TestRange tests the range provider in the routed mode. No MCS implementation and no load balancer runs.
func TestRange(t *testing.T) {
	p := newProof(t, "make e2e-range")
	p.Run(t, []rig.Step{
		rig.NewStep("clusters", "both clusters run without the MCS API and without external IPs",
			p.startRoutedClusters),
		rig.NewStep("ceph", "both Ceph clusters use the addresses of their ranges", p.createCephClustersInRanges),
		rig.NewStep("routes", "status and check succeed, and probe does with a static route each way", p.routeAndProbe),
		rig.NewStep("connect", "connect mirrors a pool between the clusters", p.connectPool),
		rig.NewStep("outside-host", "a host outside both clusters reads and writes", p.useFromHost),
	})
}

// startRoutedClusters starts both clusters, connects them to a router and installs rook-clusterset.
func (p *proof) startRoutedClusters(ctx context.Context, st rig.T) {
	p.StartSites(ctx, st, rig.Sites)
	require.NoError(st, p.CreateRoutedNetwork(ctx))
	for _, c := range p.Clusters() {
		require.NoError(st, installProduct(ctx, c, rig.RoutedSettings))
		crds := rig.Need(c.API.Kubectl(ctx, nil, "get", "crds", "-o", "name"))(st)
		require.NotRegexp(st, `multicluster\.x-k8s\.io|submariner\.io`, crds)
		checkExternalIPsIgnored(ctx, st, c)
		st.Notef("%s at %s has no CRD of MCS or Submariner, and kube-proxy ignores external IPs",
			c.Node.Name, c.Node.NodeIP)
	}
}

// checkExternalIPsIgnored asserts that kube-proxy writes a rule for the ClusterIP of a Service, but none for its
// external IP.
func checkExternalIPsIgnored(ctx context.Context, st rig.T, c *rig.Cluster) {
	const clusterIP, externalIP = "10.96.0.99", "242.0.0.99"
	manifest := fmt.Sprintf("{apiVersion: v1, kind: Service, metadata: {name: external}, "+
		"spec: {clusterIP: %s, externalIPs: [%s], ports: [{port: 80}]}}", clusterIP, externalIP)
	rig.Need(c.API.Kubectl(ctx, []byte("---\n"+manifest), "apply", "-f", "-"))(st)
	var rules string
	require.NoError(st, rig.Until(ctx, func() (err error) {
		if rules, err = iptablesRules(ctx, c); err == nil && !strings.Contains(rules, clusterIP) {
			err = fmt.Errorf("%s has no rule for %s", c.Node.Name, clusterIP)
		}
		return err
	}))
	require.NotContains(st, rules, externalIP)
}

// createCephClustersInRanges creates both Ceph clusters, and checks that each daemon has an address of its block.
func (p *proof) createCephClustersInRanges(ctx context.Context, st rig.T) {
	var err error
	p.EastCeph, p.WestCeph, err = rig.Both(func(i int, m rig.Member) (*rig.CephCluster, error) {
		return createCephCluster(ctx, [2]*rig.Cluster{p.East, p.West}[i], p.Report,
			clusterOptions{name: m.ID, namespace: rig.CephNamespace, enabled: true, cidr: rig.Sites[i].CIDR})
	})
	require.NoError(st, err)
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		c.CheckAddresses(ctx, st)
		offset := func(daemon string) int {
			address, _ := c.GlobalIP(c.Namespace, "rook-ceph-"+daemon)
			return int(address.As4()[3])
		}
		require.ElementsMatch(st, []int{1, 2, 3}, []int{offset("mon-a"), offset("mon-b"), offset("mon-c")})
		require.Equal(st, []int{32, 33, 34}, []int{offset("osd-0"), offset("osd-1"), offset("osd-2")})
		c.CheckUse(ctx, st)
	}
}

// routeAndProbe runs the commands with which an admin checks both clusters, and adds the routes.
func (p *proof) routeAndProbe(ctx context.Context, st rig.T) {
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		require.NoError(st, rig.Until(ctx, func() error { return c.CheckHealthy(ctx) }))
		var report struct {
			Items []struct{ Check, Verdict, Found string }
		}
		rig.Need(c.CommandJSON(ctx, &report, "check"))(st)
		results := report.Items
		problems := map[string]string{}
		for _, r := range results {
			if r.Verdict != "ok" && r.Verdict != "pending" {
				problems[r.Check] = r.Verdict
			}
		}
		// The simulated operator cannot enable Ceph's encryption.
		require.Equal(st, map[string]string{"encryption": "warning"}, problems, "%+v", results)
		st.Notef("%s: status is ok for 6 daemons, and of %d checks only encryption warns", c.Name, len(results))
	}

	unrouted := p.RunProbe(ctx, st, 1)
	require.Contains(st, unrouted, "problems with the connections from west to the daemons in east")
	require.Contains(st, unrouted, "problems with the connections from east to the daemons in west")
	for _, c := range []*rig.Cluster{p.East, p.West} {
		require.NoError(st, p.AddRoute(ctx, c))
	}
	routed := p.RunProbe(ctx, st, 0)
	for from, to := range map[string]string{"east": "west", "west": "east"} {
		require.Contains(st, routed, from+" can reach the 6 daemons in "+to)
		require.Contains(st, routed, from+" can reach its own 6 daemons from every node")
	}
	require.NotContains(st, routed, "still has to be migrated")
}

// useFromHost uses both Ceph clusters from a network namespace that only has a default route.
func (p *proof) useFromHost(ctx context.Context, st rig.T) {
	d := rig.Disk{Pool: "outside", Image: "disk"}
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		require.NoError(st, realceph.CreatePool(ctx, c.Shell, d.Pool))
		h := host{namespace: p.Paths.Name(rig.HostID), cephRoot: c.CephRoot, access: c.Shell.Access}
		data := make([]byte, rig.WriteSize)
		rig.Need(rand.Read(data))(st)
		started := time.Now()
		require.NoError(st, realceph.CreateImage(ctx, h, d.Pool, d.Image, rig.WriteSize>>20))
		require.NoError(st, realceph.WriteImage(ctx, h, d.Pool, d.Image, 0, data))
		require.Equal(st, rig.SumOf(data), rig.Need(realceph.ImageSum(ctx, h, d.Pool, d.Image))(st), "read by the host")
		took := time.Since(started)
		require.Equal(st, rig.SumOf(data), rig.Need(realceph.ImageSum(ctx, c.Shell, d.Pool, d.Image))(st),
			"read by a pod")
		st.Notef("the host at %s wrote and read an RBD image of 16 MiB in %s in %.1fs, and a pod read the same data",
			rig.HostIP, c.Name, took.Seconds())
	}
}
