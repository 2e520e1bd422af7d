package proof_test

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

// byHandSteps runs the blocks of docs/recovery.md that take a cluster back to ClusterIPs without rook-clusterset.
func (p *proof) byHandSteps() []step {
	return []step{
		{"clusters", "east runs, with Rook and rook-clusterset", p.startEast()},
		{"return", "without rook-clusterset, an OSD and a mon leave their global IPs", p.returnByHand},
	}
}

func (p *proof) terminalOfEast(ctx context.Context, pt point) terminal {
	t := p.terminal(ctx, pt)
	t.run("kubectl config use-context east")
	return t
}

// waitForIdleRook waits until the CephCluster stays Ready. It is also Ready for a moment between two reconciles, and
// the second one would wait for the stopped mon instead of replacing it.
func (c *cephCluster) waitForIdleRook(ctx context.Context, pt point) {
	require.NoError(pt, until(ctx, func() error {
		c.waitForPhaseReady(ctx, pt, "cephcluster/my-cluster")
		time.Sleep(5 * time.Second)
		phase := c.kubectl(ctx, pt, "get", "cephcluster/my-cluster", "-o", "jsonpath={.status.phase}")
		if phase != "Ready" {
			return fmt.Errorf("the phase of the CephCluster is %s", phase)
		}
		return nil
	}))
}

// waitForReplacement calls stop until Rook has replaced the mon, because a reconcile starts it again. It returns how
// many mons then have global IPs.
func (c *cephCluster) waitForReplacement(ctx context.Context, pt point, id string, stop func()) (global int) {
	var mons map[string]realceph.Addresses
	require.NoError(pt, until(ctx, func() (err error) {
		if c.kubectl(ctx, pt, "get", "deployment", "rook-ceph-mon-"+id, "--ignore-not-found",
			"-o", "jsonpath={.spec.replicas}") == "1" {
			c.waitForIdleRook(ctx, pt)
			stop()
		}
		c.shell = c.withCurrentMons(ctx, pt).shell
		mons, err = realceph.MonDump(ctx, c.shell)
		if _, isLeft := mons[id]; isLeft {
			return fmt.Errorf("the monmap has mon %s", id)
		}
		return err
	}))
	for _, mon := range mons {
		if c.cluster.global.Contains(mon.Addr()) {
			global++
		}
	}
	return global
}

// restartMonByHand returns when the mon has a new pod that is ready.
func (c *cephCluster) restartMonByHand(t terminal, id string) {
	selector := "--selector=app=rook-ceph-mon,mon=" + id
	before := c.kubectl(t.ctx, t.pt, "get", "pods", selector, "-o", "jsonpath={.items[0].metadata.name}")
	out := t.runPages("restart-mon", edit{"id=b", "id=" + id})
	require.Contains(t.pt, out, before)
	require.Equal(t.pt, 1, strings.Count(out, "deleted"), out)
	require.NoError(t.pt, c.waitForRollout(t.ctx, c.namespace, "deployment/rook-ceph-mon-"+id))
}

func (p *proof) returnByHand(ctx context.Context, pt point) {
	p.eastCeph = newRookCluster(ctx, pt, p.east, 1)
	c, t := p.eastCeph, p.terminalOfEast(ctx, pt)
	c.label(ctx, pt, enabledLabel)
	c.create(ctx, pt, fastStatus)
	c.waitForGlobalOSDs(ctx, pt, 1)
	t.run("kubectl -n rook-clusterset scale deployment rook-clusterset --replicas=0")

	t.runPages("disable-namespace")
	t.runPages("return-osds")
	c.waitForGlobalOSDs(ctx, pt, 0)
	c.waitForIdleRook(ctx, pt)
	c.restartMonByHand(t, "c")
	require.Equal(pt, 2, c.waitForReplacement(ctx, pt, "a", func() { t.runPages("stop-global-mon") }))
	require.Contains(pt, t.runPages("mon-stat"), "3 mons")
}
