package drtest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/protect"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/toolbox"
	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	plugin "github.com/rook-clusterset/rook-clusterset/plugin/volume"
)

func TestSwappedContextsAreExplained(t *testing.T) {
	for name, do := range map[string]action{"planned": toEast, "forced": forceEast} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a").disaster()
				err := do(w.command())
				require.ErrorContains(t, err, "comes second")
				require.ErrorContains(t, err, "with east before west")
			})
		})
	}
}

func TestStatusWithoutAToolboxOnlyListsPVCs(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		c := w.withProtected("a").command()
		c.before = func(*site, string) error { return toolbox.ErrMissing }
		report, err := status.Read(t.Context(), c.Options, w.east.cluster(c), w.west.cluster(c), 0)
		require.NoError(t, err)
		require.Len(t, report.Volumes, 1)
		var printed strings.Builder
		require.Error(t, plugin.PrintStatus(&printed, &output.Flags{}, "shop", report))
		require.Contains(t, printed.String(), "toolbox")
	})
}

func TestOnlyProtectedVolumesGoToARebuiltCluster(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a").withVolumes("never").west.remove(claimNamed("a"), volumeNamed("a"))
		w.model.edit(func() { clear(w.model.west.images) })
		c := w.command().everywhere()
		report := protect.Run(t.Context(), c.Options, w.east.cluster(c), w.west.cluster(c),
			protect.Options{OnlyProtected: true})
		require.NoError(t, report.Err())
		requireData(t, w.east.read("a"), w.west.read("a"), "the new copy")
		require.True(t, w.west.has(claimNamed("a")))
		require.False(t, w.east.image("never").IsMirrored())
	})
}
