package status_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"k8s.io/client-go/util/exec"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/records"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func TestContainerHasEverythingThatTheScriptNeeds(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		found, err := rbd.RunPreflight(t.Context(), w.East.Call)
		require.NoError(t, err)
		t.Logf("%+v", found)
		require.Len(t, found.Daemons, 1)
		require.Regexp(t, `^3\.\d+`, found.Python)
		require.Empty(t, found.ImageFault())
	})
}

func TestAgentThatNeedsAnotherImageSaysSo(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.Model.Edit(func() { w.Model.West.Missing = []string{"IoCtx::mapext"} })
		a := w.WithVolumes("a").StartAgents()
		a.Await("a", status.Problem)
		require.Equal(t, 1,
			strings.Count(a.OfWest.Command.Output(), "the image of the volume agent lacks IoCtx::mapext"))
		problems := drtest.Encode(w.Command().Status()["a"].Problems)
		require.Contains(t, problems, "the image of the volume agent in west lacks IoCtx::mapext")
		require.Contains(t, problems, "the image of Rook's toolbox in west lacks IoCtx::mapext")
	})
}

func TestVolumeOnlyInheritsAScheduleThatHasAStartTime(t *testing.T) {
	for name, c := range map[string]struct {
		start       string
		isInherited bool
	}{
		"Ceph 21 would stagger it": {"", false},
		"it has a start time":      {"14:00", true},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.East.RBD("mirror snapshot schedule add --pool=pool 2m %s", c.start)
				all, err := w.WithProtected("a").East.Pool().Schedules(t.Context())
				require.NoError(t, err)
				applied := rbd.ScheduleFor(all, "pool", drtest.ImageOf("a"))
				require.Equal(t, c.isInherited, applied.Image != drtest.ImageOf("a"))
				require.Equal(t, "2m", applied.Interval().String())
				require.NotEmpty(t, applied.Items[0].StartTime)
			})
		})
	}
}

func TestOnlyPointsOfAnUncheckedReleaseAreInDoubt(t *testing.T) {
	for version, isInDoubt := range map[string]bool{"21.2.2": false, "22.2.0": true} {
		drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
			w.Model.Edit(func() { w.Model.West.Versions = []string{"ceph version " + version + " (0a1b2c)"} })
			h := w.WithPoints("9x1s", "a")
			w.Command().Must(drtest.RunVerify)
			h.Advance("second")
			h.Advance("third")
			found := w.West.PointsOf("a")
			require.NotEmpty(t, found)
			for _, point := range found {
				if isInDoubt {
					require.Contains(t, point.Doubt(), "we haven't checked which data the snapshots of Ceph 22 hold")
				} else {
					require.Empty(t, point.Doubt())
				}
				require.NotContains(t, point.String(), "unverified")
			}
		})
	}
}

func TestImageOfAnAgentThatHasStoppedIsStillNamed(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		last := records.Heartbeat{Time: time.Now().Add(-time.Hour), ImageFault: "has Ceph 20.2.1"}
		require.NoError(t, records.Heartbeats.Put(t.Context(), w.WithProtected("a").West.SideOf("a"), "", last))
		require.Regexp(t, "the volume agent in west, which hasn't worked since .+, has Ceph 20.2.1",
			drtest.Encode(w.Command().Status()["a"].Problems))
	})
}

func TestPointsDependOnTheKnownVersionsOfTheDaemons(t *testing.T) {
	const checked = "ceph version 20.2.4 (0a1b2c) tentacle (stable)"
	// The last version is the client's.
	for name, versions := range map[string][]string{
		"a daemon has no version":         {checked, "unknown", checked},
		"only the agent's image is newer": {checked, "ceph version 21.2.0 (0a1b2c) umbrella (stable)"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.Model.Edit(func() { w.Model.West.Versions = versions })
				h := w.WithPoints("9x1s", "a")
				w.Command().Must(drtest.RunVerify)
				h.Advance("second")
				h.Advance("third")
				found := w.West.PointsOf("a")
				require.NotEmpty(t, found)
				for _, point := range found {
					require.Empty(t, point.Doubt())
				}
			})
		})
	}
}

func TestRepairSurvivesACrashInTheSearchForHoles(t *testing.T) {
	for name, c := range map[string]struct {
		exitCode   int
		isRepaired bool
	}{
		"the library crashes": {139, true},
		"the pod is killed":   {137, false},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").Spoil("a")
				w.East.AllowTrimming("a")
				command := w.Command()
				command.Before = func(_ *drtest.Site, request string) error {
					if strings.HasPrefix(request, "holes") {
						return exec.CodeExitError{Err: errors.New("the command has ended"), Code: c.exitCode}
					}
					return nil
				}
				err := drtest.Repair(command)
				if !c.isRepaired {
					require.ErrorContains(t, err, "find the holes in its data")
					return
				}
				require.NoError(t, err)
				require.Contains(t, command.Output(), "Ceph's library crashed in east")
				require.Equal(t, w.East.Read("a"), w.West.Read("a"))
			})
		})
	}
}
