package migration_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestPauseOfRooksReconciles(t *testing.T) {
	const before, paused = false, true
	replaced := func(f *method.Input, mons ...int) {
		for _, i := range mons {
			global(&f.Daemons[i])
		}
	}
	stopped := func(f *method.Input) {
		f.Daemons[monA].Export.Migration, f.Daemons[monA].Rollout.Replicas = inventory.Migration{
			Since: now.Add(-time.Minute),
		}, 0
	}
	for name, c := range map[string]struct {
		before bool
		edit   func(f *method.Input)
		want   bool
	}{
		"begins before the first mon is stopped": {before, func(*method.Input) {}, true},
		"does not begin while the cluster is unhealthy": {before, func(f *method.Input) {
			f.Health.Status = rook.HealthError
		}, false},
		"does not begin while a new cluster is created": {
			before, func(f *method.Input) { f.Cluster.Phase = "Progressing" }, false,
		},
		"does not begin if only OSDs remain": {
			before, func(f *method.Input) { replaced(f, monA, monB, monC) }, false,
		},
		"begins while Rook corrects the peer token": {before, func(f *method.Input) {
			replaced(f, monB)
			stopped(f)
			f.Cluster.Phase = "Progressing"
		}, true},
		"does not begin before Rook has read its list": {before, func(f *method.Input) {
			replaced(f, monB)
			stopped(f)
			f.Cluster.Phase, f.List.Stale = "Progressing", 2
		}, false},
		"does not begin again before Rook has reconciled": {before, func(f *method.Input) {
			replaced(f, monA)
			f.List.Stale = 1
		}, false},
		"continues while Rook knows another mon": {paused, func(f *method.Input) {
			replaced(f, monA)
			f.List.Stale = 1
		}, true},
		"ends if Rook would reach no other mon": {paused, func(f *method.Input) {
			replaced(f, monA, monB)
			f.List.Stale = 2
		}, false},
		"ends after the last mon": {paused, func(f *method.Input) {
			replaced(f, monA, monB, monC)
			f.List.Stale = 1
		}, false},
		"ends if the OSDs could not follow the mons": {paused, func(f *method.Input) {
			f.Daemons[osd1].Export.Migration = f.Failed(inventory.Migration{})
		}, false},
		"ends after half an hour": {
			paused, func(f *method.Input) { f.Cluster.PausedSince = now.Add(-30 * time.Minute) }, false,
		},
		"does not end while a mon is stopped": {paused, func(f *method.Input) {
			f.Cluster.PausedSince = now.Add(-30 * time.Minute)
			stopped(f)
		}, true},
		"ends if a mon is not replaced in time": {paused, func(f *method.Input) {
			stopped(f)
			f.Daemons[monA].Export.Migration.Since = now.Add(-20 * time.Minute)
		}, false},
		"ends if Rook's operator has restarted, and so checks no mon": {paused, func(f *method.Input) {
			stopped(f)
			f.Health.Checked = now.Add(-4 * time.Minute)
		}, false},
		"ends if another client skips the reconciles": {paused, func(f *method.Input) {
			stopped(f)
			f.Cluster.PausedSince, f.Failover.Skipped = time.Time{}, true
		}, false},
		"ends if its time is in the future": {
			paused, func(f *method.Input) { f.Cluster.PausedSince = now.Add(time.Hour) }, false,
		},
		"ends with the migration": {
			paused, func(f *method.Input) { replaced(f, monA, monB, monC, osd0, osd1) }, false,
		},
		"ends if an admin stops the migration": {
			paused, func(f *method.Input) { f.Cluster.Settings.MigrationOff = true }, false,
		},
		"ends if the namespace is disabled":  {paused, func(f *method.Input) { f.Enabled = false }, false},
		"ends if the CephCluster is deleted": {paused, func(f *method.Input) { f.Cluster.Deleting = true }, false},
	} {
		t.Run(name, func(t *testing.T) {
			f := healthyCluster()
			if c.before {
				f.Cluster.PausedSince = now.Add(-time.Minute)
			}
			c.edit(f)
			step, _ := migration.Next(*f)
			require.Equal(t, c.want, migration.ChangesPause(*f, step) != f.Cluster.Paused())
		})
	}
}
