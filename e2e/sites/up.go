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

// RunName names the directory, the nodes and the network namespaces of `make sites-up`. run.sh has it too.
const RunName = "sites"

// UpSteps starts two sites as step 3 of the quick start leaves them, and keeps them running until the process is
// interrupted. With isEastOld, east has a Ceph cluster at ClusterIPs instead, and nothing of rook-clusterset.
func (p *Builder) UpSteps(isEastOld bool) []rig.Step {
	// Creating Ceph mostly waits.
	p.Overlap.Step, p.Overlap.Until = "csi", "serve"
	return []rig.Step{
		rig.NewStep("clusters", "two clusters have routes, cert-manager and Rook", p.StartRoutedSites),
		rig.NewStep("csi", "each gets a guest, and the CSI driver", func(ctx context.Context, st rig.T) {
			startSnapshotController(ctx, st, p.West)
			// The quick start probes from every node, which needs our image.
			p.addGuests(ctx, st, rig.Need(assets.PostgreSQL(ctx))(st), p.Paths.Image)
		}),
		rig.NewStep("ceph", "each gets a Ceph cluster", func(ctx context.Context, st rig.T) {
			p.createCeph(ctx, st, isEastOld)
		}),
		rig.NewStep("serve", "the sites run until make sites-down", p.serve),
	}
}

func (p *Builder) createCeph(ctx context.Context, st rig.T, isEastOld bool) {
	t := p.Terminal(ctx, st)
	p.EastCeph, p.WestCeph = NewRookCluster(ctx, st, p.East, 3), NewRookCluster(ctx, st, p.West, 3)
	all := []*rig.CephCluster{p.EastCeph, p.WestCeph}
	managed, clusters := all, p.Clusters()
	if isEastOld {
		Apply(ctx, st, p.EastCeph, WithSpec(ctx, st, p.EastCeph, OneNodePatch(ctx, st, p.EastCeph), ordinaryCluster))
		managed, clusters = managed[1:], clusters[1:]
	}
	t.RunPages("install-routed", LocalImage, WithoutAgent, OnlyIn(clusters...))
	// West encrypts all connections, so that the kernels of both sites have to map protected volumes with its mode.
	t.RunPages("global-ips", createCephFromPage(t, func(c *rig.CephCluster) string {
		return fmt.Sprintf("{mgr: {count: 1}, network: {connections: {encryption: {enabled: %t}}}, %s}",
			c == p.WestCeph, frequentChecks)
	}, managed...))
	for _, c := range all {
		WaitForCreation(ctx, st, c)
		SpreadOverThreeHosts(ctx, st, c)
	}
	for _, c := range managed {
		c.CheckAddresses(ctx, st)
	}
}

// serve writes what the tests need, and waits. run.sh takes the file heal for the sign that the sites are ready.
func (p *Builder) serve(ctx context.Context, st rig.T) {
	p.Kubeconfig(ctx, st)
	for _, command := range [][2]string{{"cut", "DROP"}, {"heal", "ACCEPT"}} {
		script := fmt.Appendf(nil, "#!/bin/sh\nPATH=$PATH:/usr/sbin:/sbin\n"+
			"exec ip netns exec %s iptables -w -P FORWARD %s\n", p.RouterOf(p.East), command[1])
		require.NoError(st, os.WriteFile(filepath.Join(rig.RunDir(RunName), command[0]), script, 0o700))
	}
	<-ctx.Done()
}
