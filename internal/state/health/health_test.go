package health_test

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/settings"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/internal/state/health"
	"github.com/rook-clusterset/rook-clusterset/resolver/services"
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
	successor := inventory.Daemon{Daemon: rook.Daemon{Type: rook.Mon, ID: "c"}}
	daemons := []inventory.Daemon{daemon(rook.Mon, "a"), stopped, successor, daemon(rook.OSD, "0"), onHost}
	inventory.SetReplacing(daemons)
	cluster := &inventory.Cluster{Settings: settings.Namespace{Types: []rook.Type{rook.Mgr}}}

	snapshot := inventory.Snapshot{Enabled: true, Cluster: cluster, Daemons: daemons}
	total, atGlobalIPs := health.Diagnose(health.Input{Snapshot: snapshot}).Count()
	require.Equal(t, 4, total)
	require.Equal(t, 2, atGlobalIPs)
}

func TestLostAddressesThatCostTheQuorumComeFirst(t *testing.T) {
	type change = func(*inventory.Daemon)
	intact := func(*inventory.Daemon) {}
	drifted := func(d *inventory.Daemon) { d.Export.GlobalIP = netip.MustParseAddr("242.0.0.99") }
	unexported := func(d *inventory.Daemon) {
		d.Export = inventory.Export{FormerIP: d.Address}
	}
	unrecorded := func(d *inventory.Daemon) { d.Export.Record = inventory.Record{} }
	withFallback := func(d *inventory.Daemon) {
		unexported(d)
		d.Fallback = services.NewBalancer(d.Daemon, inventory.Cluster{},
			services.Balancer{App: inventory.FallbackApp, Address: d.Address, Class: v1alpha1.RoutedClass})
		d.Fallback.Status.LoadBalancer.Ingress = []corev1.LoadBalancerIngress{{IP: d.Address.String()}}
	}
	driftedAndMoving := func(d *inventory.Daemon) {
		drifted(d)
		d.Move = &inventory.Move{Mon: d.Daemon.ID, From: d.Address, To: d.Export.GlobalIP}
	}
	leavingItsClusterIP := func(d *inventory.Daemon) {
		d.Address, d.Listed = d.ClusterIPs[0], d.ClusterIPs[0]
		d.Move = &inventory.Move{Mon: d.Daemon.ID, From: d.Address, To: d.Export.GlobalIP}
	}
	for name, c := range map[string]struct {
		mons         []change
		isEndangered bool
	}{
		"two of three have other addresses":   {[]change{drifted, intact, drifted}, true},
		"two of three have no export":         {[]change{unexported, unexported, intact}, true},
		"two of four have other addresses":    {[]change{drifted, drifted, intact, intact}, true},
		"one of three has another address":    {[]change{drifted, intact, intact}, false},
		"a fallback Service keeps the quorum": {[]change{unexported, withFallback, intact}, false},
		"one of the two is still moving away": {[]change{driftedAndMoving, drifted, intact}, true},
		"another mon is only being migrated":  {[]change{leavingItsClusterIP, drifted, intact}, false},
		"only the records are lost":           {[]change{unrecorded, unrecorded, unrecorded}, false},
	} {
		t.Run(name, func(t *testing.T) {
			snapshot := inventory.Snapshot{Enabled: true, Cluster: &inventory.Cluster{}}
			for i, apply := range c.mons {
				d := inventory.Daemon{Observed: fixture.CreatedMon("242.0.0.1", "10.96.0.1")}
				d.Daemon = rook.Daemon{Type: rook.Mon, ID: string(rune('a' + i))}
				d.Listed = d.Address
				apply(&d)
				snapshot.Daemons = append(snapshot.Daemons, d)
			}
			cause := health.Diagnose(health.Input{Snapshot: snapshot}).Cause()
			require.Equal(t, c.isEndangered, cause.Code == reason.QuorumEndangered, cause)
			if c.isEndangered {
				require.Contains(t, cause.Remedy.Words, "Don't restart or replace any mon. Restore the lost addresses")
			}
		})
	}
}

func TestOSDOfABatchCountsOnceItIsBack(t *testing.T) {
	for isAvailable, want := range map[bool]int{false: 0, true: 1} {
		osd := inventory.Daemon{Observed: fixture.CreatedMon("242.0.0.1", "10.96.0.1")}
		osd.Daemon = rook.Daemon{Type: rook.OSD, ID: "0"}
		osd.Export.Asked = inventory.AddressChange{For: osd.Address, Stage: inventory.Marked}
		osd.Rollout.Available = isAvailable
		snapshot := inventory.Snapshot{Enabled: true, Cluster: &inventory.Cluster{}, Daemons: []inventory.Daemon{osd}}
		diagnosis := health.Diagnose(health.Input{Snapshot: snapshot})
		require.Equal(t, reason.DaemonRestarts, diagnosis.Daemons[0].Code)
		_, atGlobalIPs := diagnosis.Count()
		require.Equal(t, want, atGlobalIPs)
	}
}
