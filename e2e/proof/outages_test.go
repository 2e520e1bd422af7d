package proof_test

import (
	"context"
	"fmt"
	"net/netip"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/process"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

// restartPods deletes pods while no replica of rook-clusterset runs.
func (p *proof) restartPods(ctx context.Context, st rig.T) {
	c := p.EastCeph
	p.scaleWebhook(ctx, st, 0)
	st.Notef("rook-clusterset is scaled to 0 in east")
	inWest := p.WestCeph.Shell.To(c.Shell.Access)

	mons := rig.Need(realceph.MonDump(ctx, c.Shell))(st)
	monB := map[string]string{"app": "rook-ceph-mon", "mon": "b"}
	before, after := deletePod(ctx, st, c, monB)
	// The other mons can still count the old pod, so the new one is asked directly.
	require.NoError(st, rig.Until(ctx, func() error { return checkJoined(ctx, c, monB, "b") }))
	// On a busy machine, another election can follow.
	require.NoError(st, rig.Until(ctx, func() error { return c.CheckQuorum(ctx, inWest, "a", "b", "c") }))
	again := rig.Need(realceph.MonDump(ctx, c.Shell))(st)
	require.Equal(st, mons, again)
	st.Notef("mon.b: the pod IP changed from %s to %s, and the mon is in quorum at %s again",
		before, after, mons["b"].Addr())

	osds := rig.Need(realceph.OSDDump(ctx, c.Shell))(st)
	before, after = deletePod(ctx, st, c, rig.OSDLabels("1"))
	require.NoError(st, rig.Until(ctx, func() error {
		current, err := realceph.OSDDump(ctx, c.Shell)
		if err == nil && (current["1"].Up != 1 || current["1"].Cluster.Addr() != after) {
			err = fmt.Errorf("osd.1 is up: %d, with cluster address %s", current["1"].Up, current["1"].Cluster.Addr())
		}
		if err == nil {
			require.Equal(st, osds["1"].Public, current["1"].Public)
		}
		return err
	}))
	st.Notef("osd.1: the pod IP changed from %s to %s, and the OSD is up at %s again",
		before, after, osds["1"].Public.V2)
	p.ReachAllDaemons(ctx, st, inWest)
	p.WriteFromWest(ctx, st, inWest, "after-the-pods")
	p.scaleWebhook(ctx, st, 2)
}

func (p *proof) scaleWebhook(ctx context.Context, st rig.T, replicas int) {
	rig.Need(p.East.API.Kubectl(ctx, nil, "-n", "rook-clusterset", "scale", "deployment/rook-clusterset",
		fmt.Sprintf("--replicas=%d", replicas)))(st)
	require.NoError(st, p.East.WaitForRollout(ctx, "rook-clusterset", "deployment/rook-clusterset"))
	if replicas == 0 {
		rig.Need(p.East.API.Kubectl(ctx, nil, "-n", "rook-clusterset", "wait", "--for=delete", "pod", "--all",
			"--timeout="+process.HangTimeout.String()))(st)
	}
}

// deletePod deletes the pod of a daemon, and returns its IP and that of the new pod.
func deletePod(
	ctx context.Context, st rig.T, c *rig.CephCluster, labels map[string]string,
) (before, after netip.Addr) {
	old := rig.Need(c.PodOf(ctx, labels))(st)
	require.NoError(st, c.API.Client.Delete(ctx, old))
	require.NoError(st, rig.Until(ctx, func() error {
		pod, err := c.PodOf(ctx, labels)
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
	require.NotEqual(st, before, after)
	return before, after
}

// checkJoined returns an error unless the mon itself reports that it is in quorum.
func checkJoined(ctx context.Context, c *rig.CephCluster, labels map[string]string, id string) error {
	pod, err := c.PodOf(ctx, labels)
	if err != nil {
		return err
	}
	status, err := readMonStatus(ctx, c.Node, c.Namespace, pod.Name, id)
	if err == nil && !status.inQuorum() {
		err = fmt.Errorf("the state of mon.%s in %s is %s", id, c.Name, status.State)
	}
	return err
}
