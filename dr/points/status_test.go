package points_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

func TestStatusShowsThePoints(t *testing.T) {
	for name, c := range map[string]struct {
		change     func(*drtest.History)
		isOrphaned bool
	}{
		"all is well":             {change: func(*drtest.History) {}},
		"east is down":            {change: func(h *drtest.History) { h.Disaster() }},
		"west is primary":         {change: func(h *drtest.History) { h.Command().Must(drtest.ToWest) }},
		"the volume is released":  {change: func(h *drtest.History) { h.East.DeleteClaim("a"); h.Settle() }},
		"the original is deleted": {change: func(h *drtest.History) { h.East.RBD("rm pool/%s", drtest.ImageOf("a")) }},
		"the volume is gone": {isOrphaned: true, change: func(h *drtest.History) {
			h.East.RBD("rm pool/%s", drtest.ImageOf("a"))
			h.World.Await("the copy to be deleted", func() bool { return !h.West.Image("a").Exists() })
			h.East.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a"))
			h.West.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a"))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.change(withThreePoints(w))
				run := w.Command()
				report, err := status.Read(t.Context(), run.Options, w.East.Cluster(run), w.West.Cluster(run), 0)
				require.NoError(t, err)
				want := status.Points{Cluster: "west", List: w.West.PointsOf("a").Summaries()}
				if c.isOrphaned {
					require.Equal(t, []status.ImagePoints{
						{Points: want, Namespace: "shop", Image: "pool/" + drtest.ImageOf("a")},
					}, report.OrphanedPoints)
				} else {
					require.Equal(t, []status.Points{want}, report.Volumes[0].RecoveryPoints)
					require.Empty(t, report.OrphanedPoints)
				}
				var printed bytes.Buffer
				_ = plugin.PrintStatus(&printed, &output.Flags{Verbose: true}, "shop", report)
				require.Contains(t, strings.Join(strings.Fields(printed.String()), " "),
					"west has 3 recovery points, from "+want.List[0].String()+" to "+want.List[2].String())
			})
		})
	}
}

func TestStatusSaysWhyNoPointsAreTaken(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*drtest.History)
		want   string
	}{
		"they are taken": {change: func(*drtest.History) {}},
		"west asks for none": {
			change: func(h *drtest.History) { h.East.AskForPoints("3x1h"); h.West.AskForPoints("0") },
		},
		"the annotation is wrong": {func(h *drtest.History) { h.West.AskForPoints("1") }, `namespace shop is "1"`},
		"only east asks for them": {
			change: func(h *drtest.History) { h.East.AskForPoints("3x1h"); h.West.AskForPoints("") },
		},
		"they are on hold": {func(h *drtest.History) { h.West.AskForPoints("hold") }, "of namespace shop is hold"},
		"the pool is too full": {want: "Add capacity", change: func(h *drtest.History) {
			setFreeSpace(h, 9)
			h.Advance("fifth")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				c.change(withThreePoints(w))
				got := w.Command().Status()["a"]
				require.Equal(t, status.Protected, got.State, got.Problems)
				if c.want == "" {
					require.Empty(t, got.Warnings)
					return
				}
				require.Len(t, got.Warnings, 1)
				require.Contains(t, got.Warnings[0], c.want)
			})
		})
	}
}
