package migration_test

import (
	"fmt"
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/batch"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/roll"
	"github.com/rook-clusterset/rook-clusterset/internal/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// withOSDs returns a cluster with migrated mons, whose OSD i is on host i modulo hosts.
func withOSDs(count, hosts int) *method.Input {
	in := monsDone()
	withoutOSDs(in)
	for id := range count {
		osd := daemon(rook.OSD, strconv.Itoa(id), 0)
		osd.Export.GlobalIP = netip.AddrFrom4([4]byte{242, 1, byte(id / 256), byte(id)})
		osd.Rollout.Host = fmt.Sprint("host", id%hosts)
		in.Daemons = append(in.Daemons, osd)
	}
	return in
}

// ofOSDs changes the OSDs whose IDs are the digits.
func ofOSDs(digits string, changes ...func(*inventory.Daemon)) change {
	return func(in *method.Input) {
		for _, digit := range digits {
			for _, apply := range changes {
				apply(&in.Daemons[osd0+int(digit-'0')])
			}
		}
	}
}

func markedSince(ago time.Duration) func(*inventory.Daemon) {
	return func(d *inventory.Daemon) {
		d.Rollout.AtNextUpdate = true
		d.Rollout.ForcesUpdate = true
		d.Export.Asked = inventory.Asked{For: d.Export.GlobalIP, At: now.Add(-ago), Stage: inventory.Marked}
	}
}

func unmarked(d *inventory.Daemon) { d.Rollout.AtNextUpdate = false }

func restartedSince(ago time.Duration) func(*inventory.Daemon) {
	return func(d *inventory.Daemon) {
		markedSince(ago + time.Minute)(d)
		unmarked(d)
		global(d)
		d.Rollout.AvailableSince = now.Add(-ago)
	}
}

func notRunning(d *inventory.Daemon) {
	d.Rollout.Available = false
	d.Rollout.Down = true
}

// checkRoutes checks what the methods ask for, like the leader.
func checkRoutes(in *method.Input, verdictOf func(id string) reach.Verdict) {
	results := map[reach.Route]reach.Result{}
	for _, m := range in.Methods {
		for _, route := range m.Needs(*in).Routes {
			results[route] = reach.Result{Verdict: verdictOf(route.Daemon.ID)}
		}
	}
	in.Routes = results
}

func TestNextStepForOSDs(t *testing.T) {
	first := ofOSDs("0", global)
	back := restartedSince(2 * time.Minute)
	updating := func(in *method.Input) {
		first(in)
		ofOSDs("14", back)(in)
		ofOSDs("235", markedSince(3*time.Minute))(in)
		in.Cluster.Phase = "Progressing"
	}
	labelled := func(value string) change { return func(in *method.Input) { in.Cluster.Settings.OSDMethod = value } }
	skipsChecks := func(in *method.Input) { in.OSDUpdates.IgnoresCeph = "spec.skipUpgradeChecks" }
	oneHost := ofOSDs("012345", func(d *inventory.Daemon) { d.Rollout.Host = "host" })
	type changes = []change
	for name, c := range map[string]struct {
		changes changes
		// fails, unknown and osds have the IDs of OSDs as digits.
		fails, unknown string
		action         method.Action
		osds           string
		code           reason.Code
	}{
		"the first restarts alone":          {action: method.WriteDaemon, osds: "0"},
		"one bad address holds up no other": {fails: "0", action: method.WriteDaemon, osds: "1"},
		"a firewall":                        {fails: "012345", osds: "0", code: reason.NewAddressUnreachable},
		"a NetworkPolicy":                   {unknown: "012345", osds: "0", code: reason.AddressUnchecked},
		"an OSD that the admin has taken back moves again": {
			changes: changes{ofOSDs("0", func(d *inventory.Daemon) {
				d.Export.Asked = inventory.Asked{For: d.Export.GlobalIP, At: now.Add(-10 * time.Minute)}
			})}, action: method.WriteDaemon, osds: "0",
		},
		"the admin waives the check": {
			changes: changes{first, func(in *method.Input) { in.Settings.NoProbes = true }},
			unknown: "012345", action: method.WriteDaemon, osds: "1",
		},
		"the first is confirmed": {changes: changes{ofOSDs("0", back)}, action: roll.Confirm, osds: "0"},
		"the first is silent": {
			changes: changes{ofOSDs("0", restartedSince(6*time.Minute))}, unknown: "0", osds: "0",
			code: reason.AddressUnchecked,
		},
		"the last is still down": {
			changes: changes{migrated, ofOSDs("5", back, notRunning)}, osds: "5", code: reason.DaemonRestarts,
		},
		"the last is not up yet": {
			changes: changes{migrated, ofOSDs("5", back), unhealthyCluster("OSD_DOWN")}, osds: "5",
			code: reason.DaemonRestarts,
		},
		"a later failure restarts nothing": {changes: changes{migrated}, fails: "012345", code: reason.MigrationDone},

		"those that pass are marked": {
			changes: changes{first}, fails: "2", unknown: "4", action: method.MarkOSDs, osds: "135",
		},
		"not while PGs are degraded": {
			changes: changes{first, unhealthyCluster("PG_DEGRADED")}, osds: "1", code: reason.CephUnhealthy,
		},
		"not with skipUpgradeChecks": {changes: changes{first, skipsChecks}, action: method.WriteDaemon, osds: "1"},
		"not with the label": {
			changes: changes{first, labelled("one-at-a-time")}, action: method.WriteDaemon, osds: "1",
		},
		"not those that Rook has skipped": {
			changes: changes{first, ofOSDs("12345", markedSince(5*time.Minute), unmarked)}, action: method.WriteDaemon,
			osds: "1",
		},

		"Rook works":            {changes: changes{updating}, unknown: "1", code: reason.OSDUpdateStarted},
		"a restarted OSD fails": {changes: changes{updating}, fails: "1", action: batch.Unmark, osds: "235"},
		"a marked OSD fails":    {changes: changes{updating}, fails: "5", action: batch.Unmark, osds: "235"},
		"an OSD does not return": {
			changes: changes{updating, ofOSDs("1", restartedSince(6*time.Minute), notRunning)}, action: batch.Unmark,
			osds: "235",
		},
		"no progress": {
			changes: changes{updating, func(in *method.Input) { in.Now = now.Add(19 * time.Minute) }},
			action:  batch.Unmark, osds: "235",
		},
		"HEALTH_ERR": {
			changes: changes{updating, func(in *method.Input) { in.Health.Status = rook.HealthError }},
			action:  batch.Unmark, osds: "235",
		},
		"skipUpgradeChecks comes late": {changes: changes{updating, skipsChecks}, action: batch.Unmark, osds: "235"},
		"a rollback begins":            {changes: changes{updating, rollback}, action: batch.Unmark, osds: "235"},
		"the records are lost": {
			changes: changes{updating, ofOSDs("235", func(d *inventory.Daemon) { d.Export.Asked = inventory.Asked{} })},
			action:  batch.Unmark, osds: "235",
		},
		"an OSD drifts after a cancelled rollback had marked it": {
			changes: changes{migrated, ofOSDs("2", func(d *inventory.Daemon) {
				d.Export.Asked = inventory.Asked{At: now.Add(-time.Hour), Stage: inventory.Marked}
				d.Export.GlobalIP = addr("242.1.0.99")
				d.Rollout.AtNextUpdate = true
			})}, action: method.WriteDaemon, osds: "2",
		},
		"Rook has finished without them": {
			changes: changes{updating, func(in *method.Input) { in.Cluster.Phase = "Ready" }}, action: batch.TakeOver,
			osds: "235",
		},
		"Rook has not begun": {
			changes: changes{first, ofOSDs("12345", markedSince(10*time.Minute))}, code: reason.OSDUpdateStarted,
		},

		"one host returns at a time": {
			changes: changes{ofOSDs("1245", back)}, fails: "1245", action: method.WriteDaemon, osds: "14",
			code: reason.NotStarted,
		},
		"on a single host, one OSD returns at a time": {
			changes: changes{oneHost, ofOSDs("14", back)}, fails: "14", action: method.WriteDaemon, osds: "1",
			code: reason.NotStarted,
		},
		"none returns while another host is down": {
			changes: changes{ofOSDs("1", back), ofOSDs("2", notRunning)}, fails: "1", osds: "1",
			code: reason.DaemonUnreachable,
		},
		"none returns while Ceph misses an OSD": {
			changes: changes{ofOSDs("1", back), unhealthyCluster("OSD_DOWN")}, fails: "1", osds: "1",
			code: reason.DaemonUnreachable,
		},
		"none returns before kube-proxy has had time": {
			changes: changes{ofOSDs("1", restartedSince(time.Second))}, fails: "1", osds: "1",
			code: reason.DaemonRestarts,
		},
		"all wait after a return": {
			changes: changes{
				ofOSDs("3", func(d *inventory.Daemon) { d.Export.Migration.RetryAt = now.Add(time.Minute) }),
			},
			osds: "0", code: reason.NotStarted,
		},
	} {
		t.Run(name, func(t *testing.T) {
			in := withOSDs(6, 3)
			for _, apply := range c.changes {
				apply(in)
			}
			checkRoutes(in, func(id string) reach.Verdict {
				switch {
				case strings.Contains(c.fails, id):
					return reach.Fails
				case strings.Contains(c.unknown, id):
					return reach.Unknown
				}
				return reach.Works
			})
			step, why := migration.Next(*in)
			require.Equal(t, c.action, step.Action, why)
			ids := sets.New(step.Daemon.ID)
			for _, d := range step.Daemons {
				ids.Insert(d.Daemon.ID)
			}
			require.Equal(t, c.osds, strings.Join(sets.List(ids), ""))
			if c.code != "" {
				require.Equal(t, c.code, why.Code)
			}
		})
	}
}

func TestFirewallIsReportedForMoreOSDsThanAreChecked(t *testing.T) {
	in := withOSDs(1000, 50)
	checkRoutes(in, func(string) reach.Verdict { return reach.Fails })
	require.Len(t, in.Routes, method.MaxRoutes)
	_, why := migration.Next(*in)
	require.Equal(t, reason.NewAddressUnreachable, why.Code)
}

func TestDaemonThatDoesNotListenHoldsNothingUp(t *testing.T) {
	for want, state := range map[method.Action]func(*inventory.Daemon){
		method.WriteDaemon: func(*inventory.Daemon) {}, roll.Confirm: restartedSince(2 * time.Minute),
	} {
		in := withMDS(state)
		checkRoutes(in, func(string) reach.Verdict { return reach.Unknown })
		step, _ := migration.Next(*in)
		require.Equal(t, want, step.Action)
	}
}

func TestEstimateFor200OSDsOn10Hosts(t *testing.T) {
	in := withOSDs(200, 10)
	byRook := migration.MakePlan(*in)
	require.Equal(t, 20, byRook.OSDs.AtOnce)
	require.Contains(t, byRook.OSDs.Effects, "does not wait for clean PGs")
	in.OSDUpdates.IgnoresCeph = "spec.skipUpgradeChecks"
	single := migration.MakePlan(*in)
	require.Contains(t, single.OSDs.Effects, "spec.skipUpgradeChecks")
	require.Equal(t, 5*time.Hour, single.Method.Estimate)
	require.Less(t, byRook.Method.Estimate, single.Method.Estimate/10)
}
