//go:build linux

package verify_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/verify"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// fill gives all four objects of an image with LargeObjects the same label.
func fill(s *drtest.Site, name, label string, isLate bool) drtest.Content {
	s.T.Helper()
	require.NoError(s.T,
		s.WriteObjects(s.T.Context(), drtest.ImageOf(name), slices.Repeat([]*string{&label}, 4), isLate))
	return slices.Repeat(drtest.Content{label}, 4)
}

// The kernel writes each block of 4 KiB once, and waits for its acknowledgement. A block that the repair has put back
// turns its object into garbage.
func TestRepairNeverLosesAWriteOfTheKernel(t *testing.T) {
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		ctx, east := t.Context(), w.East.Ceph.(drtest.RealCeph)
		kernel, err := east.StartKernel(ctx, t.TempDir())
		require.NoError(t, err)
		t.Cleanup(kernel.Stop)
		inKernel := func(script string) string {
			out, err := kernel.Run(ctx, script)
			require.NoError(t, err)
			return out
		}
		inKernel(`yes "pod            " | head -c 16777216 | tr '\n' ' ' >/run/data`)
		w.RunPod("layering", "layering-killed", "lock", "lock-killed")

		for _, name := range []string{"layering", "layering-killed", "lock", "lock-killed"} {
			flags := drtest.LargeObjects
			if strings.HasPrefix(name, "layering") {
				flags = slices.Concat(flags, drtest.OnlyLayering)
			}
			w.East.Provision(name, name, flags...)
			fill(w.East, name, "first", false)
			// This mapping ignores the lock that protect enables.
			device, err := kernel.Map(ctx, drtest.ImageOf(name), "notrim,noshare")
			require.NoError(t, err)
			w.Command(name).Must(drtest.ProtectEvery("1d"))
			fill(w.West, name, "spoiled", true)

			// The command only writes each range once, so the test repeats its request while the kernel writes.
			c, passes := w.Command(name), 0
			source := w.East.Cluster(c)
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
							go killScript(east, t)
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
			err = c.Keep(verify.Run(ctx, c.Options, source, w.West.Cluster(c), verify.Options{Repair: true}))
			require.Equal(t, strings.HasSuffix(name, "killed"), err != nil, "%s: %v", name, err)
			require.Equal(t, "0", inKernel("until [ -s /run/code ]; do sleep 1; done; cat /run/code"),
				"%s: %s", name, inKernel("cat /run/log"))
			t.Logf("%s: the repair went over the image %d times while the kernel wrote", name, passes)
			require.GreaterOrEqual(t, passes, 2)

			want := slices.Repeat(drtest.Content{"pod"}, 4)
			drtest.RequireData(t, want, w.East.Read(name), name+" in east")
			w.Mirror(w.East, w.West, name)
			w.Command(name).Must(drtest.Repair)
			drtest.RequireData(t, want, w.West.Read(name), name+" in west")
		}
	})
}

// killScript kills the process of package rbd, which has just begun a request.
func killScript(c drtest.RealCeph, t *testing.T) {
	time.Sleep(100 * time.Millisecond)
	_, err := c.Run(t.Context(), nil, "sh", "-c", `kill -9 $(pgrep -f "[o]ps/loader.py")`)
	require.NoError(t, err)
}

func TestTwentyVolumesFitIntoASmallToolbox(t *testing.T) {
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		var names []string
		for i := range 20 {
			names = append(names, fmt.Sprint("v", i))
			w.East.Provision(names[i], names[i], drtest.LargeObjects...)
		}
		var want drtest.Content
		for _, name := range names {
			want = fill(w.East, name, "first", false)
		}
		w.Command().Must(drtest.ProtectEvery("1d"))
		for _, name := range names {
			fill(w.West, name, "spoiled", true)
		}

		limits := map[string]plainceph.MemoryLimit{}
		for _, s := range []*drtest.Site{w.East, w.West} {
			cluster := s.Ceph.(drtest.RealCeph)
			limit, err := cluster.LimitMemory(256 << 20)
			require.NoError(t, err)
			// The new session starts its process under the limit.
			s.Ceph, limits[s.Name] = drtest.RealCeph{Site: cluster.Site, Session: rbd.NewSession(cluster.Stream)}, limit
		}
		require.ErrorContains(t, drtest.RunVerify(w.Command()), "v19: different")
		w.Command().StopWhenAsked(func() {}).Must(drtest.ToWest)
		w.Command().Must(drtest.ForceEast)
		for name, limit := range limits {
			peak, err := limit.Peak()
			require.NoError(t, err)
			t.Logf("the toolbox of %s has used at most %d MiB", name, peak>>20)
		}
		for _, name := range names {
			drtest.RequireData(t, want, w.East.Read(name), name+" in east")
			drtest.RequireData(t, want, w.West.Read(name), name+" in west")
		}
	})
}

func TestVerifyComparesWhatACloneInheritsFromItsParent(t *testing.T) {
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("golden", "a").East.RBD("snap create pool/%s@s", drtest.ImageOf("golden"))
		w.Command("golden").Must(drtest.ProtectEvery("1d"))
		w.East.RBD("rm --no-progress pool/%s", drtest.ImageOf("a"))
		w.East.RBD("clone --rbd-default-clone-format=2 pool/%s@s pool/%s", drtest.ImageOf("golden"),
			drtest.ImageOf("a"))
		w.Command("a").Must(drtest.ProtectEvery("1d"))
		require.NotNil(t, w.West.Image("a").Parent)
		w.Command("a").Must(drtest.RunVerify)

		// This write lands in the parent's snapshot, and neither clone has an object there.
		_, err := w.West.Ceph.(drtest.RealCeph).Client(t.Context(), "write-into-all", drtest.ImageOf("golden"),
			[]*string{nil, new("spoiled")})
		require.NoError(t, err)
		want := w.East.Read("a")
		require.NotEqual(t, want, w.West.Read("a"))
		require.ErrorContains(t, drtest.RunVerify(w.Command("a")), "different")
		w.Command("a").Must(drtest.ToWest)
		drtest.RequireData(t, want, w.West.Read("a"), "west")
	})
}

func TestOSDsComputeTheChecksums(t *testing.T) {
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command()
		c.FailRequests("block_sums")
		c.Must(drtest.RunVerify)
	})
}

func TestTransfersAreCounted(t *testing.T) {
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		count := func(s *drtest.Site) int {
			transfers, err := rbd.Transfers(t.Context(), s.Call)
			require.NoError(t, err)
			return transfers
		}
		require.Zero(t, count(w.WithProtected("a", "b").West))
		w.East.Write("a", "second")
		require.NoError(t, w.Link.Slow(t.Context()))
		w.East.Snapshot("a")
		w.Await("the transfer has begun", func() bool { return w.West.Image("a").IsHalfCopied() })
		require.NoError(t, w.Link.Cut(t.Context()))
		require.Equal(t, 1, count(w.West))
		require.Zero(t, count(w.East))
	})
}
