package status_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

const (
	program     = "kubectl rook-clusterset volume "
	screenLines = 40
)

// screen is the output of volume status.
type screen string

func screenOf(t testing.TB, report status.Report, flags output.Flags) screen {
	t.Helper()
	var printed strings.Builder
	if err := plugin.PrintStatus(&printed, &flags, report.Selection.Namespace, report); err != nil {
		require.ErrorIs(t, err, output.ErrShownUnhealthy)
	}
	t.Log("\n" + printed.String())
	return screen(printed.String())
}

func look(w *drtest.World) screen {
	w.T.Helper()
	return screenOf(w.T, w.Command().Everywhere().ReadStatus(0), output.Flags{})
}

func (s screen) words() string   { return output.OneLine(string(s)) }
func (s screen) lines() []string { return strings.Split(strings.TrimSpace(string(s)), "\n") }
func (s screen) lastLine() string {
	return strings.TrimSpace(s.lines()[len(s.lines())-1])
}

// multiplied returns the report with more volumes like its first one, five in each namespace.
func multiplied(report status.Report, count int) status.Report {
	first := report.Volumes[0]
	report.Volumes = nil
	for i := range count {
		v := first
		v.Namespace, v.Claim = fmt.Sprint("namespace-", i/5), fmt.Sprint("data-postgresql-", i%5)
		report.Volumes = append(report.Volumes, v)
	}
	return report
}

func TestStatusLeadsThroughADisaster(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b", "c", "d", "e", "f")
		g.Pass(20*time.Minute, nil)
		a := g.Agents
		requireScreen := func(verdict, next string) {
			t.Helper()
			report := w.Command().Everywhere().ReadStatus(0)
			for _, s := range []screen{
				screenOf(t, report, output.Flags{}), screenOf(t, multiplied(report, 200), output.Flags{}),
			} {
				require.Regexp(t, "^"+verdict, s.words())
				require.Equal(t, program+next, s.lastLine())
				require.LessOrEqual(t, len(s.lines()), screenLines)
				require.NotRegexp(t, `(?m)^(shop|namespace-\d+)/`, s, "all messages follow from the verdict")
				require.NotRegexp(t, "consistency group|recovery point", s.words())
			}
		}

		healthy := look(w).words()
		require.Regexp(t, `^All 6 volumes are protected\. A disaster would now lose up to \w+ of data\. `, healthy)
		verbose := screenOf(t, w.Command().ReadStatus(0), output.Flags{Verbose: true}).words()
		details := []string{"has an RPO of", "west has a recovery point", "has room for", "The other cluster can"}
		for _, detail := range details {
			require.NotContains(t, healthy, detail)
			require.Contains(t, verbose, detail)
		}

		w.Disaster()
		const copies = `east doesn't answer\. west has copies of all \d+ volumes, and the oldest is \w+ old\.`
		requireScreen(copies+".* could still read Ceph in east", "failover east west -A --force")
		w.Model.Edit(func() { w.Model.IsSchedulerStuck = true })
		runFor(a, 20*time.Minute)
		requireScreen(copies+".* The volume agent in west can't read east", "failover east west -A --force")

		w.Command().Everywhere().Must(drtest.ForceWest)
		runFor(a, time.Minute)
		requireScreen(`east doesn't answer\. west has taken over \d+ volumes\.`, "failback east west -A")

		w.Model.Edit(func() { w.Model.IsSchedulerStuck = false })
		w.Repair()
		requireScreen("east is back, .* This command then discards the version in east,", "failback east west -A")
		runFor(a, 2*time.Minute)
		requireScreen("east is back, ", "failback east west -A")

		w.Command().Everywhere().Must(drtest.FailBack)
		require.Regexp(t, "^(All 6|Both clusters answer)", look(w).words())
	})
}

func TestFailoverIsOnlyAdvisedIfThePrimaryMayBeDown(t *testing.T) {
	failing := func(err error) func(*drtest.Command) {
		return func(c *drtest.Command) {
			c.Before = func(s *drtest.Site, _ string) error {
				if s == c.East {
					return err
				}
				return nil
			}
		}
	}
	for verdict, c := range map[string]struct {
		cause     func(*drtest.Command)
		isAdvised bool
	}{
		"east doesn't answer. west has a copy": {func(c *drtest.Command) { c.Disaster() }, true},
		"Ceph in east doesn't answer":          {failing(drtest.ErrDown), true},
		"This command has no access to east":   {failing(toolbox.ErrMissing), false},
		"west doesn't answer. east is the usual primary": {
			func(c *drtest.Command) { c.West.IsDown.Store(true) }, false,
		},
		"Both clusters answer": {func(c *drtest.Command) {
			require.NoError(c.T, c.Link.Cut(c.T.Context()))
			time.Sleep(20 * time.Minute)
		}, false},
	} {
		t.Run(verdict, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				command := w.WithProtected("a").Command()
				c.cause(command)
				for _, sites := range [][2]*drtest.Site{{w.East, w.West}, {w.West, w.East}} {
					report, err := status.Read(t.Context(), command.Options, sites[0].Cluster(command),
						sites[1].Cluster(command), 0)
					require.NoError(t, err)
					s := screenOf(t, report, output.Flags{})
					require.Regexp(t, "^"+verdict, s.words())
					require.Equal(t, c.isAdvised, s.lastLine() == program+"failover east west -n shop --all --force")
				}
			})
		})
	}
}

func TestStatusWithOneContextDoesNotCallTheOtherClusterDown(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command().Everywhere()
		unnamed := volume.Cluster{Name: status.UnnamedCluster, Err: drtest.ErrDown}
		report, err := status.Read(t.Context(), c.Options, w.West.Cluster(c), unnamed, 0)
		require.NoError(t, err)
		s := screenOf(t, report, output.Flags{})
		require.Regexp(t, "^You have only named one cluster", s.words())
		require.Equal(t, program+"status OTHER_CONTEXT west -A", s.lastLine())
	})
}

func TestCauseIsSaidOnceAlthoughItsWordsDiffer(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b")
		time.Sleep(4 * time.Minute)
		w.Mirror(w.East, w.West, "b")
		time.Sleep(20 * time.Minute)
		s := look(w).words()
		require.Equal(t, 1, strings.Count(s, "should arrive every 5m. The same cause affects shop/b."))
		require.Equal(t, 1, strings.Count(s, "ceph mgr fail"))
		verbose := screenOf(t, w.Command().ReadStatus(0), output.Flags{Verbose: true}).words()
		require.Equal(t, 2, strings.Count(verbose, "should arrive every 5m"))
	})
}

func TestOutageFitsOnAScreenAlthoughEachVolumeHasAProblem(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").Disaster()
		report := multiplied(w.Command().Everywhere().ReadStatus(0), 200)
		for i := range report.Volumes {
			report.Volumes[i].Problems = []string{fmt.Sprint("problem ", i, strings.Repeat(" in many words", 10))}
		}
		s := screenOf(t, report, output.Flags{})
		require.LessOrEqual(t, len(s.lines()), screenLines)
		require.Contains(t, s.words(), "--verbose shows 196 more messages")
		for _, flags := range []output.Flags{{Verbose: true}, {Format: output.Wide}} {
			require.Regexp(t, `(?m)^namespace-39 +data-postgresql-4 `, screenOf(t, report, flags))
		}
	})
}

func TestStatusSaysWhyAnAgentCannotReadItsPeer(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a")
		for _, s := range []*drtest.Site{w.East, w.West} {
			heartbeat := records.Heartbeat{Time: time.Now(), PeerProblem: "the key of " + s.Name + " is refused"}
			require.NoError(t, records.Heartbeats.Put(t.Context(), s.SideOf("a"), "", heartbeat))
		}
		s := look(w).words()
		require.Equal(t, 1, strings.Count(s, "the key of east is refused"))
		require.Equal(t, 1, strings.Count(s, "the key of west is refused"))
	})
}

func TestVerdictHasNoRPOWhileAGroupHasNoSet(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		g := w.WithGroup("a", "b")
		require.Regexp(t, `^All 2 volumes are protected\. A consistency group has no complete set yet`, look(w).words())
		g.Pass(12*time.Minute, nil)
		require.Regexp(t, `^All 2 volumes are protected\. A disaster would now lose up to`, look(w).words())
	})
}
