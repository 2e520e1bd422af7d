package failover

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func TestLossIsNeverUnderstated(t *testing.T) {
	now := time.Now()
	for age, want := range map[time.Duration]string{
		-time.Second: "1 minute", 61 * time.Second: "2 minutes", 181 * time.Minute: "4 hours", 73 * time.Hour: "4 days",
	} {
		times := []rbd.DataTime{{Time: now.Add(time.Minute)}, {Time: now.Add(-age)}}
		require.Contains(t, describeLoss(times, now), "up to "+want+" of writes")
		times[0].IsUpperBound = true
		require.Contains(t, describeLoss(times, now), "the last "+want+", and possibly more")
	}
}

func TestUnknownLastContactIsLeftOut(t *testing.T) {
	now := time.Now()
	times := []rbd.DataTime{{Time: now.Add(-10 * time.Minute)}, {Time: now}}
	require.Empty(t, describeLossUntil(times, time.Time{}, "east"))
	require.Empty(t, describeLossUntil(times, now.Add(-time.Hour), "east"), "data has arrived since")
	require.Contains(t, describeLossUntil(times, now.Add(-time.Minute), "east"), "about 10 minutes.")
}
