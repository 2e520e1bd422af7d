package rbd_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/progress"
)

func TestUsageFindsTheDataOfASparseImage(t *testing.T) {
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		w.East.Provision("with-map", "with-map")
		w.East.Provision("without-map", "without-map", drtest.OnlyLayering...)
		for _, name := range []string{"with-map", "without-map"} {
			image := drtest.ImageOf(name)
			usage, err := w.East.Pool().Usage(t.Context(), image)
			require.NoError(t, err)
			require.Zero(t, usage.Bytes, name)

			// Four fifths of the objects get data, and the image then becomes eight times as large.
			w.East.Write(name, "first")
			const size = drtest.ObjectCount * drtest.ObjectSize
			w.East.RBD("resize pool/%s --size=%dK", image, 8*size>>10)
			usage, err = w.East.Pool().Usage(t.Context(), image)
			require.NoError(t, err)
			require.InEpsilon(t, size*4/5, usage.Bytes, 0.05, name)
			require.InDelta(t, 50, progress.Below(usage, size/2).Percent(), 3, name)
		}
	})
}
