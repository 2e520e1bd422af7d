package proof_test

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

// restartPods deletes pods while no replica of rook-clusterset runs.
func (p *proof) restartPods(ctx context.Context, pt point) {
	c := p.eastCeph
	p.scaleWebhook(ctx, pt, 0)
	pt.logf("rook-clusterset is scaled to 0 in east")
	inWest := p.westCeph.shell.to(c.shell.access)

	mons := need(realceph.MonDump(ctx, c.shell))(pt)
	monB := map[string]string{"app": "rook-ceph-mon", "mon": "b"}
	before, after := c.deletePod(ctx, pt, monB)
	// The other mons can still count the old pod, so the new one is asked directly.
	require.NoError(pt, until(ctx, func() error { return c.checkJoined(ctx, monB, "b") }))
	// On a busy machine, another election can follow.
	require.NoError(pt, until(ctx, func() error { return c.checkQuorum(ctx, inWest, "a", "b", "c") }))
	again := need(realceph.MonDump(ctx, c.shell))(pt)
	require.Equal(pt, mons, again)
	pt.logf("mon.b: the pod IP changed from %s to %s, and the mon is in quorum at %s again",
		before, after, mons["b"].Addr())

	osds := need(realceph.OSDDump(ctx, c.shell))(pt)
	before, after = c.deletePod(ctx, pt, osdLabels("1"))
	require.NoError(pt, until(ctx, func() error {
		current, err := realceph.OSDDump(ctx, c.shell)
		if err == nil && (current["1"].Up != 1 || current["1"].Cluster.Addr() != after) {
			err = fmt.Errorf("osd.1 is up: %d, with cluster address %s", current["1"].Up, current["1"].Cluster.Addr())
		}
		if err == nil {
			require.Equal(pt, osds["1"].Public, current["1"].Public)
		}
		return err
	}))
	pt.logf("osd.1: the pod IP changed from %s to %s, and the OSD is up at %s again",
		before, after, osds["1"].Public.V2)
	p.reachAllDaemons(ctx, pt, inWest)
	p.writeFromWest(ctx, pt, inWest, "after-the-pods")
	p.scaleWebhook(ctx, pt, 2)
}

// writeFromWest writes and reads an object.
func (p *proof) writeFromWest(ctx context.Context, pt point, inWest shell, object string) {
	text := strings.Repeat(object+" ", 100_000)
	require.NoError(pt, until(ctx, func() error {
		return realceph.PutObject(ctx, inWest, pool, object, strings.NewReader(text))
	}))
	read := need(realceph.ObjectSum(ctx, inWest, pool, object))(pt)
	require.Equal(pt, sumOf([]byte(text)), read)
	pt.logf("a client in west wrote and read an object of %d bytes", len(text))
}

func (p *proof) scaleWebhook(ctx context.Context, pt point, replicas int) {
	need(p.east.node.Kubectl(ctx, nil, "-n", "rook-clusterset", "scale", "deployment/rook-clusterset",
		fmt.Sprintf("--replicas=%d", replicas)))(pt)
	require.NoError(pt, p.east.waitForRollout(ctx, "rook-clusterset", "deployment/rook-clusterset"))
	if replicas == 0 {
		need(p.east.node.Kubectl(ctx, nil, "-n", "rook-clusterset", "wait", "--for=delete", "pod", "--all",
			"--timeout="+process.HangTimeout.String()))(pt)
	}
}

// deletePod deletes the pod of a daemon, and returns its IP and that of the new pod.
func (c *cephCluster) deletePod(ctx context.Context, pt point, labels map[string]string) (before, after netip.Addr) {
	old := need(c.podOf(ctx, labels))(pt)
	require.NoError(pt, c.node.Client.Delete(ctx, old))
	require.NoError(pt, until(ctx, func() error {
		pod, err := c.podOf(ctx, labels)
		switch {
		case err != nil:
			return err
		case pod.UID == old.UID || pod.Status.Phase != corev1.PodRunning || pod.Status.PodIP == "":
			return fmt.Errorf("the new pod for %s does not run", old.Name)
		}
		after, err = netip.ParseAddr(pod.Status.PodIP)
		return err
	}))
	before = netip.MustParseAddr(old.Status.PodIP)
	require.NotEqual(pt, before, after)
	return before, after
}

// checkJoined returns an error unless the mon itself reports that it is in quorum.
func (c *cephCluster) checkJoined(ctx context.Context, labels map[string]string, id string) error {
	pod, err := c.podOf(ctx, labels)
	if err != nil {
		return err
	}
	status, err := readMonStatus(ctx, c.node, c.namespace, pod.Name, id)
	if err == nil && !status.inQuorum() {
		err = fmt.Errorf("the state of mon.%s in %s is %s", id, c.name, status.State)
	}
	return err
}

// checkQuorum returns an error unless exactly these mons are in quorum.
func (c *cephCluster) checkQuorum(ctx context.Context, client realceph.Client, ids ...string) error {
	status, err := realceph.GetStatus(ctx, client)
	if err != nil {
		return err
	}
	if members := slices.Sorted(slices.Values(status.Quorum)); !slices.Equal(members, ids) {
		return fmt.Errorf("the quorum of %s is %v, not %v", c.name, members, ids)
	}
	return nil
}

// replaceMon lets Rook replace a mon while a client in west sends requests all the time.
func (p *proof) replaceMon(ctx context.Context, pt point) {
	c := p.eastCeph
	inWest := p.westCeph.shell.to(c.shell.access)
	before := need(realceph.MonDump(ctx, c.shell))(pt)
	// In renew-token, no mon may get the address that this one releases.
	c.mcs.SetFreshAddresses(true)

	requestCtx, stop := context.WithCancel(ctx)
	var requests sync.WaitGroup
	var count int
	var slowest time.Duration
	var failures []error
	requests.Go(func() {
		for requestCtx.Err() == nil {
			started := time.Now()
			_, err := inWest.within(maxPause).Run(ctx, nil, "ceph", "quorum_status")
			if err != nil {
				failures = append(failures, err)
			}
			count++
			slowest = max(slowest, time.Since(started))
			time.Sleep(time.Until(started.Add(time.Second)))
		}
	})
	started := time.Now()
	err := c.failOver(ctx, "c")
	took := time.Since(started)
	stop()
	requests.Wait()
	require.NoError(pt, err)
	require.Empty(pt, failures)
	require.Greater(pt, count, 3)

	after := need(realceph.MonDump(ctx, c.shell))(pt)
	require.Equal(pt, []string{"a", "b", "d"}, slices.Sorted(maps.Keys(after)))
	c.global(pt, "rook-ceph-mon-d", after["d"].Addr())
	for id, old := range before {
		require.NotEqual(pt, old.Addr(), after["d"].Addr(), "mon.d has the address of mon.%s", id)
	}
	require.NoError(pt, until(ctx, func() error { return c.checkQuorum(ctx, inWest, "a", "b", "d") }))
	require.NoError(pt, c.waitForMemory(ctx))
	require.Equal(pt, []string{"a", "b", "c", "d"}, c.recorder.Mons())
	require.Empty(pt, c.recorder.StaleClusterIPs())
	p.reachAllDaemons(ctx, pt, inWest)
	pt.logf("mon.d at %s replaced mon.c at %s after %.0fs", after["d"].Addr(), before["c"].Addr(), took.Seconds())
	pt.logf("all %d requests of a client in west succeeded, the slowest after %.1fs", count, slowest.Seconds())
}
