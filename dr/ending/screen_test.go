package ending_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/ending"
	"github.com/rook-clusterset/rook-clusterset/dr/run"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

const (
	screenWidth, screenHeight = 80, 40
	program                   = "    kubectl rook-clusterset volume "
)

// screen is a command without --verbose, which prints to a terminal as the plugin does. The user answers yes.
type screen struct {
	*drtest.Command

	text     strings.Builder
	terminal output.Terminal
	// untilQuestion is the text up to and including the first question.
	untilQuestion string
}

func newScreen(c *drtest.Command) *screen {
	s := &screen{Command: c}
	s.terminal, _ = output.NewTerminals(&s.text, &s.text)
	s.terminal.Width = screenWidth
	c.Brief, c.Options.Command = true, advice.Volume("again")
	c.Print = func(line string) {
		c.Mu.Lock()
		defer c.Mu.Unlock()
		output.PrintText(s.terminal, "", line)
	}
	c.PrintWarning = func(warning advice.Warning) {
		c.Mu.Lock()
		defer c.Mu.Unlock()
		output.Warn(s.terminal, warning)
	}
	c.Confirm = func(question string) error {
		output.FlushWarnings(s.terminal)
		c.Print(question)
		c.Print("Type yes to continue: yes")
		if s.untilQuestion == "" {
			s.untilQuestion = s.text.String()
		}
		return nil
	}
	return s
}

// show runs an action, and returns all that the user sees.
func (s *screen) show(do drtest.Action, hook ending.Hook) string {
	_ = do(s.Command)
	output.FlushWarnings(s.terminal)
	plugin.PrintEnding(s.terminal, s.Options, s.Report, hook)
	if err := plugin.PrintReport(commandFor(s.terminal), &output.Flags{}, s.Report); err != nil {
		output.PrintError(s.terminal, "error: ", err)
	}
	s.T.Log("\n" + s.text.String())
	return s.text.String()
}

func commandFor(terminal output.Terminal) *cobra.Command {
	cmd := &cobra.Command{}
	cmd.SetErr(terminal)
	return cmd
}

func rowsOf(text string) (rows int) {
	for line := range strings.Lines(text) {
		rows += 1 + max(0, len(line)-2)/screenWidth
	}
	return rows
}

func requireLastCommand(t *testing.T, text, command string) {
	t.Helper()
	require.True(t, strings.HasSuffix(text, "\n"+program+command+"\n"), "%s isn't the last line", command)
}

func TestDisasterCanBeFollowedFromTheOutput(t *testing.T) {
	for volumes, namespaces := range map[int]int{6: 5, 200: 40} {
		t.Run(fmt.Sprint(volumes, " volumes"), func(t *testing.T) {
			if volumes > 6 && testing.Short() {
				t.Skip("it takes long")
			}
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				var claims []string
				for n := range volumes {
					claims = append(claims, fmt.Sprintf("team%02d/v%03d", n%namespaces, n))
				}
				w.East.Capacity = "1Mi"
				w.WithProtected(claims...)
				time.Sleep(time.Minute)
				w.Disaster()
				time.Sleep(90 * time.Second)

				forced := newScreen(w.Command().Everywhere())
				text := forced.show(drtest.ForceWest, ending.Forced("east", "west"))
				require.LessOrEqual(t, rowsOf(forced.untilQuestion), screenHeight)
				require.Contains(t, output.OneLine(forced.untilQuestion), "You lose up to 3 minutes of writes")
				require.NotContains(t, text, "update the PersistentVolume")
				requireAllReady(t, text, "west", namespaces)
				requireLastCommand(t, text, "failback east west -A")

				w.Repair()
				pod := &corev1.Pod{Namespace: "team00", Name: "app", Spec: corev1.PodSpec{Volumes: []corev1.Volume{{
					Name: "data", PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "v000"},
				}}}, Status: corev1.PodStatus{Phase: corev1.PodRunning}}
				w.West.Add(pod)
				back := newScreen(w.Command().Everywhere())
				back.StopWhenAsked(func() { time.AfterFunc(10*time.Second, func() { w.West.Remove(pod) }) })
				text = back.show(drtest.FailBack, ending.Failback("east", "west"))
				require.NoError(t, back.Report.Err())
				require.LessOrEqual(t, rowsOf(text), screenHeight)
				require.Contains(t, text, "You can stop the application in west now")
				require.Equal(t, 1, strings.Count(text, "waiting: pod app in west still uses it"))
				require.Contains(t, text, ": primary in east\n")
				require.NotContains(t, text, "rbd-mirror")
				requireAllReady(t, text, "east", namespaces)
				requireLastCommand(t, text, "status east west -A")
			})
		})
	}
}

func requireAllReady(t *testing.T, text, cluster string, namespaces int) {
	t.Helper()
	for n := range namespaces {
		require.Regexp(t, fmt.Sprintf(`Namespace team%02[1]d is ready in %[2]s|are ready in %[2]s:[^.]*team%02[1]d`, n,
			cluster), output.OneLine(text))
	}
}

func TestSwappedContextsEndWithTheRightCommand(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithVolumes("a", "b")
		for _, names := range [][]string{nil, {"a"}} {
			swapped := newScreen(w.Command(names...))
			text := swapped.show(drtest.ProtectToEast, ending.Protect("west", "east"))
			require.Contains(t, text, "Nothing has changed.\nerror: the selected PVCs are in east")
			requireLastCommand(t, text, "protect east west "+strings.Join(swapped.Arguments(), " "))
		}
		text := newScreen(w.Command()).show(drtest.RunProtect, ending.Protect("east", "west"))
		requireLastCommand(t, text, "status east west -n shop --all")

		text = newScreen(w.Command()).show(drtest.ProtectToEast, ending.Protect("west", "east"))
		require.NotContains(t, text, "skipped")
		requireLastCommand(t, text, "protect east west -n shop --all")

		text = newScreen(w.Command()).show(drtest.ToEast, ending.Planned("west", "east"))
		require.Contains(t, text, "Nothing has changed. east was already the primary cluster of 2 volumes.")
		requireLastCommand(t, text, "failover east west -n shop --all")

		text = newScreen(w.Command()).show(drtest.ToWest, ending.Planned("east", "west"))
		require.Contains(t, text, "west has taken over 2 volumes")
	})
}

func TestThirdClusterIsTheOnlyCause(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b")
		// West becomes a cluster that has never had the volumes.
		w.West.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a"), drtest.ClaimNamed("b"), drtest.VolumeNamed("b"))
		w.Model.Edit(func() {
			clear(w.Model.West.Images)
			w.Model.East.Peer, w.Model.West.Peer = w.Model.NewSite("north"), w.Model.NewSite("south")
		})
		//nolint:dupword // The pool is named pool.
		const cause = "pool pool in east is connected to a cluster other than west. Check the contexts"
		for _, do := range []drtest.Action{drtest.RunProtect, drtest.ToWest, drtest.FailBack, drtest.RunUnprotect} {
			require.Equal(t, "Nothing has changed. error: a, b: "+cause,
				output.OneLine(newScreen(w.Command()).show(do, nil)))
		}
		status := drtest.Encode(w.Command().ReadStatus(0))
		require.Contains(t, status, cause)
		require.NotRegexp(t, "trash|volume protect", status)

		w.East.IsDown.Store(true)
		require.Contains(t, output.OneLine(newScreen(w.Command()).show(drtest.ForceWest, nil)),
			"west may be the wrong context")
	})
}

func TestMissingToolboxIsReportedOnce(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b")
		for _, do := range []drtest.Action{drtest.RunProtect, drtest.ToWest, drtest.ForceWest} {
			c := w.Command()
			c.Before = func(s *drtest.Site, _ string) error {
				if s == w.West {
					return toolbox.ErrMissing
				}
				return nil
			}
			require.Equal(t, 1, strings.Count(output.OneLine(newScreen(c).show(do, nil)), "start Rook's toolbox"))
		}
	})
}

func TestFaultOfTheMirrorIsOnlyShownOnceItHasLasted(t *testing.T) {
	for cut, isShown := range map[time.Duration]bool{time.Minute: false, 5 * time.Minute: true} {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			w.WithProtected("a", "b")
			require.NoError(t, w.Link.Cut(t.Context()))
			time.AfterFunc(cut, w.Repair)
			text := output.OneLine(newScreen(w.Command()).show(drtest.ToWest, nil))
			require.Contains(t, text, "Waiting for 2 volumes, such as a: west hasn't confirmed the snapshot yet")
			require.Equal(t, isShown, strings.Contains(text, "run connect"))
		})
	}
}

func TestPartialFailoverSaysHowToFinish(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b").Disaster()
		c := w.Command()
		c.FailRequests("schedule pool add " + drtest.ImageOf("b"))
		text := newScreen(c).show(drtest.ForceWest, ending.Forced("east", "west"))
		require.Contains(t, text, "west has taken over 1 volume.")
		require.Contains(t, text, program+"again\nerror: b: schedule")
	})
}

func TestDryRunEndsWithTheRealCommand(t *testing.T) {
	options := run.Options{DryRun: true, Command: advice.Volume("failover", "east", "west", "--all", "--dry-run")}
	text := ending.Of(options, run.Report{Results: []run.Result{{Outcome: run.Planned}}}, ending.Verify)
	require.Equal(t, []advice.Command{advice.Volume("failover", "east", "west", "--all")}, text.Commands)
}
