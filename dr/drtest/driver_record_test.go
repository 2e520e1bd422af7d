package drtest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

func TestCopyWithoutTheRecordOfTheDriverIsNotProtected(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		require.NoError(t, w.withProtected("a").west.pool().RemoveObject(t.Context(), "csi.volume."+uuidOf("a")))
		require.Equal(t, []string{"the CSI driver in west has no record of it: run volume protect"},
			w.command().status()["a"].Problems)
		w.command().must(runProtect)
		require.Equal(t, recordsOf("a"), w.west.records("a"))
		require.Equal(t, status.Protected, w.command().status()["a"].State)
	})
}
