package drtest

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// interruptAt returns the site as a command sees it if the user presses Ctrl-C while a request is on its way. Like the
// toolbox, it runs the request all the same, after a delay, and the caller waits for up to a minute.
func (s *site) interruptAt(c *command, write string, delay time.Duration, interrupt func()) volume.Cluster {
	cluster := s.cluster(c)
	call := cluster.RBD("rook-" + s.name)
	late := func(ctx context.Context, request rbd.Request) (json.RawMessage, error) {
		if describeWrite(request) != write {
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
		next  action
	}{
		"the demotion ends, and the user goes on":   {3 * time.Second, "now primary in neither cluster", toWest},
		"the demotion ends, and the user goes back": {3 * time.Second, "now primary in neither cluster", toEast},
		"the demotion gets no answer":               {2 * time.Minute, "its state is unknown", toWest},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				want := w.withProtected("a").east.write("a", "second")
				ctx, interrupt := context.WithCancel(t.Context())
				run := w.command("a")
				run.Command = advice.Volume("failover", "east", "west", "a")
				east := w.east.interruptAt(run, "mirror demote", c.delay, interrupt)
				require.Error(t, failover.Planned(ctx, run.Options, east, w.west.cluster(run), run.choices).Err())

				printed := run.output()
				require.Contains(t, printed, c.want)
				require.NotContains(t, printed, "now primary in east")
				require.Equal(t, 1,
					strings.Count(printed, "again: `kubectl rook-clusterset volume failover east west a`"))
				require.Contains(t, printed,
					"go back, run: `kubectl rook-clusterset volume failover west east -n shop a`")

				time.Sleep(c.delay)
				w.command("a").must(c.next)
				primary := w.west
				if w.east.isMountable("a") {
					primary = w.east
				}
				primary.requireUsable("a", want)
			})
		})
	}
}

func TestCtrlCDuringAForcedFailoverOnlyReportsWhatIsKnown(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		want := w.withProtected("a").east.read("a")
		w.disaster()
		ctx, interrupt := context.WithCancel(t.Context())
		run := w.command("a")
		run.Command = advice.Volume("failover", "east", "west", "a", "--force")
		west := w.west.interruptAt(run, "promote_by_force", time.Second, interrupt)
		require.Error(t, failover.Forced(ctx, run.Options, w.east.cluster(run), west, run.choices).Err())
		require.Contains(t, run.output(), "a: its state is unknown")
		require.Contains(t, run.output(), "To finish, run the same command again")
		require.Contains(t, run.output(), "volume resync west east --discard west -n shop a")

		time.Sleep(time.Minute)
		w.command("a").must(forceWest)
		w.west.requireUsable("a", want)
	})
}
