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

// tutorialSites has the addresses of docs/get-started/tutorial.md.
var tutorialSites = [2]rig.Site{
	{ID: "east", NodeIP: "192.168.1.11", CIDR: "10.200.1.0/24"},
	{ID: "west", NodeIP: "192.168.2.11", CIDR: "10.200.2.0/24"},
}

// oneNodeKustomization adapts the file of the tutorial to a cluster with one node.
const oneNodeKustomization = `
resources: [../ceph.yaml]
patches:
  - {path: cluster.yaml, target: {kind: CephCluster}}
  - {patch: "- {op: add, path: /spec/failureDomain, value: osd}", target: {kind: CephBlockPool}}
`

// tutorialSteps runs the blocks of docs/get-started/tutorial.md, docs/use/failover.md and docs/use/disaster.md.
func (p *part) tutorialSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "steps 1 to 4 route the ranges, and install Rook and rook-clusterset",
			p.installTutorial),
		rig.NewStep("connect", "steps 5 to 7 create and connect the Ceph clusters", p.connectTutorial),
		rig.NewStep("csi", "each cluster gets a guest, and the CSI driver", p.addGuestsWithDriver),
		rig.NewStep("failover", "steps 8 and 9 protect the volume of a pod and fail it over, and it returns to east",
			p.failOverAndBack),
		rig.NewStep("disaster", "west takes over after a disaster, and east is repaired and takes the volume back",
			p.surviveDisaster),
		rig.NewStep("late-write", "the volume grows, and a write after its demotion isn't lost", p.resizeAndWriteLate),
		rig.NewStep("helm-failover", "a Helm release moves to west, is resized and restored there, and returns",
			p.moveRelease),
		rig.NewStep("helm-disaster", "the release starts in west while east is cut off", p.forceRelease),
		rig.NewStep("helm-remove", "after unprotect, deleting the release leaves nothing behind", p.removeRelease),
	}
}

func (p *part) installTutorial(ctx context.Context, pt rig.Point) {
	p.startTutorialSites(ctx, pt)
	require.NotContains(pt, p.Terminal(ctx, pt).RunPages("install-routed", localImage), "failure")
}

// startTutorialSites starts two clusters with the routes of the tutorial, cert-manager and Rook's operator. The
// terminal gets Helm.
func (p *part) startTutorialSites(ctx context.Context, pt rig.Point) {
	p.StartSites(ctx, pt, tutorialSites)
	require.NoError(pt, p.createRouterPair(ctx))
	t := p.Terminal(ctx, pt)
	helm := filepath.Join(rig.Need(assets.Helm(ctx))(pt), "helm")
	require.NoError(pt, os.Symlink(helm, filepath.Join(t.Dir, "helm")))
	t.On(p.routerOf(p.East)).RunPages("routes-east")
	t.On(p.routerOf(p.West)).RunPages("routes-west")
	for _, c := range p.Clusters() {
		require.NoError(pt, c.InstallCertManager(ctx))
	}
	p.installRook(ctx, pt, p.East, p.West)
}

func (p *part) connectTutorial(ctx context.Context, pt rig.Point) {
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

// createFromPage runs step 5 of the tutorial in the clusters. spec has further fields for the CephCluster.
func createFromPage(t rig.Terminal, spec string, all ...*rig.CephCluster) {
	var clusters []*rig.Cluster
	for _, c := range all {
		t.Write(c.ID+"/kustomization.yaml", oneNodeKustomization)
		t.Write(c.ID+"/cluster.yaml", withSpec(t.Ctx, t.Pt, c, oneNodePatch(t.Ctx, t.Pt, c), spec))
		clusters = append(clusters, c.Cluster)
	}
	// Without this edit, Rook would take every empty disk of the machine.
	adapt := rig.Edit{
		Pattern: `apply -f ceph\.yaml`,
		Text:    "apply -f <(kubectl kustomize --load-restrictor LoadRestrictionsNone $c)",
	}
	t.RunPages("create-ceph", onlyIn(clusters...), adapt)
}
