package migration_test

import (
	"testing"
	"time"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

// The mons are at their ClusterIPs already, so no step follows that would wait for the last OSD.
func TestRollbackIsDoneWhenTheLastOSDRuns(t *testing.T) {
	withLastOSD := func(rollout inventory.Rollout, want reason.Code) expectation {
		in := withMove(rollback)
		in.Daemons, in.AtPodIPs = in.Daemons[:osd0], in.Daemons[osd0:]
		in.AtPodIPs[1].Rollout = rollout
		return expectation{in, method.Wait, "", want}
	}
	justNow, longAgo := now.Add(-time.Second), now.Add(-time.Hour)
	forward := withMove(migrated)
	forward.AtPodIPs = make([]inventory.Daemon, 1)
	forward.AtPodIPs[0].Rollout.Replicas = 1
	expect(t, map[string]expectation{
		"without a rollback, it does not count": {forward, method.Wait, "", reason.MigrationDone},
		"its old pod still runs": withLastOSD(
			inventory.Rollout{Replicas: 1, AvailableSince: longAgo}, reason.Unavailable),
		"it starts": withLastOSD(
			inventory.Rollout{Replicas: 1, Down: true, AvailableSince: justNow}, reason.Unavailable),
		"it runs": withLastOSD(
			inventory.Rollout{Replicas: 1, Available: true, AvailableSince: justNow}, reason.RollbackDone),
		"it has been down for an hour": withLastOSD(
			inventory.Rollout{Replicas: 1, Down: true, AvailableSince: longAgo}, reason.RollbackDone),
		"the admin has stopped it": withLastOSD(
			inventory.Rollout{Down: true, AvailableSince: justNow}, reason.RollbackDone),
	})
}
