package proof_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/e2e/realceph"
)

const (
	movedNamespace = "rook-moved"
	// defaultMonTimeout is the time after which Rook replaces a mon by default.
	defaultMonTimeout = 10 * time.Minute

	enabledLabel = "rook-clusterset.io/enabled=true"
	inPlaceLabel = "rook-clusterset.io/mon-migration=in-place"
)

var mgrLabels = map[string]string{"app": "rook-ceph-mgr"}

// createMoved creates a Ceph cluster at ClusterIPs in east. It differs from that of point 3 only in Rook's mon timeout.
func (p *proof) createMoved(ctx context.Context, pt point) {
	var err error
	p.moved, err = createCephCluster(ctx, p.east, p.report,
		clusterOptions{name: "moved", namespace: movedNamespace, monTimeout: defaultMonTimeout})
	require.NoError(pt, err)
}

// label sets or removes labels of the namespace, in the syntax of kubectl.
func (c *cephCluster) label(ctx context.Context, pt point, labels ...string) {
	need(c.node.Kubectl(ctx, nil, append([]string{"label", "--overwrite", "namespace", c.namespace}, labels...)...))(pt)
}

// withCurrentMons returns a copy whose shell has the mon addresses that Rook's Secret has now.
func (c *cephCluster) withCurrentMons(ctx context.Context, pt point) *cephCluster {
	current := *c
	current.shell = c.shell.to(need(readAccess(ctx, c.node.Client, c.namespace))(pt))
	return &current
}

func monLabels(id string) map[string]string {
	return map[string]string{"app": "rook-ceph-mon", "mon": id}
}

// failMgr asserts that the only mgr returns after ceph mgr fail, in the same container. It then starts again with the
// mon addresses that its container got.
func (c *cephCluster) failMgr(ctx context.Context, pt point) {
	waitForMgr := func(after realceph.Mgr) (mgr realceph.Mgr) {
		require.NoError(pt, until(ctx, func() error {
			pod, err := c.podOf(ctx, mgrLabels)
			if err != nil {
				return err
			}
			// The mgrmap can still have the mgr of an evicted pod.
			mgr, err = realceph.MgrDump(ctx, c.shell)
			isInPod := mgr.Addresses.Addr().String() == pod.Status.PodIP
			if err == nil && (!mgr.Available || !isInPod || mgr.GID == after.GID) {
				err = fmt.Errorf("%s has no new active mgr: %+v", c.name, mgr)
			}
			return err
		}))
		return mgr
	}
	before := waitForMgr(realceph.Mgr{})
	started := time.Now()
	need(c.shell.Run(ctx, nil, "ceph", "mgr", "fail"))(pt)
	waitForMgr(before)
	require.Zero(pt, need(c.podOf(ctx, mgrLabels))(pt).Status.ContainerStatuses[0].RestartCount, "restarts of the mgr")
	pt.logf("the mgr is available %.0fs after ceph mgr fail", time.Since(started).Seconds())
}

// checkMonsAndStatus asserts that all mons are in quorum and answer at their addresses, and that Rook and the command
// status have the addresses of the monmap.
func (c *cephCluster) checkMonsAndStatus(ctx context.Context, pt point) map[string]realceph.Addresses {
	require.NoError(pt, until(ctx, func() error { return c.checkQuorum(ctx, c.shell, "a", "b", "c") }))
	require.NoError(pt, c.waitForMemory(ctx))
	mons := need(realceph.MonDump(ctx, c.shell))(pt)
	rows := need(c.status(ctx))(pt).Daemons
	var texts []string
	for _, id := range slices.Sorted(maps.Keys(mons)) {
		address, name := mons[id].Addr(), "rook-ceph-mon-"+id
		need(c.shell.at(address).Run(ctx, nil, "ceph", "fsid"))(pt)
		i := slices.IndexFunc(rows, func(row daemonStatus) bool { return row.Service == name })
		require.GreaterOrEqual(pt, i, 0, "status has no %s", name)
		row := rows[i]
		require.Equal(pt, address.String(), row.Deployment, "%+v", row)
		require.Equal(pt, address.String(), row.Endpoint, "%+v", row)
		if row.State == "ok" {
			c.global(pt, name, address)
		} else {
			service := &corev1.Service{}
			require.NoError(pt, c.node.Client.Get(ctx, client.ObjectKey{Namespace: c.namespace, Name: name}, service))
			require.Equal(pt, service.Spec.ClusterIP, address.String(), "%+v", row)
			require.Contains(pt, []string{"mon_keeps_cluster_ip", "at_cluster_ip"}, row.State, "%+v", row)
		}
		texts = append(texts, fmt.Sprintf("mon.%s %s %s", id, address, row.State))
	}
	pt.logf("all mons are in quorum, and status agrees with the monmap: %s", join(texts))
	return mons
}
