package recipes_test

import (
	"context"
	"fmt"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/sites"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// byHandSteps runs the blocks of docs/operate/recovery.md that take a cluster back to ClusterIPs without
// rook-clusterset.
func (p *recipe) byHandSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "east runs, with Rook and rook-clusterset", p.StartEast()),
		rig.NewStep("return", "without rook-clusterset, an OSD and a mon leave their global IPs", p.returnByHand),
	}
}

func (p *recipe) terminalOfEast(ctx context.Context, st rig.T) rig.Terminal {
	t := p.Terminal(ctx, st)
	t.Run("kubectl config use-context east")
	return t
}

// waitForReplacement calls stop until Rook has replaced the mon, because a reconcile starts it again. It returns how
// many mons then have global IPs.
func waitForReplacement(ctx context.Context, st rig.T, c *rig.CephCluster, id string, stop func()) (global int) {
	var mons map[string]realceph.Addresses
	require.NoError(st, rig.Until(ctx, func() (err error) {
		if c.Kubectl(ctx, st, "get", "deployment", "rook-ceph-mon-"+id, "--ignore-not-found",
			"-o", "jsonpath={.spec.replicas}") == "1" {
			sites.WaitForIdleRook(ctx, st, c)
			stop()
		}
		c.Shell = c.WithCurrentMons(ctx, st).Shell
		mons, err = realceph.MonDump(ctx, c.Shell)
		if _, isLeft := mons[id]; isLeft {
			return fmt.Errorf("the monmap has mon %s", id)
		}
		return err
	}))
	for _, mon := range mons {
		if c.Cluster.Global.Contains(mon.Addr()) {
			global++
		}
	}
	return global
}

// restartMonByHand returns when the mon has a new pod that is ready.
func restartMonByHand(c *rig.CephCluster, t rig.Terminal, id string) {
	selector := "--selector=app=rook-ceph-mon,mon=" + id
	before := c.Kubectl(t.Ctx, t.T, "get", "pods", selector, "-o", "jsonpath={.items[0].metadata.name}")
	out := t.RunPages("restart-mon", rig.Edit{Pattern: "id=b", Text: "id=" + id})
	require.Contains(t.T, out, before)
	require.Equal(t.T, 1, strings.Count(out, "deleted"), out)
	require.NoError(t.T, c.WaitForRollout(t.Ctx, c.Namespace, "deployment/rook-ceph-mon-"+id))
}

func (p *recipe) returnByHand(ctx context.Context, st rig.T) {
	p.EastCeph = sites.NewRookCluster(ctx, st, p.East, 1)
	c, t := p.EastCeph, p.terminalOfEast(ctx, st)
	c.Label(ctx, st, rig.EnabledLabel)
	sites.CreateCephCluster(ctx, st, c, sites.FastStatus)
	waitForGlobalOSDs(ctx, st, c, 1)
	t.Run("kubectl -n rook-clusterset scale deployment rook-clusterset --replicas=0")

	t.RunPages("disable-namespace")
	t.RunPages("return-osds")
	waitForGlobalOSDs(ctx, st, c, 0)
	sites.WaitForIdleRook(ctx, st, c)
	restartMonByHand(c, t, "c")
	require.Equal(st, 2, waitForReplacement(ctx, st, c, "a", func() { t.RunPages("stop-global-mon") }))
	require.Contains(st, t.RunPages("mon-stat"), "3 mons")
}
