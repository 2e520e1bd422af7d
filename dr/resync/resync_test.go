package resync

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestPoolsOfOneCephClusterShareTheirSpace(t *testing.T) {
	var tasks []*task
	for _, pool := range []string{"first", "second"} {
		require.NoError(t, checkSpace(tasks, map[string]int64{}))
		tasks = append(tasks, &task{
			Volume: &volume.Volume{To: volume.NewInventory(volume.Cluster{}).EmptySide()},
			old:    rbd.Space{DataPool: pool, Available: 100 << 30}, needed: 80 << 30,
		})
	}
	require.ErrorContains(t, checkSpace(tasks, map[string]int64{}), "about 160Gi")
}
