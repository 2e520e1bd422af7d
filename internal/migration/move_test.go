package migration_test

import (
	"errors"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/move"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

type change = func(*method.Input)

// withMove is healthyCluster with the move method, after the changes. Each address leads to its mon.
func withMove(changes ...change) *method.Input {
	in := healthyCluster()
	in.Cluster.Settings.MonMethod = v1alpha1.MethodMove
	in.Settings.Spread = 90 * time.Second
	in.Probes = method.Probes{}
	for _, mon := range in.Daemons[:osd0] {
		in.Probes[at(mon.Address)] = method.Probe{}
		in.Probes[at(mon.Export.GlobalIP)] = method.Probe{}
	}
	for _, apply := range changes {
		apply(in)
	}
	return in
}

func at(address netip.Addr) netip.AddrPort { return netip.AddrPortFrom(address, rook.MonPortV2) }

func silent(address string) change {
	return func(in *method.Input) {
		in.Probes[at(addr(address))] = method.Probe{Err: errors.New("i/o timeout"), Failures: method.MinFailures}
	}
}

func out(mon int) change {
	return func(in *method.Input) {
		in.List.OutOfQuorum = append(in.List.OutOfQuorum, in.Daemons[mon].Daemon.ID)
		in.Health.Mons--
		in.Health.Checks = []string{"MON_DOWN"}
	}
}

func quorum(ids ...string) change {
	return func(in *method.Input) { in.Health.Quorum = ids }
}

func migrated(in *method.Input) {
	for i := range in.Daemons {
		global(&in.Daemons[i])
	}
}

// drifted gives the export of a migrated mon another address, which leads to the mon.
func drifted(mon int, address string) change {
	return func(in *method.Input) {
		in.Daemons[mon].Export.GlobalIP = addr(address)
		in.Probes[at(addr(address))] = method.Probe{}
	}
}

func rollback(in *method.Input) {
	in.Cluster.Settings.Rollback = true
}

func withoutOSDs(in *method.Input) { in.Daemons = in.Daemons[:osd0] }

func reconciled(ago time.Duration) change {
	return func(in *method.Input) {
		in.RookMemory.Written = now.Add(-time.Hour)
		in.RookMemory.TokenCorrectSince = now.Add(-ago)
	}
}

// The stages of the move of mon a. Each includes the earlier ones.
func recorded(in *method.Input) {
	in.Move = &inventory.Move{
		Mon: "a", From: addr("10.96.0.1"), To: addr("242.0.0.1"), Since: now.Add(-5 * time.Minute),
	}
	in.Daemons[monA].Move = in.Move
}

func listed(in *method.Input) {
	recorded(in)
	in.Daemons[monA].Listed = in.Move.To
}

func restarted(in *method.Input) {
	listed(in)
	in.Daemons[monA].Address = in.Move.To
}

func withPod(mover inventory.Mover) change {
	return func(in *method.Input) {
		pod := inventory.Pod{
			Name: "rook-ceph-mon-a-1-x", Deployment: "rook-ceph-mon-a", Address: in.Move.To, Mover: mover,
			Created: now.Add(-4 * time.Minute),
		}
		if mover.HasEnded || !mover.Exists {
			pod.ReadySince = now.Add(-3 * time.Minute)
		}
		in.Pods = []inventory.Pod{pod}
	}
}

func confirmed(in *method.Input) {
	withPod(inventory.Mover{Exists: true, HasEnded: true, MovedTo: in.Move.To})(in)
}

func reversed(in *method.Input) {
	in.Move.From, in.Move.To, in.Move.ReturnCause = in.Move.To, in.Move.From, "it failed"
}

func lostAddressOfB(in *method.Input) {
	global(&in.Daemons[monB])
	drifted(monB, "242.0.0.9")(in)
	silent("242.0.0.2")(in)
}

// quorumOf makes the status of the CephCluster report that only these mons are in quorum.
func quorumOf(ids ...string) change {
	return func(in *method.Input) {
		in.Health.Quorum, in.Health.Mons, in.Health.Checks = ids, len(ids), []string{"MON_DOWN"}
	}
}

func fromLostAddress(in *method.Input) {
	in.Move.From = addr("242.0.0.7")
	silent("242.0.0.7")(in)
}

func podRejected(in *method.Input) { in.Daemons[monA].Rollout.PodRejected = true }

// rejected reverses the move as the leader does if no pod is created.
func rejected(in *method.Input) {
	step, _ := migration.Next(*in)
	reversed := move.FromStep(step)
	reversed.Since = in.Move.Since
	*in.Move = reversed
}

func listedBack(in *method.Input) { in.Daemons[monA].Listed = in.Move.To }

func restartedBack(in *method.Input) {
	listedBack(in)
	in.Daemons[monA].Address = in.Move.To
}

type expectation struct {
	input  *method.Input
	action method.Action
	daemon string
	code   reason.Code
}

func expect(t *testing.T, cases map[string]expectation) {
	t.Helper()
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			step, why := migration.Next(*c.input)
			require.Equal(t, []any{c.action, c.daemon, c.code}, []any{step.Action, step.Daemon.ID, why.Code},
				why.String())
		})
	}
}

func TestStartOfAMove(t *testing.T) {
	const start, wait = move.StartMove, method.Wait
	impossible := func(apply change) expectation {
		return expectation{withMove(apply), wait, "a", reason.MoveImpossible}
	}
	stale := func(mons ...int) change {
		return func(in *method.Input) {
			in.Cluster.PausedSince = now.Add(-time.Minute)
			in.RookMemory.Written = now.Add(-time.Minute)
			in.List.Stale = len(mons)
			for _, mon := range mons {
				global(&in.Daemons[mon])
				in.RookMemory.Mons = append(in.RookMemory.Mons, monlist.Endpoint{ID: in.Daemons[mon].Daemon.ID})
			}
		}
	}
	lastMon := func(in *method.Input) { global(&in.Daemons[monA]); global(&in.Daemons[monB]) }
	expect(t, map[string]expectation{
		"a healthy cluster": {withMove(), start, "a", reason.MonMoving},
		"Rook replaces no mon": {
			withMove(func(in *method.Input) { in.Failover.Off = true }), start, "a", reason.MonMoving,
		},
		"the policy is missing":   impossible(func(in *method.Input) { in.MoveSupport.Missing = "the policy" }),
		"no connections to mons":  impossible(func(in *method.Input) { in.Settings.NoProbes = true }),
		"two mons":                impossible(func(in *method.Input) { in.Cluster.MonCount = 2 }),
		"a stretch cluster":       impossible(func(in *method.Input) { in.Failover.Stretch = true }),
		"Rook's timeout is short": impossible(func(in *method.Input) { in.Failover.Timeout = 59 * time.Second }),
		"a mistyped method": {
			withMove(func(in *method.Input) {
				in.Cluster.Settings = settings.Read(
					&metav1.ObjectMeta{Labels: map[string]string{v1alpha1.MonMigrationLabel: "moves"}})
			}), wait, "a", reason.SettingInvalid,
		},
		"paused": {
			withMove(func(in *method.Input) { in.Cluster.Settings.MigrationOff = true }),
			wait, "a", reason.MigrationOff,
		},
		"Rook reconciles": {
			withMove(func(in *method.Input) { in.Cluster.Phase = "Progressing" }), wait, "a", reason.ClusterNotReady,
		},
		"the data is degraded": {
			withMove(func(in *method.Input) { in.Health.Checks = []string{"PG_DEGRADED"} }), wait, "a",
			reason.CephUnhealthy,
		},
		"Ceph misses a mon that Rook does not name": {
			withMove(func(in *method.Input) { in.Health.Mons = 2 }), wait, "a", reason.CephUnhealthy,
		},
		"the new address leads nowhere": {withMove(silent("242.0.0.1")), wait, "a", reason.NewAddressUnreachable},
		"the new address leads to another mon": {
			withMove(func(in *method.Input) {
				in.Probes[at(addr("242.0.0.1"))] = method.Probe{Advertised: addr("10.96.0.2")}
			}), wait, "a", reason.NewAddressUnreachable,
		},
		"the second mon, while Rook is paused": {withMove(stale(monA)), start, "b", reason.MonMoving},
		"the last mon that Rook knows":         {withMove(stale(monA, monB)), wait, "c", reason.ClusterNotReady},
		"the last mon just after Rook reconciled": {
			withMove(lastMon, reconciled(89*time.Second)), wait, "c", reason.MonHostSpreading,
		},
		"the last mon after the Secret has spread": {
			withMove(lastMon, reconciled(90*time.Second)), start, "c", reason.MonMoving,
		},
		"after a failed move": {
			withMove(func(in *method.Input) { in.Daemons[monB].Export.Migration.RetryAt = now.Add(time.Minute) }),
			wait, "a", reason.MonNotMoved,
		},

		"a drifted mon": {withMove(migrated, drifted(monB, "242.0.0.9")), start, "b", reason.MonMoving},
		"a drifted mon with the method replace": {
			withMove(migrated, drifted(monB, "242.0.0.9"), func(in *method.Input) {
				in.Cluster.Settings.MonMethod = "replace"
			}),
			wait, "", reason.MigrationIncomplete,
		},
		"a drifted mon while the data is degraded": {
			withMove(migrated, drifted(monB, "242.0.0.9"), func(in *method.Input) {
				in.Health.Checks = []string{"PG_DEGRADED"}
			}),
			start, "b", reason.MonMoving,
		},
		"a drifted mon that Ceph misses before Rook lists it as out": {
			withMove(migrated, drifted(monB, "242.0.0.9"), quorumOf("a", "c")), start, "b", reason.MonMoving,
		},
		"a drifted mon while Ceph misses another one": {
			withMove(migrated, drifted(monB, "242.0.0.9"), quorumOf("a", "b")), wait, "b", reason.CephUnhealthy,
		},
		"two drifted mons that answer": {
			withMove(migrated, drifted(monA, "242.0.0.8"), drifted(monB, "242.0.0.9")), start, "a", reason.MonMoving,
		},
		"the drifted mon that does not answer comes first": {
			withMove(migrated, drifted(monA, "242.0.0.8"), drifted(monB, "242.0.0.9"), silent("242.0.0.2"), out(monB)),
			start, "b", reason.MonMoving,
		},
		"a drifted mon while a healthy one is down": {
			withMove(migrated, drifted(monA, "242.0.0.8"), out(monB)), wait, "a", reason.CephUnhealthy,
		},
		"two drifted mons that do not answer": {
			withMove(migrated, drifted(monA, "242.0.0.8"), drifted(monB, "242.0.0.9"), silent("242.0.0.1"),
				silent("242.0.0.2"), out(monB)),
			wait, "a", reason.NoQuorum,
		},
		"two mons answer nowhere, and Rook gets no answer either": {
			withMove(migrated, drifted(monA, "242.0.0.8"), silent("242.0.0.2"), silent("242.0.0.3"),
				silent("10.96.0.2"), silent("10.96.0.3"),
				func(in *method.Input) { in.Health.Checks = []string{"error"} }),
			wait, "a", reason.NoQuorum,
		},
		"the leader doesn't reach two mons that Ceph has in quorum": {
			withMove(migrated, drifted(monA, "242.0.0.8"), drifted(monB, "242.0.0.9"), silent("242.0.0.1"),
				silent("242.0.0.2")),
			wait, "a", reason.MonUnreachable,
		},
		"a drifted mon waits for the address that another one leaves": {
			withMove(migrated, drifted(monA, "242.0.0.2"), drifted(monB, "242.0.0.9")), start, "b", reason.MonMoving,
		},

		"a rollback begins with the OSDs": {
			withMove(migrated, rollback), method.AnnotateDaemon, "0", reason.PodIPRestored,
		},
		"a paused rollback": {
			withMove(migrated, rollback, func(in *method.Input) {
				in.Cluster.Settings.MigrationOff = true
			}),
			wait, "0", reason.MigrationOff,
		},
		"a rollback ends with the mons": {withMove(migrated, rollback, withoutOSDs), start, "a", reason.MonMoving},
		"a rollback with the method replace": {
			withMove(migrated, rollback, withoutOSDs, func(in *method.Input) {
				in.Cluster.Settings.MonMethod = "replace"
			}),
			method.StopMon, "a", reason.MonStopped,
		},
		"a finished rollback": {withMove(rollback), wait, "", reason.RollbackDone},
	})
}

func TestMoveThatIsUnderWay(t *testing.T) {
	const wait, end, reverse = method.Wait, move.EndMove, move.ReverseMove
	paused := func(in *method.Input) { in.Cluster.Settings.MigrationOff = true }
	running := func(since time.Duration) change {
		return withPod(inventory.Mover{Exists: true, Since: now.Add(-since)})
	}
	notMoved := withPod(inventory.Mover{Exists: true, HasEnded: true})
	expect(t, map[string]expectation{
		"the list comes first": {withMove(recorded), move.WriteMonList, "a", reason.MonMoving},
		"then the Deployment":  {withMove(listed), method.AnnotateDaemon, "a", reason.MonMoving},
		"the record is brand new": {
			withMove(listed, func(in *method.Input) { in.Move.Since = now }), wait, "a", reason.MonMoving,
		},

		"another mon fails before the restart": {withMove(listed, out(monB)), end, "a", reason.CephUnhealthy},
		"another mon has just started, and may not have joined": {
			withMove(listed, func(in *method.Input) { in.Daemons[monB].Rollout.AvailableSince = now }),
			end, "a", reason.Settling,
		},
		"Ceph is unhealthy, and the mon answers again after one failed connection": {
			withMove(listed, unhealthyCluster("PG_DEGRADED")), end, "a", reason.CephUnhealthy,
		},
		"Ceph is unhealthy, and the mon still does not answer": {
			withMove(listed, unhealthyCluster("PG_DEGRADED"), silent("10.96.0.1")), method.AnnotateDaemon, "a",
			reason.MonMoving,
		},
		"a node is away before the restart of the last mon": {
			withMove(listed, func(in *method.Input) {
				global(&in.Daemons[monB])
				global(&in.Daemons[monC])
				if (move.Method{}).Needs(*in).Nodes {
					in.Nodes = []inventory.Node{{Name: "n1", Created: now.Add(-24 * time.Hour)}}
				}
			}), end, "a", reason.NodeAway,
		},
		"paused before the restart": {withMove(listed, paused), end, "a", reason.MigrationOff},
		"the record is from a backup": {
			withMove(listed, drifted(monA, "242.0.0.9")), end, "a", reason.MonNotMoved,
		},

		"no pod yet": {
			withMove(restarted, podRejected, func(in *method.Input) {
				in.Daemons[monA].Export.Asked.At = now.Add(-time.Minute)
			}),
			wait, "a", reason.MonMoving,
		},
		"another policy rejects the pod":  {withMove(restarted, podRejected), reverse, "a", reason.MonNotMoved},
		"the next pod is not created yet": {withMove(restarted), wait, "a", reason.MonMoving},
		"it rejects the pod of the return too": {
			withMove(restarted, podRejected, rejected, restartedBack), end, "a", reason.MonNotMoved,
		},
		"a mon that can have moved has no pod for its return": {
			withMove(restarted, podRejected, reversed, restartedBack), wait, "a", reason.MonMoving,
		},
		"a return does not wait for a drifted mon that is in quorum": {
			withMove(restarted, reversed, listedBack, lostAddressOfB), method.AnnotateDaemon, "a", reason.MonMoving,
		},
		"a return waits for a drifted mon that is out of quorum": {
			withMove(restarted, reversed, listedBack, lostAddressOfB, out(monB)), wait, "a", reason.MonMoving,
		},
		"the container runs": {withMove(restarted, running(20*time.Second)), wait, "a", reason.MonMoving},
		"the container waits with a mark": {
			withMove(restarted, running(2*time.Minute)), wait, "a", reason.MonWaitsForQuorum,
		},
		"moved, in quorum and reached": {withMove(restarted, confirmed), end, "a", reason.MonMoved},
		"paused after the restart":     {withMove(restarted, confirmed, paused), end, "a", reason.MonMoved},
		"moved, but not in quorum":     {withMove(restarted, confirmed, out(monA)), wait, "a", reason.MonMoving},
		"moved, but the status is older": {
			withMove(restarted, confirmed, func(in *method.Input) {
				in.Pods[0].ReadySince = now.Add(-70 * time.Second)
			}),
			wait, "a", reason.MonMoving,
		},
		"only the old pod has the container": {
			withMove(restarted, confirmed, func(in *method.Input) { in.Pods[0].Terminating = true }), wait, "a",
			reason.MonMoving,
		},
		"the container found no quorum": {withMove(restarted, notMoved, out(monB)), reverse, "a", reason.MonNotMoved},
		"a pod without the container": {
			withMove(restarted, withPod(inventory.Mover{})), reverse, "a", reason.MonNotMoved,
		},

		"no answer at the new address": {
			withMove(restarted, confirmed, silent("242.0.0.1")), reverse, "a", reason.MonNotMoved,
		},
		"no answer yet": {
			withMove(restarted, confirmed, silent("242.0.0.1"), func(in *method.Input) { in.Pods[0].ReadySince = now }),
			wait, "a", reason.MonMoving,
		},
		"no answer, and another mon is down": {
			withMove(restarted, confirmed, silent("242.0.0.1"), out(monB)), wait, "a", reason.MonUnreachable,
		},
		"no answer at either address": {
			withMove(restarted, confirmed, silent("242.0.0.1"), silent("10.96.0.1")), wait, "a",
			reason.AddressUnchecked,
		},

		"the return restores the list at once": {
			withMove(restarted, reversed, out(monB)), move.WriteMonList, "a", reason.MonMoving,
		},
		"the return restarts no mon that the quorum needs": {
			withMove(restarted, reversed, listedBack, out(monB)), wait, "a", reason.MonMoving,
		},
		"Rook's list has the mon out of quorum, but Ceph lacks another one": {
			withMove(restarted, reversed, listedBack, out(monA), quorum("a", "b")), wait, "a", reason.MonMoving,
		},
		"the return restarts a mon that is out of quorum": {
			withMove(restarted, reversed, listedBack, out(monA), quorum("b", "c")),
			method.AnnotateDaemon, "a", reason.MonMoving,
		},
		"Rook knows no other mon": {
			withMove(restarted, reversed, listedBack, func(in *method.Input) {
				in.RookMemory.Mons = []monlist.Endpoint{{ID: "b"}, {ID: "c"}}
			}), wait, "a", reason.MonMoving,
		},
		"the pods may know no other mon yet": {
			withMove(restarted, reversed, listedBack, reconciled(time.Second)), wait, "a", reason.MonMoving,
		},
		"two mons have each other's addresses": {
			withMove(migrated, drifted(monA, "242.0.0.2"), drifted(monB, "242.0.0.1")), wait, "a", reason.UsedByAnother,
		},
		"a mon does not return to an address that it has lost": {
			withMove(restarted, fromLostAddress, notMoved), method.StopMon, "a", reason.MoveUnconfirmed,
		},
		"a mon has lost the address to which it has returned": {
			withMove(restarted, fromLostAddress, reversed, restartedBack, confirmed, out(monA)),
			end, "a", reason.MonNotMoved,
		},
		"a mon has lost both addresses of its move": {
			withMove(restarted, fromLostAddress, confirmed, drifted(monA, "242.0.0.9"), silent("242.0.0.1")),
			end, "a", reason.MonUnreachable,
		},
		"the return restarts the mon": {
			withMove(restarted, reversed, listedBack), method.AnnotateDaemon, "a", reason.MonMoving,
		},
		"the return is confirmed": {
			withMove(restarted, reversed, restartedBack, confirmed), end, "a", reason.MonNotMoved,
		},
		"the return is not confirmed": {
			withMove(restarted, reversed, restartedBack, notMoved), method.StopMon, "a", reason.MoveUnconfirmed,
		},
		"the return is not confirmed, and another mon is down": {
			withMove(restarted, reversed, restartedBack, notMoved, out(monB)), wait, "a", reason.MoveUnconfirmed,
		},

		"the leader has stopped the mon for a new pod": {
			withMove(restarted, reversed, restartedBack, notMoved, func(in *method.Input) {
				stop, _ := migration.Next(*in)
				in.Daemons[monA].Export.Migration = stop.Migration
				in.Daemons[monA].Rollout.Generation++
				in.Daemons[monA].Stopped = true
			}), method.StartMon, "a", reason.MonMoving,
		},
		"Rook has stopped the mon": {
			withMove(restarted, func(in *method.Input) { in.Daemons[monA].Stopped = true }), wait, "a",
			reason.MonMoving,
		},
		"Rook has replaced the mon": {
			withMove(restarted, func(in *method.Input) { in.Daemons = in.Daemons[monB:] }),
			end, "a", reason.MonReplaced,
		},
	})
}

func TestRestartOfTheMgrs(t *testing.T) {
	const wait, evict, note = method.Wait, method.Evict, method.StoreMonHost
	changing := func(in *method.Input) { in.RookMemory.MonHost.Changing = true }
	mgrs := func(createdA, createdB time.Duration) change {
		return func(in *method.Input) {
			in.RookMemory.MonHost.Written = metav1.NewTime(now.Add(-10 * time.Minute))
			for i, created := range []time.Duration{createdA, createdB} {
				id := string(rune('a' + i))
				if created == time.Hour {
					in.RookMemory.MonHost.OldMgrs = append(in.RookMemory.MonHost.OldMgrs, types.UID(id))
				}
				in.Pods = append(in.Pods, inventory.Pod{
					UID:  types.UID(id),
					Name: "rook-ceph-mgr-" + id + "-1-x", Deployment: "rook-ceph-mgr-" + id, App: "rook-ceph-mgr",
					ID:      id,
					Created: now.Add(-created), ReadySince: now.Add(-created), IsActiveMgr: id == "a",
				})
			}
		}
	}
	withoutDisk := func(in *method.Input) {
		osd := daemon(rook.OSD, "7", 13)
		replaceDisk(&osd)
		in.Daemons = append(in.Daemons, osd)
	}
	newMDS := func(in *method.Input) {
		in.Cluster.Settings.Types = []rook.Type{rook.MDS}
		mds := daemon(rook.MDS, "myfs-a", 12)
		in.Daemons = append(in.Daemons, mds)
	}
	expect(t, map[string]expectation{
		"after an ordinary failover": {withMove(migrated, reconciled(time.Minute)), wait, "", reason.MigrationDone},
		"Rook has not reconciled":    {withMove(migrated, changing), wait, "", reason.ClusterNotReady},
		"an MDS waits for the addresses": {
			withMove(migrated, changing, newMDS), wait, "myfs-a", reason.ClusterNotReady,
		},
		"Rook has reconciled": {
			withMove(migrated, changing, reconciled(time.Second)), note, "", reason.Settling,
		},
		"an OSD that waits for a new disk doesn't hold them up": {
			withMove(migrated, mgrs(time.Hour, time.Hour), withoutDisk), evict, "b", reason.PodRestarts,
		},
		"the standby comes first": {
			withMove(migrated, mgrs(time.Hour, time.Hour)), evict, "b", reason.PodRestarts,
		},
		"the last mgr has only just started": {
			withMove(migrated, mgrs(time.Second, time.Minute)), wait, "", reason.Unavailable,
		},
		"the new standby is too young": {
			withMove(migrated, mgrs(time.Hour, time.Second)), wait, "a", reason.Unavailable,
		},
		"the clock of the leader is ahead": {
			withMove(migrated, mgrs(20*time.Minute, 20*time.Minute)), note, "", reason.MigrationDone,
		},
		"Ceph has an error": {
			withMove(migrated, mgrs(time.Hour, time.Hour),
				func(in *method.Input) { in.Health.Status = rook.HealthError }),
			wait, "b", reason.CephUnhealthy,
		},
		"no mgr works": {
			withMove(migrated, mgrs(time.Hour, time.Hour), unhealthyCluster("MGR_DOWN")),
			evict, "b", reason.PodRestarts,
		},
		"an admin protects the mgr": {withMove(migrated, mgrs(time.Hour, time.Hour), func(in *method.Input) {
			in.AtPodIPs = []inventory.Daemon{daemon(rook.Mgr, "b", 12)}
			in.AtPodIPs[0].Rollout.Skipped = true
		}), wait, "b", reason.ReconcileSkipped},
		"then the active one": {withMove(migrated, mgrs(time.Hour, time.Minute)), evict, "a", reason.PodRestarts},
		"both are new":        {withMove(migrated, mgrs(time.Minute, time.Minute)), note, "", reason.MigrationDone},
		"paused": {
			withMove(migrated, mgrs(time.Hour, time.Hour), func(in *method.Input) {
				in.Cluster.Settings.MigrationOff = true
			}), wait, "b", reason.MigrationOff,
		},
	})
}
