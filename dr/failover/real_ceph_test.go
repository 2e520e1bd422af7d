//go:build linux

package failover_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
)

func TestForceEndsAPromotionThatWasKilledAtItsLastStep(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a").Command().Must(drtest.ToWest)
		_, err := w.West.Ceph.(drtest.RealCeph).Client(t.Context(), "flag", drtest.ImageOf("a"), nil)
		require.NoError(t, err)
		require.False(t, w.West.IsMountable("a"))
		w.Command().Must(drtest.ForceWest)
		w.West.Write("a", "pod")
	})
}

func TestPlannedFailoverRepairsARangeThatWasTrimmed(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		_, err := w.WithProtected("a").East.Ceph.(drtest.RealCeph).Client(t.Context(), "trim", drtest.ImageOf("a"), nil)
		require.NoError(t, err)
		want := w.East.Read("a")
		require.Equal(t, make(drtest.Content, 8), want[:8])
		t.Log(w.Command().Must(drtest.ToWest))
		drtest.RequireData(t, want, w.West.Read("a"), "west")
	})
}

// Ceph takes no mirror snapshot in a pool that only receives.
func TestForceDuringACopyOfAOneWayMirror(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		var pool struct{ Peers []struct{ UUID string } }
		require.NoError(t, json.Unmarshal(w.West.RBD("mirror pool info pool --format=json"), &pool))
		w.West.RBD("mirror pool peer set pool %s direction rx-only", pool.Peers[0].UUID)
		want := w.WithProtected("a").East.Read("a")
		drtest.HalfCopy(w)
		require.Contains(t, w.Command().Must(drtest.ForceWest), "write the saved data back")
		drtest.RequireData(t, want, w.West.Read("a"), "the volume")
	})
}

func TestPlannedFailoverFailsIfCephHasNotChangedARole(t *testing.T) {
	t.Parallel()
	// librbd refuses to set the limit of a copy, which can have one from the time when it was primary.
	const setLimit = `import rados, rbd, struct, sys
with rados.Rados(conffile="") as cluster, cluster.open_ioctx("pool") as pool, \
        rbd.Image(pool, sys.argv[1], read_only=True) as image:
    limit = len(list(image.list_snaps())) if sys.argv[2] == "reached" else 2**64 - 1
    pool.execute("rbd_header." + image.id(), "rbd", "snapshot_set_limit", struct.pack("<Q", limit))`
	for action, limited := range map[string]func(*drtest.World) *drtest.Site{
		"demote":  func(w *drtest.World) *drtest.Site { return w.East },
		"promote": func(w *drtest.World) *drtest.Site { return w.West },
	} {
		t.Run(action, func(t *testing.T) {
			t.Parallel()
			drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
				limit := func(state string) {
					_, err := limited(w).Run(t.Context(), nil, "python3", "-c", setLimit, drtest.ImageOf("a"), state)
					require.NoError(t, err)
				}
				want := w.WithProtected("a").East.Read("a")
				c := w.Command()
				c.BeforeRequest(func(request string) bool { return strings.Contains(request, action) },
					func() { limit("reached") })
				require.ErrorContains(t, drtest.ToWest(c), "rbd snap limit clear pool/"+drtest.ImageOf("a"))
				require.NotContains(t, c.Output(), "primary in west")
				require.Equal(t, action == "demote", w.East.IsMountable("a"))

				limit("none")
				w.Command().Must(drtest.ToWest)
				require.True(t, w.West.IsMountable("a"))
				drtest.RequireData(t, want, w.West.Read("a"), "west")
			})
		})
	}
}
