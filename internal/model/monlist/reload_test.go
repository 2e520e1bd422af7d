package monlist_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestDecideReload(t *testing.T) {
	there := rook.Operator{Known: true, Running: true}
	for name, c := range map[string]struct {
		corrected          string
		requested, written time.Time
		phase              string
		failover           bool
		operator           rook.Operator
		reload             bool
		requeueAfter       time.Duration
	}{
		"stale memory": {
			corrected: "b=10.96.0.2:6789", phase: "Ready", operator: there, reload: true, requeueAfter: 2 * time.Minute,
		},
		"Rook reconciles": {corrected: "b=10.96.0.2:6789", phase: "Progressing", operator: there},
		"correct memory":  {phase: "Ready", operator: there},
		"a reload was requested 30 seconds ago": {
			corrected: "b=10.96.0.2:6789", phase: "Ready", operator: there,
			requested: fixture.Noon.Add(-30 * time.Second), requeueAfter: 90 * time.Second,
		},
		"the time of the last request is in the future": {
			corrected: "b=10.96.0.2:6789", phase: "Ready", operator: there, requested: fixture.Noon.AddDate(1, 0, 0),
			reload: true, requeueAfter: 2 * time.Minute,
		},
		"a reload was requested two minutes ago": {
			corrected: "b=10.96.0.2:6789", phase: "Ready", operator: there,
			requested: fixture.Noon.Add(-2 * time.Minute), reload: true, requeueAfter: 2 * time.Minute,
		},
		"failover": {
			corrected: "b=10.96.0.2:6789", phase: "Ready", operator: there, failover: true,
			requeueAfter: 15 * time.Second,
		},
		"stopped operator": {
			corrected: "b=10.96.0.2:6789", phase: "Ready", operator: rook.Operator{Known: true}, written: fixture.Noon,
			requeueAfter: 2 * time.Minute,
		},
		"unknown operator that wrote 9 minutes ago": {
			corrected: "b=10.96.0.2:6789", phase: "Ready", written: fixture.Noon.Add(-9 * time.Minute), reload: true,
			requeueAfter: 2 * time.Minute,
		},
		"unknown operator that wrote 10 minutes ago": {
			corrected: "b=10.96.0.2:6789", phase: "Ready", written: fixture.Noon.Add(-10 * time.Minute),
			requeueAfter: 2 * time.Minute,
		},
	} {
		t.Run(name, func(t *testing.T) {
			mons, err := monlist.Parse(c.corrected)
			require.NoError(t, err)
			reload, requeueAfter := monlist.DecideReload(monlist.ReloadInput{
				Cluster:    inventory.Cluster{Phase: c.phase},
				RookMemory: monlist.RookMemory{Mons: mons, ReloadRequested: c.requested, Written: c.written},
				Failover:   c.failover, Operator: c.operator,
			}, fixture.Noon)
			require.Equal(t, c.reload, reload)
			require.Equal(t, c.requeueAfter, requeueAfter)
		})
	}
}

func TestTokenIsCorrectAfterAReconcileWithCorrectMemory(t *testing.T) {
	stale := monlist.RookMemory{Mons: []monlist.Endpoint{{ID: "b"}}}
	require.True(t, monlist.IsTokenCorrect(inventory.Cluster{Phase: "Ready"}, monlist.RookMemory{}))
	require.False(t, monlist.IsTokenCorrect(inventory.Cluster{Phase: "Ready"}, stale))
	require.False(t, monlist.IsTokenCorrect(inventory.Cluster{Phase: "Progressing"}, monlist.RookMemory{}))
	require.False(t, monlist.IsTokenCorrect(inventory.Cluster{Phase: "Ready", Deleting: true}, monlist.RookMemory{}))
}
