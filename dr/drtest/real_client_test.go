//go:build linux

package drtest

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/verify"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// largeObjects creates an image of 16 MiB with objects of the usual size.
var largeObjects = []string{"--size=16M", "--object-size=4M"}

// fill gives all four objects of an image with largeObjects the same label.
func (s *site) fill(name, label string, isLate bool) content {
	s.t.Helper()
	require.NoError(s.t, s.Write(s.t.Context(), imageOf(name), slices.Repeat([]*string{&label}, 4), isLate))
	return slices.Repeat(content{label}, 4)
}

// The kernel writes each block of 4 KiB once, and waits for its acknowledgement. A block that the repair has put back
// turns its object into garbage.
func TestRepairNeverLosesAWriteOfTheKernel(t *testing.T) {
	withRealCeph(t, func(t *testing.T, w *world) {
		ctx, east := t.Context(), w.east.ceph.(realCeph)
		kernel, err := east.StartKernel(ctx, t.TempDir())
		require.NoError(t, err)
		t.Cleanup(kernel.Stop)
		inKernel := func(script string) string {
			out, err := kernel.Run(ctx, script)
			require.NoError(t, err)
			return out
		}
		inKernel(`yes "pod            " | head -c 16777216 | tr '\n' ' ' >/run/data`)
		w.runPod("layering", "layering-killed", "lock", "lock-killed")

		for _, name := range []string{"layering", "layering-killed", "lock", "lock-killed"} {
			flags := largeObjects
			if strings.HasPrefix(name, "layering") {
				flags = slices.Concat(flags, onlyLayering)
			}
			w.east.provision(name, name, flags...)
			w.east.fill(name, "first", false)
			w.command(name).must(protectEvery("1d"))
			w.west.fill(name, "spoiled", true)
			device, err := kernel.Map(ctx, imageOf(name), "notrim,noshare")
			require.NoError(t, err)

			// The command only writes each range once, so the test repeats its request while the kernel writes.
			c, passes := w.command(name), 0
			source := w.east.cluster(c)
			call := source.RBD("rook-east")
			source.RBD = func(string) rbd.Caller {
				return func(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
					if request.Operation != "rewrite" {
						return call(ctx, request)
					}
					inKernel("rm -f /run/code; (dd if=/run/data of=/dev/rbd" + device + " bs=4096 oflag=direct " +
						"&& echo 0 || echo 1) >/run/code 2>/run/log &")
					for ; ; passes++ {
						if strings.HasSuffix(name, "killed") && passes == 2 {
							go east.killScript(t)
						}
						result, err := call(ctx, request)
						// With the lock, each write waits for a handover, so the whole image would take minutes.
						hasHadEnough := name == "lock" && passes == 10
						if err != nil || hasHadEnough || inKernel("cat /run/code") != "" {
							return result, err
						}
					}
				}
			}
			err = c.keep(verify.Run(ctx, c.Options, source, w.west.cluster(c), verify.Options{Repair: true}))
			require.Equal(t, strings.HasSuffix(name, "killed"), err != nil, "%s: %v", name, err)
			require.Equal(t, "0", inKernel("until [ -s /run/code ]; do sleep 1; done; cat /run/code"),
				"%s: %s", name, inKernel("cat /run/log"))
			t.Logf("%s: the repair went over the image %d times while the kernel wrote", name, passes)
			require.GreaterOrEqual(t, passes, 2)

			want := slices.Repeat(content{"pod"}, 4)
			requireData(t, want, w.east.read(name), name+" in east")
			w.mirror(w.east, w.west, name)
			w.command(name).must(repair)
			requireData(t, want, w.west.read(name), name+" in west")
		}
	})
}

// killScript kills the process of package rbd, which has just begun a request.
func (c realCeph) killScript(t *testing.T) {
	time.Sleep(100 * time.Millisecond)
	_, err := c.Run(t.Context(), nil, "sh", "-c", `kill -9 $(pgrep -f "[o]ps/loader.py")`)
	require.NoError(t, err)
}

func TestTwentyVolumesFitIntoASmallToolbox(t *testing.T) {
	withRealCeph(t, func(t *testing.T, w *world) {
		var names []string
		for i := range 20 {
			names = append(names, fmt.Sprint("v", i))
			w.east.provision(names[i], names[i], largeObjects...)
		}
		var want content
		for _, name := range names {
			want = w.east.fill(name, "first", false)
		}
		w.command().must(protectEvery("1d"))
		for _, name := range names {
			w.west.fill(name, "spoiled", true)
		}

		limits := map[string]plainceph.MemoryLimit{}
		for _, s := range []*site{w.east, w.west} {
			cluster := s.ceph.(realCeph)
			limit, err := cluster.LimitMemory(256 << 20)
			require.NoError(t, err)
			// The new session starts its process under the limit.
			s.ceph, limits[s.name] = realCeph{cluster.Site, rbd.NewSession(cluster.Stream)}, limit
		}
		require.ErrorContains(t, runVerify(w.command()), "v19: different")
		w.command().stopWhenAsked(func() {}).must(toWest)
		w.command().must(forceEast)
		for name, limit := range limits {
			peak, err := limit.Peak()
			require.NoError(t, err)
			t.Logf("the toolbox of %s has used at most %d MiB", name, peak>>20)
		}
		for _, name := range names {
			requireData(t, want, w.east.read(name), name+" in east")
			requireData(t, want, w.west.read(name), name+" in west")
		}
	})
}

func TestVerifyComparesWhatACloneInheritsFromItsParent(t *testing.T) {
	withRealCeph(t, func(t *testing.T, w *world) {
		w.withVolumes("golden", "a").east.rbd("snap create pool/%s@s", imageOf("golden"))
		w.command("golden").must(protectEvery("1d"))
		w.east.rbd("rm --no-progress pool/%s", imageOf("a"))
		w.east.rbd("clone --rbd-default-clone-format=2 pool/%s@s pool/%s", imageOf("golden"), imageOf("a"))
		w.command("a").must(protectEvery("1d"))
		require.NotNil(t, w.west.image("a").Parent)
		w.command("a").must(runVerify)

		// This write lands in the parent's snapshot, and neither clone has an object there.
		_, err := w.west.ceph.(realCeph).client(t.Context(), "write-into-all", imageOf("golden"),
			[]*string{nil, new("spoiled")})
		require.NoError(t, err)
		want := w.east.read("a")
		require.NotEqual(t, want, w.west.read("a"))
		require.ErrorContains(t, runVerify(w.command("a")), "different")
		w.command("a").must(toWest)
		requireData(t, want, w.west.read("a"), "west")
	})
}

func TestOSDsComputeTheChecksums(t *testing.T) {
	withRealCeph(t, func(t *testing.T, w *world) {
		c := w.withProtected("a").command()
		c.failRequests("block_sums")
		c.must(runVerify)
	})
}

func TestTransfersAreCounted(t *testing.T) {
	withRealCeph(t, func(t *testing.T, w *world) {
		count := func(s *site) int {
			transfers, err := rbd.Transfers(t.Context(), s.Call)
			require.NoError(t, err)
			return transfers
		}
		require.Zero(t, count(w.withProtected("a", "b").west))
		w.east.write("a", "second")
		require.NoError(t, w.link.Slow(t.Context()))
		w.east.snapshot("a")
		w.await("the transfer has begun", func() bool { return w.west.image("a").IsHalfCopied() })
		require.NoError(t, w.link.Cut(t.Context()))
		require.Equal(t, 1, count(w.west))
		require.Zero(t, count(w.east))
	})
}
