package run_test

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/progress"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

func TestFirstCopiesShareOneEstimate(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithVolumes("a", "b").Command()
		require.NoError(t, w.Link.Slow(t.Context()))
		display := c.WatchProgress()
		c.Must(drtest.RunProtect)

		shown := display.Shown["Copying"]
		require.Greater(t, len(shown), 10)
		byShare := func(a, b progress.Estimate) int { return a.Percent() - b.Percent() }
		require.True(t, slices.IsSortedFunc(shown, byShare))
		middle := shown[len(shown)/2]
		// Four fifths of the objects exist, and there is one estimate in each second.
		require.InEpsilon(t, 2*drtest.ObjectCount*drtest.ObjectSize*4/5, middle.TotalBytes, 0.01)
		require.InDelta(t, 50, middle.Percent(), 10)
		require.InEpsilon(t, len(shown)/2, middle.SecondsLeft, 0.25)
		require.False(t, display.IsVisible)
	})
}

func TestCommandSucceedsIfItsProgressCannotBeMeasured(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithVolumes("a").Command()
		require.NoError(t, w.Link.Slow(t.Context()))
		attempts := 0
		c.Before = func(_ *drtest.Site, request string) error {
			if !strings.HasPrefix(request, "usage ") {
				return nil
			}
			attempts++
			return errors.New("broken")
		}
		display := c.WatchProgress()
		require.NotContains(t, c.Must(drtest.RunProtect), "broken")
		require.Empty(t, display.Shown)
		require.Equal(t, 1, attempts)
	})
}

func TestRestoreIsShownAndNeverWaitsForItsMeasurement(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		began := time.Now()
		call := func(ctx context.Context, _ rbd.Request) (json.RawMessage, error) {
			seconds := int64(time.Since(began).Seconds())
			if seconds > 10 {
				<-ctx.Done()
				return nil, ctx.Err()
			}
			return json.Marshal([2]int64{seconds << 20, 20 << 20})
		}
		c := w.WithProtected("a").Command()
		display := c.WatchProgress()
		report := c.Run(t.Context(), func(ctx context.Context, r *run.Runner) error {
			volumes, err := run.FindPairs(ctx, r, w.East.Cluster(nil), w.West.Cluster(nil), "", volume.IsProtected)
			require.NoError(t, err)
			side := volumes[0].To
			side.Cluster.RBD, began = func(string) rbd.Caller { return call }, time.Now()
			r.ShowRestore(side)
			time.Sleep(20 * time.Second)
			r.EndWork(side, true)
			return nil
		})
		require.Empty(t, report.Errors)
		require.Equal(t, 20*time.Second, time.Since(began))
		shown := display.Shown["Restoring"]
		require.Equal(t, "50% of 20Mi at 1Mi/s, about 10s left", shown[len(shown)-1].String())
	})
}

func TestStatusShowsTheFirstCopyOfAnAgent(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a").StartAgents()
		a.Period = 3 * time.Second
		require.NoError(t, w.Link.Slow(t.Context()))
		var estimate *progress.Estimate
		w.Await("half of the copy has arrived", func() bool {
			a.Round()
			estimate = w.Command().Status()["a"].FirstCopy
			return estimate != nil && estimate.Percent() >= 50
		})
		began := time.Now()
		w.Await("the copy is complete", func() bool { return w.West.Image("a").Phase() == rbd.CompleteCopy })
		require.InEpsilon(t, (time.Since(began) + a.Period).Seconds(), estimate.SecondsLeft, 0.3)
		require.Nil(t, w.Command().Status()["a"].FirstCopy, "the record of the last round is outdated")
		a.Await("a", status.Protected)
	})
}
