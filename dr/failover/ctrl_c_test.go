package failover_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// interruptAt returns the site as a command sees it if the user presses Ctrl-C while a request is on its way. Like the
// toolbox, it runs the request all the same, after a delay, and the caller waits for up to a minute.
func interruptAt(
	s *drtest.Site,
	c *drtest.Command,
	write string,
	delay time.Duration,
	interrupt func(),
) volume.Cluster {
	cluster := s.Cluster(c)
	call := cluster.RBD("rook-" + s.Name)
	late := func(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
		if drtest.DescribeWrite(request) != write {
			return call(ctx, request)
		}
		interrupt()
		done := make(chan error, 1)
		time.AfterFunc(delay, func() {
			_, err := call(context.WithoutCancel(ctx), request)
			done <- err
		})
		select {
		case err := <-done:
			return []byte("null"), err
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(time.Minute):
			return nil, context.DeadlineExceeded
		}
	}
	cluster.RBD = func(string) rbd.Caller { return late }
	return cluster
}

func TestCtrlCDuringAPlannedFailoverOnlyReportsWhatIsKnown(t *testing.T) {
	for name, c := range map[string]struct {
		delay time.Duration
		want  string
		next  drtest.Action
	}{
		"the demotion ends, and the user goes on":   {3 * time.Second, "now primary in neither cluster", drtest.ToWest},
		"the demotion ends, and the user goes back": {3 * time.Second, "now primary in neither cluster", drtest.ToEast},
		"the demotion gets no answer":               {2 * time.Minute, "its state is unknown", drtest.ToWest},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				want := w.WithProtected("a").East.Write("a", "second")
				ctx, interrupt := context.WithCancel(t.Context())
				run := w.Command("a")
				run.Options.Command = advice.Volume("failover", "east", "west", "a")
				east := interruptAt(w.East, run, "mirror demote", c.delay, interrupt)
				require.Error(t, failover.Planned(ctx, run.Options, east, w.West.Cluster(run), run.Choices).Err())

				printed := run.Output()
				require.Contains(t, printed, c.want)
				require.NotContains(t, printed, "now primary in east")
				require.Equal(t, 1,
					strings.Count(printed, "again: `kubectl rook-clusterset volume failover east west a`"))
				require.Contains(t, printed,
					"go back, run: `kubectl rook-clusterset volume failover west east -n shop a`")

				time.Sleep(c.delay)
				w.Command("a").Must(c.next)
				primary := w.West
				if w.East.IsMountable("a") {
					primary = w.East
				}
				primary.RequireUsable("a", want)
			})
		})
	}
}

func TestCtrlCDuringAForcedFailoverOnlyReportsWhatIsKnown(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		want := w.WithProtected("a").East.Read("a")
		w.Disaster()
		ctx, interrupt := context.WithCancel(t.Context())
		run := w.Command("a")
		run.Options.Command = advice.Volume("failover", "east", "west", "a", "--force")
		west := interruptAt(w.West, run, "promote_by_force", time.Second, interrupt)
		require.Error(t, failover.Forced(ctx, run.Options, w.East.Cluster(run), west, run.Choices).Err())
		require.Contains(t, run.Output(), "a: its state is unknown")
		require.Contains(t, run.Output(), "To finish, run the same command again")
		require.Contains(t, run.Output(), "volume resync west east --discard west -n shop a")

		time.Sleep(time.Minute)
		w.Command("a").Must(drtest.ForceWest)
		w.West.RequireUsable("a", want)
	})
}
