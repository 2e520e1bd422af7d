package iprange

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestPlanCountsTheAddresses(t *testing.T) {
	deployed := func(kind rook.Type, id string) inventory.Daemon {
		return inventory.Daemon{Daemon: rook.Daemon{Type: kind, ID: id}, Deployed: true}
	}
	const begin = "In the range 10.200.1.0/26, the cluster needs 4 of the 10 addresses for mons (including a spare " +
		"for failover), 1 of the 21 for mgrs and MDS daemons, and "
	for name, c := range map[string]struct{ highestOSD, want, shortage string }{
		"all fit": {"31", begin + "32 of the 32 for OSDs. It uses 6 LoadBalancer Services.", ""},
		"an ID is too high": {
			"32", begin + "33 of the 32 for OSDs. It uses 6 LoadBalancer Services.",
			"The OSDs need 33 addresses, but the range 10.200.1.0/26 only has 32 for them. Widen it in the " +
				"rook-clusterset.io/cidr annotation of the namespace.",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := inventory.Snapshot{
				Cluster: &inventory.Cluster{MonCount: 3, Settings: settings.Namespace{Types: []rook.Type{rook.Mgr}}},
				Daemons: []inventory.Daemon{
					deployed(rook.Mon, "a"), deployed(rook.Mgr, "a"), deployed(rook.OSD, "0"),
					deployed(rook.OSD, c.highestOSD),
					{Daemon: rook.Daemon{Type: rook.OSD, ID: "99"}},
				},
			}
			p := &Provider{layout: layout{Prefix: netip.MustParsePrefix("10.200.1.0/26")}}
			require.Equal(t, c.want, p.Usage(s).String())
			require.Equal(t, c.shortage, p.Usage(s).Shortage())
			require.Contains(t, (&Provider{}).Usage(s).String(), "OSDs, but the namespace doesn't have a valid range")
		})
	}
}
