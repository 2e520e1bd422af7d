//go:build linux

package failover_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// traffic is the number of bytes that the OSD of a site has sent to its clients, and that it has written for them.
type traffic struct {
	Read    int `json:"op_out_bytes"`
	Written int `json:"op_in_bytes"`
}

func trafficOf(s *drtest.Site) traffic {
	s.T.Helper()
	out, err := s.Run(s.T.Context(), nil, "ceph", "tell", "osd.0", "perf", "dump", "osd")
	require.NoError(s.T, err)
	var counters struct{ OSD traffic }
	require.NoError(s.T, json.Unmarshal(out, &counters))
	return counters.OSD
}

// trafficOfRestore runs a command, and returns west's traffic from its request to restore an image to the next one.
func trafficOfRestore(w *drtest.World, do drtest.Action) (used traffic) {
	w.T.Helper()
	c := w.Command()
	var before traffic
	c.Before = func(_ *drtest.Site, request string) error {
		switch strings.Fields(request)[0] {
		case "restore":
			before = trafficOf(w.West)
		case "reveal":
			after := trafficOf(w.West)
			used = traffic{after.Read - before.Read, after.Written - before.Written}
		}
		return nil
	}
	c.Must(do)
	w.T.Logf("the restore has read %d bytes, and written %d", used.Read, used.Written)
	return used
}

func TestRepairOfAHalfCopiedImageOnlyTouchesWhatHasChanged(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		const largeObject, objects = 256 << 10, 64
		w.East.Provision("a", "a", "--object-size=256K", "--size=16M")
		write := func(label string, first, count int) {
			changes := slices.Concat(make([]*string, first), slices.Repeat([]*string{&label}, count))
			require.NoError(t, w.East.WriteObjects(t.Context(), drtest.ImageOf("a"), changes, false))
		}
		write("first", 0, objects)
		w.Command().Must(drtest.ProtectEvery("1d"))
		write("previous", 20, 2)
		w.Mirror(w.East, w.West, "a")
		want := w.East.Read("a")
		write("lost", 30, 10)
		require.NoError(t, w.Link.Slow(t.Context()))
		w.East.Snapshot("a")
		w.Await("the copy has begun", func() bool { return slices.Contains(w.West.Read("a"), "lost") })
		w.Disaster()

		used := trafficOfRestore(w, drtest.ForceWest)
		drtest.RequireData(t, want, w.West.Read("a"), "the volume")
		require.Less(t, used.Read, objects/2*largeObject, "both images together")
		require.InDelta(t, 2*largeObject, used.Written, largeObject/2)
	})
}

func TestBlocklistRefusesAnAddressThatClientsCanShare(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		for _, address := range []string{"192.0.2.9", "192.0.2.9:0", "192.0.2.9:0/0"} {
			require.ErrorContains(t, rbd.Blocklist(t.Context(), w.West.Call, []string{address}), "has no nonce")
		}
		areGone, err := rbd.PeersAreGone(t.Context(), w.West.Call)
		require.NoError(t, err)
		require.False(t, areGone, "east answers")

		w.WithProtected("a").Disaster()
		clients, err := w.West.Pool().Clients(t.Context(), drtest.ImageOf("a"))
		require.NoError(t, err)
		w.Command().Must(drtest.ForceWest)
		out, err := w.West.Run(t.Context(), nil, "ceph", "osd", "blocklist", "ls")
		require.NoError(t, err)
		require.Contains(t, string(out), clients[0].Address+" ")
		require.NotContains(t, string(out), ":0/0 ")
	})
}
