package failover_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func TestForceSaysWhatIsDoubtfulBeforeItAsks(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*drtest.World)
		want    string
	}{
		"nothing": {func(*drtest.World) {}, ""},
		"only one of two volumes has received the last snapshot": {func(w *drtest.World) {
			time.Sleep(5 * time.Minute)
			w.Mirror(w.East, w.West, "a")
		}, "in namespace shop, these volumes have older data than a: b (by 5m"},
		"a volume of another namespace is newer": {func(w *drtest.World) {
			time.Sleep(5 * time.Minute)
			w.Mirror(w.East, w.West, "c")
		}, ""},
		"a user snapshot is on its way": {func(w *drtest.World) {
			w.Mirror(w.East, w.West, "a")
			w.East.RBD("snap create pool/%s@backup", drtest.ImageOf("a"))
			drtest.HalfCopy(w)
		}, "a: warning: its snapshot backup hadn't arrived in full"},
		"a user snapshot has arrived": {func(w *drtest.World) {
			w.East.RBD("snap create pool/%s@backup", drtest.ImageOf("a"))
			w.Mirror(w.East, w.West, "a")
		}, ""},
		"the clock of east is ahead": {func(w *drtest.World) {
			w.Model.Edit(func() { w.Model.East.ClockAhead = 20 * time.Minute })
			w.Mirror(w.East, w.West, "a")
		}, "a: warning: the clocks of the two clusters disagree"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.prepare(w.WithProtected("a", "b", "billing/c").WithoutGroup())
				time.Sleep(time.Minute)
				w.Disaster()
				time.Sleep(time.Minute)
				run := w.Command().Everywhere()
				run.Confirm = func(string) error { return drtest.ErrDeclined }
				require.ErrorIs(t, drtest.ForceWest(run), drtest.ErrDeclined)
				require.Contains(t, run.Output(), c.want)
				require.Equal(t, c.want != "", strings.Contains(strings.ToLower(run.Output()), "warning"), run.Output())
				for _, result := range run.Report.Results {
					require.False(t, result.DataTime.Time.After(time.Now()), result.Claim)
				}
			})
		})
	}
}

func TestStaleCopyIsOldAlthoughTheClockOfEastIsAhead(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.Model.Edit(func() { w.Model.East.ClockAhead = 20 * time.Minute })
		c := w.WithProtected("a").Command()
		time.Sleep(50 * time.Second)
		report, err := status.Read(t.Context(), c.Options, w.East.Cluster(c), w.West.Cluster(c), 20*time.Second)
		require.NoError(t, err)
		require.Equal(t, status.Problem, report.Volumes[0].State)
		require.InDelta(t, 50, *report.Volumes[0].AgeSeconds, 3)
		require.Contains(t, drtest.Encode(report.Volumes[0].Warnings), "the clocks of the two clusters disagree")
	})
}

func TestForceNamesAVolumeThatFallsBackToAnOlderSnapshot(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b")
		drtest.Together(t, []string{"a", "b"}, func(name string) {
			w.East.Write(name, "second")
			w.Mirror(w.East, w.West, name)
		})
		strike(w, []*victim{{World: w, name: "b", begin: func(v *victim) {
			writeWithUserSnapshot(v)
			snapshotInEast(v)
		}}})
		require.Contains(t, w.Command().Must(drtest.ForceWest), "older data than a: b (by an unknown time)")
		require.NotEqual(t, w.West.Read("a"), w.West.Read("b"))
	})
}
