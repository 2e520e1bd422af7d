package proof_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/assets"
)

// tutorialSites has the addresses of docs/mirror.md.
var tutorialSites = [2]site{
	{id: "east", nodeIP: "192.168.1.11", cidr: "10.200.1.0/24"},
	{id: "west", nodeIP: "192.168.2.11", cidr: "10.200.2.0/24"},
}

// oneNodeKustomization adapts the file of the tutorial to a cluster with one node.
const oneNodeKustomization = `
resources: [../ceph.yaml]
patches:
  - {path: cluster.yaml, target: {kind: CephCluster}}
  - {patch: "- {op: add, path: /spec/failureDomain, value: osd}", target: {kind: CephBlockPool}}
`

// tutorialSteps runs the blocks of docs/mirror.md, docs/failover.md and docs/disaster.md.
func (p *proof) tutorialSteps() []step {
	return []step{
		{"clusters", "steps 1 to 4 route the ranges, and install Rook and rook-clusterset", p.installTutorial},
		{"connect", "steps 5 to 7 create and connect the Ceph clusters", p.connectTutorial},
		{"csi", "each cluster gets a guest, and the CSI driver", p.addGuestsWithDriver},
		{"failover", "steps 8 and 9 protect the volume of a pod and fail it over, and it returns to east", p.failOverAndBack},
		{"disaster", "west takes over after a disaster, and east is repaired and takes the volume back", p.surviveDisaster},
		{"late-write", "the volume grows, and a write after its demotion isn't lost", p.resizeAndWriteLate},
		{"helm-failover", "a Helm release moves to west, is resized and restored there, and returns", p.moveRelease},
		{"helm-disaster", "the release starts in west while east is cut off", p.forceRelease},
		{"helm-remove", "after unprotect, deleting the release leaves nothing behind", p.removeRelease},
	}
}

func (p *proof) installTutorial(ctx context.Context, pt point) {
	p.startTutorialSites(ctx, pt)
	require.NotContains(pt, p.terminal(ctx, pt).runPages("install-routed", localImage), "failure")
}

// startTutorialSites starts two clusters with the routes of the tutorial, cert-manager and Rook's operator. The
// terminal gets Helm.
func (p *proof) startTutorialSites(ctx context.Context, pt point) {
	p.startSites(ctx, pt, tutorialSites)
	require.NoError(pt, p.createRouterPair(ctx))
	t := p.terminal(ctx, pt)
	helm := filepath.Join(need(assets.Helm(ctx))(pt), "helm")
	require.NoError(pt, os.Symlink(helm, filepath.Join(t.dir, "helm")))
	t.on(p.routerOf(p.east)).runPages("routes-east")
	t.on(p.routerOf(p.west)).runPages("routes-west")
	for _, c := range p.clusters() {
		require.NoError(pt, c.installCertManager(ctx))
	}
	p.installRook(ctx, pt, p.east, p.west)
}

func (p *proof) connectTutorial(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	p.eastCeph = newRookCluster(ctx, pt, p.east, 3)
	p.westCeph = newRookCluster(ctx, pt, p.west, 3)
	createFromPage(t, "{}", p.eastCeph, p.westCeph)
	// A user pastes the next block at once, so the test waits for nothing in between.
	out := t.runPages("connect") + t.runPages("global-ips")
	for i, c := range []*cephCluster{p.eastCeph, p.westCeph} {
		for _, offset := range []int{1, 2, 3, 32, 33, 34} {
			require.Regexp(pt, fmt.Sprintf(`(?m) 10\.200\.%d\.%d .* ok$`, i+1, offset), out)
		}
		c.waitForCreation(ctx, pt)
		c.checkAddresses(ctx, pt)
	}
}

func (p *proof) addGuestsWithDriver(ctx context.Context, pt point) {
	for _, c := range p.clusters() {
		p.addGuestWithDriver(ctx, pt, c)
	}
}

// createFromPage runs step 5 of the tutorial in the clusters. spec has further fields for the CephCluster.
func createFromPage(t terminal, spec string, all ...*cephCluster) {
	var clusters []*cluster
	for _, c := range all {
		t.write(c.id+"/kustomization.yaml", oneNodeKustomization)
		t.write(c.id+"/cluster.yaml", c.withSpec(t.ctx, t.pt, c.oneNodePatch(t.ctx, t.pt), spec))
		clusters = append(clusters, c.cluster)
	}
	// Without this edit, Rook would take every empty disk of the machine.
	adapt := edit{`apply -f ceph\.yaml`, "apply -f <(kubectl kustomize --load-restrictor LoadRestrictionsNone $c)"}
	t.runPages("create-ceph", onlyIn(clusters...), adapt)
}
