package group

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func TestFallbackIsSilentUntilThreeIntervalsAfterASet(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 130))
	for range 2000 {
		every := rbd.Interval(1 + random.IntN(480))
		set := noon.Add(time.Duration(random.IntN(1e7)) * time.Second)
		item := Fallback(every, set)
		require.True(t, item.MayBeFallback(), item)

		// This is how the mgr of Ceph 20 finds the next time, from nothing but the time of day.
		start, err := time.Parse(time.RFC3339, item.StartTime)
		require.NoError(t, err)
		phase, period := int64(start.Hour()*3600+start.Minute()*60), int64(item.Every().Duration().Seconds())
		next := time.Unix(phase+((set.Unix()-phase)/period+1)*period, 0)
		require.WithinRange(t, next, set.Add(3*every.Duration()-time.Minute), set.Add(3*every.Duration()), item)
	}
}

func TestFallbackOfALongIntervalIsSilentWithAndWithoutTheDateOfItsStart(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 139))
	for _, text := range []string{"481m", "9h", "12h", "1d", "36h", "7d", "30d", "365d"} {
		every := rbd.ParseInterval(text)
		for range 200 {
			set := noon.Add(time.Duration(random.IntN(1e8)) * time.Second)
			item := Fallback(every, set)
			require.True(t, item.MayBeFallback(), item)
			require.Less(t, item.Every(), 4*every, item)
			start, err := time.Parse(time.RFC3339, item.StartTime)
			require.NoError(t, err)
			period := int64(item.Every().Duration().Seconds())
			for _, phase := range []int64{start.Unix(), start.Unix() % 86400} {
				next := time.Unix(phase+((set.Unix()-phase)/period+1)*period, 0)
				require.WithinDuration(t, FallbackAfter(every, set), next, 0, item)
			}
		}
	}
}

func TestEachIntervalIsOnePeriod(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 130))
	for range 2000 {
		every, namespace := rbd.Interval(1+random.IntN(2000)), string(rune('a'+random.IntN(26)))
		at := noon.Add(time.Duration(random.IntN(1e7)) * time.Second)
		start := PeriodOf(namespace, every, at)
		require.WithinRange(t, at, start, start.Add(every.Duration()-time.Second))
		require.Equal(t, start.Add(every.Duration()), PeriodOf(namespace, every, at.Add(every.Duration())))
	}
}
