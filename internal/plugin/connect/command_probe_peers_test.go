package connect

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// unmigratedMon advertises its ClusterIP, although it has a global IP.
func unmigratedMon(globalIP string) inventory.Daemon {
	d := inventory.Daemon{}
	d.Daemon, d.Deployed = rook.Daemon{Type: rook.Mon, ID: "a"}, true
	d.Address = netip.MustParseAddr("10.96.0.7")
	d.ClusterIPs = []netip.Addr{d.Address}
	d.Export.Exists, d.Export.Managed, d.Export.Valid = true, true, "True"
	d.Export.GlobalIP, _ = netip.ParseAddr(globalIP)
	return d
}

func TestOverlapIsNoticedBeforeTheMigration(t *testing.T) {
	member := func(name, globalIP string, ranges ...netip.Prefix) Member {
		return Member{Site{Name: name, ID: name}, ranges, []inventory.Daemon{unmigratedMon(globalIP)}}
	}
	wide, narrow := netip.MustParsePrefix("10.200.0.0/16"), netip.MustParsePrefix("10.200.1.0/24")
	for name, c := range map[string]struct {
		east, west Member
		overlaps   bool
	}{
		"different addresses":            {member("east", "10.200.0.1"), member("west", "10.200.1.1"), false},
		"the same address":               {member("east", "10.200.0.1"), member("west", "10.200.0.1"), true},
		"one range covers the other":     {member("east", "", wide), member("west", "", narrow), true},
		"an address in the peer's range": {member("east", "10.200.1.9"), member("west", "10.200.1.1", narrow), true},
	} {
		t.Run(name, func(t *testing.T) {
			if err := CheckDistinct(c.east, c.west); c.overlaps {
				require.ErrorContains(t, err, "overlap")
			} else {
				require.NoError(t, err)
			}
		})
	}
}

func TestProbeOfPeersNeedsAllGlobalIPs(t *testing.T) {
	for name, c := range map[string]struct {
		isEnabled     bool
		globalIP, err string
		waits         bool
	}{
		"the migration is suspended":  {true, "10.200.0.1", "", false},
		"an address is still missing": {true, "", `mon "a" in east has no global IP yet`, true},
		"the namespace isn't enabled": {false, "", "Enable it with a suspended migration", false},
	} {
		t.Run(name, func(t *testing.T) {
			snapshot := inventory.Snapshot{Enabled: c.isEnabled, Cluster: &inventory.Cluster{}}
			snapshot.Daemons = []inventory.Daemon{unmigratedMon(c.globalIP)}
			snapshot.Cluster.Settings.MigrationOff = true
			err := checkServed("east", snapshot)
			if c.err == "" {
				require.NoError(t, err)
				return
			}
			require.ErrorContains(t, err, c.err)
			require.Equal(t, c.waits, IsNotReady(err))
		})
	}
}
