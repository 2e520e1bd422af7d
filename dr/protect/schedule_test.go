package protect_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func TestSchedulesHaveAStartTime(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").Command().Must(drtest.ProtectEvery("1h"))
		schedules, err := w.East.Pool().Schedules(t.Context())
		require.NoError(t, err)
		items := rbd.ScheduleFor(schedules, "pool", drtest.ImageOf("a")).Items
		require.Len(t, items, 1)
		require.Contains(t, items[0].StartTime, "00:00:00")
	})
}

func TestProtectGivesAnExistingScheduleAStartTime(t *testing.T) {
	t.Parallel()
	drtest.WithEachCeph(t, func(t *testing.T, w *drtest.World) {
		ctx, pool := t.Context(), w.WithProtected("a").East.Pool()
		require.NoError(t, pool.Schedule(ctx, "remove", drtest.ImageOf("a"), "5m", rbd.CommonStartTime))
		require.NoError(t, pool.Schedule(ctx, "add", drtest.ImageOf("a"), "5m", ""))
		w.Command().Must(drtest.RunProtect)
		schedules, err := pool.Schedules(ctx)
		require.NoError(t, err)
		items := rbd.ScheduleFor(schedules, "pool", drtest.ImageOf("a")).Items
		require.Len(t, items, 1)
		require.NotEmpty(t, items[0].StartTime)

		again := w.Command()
		again.Must(drtest.RunProtect)
		require.NotContains(t, strings.Join(again.Written, "\n"), "schedule")
	})
}
