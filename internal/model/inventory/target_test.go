package inventory_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestTargetOfADaemon(t *testing.T) {
	const own, former, clusterIP = "242.0.0.1", "242.0.0.9", "10.96.0.1"
	type asked = settings.Namespace
	cephFS, rollback, mistyped := asked{Types: []rook.Type{rook.MDS}}, asked{Rollback: true},
		asked{Mistakes: []string{""}}
	onHost := func(d *inventory.Daemon) { d.Rollout.HostNetwork = true }
	for name, c := range map[string]struct {
		kind   rook.Type
		at     string
		asked  asked
		change func(*inventory.Daemon)
		want   inventory.TargetKind
		wantIP string
		isOff  bool
	}{
		"a migrated mon":         {rook.Mon, own, asked{}, nil, inventory.GlobalIP, own, false},
		"a mon at its ClusterIP": {rook.Mon, clusterIP, asked{}, nil, inventory.GlobalIP, own, true},
		"a drifted mon":          {rook.Mon, former, asked{}, nil, inventory.GlobalIP, own, true},
		"a mon in a rollback":    {rook.Mon, own, rollback, nil, inventory.ClusterIP, clusterIP, true},
		"a mon after a rollback": {rook.Mon, clusterIP, rollback, nil, inventory.ClusterIP, clusterIP, false},
		"an OSD at its pod IP":   {rook.OSD, "", asked{}, nil, inventory.GlobalIP, own, true},
		"an OSD in a rollback":   {rook.OSD, own, rollback, nil, inventory.PodIP, "", true},
		"an OSD on the host":     {rook.OSD, "", asked{}, onHost, inventory.GlobalIP, own, true},
		"an enabled MDS":         {rook.MDS, "", cephFS, nil, inventory.GlobalIP, own, true},
		"a disabled MDS":         {rook.MDS, own, asked{}, nil, inventory.PodIP, "", true},
		"an MDS on the host":     {rook.MDS, "", cephFS, onHost, inventory.Unmanaged, "", false},
		"a mistake takes no IP":  {rook.MDS, own, mistyped, nil, inventory.GlobalIP, own, false},
		"a mistake gives no IP":  {rook.MDS, "", mistyped, nil, inventory.PodIP, "", false},
		"an unknown address moves no mon": {
			rook.Mon, own,
			asked{},
			func(d *inventory.Daemon) { d.Export.ForgetAddress() }, inventory.GlobalIP, "",
			false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := inventory.Daemon{Observed: fixture.CreatedMon(own, clusterIP)}
			d.Daemon.Type = c.kind
			d.Address = rook.AddressOrNone(c.at)
			if c.change != nil {
				c.change(&d)
			}
			cluster := inventory.Cluster{Settings: c.asked}
			want := inventory.Target{Kind: c.want, IP: rook.AddressOrNone(c.wantIP)}
			require.Equal(t, want, cluster.TargetOf(d.Observed))
			require.Equal(t, c.isOff, cluster.IsOffTarget(d))
		})
	}
}
