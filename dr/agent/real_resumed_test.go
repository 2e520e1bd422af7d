//go:build linux

package agent_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func TestOnlyTheCopyInTransferIsComparedAfterAKillOfRbdMirror(t *testing.T) {
	t.Parallel()
	w, ctx := drtest.StartRelease(t, drtest.CloningRelease()), t.Context()
	a := withVerifiedCopies(w)
	image := drtest.ImageOf("a")
	everywhere := slices.Repeat([]*string{new("second")}, drtest.ObjectCount)
	require.NoError(t, w.East.WriteObjects(ctx, image, everywhere, false))
	versions, err := w.East.Pool().ObjectVersions(ctx, image, rbd.Head, 0, 1)
	require.NoError(t, err)
	require.WithinDuration(t, time.Now(), time.Unix(versions.Written[0], 0), time.Minute)

	require.NoError(t, w.Link.Slow(ctx))
	taken := w.East.Snapshot("a")
	w.Await("the transfer has recorded progress", func() bool { return w.West.Image("a").Progress > 0 })
	// No pod shows this restart, so only the watchers do.
	require.NoError(t, w.West.RestartMirror(ctx))
	require.True(t, w.West.Image("a").IsHalfCopied())
	require.NoError(t, w.Link.Repair(ctx))
	w.Await("both copies are replayed again", func() bool {
		copied := w.West.Image("a")
		return copied.HasReceived(taken.ID) && copied.Report.State == rbd.Replaying &&
			w.West.Image("idle").Report.State == rbd.Replaying
	})
	t.Logf("the copy is damaged: %t", !slices.Equal(w.East.Read("a"), w.West.Read("a")))
	a.Await("idle", status.Protected)
	a.Await("a", status.Pending)
	// The first transfer of the new daemon isn't a resumed one.
	w.East.Write("idle", "second")
	w.Mirror(w.East, w.West, "idle")
	a.Settle()
	require.Equal(t, status.Protected, a.OfWest.Status("idle").State)
	requireSuspect(a, "a")

	read := noteReads(a)
	require.Equal(t, 1, a.OfEast.VerifyAll())
	require.NotEmpty(t, read[image])
	require.Empty(t, read[drtest.ImageOf("idle")])
	a.Await("a", status.Protected)
	require.Equal(t, w.East.Read("a"), w.West.Read("a"))
	require.Equal(t, w.East.Read("idle"), w.West.Read("idle"))
}
