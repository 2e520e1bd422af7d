package recipes_test

import (
	"context"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// peersSteps has the checks of two connected clusters that don't need a pod with a volume, and therefore no guest.
func (p *recipe) peersSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, Rook and rook-clusterset", p.InstallOnRoutedSites),
		rig.NewStep("connect", "the quick start creates and connects two Ceph clusters", p.ConnectNewClusters),
		rig.NewStep("protect", "the CSI driver provisions a volume, and it is protected", p.protectData),
		rig.NewStep("convert", "connect replaces Rook's own tokens, and a rotation replaces all keys", p.convertTokens),
		rig.NewStep("way-back", "the way back is closed and opened while mirroring goes on", p.closeAndOpenWayBack),
		rig.NewStep("replace-east", "east is lost for good, and a new cluster takes a volume back", p.replaceEast),
		rig.NewStep("disconnect", "the clusters are disconnected, and both keep their images", p.disconnect),
	}
}

func (p *recipe) protectData(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	p.StartDriver(ctx, st, p.East)
	p.East.RequestClaims(ctx, st, "data")
	p.Data = p.East.VolumeOf(ctx, st, "data")
	p.EastCeph.WriteRandom(ctx, st, p.Data, 0)
	t.RunPages("protect")
	awaitOnlyAgentsMissing(t)
}

func (p *recipe) replaceEast(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	sum := p.EastCeph.ImageSum(ctx, st, p.Data)
	t.On(p.RouterOf(p.East)).Run("ip link delete " + p.East.ID)
	require.NoError(st, p.East.Node.Stop())
	_, err := t.TryPages("volume-status")
	require.ErrorContains(st, err, "exit status 1")
	require.Regexp(st, `data +<none> +west +>?\d`, err.Error())
	_, err = t.Try("kubectl rook-clusterset volume status west")
	require.ErrorContains(st, err, "exit status 1")
	require.Regexp(st, `data +<none> +west +>?\d`, err.Error())
	_, err = t.TryPages("planned-failover")
	require.ErrorContains(st, err, "--force")
	_, err = t.TryPages("remove-east")
	require.ErrorContains(st, err, "default/data")
	t.RunPages("forced-failover", withoutTerminal)
	p.WestCeph.CheckImage(ctx, st, p.Data, sum)
	t.RunPages("remove-east")

	p.East = rig.Need(p.StartSite(ctx, sites.Routed[0]))(st)
	require.NoError(st, rig.AttachNode(ctx, p.RouterOf(p.East), p.East))
	// The new cluster has other credentials.
	t = p.Terminal(ctx, st)
	t.On(p.RouterOf(p.East)).RunPages("routes-east", rig.Edit{Pattern: "route add", Text: "route replace"})
	require.NoError(st, p.East.InstallCertManager(ctx))
	p.InstallRook(ctx, st, p.East)
	t.RunPages("install-routed", sites.LocalImage, sites.WithoutAgent, sites.OnlyIn(p.East))
	p.EastCeph = sites.NewRookCluster(ctx, st, p.East, 3)
	sites.CreateFromPage(t, "{}", p.EastCeph)
	t.RunPages("connect-new-east")
	sites.WaitForCreation(ctx, st, p.EastCeph)
	t.RunPages("return-to-east", withoutTerminal)
	p.EastCeph.CheckImage(ctx, st, p.Data, sum)
}

// disconnect also shows that Ceph cannot mirror an erasure-coded pool, which connect refuses for that reason.
func (p *recipe) disconnect(ctx context.Context, st rig.T) {
	t := p.Terminal(ctx, st)
	sites.Apply(ctx, st, p.EastCeph, `
apiVersion: ceph.rook.io/v1
kind: CephBlockPool
metadata: {name: coded}
spec: {failureDomain: osd, erasureCoded: {dataChunks: 2, codingChunks: 1}, mirroring: {enabled: true, mode: image}}`)
	t.RunPages("disconnect")
	require.NotContains(st, t.RunPages("disconnect"), "remove")
	p.EastCeph.CheckImage(ctx, st, p.Data, p.WestCeph.ImageSum(ctx, st, p.Data))
	for _, c := range []*rig.CephCluster{p.EastCeph, p.WestCeph} {
		require.NotContains(st, rig.Need(c.Shell.Run(ctx, nil, "ceph", "auth", "ls"))(st), peerUser)
	}

	p.EastCeph.Kubectl(ctx, st, "wait", "cephblockpool/coded", "--for=jsonpath={.status.phase}=Failure",
		"--timeout="+process.HangTimeout.String())
	_, err := p.EastCeph.Shell.Run(ctx, nil, "rbd", "mirror", "pool", "enable", "coded", "image")
	require.ErrorContains(st, err, "Operation not supported")
	// This is the advice of connect.
	p.EastCeph.Kubectl(ctx, st, "patch", "cephblockpool/coded", "--type=merge",
		`--patch={"spec":{"mirroring":{"enabled":false}}}`)
	sites.WaitForPhaseReady(ctx, st, p.EastCeph, "cephblockpool/coded")
}
