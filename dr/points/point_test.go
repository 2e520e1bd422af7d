package points

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/records"
)

func TestListsOfAllVolumesTakeMemoryForEachPointOnce(t *testing.T) {
	const volumes, pointsOfEach = 200, 24
	var all List
	for n := range volumes * pointsOfEach {
		all = append(all, records.Point{Volume: fmt.Sprint(n % volumes)})
	}
	capacity := 0
	for n := range volumes {
		own := all.Of(fmt.Sprint(n))
		require.Len(t, own, pointsOfEach)
		capacity += cap(own)
	}
	require.LessOrEqual(t, capacity, 2*len(all))
}
