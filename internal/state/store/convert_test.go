package store

import (
	"encoding/json"
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestRecordRoundTrip(t *testing.T) {
	at := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	ip, other := netip.MustParseAddr("242.0.0.1"), netip.MustParseAddr("242.0.0.2")
	clusterIP := netip.MustParseAddr("10.96.0.1")
	for name, c := range map[string]struct {
		daemon string
		record inventory.Record
		// detailed is true if more than the address is stored.
		detailed bool
	}{
		"an OSD that advertises its global IP": {"rook-ceph-osd-7", inventory.Record{GlobalIP: ip}, false},
		"a mon that advertises its global IP": {
			"rook-ceph-mon-a", inventory.Record{GlobalIP: ip, Advertised: ip}, false,
		},
		"a mon that keeps its ClusterIP": {
			"rook-ceph-mon-a", inventory.Record{GlobalIP: ip, Advertised: clusterIP}, true,
		},
		"a new mon with a global IP": {"rook-ceph-mon-a", inventory.Record{GlobalIP: ip}, true},
		"a mon whose sources report another address": {
			"rook-ceph-mon-a", inventory.Record{GlobalIP: other, Advertised: ip}, true,
		},
		"a refused address": {
			"rook-ceph-osd-7",
			inventory.Record{Refused: reason.OutsideGlobalCIDR, RefusedDetail: "243.0.0.1: a detail"},
			true,
		},
		"an export without a daemon is an orphan": {
			"rook-ceph-osd-7", inventory.Record{GlobalIP: ip, OrphanedSince: at}, true,
		},
		"a mon that Rook will replace": {
			"rook-ceph-mon-a",
			inventory.Record{
				Advertised: ip, Migration: inventory.Migration{Since: at, Generation: 3, Newest: "c", Undone: 1},
			},
			true,
		},
		"an OSD that will get its address": {
			"rook-ceph-osd-7", inventory.Record{GlobalIP: ip, Asked: inventory.AddressChange{For: ip, At: at}}, true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			var status v1alpha1.CephClusterAddressesStatus
			AddRecord(&status, c.daemon, c.record)
			text, err := json.Marshal(status)
			require.NoError(t, err)
			var read v1alpha1.CephClusterAddressesStatus
			require.NoError(t, json.Unmarshal(text, &read))
			require.Equal(t, map[string]inventory.Record{c.daemon: c.record}, RecordsOf(read))
			require.Equal(t, c.detailed, len(read.Details) > 0)
		})
	}
}

// A DNS server can return thousands of addresses, and the message would list all.
func TestLongMessageIsShortened(t *testing.T) {
	var status v1alpha1.CephClusterAddressesStatus
	AddRecord(&status, "rook-ceph-osd-7",
		inventory.Record{Refused: reason.SourcesDisagree, RefusedDetail: strings.Repeat("242.0.0.1, ", 4000)})
	read := RecordsOf(status)["rook-ceph-osd-7"]
	require.Equal(t, reason.SourcesDisagree, read.Refused)
	require.Contains(t, read.RefusedDetail, "242.0.0.1, 242.0.0.1")
	require.Less(t, len(read.RefusedDetail), 5000)
}

func TestInvalidEntriesOfAStatusAreIgnored(t *testing.T) {
	status := v1alpha1.CephClusterAddressesStatus{
		Daemons: map[string]string{"osd-1": "nowhere", "rgw-a": "242.0.0.1", "osd-2": "242.0.0.2"},
		Details: map[string]v1alpha1.DaemonDetails{
			"osd-3": {New: true, Refused: "no_such_code", RefusedDetail: "x"}, "x": {New: true},
		},
	}
	require.Equal(t, map[string]inventory.Record{
		"rook-ceph-osd-2": {GlobalIP: netip.MustParseAddr("242.0.0.2")},
		"rook-ceph-osd-3": {New: true},
	}, RecordsOf(status))
}

// etcd accepts 1.5 MiB, and each write sends the whole object to all watches.
func TestStatusOfFiveThousandOSDsIsSmall(t *testing.T) {
	var status v1alpha1.CephClusterAddressesStatus
	for i := range 5000 {
		ip := netip.AddrFrom4([4]byte{242, 100, byte(100 + i/256), byte(i)})
		AddRecord(&status, fmt.Sprintf("rook-ceph-osd-%d", i), inventory.Record{GlobalIP: ip})
	}
	text, err := json.Marshal(status)
	require.NoError(t, err)
	t.Logf("%d bytes", len(text))
	require.Less(t, len(text), 250_000)
}

func TestStatusFitsIntoEtcdWhenAllOSDsAreRefused(t *testing.T) {
	status := v1alpha1.CephClusterAddressesStatus{Unhealthy: map[string]reason.Code{}}
	codes := []reason.Code{reason.NoAnswer, reason.GlobalIPNotAllocated, reason.LoadBalancerUnsuitable}
	for i := range 5000 {
		name, code := fmt.Sprintf("rook-ceph-osd-%d", i), codes[i%len(codes)]
		ip := netip.AddrFrom4([4]byte{242, 100, byte(100 + i/256), byte(i)})
		AddRecord(&status, name, inventory.Record{
			GlobalIP: ip, FormerIP: ip, Asked: inventory.AddressChange{For: ip, At: time.Now()},
			Refused: code, RefusedDetail: strings.Repeat("<", reason.MaxDetail),
		})
		status.Unhealthy[Key(name)] = code
		status.Guarded = append(status.Guarded, name)
	}
	text, err := json.Marshal(status)
	require.NoError(t, err)
	t.Logf("%d bytes", len(text))
	require.Less(t, len(text), 1_500_000)
	for i := range codes {
		require.NotEmpty(t, status.Details[fmt.Sprint("osd-", i)].RefusedDetail)
	}
}
