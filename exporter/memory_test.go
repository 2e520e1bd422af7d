package exporter

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestDurationOfRooksReconciles(t *testing.T) {
	began := time.Date(2026, 11, 25, 12, 0, 0, 0, time.UTC)
	m := &namespaceState{}
	for _, s := range []struct {
		after time.Duration
		phase string
		want  time.Duration
	}{
		{0, "Progressing", 0},
		{time.Minute, "Ready", 0}, // It began before the leader.
		{2 * time.Minute, "Progressing", 0},
		{3 * time.Minute, "Progressing", 0},
		{4 * time.Minute, "Ready", 2 * time.Minute},
		{4*time.Minute + 30*time.Millisecond, "Progressing", 2 * time.Minute},
		{5 * time.Minute, "Ready", time.Minute},
	} {
		m.ObservePhase(inventory.Cluster{Phase: s.phase}, began.Add(s.after))
		require.Equal(t, s.want, m.ReconcileTook(), "after %s", s.after)
	}
}
