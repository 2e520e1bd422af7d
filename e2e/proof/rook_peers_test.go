package proof_test

import (
	"context"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
)

// peersSteps has the checks of two connected clusters that don't need a pod with a volume, and therefore no guest.
func (p *proof) peersSteps() []step {
	return []step{
		{"clusters", "steps 1 to 4 route the ranges, and install Rook and rook-clusterset", p.installTutorial},
		{"connect", "steps 5 to 7 create and connect the Ceph clusters", p.connectTutorial},
		{"protect", "the CSI driver provisions a volume, and it is protected", p.protectData},
		{"replace-east", "east is lost for good, and a new cluster takes a volume back", p.replaceEast},
		{"disconnect", "the clusters are disconnected, and both keep their images", p.disconnect},
	}
}

func (p *proof) protectData(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	p.startDriver(ctx, pt, p.east)
	t.runPages("storage-class")
	p.east.requestClaims(ctx, pt, "data")
	p.data = p.east.volumeOf(ctx, pt, "data")
	p.eastCeph.writeRandom(ctx, pt, p.data, 0)
	t.runPages("protect")
	require.NoError(pt, until(ctx, func() error {
		_, err := t.tryPages("volume-status")
		return err
	}))
}

func (p *proof) replaceEast(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	sum := p.eastCeph.imageSum(ctx, pt, p.data)
	t.on(p.routerOf(p.east)).run("ip link delete " + p.east.id)
	require.NoError(pt, p.east.node.Stop())
	_, err := t.tryPages("volume-status")
	require.ErrorContains(pt, err, "exit status 1")
	require.Regexp(pt, `data +<none> +west +>?\d`, err.Error())
	_, err = t.try("kubectl rook-clusterset volume status west")
	require.ErrorContains(pt, err, "exit status 1")
	require.Regexp(pt, `data +<none> +west +>?\d`, err.Error())
	_, err = t.tryPages("planned-failover")
	require.ErrorContains(pt, err, "--force")
	_, err = t.tryPages("remove-east")
	require.ErrorContains(pt, err, "default/data")
	t.runPages("forced-failover", withoutTerminal)
	p.westCeph.checkImage(ctx, pt, p.data, sum)
	t.runPages("remove-east")

	p.east = need(p.startSite(ctx, tutorialSites[0]))(pt)
	require.NoError(pt, attachNode(ctx, p.routerOf(p.east), p.east))
	// The new cluster has other credentials.
	t = p.terminal(ctx, pt)
	t.on(p.routerOf(p.east)).runPages("routes-east", edit{"route add", "route replace"})
	require.NoError(pt, p.east.installCertManager(ctx))
	p.installRook(ctx, pt, p.east)
	t.runPages("install-routed", localImage, onlyIn(p.east), edit{`kubectl --context west .*`, ""})
	p.eastCeph = newRookCluster(ctx, pt, p.east, 3)
	createFromPage(t, "{}", p.eastCeph)
	t.runPages("storage-class")
	t.runPages("connect-new-east")
	p.eastCeph.waitForCreation(ctx, pt)
	t.runPages("return-to-east", withoutTerminal)
	p.eastCeph.checkImage(ctx, pt, p.data, sum)
}

// disconnect also shows that Ceph cannot mirror an erasure-coded pool, which connect refuses for that reason.
func (p *proof) disconnect(ctx context.Context, pt point) {
	t := p.terminal(ctx, pt)
	p.eastCeph.apply(ctx, pt, `
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata: {name: coded}
spec: {failureDomain: osd, erasureCoded: {dataChunks: 2, codingChunks: 1}, mirroring: {enabled: true, mode: image}}`)
	t.runPages("disconnect")
	require.NotContains(pt, t.runPages("disconnect"), "remove")
	p.eastCeph.checkImage(ctx, pt, p.data, p.westCeph.imageSum(ctx, pt, p.data))

	p.eastCeph.kubectl(ctx, pt, "wait", "cephblockpool/coded", "--for=jsonpath={.status.phase}=Failure",
		"--timeout="+process.HangTimeout.String())
	_, err := p.eastCeph.shell.Run(ctx, nil, "rbd", "mirror", "pool", "enable", "coded", "image")
	require.ErrorContains(pt, err, "Operation not supported")
	// This is the advice of connect.
	p.eastCeph.kubectl(ctx, pt, "patch", "cephblockpool/coded", "--type=merge",
		`--patch={"spec":{"mirroring":{"enabled":false}}}`)
	p.eastCeph.waitForPhaseReady(ctx, pt, "cephblockpool/coded")
}
