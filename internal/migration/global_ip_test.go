package migration_test

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/migration"
	"github.com/rook-clusterset/rook-clusterset/internal/migration/method"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestMonAtItsRecordedGlobalIPIsNeverStopped(t *testing.T) {
	const right, wrong = "242.0.0.0/16", "242.9.0.0/16"
	for name, tc := range map[string]struct {
		globalRange string
		change      func(mon *inventory.Daemon)
		isStopped   bool
	}{
		"the range is right":            {globalRange: right},
		"the range is wrong":            {globalRange: wrong},
		"the range excludes only mon a": {globalRange: "242.0.0.2/31"},
		"the global IP is refused because of the range": {
			globalRange: wrong,
			change:      func(mon *inventory.Daemon) { mon.Export.Refused = reason.OutsideGlobalCIDR },
		},
		"the global IP is the ClusterIP": {
			globalRange: wrong,
			change:      func(mon *inventory.Daemon) { mon.ClusterIPs = []netip.Addr{mon.Address} },
		},
		"but a mon at an address of a node is stopped": {
			globalRange: right,
			change: func(mon *inventory.Daemon) {
				mon.Address = addr("192.168.0.1")
				mon.Listed = mon.Address
			},
			isStopped: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			in := monsDone()
			if tc.change != nil {
				tc.change(&in.Daemons[monA])
			}
			for i := range in.Daemons {
				in.Daemons[i].SetForeign([]netip.Prefix{netip.MustParsePrefix(tc.globalRange)})
			}
			step, why := migration.Next(*in)
			require.Equal(t, tc.isStopped, step.Action == method.StopMon, why.String())
			require.Equal(t, tc.isStopped, migration.MakePlan(*in).Count()[rook.Mon] > 0, "the plan has a mon")
		})
	}
}
