//go:build linux

package drtest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// useDocumentedKeys gives both agents the caps of the chart for their own cluster, and those of connect for the other.
func (a *agents) useDocumentedKeys() {
	reader := rbd.ReaderCaps([]string{"pool"})
	for _, agent := range []*testAgent{a.ofEast, a.ofWest} {
		_, err := agent.site.Run(a.t.Context(), nil, "ceph", "auth", "get-or-create", "client."+v1alpha1.AgentName,
			"mon", "profile rbd", "osd", "profile rbd pool=pool", "mgr", "profile rbd pool=pool")
		require.NoError(a.t, err)
		_, err = agent.peer.Run(a.t.Context(), nil, "ceph", "auth", "get-or-create", "client."+v1alpha1.AgentReaderName,
			"mon", reader["mon"], "osd", reader["osd"])
		require.NoError(a.t, err)
		agent.Local = agent.site.loginAs(v1alpha1.AgentName, agent.site)
		agent.Peer = agent.site.loginAs(v1alpha1.AgentReaderName, agent.peer, rbd.RemoteVariable+"=1")
	}
}

// The sites of package plainceph have the names east and west, which the keys of the agents can't read.
func TestAgentsWorkWithTheirOwnKeysAndNamedSites(t *testing.T) {
	t.Parallel()
	withRealCeph(t, func(t *testing.T, w *world) {
		ctx, a := t.Context(), w.withVolumes("a").startAgents()
		a.useDocumentedKeys()
		sideOf := func(call rbd.Caller) *volume.Side {
			s := volume.NewInventory(volume.Cluster{RBD: func(string) rbd.Caller { return call }}).EmptySide()
			s.PoolName = "pool"
			return s
		}
		asAgent := func() volume.Pair { return volume.Pair{From: sideOf(a.ofEast.Local), To: sideOf(a.ofEast.Peer)} }
		info, err := observe.PoolInfo(ctx, asAgent().To)
		require.NoError(t, err)
		require.NotEqual(t, "west", info.Site)
		w.await("west's rbd-mirror has connected", func() bool {
			info, err := w.east.pool().MirrorInfo(ctx)
			return err == nil && info.Peers[0].MirrorUUID != ""
		})
		require.NoError(t, observe.CheckPools(ctx, asAgent()))
		require.ErrorContains(t, observe.CheckPools(ctx, volume.Pair{From: asAgent().From, To: asAgent().From}),
			"is connected to a cluster other than")

		a.await("a", status.Protected)
		requireData(t, w.east.read("a"), w.west.read("a"), "the copy")
		_, isHeard := observe.PeerReport(ctx, asAgent(), rbd.Report{Peers: []rbd.Report{{Site: "west"}}})
		require.True(t, isHeard)

		w.east.run("ceph config rm client.%s %s", rbd.PeerClient("pool"), rbd.ClientModeOption)
		a.await("a", status.Problem)
		require.Contains(t, encode(a.ofEast.status("a").Problems), "without encryption")
	})
}
