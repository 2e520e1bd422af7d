//go:build linux

package rbd_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/e2e/support/plainceph"
)

// fillLink starts a transfer of the volume "large" that keeps the link busy for five minutes. Whatever else east's OSD
// sends to west's rbd-mirror arrives after that data.
func fillLink(w *drtest.World) {
	w.T.Helper()
	ctx, image := w.T.Context(), "pool/"+drtest.ImageOf("large")
	w.East.RBD("bench %s --io-type=write --io-threads=1 --io-size=4M --io-total=40M", image)
	require.NoError(w.T, w.Link.Slow(ctx))
	w.East.Snapshot("large")
	w.Await("rbd-mirror is too late to acknowledge a change", func() bool {
		out, err := w.East.Run(ctx, nil, "sh", "-c", `rbd image-meta set "$0" key value 2>&1`, image)
		require.NoError(w.T, err)
		return strings.Contains(string(out), "notification timed-out")
	})
}

// waysToSnapshot returns each way in which the product takes a snapshot of a volume in east, by the name of a volume.
func waysToSnapshot(w *drtest.World) map[string]func() error {
	ctx, pool := w.T.Context(), w.East.Pool()
	return map[string]func() error{
		"single": func() error { return pool.Mirror(ctx, "snapshot", drtest.ImageOf("single")) },
		"set": func() error {
			_, err := rbd.TakeSet(ctx, pool.Call, []rbd.SetMember{{Pool: plainceph.Pool, Image: drtest.ImageOf("set")}})
			return err
		},
		"point": func() error {
			_, err := pool.Keep(ctx, drtest.ImageOf("point"), rbd.Head, "kept")
			return err
		},
	}
}

func TestSnapshotsDontWaitForABusyLink(t *testing.T) {
	t.Parallel()
	w := drtest.StartRelease(t, drtest.CloningRelease())
	ways := waysToSnapshot(w)
	require.NoError(t, w.West.Ceph.(drtest.RealCeph).UseDefaultConcurrency(t.Context()))
	w.East.Provision("large", "large", "--size=40M", "--object-size=4M")
	fillLink(w.WithProtected(slices.Sorted(maps.Keys(ways))...))
	for name, take := range ways {
		t.Run(name, func(t *testing.T) {
			require.NoError(t, take())
			require.True(t, w.West.Image("large").IsHalfCopied(), "the link is still busy")
		})
	}
}

func TestSnapshotThatCephRefusesIsAnError(t *testing.T) {
	t.Parallel()
	w := drtest.StartRelease(t, drtest.CloningRelease())
	ways := waysToSnapshot(w)
	w.WithProtected(slices.Sorted(maps.Keys(ways))...)
	for name, take := range ways {
		w.East.RBD("snap limit set pool/%s --limit=1", drtest.ImageOf(name))
		t.Run(name, func(t *testing.T) {
			// Ceph has the same error number for this limit as for the quota of a pool.
			err := take()
			require.True(t, rbd.HasNumber(err, rbd.PoolFull), "the error is %v", err)
		})
	}
}
