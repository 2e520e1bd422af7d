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

// MigrateByMoves enables the namespace, calls the functions, and checks the result.
func (c *CephCluster) MigrateByMoves(
	ctx context.Context, st T, observer *MigrationObserver, meanwhile ...func(),
) {
	labelled := time.Now()
	c.Label(ctx, st, EnabledLabel)
	for _, do := range meanwhile {
		do()
	}
	observer.WaitForCleanEnd(ctx, st, "migration_done")
	st.Notef("the migration took %.0fs", time.Since(labelled).Seconds())
	require.NoError(st, Until(ctx, func() error { return c.CheckOSDsMigrated(ctx) }))
	migrated := c.WithCurrentMons(ctx, st)
	migrated.CheckAddresses(ctx, st)
	migrated.checkRestarts(ctx, st, observer)
	migrated.CheckMonsAndStatus(ctx, st)
	require.NoError(st, Until(ctx, func() error { return c.CheckHealthy(ctx) }))
}

// RollBack asserts that a rollback with moves returns the mons to their ClusterIPs, and the OSDs to their pod IPs.
func (c *CephCluster) RollBack(ctx context.Context, st T, observer *MigrationObserver, meanwhile ...func()) {
	labelled := time.Now()
	c.Label(ctx, st, "rook-clusterset.io/rollback=true")
	for _, do := range meanwhile {
		do()
	}
	observer.WaitForCleanEnd(ctx, st, "rollback_done")
	st.Notef("the rollback took %.0fs", time.Since(labelled).Seconds())
	c = c.WithCurrentMons(ctx, st)
	c.CheckOSDsAtPodIPs(ctx, st)
	c.checkRestarts(ctx, st, observer)
	c.CheckMonsAndStatus(ctx, st)
	require.Equal(st, map[string]int{"at_cluster_ip": 3}, Need(c.Status(ctx))(st).States)
}

// Label sets or removes labels of the namespace, in the syntax of kubectl.
func (c *CephCluster) Label(ctx context.Context, st T, labels ...string) {
	Need(c.API.Kubectl(ctx, nil, append([]string{"label", "--overwrite", "namespace", c.Namespace}, labels...)...))(st)
}

// WithCurrentMons returns a copy whose shell has the mon addresses that Rook's Secret has now.
func (c *CephCluster) WithCurrentMons(ctx context.Context, st T) *CephCluster {
	current := *c
	current.Shell = c.Shell.To(Need(ReadAccess(ctx, c.API.Client, c.Namespace))(st))
	return &current
}

// checkRestarts asserts that each daemon has restarted once, and that the mgr works.
func (c *CephCluster) checkRestarts(ctx context.Context, st T, observer *MigrationObserver) {
	moves := observer.AllMoves()
	require.Len(st, moves, 3)
	for _, m := range moves {
		require.Empty(st, m.ReturnCause)
		st.Notef("mon.%s moved from %s to %s in %.0fs", m.Mon, m.From, m.To, m.Ended.Sub(m.Began).Seconds())
	}
	const pods = 2
	want := map[string]int{"mon a": pods, "mon b": pods, "mon c": pods}
	for id := range c.OSDs {
		want[fmt.Sprintf("osd %d", id)] = pods
	}
	require.Equal(st, want, observer.PodCounts())
	for _, id := range []string{"a", "b", "c"} {
		require.Zero(st, Need(c.PodOf(ctx, MonLabels(id)))(st).Status.ContainerStatuses[0].RestartCount, "mon.%s", id)
	}
	require.Empty(st, observer.Violations())
	c.FailMgr(ctx, st)
	require.Equal(st, pods, observer.MgrPodCount(), "pods of the mgr")
	st.Notef("at most one mon or OSD was down at any time; each mon, OSD and mgr restarted once")
}

// MonLabels selects the pod of one mon.
func MonLabels(id string) map[string]string {
	return map[string]string{"app": "rook-ceph-mon", "mon": id}
}

// WaitForMgr waits until the current pod has the active mgr, and this mgr is not the given one.
func (c *CephCluster) WaitForMgr(ctx context.Context, st T, after realceph.Mgr) (mgr realceph.Mgr) {
	require.NoError(st, Until(ctx, func() error {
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
func (c *CephCluster) FailMgr(ctx context.Context, st T) {
	before := c.WaitForMgr(ctx, st, realceph.Mgr{})
	started := time.Now()
	Need(c.Shell.Run(ctx, nil, "ceph", "mgr", "fail"))(st)
	c.WaitForMgr(ctx, st, before)
	require.Zero(st, Need(c.PodOf(ctx, MgrLabels))(st).Status.ContainerStatuses[0].RestartCount, "restarts of the mgr")
	st.Notef("the mgr is available %.0fs after ceph mgr fail", time.Since(started).Seconds())
}

// CheckOSDsAtPodIPs asserts that all OSDs are up and advertise their pod IPs.
func (c *CephCluster) CheckOSDsAtPodIPs(ctx context.Context, st T) {
	osds := Need(realceph.OSDDump(ctx, c.Shell))(st)
	require.Len(st, osds, c.OSDs)
	for id, osd := range osds {
		require.Equal(st, 1, osd.Up, "osd.%s", id)
		require.Equal(st, Need(c.PodOf(ctx, OSDLabels(id)))(st).Status.PodIP, osd.Public.Addr().String(), "osd.%s", id)
	}
}

// CheckMonsAndStatus asserts that all mons are in quorum and answer at their addresses, and that Rook and the command
// status have the addresses of the monmap.
func (c *CephCluster) CheckMonsAndStatus(ctx context.Context, st T) map[string]realceph.Addresses {
	require.NoError(st, Until(ctx, func() error { return c.CheckQuorum(ctx, c.Shell, "a", "b", "c") }))
	require.NoError(st, c.WaitForMemory(ctx))
	mons := Need(realceph.MonDump(ctx, c.Shell))(st)
	rows := Need(c.Status(ctx))(st).Daemons
	var texts []string
	for _, id := range slices.Sorted(maps.Keys(mons)) {
		address, name := mons[id].Addr(), "rook-ceph-mon-"+id
		Need(c.Shell.At(address).Run(ctx, nil, "ceph", "fsid"))(st)
		i := slices.IndexFunc(rows, func(row DaemonStatus) bool { return row.Service == name })
		require.GreaterOrEqual(st, i, 0, "status has no %s", name)
		row := rows[i]
		require.Equal(st, address.String(), row.Deployment, "%+v", row)
		require.Equal(st, address.String(), row.Endpoint, "%+v", row)
		if row.State == "ok" {
			c.RequireGlobalIP(st, name, address)
		} else {
			service := &corev1.Service{}
			require.NoError(st, c.API.Client.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, service))
			require.Equal(st, service.Spec.ClusterIP, address.String(), "%+v", row)
			require.Contains(st, []string{"mon_keeps_cluster_ip", "at_cluster_ip"}, row.State, "%+v", row)
		}
		texts = append(texts, fmt.Sprintf("mon.%s %s %s", id, address, row.State))
	}
	st.Notef("all mons are in quorum, and status agrees with the monmap: %s", Join(texts))
	return mons
}
