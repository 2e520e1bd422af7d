package health_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/health"
	"github.com/rook-clusterset/rook-clusterset/internal/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/settings"
)

func TestOnlyDaemonsThatRunAtTheirGlobalIPsCountAsThere(t *testing.T) {
	daemon := func(kind rook.Type, id string) inventory.Daemon {
		d := inventory.Daemon{Observed: fixture.CreatedMon("242.0.0.1", "10.96.0.1")}
		d.Daemon = rook.Daemon{Type: kind, ID: id}
		d.Listed = d.Address
		return d
	}
	stopped, onHost := daemon(rook.Mon, "b"), daemon(rook.Mgr, "a")
	stopped.Stopped = true
	onHost.Rollout.HostNetwork = true
	successor := inventory.Daemon{Observed: inventory.Observed{Daemon: rook.Daemon{Type: rook.Mon, ID: "c"}}}
	daemons := []inventory.Daemon{daemon(rook.Mon, "a"), stopped, successor, daemon(rook.OSD, "0"), onHost}
	inventory.SetReplacing(daemons)
	cluster := &inventory.Cluster{Settings: settings.Namespace{Types: []rook.Type{rook.Mgr}}}

	snapshot := inventory.Snapshot{Enabled: true, Cluster: cluster, Daemons: daemons}
	total, atGlobalIPs := health.Diagnose(health.Input{Snapshot: snapshot}).Count()
	require.Equal(t, 4, total)
	require.Equal(t, 2, atGlobalIPs)
}
