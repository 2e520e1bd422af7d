package drtest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
)

const openWayBack = "`kubectl rook-clusterset connect west east -n rook-west --peer-namespace rook-east --pool pool " +
	"--open-way-back`"

func TestCommandsSayThatTheWayBackIsClosed(t *testing.T) {
	withModel(t, func(t *testing.T, w *world) {
		w.withProtected("a")
		// Closing only changes the cluster that it protects.
		w.model.west.isClosed = true
		require.Equal(t, status.Protected, w.command().status()["a"].State)

		declined := w.command().impatient()
		require.ErrorIs(t, toWest(declined), errDeclined)
		require.Contains(t, declined.output(), openWayBack)
		w.command().must(toWest)

		problems := w.command().status()["a"].Problems
		require.Len(t, problems, 1)
		require.Contains(t, problems[0], openWayBack)
		for name, do := range map[string]action{"failback": toEast, "resync": discardEast, "protect": protectToEast} {
			c := w.command()
			require.ErrorContains(t, do(c), openWayBack, name)
			require.Zero(t, c.writes, name)
		}
	})
}

func TestForcedFailoverEndsWithTheCommandThatOpensTheWayBack(t *testing.T) {
	for name, isClosed := range map[string]bool{"closed": true, "open": false} {
		t.Run(name, func(t *testing.T) {
			withModel(t, func(t *testing.T, w *world) {
				w.withProtected("a", "b")
				w.model.west.isClosed = isClosed
				w.disaster()
				output := w.command().must(forceWest)
				require.Equal(t, isClosed, strings.HasSuffix(output, "--open-way-back`\n"), output)
				require.LessOrEqual(t, strings.Count(output, "--open-way-back"), 1)
			})
		})
	}
}

func TestStatusSaysWhatThePeerCanDoToThePoints(t *testing.T) {
	converted := accessByConnect()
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
			withModel(t, func(t *testing.T, w *world) {
				h := w.withPoints("9x1s", "a")
				h.advance("second")
				h.advance("third")
				w.model.west.isClosed, w.model.west.access = c.isClosed, c.access
				east, west := w.east.cluster(nil), w.west.cluster(nil)
				report, err := status.Read(t.Context(), w.command().Options, east, west, 0)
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
	withModel(t, func(t *testing.T, w *world) {
		w.east.provision("a", "a", "--data-pool=data")
		w.model.east.access = new(accessByConnect())
		require.ErrorContains(t, runProtect(w.command()), "run connect with --data-pool data")
		require.False(t, w.east.image("a").IsMirrored())
	})
}
