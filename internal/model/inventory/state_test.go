package inventory_test

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/internal/fixture"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func TestDaemonState(t *testing.T) {
	ip, other := netip.MustParseAddr("242.0.0.10"), netip.MustParseAddr("10.96.0.7")
	for name, c := range map[string]struct {
		change func(m *inventory.Daemon)
		want   reason.Reason
		text   string
	}{
		"all addresses are the same": {
			change: func(*inventory.Daemon) {},
			want:   reason.Reason{Code: reason.OK}, text: "advertises its global IP",
		},
		"the mon is at its ClusterIP without an export": {
			change: func(m *inventory.Daemon) {
				*m = inventory.Daemon{
					Daemon: m.Daemon, Deployed: true, Address: other, ClusterIPs: []netip.Addr{other},
				}
			},
			want: reason.Reason{Code: reason.KeepsClusterIP},
			text: "was created with its ClusterIP and keeps it until it is migrated",
		},
		"a missing export is reported before a wrong address": {
			change: func(m *inventory.Daemon) { m.Export, m.Address = inventory.Export{}, other },
			want:   reason.Reason{Code: reason.ExportMissing, Detail: "export rook-ceph/rook-ceph-mon-a"},
			text:   "has no export yet (export rook-ceph/rook-ceph-mon-a)",
		},
		"the export has another owner": {
			change: func(m *inventory.Daemon) { m.Export.Managed = false },
			want:   reason.Reason{Code: reason.ExportForeign, Detail: "ServiceExport rook-ceph/rook-ceph-mon-a"},
			text: "has an export that rook-clusterset didn't create and won't change (ServiceExport " +
				"rook-ceph/rook-ceph-mon-a)",
		},
		"the export is not Valid": {
			change: func(m *inventory.Daemon) { m.Export = fixture.WaitingExport() },
			want: reason.Reason{
				Code:   reason.ExportNotValid,
				Detail: "ServiceExport rook-ceph/rook-ceph-mon-a: AwaitingExport: awaiting aggregation on the broker",
			},
			text: "has a ServiceExport that is not Valid (ServiceExport rook-ceph/rook-ceph-mon-a: AwaitingExport: " +
				"awaiting aggregation on the broker)",
		},
		"the address was refused": {
			change: func(m *inventory.Daemon) {
				m.Export.GlobalIP, m.Export.Refused, m.Export.RefusedDetail = netip.Addr{}, reason.OutsideGlobalCIDR,
					"1.2.3.4"
			},
			want: reason.Reason{Code: reason.OutsideGlobalCIDR, Detail: "1.2.3.4"},
			text: "was given an address outside this cluster's known range of global IPs (1.2.3.4)",
		},
		"no source has an address": {
			change: func(m *inventory.Daemon) { m.Export.GlobalIP = netip.Addr{} },
			want: reason.Reason{
				Code: reason.AddressUnknown, Detail: "ServiceExport rook-ceph/rook-ceph-mon-a is Valid",
			},
			text: "has no global IP yet (ServiceExport rook-ceph/rook-ceph-mon-a is Valid)",
		},
		"the export has a new address": {
			change: func(m *inventory.Daemon) { m.Export.GlobalIP = other },
			want:   reason.Reason{Code: reason.AddressDrifted, Detail: "the export now has 10.96.0.7"},
			text:   "advertises a global IP that its export no longer has (the export now has 10.96.0.7)",
		},
		"a missing Deployment is reported before a wrong entry": {
			change: func(m *inventory.Daemon) { m.Deployed, m.Address, m.Listed = false, netip.Addr{}, other },
			want:   reason.Reason{Code: reason.NoDeployment}, text: "has no Deployment",
		},
		"the Deployment of an OSD advertises another address": {
			change: func(m *inventory.Daemon) { m.Daemon.Type, m.Daemon.ID, m.Address = rook.OSD, "0", other },
			want:   reason.Reason{Code: reason.NotAdvertised, Detail: "it advertises 10.96.0.7"},
			text:   "does not advertise its global IP (it advertises 10.96.0.7)",
		},
		"the Deployment advertises no address": {
			change: func(m *inventory.Daemon) { m.Address = netip.Addr{} },
			want:   reason.Reason{Code: reason.NotAdvertised, Detail: "it advertises no explicit address"},
			text:   "does not advertise its global IP (it advertises no explicit address)",
		},
		"Rook's list has another address": {
			change: func(m *inventory.Daemon) { m.Listed = other },
			want:   reason.Reason{Code: reason.EndpointWrong, Detail: "Rook lists 10.96.0.7"},
			text:   "is listed with a different address in Rook's mon endpoints (Rook lists 10.96.0.7)",
		},
		"Rook's list does not have the mon": {
			change: func(m *inventory.Daemon) { m.Listed = netip.Addr{} },
			want:   reason.Reason{Code: reason.EndpointWrong, Detail: "Rook lists no address"},
			text:   "is listed with a different address in Rook's mon endpoints (Rook lists no address)",
		},
		"the daemon was deleted, and its export is an orphan": {
			change: func(m *inventory.Daemon) {
				m.Deployed, m.Address, m.Listed, m.Export.OrphanedSince = false, netip.Addr{}, netip.Addr{},
					fixture.Noon
			},
			want: reason.Reason{Code: reason.Leaving, Detail: "missing since 2026-03-01T12:00:00Z"},
			text: "no longer exists, and its export will be removed after the grace period (missing since " +
				"2026-03-01T12:00:00Z)",
		},
		"Rook deleted the mon a moment ago": {
			change: func(m *inventory.Daemon) {
				m.Deployed, m.Address, m.Listed, m.ClusterIPs, m.Export.Valid = false, netip.Addr{}, netip.Addr{}, nil,
					"False"
			},
			want: reason.Reason{Code: reason.Leaving},
			text: "no longer exists, and its export will be removed after the grace period",
		},
		"the daemon was recreated": {
			change: func(m *inventory.Daemon) { m.Export.OrphanedSince = fixture.Noon },
			want:   reason.Reason{Code: reason.OK}, text: "advertises its global IP",
		},
		"the address is neither a ClusterIP nor global, although the export has the same": {
			change: func(m *inventory.Daemon) {
				m.Address, m.Export.GlobalIP, m.Listed, m.Foreign = nodeIP, nodeIP, nodeIP, true
			},
			want: reason.Reason{Code: reason.AddressForeign, Detail: "192.168.0.1"},
			text: "advertises an address that is neither its ClusterIP nor a global IP of this cluster (192.168.0.1)",
		},
		"an OSD is not in Rook's list": {
			change: func(m *inventory.Daemon) {
				m.Daemon, m.Listed = rook.Daemon{Type: rook.OSD, ID: "0"}, netip.Addr{}
			},
			want: reason.Reason{Code: reason.OK}, text: "advertises its global IP",
		},
	} {
		t.Run(name, func(t *testing.T) {
			m := inventory.Daemon{
				Daemon: fixture.MonA, Export: fixture.ReadyExport(ip.String()), Deployed: true, Address: ip, Listed: ip,
			}
			c.change(&m)
			require.Equal(t, c.want, m.State(global))
			require.Equal(t, c.text, m.State(global).String())
			require.True(t, m.State(global).Code.Known())
		})
	}
}

var global = inventory.Target{Kind: inventory.GlobalIP}

var nodeIP = netip.MustParseAddr("192.168.0.1")

func TestAddressIsForeignIfItIsNeitherAClusterIPNorGlobal(t *testing.T) {
	at := func(m inventory.Observed, address netip.Addr) inventory.Observed { m.Address = address; return m }
	old := fixture.OldMon("10.96.0.1")
	lost := old
	lost.ClusterIPs = nil
	for name, c := range map[string]struct {
		daemon inventory.Observed
		want   bool
	}{
		"a mon at its global IP":          {fixture.CreatedMon("242.0.0.1", "10.96.0.1"), false},
		"a mon at its ClusterIP":          {old, false},
		"a mon whose Service was deleted": {lost, false},
		"a mon at the address of a node":  {at(old, nodeIP), true},
		"a mon that was moved to the address of a node": {
			at(fixture.CreatedMon("242.0.0.1", "10.96.0.1"), nodeIP), true,
		},
		"a mon without an address":   {at(old, netip.Addr{}), false},
		"a mon without a Deployment": {inventory.Observed{Address: nodeIP}, false},
	} {
		t.Run(name, func(t *testing.T) {
			d := inventory.Daemon{Observed: c.daemon}
			d.SetForeign([]netip.Prefix{netip.MustParsePrefix("242.0.0.0/16")})
			require.Equal(t, c.want, d.Foreign)
		})
	}
}

// Mon a failed, and Rook replaces it with mon d.
func TestStatesDuringAFailover(t *testing.T) {
	ip := func(last byte) netip.Addr { return netip.AddrFrom4([4]byte{242, 0, 0, last}) }
	mon := func(id string, last byte) inventory.Daemon {
		return inventory.Daemon{
			Daemon:   rook.Daemon{Type: rook.Mon, ID: id, Namespace: "rook-ceph"},
			Export:   fixture.ReadyExport(ip(last).String()),
			Deployed: true, Address: ip(last),
			ClusterIPs: []netip.Addr{netip.MustParseAddr("10.96.0.7")}, Listed: ip(last),
		}
	}
	for name, c := range map[string]struct {
		change func(a, d *inventory.Daemon)
		a, d   reason.Code
	}{
		"the new mon has no global IP yet": {
			func(_, d *inventory.Daemon) {
				d.Export, d.Deployed, d.Address, d.Listed = fixture.WaitingExport(), false, netip.Addr{}, netip.Addr{}
			}, reason.MonReplacing, reason.MonReplacing,
		},
		"the new mon cannot get a global IP": {
			func(_, d *inventory.Daemon) {
				d.Export.GlobalIP, d.Export.Refused = netip.Addr{}, reason.OutsideGlobalCIDR
				d.Deployed, d.Address, d.Listed = false, netip.Addr{}, netip.Addr{}
			}, reason.MonReplacing, reason.OutsideGlobalCIDR,
		},
		"another mon has lost its Deployment": {
			func(_, d *inventory.Daemon) {
				d.Deployed, d.Address, d.Export.Advertised = false, netip.Addr{}, ip(4)
			}, reason.MonReplacing, reason.NoDeployment,
		},
		"Rook lists the new mon after its start": {
			func(_, d *inventory.Daemon) { d.Listed = netip.Addr{} }, reason.MonReplacing, reason.MonReplacing,
		},
		"Rook no longer lists the old mon": {
			func(a, _ *inventory.Daemon) { a.Listed = netip.Addr{} }, reason.MonReplacing, reason.OK,
		},
		"no mon is stopped": {
			func(a, d *inventory.Daemon) { a.Stopped, d.Listed = false, netip.Addr{} }, reason.OK, reason.EndpointWrong,
		},
		"the old mon is at its ClusterIP": {
			func(a, _ *inventory.Daemon) { a.Address = a.ClusterIPs[0] }, reason.KeepsClusterIP, reason.OK,
		},
	} {
		t.Run(name, func(t *testing.T) {
			mons := []inventory.Daemon{mon("a", 1), mon("b", 2), mon("c", 3), mon("d", 4)}
			mons[0].Stopped = true
			c.change(&mons[0], &mons[3])
			inventory.SetReplacing(mons)
			require.Equal(t, []reason.Code{c.a, reason.OK, reason.OK, c.d},
				[]reason.Code{
					mons[0].State(global).Code, mons[1].State(global).Code, mons[2].State(global).Code,
					mons[3].State(global).Code,
				})
		})
	}
}

func TestDaemonsOnTheHostNetwork(t *testing.T) {
	for _, kind := range rook.Types() {
		facts := inventory.Daemon{
			Daemon: rook.Daemon{Type: kind, ID: "1"}, Deployed: true, Rollout: inventory.Rollout{HostNetwork: true},
		}
		require.Equal(t, reason.HostNetwork, facts.State(global).Code, kind)
	}
}

func TestSkipReason(t *testing.T) {
	for name, c := range map[string]struct {
		cluster inventory.Cluster
		want    reason.Code
	}{
		"served": {inventory.Cluster{}, ""},
		"host network": {
			inventory.Cluster{HostNetwork: "x"}, reason.NetworkUnsupported,
		},
		"native multi-cluster": {inventory.Cluster{NativeMultiCluster: true}, reason.NetworkUnsupported},
		"external":             {inventory.Cluster{External: true}, reason.ExternalCluster},
		"an old Rook":          {inventory.Cluster{RookVersion: "v1.10.13"}, reason.VersionTooOld},
		"an old Ceph":          {inventory.Cluster{CephVersion: "17.2.5-0"}, reason.VersionTooOld},
		"being deleted":        {inventory.Cluster{Deleting: true}, reason.ClusterDeleting},
		"ServiceExport is not installed": {
			inventory.Cluster{Provider: inventory.Provider{LacksExportKind: true}}, reason.NoServiceExportKind,
		},
		"ServiceExport is not installed, and the cluster is external": {
			inventory.Cluster{External: true, Provider: inventory.Provider{LacksExportKind: true}},
			reason.ExternalCluster,
		},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, c.cluster.SkipReason().Code)
		})
	}
}
