//go:build linux

package drtest

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// fillLink starts a transfer of the volume "large" that keeps the link busy for five minutes. Whatever else east's OSD
// sends to west's rbd-mirror arrives after that data.
func (w *world) fillLink() {
	w.t.Helper()
	ctx, image := w.t.Context(), "pool/"+imageOf("large")
	w.east.rbd("bench %s --io-type=write --io-threads=1 --io-size=4M --io-total=40M", image)
	require.NoError(w.t, w.link.Slow(ctx))
	w.east.snapshot("large")
	w.await("rbd-mirror is too late to acknowledge a change", func() bool {
		out, err := w.east.Run(ctx, nil, "sh", "-c", `rbd image-meta set "$0" key value 2>&1`, image)
		require.NoError(w.t, err)
		return strings.Contains(string(out), "notification timed-out")
	})
}

// waysToSnapshot returns each way in which the product takes a snapshot of a volume in east, by the name of a volume.
func (w *world) waysToSnapshot() map[string]func() error {
	ctx, pool := w.t.Context(), w.east.pool()
	return map[string]func() error{
		"single": func() error { return pool.Mirror(ctx, "snapshot", imageOf("single")) },
		"set": func() error {
			_, err := rbd.TakeSet(ctx, pool.Call, []rbd.SetMember{{Pool: plainceph.Pool, Image: imageOf("set")}})
			return err
		},
		"point": func() error {
			_, err := pool.Keep(ctx, imageOf("point"), rbd.Head, "kept")
			return err
		},
	}
}

func TestSnapshotsDontWaitForABusyLink(t *testing.T) {
	t.Parallel()
	w := startRelease(t, cloningRelease())
	ways := w.waysToSnapshot()
	require.NoError(t, w.west.ceph.(realCeph).UseDefaultConcurrency(t.Context()))
	w.east.provision("large", "large", "--size=40M", "--object-size=4M")
	w.withProtected(slices.Sorted(maps.Keys(ways))...).fillLink()
	for name, take := range ways {
		t.Run(name, func(t *testing.T) {
			require.NoError(t, take())
			require.True(t, w.west.image("large").IsHalfCopied(), "the link is still busy")
		})
	}
}

func TestSnapshotThatCephRefusesIsAnError(t *testing.T) {
	t.Parallel()
	w := startRelease(t, cloningRelease())
	ways := w.waysToSnapshot()
	w.withProtected(slices.Sorted(maps.Keys(ways))...)
	for name, take := range ways {
		w.east.rbd("snap limit set pool/%s --limit=1", imageOf(name))
		t.Run(name, func(t *testing.T) {
			// Ceph has the same error number for this limit as for the quota of a pool.
			err := take()
			require.True(t, rbd.HasNumber(err, rbd.PoolFull), "the error is %v", err)
		})
	}
}

func TestPlannedFailoverFailsIfCephHasNotChangedARole(t *testing.T) {
	t.Parallel()
	// librbd refuses to set the limit of a copy, which can have one from the time when it was primary.
	const setLimit = `import rados, rbd, struct, sys
with rados.Rados(conffile="") as cluster, cluster.open_ioctx("pool") as pool, \
        rbd.Image(pool, sys.argv[1], read_only=True) as image:
    limit = len(list(image.list_snaps())) if sys.argv[2] == "reached" else 2**64 - 1
    pool.execute("rbd_header." + image.id(), "rbd", "snapshot_set_limit", struct.pack("<Q", limit))`
	for action, limited := range map[string]func(*world) *site{
		"demote":  func(w *world) *site { return w.east },
		"promote": func(w *world) *site { return w.west },
	} {
		t.Run(action, func(t *testing.T) {
			t.Parallel()
			withRealCeph(t, func(t *testing.T, w *world) {
				limit := func(state string) {
					_, err := limited(w).Run(t.Context(), nil, "python3", "-c", setLimit, imageOf("a"), state)
					require.NoError(t, err)
				}
				want := w.withProtected("a").east.read("a")
				c := w.command()
				c.beforeRequest(func(request string) bool { return strings.Contains(request, action) },
					func() { limit("reached") })
				require.ErrorContains(t, toWest(c), "rbd snap limit clear pool/"+imageOf("a"))
				require.NotContains(t, c.output(), "primary in west")
				require.Equal(t, action == "demote", w.east.isMountable("a"))

				limit("none")
				w.command().must(toWest)
				require.True(t, w.west.isMountable("a"))
				requireData(t, want, w.west.read("a"), "west")
			})
		})
	}
}
