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
		every := rbd.Interval(1 + random.IntN(479))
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
