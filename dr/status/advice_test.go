package status_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

func TestSwappedContextsAreExplained(t *testing.T) {
	for name, do := range map[string]drtest.Action{"planned": drtest.ToEast, "forced": drtest.ForceEast} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a").Disaster()
				err := do(w.Command())
				require.ErrorContains(t, err, "comes second")
				require.ErrorContains(t, err, "with east before west")
			})
		})
	}
}

func TestStatusWithoutAToolboxOnlyListsPVCs(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		c := w.WithProtected("a").Command()
		c.Before = func(*drtest.Site, string) error { return toolbox.ErrMissing }
		report, err := status.Read(t.Context(), c.Options, w.East.Cluster(c), w.West.Cluster(c), 0)
		require.NoError(t, err)
		require.Len(t, report.Volumes, 1)
		var printed strings.Builder
		require.Error(t, plugin.PrintStatus(&printed, &output.Flags{}, "shop", report))
		require.Contains(t, printed.String(), "toolbox")
	})
}

func TestOnlyProtectedVolumesGoToARebuiltCluster(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").WithVolumes("never").West.Remove(drtest.ClaimNamed("a"), drtest.VolumeNamed("a"))
		w.Model.Edit(func() { clear(w.Model.West.Images) })
		c := w.Command().Everywhere()
		report := protect.Run(t.Context(), c.Options, w.East.Cluster(c), w.West.Cluster(c),
			protect.Options{OnlyProtected: true})
		require.NoError(t, report.Err())
		drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the new copy")
		require.True(t, w.West.Has(drtest.ClaimNamed("a")))
		require.False(t, w.East.Image("never").IsMirrored())
	})
}
