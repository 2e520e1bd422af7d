package migration_test

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/move"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestMoveWithoutItsMonMove(t *testing.T) {
	const address = "242.0.0.1"
	inRecord := func(in *method.Input) { in.Daemons[monA].Export.Asked.For = addr(address) }
	annotated := func(in *method.Input) {
		in.Daemons[monA].Rollout.Asked = inventory.ParseAddressRequest(address + " 2026-11-25T11:00:00Z")
	}
	suspended := func(in *method.Input) { in.Cluster.Settings.MigrationOff = true }
	advertises := func(text string) change {
		return func(in *method.Input) { in.Probes[at(addr(address))] = method.Probe{Advertised: addr(text)} }
	}
	reported := func(in *method.Input) {
		in.Pods = []inventory.Pod{
			{Deployment: "rook-ceph-mon-a", Address: addr(address), Mover: inventory.Mover{MovedTo: addr(address)}},
		}
	}
	repeated := func(in *method.Input) {
		in.Move.From = in.Move.To
		in.Move.ReturnCause = "its MonMove was lost"
	}
	failed := func(in *method.Input) { in.Daemons[monA].Export.Migration = in.AfterFailure(inventory.Migration{}) }
	expect(t, map[string]expectation{
		"a policy rejects the pod of the repeated move": {
			withMove(restarted, repeated, podRejected), move.DropMove, "a", reason.MoveUnconfirmed,
		},
		"the repeated move has failed": {
			withMove(migrated, inRecord, failed), method.Wait, "a", reason.MoveUnconfirmed,
		},
		"an admin protects the mon": {
			withMove(migrated, inRecord, func(in *method.Input) { in.Daemons[monA].Rollout.Skipped = true }),
			method.Wait, "a", reason.MoveUnconfirmed,
		},
		"a mon that never moved":    {withMove(migrated), method.Wait, "", reason.MigrationDone},
		"the record shows the move": {withMove(migrated, inRecord), move.StartMove, "a", reason.MonMoving},
		"the status is lost too":    {withMove(migrated, annotated), move.StartMove, "a", reason.MonMoving},
		"the migration is suspended": {
			withMove(migrated, inRecord, suspended), method.Wait, "a", reason.MoveUnconfirmed,
		},
		"its container has reported": {withMove(migrated, inRecord, reported), move.ConfirmMove, "a", reason.Settling},
		"the mon names the address": {
			withMove(migrated, inRecord, advertises(address)), move.ConfirmMove, "a", reason.Settling,
		},
		"the mon names its ClusterIP": {
			withMove(migrated, inRecord, advertises("10.96.0.1")), move.StartMove, "a", reason.MonMoving,
		},
		"a restored MonMove has the name": {
			withMove(func(in *method.Input) { in.ForeignMove = &inventory.Move{Mon: "b"} }),
			method.Wait, "a", reason.MoveForeign,
		},
		"the leader stopped before the MonMove had its UID": {
			withMove(func(in *method.Input) { in.UnfinishedMove = &inventory.Move{Mon: "b"} }),
			move.DropMove, "b", reason.Settling,
		},
	})
}

func TestRollbackChecksTheMonsBeforeTheFirstOSD(t *testing.T) {
	expect(t, map[string]expectation{
		"the mons can move": {withMove(migrated, rollback), method.AnnotateDaemon, "0", reason.PodIPRestored},
		"the policy is missing": {
			withMove(migrated, rollback, func(in *method.Input) { in.MoveSupport.Missing = "the policy" }),
			method.Wait, "a", reason.MoveImpossible,
		},
		"the ClusterIP of the last mon leads nowhere": {
			withMove(migrated, rollback, silent("10.96.0.3")), method.Wait, "c", reason.NewAddressUnreachable,
		},
	})
}

func TestDoneIsAboutAllAddresses(t *testing.T) {
	incomplete := func(changes ...change) expectation {
		return expectation{withMove(changes...), method.Wait, "", reason.MigrationIncomplete}
	}
	expect(t, map[string]expectation{
		"a drifted mon that is only reported": incomplete(migrated, drifted(monA, "242.0.0.9"),
			func(in *method.Input) { in.Cluster.Settings.MonMethod = v1alpha1.MethodReplace }),
		"a mon that is stopped for maintenance at its global IP": incomplete(rollback, withoutOSDs,
			func(in *method.Input) {
				global(&in.Daemons[monA])
				in.Daemons[monA].Address = netip.Addr{}
			}),
		"an OSD that the CephCluster does not control": incomplete(rollback, func(in *method.Input) {
			global(&in.Daemons[osd0])
			in.Daemons[osd0].Daemon.Cluster = ""
		}),
	})
}

func TestTimeFromTheFutureStopsNothing(t *testing.T) {
	future := now.AddDate(1, 0, 0)
	begins := func(c change) expectation { return expectation{withMove(c), move.StartMove, "a", reason.MonMoving} }
	expect(t, map[string]expectation{
		"the next attempt":      begins(func(in *method.Input) { in.Daemons[monB].Export.Migration.RetryAt = future }),
		"the start of a daemon": begins(func(in *method.Input) { in.Daemons[osd0].Rollout.AvailableSince = future }),
	})
}

func TestMDSThatIsDownIsNotRestartedWhileAnAdminProtectsIt(t *testing.T) {
	for isProtected, want := range map[bool]method.Action{false: method.AnnotateDaemon, true: method.Wait} {
		step, _ := migration.Next(*withMDS(func(d *inventory.Daemon) {
			neverStarted(d)
			d.Rollout.Skipped = isProtected
		}))
		require.Equal(t, want, step.Action)
	}
}

func TestProtectedMDSHidesNoOtherThatIsDown(t *testing.T) {
	in := withMDS(func(d *inventory.Daemon) {
		neverStarted(d)
		d.Rollout.Skipped = true
	})
	other := in.Daemons[len(in.Daemons)-1]
	other.Daemon.ID = "myfs-b"
	other.Rollout.Skipped = false
	in.Daemons = append(in.Daemons, other)
	step, _ := migration.Next(*in)
	require.Equal(t, method.AnnotateDaemon, step.Action)
	require.Equal(t, other.Daemon, step.Daemon)
}
