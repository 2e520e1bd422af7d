//go:build linux

package agent_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/observe"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/dr/status"
	"github.com/rook-clusterset/rook-clusterset/dr/volume"
)

// useDocumentedKeys gives both agents the caps of the chart for their own cluster, and those of connect for the other.
func useDocumentedKeys(a *drtest.Agents) {
	reader := rbd.ReaderCaps([]string{"pool"})
	for _, agent := range []*drtest.Agent{a.OfEast, a.OfWest} {
		_, err := agent.Site.Run(a.T.Context(), nil, "ceph", "auth", "get-or-create", "client."+v1alpha1.AgentName,
			"mon", "profile rbd", "osd", "profile rbd pool=pool", "mgr", "profile rbd pool=pool")
		require.NoError(a.T, err)
		_, err = agent.PeerSite.Run(a.T.Context(), nil, "ceph", "auth", "get-or-create",
			"client."+v1alpha1.AgentReaderName, "mon", reader["mon"], "osd", reader["osd"])
		require.NoError(a.T, err)
		agent.Local = agent.Site.LoginAs(v1alpha1.AgentName, agent.Site)
		agent.Peer = agent.Site.LoginAs(v1alpha1.AgentReaderName, agent.PeerSite, rbd.RemoteVariable+"=1")
	}
}

// The sites of package plainceph have the names east and west, which the keys of the agents can't read.
func TestAgentsWorkWithTheirOwnKeysAndNamedSites(t *testing.T) {
	t.Parallel()
	drtest.WithRealCeph(t, func(t *testing.T, w *drtest.World) {
		ctx, a := t.Context(), w.WithVolumes("a").StartAgents()
		useDocumentedKeys(a)
		sideOf := func(call rbd.Caller) *volume.Side {
			s := volume.NewInventory(volume.Cluster{RBD: func(string) rbd.Caller { return call }}).EmptySide()
			s.PoolName = "pool"
			return s
		}
		asAgent := func() volume.Pair { return volume.Pair{From: sideOf(a.OfEast.Local), To: sideOf(a.OfEast.Peer)} }
		info, err := observe.PoolInfo(ctx, asAgent().To)
		require.NoError(t, err)
		require.NotEqual(t, "west", info.Site)
		w.Await("west's rbd-mirror has connected", func() bool {
			info, err := w.East.Pool().MirrorInfo(ctx)
			return err == nil && info.Peers[0].MirrorUUID != ""
		})
		require.NoError(t, observe.CheckPools(ctx, asAgent()))
		require.ErrorContains(t, observe.CheckPools(ctx, volume.Pair{From: asAgent().From, To: asAgent().From}),
			"is connected to a cluster other than")

		a.Await("a", status.Protected)
		drtest.RequireData(t, w.East.Read("a"), w.West.Read("a"), "the copy")
		_, isHeard := observe.PeerReport(ctx, asAgent(), rbd.Report{Peers: []rbd.Report{{Site: "west"}}})
		require.True(t, isHeard)

		w.East.Exec("ceph config rm client.%s %s", rbd.PeerClient("pool"), rbd.ClientModeOption)
		a.Await("a", status.Problem)
		require.Contains(t, drtest.Encode(a.OfEast.Status("a").Problems), "without encryption")
	})
}
