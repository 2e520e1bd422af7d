package rook_test

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// byHandSteps runs the blocks of docs/operate/recovery.md that take a cluster back to ClusterIPs without
// rook-clusterset.
func (p *part) byHandSteps() []rig.Step {
	return []rig.Step{
		rig.NewStep("clusters", "east runs, with Rook and rook-clusterset", p.startEast()),
		rig.NewStep("return", "without rook-clusterset, an OSD and a mon leave their global IPs", p.returnByHand),
	}
}

func (p *part) terminalOfEast(ctx context.Context, pt rig.Point) rig.Terminal {
	t := p.Terminal(ctx, pt)
	t.Run("kubectl config use-context east")
	return t
}

// waitForIdleRook waits until Rook has reconciled the current spec of the CephCluster, and the phase stays Ready. The
// phase alone is also Ready before Rook has noticed a change, and for a moment between two reconciles. The next
// reconcile would wait for a stopped mon instead of replacing it.
func waitForIdleRook(ctx context.Context, pt rig.Point, c *rig.CephCluster) {
	require.NoError(pt, rig.Until(ctx, func() error {
		waitForPhaseReady(ctx, pt, c, "cephcluster/my-cluster")
		time.Sleep(5 * time.Second)
		field := func(path string) string {
			return c.Kubectl(ctx, pt, "get", "cephcluster/my-cluster", "-o", "jsonpath={"+path+"}")
		}
		current, observed := field(".metadata.generation"), field(".status.observedGeneration")
		if current != observed {
			return fmt.Errorf("the CephCluster has generation %s, and Rook has reconciled %s", current, observed)
		}
		if phase := field(".status.phase"); phase != "Ready" {
			return fmt.Errorf("the phase of the CephCluster is %s", phase)
		}
		return nil
	}))
}

// waitForReplacement calls stop until Rook has replaced the mon, because a reconcile starts it again. It returns how
// many mons then have global IPs.
func waitForReplacement(ctx context.Context, pt rig.Point, c *rig.CephCluster, id string, stop func()) (global int) {
	var mons map[string]realceph.Addresses
	require.NoError(pt, rig.Until(ctx, func() (err error) {
		if c.Kubectl(ctx, pt, "get", "deployment", "rook-ceph-mon-"+id, "--ignore-not-found",
			"-o", "jsonpath={.spec.replicas}") == "1" {
			waitForIdleRook(ctx, pt, c)
			stop()
		}
		c.Shell = c.WithCurrentMons(ctx, pt).Shell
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
	before := c.Kubectl(t.Ctx, t.Pt, "get", "pods", selector, "-o", "jsonpath={.items[0].metadata.name}")
	out := t.RunPages("restart-mon", rig.Edit{Pattern: "id=b", Text: "id=" + id})
	require.Contains(t.Pt, out, before)
	require.Equal(t.Pt, 1, strings.Count(out, "deleted"), out)
	require.NoError(t.Pt, c.WaitForRollout(t.Ctx, c.Namespace, "deployment/rook-ceph-mon-"+id))
}

func (p *part) returnByHand(ctx context.Context, pt rig.Point) {
	p.EastCeph = newRookCluster(ctx, pt, p.East, 1)
	c, t := p.EastCeph, p.terminalOfEast(ctx, pt)
	c.Label(ctx, pt, rig.EnabledLabel)
	createCephCluster(ctx, pt, c, fastStatus)
	waitForGlobalOSDs(ctx, pt, c, 1)
	t.Run("kubectl -n rook-clusterset scale deployment rook-clusterset --replicas=0")

	t.RunPages("disable-namespace")
	t.RunPages("return-osds")
	waitForGlobalOSDs(ctx, pt, c, 0)
	waitForIdleRook(ctx, pt, c)
	restartMonByHand(c, t, "c")
	require.Equal(pt, 2, waitForReplacement(ctx, pt, c, "a", func() { t.RunPages("stop-global-mon") }))
	require.Contains(pt, t.RunPages("mon-stat"), "3 mons")
}
