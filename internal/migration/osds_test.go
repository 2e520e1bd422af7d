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
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/batch"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/roll"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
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
		d.Export.Asked = inventory.AddressChange{For: d.Export.GlobalIP, At: now.Add(-ago), Stage: inventory.Marked}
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

func justDown(d *inventory.Daemon) {
	notRunning(d)
	d.Rollout.AvailableSince = now.Add(-2 * time.Minute)
}

// writtenSince is restartedSince for a daemon that the leader has restarted itself.
func writtenSince(ago time.Duration) func(*inventory.Daemon) {
	return func(d *inventory.Daemon) {
		restartedSince(ago)(d)
		d.Export.Asked.Stage = inventory.Written
	}
}

func cordoned(d *inventory.Daemon) { d.Unschedulable.Cause = "node n1 is cordoned" }

func lostAddress(d *inventory.Daemon) { d.Address = addr("242.9.9." + d.Daemon.ID) }

func suspended(in *method.Input) { in.Cluster.Settings.MigrationOff = true }

func withFlags(flags ...string) change {
	return func(in *method.Input) {
		unhealthyCluster("OSDMAP_FLAGS")(in)
		in.Health.Flags = flags
	}
}

// checkRoutes checks what the methods ask for, like the leader.
func checkRoutes(in *method.Input, verdictOf func(id string) reach.Verdict) {
	results := map[reach.Route]reach.Result{}
	for _, m := range in.Methods {
		for _, route := range m.Needs(*in).Routes {
			results[route] = reach.Result{Verdict: verdictOf(route.Daemon.ID), Failures: 3}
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
	written := writtenSince(2 * time.Minute)
	type changes = []change
	type testCase struct {
		changes changes
		// fails, unknown and osds have the IDs of OSDs as digits.
		fails, unknown string
		action         method.Action
		osds           string
		code           reason.Code
	}
	stays := func(because change) testCase {
		return testCase{
			changes: changes{ofOSDs("1", written), because}, fails: "1", osds: "1", code: reason.DaemonUnreachable,
		}
	}
	repairs := func(despite ...change) testCase {
		return testCase{
			changes: append(changes{migrated, ofOSDs("2", lostAddress)}, despite...), action: method.AnnotateDaemon,
			osds: "2",
		}
	}
	cutOff := ofOSDs("2", func(d *inventory.Daemon) { d.IsCutOff = true })
	rollsBack := func(despite ...change) testCase {
		return testCase{
			changes: append(changes{migrated, rollback, cutOff}, despite...), fails: "012345",
			action: method.AnnotateDaemon, osds: "2",
		}
	}
	for name, c := range map[string]testCase{
		"the first restarts alone":          {action: method.AnnotateDaemon, osds: "0"},
		"one bad address holds up no other": {fails: "0", action: method.AnnotateDaemon, osds: "1"},
		"a firewall":                        {fails: "012345", osds: "0", code: reason.NewAddressUnreachable},
		"a NetworkPolicy":                   {unknown: "012345", osds: "0", code: reason.AddressUnchecked},
		"an OSD that the admin has taken back moves again": {
			changes: changes{ofOSDs("0", func(d *inventory.Daemon) {
				d.Export.Asked = inventory.AddressChange{For: d.Export.GlobalIP, At: now.Add(-10 * time.Minute)}
			})}, action: method.AnnotateDaemon, osds: "0",
		},
		"the admin waives the check": {
			changes: changes{first, func(in *method.Input) { in.Settings.NoProbes = true }},
			unknown: "012345", action: method.AnnotateDaemon, osds: "1",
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
		"not with skipUpgradeChecks": {changes: changes{first, skipsChecks}, action: method.AnnotateDaemon, osds: "1"},
		"not with the label": {
			changes: changes{first, labelled("roll")}, action: method.AnnotateDaemon, osds: "1",
		},
		"not those that Rook has skipped": {
			changes: changes{first, ofOSDs("12345", markedSince(5*time.Minute), unmarked)}, osds: "1",
			code: reason.OSDSkipped,
		},
		"but those are marked again later": {
			changes: changes{first, ofOSDs("12345", markedSince(30*time.Minute), unmarked)}, action: method.MarkOSDs,
			osds: "12345",
		},
		"not those of a cordoned node": {
			changes: changes{first, ofOSDs("14", cordoned)}, action: method.MarkOSDs, osds: "235",
		},
		"the first one isn't on a cordoned node": {
			changes: changes{ofOSDs("03", cordoned)}, action: method.AnnotateDaemon, osds: "1",
		},
		"those of a cordoned node are reported": {
			changes: changes{ofOSDs("0235", global), ofOSDs("14", cordoned)}, osds: "1", code: reason.CannotStart,
		},
		"the last one is marked when its node is back": {
			changes: changes{ofOSDs("02345", global)}, action: method.MarkOSDs, osds: "1",
		},
		"a node is cordoned during Rook's update": {
			changes: changes{updating, ofOSDs("25", cordoned)}, action: batch.Unmark, osds: "25",
			code: reason.CannotStart,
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
			changes: changes{updating, ofOSDs("235", func(d *inventory.Daemon) {
				d.Export.Asked = inventory.AddressChange{}
			})},
			action: batch.Unmark, osds: "235",
		},
		"an OSD drifts after a cancelled rollback had marked it": {
			changes: changes{migrated, ofOSDs("2", func(d *inventory.Daemon) {
				d.Export.Asked = inventory.AddressChange{At: now.Add(-time.Hour), Stage: inventory.Marked}
				d.Export.GlobalIP = addr("242.1.0.99")
				d.Rollout.AtNextUpdate = true
			})}, action: method.AnnotateDaemon, osds: "2",
		},
		"Rook has finished without them": {
			changes: changes{updating, func(in *method.Input) { in.Cluster.Phase = "Ready" }},
			action:  batch.UnmarkSkipped, osds: "235",
		},
		"Rook has not begun": {
			changes: changes{first, ofOSDs("12345", markedSince(10*time.Minute))}, code: reason.OSDUpdateStarted,
		},

		"the first one returns": {
			changes: changes{ofOSDs("1", written)}, fails: "1", action: method.AnnotateDaemon, osds: "1",
			code: reason.NotStarted,
		},
		"those that Rook has restarted don't": {
			changes: changes{ofOSDs("1245", back)}, fails: "1245", osds: "1", code: reason.DaemonUnreachable,
		},
		"none returns while another is down":    stays(ofOSDs("2", justDown)),
		"none returns while Ceph misses an OSD": stays(unhealthyCluster("OSD_DOWN")),
		"none returns while PGs are degraded":   stays(unhealthyCluster("PG_DEGRADED")),
		"none returns on a cordoned node":       stays(ofOSDs("1", cordoned)),
		"none returns at HEALTH_ERR":            stays(func(in *method.Input) { in.Health.Status = rook.HealthError }),
		"none returns in a suspended migration": stays(suspended),
		"none returns before kube-proxy has had time": {
			changes: changes{ofOSDs("1", writtenSince(time.Second))}, fails: "1", osds: "1",
			code: reason.DaemonRestarts,
		},

		"a repair doesn't wait for nodeep-scrub": repairs(withFlags("nodeep-scrub", "noout")),
		"a repair doesn't wait for a mon":        repairs(out(monB)),
		"a repair doesn't wait for a dead OSD":   repairs(ofOSDs("0", notRunning, lostAddress)),
		"a repair doesn't wait for a dead OSD without data": repairs(ofOSDs("0", notRunning),
			unhealthyCluster("OSD_DOWN")),
		"a repair doesn't wait for the restarts of the mons": repairs(withFlags("noscrub"), func(in *method.Input) {
			in.RookMemory.MonRestarts.NeedsFinal = true
		}),
		"a repair doesn't wait for the next attempt of another OSD": repairs(ofOSDs("0", func(d *inventory.Daemon) {
			d.Export.Migration.RetryAt = now.Add(time.Hour)
		})),
		"a repair doesn't wait for an OSD that the admin has to bring back": {
			changes: changes{migrated, ofOSDs("2", lostAddress), ofOSDs("4", back)}, fails: "4",
			action: method.AnnotateDaemon, osds: "2",
		},
		"a repair waits for noup": {
			changes: changes{migrated, ofOSDs("2", lostAddress), withFlags("noup")}, osds: "2",
			code: reason.CephUnhealthy,
		},
		"a repair waits for degraded PGs": {
			changes: changes{migrated, ofOSDs("2", lostAddress), unhealthyCluster("PG_DEGRADED")}, osds: "2",
			code: reason.CephUnhealthy,
		},
		"a repair waits for an OSD that has just stopped": {
			changes: changes{migrated, ofOSDs("2", lostAddress), ofOSDs("0", justDown)}, osds: "2",
			code: reason.Unavailable,
		},
		"a cut-off OSD is rolled back despite noout": rollsBack(withFlags("noout")),
		"a cut-off OSD is rolled back despite a dead OSD": rollsBack(ofOSDs("0", notRunning),
			unhealthyCluster("OSD_DOWN")),
		"a cut-off OSD is rolled back although Ceph rejects its address": rollsBack(unhealthyCluster("OSD_UNREACHABLE"),
			func(in *method.Input) { in.Health.Status, in.Cluster.PublicNetwork = rook.HealthError, "10.244.0.0/16" }),
		"a cut-off OSD is rolled back while Rook's reconcile hangs": rollsBack(func(in *method.Input) {
			in.Cluster.Phase = "Progressing"
		}),
		"a cut-off OSD waits for degraded PGs": {
			changes: changes{migrated, rollback, cutOff, unhealthyCluster("PG_DEGRADED")}, osds: "2",
			code: reason.CephUnhealthy,
		},
		"an OSD that works isn't rolled back during maintenance": {
			changes: changes{migrated, rollback, withFlags("noout")}, osds: "0", code: reason.CephUnhealthy,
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

func TestOneFailedCheckTakesNothingBack(t *testing.T) {
	in := withOSDs(6, 3)
	ofOSDs("1", writtenSince(2*time.Minute))(in)
	route := reach.RouteTo(*in.Cluster, in.Daemons[osd1].Observed)
	in.Routes = map[reach.Route]reach.Result{route: {Verdict: reach.Fails, Failures: 2}}
	step, why := migration.Next(*in)
	require.Equal(t, method.Wait, step.Action)
	require.Equal(t, reason.DaemonRestarts, why.Code)
}

func TestCommandThatBringsOSDsBackIsSafeToPaste(t *testing.T) {
	for name, c := range map[string]struct {
		hosts  int
		change change
		want   string
	}{
		"it has the OSDs of one host":  {3, ofOSDs(""), "ceph-osd-id in (1,4)'"},
		"it has one OSD with one host": {1, ofOSDs(""), "ceph-osd-id in (1)'"},
		"it omits a protected OSD": {
			3, ofOSDs("4", func(d *inventory.Daemon) { d.Rollout.Skipped = true }), "ceph-osd-id in (1)'",
		},
		"there is none while PGs are degraded": {3, unhealthyCluster("PG_DEGRADED"), ""},
		"there is none for a cordoned node":    {3, ofOSDs("14", cordoned), ""},
	} {
		t.Run(name, func(t *testing.T) {
			in := withOSDs(6, c.hosts)
			ofOSDs("1245", restartedSince(2*time.Minute))(in)
			c.change(in)
			checkRoutes(in, func(string) reach.Verdict { return reach.Fails })
			_, why := migration.Next(*in)
			require.Equal(t, reason.DaemonUnreachable, why.Code)
			require.Equal(t, c.want != "", why.Command.IsSafeToPaste(), why.Detail)
			require.Contains(t, why.Command.String(), c.want)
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

func TestMDSThatCannotBeCheckedWaits(t *testing.T) {
	in := withMDS(func(*inventory.Daemon) {})
	checkRoutes(in, func(string) reach.Verdict { return reach.Unknown })
	_, why := migration.Next(*in)
	require.Equal(t, reason.AddressUnchecked, why.Code)
}

func TestMgrThatDoesNotListenHoldsNothingUp(t *testing.T) {
	for want, state := range map[method.Action]func(*inventory.Daemon){
		method.AnnotateDaemon: func(*inventory.Daemon) {}, roll.Confirm: restartedSince(2 * time.Minute),
	} {
		in := withMDS(func(d *inventory.Daemon) {
			d.Daemon.Type, d.Daemon.Cluster = rook.Mgr, "my-cluster"
			state(d)
		})
		checkRoutes(in, func(string) reach.Verdict { return reach.Unknown })
		step, _ := migration.Next(*in)
		require.Equal(t, want, step.Action)
	}
}

func TestEstimateFor200OSDsOn10Hosts(t *testing.T) {
	in := withOSDs(200, 10)
	byRook := migration.MakePlan(*in)
	require.Equal(t, 20, byRook.OSDs.AtOnce)
	require.Contains(t, byRook.OSDs.Effects, "without waiting for clean PGs")
	in.OSDUpdates.IgnoresCeph = "spec.skipUpgradeChecks"
	single := migration.MakePlan(*in)
	require.Contains(t, single.OSDs.Effects, "spec.skipUpgradeChecks")
	require.Equal(t, 5*time.Hour, single.Method.Estimate)
	require.Less(t, byRook.Method.Estimate, single.Method.Estimate/10)
}
