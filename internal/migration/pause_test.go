package migration_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestPauseOfRooksReconciles(t *testing.T) {
	const before, paused = false, true
	replaced := func(in *method.Input, mons ...int) {
		for _, i := range mons {
			global(&in.Daemons[i])
		}
	}
	stopped := func(in *method.Input) {
		in.Daemons[monA].Export.Migration, in.Daemons[monA].Rollout.Replicas = inventory.Migration{
			Since: now.Add(-time.Minute),
		}, 0
	}
	for name, c := range map[string]struct {
		before bool
		edit   func(in *method.Input)
		want   bool
	}{
		"begins before the first mon is stopped": {before, func(*method.Input) {}, true},
		"does not begin while the cluster is unhealthy": {before, func(in *method.Input) {
			in.Health.Status = rook.HealthError
		}, false},
		"does not begin while a new cluster is created": {
			before, func(in *method.Input) { in.Cluster.Phase = "Progressing" }, false,
		},
		"does not begin if only OSDs remain": {
			before, func(in *method.Input) { replaced(in, monA, monB, monC) }, false,
		},
		"begins while Rook corrects the peer token": {before, func(in *method.Input) {
			replaced(in, monB)
			stopped(in)
			in.Cluster.Phase = "Progressing"
		}, true},
		"does not begin before Rook has read its list": {before, func(in *method.Input) {
			replaced(in, monB)
			stopped(in)
			in.Cluster.Phase, in.List.Stale = "Progressing", 2
		}, false},
		"does not begin again before Rook has reconciled": {before, func(in *method.Input) {
			replaced(in, monA)
			in.List.Stale = 1
		}, false},
		"continues while Rook knows another mon": {paused, func(in *method.Input) {
			replaced(in, monA)
			in.List.Stale = 1
		}, true},
		"ends if Rook would reach no other mon": {paused, func(in *method.Input) {
			replaced(in, monA, monB)
			in.List.Stale = 2
		}, false},
		"ends after the last mon": {paused, func(in *method.Input) {
			replaced(in, monA, monB, monC)
			in.List.Stale = 1
		}, false},
		"ends if the OSDs could not follow the mons": {paused, func(in *method.Input) {
			in.Daemons[osd1].Export.Migration = in.AfterFailure(inventory.Migration{})
		}, false},
		"ends after half an hour": {
			paused, func(in *method.Input) { in.Cluster.PausedSince = now.Add(-30 * time.Minute) }, false,
		},
		"does not end while a mon is stopped": {paused, func(in *method.Input) {
			in.Cluster.PausedSince = now.Add(-30 * time.Minute)
			stopped(in)
		}, true},
		"ends if a mon is not replaced in time": {paused, func(in *method.Input) {
			stopped(in)
			in.Daemons[monA].Export.Migration.Since = now.Add(-20 * time.Minute)
		}, false},
		"ends if Rook's operator has restarted, and so checks no mon": {paused, func(in *method.Input) {
			stopped(in)
			in.Health.Checked = now.Add(-4 * time.Minute)
		}, false},
		"ends if another client skips the reconciles": {paused, func(in *method.Input) {
			stopped(in)
			in.Cluster.PausedSince, in.Failover.Skipped = time.Time{}, true
		}, false},
		"ends if its time is in the future": {
			paused, func(in *method.Input) { in.Cluster.PausedSince = now.Add(time.Hour) }, false,
		},
		"ends with the migration": {
			paused, func(in *method.Input) { replaced(in, monA, monB, monC, osd0, osd1) }, false,
		},
		"ends if an admin stops the migration": {
			paused, func(in *method.Input) { in.Cluster.Settings.MigrationOff = true }, false,
		},
		"ends if the namespace is disabled":  {paused, func(in *method.Input) { in.Enabled = false }, false},
		"ends if the CephCluster is deleted": {paused, func(in *method.Input) { in.Cluster.Deleting = true }, false},
	} {
		t.Run(name, func(t *testing.T) {
			in := healthyCluster()
			if c.before {
				in.Cluster.PausedSince = now.Add(-time.Minute)
			}
			c.edit(in)
			step, _ := migration.Next(*in)
			require.Equal(t, c.want, migration.ChangesPause(*in, step) != in.Cluster.Paused())
		})
	}
}
