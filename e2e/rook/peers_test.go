package rook_test

import (
	"context"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// peersSteps has the checks of two connected clusters that don't need a pod with a volume, and therefore no guest.
func (p *part) peersSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, Rook and rook-clusterset", p.installOnRoutedSites),
		rig.NewStep("connect", "the quick start creates and connects two Ceph clusters", p.connectNewClusters),
		rig.NewStep("protect", "the CSI driver provisions a volume, and it is protected", p.protectData),
		rig.NewStep("convert", "connect replaces Rook's own tokens, and a rotation replaces all keys", p.convertTokens),
		rig.NewStep("way-back", "the way back is closed and opened while mirroring goes on", p.closeAndOpenWayBack),
		rig.NewStep("replace-east", "east is lost for good, and a new cluster takes a volume back", p.replaceEast),
		rig.NewStep("disconnect", "the clusters are disconnected, and both keep their images", p.disconnect),
	}
}

func (p *part) protectData(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	p.startDriver(ctx, pt, p.East)
	p.East.RequestClaims(ctx, pt, "data")
	p.Data = p.East.VolumeOf(ctx, pt, "data")
	p.EastCeph.WriteRandom(ctx, pt, p.Data, 0)
	t.RunPages("protect")
	require.NoError(pt, rig.Until(ctx, func() error {
		_, err := t.TryPages("volume-status")
		return err
	}))
}

func (p *part) replaceEast(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	sum := p.EastCeph.ImageSum(ctx, pt, p.Data)
	t.On(p.routerOf(p.East)).Run("ip link delete " + p.East.ID)
	require.NoError(pt, p.East.Node.Stop())
	_, err := t.TryPages("volume-status")
	require.ErrorContains(pt, err, "exit status 1")
	require.Regexp(pt, `data +<none> +west +>?\d`, err.Error())
	_, err = t.Try("kubectl rook-clusterset volume status west")
	require.ErrorContains(pt, err, "exit status 1")
	require.Regexp(pt, `data +<none> +west +>?\d`, err.Error())
	_, err = t.TryPages("planned-failover")
	require.ErrorContains(pt, err, "--force")
	_, err = t.TryPages("remove-east")
	require.ErrorContains(pt, err, "default/data")
	t.RunPages("forced-failover", withoutTerminal)
	p.WestCeph.CheckImage(ctx, pt, p.Data, sum)
	t.RunPages("remove-east")

	p.East = rig.Need(p.StartSite(ctx, routedSites[0]))(pt)
	require.NoError(pt, rig.AttachNode(ctx, p.routerOf(p.East), p.East))
	// The new cluster has other credentials.
	t = p.Terminal(ctx, pt)
	t.On(p.routerOf(p.East)).RunPages("routes-east", rig.Edit{Pattern: "route add", Text: "route replace"})
	require.NoError(pt, p.East.InstallCertManager(ctx))
	p.installRook(ctx, pt, p.East)
	t.RunPages("install-routed", localImage, onlyIn(p.East))
	p.EastCeph = newRookCluster(ctx, pt, p.East, 3)
	createFromPage(t, "{}", p.EastCeph)
	t.RunPages("connect-new-east")
	waitForCreation(ctx, pt, p.EastCeph)
	t.RunPages("return-to-east", withoutTerminal)
	p.EastCeph.CheckImage(ctx, pt, p.Data, sum)
}

// disconnect also shows that Ceph cannot mirror an erasure-coded pool, which connect refuses for that reason.
func (p *part) disconnect(ctx context.Context, pt rig.Point) {
	t := p.Terminal(ctx, pt)
	apply(ctx, pt, p.EastCeph, `
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata: {name: coded}
spec: {failureDomain: osd, erasureCoded: {dataChunks: 2, codingChunks: 1}, mirroring: {enabled: true, mode: image}}`)
	t.RunPages("disconnect")
	require.NotContains(pt, t.RunPages("disconnect"), "remove")
	p.EastCeph.CheckImage(ctx, pt, p.Data, p.WestCeph.ImageSum(ctx, pt, p.Data))
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		require.NotContains(pt, rig.Need(c.Shell.Run(ctx, nil, "ceph", "auth", "ls"))(pt), peerUser)
	}

	p.EastCeph.Kubectl(ctx, pt, "wait", "cephblockpool/coded", "--for=jsonpath={.status.phase}=Failure",
		"--timeout="+process.HangTimeout.String())
	_, err := p.EastCeph.Shell.Run(ctx, nil, "rbd", "mirror", "pool", "enable", "coded", "image")
	require.ErrorContains(pt, err, "Operation not supported")
	// This is the advice of connect.
	p.EastCeph.Kubectl(ctx, pt, "patch", "cephblockpool/coded", "--type=merge",
		`--patch={"spec":{"mirroring":{"enabled":false}}}`)
	waitForPhaseReady(ctx, pt, p.EastCeph, "cephblockpool/coded")
}
