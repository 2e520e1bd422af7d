package sites

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/e2e/support/rig"
)

func TestUp(t *testing.T) {
	p := NewBuilder(t, "make sites-up", RunName, true)
	p.Run(t, p.UpSteps(os.Getenv("OLD_EAST") != ""))
}

// TestDown also removes sites whose process has crashed.
func TestDown(t *testing.T) {
	if os.Getenv(rig.EnableVariable) == "" {
		t.Skip("needs root: run make sites-down")
	}
	require.NoError(t, rig.CleanUp(RunName))
}
