package rig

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
	// PauseLabel is the argument for Label that pauses a migration.
	PauseLabel = "rook-clusterset.io/migrate=false"
	// ResumeLabel is the argument for Label that resumes it.
	ResumeLabel = "rook-clusterset.io/migrate=true"
)

// EnabledLabel is the argument for Label that enables rook-clusterset in the namespace.
const EnabledLabel = "rook-clusterset.io/enabled=true"

// MgrLabels selects the pods of the mgrs.
var MgrLabels = map[string]string{"app": "rook-ceph-mgr"}

// MigrateByMoves enables the namespace, calls the functions, checks the result, and returns the time until the third
// mon had moved.
func (c *CephCluster) MigrateByMoves(
	ctx context.Context, pt Point, observer *MigrationObserver, meanwhile ...func(),
) time.Duration {
	labelled := time.Now()
	c.Label(ctx, pt, EnabledLabel)
	for _, do := range meanwhile {
		do()
	}
	observer.WaitForReason(ctx, pt, "migration_done")
	pt.Notef("the migration took %.0fs", time.Since(labelled).Seconds())
	require.NoError(pt, Until(ctx, func() error { return c.CheckOSDsMigrated(ctx) }))
	migrated := c.WithCurrentMons(ctx, pt)
	migrated.CheckAddresses(ctx, pt)
	migrated.checkRestarts(ctx, pt, observer, 1)
	migrated.CheckMonsAndStatus(ctx, pt)
	require.NoError(pt, Until(ctx, func() error { return c.CheckHealthy(ctx) }))
	return observer.AllMoves()[2].Ended.Sub(labelled)
}

// RollBack asserts that a rollback returns the mons to their addresses from before the migration.
func (c *CephCluster) RollBack(
	ctx context.Context, pt Point, observer *MigrationObserver, before map[string]realceph.Addresses,
	meanwhile ...func(),
) {
	labelled := time.Now()
	c.Label(ctx, pt, "rook-clusterset.io/rollback=true")
	for _, do := range meanwhile {
		do()
	}
	observer.WaitForReason(ctx, pt, "rollback_done")
	pt.Notef("the rollback took %.0fs", time.Since(labelled).Seconds())
	require.Equal(pt, before, Need(realceph.MonDump(ctx, c.Shell))(pt))
	c.CheckOSDsAtPodIPs(ctx, pt)
	c.checkRestarts(ctx, pt, observer, 2)
	c.CheckMonsAndStatus(ctx, pt)
	require.Equal(pt, map[string]int{"at_cluster_ip": 3}, Need(c.Status(ctx))(pt).States)
}

// Label sets or removes labels of the namespace, in the syntax of kubectl.
func (c *CephCluster) Label(ctx context.Context, pt Point, labels ...string) {
	Need(c.Node.Kubectl(ctx, nil, append([]string{"label", "--overwrite", "namespace", c.Namespace}, labels...)...))(pt)
}

// WithCurrentMons returns a copy whose shell has the mon addresses that Rook's Secret has now.
func (c *CephCluster) WithCurrentMons(ctx context.Context, pt Point) *CephCluster {
	current := *c
	current.Shell = c.Shell.To(Need(ReadAccess(ctx, c.Node.Client, c.Namespace))(pt))
	return &current
}

// checkRestarts asserts that each daemon has restarted once for each change of all addresses, and that the mgr works.
func (c *CephCluster) checkRestarts(ctx context.Context, pt Point, observer *MigrationObserver, changes int) {
	moves := observer.AllMoves()
	require.Len(pt, moves, 3*changes)
	for _, m := range moves[len(moves)-3:] {
		require.Empty(pt, m.ReturnCause)
		pt.Notef("mon.%s moved from %s to %s in %.0fs", m.Mon, m.From, m.To, m.Ended.Sub(m.Began).Seconds())
	}
	pods := 1 + changes
	want := map[string]int{"mon a": pods, "mon b": pods, "mon c": pods}
	for id := range c.OSDs {
		want[fmt.Sprintf("osd %d", id)] = pods
	}
	require.Equal(pt, want, observer.PodCounts())
	for _, id := range []string{"a", "b", "c"} {
		require.Zero(pt, Need(c.PodOf(ctx, MonLabels(id)))(pt).Status.ContainerStatuses[0].RestartCount, "mon.%s", id)
	}
	require.Empty(pt, observer.Violations())
	c.FailMgr(ctx, pt)
	require.Equal(pt, pods, observer.MgrPodCount(), "pods of the mgr")
	pt.Notef("at most one mon or OSD was down at any time; each mon, OSD and mgr restarted once")
}

// MonLabels selects the pod of one mon.
func MonLabels(id string) map[string]string {
	return map[string]string{"app": "rook-ceph-mon", "mon": id}
}

// WaitForMgr waits until the current pod has the active mgr, and this mgr is not the given one.
func (c *CephCluster) WaitForMgr(ctx context.Context, pt Point, after realceph.Mgr) (mgr realceph.Mgr) {
	require.NoError(pt, Until(ctx, func() error {
		pod, err := c.PodOf(ctx, MgrLabels)
		if err != nil {
			return err
		}
		// The mgrmap can still have the mgr of an evicted pod.
		mgr, err = realceph.MgrDump(ctx, c.Shell)
		isInPod := mgr.Addresses.Addr().String() == pod.Status.PodIP
		if err == nil && (!mgr.Available || !isInPod || mgr.GID == after.GID) {
			err = fmt.Errorf("%s has no new active mgr: %+v", c.Name, mgr)
		}
		return err
	}))
	return mgr
}

// FailMgr asserts that the only mgr returns after ceph mgr fail, in the same container. It then starts again with the
// mon addresses that its container got.
func (c *CephCluster) FailMgr(ctx context.Context, pt Point) {
	before := c.WaitForMgr(ctx, pt, realceph.Mgr{})
	started := time.Now()
	Need(c.Shell.Run(ctx, nil, "ceph", "mgr", "fail"))(pt)
	c.WaitForMgr(ctx, pt, before)
	require.Zero(pt, Need(c.PodOf(ctx, MgrLabels))(pt).Status.ContainerStatuses[0].RestartCount, "restarts of the mgr")
	pt.Notef("the mgr is available %.0fs after ceph mgr fail", time.Since(started).Seconds())
}

// CheckOSDsAtPodIPs asserts that all OSDs are up and advertise their pod IPs.
func (c *CephCluster) CheckOSDsAtPodIPs(ctx context.Context, pt Point) {
	osds := Need(realceph.OSDDump(ctx, c.Shell))(pt)
	require.Len(pt, osds, c.OSDs)
	for id, osd := range osds {
		require.Equal(pt, 1, osd.Up, "osd.%s", id)
		require.Equal(pt, Need(c.PodOf(ctx, OSDLabels(id)))(pt).Status.PodIP, osd.Public.Addr().String(), "osd.%s", id)
	}
}

// CheckMonsAndStatus asserts that all mons are in quorum and answer at their addresses, and that Rook and the command
// status have the addresses of the monmap.
func (c *CephCluster) CheckMonsAndStatus(ctx context.Context, pt Point) map[string]realceph.Addresses {
	require.NoError(pt, Until(ctx, func() error { return c.CheckQuorum(ctx, c.Shell, "a", "b", "c") }))
	require.NoError(pt, c.WaitForMemory(ctx))
	mons := Need(realceph.MonDump(ctx, c.Shell))(pt)
	rows := Need(c.Status(ctx))(pt).Daemons
	var texts []string
	for _, id := range slices.Sorted(maps.Keys(mons)) {
		address, name := mons[id].Addr(), "rook-ceph-mon-"+id
		Need(c.Shell.At(address).Run(ctx, nil, "ceph", "fsid"))(pt)
		i := slices.IndexFunc(rows, func(row DaemonStatus) bool { return row.Service == name })
		require.GreaterOrEqual(pt, i, 0, "status has no %s", name)
		row := rows[i]
		require.Equal(pt, address.String(), row.Deployment, "%+v", row)
		require.Equal(pt, address.String(), row.Endpoint, "%+v", row)
		if row.State == "ok" {
			c.RequireGlobalIP(pt, name, address)
		} else {
			service := &corev1.Service{}
			require.NoError(pt, c.Node.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, service))
			require.Equal(pt, service.Spec.ClusterIP, address.String(), "%+v", row)
			require.Contains(pt, []string{"mon_keeps_cluster_ip", "at_cluster_ip"}, row.State, "%+v", row)
		}
		texts = append(texts, fmt.Sprintf("mon.%s %s %s", id, address, row.State))
	}
	pt.Notef("all mons are in quorum, and status agrees with the monmap: %s", Join(texts))
	return mons
}
