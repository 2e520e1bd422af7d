package migration_test

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/replace"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
)

var now = time.Date(2026, 11, 25, 12, 0, 0, 0, time.UTC)

func addr(text string) netip.Addr { return netip.MustParseAddr(text) }

// daemon returns a daemon that has run for an hour without its global IP.
func daemon(kind rook.Type, id string, number int) inventory.Daemon {
	last := strconv.Itoa(number)
	d := inventory.Daemon{
		Daemon:   rook.Daemon{Type: kind, ID: id, Namespace: "rook-ceph", Cluster: "my-cluster"},
		Deployed: true,
		Export: inventory.Export{
			Exists: true, Managed: true, Valid: metav1.ConditionTrue,
			Record: inventory.Record{GlobalIP: addr("242.0.0." + last)},
		},
		Rollout: inventory.Rollout{Replicas: 1, Generation: 1, Available: true, AvailableSince: now.Add(-time.Hour)},
	}
	if kind == rook.Mon {
		d.Address = addr("10.96.0." + last)
		d.ClusterIPs = []netip.Addr{d.Address}
		d.Listed = d.Address
	}
	return d
}

// global moves a daemon to its global IP.
func global(d *inventory.Daemon) {
	d.Address = d.Export.GlobalIP
	if d.Daemon.Type == rook.Mon {
		d.Listed = d.Address
	}
}

// healthyCluster returns a healthy cluster with three mons and two OSDs without global IPs. Its mons have
// restarted, so the first one can be replaced.
func healthyCluster() *method.Input {
	return &method.Input{
		Methods:   migration.Methods(),
		Namespace: "rook-ceph",
		Enabled:   true,
		Cluster: &inventory.Cluster{
			Namespace: "rook-ceph", Name: "my-cluster", Phase: "Ready", CephVersion: "20.2.4-0",
			RookVersion: "v1.20.6", MonCount: 3,
			Settings: settings.Namespace{MonMethod: v1alpha1.MethodReplace},
		},
		Health:   rook.Health{Status: "HEALTH_OK", Checked: now.Add(-time.Minute), Mons: 3},
		Failover: inventory.Failover{Timeout: 10 * time.Minute, Interval: 45 * time.Second},
		List:     inventory.MonList{Mons: 3},
		Daemons: []inventory.Daemon{
			daemon(rook.Mon, "a", 1), daemon(rook.Mon, "b", 2), daemon(rook.Mon, "c", 3),
			daemon(rook.OSD, "0", 10), daemon(rook.OSD, "1", 11),
		},
		RookMemory: monlist.RookMemory{MonRestarts: v1alpha1.MonRestarts{
			Since: metav1.NewTime(now.Add(-5 * time.Minute)), QuorumSince: metav1.NewTime(now.Add(-time.Minute)),
		}},
		Settings: method.Settings{Settle: 30 * time.Second, Slack: 10 * time.Minute},
		Now:      now,
	}
}

// The indices of the daemons of healthyCluster.
const (
	monA = iota
	monB
	monC
	osd0
	osd1
)

// monsDone returns the same cluster with migrated mons, so that OSD 0 is next.
func monsDone() *method.Input {
	in := healthyCluster()
	for i := range osd0 {
		global(&in.Daemons[i])
	}
	return in
}

func withDisabledMDS(change func(*inventory.Daemon)) *method.Input {
	in := withMDS(change)
	in.Cluster.Settings.Types = nil
	return in
}

// withMDS is the same cluster with its OSDs migrated too, and with an MDS at its pod IP, which is then changed.
func withMDS(change func(*inventory.Daemon)) *method.Input {
	in := monsDone()
	global(&in.Daemons[osd0])
	global(&in.Daemons[osd1])
	mds := daemon(rook.MDS, "myfs-a", 12)
	mds.Daemon.Cluster = "myfs"
	in.Cluster.Settings.Types = []rook.Type{rook.MDS, rook.Mgr}
	change(&mds)
	in.Daemons = append(in.Daemons, mds)
	return in
}

// neverStarted gives a daemon a global IP at which it has been down since.
func neverStarted(d *inventory.Daemon) {
	global(d)
	notRunning(d)
	d.Export.Asked = inventory.AddressChange{For: d.Address, At: now.Add(-time.Hour), Stage: inventory.Written}
}

func TestMigrationWaits(t *testing.T) {
	mon := func(edit func(*method.Input)) *method.Input { in := healthyCluster(); edit(in); return in }
	osd := func(edit func(*method.Input)) *method.Input { in := monsDone(); edit(in); return in }
	mds := func(edit func(*method.Input)) *method.Input {
		in := withMDS(func(*inventory.Daemon) {})
		edit(in)
		return in
	}
	for name, c := range map[string]struct {
		facts *method.Input
		want  reason.Code
		// says is a part of the detail.
		says string
	}{
		"namespace is not enabled": {
			mon(func(in *method.Input) { in.Enabled = false }), reason.NamespaceNotEnabled, "",
		},
		"no CephCluster": {mon(func(in *method.Input) { in.Cluster = nil }), reason.ClusterUnknown, ""},
		"CephCluster is being deleted": {
			mon(func(in *method.Input) { in.Cluster.Deleting = true }), reason.ClusterDeleting, "",
		},
		"CephCluster is skipped": {
			mon(func(in *method.Input) { in.Cluster.HostNetwork = "spec.network.provider" }),
			reason.NetworkUnsupported, "",
		},
		"external CephCluster": {
			mon(func(in *method.Input) { in.Cluster.External = true }), reason.ExternalCluster, "",
		},
		"Rook's own multi-cluster mode": {
			mon(func(in *method.Input) { in.Cluster.NativeMultiCluster = true }), reason.NetworkUnsupported, "",
		},
		"ServiceExport is not installed": {
			mon(func(in *method.Input) { in.Cluster.Provider.LacksExportKind = true }), reason.NoServiceExportKind, "",
		},
		"a Rook that is too old": {
			mon(func(in *method.Input) { in.Cluster.RookVersion = "v1.18.8" }), reason.VersionTooOld, "",
		},
		"a Rook that is too old, with global IPs": {
			mon(func(in *method.Input) { in.Cluster.RookVersion, in.Cluster.HasGlobalIPs = "v1.18.8", true }),
			reason.VersionTooOld, "",
		},
		"disabled on the namespace": {
			mon(func(in *method.Input) { in.Cluster.Settings.MigrationOff = true }), reason.MigrationOff, "",
		},
		"mon, paused": {
			mon(func(in *method.Input) { in.Cluster.Settings.MigrationOff = true }), reason.MigrationOff, "",
		},
		"OSD, paused": {
			osd(func(in *method.Input) { in.Cluster.Settings.MigrationOff = true }), reason.MigrationOff, "",
		},

		"two mons":               {mon(func(in *method.Input) { in.Cluster.MonCount = 2 }), reason.NoFailover, "2"},
		"unknown number of mons": {mon(func(in *method.Input) { in.Cluster.MonCount = 0 }), reason.NoFailover, "0"},
		"external mons in the CephCluster": {
			mon(func(in *method.Input) { in.Failover.External = true }), reason.NoFailover, "",
		},
		"external mons in Rook's list": {
			mon(func(in *method.Input) { in.List.External = true }), reason.NoFailover, "",
		},
		"floating mon": {mon(func(in *method.Input) { in.Floating = true }), reason.HasFloatingMon, ""},
		"mons on the host network": {
			mon(func(in *method.Input) { everyMon(in, func(d *inventory.Daemon) { d.Rollout.HostNetwork = true }) }),
			reason.HostNetwork, "",
		},
		"health checks of mons are disabled": {
			mon(func(in *method.Input) { in.Failover.Off = true }), reason.NoFailover, "",
		},
		"failover is disabled": {mon(func(in *method.Input) { in.Failover.Timeout = 0 }), reason.NoFailover, ""},
		"the last replacement of a mon failed": {
			mon(func(in *method.Input) { in.Daemons[monB].Export.Migration.RetryAt = now.Add(time.Minute) }),
			reason.MonNotReplaced, "12:01",
		},
		"mon, another mon has the label do-not-reconcile": {
			mon(func(in *method.Input) { in.Daemons[monC].Rollout.Skipped = true }), reason.ReconcileSkipped,
			`mon "c"`,
		},
		"CephCluster has the label do-not-reconcile": {
			mon(func(in *method.Input) { in.Failover.Skipped = true }), reason.ReconcileSkipped, "CephCluster",
		},
		"mon, Rook reconciles": {
			mon(func(in *method.Input) { in.Cluster.Phase = "Progressing" }), reason.ClusterNotReady, "Progressing",
		},
		"OSD, Rook reconciles": {
			osd(func(in *method.Input) { in.Cluster.Phase = "Progressing" }), reason.ClusterNotReady, "Progressing",
		},
		"Rook has an old mon list in memory": {
			mon(func(in *method.Input) { in.List.Stale = 2 }), reason.ClusterNotReady, "",
		},

		"mon, the health status is old": {
			mon(func(in *method.Input) { in.Health.Checked = now.Add(-181 * time.Second) }), reason.StatusOld,
			"11:56:59",
		},
		"OSD, the health status is old": {
			osd(func(in *method.Input) { in.Health.Checked = now.Add(-181 * time.Second) }), reason.StatusOld, "",
		},
		"the health status is from the future": {
			mon(func(in *method.Input) { in.Health.Checked = now.Add(181 * time.Second) }), reason.StatusOld,
			"12:03:01",
		},
		"no health status": {
			mon(func(in *method.Input) { in.Health.Checked = time.Time{} }), reason.StatusOld, "hasn't been reported",
		},
		"mon, HEALTH_ERR": {
			mon(func(in *method.Input) { in.Health.Status, in.Health.Checks = "HEALTH_ERR", []string{"error"} }),
			reason.CephUnhealthy, "error",
		},
		"OSD, HEALTH_ERR": {
			osd(func(in *method.Input) { in.Health.Status = "HEALTH_ERR" }), reason.CephUnhealthy, "",
		},
		"health is unknown": {mon(func(in *method.Input) { in.Health.Status = "" }), reason.CephUnhealthy, ""},
		"mon, MON_DOWN":     {mon(unhealthyCluster("MON_DOWN")), reason.CephUnhealthy, ""},
		"OSD, MON_DOWN":     {osd(unhealthyCluster("MON_DOWN")), reason.CephUnhealthy, ""},
		"mon, another mon is out of quorum": {
			mon(func(in *method.Input) { in.List.OutOfQuorum = []string{"b"} }), reason.CephUnhealthy, "b",
		},
		"Rook selects a node for a mon": {
			mon(func(in *method.Input) { in.Placing = true }), reason.ClusterNotReady, "node",
		},
		"a listed mon has no Deployment": {
			mon(func(in *method.Input) { in.Daemons[monC].Deployed = false }), reason.ClusterNotReady, `mon "c"`,
		},
		"one mon too many": {
			mon(func(in *method.Input) { in.Daemons = append(in.Daemons, daemon(rook.Mon, "d", 4)) }),
			reason.MonCountDiffers, "4 deployed",
		},
		"mons are missing": {
			mon(func(in *method.Input) { in.Cluster.MonCount = 5 }), reason.MonCountDiffers, "5 wanted",
		},
		"a mon is not listed": {mon(func(in *method.Input) { in.List.Mons = 2 }), reason.MonCountDiffers, "2 listed"},
		"the monmap has one mon too many": {
			mon(func(in *method.Input) { in.Health.Mons = 4 }), reason.MonCountDiffers, "4 in quorum",
		},
		"mon, another mon is unavailable": {
			mon(func(in *method.Input) { in.Daemons[monB].Rollout.Available = false }), reason.Unavailable, `mon "b"`,
		},
		"OSD, a mon is unavailable": {
			osd(func(in *method.Input) { in.Daemons[monB].Rollout.Available = false }), reason.Unavailable, `mon "b"`,
		},
		"a new mon has another address than its export": {mon(func(in *method.Input) {
			global(&in.Daemons[monC])
			in.Daemons[monC].Export.GlobalIP = addr("242.0.0.99")
		}), reason.AddressDrifted, `mon "c"`},

		"mon, Submariner denies the namespace": {mon(func(in *method.Input) {
			in.Daemons[osd1].Export.Valid = metav1.ConditionFalse
			in.Daemons[osd1].Export.Blocker = reason.Reason{
				Code: reason.NamespaceRestricted, Detail: "allow the namespace",
			}
		}), reason.NamespaceRestricted, "allow the namespace"},
		"OSD, Submariner denies the namespace": {osd(func(in *method.Input) {
			in.Daemons[osd1].Export.Valid = metav1.ConditionFalse
			in.Daemons[osd1].Export.Blocker = reason.Reason{
				Code: reason.NamespaceRestricted, Detail: "allow the namespace",
			}
		}), reason.NamespaceRestricted, "allow the namespace"},
		"mon, the public network does not contain the global IPs": {
			mon(func(in *method.Input) { in.Cluster.PublicNetwork = "10.244.0.0/16" }), reason.OutsideNetwork,
			"10.244.0.0/16",
		},
		"OSD, the public network does not contain the global IPs": {
			osd(func(in *method.Input) { in.Cluster.PublicNetwork = "10.244.0.0/16" }), reason.OutsideNetwork,
			"10.244.0.0/16",
		},
		"Ceph reports OSDs outside of its public network": {osd(func(in *method.Input) {
			in.Health.Status, in.Health.Checks = "HEALTH_ERR", []string{"OSD_UNREACHABLE"}
		}), reason.OutsideNetwork, "OSD_UNREACHABLE"},
		"Rook replaces the disk of the last OSD": {osd(func(in *method.Input) {
			global(&in.Daemons[osd0])
			replaceDisk(&in.Daemons[osd1])
		}), reason.Unavailable, "disk"},

		"no export of a mon is Valid": {mon(func(in *method.Input) {
			everyMon(in, func(d *inventory.Daemon) { d.Export.Valid = metav1.ConditionFalse })
		}), reason.ExportNotValid, ""},
		"the addresses of all mons are refused": {mon(func(in *method.Input) {
			everyMon(in, func(d *inventory.Daemon) { d.Export.Refused = reason.SourcesDisagree })
		}), reason.SourcesDisagree, ""},
		"no mon has a global IP": {mon(func(in *method.Input) {
			everyMon(in, func(d *inventory.Daemon) { d.Export.GlobalIP = netip.Addr{} })
		}), reason.AddressUnknown, ""},
		"no export of an OSD is Valid": {
			osd(func(in *method.Input) { in.Daemons[osd0].Export.Valid, in.Daemons[osd1].Export.Valid = "", "" }),
			reason.ExportNotValid, "",
		},
		"mon, the health status is older than the last restart": {
			mon(func(in *method.Input) { in.Daemons[osd1].Rollout.AvailableSince = in.Health.Checked }),
			reason.Settling, "11:59",
		},
		"OSD, the health status is older than the last step": {
			osd(func(in *method.Input) { in.Daemons[osd1].Export.Asked.At = now.Add(-time.Second) }), reason.Settling,
			"",
		},

		"mon, OSD_DOWN":         {mon(unhealthyCluster("OSD_DOWN")), reason.CephUnhealthy, "OSD_DOWN"},
		"OSD, OSD_DOWN":         {osd(unhealthyCluster("OSD_DOWN")), reason.CephUnhealthy, "OSD_DOWN"},
		"OSD, OSD_HOST_DOWN":    {osd(unhealthyCluster("OSD_HOST_DOWN")), reason.CephUnhealthy, "OSD_HOST_DOWN"},
		"OSD, OSD_RACK_DOWN":    {osd(unhealthyCluster("OSD_RACK_DOWN")), reason.CephUnhealthy, "OSD_RACK_DOWN"},
		"OSD, PG_DEGRADED":      {osd(unhealthyCluster("PG_DEGRADED")), reason.CephUnhealthy, "PG_DEGRADED"},
		"OSD, PG_AVAILABILITY":  {osd(unhealthyCluster("PG_AVAILABILITY")), reason.CephUnhealthy, "PG_AVAILABILITY"},
		"OSD, PG_RECOVERY_FULL": {osd(unhealthyCluster("PG_RECOVERY_FULL")), reason.CephUnhealthy, "PG_RECOVERY_FULL"},
		"OSD, PG_BACKFILL_FULL": {osd(unhealthyCluster("PG_BACKFILL_FULL")), reason.CephUnhealthy, "PG_BACKFILL_FULL"},
		"OSD, PG_DAMAGED":       {osd(unhealthyCluster("PG_DAMAGED")), reason.CephUnhealthy, "PG_DAMAGED"},
		"OSD, OBJECT_UNFOUND":   {osd(unhealthyCluster("OBJECT_UNFOUND")), reason.CephUnhealthy, "OBJECT_UNFOUND"},
		"OSD, OSD_FULL":         {osd(unhealthyCluster("OSD_FULL")), reason.CephUnhealthy, "OSD_FULL"},
		"OSD, OSD_BACKFILLFULL": {osd(unhealthyCluster("OSD_BACKFILLFULL")), reason.CephUnhealthy, "OSD_BACKFILLFULL"},
		"OSD, POOL_FULL":        {osd(unhealthyCluster("POOL_FULL")), reason.CephUnhealthy, "POOL_FULL"},
		"OSD, MGR_DOWN":         {osd(unhealthyCluster("MGR_DOWN")), reason.CephUnhealthy, "MGR_DOWN"},
		"OSD, OSDMAP_FLAGS":     {osd(unhealthyCluster("OSDMAP_FLAGS")), reason.CephUnhealthy, "OSDMAP_FLAGS"},
		"OSD, another OSD is unavailable": {
			osd(func(in *method.Input) { in.Daemons[osd1].Rollout.Available = false }), reason.Unavailable, `osd "1"`,
		},
		"OSD, a mon has the label do-not-reconcile": {
			osd(func(in *method.Input) { in.Daemons[monC].Rollout.Skipped = true }), reason.ReconcileSkipped,
			`mon "c"`,
		},
		"OSD, a mon is out of quorum": {
			osd(func(in *method.Input) { in.List.OutOfQuorum = []string{"b"} }), reason.CephUnhealthy, "b",
		},
		"OSD, the last write did not change the address": {osd(func(in *method.Input) {
			in.Daemons[osd0].Export.Asked = inventory.AddressChange{For: addr("242.0.0.10"), At: now.Add(-time.Minute)}
			in.Daemons[osd0].Export.Asked.Stage = inventory.Written
		}), reason.NotRewritten, "11:59"},
		"MDS, FS_DEGRADED": {mds(unhealthyCluster("FS_DEGRADED")), reason.CephUnhealthy, "FS_DEGRADED"},
		"MDS, FS_WITH_FAILED_MDS": {
			mds(unhealthyCluster("FS_WITH_FAILED_MDS")), reason.CephUnhealthy, "FS_WITH_FAILED_MDS",
		},
		"MDS, another one did not start": {mds(func(in *method.Input) {
			failed := daemon(rook.MDS, "myfs-b", 13)
			failed.Export.Migration.RetryAt = now.Add(time.Minute)
			in.Daemons = append(in.Daemons, failed)
		}), reason.NotStarted, "12:01"},
		"all OSDs have the label do-not-reconcile": {osd(func(in *method.Input) {
			in.Daemons[osd0].Rollout.Skipped, in.Daemons[osd1].Rollout.Skipped = true, true
		}), reason.ReconcileSkipped, "rook-ceph-osd-0"},
	} {
		t.Run(name, func(t *testing.T) {
			step, why := migration.Next(*c.facts)
			require.Equal(t, method.Wait, step.Action)
			require.Equal(t, c.want, why.Code, why.Detail)
			require.Contains(t, why.Detail, c.says)
			require.True(t, why.Code.Known())
		})
	}
}

// replaceDisk makes Rook replace the disk of an OSD.
func replaceDisk(osd *inventory.Daemon) {
	osd.Rollout.Replicas, osd.Rollout.Available, osd.Rollout.Down, osd.Rollout.Skipped, osd.Rollout.Replaced = 0, false,
		true, true, true
}

func unhealthyCluster(check string) func(*method.Input) {
	return func(in *method.Input) { in.Health.Status, in.Health.Checks = "HEALTH_WARN", []string{check} }
}

func everyMon(in *method.Input, edit func(*inventory.Daemon)) {
	for i := range osd0 {
		edit(&in.Daemons[i])
	}
}

func TestNextStep(t *testing.T) {
	stopped := func(in *method.Input, edit func(*inventory.Daemon)) *method.Input {
		a := &in.Daemons[monA]
		a.Export.Migration = inventory.Migration{Since: now.Add(-5 * time.Minute), Generation: 1, Newest: "c"}
		a.Rollout.Replicas, a.Rollout.Available, a.Rollout.Generation = 0, false, 2
		a.Stopped = true
		in.Health.Checks, in.List.OutOfQuorum = []string{"MON_DOWN"}, []string{"a"}
		edit(a)
		return in
	}
	restarted := func(undone int) *method.Input {
		return stopped(healthyCluster(), func(a *inventory.Daemon) {
			a.Rollout.Replicas, a.Rollout.Available, a.Rollout.Generation = 1, true, 3
			a.Stopped = false
			a.Export.Migration.Undone = undone
		})
	}
	calm := func(in *method.Input) *method.Input {
		in.Health.Checks, in.List.OutOfQuorum = nil, nil
		return in
	}
	replaced := func(edit func(*method.Input)) *method.Input {
		in := calm(stopped(healthyCluster(), func(a *inventory.Daemon) { a.Deployed, a.Listed = false, netip.Addr{} }))
		d := daemon(rook.Mon, "d", 4)
		global(&d)
		d.Rollout.AvailableSince = now.Add(-2 * time.Minute)
		in.Daemons = append(in.Daemons[:osd0:osd0], d, in.Daemons[osd0], in.Daemons[osd1])
		in.Daemons[monA].Rollout = inventory.Rollout{}
		edit(in)
		return in
	}
	// lost returns an MDS at a global IP that its export, created some time ago, does not have.
	lost := func(created time.Duration, edit func(*inventory.Export)) *method.Input {
		return withMDS(func(d *inventory.Daemon) {
			global(d)
			d.Export.GlobalIP, d.Export.Created = netip.Addr{}, now.Add(created)
			edit(&d.Export)
		})
	}
	for name, c := range map[string]struct {
		facts  *method.Input
		action method.Action
		daemon string
		code   reason.Code
		move   string
	}{
		"the first mon is stopped": {
			healthyCluster(), method.StopMon, "rook-ceph-mon-a", reason.MonStopped,
			"since=2026-11-25T12:00:00Z generation=1 newest=c",
		},
		"a mon whose export is not Valid is migrated last": {
			func() *method.Input {
				in := healthyCluster()
				in.Daemons[monA].Export.Valid = metav1.ConditionFalse
				return in
			}(), method.StopMon, "rook-ceph-mon-b", reason.MonStopped,
			"since=2026-11-25T12:00:00Z generation=1 newest=c",
		},
		"the second mon is stopped after the first was migrated": {
			func() *method.Input {
				in := healthyCluster()
				global(&in.Daemons[monA])
				return in
			}(), method.StopMon, "rook-ceph-mon-b", reason.MonStopped,
			"since=2026-11-25T12:00:00Z generation=1 newest=c",
		},
		"the first mon is stopped in spite of an unrelated warning": {
			func() *method.Input { in := healthyCluster(); unhealthyCluster("PG_NOT_DEEP_SCRUBBED")(in); return in }(),
			method.StopMon, "rook-ceph-mon-a", reason.MonStopped, "since=2026-11-25T12:00:00Z generation=1 newest=c",
		},
		"a stopped mon is replaced by Rook": {
			stopped(healthyCluster(), func(*inventory.Daemon) {}), method.Wait, "rook-ceph-mon-a", reason.MonStopped,
			"",
		},
		"a stopped mon is replaced while the migration is disabled": {func() *method.Input {
			in := stopped(healthyCluster(), func(*inventory.Daemon) {})
			in.Cluster.Settings.MigrationOff = true
			return in
		}(), method.Wait, "rook-ceph-mon-a", reason.MonStopped, ""},
		"Rook has its timeout and ten minutes to replace the mon": {
			stopped(healthyCluster(), func(a *inventory.Daemon) {
				a.Export.Migration.Since = now.Add(-20*time.Minute + time.Second)
			}), method.Wait, "rook-ceph-mon-a", reason.MonStopped, "",
		},
		"a stopped mon with a time in the future is started": {
			stopped(healthyCluster(), func(a *inventory.Daemon) { a.Export.Migration.Since = now.AddDate(100, 0, 0) }),
			method.StartMon, "rook-ceph-mon-a", reason.MonNotReplaced,
			"since=2126-11-25T12:00:00Z generation=1 newest=c failed=1 retry-at=2026-11-25T12:30:00Z",
		},
		"a mon that Rook did not replace is started, and retried after half an hour": {
			stopped(healthyCluster(), func(a *inventory.Daemon) {
				a.Export.Migration.Since = now.Add(-20 * time.Minute)
			}), method.StartMon, "rook-ceph-mon-a", reason.MonNotReplaced,
			"since=2026-11-25T11:40:00Z generation=1 newest=c failed=1 retry-at=2026-11-25T12:30:00Z",
		},
		"a mon with the label do-not-reconcile is not started": {stopped(healthyCluster(), func(a *inventory.Daemon) {
			a.Export.Migration.Since, a.Rollout.Skipped = now.Add(-20*time.Minute), true
		}), method.Wait, "rook-ceph-mon-a", reason.ReconcileSkipped, ""},
		"a new leader does not start a mon with the label do-not-reconcile": {
			stopped(healthyCluster(), func(a *inventory.Daemon) {
				a.Export.Migration.RetryAt, a.Rollout.Skipped = now.Add(time.Minute), true
			}), method.Wait, "rook-ceph-mon-a", reason.ReconcileSkipped, "",
		},
		"after the second failure, the mon is retried after two hours": {
			stopped(healthyCluster(), func(a *inventory.Daemon) {
				a.Export.Migration.Since, a.Export.Migration.Failed = now.Add(-20*time.Minute), 1
			}), method.StartMon, "rook-ceph-mon-a", reason.MonNotReplaced,
			"since=2026-11-25T11:40:00Z generation=1 newest=c failed=2 retry-at=2026-11-25T14:00:00Z",
		},
		"a mon that Rook did not replace is started while the migration is disabled": {
			func() *method.Input {
				in := stopped(healthyCluster(), func(a *inventory.Daemon) {
					a.Export.Migration.Since = now.Add(-20 * time.Minute)
				})
				in.Cluster.Settings.MigrationOff = true
				return in
			}(), method.StartMon, "rook-ceph-mon-a", reason.MonNotReplaced,
			"since=2026-11-25T11:40:00Z generation=1 newest=c failed=1 retry-at=2026-11-25T12:30:00Z",
		},
		"a stopped mon is started at once if another mon fails": {
			func() *method.Input {
				in := stopped(healthyCluster(), func(*inventory.Daemon) {})
				in.Daemons[monB].Rollout.Available, in.Daemons[monB].Rollout.Down = false, true
				return in
			}(), method.StartMon, "rook-ceph-mon-a", reason.MonNotReplaced,
			"since=2026-11-25T11:55:00Z generation=1 newest=c failed=1 retry-at=2026-11-25T12:30:00Z",
		},
		"a stopped mon is not started if enough others are in quorum": {func() *method.Input {
			in := healthyCluster()
			in.Daemons = slices.Insert(in.Daemons, osd0, daemon(rook.Mon, "d", 4), daemon(rook.Mon, "e", 5))
			in = stopped(in, func(a *inventory.Daemon) { a.Export.Migration.Newest = "e" })
			in.Daemons[monB].Rollout.Available, in.Daemons[monB].Rollout.Down = false, true
			return in
		}(), method.Wait, "rook-ceph-mon-a", reason.MonStopped, ""},
		"a stopped mon is not started if another one restarts": {func() *method.Input {
			in := stopped(healthyCluster(), func(*inventory.Daemon) {})
			in.Daemons[monB].Rollout.Available = false
			return in
		}(), method.Wait, "rook-ceph-mon-a", reason.MonStopped, ""},
		"a stopped mon is not started if its replacement is down": {func() *method.Input {
			in := stopped(healthyCluster(), func(*inventory.Daemon) {})
			d := daemon(rook.Mon, "d", 4)
			d.Rollout.Available, d.Rollout.Down = false, true
			in.Daemons = slices.Insert(in.Daemons, osd0, d)
			return in
		}(), method.Wait, "rook-ceph-mon-a", reason.MonStopped, ""},
		"a new leader starts the mon that the last leader wanted to start": {
			stopped(healthyCluster(), func(a *inventory.Daemon) {
				a.Export.Migration.Failed, a.Export.Migration.RetryAt = 1, now.Add(time.Minute)
			}), method.StartMon, "rook-ceph-mon-a", reason.MonNotReplaced,
			"since=2026-11-25T11:55:00Z generation=1 newest=c failed=1 retry-at=2026-11-25T12:01:00Z",
		},
		"a started mon is retried later": {
			stopped(healthyCluster(), func(a *inventory.Daemon) {
				a.Rollout.Replicas, a.Rollout.Generation = 1, 3
				a.Stopped = false
				a.Export.Migration.Failed, a.Export.Migration.RetryAt = 1, now.Add(time.Minute)
			}), method.StoreProgress, "rook-ceph-mon-a", reason.MonNotReplaced,
			"failed=1 retry-at=2026-11-25T12:01:00Z",
		},

		"a stopped mon without a record is started": {stopped(healthyCluster(), func(a *inventory.Daemon) {
			a.Export.Migration, a.Rollout.ScaledByMigration = inventory.Migration{}, true
		}), method.StartMon, "rook-ceph-mon-a", reason.MonNotReplaced, ""},
		"a stopped mon is started if its CephCluster is being deleted": {func() *method.Input {
			in := stopped(healthyCluster(), func(a *inventory.Daemon) { a.Rollout.ScaledByMigration = true })
			in.Cluster.Deleting = true
			return in
		}(), method.StartMon, "rook-ceph-mon-a", reason.MonNotReplaced, ""},
		"a new leader stops the mon that the last leader wanted to stop": {
			calm(stopped(healthyCluster(), func(a *inventory.Daemon) {
				a.Rollout.Replicas, a.Rollout.Available, a.Rollout.Generation = 1, true, 1
				a.Stopped = false
			})), method.StopMon, "rook-ceph-mon-a", reason.MonStopped,
			"since=2026-11-25T12:00:00Z generation=1 newest=c",
		},
		"a mon that Rook has started is stopped again": {
			calm(restarted(0)), method.StopMon, "rook-ceph-mon-a", reason.MonStopped,
			"since=2026-11-25T12:00:00Z generation=3 newest=c undone=1",
		},
		"a mon that Rook has started is not stopped in an unhealthy cluster": {
			restarted(0), method.Wait, "rook-ceph-mon-a", reason.CephUnhealthy, "",
		},
		"a mon that Rook has started is not stopped while the migration is paused": {
			func() *method.Input { in := restarted(0); in.Cluster.Settings.MigrationOff = true; return in }(),
			method.StoreProgress, "rook-ceph-mon-a", reason.MigrationOff, "",
		},
		"a mon that Rook has started is not stopped if it has its global IP": {func() *method.Input {
			in := calm(restarted(0))
			global(&in.Daemons[monA])
			return in
		}(), method.StoreProgress, "rook-ceph-mon-a", reason.AlreadyRight, ""},
		"a mon that Rook has started twice is stopped a third time": {
			calm(restarted(2)), method.StopMon, "rook-ceph-mon-a", reason.MonStopped,
			"since=2026-11-25T12:00:00Z generation=3 newest=c undone=3",
		},
		"a mon that Rook has started three times is retried later": {
			calm(restarted(3)), method.StoreProgress, "rook-ceph-mon-a", reason.MonNotReplaced,
			"failed=1 retry-at=2026-11-25T12:30:00Z",
		},

		"a deleted mon must leave Rook's list": {
			calm(stopped(healthyCluster(), func(a *inventory.Daemon) { a.Deployed = false })), method.Wait,
			"rook-ceph-mon-a", reason.MonStopped, "",
		},
		"the migration of a replaced mon is finished": {
			replaced(func(*method.Input) {}), method.StoreProgress, "rook-ceph-mon-a", reason.MonReplaced, "",
		},
		"the Deployment of a replaced mon is reported if Rook did not delete it": {replaced(func(in *method.Input) {
			in.Daemons[monA].Deployed, in.Daemons[monA].Rollout = true, inventory.Rollout{Generation: 2}
			in.Daemons[monA].Export.Migration.Since = now.Add(-time.Hour)
		}), method.StoreProgress, "rook-ceph-mon-a", reason.MonLeftBehind, ""},
		"the next mon is stopped, although Rook did not delete a replaced one": {
			replaced(func(in *method.Input) {
				in.Daemons[monA].Deployed, in.Daemons[monA].Rollout = true, inventory.Rollout{Generation: 2}
				in.Daemons[monA].Export.Migration = inventory.Migration{Failed: 1, RetryAt: now.Add(time.Hour)}
			}), method.StopMon, "rook-ceph-mon-b", reason.MonStopped,
			"since=2026-11-25T12:00:00Z generation=1 newest=d",
		},
		"waits until the new mon is available": {
			replaced(func(in *method.Input) { in.Daemons[osd0].Rollout.Available = false }), method.Wait,
			"rook-ceph-mon-a", reason.Unavailable, "",
		},
		"waits while Rook creates another mon": {
			replaced(func(in *method.Input) { in.Placing = true }), method.Wait, "rook-ceph-mon-a",
			reason.ClusterNotReady, "",
		},
		"waits for a new health status": {
			replaced(func(in *method.Input) { in.Health.Checked = now.Add(-time.Hour) }), method.Wait,
			"rook-ceph-mon-a", reason.StatusOld, "",
		},
		"waits during HEALTH_ERR": {
			replaced(func(in *method.Input) { in.Health.Status = "HEALTH_ERR" }), method.Wait, "rook-ceph-mon-a",
			reason.CephUnhealthy, "",
		},
		"waits during MON_DOWN": {
			replaced(unhealthyCluster("MON_DOWN")), method.Wait, "rook-ceph-mon-a", reason.CephUnhealthy, "",
		},
		"waits while a mon is out of quorum": {
			replaced(func(in *method.Input) { in.List.OutOfQuorum = []string{"d"} }), method.Wait,
			"rook-ceph-mon-a", reason.CephUnhealthy, "",
		},
		"waits until the new mon is listed": {
			replaced(func(in *method.Input) { in.List.Mons = 2 }), method.Wait, "rook-ceph-mon-a",
			reason.MonCountDiffers, "",
		},
		"waits until Rook's list has the global IP of the new mon": {
			replaced(func(in *method.Input) { in.Daemons[osd0].Listed = addr("10.96.0.4") }), method.Wait,
			"rook-ceph-mon-a", reason.EndpointWrong, "",
		},
		"waits for a health status after the start of the new mon": {
			replaced(func(in *method.Input) { in.Health.Checked = now.Add(-2 * time.Minute) }), method.Wait,
			"rook-ceph-mon-a", reason.Settling, "",
		},
		"a new mon with its ClusterIP is a failure": {replaced(func(in *method.Input) {
			in.Daemons[osd0] = daemon(rook.Mon, "d", 4)
		}), method.StoreProgress, "rook-ceph-mon-d", reason.NotRewritten, "failed=1 retry-at=2026-11-25T12:30:00Z"},

		"the first OSD is written after the last mon": {
			monsDone(), method.AnnotateDaemon, "rook-ceph-osd-0", reason.DaemonRestarts, "",
		},
		"an OSD with the label do-not-reconcile is skipped": {func() *method.Input {
			in := monsDone()
			in.Daemons[osd0].Rollout.Skipped = true
			return in
		}(), method.AnnotateDaemon, "rook-ceph-osd-1", reason.DaemonRestarts, ""},
		"the replacement of a disk does not delay a mon": {
			func() *method.Input {
				in := healthyCluster()
				replaceDisk(&in.Daemons[osd0])
				return in
			}(), method.StopMon, "rook-ceph-mon-a", reason.MonStopped,
			"since=2026-11-25T12:00:00Z generation=1 newest=c",
		},
		"the replacement of a disk does not delay another OSD": {func() *method.Input {
			in := monsDone()
			replaceDisk(&in.Daemons[osd0])
			return in
		}(), method.AnnotateDaemon, "rook-ceph-osd-1", reason.DaemonRestarts, ""},
		"a muted check does not delay an OSD": {func() *method.Input {
			in := monsDone()
			in.Health.Status, in.Health.Checks = "HEALTH_WARN", []string{"OSD_UNREACHABLE"}
			return in
		}(), method.AnnotateDaemon, "rook-ceph-osd-0", reason.DaemonRestarts, ""},
		"an OSD whose address changed is written again": {func() *method.Input {
			in := monsDone()
			global(&in.Daemons[osd1])
			in.Daemons[osd0].Address = addr("242.0.0.77")
			in.Daemons[osd0].Export.Asked = inventory.AddressChange{
				For: addr("242.0.0.77"), At: now.Add(-2 * time.Minute),
			}
			return in
		}(), method.AnnotateDaemon, "rook-ceph-osd-0", reason.DaemonRestarts, ""},
		"an OSD is written again after half an hour if its address did not change": {func() *method.Input {
			in := monsDone()
			in.Daemons[osd0].Export.Asked = inventory.AddressChange{
				For: addr("242.0.0.10"), At: now.Add(-30 * time.Minute),
			}
			return in
		}(), method.AnnotateDaemon, "rook-ceph-osd-0", reason.DaemonRestarts, ""},
		"an OSD is written if the last writes have a time in the future": {func() *method.Input {
			in := monsDone()
			for _, i := range []int{osd0, osd1} {
				in.Daemons[i].Export.Asked = inventory.AddressChange{
					For: in.Daemons[i].Export.GlobalIP, At: now.AddDate(100, 0, 0),
				}
			}
			return in
		}(), method.AnnotateDaemon, "rook-ceph-osd-0", reason.DaemonRestarts, ""},
		"two migrated mons do not delay an OSD": {func() *method.Input {
			in := monsDone()
			in.Cluster.MonCount = 2
			return in
		}(), method.AnnotateDaemon, "rook-ceph-osd-0", reason.DaemonRestarts, ""},
		"an MDS gets its global IP after the OSDs": {
			withMDS(func(*inventory.Daemon) {}), method.AnnotateDaemon, "rook-ceph-mds-myfs-a", reason.DaemonRestarts,
			"",
		},
		"an MDS of a type that is disabled gets its pod IP": {withDisabledMDS(func(d *inventory.Daemon) {
			global(d)
			d.Export.Valid = metav1.ConditionFalse
		}), method.AnnotateDaemon, "rook-ceph-mds-myfs-a", reason.PodIPRestored, ""},
		"it does so while the migration is disabled": {func() *method.Input {
			in := withDisabledMDS(global)
			in.Cluster.Settings.MigrationOff = true
			in.Daemons[osd0].Address = netip.Addr{}
			return in
		}(), method.AnnotateDaemon, "rook-ceph-mds-myfs-a", reason.PodIPRestored, ""},
		"an MDS with other ports gets its pod IP while Ceph is unhealthy": {func() *method.Input {
			in := withMDS(global)
			in.Cluster.MDSPorts, in.Health.Status = "ms_bind_port_min is 7000", "HEALTH_ERR"
			return in
		}(), method.AnnotateDaemon, "rook-ceph-mds-myfs-a", reason.PodIPRestored, ""},
		"an MDS that does not start gets its pod IP": {withMDS(func(d *inventory.Daemon) {
			global(d)
			d.Export.Asked = inventory.AddressChange{
				For: d.Address, At: now.Add(-4 * time.Minute), Stage: inventory.Written,
			}
			d.Export.Migration.Failed = 1
			d.Rollout.Available, d.Rollout.Down, d.Rollout.AvailableSince = false, true,
				now.Add(-4*time.Minute+10*time.Second)
		}), method.AnnotateDaemon, "rook-ceph-mds-myfs-a", reason.NotStarted, "failed=2 retry-at=2026-11-25T14:00:00Z"},
		"an MDS that is down does not wait for a mon": {
			stopped(withMDS(neverStarted), func(*inventory.Daemon) {}), method.AnnotateDaemon, "rook-ceph-mds-myfs-a",
			reason.NotStarted, "failed=1 retry-at=2026-11-25T12:30:00Z",
		},
		"an MDS that restarts keeps its global IP": {withMDS(func(d *inventory.Daemon) {
			global(d)
			d.Rollout.Available, d.Rollout.Down, d.Rollout.AvailableSince = false, true, now.Add(-time.Minute)
		}), method.Wait, "", reason.MigrationDone, ""},
		"an MDS of a type that is disabled gets its pod IP while it is down": {func() *method.Input {
			in := withDisabledMDS(func(d *inventory.Daemon) {
				global(d)
				d.Rollout.Available, d.Rollout.Down = false, true
			})
			unhealthyCluster("FS_DEGRADED")(in)
			in.Daemons[osd0].Address = netip.Addr{}
			return in
		}(), method.AnnotateDaemon, "rook-ceph-mds-myfs-a", reason.PodIPRestored, ""},
		"an MDS whose new export gets no global IP gets its pod IP": {
			lost(-4*time.Minute, func(e *inventory.Export) { e.Valid = metav1.ConditionFalse }), method.AnnotateDaemon,
			"rook-ceph-mds-myfs-a", reason.PodIPRestored, "",
		},
		"an MDS whose new export has no global IP yet keeps its address": {
			lost(-time.Minute, func(e *inventory.Export) { e.Valid = metav1.ConditionFalse }), method.Wait,
			"rook-ceph-mds-myfs-a", reason.ExportNotValid, "",
		},
		"an MDS without an export gets its pod IP": {
			lost(0, func(e *inventory.Export) { *e = inventory.Export{} }), method.AnnotateDaemon,
			"rook-ceph-mds-myfs-a", reason.PodIPRestored, "",
		},
		"an MDS without its LoadBalancer Service keeps its address": {func() *method.Input {
			in := lost(0, func(e *inventory.Export) { *e = inventory.Export{} })
			in.Cluster.Provider.ChoosesAddresses = true
			in.Cluster.Provider.Range = netip.MustParsePrefix("242.0.0.0/24")
			return in
		}(), method.Wait, "rook-ceph-mds-myfs-a", reason.ExportMissing, ""},
		"an MDS with a fallback Service keeps its address": {withMDS(func(d *inventory.Daemon) {
			global(d)
			d.Export = inventory.Export{}
			d.Fallback = services.NewBalancer(d.Daemon, inventory.Cluster{}, services.Balancer{Address: d.Address})
			d.Fallback.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{IP: d.Address.String()}}
		}), method.Wait, "rook-ceph-mds-myfs-a", reason.ExportMissing, ""},
		"an MDS with an export of another owner gets its pod IP": {
			lost(-time.Hour, func(e *inventory.Export) { e.Managed, e.GlobalIP = false, addr("242.0.0.12") }),
			method.AnnotateDaemon, "rook-ceph-mds-myfs-a", reason.PodIPRestored, "",
		},
		"an MDS whose export has another global IP gets its pod IP": {
			lost(-time.Hour, func(e *inventory.Export) { e.GlobalIP = addr("242.0.0.99") }), method.AnnotateDaemon,
			"rook-ceph-mds-myfs-a", reason.PodIPRestored, "",
		},
		"an MDS keeps its address if the sources disagree": {
			lost(-time.Hour, func(e *inventory.Export) {
				e.GlobalIP, e.Refused = addr("242.0.0.99"), reason.SourcesDisagree
			}), method.Wait, "rook-ceph-mds-myfs-a", reason.SourcesDisagree, "",
		},
		"an MDS keeps its address if the sources fail after that": {
			lost(-time.Hour, func(e *inventory.Export) { e.Refused = reason.DNSFailed }), method.Wait,
			"rook-ceph-mds-myfs-a", reason.DNSFailed, "",
		},
		"an MDS keeps its address after rook-clusterset was reinstalled": {
			lost(-time.Hour, func(*inventory.Export) {}), method.Wait, "rook-ceph-mds-myfs-a", reason.AddressUnknown,
			"",
		},
		"OSDs are written before an MDS": {func() *method.Input {
			in := withMDS(func(*inventory.Daemon) {})
			in.Daemons[osd0].Address = netip.Addr{}
			slices.Reverse(in.Daemons)
			return in
		}(), method.AnnotateDaemon, "rook-ceph-osd-0", reason.DaemonRestarts, ""},
		"an OSD that is blocked does not delay an MDS": {func() *method.Input {
			in := withMDS(func(*inventory.Daemon) {})
			in.Daemons[osd0].Address, in.Daemons[osd0].Rollout.Skipped = netip.Addr{}, true
			return in
		}(), method.AnnotateDaemon, "rook-ceph-mds-myfs-a", reason.DaemonRestarts, ""},
		"an MDS that did not start is tried again after the pause": {withMDS(func(d *inventory.Daemon) {
			d.Export.Asked.At, d.Export.Migration = now.Add(-time.Hour), inventory.Migration{Failed: 1, RetryAt: now}
		}), method.AnnotateDaemon, "rook-ceph-mds-myfs-a", reason.DaemonRestarts, "failed=1"},
		"an MDS that did not start does not delay a mgr": {func() *method.Input {
			in := withMDS(func(d *inventory.Daemon) { d.Export.Migration.RetryAt = now.Add(time.Minute) })
			in.Daemons = append(in.Daemons, daemon(rook.Mgr, "a", 13))
			return in
		}(), method.AnnotateDaemon, "rook-ceph-mgr-a", reason.DaemonRestarts, ""},
		"the migration is finished": {func() *method.Input {
			in := monsDone()
			global(&in.Daemons[osd0])
			global(&in.Daemons[osd1])
			return in
		}(), method.Wait, "", reason.MigrationDone, ""},
		"a daemon without a CephCluster is not migrated": {func() *method.Input {
			in := monsDone()
			global(&in.Daemons[osd0])
			in.Daemons[osd1].Daemon.Cluster = ""
			return in
		}(), method.Wait, "", reason.MigrationIncomplete, ""},
	} {
		t.Run(name, func(t *testing.T) {
			step, why := migration.Next(*c.facts)
			require.Equal(t, c.code, why.Code, why.Detail)
			require.Equal(t, c.action, step.Action, "%s", step.Action)
			if c.daemon == "" {
				require.Empty(t, step.Daemon.ID)
			} else {
				require.Equal(t, c.daemon, step.Daemon.Name())
			}
			require.Equal(t, c.move, written(step.Migration))
			require.Equal(t, c.code == reason.DaemonRestarts, step.Address.IsValid(), "it gets a global IP")
		})
	}
}

func TestPlanHasAllRemainingDaemonsInOrder(t *testing.T) {
	in := healthyCluster()
	in.Daemons[monB].Export.Valid = metav1.ConditionFalse
	plan := migration.MakePlan(*in)
	var order []string
	for _, m := range plan.Daemons {
		order = append(order, m.Daemon.Name())
	}
	require.Equal(t, "rook-ceph-mon-a rook-ceph-mon-c rook-ceph-mon-b rook-ceph-osd-0 rook-ceph-osd-1",
		strings.Join(order, " "))
	require.Equal(t, reason.ExportNotValid, plan.Daemons[2].BlockedBy.Code)
	require.Equal(t, method.StopMon, plan.Next.Action)
	require.Equal(t, map[rook.Type]int{rook.Mon: 3, rook.OSD: 2}, plan.Count())
	known := 3*(10*time.Minute+45*time.Second+22*time.Second) + (5+2)*90*time.Second
	require.Equal(t, known, plan.Method.Estimate)
	require.Equal(t, 4, plan.Method.Reconciles, "two before the last mon, and two at the end")

	in.RookMemory.ReconcileTook = 4 * time.Minute
	require.Equal(t, known+4*4*time.Minute, migration.MakePlan(*in).Method.Estimate)
	global(&in.Daemons[monA])
	require.Equal(t, 2, migration.MakePlan(*in).Method.Reconciles, "Rook knows the new mon")
}

// written returns the fields of a move that are set.
func written(m inventory.Migration) string {
	var fields []string
	add := func(set bool, field string, value any) {
		if set {
			fields = append(fields, fmt.Sprintf("%s=%v", field, value))
		}
	}
	add(!m.Since.IsZero(), "since", m.Since.Format(time.RFC3339))
	add(m.Generation != 0, "generation", m.Generation)
	add(m.Newest != "", "newest", m.Newest)
	add(m.Undone != 0, "undone", m.Undone)
	add(m.Failed != 0, "failed", m.Failed)
	add(!m.RetryAt.IsZero(), "retry-at", m.RetryAt.Format(time.RFC3339))
	return strings.Join(fields, " ")
}

// rebuild is a fourth method. It takes all that it does not change from the method replace.
type rebuild struct{ replace.Method }

func (rebuild) IsSelected(in method.Input) bool { return in.Cluster.Settings.MonMethod == "rebuild" }

func (rebuild) Begin(_ method.Input, mon inventory.Daemon) (method.Step, reason.Reason) {
	return method.Step{Action: "rebuild", Daemon: mon.Daemon, NeedsPause: true}, reason.Reason{Code: reason.MonStopped}
}

func (rebuild) Summary(method.Input, int) method.Summary {
	return method.Summary{Name: "rebuild"}
}

func TestAnotherMethodNeedsOnlyItsEntry(t *testing.T) {
	in := *healthyCluster()
	in.Methods = slices.Insert(in.Methods, 0, method.Interface(rebuild{}))
	require.Equal(t, method.StopMon, migration.MakePlan(in).Next.Action)

	in.Cluster.Settings.MonMethod = "rebuild"
	plan := migration.MakePlan(in)
	require.Equal(t, rebuild{}, plan.Next.Method)
	require.Equal(t, "rebuild", plan.Daemons[0].Method)
	require.Len(t, plan.Others, 2)
	require.True(t, migration.ChangesPause(in, plan.Next))
}
