//go:build linux

package rbd_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/drtest"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func TestKeyOfTheAgentCanAskTheClientsAndReadTheBlocklist(t *testing.T) {
	t.Parallel()
	w := drtest.StartRelease(t, drtest.CloningRelease()).WithProtected("a")
	_, err := w.East.Run(t.Context(), nil, "ceph", "auth", "get-or-create", "client.agent", "mon", "profile rbd",
		"osd", "profile rbd pool=pool")
	require.NoError(t, err)
	pool := w.East.Pool()
	pool.Call = w.East.LoginAs("agent", w.East)

	before := w.East.Image("a").Newest()
	mapping, err := pool.TakeSingle(t.Context(), drtest.ImageOf("a"), true)
	require.NoError(t, err)
	require.Empty(t, mapping)
	require.Greater(t, w.East.Image("a").Newest().ID, before.ID)

	const address = "192.0.2.66:0/1"
	w.East.Exec("ceph osd blocklist add %s", address)
	listed, err := rbd.BlocklistedAddresses(t.Context(), pool.Call)
	require.NoError(t, err)
	require.Contains(t, listed, address)
}
