package peering_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

const openWayBack = "`kubectl rook-clusterset connect west east -n rook-west --peer-namespace rook-east --pool pool " +
	"--open-way-back`"

func TestCommandsSayThatTheWayBackIsClosed(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.WithProtected("a")
		// Closing only changes the cluster that it protects.
		w.Model.West.IsClosed = true
		require.Equal(t, status.Protected, w.Command().Status()["a"].State)

		declined := w.Command().Impatient()
		require.ErrorIs(t, drtest.ToWest(declined), drtest.ErrDeclined)
		require.Contains(t, declined.Output(), openWayBack)
		w.Command().Must(drtest.ToWest)

		problems := w.Command().Status()["a"].Problems
		require.Len(t, problems, 1)
		require.Contains(t, problems[0], openWayBack)
		for name, do := range map[string]drtest.Action{
			"failback": drtest.ToEast, "resync": drtest.DiscardEast, "protect": drtest.ProtectToEast,
		} {
			c := w.Command()
			require.ErrorContains(t, do(c), openWayBack, name)
			require.Zero(t, c.Writes, name)
		}
	})
}

func TestForcedFailoverEndsWithTheCommandThatOpensTheWayBack(t *testing.T) {
	for name, isClosed := range map[string]bool{"closed": true, "open": false} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				w.WithProtected("a", "b")
				w.Model.West.IsClosed = isClosed
				w.Disaster()
				output := w.Command().Must(drtest.ForceWest)
				require.Equal(t, isClosed, strings.HasSuffix(output, "--open-way-back`\n"), output)
				require.LessOrEqual(t, strings.Count(output, "--open-way-back"), 1)
			})
		})
	}
}

func TestStatusSaysWhatThePeerCanDoToThePoints(t *testing.T) {
	converted := drtest.AccessByConnect()
	converted.WasSharedKeySeen = true
	for name, c := range map[string]struct {
		isClosed bool
		access   *rbd.PeerAccess
		want     status.PeerWrites
		warning  string
	}{
		"the way back is open":   {want: status.WritesHeaders},
		"the way back is closed": {isClosed: true, want: status.WritesNothing},
		"the pool has Rook's token": {
			access: &rbd.PeerAccess{SendingPools: []string{"pool"}, HasSharedUser: true},
			want:   status.WritesEverything, warning: "in east: warning: it uses Rook's own peer token",
		},
		"Rook's key hasn't been rotated": {
			access: &converted, want: status.WritesEverything, warning: "west: warning: a peer has seen Rook's key",
		},
	} {
		t.Run(name, func(t *testing.T) {
			drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
				h := w.WithPoints("9x1s", "a")
				h.Advance("second")
				h.Advance("third")
				w.Model.West.IsClosed, w.Model.West.Access = c.isClosed, c.access
				east, west := w.East.Cluster(nil), w.West.Cluster(nil)
				report, err := status.Read(t.Context(), w.Command().Options, east, west, 0)
				require.NoError(t, err)
				want := status.Exposure{Cluster: "west", Pool: "pool", PeerWrites: c.want}
				require.Equal(t, []status.Exposure{want}, report.Exposures)
				notes := strings.Join(report.Notes, "\n")
				require.Contains(t, notes, c.warning)
				require.Equal(t, c.warning != "", strings.Contains(notes, "Rook's"), notes)
			})
		})
	}
}

func TestProtectRefusesADataPoolThatThePeerCannotRead(t *testing.T) {
	drtest.WithModel(t, func(t *testing.T, w *drtest.World) {
		w.East.Provision("a", "a", "--data-pool=data")
		w.Model.East.Access = new(drtest.AccessByConnect())
		require.ErrorContains(t, drtest.RunProtect(w.Command()), "run connect with --data-pool data")
		require.False(t, w.East.Image("a").IsMirrored())
	})
}
