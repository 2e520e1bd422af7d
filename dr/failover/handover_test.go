package failover_test

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/ending"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

func TestNamespaceIsOnlyReadyWithAllItsProtectedPVCs(t *testing.T) {
	for name, c := range map[string]struct {
		do      drtest.Action
		hook    ending.Hook
		command string
	}{
		"planned": {drtest.ToWest, ending.Planned("east", "west"), "failover east west -n shop --all`"},
		"forced":  {drtest.ForceWest, ending.Forced("east", "west"), "failover east west -n shop b --force`"},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a", "b", "released", "wiki/other")
				w.East.DeleteClaim("released")
				w.ProtectAll()
				a, b := w.East.Read("a"), w.East.Read("b")
				if name == "forced" {
					w.Disaster()
				}
				first := w.Command("a")
				require.Contains(t, first.Must(c.do), "namespace shop isn't ready in west without these PVCs: b. ")
				require.Contains(t, first.Output(), c.command)
				require.NotContains(t, first.Output(), "is ready")
				last := ending.Of(first.Options, first.Report, c.hook).Words
				require.Contains(t, last, "Namespace shop isn't ready in west")
				require.NotContains(t, last, "tart the applications")
				require.False(t, w.West.IsMountable("b"))

				second := w.Command("b")
				require.Contains(t, second.Must(c.do), "Namespace shop is ready in west")
				require.Contains(t, ending.Of(second.Options, second.Report, c.hook).Words, "tart the applications")
				w.West.RequireUsable("a", a)
				w.West.RequireUsable("b", b)
			})
		})
	}
}

func TestRefusedVolumeKeepsItsNamespaceFromBeingReady(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a", "b", "wiki/other")
		want := w.East.Read("a")
		w.East.RunPod("b")
		c := w.Command().Everywhere()
		require.True(t, obstacle.IsRefused(drtest.ForceWest(c)))
		require.Contains(t, c.Output(), "namespace shop isn't ready in west without these PVCs: b. ")
		require.Contains(t, c.Output(), "Namespace wiki is ready in west")
		require.Equal(t, []string{"shop"}, c.Report.Unready)
		w.West.RequireUsable("a", want)
	})
}

func TestRestoreAndStatusSayThatANamespaceIsSplit(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		h := w.WithPoints("3x1s", "a", "b")
		at := h.Advance("good")
		want := w.East.Read("a")
		h.Advance("mistake")
		w.Command("b").Must(drtest.ToWest)
		text := w.Command("a").Must(drtest.RestoreAsOf(at))
		require.Contains(t, text, "namespace shop isn't ready in east without these PVCs: b. ")
		require.Contains(t, text, "volume failover west east -n shop --all`")
		require.NotContains(t, text, "you can start")
		w.East.RequireUsable("a", want)

		show := func(format string) string {
			var printed bytes.Buffer
			_ = plugin.PrintStatus(&printed, &output.Flags{Format: format}, "shop", w.Statuses())
			return output.OneLine(printed.String())
		}
		require.Contains(t, show(""), "Namespace shop is split between the clusters.")
		require.Contains(t, show(""), "primary in east (a), and others in west (b).")
		require.Contains(t, show("json"),
			`"splitNamespaces": [ { "namespace": "shop", "claims": { "east": [ "a" ], "west": [ "b" ] } } ]`)
		w.Command().Must(drtest.ToEast)
		require.NotContains(t, show("")+show("json"), "split")
	})
}
