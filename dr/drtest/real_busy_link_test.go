//go:build linux

package drtest

import (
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

func TestSnapshotsDontWaitForABusyLink(t *testing.T) {
	t.Parallel()
	w := startRelease(t, cloningRelease())
	ctx, pool := t.Context(), w.east.pool()
	require.NoError(t, w.west.ceph.(realCeph).UseDefaultConcurrency(ctx))
	w.east.provision("large", "large", "--size=40M", "--object-size=4M")
	w.withProtected("single", "member", "point")
	w.fillLink()

	for name, take := range map[string]func() error{
		"a mirror snapshot": func() error { return pool.Mirror(ctx, "snapshot", imageOf("single")) },
		"a set": func() error {
			_, err := rbd.TakeSet(ctx, pool.Call, []rbd.SetMember{{Pool: plainceph.Pool, Image: imageOf("member")}})
			return err
		},
		"a point of the present data": func() error {
			_, err := pool.Keep(ctx, imageOf("point"), rbd.Head, "kept")
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			require.NoError(t, take())
			require.True(t, w.west.image("large").IsHalfCopied(), "the link is still busy")
		})
	}
}
