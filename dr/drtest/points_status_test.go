package drtest

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

func TestStatusShowsThePoints(t *testing.T) {
	for name, c := range map[string]struct {
		change     func(*history)
		isOrphaned bool
	}{
		"all is well":             {change: func(*history) {}},
		"east is down":            {change: func(h *history) { h.disaster() }},
		"west is primary":         {change: func(h *history) { h.command().must(toWest) }},
		"the volume is released":  {change: func(h *history) { h.east.deleteClaim("a"); h.settle() }},
		"the original is deleted": {change: func(h *history) { h.east.rbd("rm pool/%s", imageOf("a")) }},
		"the volume is gone": {isOrphaned: true, change: func(h *history) {
			h.east.rbd("rm pool/%s", imageOf("a"))
			h.world.await("the copy to be deleted", func() bool { return !h.west.image("a").Exists() })
			h.east.remove(claimNamed("a"), volumeNamed("a"))
			h.west.remove(claimNamed("a"), volumeNamed("a"))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c.change(w.withThreePoints())
				run := w.command()
				report, err := status.Read(t.Context(), run.Options, w.east.cluster(run), w.west.cluster(run), 0)
				require.NoError(t, err)
				want := status.Points{Cluster: "west", List: w.west.pointsOf("a").Summaries()}
				if c.isOrphaned {
					require.Equal(t, []status.ImagePoints{
						{Points: want, Namespace: "shop", Image: "pool/" + imageOf("a")},
					}, report.OrphanedPoints)
				} else {
					require.Equal(t, []status.Points{want}, report.Volumes[0].RecoveryPoints)
					require.Empty(t, report.OrphanedPoints)
				}
				var printed bytes.Buffer
				_ = plugin.PrintStatus(&printed, &output.Flags{}, "shop", report)
				require.Contains(t, strings.Join(strings.Fields(printed.String()), " "),
					"west has 3 recovery points, from "+want.List[0].String()+" to "+want.List[2].String())
			})
		})
	}
}

func TestStatusSaysWhyNoPointsAreTaken(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*history)
		want   string
	}{
		"they are taken":          {change: func(*history) {}},
		"west asks for none":      {change: func(h *history) { h.east.askForPoints("3x1h"); h.west.askForPoints("0") }},
		"the annotation is wrong": {func(h *history) { h.west.askForPoints("1") }, `namespace shop is "1"`},
		"the agent has stopped":   {func(*history) { time.Sleep(time.Hour) }, "no volume agent is running in west"},
		"only east asks for them": {
			func(h *history) { h.east.askForPoints("3x1h"); h.west.askForPoints("") }, "Add the annotation in west",
		},
		"the pool is too full": {want: "Add capacity", change: func(h *history) {
			h.model.edit(func() { h.model.west.available = objectSize })
			h.advance("fifth")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				c.change(w.withThreePoints())
				got := w.command().status()["a"]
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
