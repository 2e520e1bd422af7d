package points

import (
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/group"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestMostOverdueNamespaceComesFirst(t *testing.T) {
	var namespaces [][]*subject
	for _, hoursAgo := range []int{1, 5, 0, 3} {
		s := standbyWith(Policy{Mode: Default, Tiers: defaultTiers})
		s.memory, s.IsInGroup = &memory{}, true
		s.points = List{pointOf(friday.Add(-time.Duration(hoursAgo) * time.Hour))}
		s.Parts = []group.Part{{Set: friday, Time: friday, Snapshot: 7}}
		s.Pair = volume.Pair{From: &volume.Side{}, To: &volume.Side{}}
		namespaces = append(namespaces, []*subject{s})
	}
	var order []*subject
	for _, batch := range chooseAll(namespaces, friday) {
		order = append(order, batch[0].subject)
	}
	require.Equal(t, slices.Concat(namespaces[1], namespaces[3], namespaces[0]), order)
}

func TestStepBeginsNoWorkAfterItsTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var begun atomic.Int64
		require.NoError(t, sideBySide(make([]int, 1000), oneVolume, func(int, time.Time) error {
			begun.Add(1)
			time.Sleep(maxStepTime * 2 / 3)
			return nil
		}))
		require.EqualValues(t, 2*maxConcurrent, begun.Load())
	})
}
