package failover_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/failover"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

// A database has switched over to its second instance, and then replaced the first one.
func TestRetiredDatabaseInstanceDoesNotComeBack(t *testing.T) {
	const role = "cnpg.io/instanceRole"
	for informer, keep := range map[string]func(*drtest.World) func(){
		"the agent": func(w *drtest.World) func() { return w.StartAgents().Settle },
		"protect":   func(w *drtest.World) func() { return func() { w.Command().Must(drtest.RunProtect) } },
	} {
		for kind, failOver := range map[string]func(*drtest.World) string{
			"forced": func(w *drtest.World) string { w.Disaster(); return w.Command().Must(drtest.ForceWest) },
			"planned, after the database was deleted": func(w *drtest.World) string {
				w.East.DeleteClaim("pg-2")
				w.East.DeleteClaim("pg-3")
				c := w.Command()
				c.Ask = func(question string) (bool, error) { return !strings.HasPrefix(question, "pg-1:"), nil }
				return c.Must(drtest.ToWest)
			},
		} {
			t.Run(informer+", "+kind, func(t *testing.T) {
				drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
					update := keep(w.WithVolumes("pg-1", "pg-2"))
					w.East.Label("pg-1", role, "primary")
					w.East.Label("pg-2", role, "replica")
					update()
					w.East.Label("pg-1", role, "replica")
					w.East.Label("pg-2", role, "primary")
					w.East.DeleteClaim("pg-1")
					deleted := time.Now().UTC().Truncate(time.Second)
					w.WithVolumes("pg-3")
					update()
					time.Sleep(3 * time.Hour)

					found := w.Command().Status()["pg-1"]
					require.Equal(t, status.Released, found.State)
					require.Equal(t, deleted, found.Released.Since)
					require.Nil(t, found.AgeSeconds)
					require.Contains(t, failOver(w), "pg-1: skipped: it is released, because its PVC in east was "+
						"deleted at "+deleted.Format(time.RFC3339))
					require.Equal(t, []string{"pg-2"}, w.West.ClaimsWith(role, "primary"))
					w.West.RequireUsable("pg-2", w.East.Read("pg-2"))
					w.West.RequireUsable("pg-3", w.East.Read("pg-3"))
					w.West.RequireRetired("pg-1")
				})
			})
		}
	}
}

func TestFailoverOfAReleasedVolume(t *testing.T) {
	ago := func(d time.Duration) func(*drtest.World) {
		return func(w *drtest.World) { w.East.DeleteClaim("old"); time.Sleep(d) }
	}
	unknown := func(w *drtest.World) { w.East.Remove(drtest.ClaimNamed("old"), drtest.VolumeNamed("old")) }
	answer := func(isYes bool) func(*drtest.Command) {
		return func(c *drtest.Command) { c.Ask = func(string) (bool, error) { return isYes, nil } }
	}
	naming := func(names ...string) func(*drtest.Command) { return func(c *drtest.Command) { c.Names = names } }
	choose := func(choice failover.ReleasedChoice) func(*drtest.Command) {
		return func(c *drtest.Command) { c.Choices.Released = choice }
	}
	for name, c := range map[string]struct {
		release func(*drtest.World)
		prepare func(*drtest.Command)
		command drtest.Action
		// want is "moves", "stays", or the text of an error.
		want string
	}{
		"just now, with --yes":    {ago(time.Minute), nil, drtest.ToWest, "--released=move or --released=leave"},
		"long ago, with --yes":    {ago(48 * time.Hour), nil, drtest.ToWest, "--released=move or --released=leave"},
		"just now, but unwanted":  {ago(time.Minute), answer(false), drtest.ToWest, "stays"},
		"long ago, but wanted":    {ago(48 * time.Hour), answer(true), drtest.ToWest, "moves"},
		"just now, but left":      {ago(time.Minute), choose(failover.LeaveReleased), drtest.ToWest, "stays"},
		"long ago, but asked for": {ago(48 * time.Hour), choose(failover.MoveReleased), drtest.ToWest, "moves"},
		"named by its PVC":        {ago(48 * time.Hour), naming("a", "old"), drtest.ToWest, "moves"},
		"named by its PV":         {ago(48 * time.Hour), naming(drtest.PVOf("old")), drtest.ToWest, "moves"},
		"named, but left": {
			ago(time.Minute), func(c *drtest.Command) { naming("a", "old")(c.WithReleased(failover.LeaveReleased)) },
			drtest.ToWest,
			"To move it, run the failover with -n shop " + drtest.PVOf("old"),
		},
		"without its PV, with --yes": {unknown, nil, drtest.ToWest, "--released=leave"},
		"without its PV, and wanted": {unknown, answer(true), drtest.ToWest, "moves"},
		"without its PV, and named":  {unknown, naming(drtest.PVOf("old")), drtest.ToWest, "moves"},
		"without its PV, unwanted":   {unknown, answer(false), drtest.ToWest, "stays"},
		"while the application is stopped": {
			func(*drtest.World) {},
			func(c *drtest.Command) { answer(false)(c); c.StopWhenAsked(func() { c.East.DeleteClaim("old") }) },
			drtest.ToWest, "stays",
		},
		"forced, and named":          {ago(time.Minute), naming("a", "old"), drtest.ForceWest, "moves"},
		"forced, while east answers": {ago(time.Minute), nil, drtest.ForceWest, "stays"},
		"forced, and asked for": {
			func(w *drtest.World) { w.East.DeleteClaim("old"); w.Command().Must(drtest.RunProtect); w.Disaster() },
			choose(failover.MoveReleased), drtest.ForceWest, "moves",
		},
		"forced, after a planned failover has demoted it": {
			func(w *drtest.World) {
				w.East.DeleteClaim("old")
				w.Command().Must(drtest.RunProtect)
				killed := w.Command().WithReleased(failover.MoveReleased)
				killed.FailRequests("promote")
				require.Error(w.T, drtest.ToWest(killed))
				w.Disaster()
			},
			nil, drtest.ForceWest, "moves",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.release(w.WithProtected("a", "old"))
				run := w.Command()
				if c.prepare != nil {
					c.prepare(run)
				}
				switch err := c.command(run); c.want {
				case "moves":
					require.NoError(t, err)
					w.West.RequireUsable("old", w.East.Read("old"))
				case "stays":
					require.NoError(t, err)
					require.Contains(t, run.Output(), "old: skipped: it is released")
					w.West.RequireRetired("old")
					require.True(t, w.West.IsMountable("a"))
				default:
					require.ErrorContains(t, err, c.want)
					require.Zero(t, run.Writes)
				}
			})
		})
	}
}

// Without the standby PVC, a deployment that is already there would get an empty volume.
func TestStandbyPVCStaysWhileAPlannedFailoverMayFollow(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := w.WithVolumes("a", "replaced").StartAgents()
		a.Await("replaced", status.Protected)
		w.East.DeleteClaim("a")
		w.East.DeleteClaim("replaced")
		w.East.Provision("replaced", "successor")
		a.Settle()
		w.Command().Must(drtest.RunProtect)
		require.True(t, w.West.Has(drtest.ClaimNamed("a")))
		require.Equal(t, drtest.VolumeNamed("successor").Name,
			drtest.Get(w.West, drtest.ClaimNamed("replaced")).Spec.VolumeName)

		time.Sleep(time.Hour)
		a.Settle()
		w.West.RequireRetired("a")
	})
}

func TestFailbackDoesNotBringBackAVolumeThatWasLeft(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "old").East.DeleteClaim("old")
		w.Command().WithReleased(failover.LeaveReleased).Must(drtest.ToWest)
		w.Command().Must(drtest.ToEast)
		require.False(t, w.East.Has(drtest.ClaimNamed("old")))
	})
}

func TestFailoverOfOnlyReleasedVolumesIsNoSuccess(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").East.DeleteClaim("a")
		time.Sleep(2 * time.Hour)
		require.ErrorContains(t, drtest.ToWest(w.Command().WithReleased(failover.LeaveReleased)), "--released=move")
		require.ErrorContains(t, drtest.ForceWest(w.Command()), "--released=move")
	})
}

func TestReleasedVolumeDoesNotFailStatus(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").East.DeleteClaim("a")
		time.Sleep(2 * time.Hour)
		c := w.Command()
		report, err := status.Read(t.Context(), c.Options, w.East.Cluster(c), w.West.Cluster(c), 0)
		require.NoError(t, err)
		var printed strings.Builder
		require.NoError(t, plugin.PrintStatus(&printed, &output.Flags{}, "shop", report))
		require.Contains(t, printed.String(), "can still find its standby PVC")

		w.Command().Must(drtest.RunProtect)
		w.Disaster()
		require.Equal(t, status.Released, w.Command().Status()["a"].State, "west knows it")
	})
}
