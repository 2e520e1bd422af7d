package rig

import (
	"context"
	"net/netip"
	"strings"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/install"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/kubeapi"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/node"
)

// Site has the address of the node of a cluster, and the range of its namespace.
type Site struct{ ID, NodeIP, CIDR string }

// Sites describes east and west for the tests with the range provider.
var Sites = [2]Site{
	{ID: "east", NodeIP: "192.0.2.1", CIDR: "10.200.1.0/24"},
	{ID: "west", NodeIP: "203.0.113.1", CIDR: "10.200.2.0/24"},
}

// RoutedSettings installs rook-clusterset with the range provider in routed mode.
var RoutedSettings = install.Settings{Range: install.Range{CIDRs: []string{"10.200.0.0/16"}}}

// StartSite starts a cluster whose kube-proxy ignores external IPs.
func (p *Rig) StartSite(ctx context.Context, s Site) (*Cluster, error) {
	c, err := startNode(ctx, s.ID, p.Paths, node.Options{
		NodeIP:        netip.MustParseAddr(s.NodeIP),
		KubeProxyArgs: []string{"--feature-gates=AllowServiceExternalIPs=false"},
	})
	if err != nil {
		return nil, err
	}
	c.Global = netip.MustParsePrefix(s.CIDR)
	c.GlobalIP = func(namespace, service string) (netip.Addr, bool) { return c.loadBalancerIP(ctx, namespace, service) }
	return c, nil
}

// StartPlainSites starts east and west with the node addresses of Sites, and connects them to a router. They have no
// provider for global IPs yet.
func (p *Rig) StartPlainSites(ctx context.Context, st T) {
	var err error
	p.East, p.West, err = Both(func(i int, m Member) (*Cluster, error) {
		return startNode(ctx, m.ID, p.Paths, node.Options{NodeIP: netip.MustParseAddr(Sites[i].NodeIP)})
	})
	require.NoError(st, err)
	p.watchNodes(ctx, st)
	require.NoError(st, CreateRouter(ctx, p.Paths.Name(RouterID), p.Clusters()...))
}

// StartSites starts east and west at the same time.
func (p *Rig) StartSites(ctx context.Context, st T, pair [2]Site) {
	var err error
	p.East, p.West, err = Both(func(i int, _ Member) (*Cluster, error) { return p.StartSite(ctx, pair[i]) })
	require.NoError(st, err)
	p.watchNodes(ctx, st)
}

// AttachSite returns a running cluster that has, or will get, the range provider. program is the path of
// rook-clusterset.
func AttachSite(ctx context.Context, api *kubeapi.API, program string) *Cluster {
	c := &Cluster{API: api, ID: api.ClusterName, program: program}
	c.GlobalIP = func(namespace, service string) (netip.Addr, bool) { return c.loadBalancerIP(ctx, namespace, service) }
	return c
}

// loadBalancerIP returns the address in the status of the LoadBalancer Service of a daemon, such as rook-ceph-mon-a.
func (c *Cluster) loadBalancerIP(ctx context.Context, namespace, daemon string) (netip.Addr, bool) {
	var service corev1.Service
	key := client.ObjectKey{Namespace: namespace, Name: strings.Replace(daemon, "rook-ceph-", "rook-clusterset-", 1)}
	if c.API.Client.Get(ctx, key, &service) != nil || len(service.Status.LoadBalancer.Ingress) == 0 {
		return netip.Addr{}, false
	}
	return netip.MustParseAddr(service.Status.LoadBalancer.Ingress[0].IP), true
}
