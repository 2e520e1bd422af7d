//go:build linux

package drtest

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

// traffic is the number of bytes that the OSD of a site has sent to its clients, and that it has written for them.
type traffic struct {
	Read    int `json:"op_out_bytes"`
	Written int `json:"op_in_bytes"`
}

func (s *site) traffic() traffic {
	s.t.Helper()
	out, err := s.Run(s.t.Context(), nil, "ceph", "tell", "osd.0", "perf", "dump", "osd")
	require.NoError(s.t, err)
	var counters struct{ OSD traffic }
	require.NoError(s.t, json.Unmarshal(out, &counters))
	return counters.OSD
}

// trafficOfRestore runs a command, and returns west's traffic from its request to restore an image to the next one.
func (w *world) trafficOfRestore(do action) (used traffic) {
	w.t.Helper()
	c := w.command()
	var before traffic
	c.before = func(_ *site, request string) error {
		switch strings.Fields(request)[0] {
		case "restore":
			before = w.west.traffic()
		case "reveal":
			after := w.west.traffic()
			used = traffic{after.Read - before.Read, after.Written - before.Written}
		}
		return nil
	}
	c.must(do)
	w.t.Logf("the restore has read %d bytes, and written %d", used.Read, used.Written)
	return used
}

func TestRepairOfAHalfCopiedImageOnlyTouchesWhatHasChanged(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		const largeObject, objects = 256 << 10, 64
		w.east.provision("a", "a", "--object-size=256K", "--size=16M")
		write := func(label string, first, count int) {
			changes := slices.Concat(make([]*string, first), slices.Repeat([]*string{&label}, count))
			require.NoError(t, w.east.Write(t.Context(), imageOf("a"), changes, false))
		}
		write("first", 0, objects)
		w.command().must(protectEvery("1d"))
		write("previous", 20, 2)
		w.mirror(w.east, w.west, "a")
		want := w.east.read("a")
		write("lost", 30, 10)
		require.NoError(t, w.link.Slow(t.Context()))
		w.east.snapshot("a")
		w.await("the copy has begun", func() bool { return slices.Contains(w.west.read("a"), "lost") })
		w.disaster()

		used := w.trafficOfRestore(forceWest)
		requireData(t, want, w.west.read("a"), "the volume")
		require.Less(t, used.Read, objects/2*largeObject, "both images together")
		require.InDelta(t, 2*largeObject, used.Written, largeObject/2)
	})
}

func TestBlocklistRefusesAnAddressThatClientsCanShare(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		for _, address := range []string{"192.0.2.9", "192.0.2.9:0", "192.0.2.9:0/0"} {
			require.ErrorContains(t, rbd.Blocklist(t.Context(), w.west.Call, []string{address}), "has no nonce")
		}
		areGone, err := rbd.PeersAreGone(t.Context(), w.west.Call)
		require.NoError(t, err)
		require.False(t, areGone, "east answers")

		w.withProtected("a").disaster()
		clients, err := w.west.pool().Clients(t.Context(), imageOf("a"))
		require.NoError(t, err)
		w.command().must(forceWest)
		out, err := w.west.Run(t.Context(), nil, "ceph", "osd", "blocklist", "ls")
		require.NoError(t, err)
		require.Contains(t, string(out), clients[0].Address+" ")
		require.NotContains(t, string(out), ":0/0 ")
	})
}
