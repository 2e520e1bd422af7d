package inventory

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestGuardedAreTheObjectsWithAnAddressInUse(t *testing.T) {
	const export, balancer = "rook-ceph-mon-a", "rook-clusterset-mon-a"
	global, other := netip.MustParseAddr("242.0.0.1"), netip.MustParseAddr("242.0.0.2")
	clusterIP, none := netip.MustParseAddr("10.96.0.1"), netip.Addr{}
	fallbackAt := func(address netip.Addr) *corev1.Service {
		return &corev1.Service{
			Name: balancer, Annotations: map[string]string{v1alpha1.AddressAnnotation: address.String()},
		}
	}
	asOSD := func(d *Daemon) { d.Daemon, d.Listed = rook.Daemon{Type: rook.OSD, ID: "0"}, none }
	for name, c := range map[string]struct {
		edit func(*Snapshot, *Daemon)
		want []string
	}{
		"a mon at its global IP": {func(*Snapshot, *Daemon) {}, []string{export}},
		"a mon at an address of a range": {
			func(s *Snapshot, _ *Daemon) { s.Cluster.Provider.ExportPrefix = BalancerPrefix }, []string{balancer},
		},
		"a mon that has outlived its CephCluster": {
			func(s *Snapshot, _ *Daemon) { s.Cluster = nil }, []string{export, balancer},
		},
		"a stopped mon": {func(_ *Snapshot, d *Daemon) { d.Stopped = true }, []string{export}},
		"a listed mon without a Deployment": {
			func(_ *Snapshot, d *Daemon) { d.Deployed, d.Address = false, none }, []string{export},
		},
		"a replaced mon whose Deployment is left": {
			func(_ *Snapshot, d *Daemon) { d.Stopped, d.Listed = true, none }, nil,
		},
		"a mon at its ClusterIP": {func(_ *Snapshot, d *Daemon) { d.Address, d.Listed = clusterIP, clusterIP }, nil},
		"a mon that moves to its global IP": {func(_ *Snapshot, d *Daemon) {
			d.Address, d.Listed, d.Move = clusterIP, clusterIP, &Move{From: clusterIP, To: global}
		}, []string{export}},
		"a mon that moves away from it": {func(_ *Snapshot, d *Daemon) {
			d.Address, d.Listed, d.Move = clusterIP, clusterIP, &Move{From: global, To: clusterIP}
		}, []string{export}},
		"a mon on the host network": {
			func(_ *Snapshot, d *Daemon) { d.Rollout.HostNetwork, d.Export = true, Export{} }, nil,
		},
		"a mon with an export of Rook": {
			func(_ *Snapshot, d *Daemon) { d.Export = Export{Exists: true} }, []string{export},
		},
		"a mon whose new export has another address": {func(_ *Snapshot, d *Daemon) {
			d.Export.GlobalIP, d.Export.FormerIP, d.Fallback = other, global, fallbackAt(global)
		}, []string{balancer}},
		"a mon whose new export has no address": {
			func(_ *Snapshot, d *Daemon) { d.Export.GlobalIP, d.Export.FormerIP = none, global }, nil,
		},
		"a mon that has left the address of its fallback Service": {
			func(_ *Snapshot, d *Daemon) { d.Fallback = fallbackAt(other) }, []string{export},
		},
		"an OSD at its global IP": {func(_ *Snapshot, d *Daemon) { asOSD(d) }, []string{"rook-ceph-osd-0"}},
		"an OSD at its pod IP":    {func(_ *Snapshot, d *Daemon) { asOSD(d); d.Address = none }, nil},
		"an OSD that is gone": {
			func(_ *Snapshot, d *Daemon) { asOSD(d); d.Deployed, d.Address = false, none }, nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := Snapshot{Cluster: &Cluster{}, List: MonList{Mons: 3}, Daemons: []Daemon{{
				Daemon: rook.Daemon{Type: rook.Mon, ID: "a"}, Deployed: true, Address: global, Listed: global,
				ClusterIPs: []netip.Addr{clusterIP}, Export: Export{Exists: true, Managed: true, GlobalIP: global},
			}}}
			c.edit(&s, &s.Daemons[0])
			require.Equal(t, c.want, s.Guarded())
		})
	}
}
