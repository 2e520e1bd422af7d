package status

import (
	"net/netip"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/network/reach"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func osdsAtGlobalIPs(count int) (snapshot inventory.Snapshot) {
	address := netip.MustParseAddr("242.0.0.0")
	for id := range count {
		address = address.Next()
		osd := inventory.Observed{
			Daemon: rook.Daemon{Type: rook.OSD, ID: strconv.Itoa(id)}, Deployed: true, Address: address,
		}
		osd.Export.GlobalIP = address
		snapshot.Daemons = append(snapshot.Daemons, inventory.Daemon{Observed: osd})
	}
	return snapshot
}

func afterRounds(t *testing.T, snapshot inventory.Snapshot, verdicts ...reach.Verdict) Routes {
	t.Helper()
	routes := Routes{}
	for _, verdict := range verdicts {
		routes = routes.nextRound(snapshot)
		due := routes.due()
		require.LessOrEqual(t, len(due), 64, "checks in one round")
		for _, route := range due {
			routes.add(map[reach.Route]reach.Result{route: {Verdict: verdict}})
		}
	}
	return routes
}

func TestEachOfManyDaemonsIsCheckedInTurn(t *testing.T) {
	routes := afterRounds(t, osdsAtGlobalIPs(1000), slices.Repeat([]reach.Verdict{reach.Fails}, 64)...)
	require.Len(t, routes.unreachable(nil), 1000)
}

func TestUnreachableDaemons(t *testing.T) {
	reported := map[string]reason.Code{"osd-0": reason.DaemonUnreachable}
	for name, c := range map[string]struct {
		stored   map[string]reason.Code
		verdicts []reach.Verdict
		want     int
	}{
		"one failure":                      {nil, []reach.Verdict{reach.Fails}, 0},
		"two failures":                     {nil, []reach.Verdict{reach.Fails, reach.Fails}, 1},
		"a standby mgr or a NetworkPolicy": {nil, []reach.Verdict{reach.Unknown, reach.Unknown}, 0},
		"a new leader has no result":       {reported, nil, 1},
		"a new leader fails once":          {reported, []reach.Verdict{reach.Fails}, 1},
		"the leader goes blind": {
			nil, []reach.Verdict{reach.Fails, reach.Fails, reach.Unknown, reach.Unknown}, 1,
		},
		"a new leader is blind":         {reported, []reach.Verdict{reach.Unknown, reach.Unknown}, 1},
		"the failures are not in a row": {nil, []reach.Verdict{reach.Fails, reach.Unknown, reach.Fails}, 0},
		"it works again":                {reported, []reach.Verdict{reach.Fails, reach.Fails, reach.Works}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			require.Len(t, afterRounds(t, osdsAtGlobalIPs(1), c.verdicts...).unreachable(c.stored), c.want)
		})
	}
}

func TestNewAddressesAreCheckedWhateverTheMigrationWaitsFor(t *testing.T) {
	mon := inventory.Observed{
		Daemon: rook.Daemon{Type: rook.Mon, ID: "a"}, Deployed: true, Address: netip.MustParseAddr("10.96.0.1"),
		Port: 3300, Export: inventory.Export{Managed: true, Valid: "True"},
	}
	mon.ClusterIPs, mon.Export.GlobalIP = []netip.Addr{mon.Address}, netip.MustParseAddr("242.0.0.1")
	snapshot := inventory.Snapshot{Daemons: []inventory.Daemon{{Observed: mon}}}
	for name, c := range map[string]struct {
		verdicts     []reach.Verdict
		before, want bool
	}{
		"one failure":                {[]reach.Verdict{reach.Fails}, false, false},
		"two failures":               {[]reach.Verdict{reach.Fails, reach.Fails}, false, true},
		"the mon has died since":     {[]reach.Verdict{reach.Unknown}, true, true},
		"a new leader has no result": {nil, true, true},
		"the route has been fixed":   {[]reach.Verdict{reach.Works}, true, false},
	} {
		t.Run(name, func(t *testing.T) {
			in := Input{Snapshot: snapshot, Routes: afterRounds(t, snapshot, c.verdicts...)}
			var before, after v1alpha1.CephClusterAddressesStatus
			before.NewAddressesUnreachable = c.before
			after.Migration = &v1alpha1.MigrationStatus{Reason: reason.CephUnhealthy}
			require.Equal(t, c.want, in.areNewAddressesUnreachable(before, after))
			require.Empty(t, in.Routes.unreachable(nil), "no client uses this address yet")
		})
	}
}
