package status

import (
	"bytes"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

// reported returns the status of a cluster whose manager has reported this step. An empty step means no report.
func reported(in method.Input, step reason.Code, daemon string, edits ...func(*method.Input)) Form {
	for _, edit := range edits {
		edit(&in)
	}
	var stored v1alpha1.CephClusterAddressesStatus
	if step != "" {
		stored.Migration = &v1alpha1.MigrationStatus{Reason: step, Daemon: daemon, Message: "the manager's message"}
	}
	d := health.Diagnose(health.Input{Snapshot: in.Snapshot, RookMemory: in.RookMemory, Reported: stored, Now: in.Now})
	e := cluster.Examined{Input: in, Diagnosis: d, Published: stored.Migration}
	f := newStatusForm(in.Now, []health.Diagnosis{d}, nil)
	f.Warnings, f.showsFindings = migrationNotes(e, f.addMigration(0, e).Progress), true
	return f
}

func secondMonMoves(in *method.Input) {
	a, b := &in.Daemons[0], &in.Daemons[1]
	a.Address, a.Listed = a.Export.GlobalIP, a.Export.GlobalIP
	in.Move = &inventory.Move{Mon: "b", From: b.Address, To: b.Export.GlobalIP}
	b.Move, b.Rollout.Available = in.Move, false
	in.Health.Status, in.Health.Checks, in.List.OutOfQuorum = "HEALTH_WARN", []string{"MON_DOWN"}, []string{"b"}
}

func withHealthChecks(checks ...string) func(*method.Input) {
	return func(in *method.Input) { in.Health.Status, in.Health.Checks = "HEALTH_WARN", checks }
}

func lastOSDRemains(in *method.Input) { in.Daemons[4].Address = netip.Addr{} }
func suspend(in *method.Input)        { in.Cluster.Settings.MigrationOff = true }
func rollBack(in *method.Input)       { in.Cluster.Settings.Rollback = true }

func shown(t *testing.T, f Form) string {
	t.Helper()
	var out bytes.Buffer
	w := output.About(&out, plugintest.West)
	require.NoError(t, f.show(w, w, plugintest.OutputFlags(""), false))
	return out.String()
}

func TestStatusOfAHealthyMigration(t *testing.T) {
	f := reported(runningCluster(), reason.MonMoving, "rook-ceph-mon-b", secondMonMoves)
	plugintest.CompareGolden(t, "status-migrating", []byte(shown(t, f)))
	require.Contains(t, printed(t, f, "json"), `"state": "mon_keeps_cluster_ip"`)
	require.Contains(t, printed(t, f, "json"), `"done": 1`)
}

func TestHealthyMigrationOnlyShowsItsProgress(t *testing.T) {
	for name, c := range map[string]struct {
		form Form
		want string
	}{
		"the manager hasn't reported yet": {
			reported(runningCluster(), "", ""),
			"0 of 5 daemons migrated, about 11 minutes left; waiting for the manager to begin",
		},
		"the migration was just resumed": {
			reported(runningCluster(), reason.MigrationOff, ""), "waiting for the manager to begin",
		},
		"a daemon has no export yet": {
			reported(runningCluster(), reason.ExportMissing, "rook-ceph-mon-a",
				func(in *method.Input) { in.Daemons[0].Export = inventory.Export{} }),
			"rook-ceph-mon-a has no export yet",
		},
		"Ceph recovers from the restart of an OSD": {
			reported(healthyCluster(), reason.CephUnhealthy, "rook-ceph-osd-1", lastOSDRemains,
				withHealthChecks("OSD_DOWN", "PG_DEGRADED"),
				func(in *method.Input) { in.Daemons[3].Export.Asked.At = in.Now.Add(-time.Minute) }),
			"4 of 5 daemons migrated, about 2 minutes left; rook-ceph-osd-1 is waiting for Ceph to be healthy",
		},
		"Rook restarts an OSD": {
			reported(healthyCluster(), reason.OSDUpdateStarted, "", lastOSDRemains,
				func(in *method.Input) { in.Daemons[4].Rollout.Available = false }),
			"Rook is restarting rook-ceph-osd-1",
		},
		"only the mgrs have to restart": {
			reported(healthyCluster(), reason.PodRestarts, "rook-ceph-mgr-a",
				func(in *method.Input) { in.RookMemory.MonHost.Changing = true }),
			"5 of 5 daemons migrated; rook-ceph-mgr-a is restarting",
		},
		"a rollback begins": {
			reported(healthyCluster(), reason.MigrationDone, "", rollBack), "0 of 5 daemons rolled back",
		},
		"a rollback has finished with the OSDs": {
			reported(healthyCluster(), reason.Settling, "rook-ceph-mon-a", rollBack,
				func(in *method.Input) { in.Daemons, in.AtPodIPs = in.Daemons[:3], runningCluster().Daemons[3:] }),
			"2 of 5 daemons rolled back",
		},
	} {
		t.Run(name, func(t *testing.T) {
			text := output.OneLine(shown(t, c.form))
			require.Contains(t, text, c.want)
			require.NotRegexp(t, `_|kubectl|persists|pending`, text)
			require.ErrorIs(t, c.form.verdict(), output.ErrStillInProgress)
		})
	}
}

func TestMigrationThatNeedsTheAdminShowsTheRemedy(t *testing.T) {
	for name, c := range map[string]struct {
		form Form
		want string
	}{
		"suspended":       {reported(runningCluster(), reason.MigrationOff, "", suspend), "migrate=true"},
		"a cordoned node": {reported(runningCluster(), reason.CannotStart, "rook-ceph-mon-a"), "Uncordon the node"},
		"the noout flag": {
			reported(runningCluster(), reason.CephUnhealthy, "rook-ceph-mon-a", withHealthChecks("OSDMAP_FLAGS")),
			"ceph health detail",
		},
		"a dead OSD": {
			reported(runningCluster(), reason.CephUnhealthy, "rook-ceph-mon-a", withHealthChecks("OSD_DOWN")),
			"ceph health detail",
		},
		"a firewall": {reported(runningCluster(), reason.NewAddressUnreachable, "rook-ceph-mon-a"), "firewall"},
		"a rejected pod": {
			reported(runningCluster(), reason.Unavailable, "rook-ceph-mon-a", func(in *method.Input) {
				in.Daemons[1].Rollout.Down, in.Daemons[1].Rollout.PodRejected = true, true
			}),
			"pod_rejected",
		},
	} {
		t.Run(name, func(t *testing.T) {
			text := output.OneLine(shown(t, c.form))
			require.Contains(t, text, c.want)
			require.Contains(t, text, "0 of 5 daemons migrated")
			require.NotRegexp(t, "mon_keeps_cluster_ip|not_advertised|minutes left", text)
			require.NotErrorIs(t, c.form.verdict(), output.ErrStillInProgress)
		})
	}
}

func TestReplacedMonAndItsSuccessorCountOnce(t *testing.T) {
	f := reported(runningCluster(), reason.MonStopped, "rook-ceph-mon-a", func(in *method.Input) {
		in.Daemons[0].Export.Migration = inventory.Migration{
			Since: in.Now.Add(-time.Minute), Generation: 1, Newest: "c",
		}
		in.Daemons = append(in.Daemons, daemonIn(reason.OK, "d"))
	})
	require.Contains(t, shown(t, f), "1 of 5 daemons migrated")
	require.Regexp(t, `rook-ceph-mon-a .* replacing\n`, shown(t, f))
}
