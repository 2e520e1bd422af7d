//go:build linux

package protect_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

// This is the reason for the doubt about shared volumes. With noshare, two mappings in one guest are two clients.
func TestLockSlowsDownTwoKernelClients(t *testing.T) {
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		ctx := t.Context()
		kernel, err := w.East.Ceph.(drtest.RealCeph).StartKernel(ctx, t.TempDir())
		require.NoError(t, err)
		t.Cleanup(kernel.Stop)
		mapTwice := func(image, features string) []string {
			w.East.RBD("create --size=16M --image-feature=%s pool/%s", features, image)
			_, err := kernel.Map(ctx, image, "notrim,noshare")
			require.NoError(t, err)
			numbers, err := kernel.Map(ctx, image, "notrim,noshare")
			require.NoError(t, err)
			require.Len(t, strings.Fields(numbers), 2)
			return strings.Fields(numbers)
		}
		// Each client writes 4 KiB at a time to its own half of the image, for ten seconds.
		countWrites := func(devices []string) int {
			var start, stats string
			for i, number := range devices {
				start += fmt.Sprintf("(while [ ! -e /run/stop ]; do dd if=/dev/zero of=/dev/rbd%s bs=4096 seek=%d "+
					"count=200 oflag=direct conv=notrunc 2>/dev/null; done) & ", number, i*2048)
				stats += " /sys/block/rbd" + number + "/stat"
			}
			count := "$(awk '{n += $5} END {print n}'" + stats + ")"
			out, err := kernel.Run(ctx, "(rm -f /run/stop; before="+count+"; "+start+"sleep 10; after="+count+
				"; touch /run/stop; wait; echo $((after - before)))")
			require.NoError(t, err)
			writes, err := strconv.Atoi(out)
			require.NoError(t, err)
			return writes
		}

		plain, locked := mapTwice("plain", "layering"), mapTwice("locked", "layering,exclusive-lock")
		var without, with int
		for range 2 {
			a, b := countWrites(plain), countWrites(locked)
			t.Logf("two clients: %d writes without the lock, %d with it. One client: %d and %d", a, b,
				countWrites(plain[:1]), countWrites(locked[:1]))
			without, with = without+a, with+b
		}
		require.Positive(t, with)
		require.Less(t, with, without/2)
	})
}
