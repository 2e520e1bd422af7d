//go:build linux

package volumes

import (
	"strings"
	"testing"
	"time"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

// BenchmarkRehearsal measures how long it takes to create the rehearsal of a small and of a large volume. It
// needs 10 GiB of memory.
func BenchmarkRehearsal(b *testing.B) {
	w := drtest.StartRelease(b, drtest.CloningRelease())
	for _, size := range []string{"64M", "4G"} {
		name := strings.ToLower("of-" + size)
		w.East.Provision(name, name, "--size="+size, "--object-size=4M")
		w.East.RBD("config image set pool/%s rbd_concurrent_management_ops 10", drtest.ImageOf(name))
		w.East.RBD("bench pool/%s --io-type=write --io-size=4M --io-total=%s", drtest.ImageOf(name), size)
		w.Command(name).Must(drtest.ProtectEvery("1d"))
		b.Run(size, func(b *testing.B) {
			for b.Loop() {
				c := w.Command(name)
				c.Interval = time.Second / 2
				c.Must(drtest.RunRehearse)
				b.StopTimer()
				w.Command().Must(drtest.EndRehearsal)
				b.StartTimer()
			}
		})
	}
}
