package rook_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/rook"
)

var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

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
		"stale memory":                           {corrected: "b=10.96.0.2:6789", phase: "Ready", operator: there, reload: true, requeueAfter: 2 * time.Minute},
		"Rook reconciles":                        {corrected: "b=10.96.0.2:6789", phase: "Progressing", operator: there},
		"correct memory":                         {phase: "Ready", operator: there},
		"a reload was requested 30 seconds ago":  {corrected: "b=10.96.0.2:6789", phase: "Ready", operator: there, requested: noon.Add(-30 * time.Second), requeueAfter: 90 * time.Second},
		"a reload was requested two minutes ago": {corrected: "b=10.96.0.2:6789", phase: "Ready", operator: there, requested: noon.Add(-2 * time.Minute), reload: true, requeueAfter: 2 * time.Minute},
		"failover":                               {corrected: "b=10.96.0.2:6789", phase: "Ready", operator: there, failover: true, requeueAfter: 15 * time.Second},
		"stopped operator":                       {corrected: "b=10.96.0.2:6789", phase: "Ready", operator: rook.Operator{Known: true}, written: noon, requeueAfter: 2 * time.Minute},
		"unknown operator that wrote 9 minutes ago": {
			corrected: "b=10.96.0.2:6789", phase: "Ready", written: noon.Add(-9 * time.Minute), reload: true, requeueAfter: 2 * time.Minute,
		},
		"unknown operator that wrote 10 minutes ago": {
			corrected: "b=10.96.0.2:6789", phase: "Ready", written: noon.Add(-10 * time.Minute), requeueAfter: 2 * time.Minute,
		},
	} {
		t.Run(name, func(t *testing.T) {
			mons, err := rook.ParseEndpoints(c.corrected)
			require.NoError(t, err)
			reload, requeueAfter := rook.DecideReload(rook.ReloadFacts{
				Cluster:    rook.Cluster{Phase: c.phase},
				RookMemory: rook.Memory{Mons: mons, ReloadRequested: c.requested, Written: c.written},
				Failover:   c.failover, Operator: c.operator,
			}, noon)
			require.Equal(t, c.reload, reload)
			require.Equal(t, c.requeueAfter, requeueAfter)
		})
	}
}

func TestTokenIsCorrectAfterAReconcileWithCorrectMemory(t *testing.T) {
	stale := rook.Memory{Mons: []rook.Endpoint{{ID: "b"}}}
	require.True(t, rook.IsTokenCorrect(rook.Cluster{Phase: "Ready"}, rook.Memory{}))
	require.False(t, rook.IsTokenCorrect(rook.Cluster{Phase: "Ready"}, stale))
	require.False(t, rook.IsTokenCorrect(rook.Cluster{Phase: "Progressing"}, rook.Memory{}))
	require.False(t, rook.IsTokenCorrect(rook.Cluster{Phase: "Ready", Deleting: true}, rook.Memory{}))
}
