package cluster

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyReleasesDiffer(t *testing.T) {
	for plugin, want := range map[string]bool{
		"v0.2.0": true, "v0.2.0-rc.1": true, "v0.1.0": false, "v0.1.0+dirty": false, "devel": false,
		"v0.0.0-20260301120000-0123456789ab": false, "v0.1.1-0.20260301120000-0123456789ab+dirty": false,
	} {
		require.Equal(t, want, Versions{Plugin: plugin, Installed: "v0.1.0"}.Differ(), plugin)
	}
}
