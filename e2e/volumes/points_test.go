package volumes

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAgentKeepsTheNewestPoints(t *testing.T) {
	t.Parallel()
	withCloningCeph(t, func(t *testing.T, w *world) {
		h := w.withPoints("3x1s", "a", "b")
		h.advance("second")
		third := h.advance("third")
		h.advance("fourth")
		h.advance("fifth")
		h.advance("sixth")
		for _, name := range h.names {
			require.Equal(t, 3, h.requireExactPoints(name), h.ofWest.run.output())
			oldest := w.west.pointsOf(name)[0]
			require.False(t, oldest.IsUnverified)
			require.Contains(t, w.west.readImage(oldest.Image), "third")
			require.False(t, oldest.Time.After(third))
			require.Empty(t, w.east.pointsOf(name))
		}
	})
}
