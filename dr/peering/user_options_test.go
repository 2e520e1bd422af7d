package peering

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

const peerUser = "client.rook-clusterset-peer-data"

func TestConnectSetsEachDefaultUnlessTheAdminHas(t *testing.T) {
	for option, ours := range map[string]string{rbd.IdleTimeoutOption: "30", rbd.ConcurrencyOption: "1"} {
		for section, want := range map[string]string{
			"client.backup": ours, "osd": ours, peerUser: "7", "client": "7", "global": "7",
		} {
			t.Run(option+" for "+section, func(t *testing.T) {
				east, west := newTestSite(t, "east"), newTestSite(t, "west")
				east.setOption(section, option, "7")

				_, err := east.plan(west, Choices{})
				require.NoError(t, err)
				require.Len(t, east.transport.Config, 1, "a dry run changes nothing")
				east.connect(west, Choices{})

				require.Equal(t, want, east.option(peerUser, option))
				require.Equal(t, ours, west.option(peerUser, option))
			})
		}
	}
}
