package rook_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// routedSites has the addresses of docs/get-started/quick-start.md.
var routedSites = [2]rig.Site{
	{ID: "east", NodeIP: "192.168.1.11", CIDR: "10.200.1.0/24"},
	{ID: "west", NodeIP: "192.168.2.11", CIDR: "10.200.2.0/24"},
}

// oneNodeKustomization adapts the file of the quick start to a cluster with one node.
const oneNodeKustomization = `
resources: [../examples/quick-start/cluster.yaml]
patches: [{path: cluster.yaml}]
`

func (p *part) installOnRoutedSites(ctx context.Context, pt rig.Point) {
	p.startRoutedSites(ctx, pt)
	p.Terminal(ctx, pt).RunPages("install-routed", localImage)
}

// startRoutedSites starts two clusters with the routes of the quick start, cert-manager and Rook's operator.
func (p *part) startRoutedSites(ctx context.Context, pt rig.Point) {
	p.startEmptySites(ctx, pt)
	p.installRook(ctx, pt, p.East, p.West)
}

// startEmptySites starts two clusters with the routes of the quick start and cert-manager. The terminal gets Helm.
func (p *part) startEmptySites(ctx context.Context, pt rig.Point) {
	p.StartSites(ctx, pt, routedSites)
	require.NoError(pt, p.createRouterPair(ctx))
	t := p.Terminal(ctx, pt)
	addHelm(t)
	t.On(p.routerOf(p.East)).RunPages("routes-east")
	t.On(p.routerOf(p.West)).RunPages("routes-west")
	for _, c := range p.Clusters() {
		require.NoError(pt, c.InstallCertManager(ctx))
	}
}

func addHelm(t rig.Terminal) {
	helm := filepath.Join(rig.Need(assets.Helm(t.Ctx))(t.Pt), "helm")
	require.NoError(t.Pt, os.Symlink(helm, filepath.Join(t.Dir, "helm")))
}

func (p *part) connectNewClusters(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	p.EastCeph = newRookCluster(ctx, pt, p.East, 3)
	p.WestCeph = newRookCluster(ctx, pt, p.West, 3)
	createFromPage(t, "{}", p.EastCeph, p.WestCeph)
	// A user pastes the next block at once, so the test waits for nothing in between.
	out := t.RunPages("connect") + t.RunPages("global-ips")
	for i, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		for _, offset := range []int{1, 2, 3, 32, 33, 34} {
			require.Regexp(pt, fmt.Sprintf(`(?m) 10\.200\.%d\.%d .* ok$`, i+1, offset), out)
		}
		waitForCreation(ctx, pt, c)
		c.CheckAddresses(ctx, pt)
	}
}

func (p *part) addGuestsWithDriver(ctx context.Context, pt rig.Point) {
	for _, c := range p.Clusters() {
		p.addGuestWithDriver(ctx, pt, c)
	}
}

// createFromPage creates the CephCluster and the pool of the quick start in the clusters. spec has further fields for
// the CephCluster.
func createFromPage(t rig.Terminal, spec string, all ...*rig.CephCluster) {
	var clusters []*rig.Cluster
	for _, c := range all {
		t.Write(c.ID+"/kustomization.yaml", oneNodeKustomization)
		t.Write(c.ID+"/cluster.yaml", withSpec(t.Ctx, t.Pt, c, oneNodePatch(t.Ctx, t.Pt, c), spec))
		clusters = append(clusters, c.Cluster)
	}
	// Without this edit, Rook would take every empty disk of the machine.
	adapt := rig.Edit{
		Pattern: `apply -f examples/quick-start/cluster\.yaml`,
		Text:    "apply -f <(kubectl kustomize --load-restrictor LoadRestrictionsNone $c)",
	}
	t.RunPages("create-ceph", onlyIn(clusters...), adapt)
	t.Run("sed -i 's/failureDomain: host/failureDomain: osd/' examples/quick-start/mirroring/pool.yaml")
	t.RunPages("create-pool", onlyIn(clusters...))
}
