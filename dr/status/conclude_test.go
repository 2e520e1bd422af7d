package status_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

// requireSameAnswer runs a command for the PVC a, and compares its last word with that of volume status.
func requireSameAnswer(a *drtest.Agents, do drtest.Action) status.State {
	a.T.Helper()
	c := a.Command("a")
	err := do(c)
	s := a.Command().Everywhere().Status()["a"]
	require.Equal(a.T, s.State == status.Protected, strings.Contains(c.Output(), "a: protected: "),
		"error: %v\n%s\n%s", err, c.Output(), drtest.Encode(s))
	if strings.Contains(c.Output(), "a: mirrored, but not protected yet: ") {
		require.NoError(a.T, err)
		for _, problem := range s.Problems {
			require.Contains(a.T, c.Output(), problem)
		}
	}
	return s.State
}

func TestProtectAndStatusGiveOneAnswer(t *testing.T) {
	for _, faults := range []map[string]fault{
		faultsOfObjects(), faultsOfTheGuard(), faultsOfCeph(), faultsOfEncryption(),
	} {
		for name, f := range faults {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				drtest.WithModel(t, func(_ *testing.T, w *drtest.World) {
					requireSameAnswer(afterFault(w, f, !f.isHealed), drtest.RunProtect)
				})
			})
		}
	}
}

func TestFirstProtectAndStatusGiveOneAnswer(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		a := afterFault(w, fault{cause: func(*drtest.Agents) {}}, true)
		c := a.WithVolumes("new").Command("new")
		require.Contains(t, c.Must(drtest.RunProtect), "new: protected: ")
		require.Equal(t, status.Protected, a.Command().Status()["new"].State)
	})
}

func TestResyncAndStatusGiveOneAnswer(t *testing.T) {
	for want, f := range map[status.State]fault{
		status.Protected: faultsOfObjects()["nothing"],
		status.Problem:   faultsOfEncryption()["the way back isn't encrypted"],
	} {
		t.Run(string(want), func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				a := afterFault(w, f, true)
				drtest.SplitBrain(w)
				kept := w.West.Read("a")
				require.Equal(t, want, requireSameAnswer(a, drtest.DiscardEast))
				drtest.RequireData(t, kept, w.East.Read("a"), "the new copy")
			})
		})
	}
}
