package progress_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/progress"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func TestEstimateFollowsTheRecentRateWhateverCameBefore(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		var samples progress.Samples
		var last progress.Sample
		total := int64(1<<50 + random.IntN(1<<30))
		add := func(seconds, bytes int64) progress.Estimate {
			last = progress.Sample{Time: last.Time.Add(time.Duration(seconds) * time.Second), Bytes: last.Bytes + bytes}
			samples = samples.With(last)
			return samples.Estimate(progress.Amount{DoneBytes: last.Bytes, TotalBytes: total})
		}

		// The counter and the clock jump, stand still and go back.
		for range random.IntN(100) {
			e := add(random.Int64N(70)-10, max(-last.Bytes, (random.Int64N(10)-2)<<random.IntN(30)))
			require.GreaterOrEqual(t, e.BytesPerSecond, int64(0), "seed %d", seed)
			require.Equal(t, e.BytesPerSecond > 0, e.SecondsLeft > 0, "seed %d", seed)
		}

		rate := 1<<25 + random.Int64N(1<<30)
		var e progress.Estimate
		for end := last.Time.Add(5 * time.Minute); last.Time.Before(end); {
			seconds := 1 + random.Int64N(30)
			e = add(seconds, seconds*rate)
		}
		require.InDelta(t, rate, e.BytesPerSecond, 1, "seed %d", seed)
		require.InDelta(t, (total-last.Bytes)/rate, e.SecondsLeft, 2, "seed %d", seed)
		require.LessOrEqual(t, len(samples), 182, "seed %d", seed)

		add(200, 0)
		require.Zero(t, add(1, 0).SecondsLeft, "seed %d: work that has stalled gets no estimate", seed)
	}
}

func TestOnlyTheUsedPartOfAnImageCounts(t *testing.T) {
	usage := rbd.Usage{Bytes: 16 << 20, Offsets: []int64{0, 4 << 20, 8 << 20, 1 << 40}}
	for offset, want := range map[int64]int{0: 0, 4 << 20: 25, 12 << 20: 75, 1 << 39: 75, 2 << 40: 100} {
		require.Equal(t, want, progress.Below(usage, offset).Percent(), "offset %d", offset)
	}
	require.Zero(t, progress.Below(rbd.Usage{}, 1))
}

func TestTextLeavesOutWhatIsUnknown(t *testing.T) {
	began := time.Now()
	amount := progress.Amount{DoneBytes: 90 << 20, TotalBytes: 360 << 20}
	samples := progress.Samples{{Time: began}}
	require.Equal(t, "25% of 360Mi", samples.Estimate(amount).String())
	samples = samples.With(progress.Sample{Time: began.Add(20 * time.Second), Bytes: 90 << 20})
	require.Equal(t, "25% of 360Mi at 4.5Mi/s, about 60s left", samples.Estimate(amount).String())
}
