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

	"github.com/rook-clusterset/rook-clusterset/e2e/support/realceph"
)

const (
	movedNamespace = "rook-moved"
	// defaultMonTimeout is the time after which Rook replaces a mon by default.
	defaultMonTimeout = 10 * time.Minute
	// maxTimeRatio limits the time of three moves, as a part of the time of three replacements.
	maxTimeRatio = 0.15

	enabledLabel = "rook-clusterset.io/enabled=true"
	inPlaceLabel = "rook-clusterset.io/mon-migration=in-place"
)

var mgrLabels = map[string]string{"app": "rook-ceph-mgr"}

// moveMons migrates a new Ceph cluster with the method in-place and rolls it back, while clients use it. It only needs
// the point clusters.
func (p *proof) moveMons(ctx context.Context, pt point) {
	p.createMoved(ctx, pt)
	c, d := p.moved, disk{pool: "local", image: "disk"}
	require.NoError(pt, realceph.CreatePool(ctx, c.shell, d.pool))
	require.NoError(pt, realceph.CreateImage(ctx, c.shell, d.pool, d.image, imageSize))
	before := need(realceph.MonDump(ctx, c.shell))(pt)
	observer := c.observeMigration(pt)
	clients := c.startClients(ctx, pt, d, time.Second)
	took := c.migrateInPlace(ctx, pt, observer)
	c.rollBack(ctx, pt, observer, before)
	checkClients(pt, clients.stop(ctx, pt))
	p.compareWithReplacement(pt, took)
}

// migrateInPlace enables the namespace, calls the functions, checks the result, and returns the time until the third
// mon had moved.
func (c *cephCluster) migrateInPlace(
	ctx context.Context, pt point, observer *migrationObserver, meanwhile ...func(),
) time.Duration {
	labelled := time.Now()
	c.label(ctx, pt, enabledLabel)
	for _, do := range meanwhile {
		do()
	}
	observer.waitForReason(ctx, pt, "migration_done")
	pt.logf("the migration took %.0fs", time.Since(labelled).Seconds())
	require.NoError(pt, until(ctx, func() error { return c.checkOSDsMigrated(ctx) }))
	migrated := c.withCurrentMons(ctx, pt)
	migrated.checkAddresses(ctx, pt)
	migrated.checkRestarts(ctx, pt, observer, 1)
	migrated.checkMonsAndStatus(ctx, pt)
	require.NoError(pt, until(ctx, func() error { return c.checkHealthy(ctx) }))
	return observer.allMoves()[2].ended.Sub(labelled)
}

// rollBack asserts that a rollback returns the mons to their addresses from before the migration.
func (c *cephCluster) rollBack(
	ctx context.Context, pt point, observer *migrationObserver, before map[string]realceph.Addresses,
	meanwhile ...func(),
) {
	labelled := time.Now()
	c.label(ctx, pt, "rook-clusterset.io/rollback=true")
	for _, do := range meanwhile {
		do()
	}
	observer.waitForReason(ctx, pt, "rollback_done")
	pt.logf("the rollback took %.0fs", time.Since(labelled).Seconds())
	require.Equal(pt, before, need(realceph.MonDump(ctx, c.shell))(pt))
	c.checkOSDsAtPodIPs(ctx, pt)
	c.checkRestarts(ctx, pt, observer, 2)
	c.checkMonsAndStatus(ctx, pt)
	require.Equal(pt, map[string]int{"at_cluster_ip": 3}, need(c.status(ctx))(pt).States)
}

// createMoved creates a Ceph cluster at ClusterIPs in east. It differs from the unmanaged one only in Rook's mon
// timeout.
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

// checkRestarts asserts that each daemon has restarted once for each change of all addresses, and that the mgr works.
func (c *cephCluster) checkRestarts(ctx context.Context, pt point, observer *migrationObserver, changes int) {
	moves := observer.allMoves()
	require.Len(pt, moves, 3*changes)
	for _, m := range moves[len(moves)-3:] {
		require.Empty(pt, m.returnCause)
		pt.logf("mon.%s moved from %s to %s in %.0fs", m.mon, m.from, m.to, m.ended.Sub(m.began).Seconds())
	}
	pods := 1 + changes
	want := map[string]int{"mon a": pods, "mon b": pods, "mon c": pods}
	for id := range c.osds {
		want[fmt.Sprintf("osd %d", id)] = pods
	}
	require.Equal(pt, want, observer.PodCounts())
	for _, id := range []string{"a", "b", "c"} {
		require.Zero(pt, need(c.podOf(ctx, monLabels(id)))(pt).Status.ContainerStatuses[0].RestartCount, "mon.%s", id)
	}
	require.Empty(pt, observer.Violations())
	c.failMgr(ctx, pt)
	require.Equal(pt, pods, observer.mgrPodCount(), "pods of the mgr")
	pt.logf("at most one mon or OSD was down at any time; each mon, OSD and mgr restarted once")
}

func monLabels(id string) map[string]string {
	return map[string]string{"app": "rook-ceph-mon", "mon": id}
}

// waitForMgr waits until the current pod has the active mgr, and this mgr is not the given one.
func (c *cephCluster) waitForMgr(ctx context.Context, pt point, after realceph.Mgr) (mgr realceph.Mgr) {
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

// failMgr asserts that the only mgr returns after ceph mgr fail, in the same container. It then starts again with the
// mon addresses that its container got.
func (c *cephCluster) failMgr(ctx context.Context, pt point) {
	before := c.waitForMgr(ctx, pt, realceph.Mgr{})
	started := time.Now()
	need(c.shell.Run(ctx, nil, "ceph", "mgr", "fail"))(pt)
	c.waitForMgr(ctx, pt, before)
	require.Zero(pt, need(c.podOf(ctx, mgrLabels))(pt).Status.ContainerStatuses[0].RestartCount, "restarts of the mgr")
	pt.logf("the mgr is available %.0fs after ceph mgr fail", time.Since(started).Seconds())
}

func (c *cephCluster) checkOSDsAtPodIPs(ctx context.Context, pt point) {
	osds := need(realceph.OSDDump(ctx, c.shell))(pt)
	require.Len(pt, osds, c.osds)
	for id, osd := range osds {
		require.Equal(pt, 1, osd.Up, "osd.%s", id)
		require.Equal(pt, need(c.podOf(ctx, osdLabels(id)))(pt).Status.PodIP, osd.Public.Addr().String(), "osd.%s", id)
	}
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

// compareWithReplacement compares the time of three moves with that of the point migrate-replace, as if Rook used its
// default timeout there. Without that point, only the timeouts count, which is stricter.
func (p *proof) compareWithReplacement(pt point, moves time.Duration) {
	replacements := p.replacements + 3*(defaultMonTimeout-shortMonTimeout)
	ratio := moves.Seconds() / replacements.Seconds()
	pt.logf("from the label to the third mon at its global IP: %.0fs in place, %.0fs by replacement "+
		"(%.0fs in migrate-replace, and 3 times %.0fs more for Rook's default timeout); the ratio is %.3f",
		moves.Seconds(), replacements.Seconds(), p.replacements.Seconds(),
		(defaultMonTimeout - shortMonTimeout).Seconds(), ratio)
	require.LessOrEqual(pt, ratio, maxTimeRatio)
}
