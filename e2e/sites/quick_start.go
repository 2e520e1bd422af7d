package sites

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// Routed has the addresses of docs/get-started/quick-start.md.
var Routed = [2]rig.Site{
	{ID: "east", NodeIP: "192.168.1.11", CIDR: "10.200.1.0/24"},
	{ID: "west", NodeIP: "192.168.2.11", CIDR: "10.200.2.0/24"},
}

// oneNodeKustomization adapts the file of the quick start to a cluster with one node.
const oneNodeKustomization = `
resources: [../examples/quick-start/cluster.yaml]
patches: [{path: cluster.yaml}]
`

// InstallOnRoutedSites is StartRoutedSites, followed by the installation of the quick start.
func (p *Builder) InstallOnRoutedSites(ctx context.Context, st rig.T) {
	p.StartRoutedSites(ctx, st)
	p.Terminal(ctx, st).RunPages("install-routed", LocalImage, WithoutAgent)
}

// StartRoutedSites starts two clusters with the routes of the quick start, cert-manager and Rook's operator.
func (p *Builder) StartRoutedSites(ctx context.Context, st rig.T) {
	p.StartEmptySites(ctx, st)
	p.InstallRook(ctx, st, p.East, p.West)
}

// StartEmptySites starts two clusters with the routes of the quick start and cert-manager. The terminal gets Helm.
func (p *Builder) StartEmptySites(ctx context.Context, st rig.T) {
	p.StartSites(ctx, st, Routed)
	require.NoError(st, p.CreateRouterPair(ctx))
	t := p.Terminal(ctx, st)
	AddHelm(t)
	t.On(p.RouterOf(p.East)).RunPages("routes-east")
	t.On(p.RouterOf(p.West)).RunPages("routes-west")
	for _, c := range p.Clusters() {
		require.NoError(st, c.InstallCertManager(ctx))
	}
}

// AddHelm makes helm a command of the terminal.
func AddHelm(t rig.Terminal) {
	helm := filepath.Join(rig.Need(assets.Helm(t.Ctx))(t.T), "helm")
	require.NoError(t.T, os.Symlink(helm, filepath.Join(t.Dir, "helm")))
}

// ConnectNewClusters creates and connects the Ceph clusters of the quick start.
func (p *Builder) ConnectNewClusters(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	p.EastCeph = NewRookCluster(ctx, st, p.East, 3)
	p.WestCeph = NewRookCluster(ctx, st, p.West, 3)
	CreateFromPage(t, "{}", p.EastCeph, p.WestCeph)
	// A user pastes the next block at once, so the test waits for nothing in between.
	out := t.RunPages("connect") + t.RunPages("global-ips")
	for i, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		for _, offset := range []int{1, 2, 3, 32, 33, 34} {
			require.Regexp(st, fmt.Sprintf(`(?m) 10\.200\.%d\.%d .* ok$`, i+1, offset), out)
		}
		WaitForCreation(ctx, st, c)
		c.CheckAddresses(ctx, st)
	}
}

// CreateFromPage creates the CephCluster and the pool of the quick start in the clusters. spec has further fields for
// the CephCluster.
func CreateFromPage(t rig.Terminal, spec string, all ...*rig.CephCluster) {
	only := createCephFromPage(t, func(*rig.CephCluster) string { return spec }, all...)
	t.Run("sed -i 's/failureDomain: host/failureDomain: osd/' examples/quick-start/mirroring/pool.yaml")
	t.RunPages("create-pool", only)
}

// createCephFromPage returns the edit that limits a block to the clusters.
func createCephFromPage(t rig.Terminal, specOf func(*rig.CephCluster) string, all ...*rig.CephCluster) rig.Edit {
	var clusters []*rig.Cluster
	for _, c := range all {
		t.Write(c.ID+"/kustomization.yaml", oneNodeKustomization)
		t.Write(c.ID+"/cluster.yaml", WithSpec(t.Ctx, t.T, c, OneNodePatch(t.Ctx, t.T, c), specOf(c)))
		clusters = append(clusters, c.Cluster)
	}
	// Without this edit, Rook would take every empty disk of the machine.
	adapt := rig.Edit{
		Pattern: `apply -f examples/quick-start/cluster\.yaml`,
		Text:    "apply -f <(kubectl kustomize --load-restrictor LoadRestrictionsNone $c)",
	}
	t.RunPages("create-ceph", OnlyIn(clusters...), adapt)
	return OnlyIn(clusters...)
}

// LocalImage names the image that the nodes have.
var LocalImage = rig.Edit{Pattern: `registry\.example/rook-clusterset`, Text: "ghcr.io/rook-clusterset/rook-clusterset"}

// WithoutAgent leaves the volume agent out of a Helm release. A test that needs the agent installs it separately.
var WithoutAgent = rig.Edit{Pattern: `--create-namespace`, Text: "--create-namespace --set agent.enabled=false"}

// AsRooksExample gives the StorageClass of the quick start the parameters of Rook's example.
var AsRooksExample = []rig.Edit{
	{Pattern: `imageFeatures: .*`, Text: "imageFeatures: layering"}, {Pattern: `mapOptions: .*`, Text: ""},
}
