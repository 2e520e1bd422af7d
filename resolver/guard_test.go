package resolver_test

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

func TestGuard(t *testing.T) {
	addr, prefix := netip.MustParseAddr, netip.MustParsePrefix
	member := resolver.Membership{
		ClusterID:   "cluster-a",
		GlobalCIDRs: []netip.Prefix{prefix("242.0.0.0/16"), prefix("242.5.0.0/24")},
		PeerCIDRs: map[string][]netip.Prefix{
			"cluster-b": {prefix("242.1.0.0/16")},
			"cluster-c": {prefix("242.2.0.0/16"), prefix("fd00:2::/32")},
		},
	}
	request := resolver.Request{
		Namespace:  "rook-ceph",
		Name:       "rook-ceph-mon-a",
		ClusterIPs: []netip.Addr{addr("10.96.7.1"), addr("fd00:96::7"), addr("::ffff:10.96.7.2")},
	}
	tests := []struct {
		name        string
		ip          netip.Addr
		member      resolver.Membership
		code        reason.Code
		particulars []string
	}{
		{name: "an address in the range of this cluster is allowed", ip: addr("242.0.255.253"), member: member},
		{name: "an address in the second range of this cluster is allowed", ip: addr("242.5.0.1"), member: member},
		{
			name: "an IPv4-mapped address in the range of this cluster is allowed", ip: addr("::ffff:242.0.0.1"),
			member: member,
		},
		{name: "a public address is allowed if the range is unknown", ip: addr("8.8.4.4")},
		{name: "a public IPv6 address is allowed if the range is unknown", ip: addr("2a00:1450::7")},
		{name: "an address in Globalnet's default range is allowed if the range is unknown", ip: addr("242.0.0.7")},
		{
			name: "a special-purpose address is allowed in the range of --global-cidr", ip: addr("198.51.100.7"),
			member: resolver.Membership{GlobalCIDRs: []netip.Prefix{prefix("198.51.100.0/24")}},
		},
		{
			name: "a link-local address is allowed in the range of --global-cidr", ip: addr("169.254.7.7"),
			member: resolver.Membership{GlobalCIDRs: []netip.Prefix{prefix("169.254.0.0/16")}},
		},
		{
			name: "a loopback address is rejected in the range of --global-cidr", ip: addr("127.0.0.7"),
			member: resolver.Membership{GlobalCIDRs: []netip.Prefix{prefix("0.0.0.0/0")}},
			code:   reason.OutsideGlobalCIDR, particulars: []string{"loopback"},
		},
		{
			name: "an invalid address is rejected", member: member,
			code: reason.OutsideGlobalCIDR,
		},
		{
			name: "the ClusterIP of the Service is rejected", ip: addr("10.96.7.1"), member: member,
			code: reason.ServiceAddress, particulars: []string{"10.96.7.1", "ClusterIP"},
		},
		{
			name: "the IPv4-mapped ClusterIP of the Service is rejected", ip: addr("::ffff:10.96.7.1"),
			code: reason.ServiceAddress, particulars: []string{"10.96.7.1"},
		},
		{
			name: "the ClusterIP is rejected if the Service has it as IPv4-mapped", ip: addr("10.96.7.2"),
			code: reason.ServiceAddress, particulars: []string{"10.96.7.2"},
		},
		{
			name: "the second ClusterIP of the Service is rejected", ip: addr("fd00:96::7"),
			code: reason.ServiceAddress, particulars: []string{"fd00:96::7"},
		},
		{
			name: "an address outside of the ranges of this cluster is rejected", ip: addr("243.0.0.1"), member: member,
			code:        reason.OutsideGlobalCIDR,
			particulars: []string{"243.0.0.1", "242.0.0.0/16, 242.5.0.0/24", "another cluster"},
		},
		{
			name: "an IPv6 address is rejected if only IPv4 ranges are known", ip: addr("2001:db8::7"), member: member,
			code: reason.OutsideGlobalCIDR, particulars: []string{"2001:db8::7"},
		},
		{
			name: "an address in the range of a peer is rejected, and the message names the peer",
			ip:   addr("242.1.3.4"), member: member,
			code:        reason.OutsideGlobalCIDR,
			particulars: []string{"242.1.3.4", "242.1.0.0/16", "cluster-b", "cluster-a", "--cluster-id"},
		},
		{
			name: "an IPv6 address in the range of a peer is rejected", ip: addr("fd00:2::1"), member: member,
			code: reason.OutsideGlobalCIDR, particulars: []string{"cluster-c"},
		},
		{
			name: "an address of a peer is rejected if --global-cidr includes the range of the peer",
			ip:   addr("242.1.3.4"),
			member: resolver.Membership{
				GlobalCIDRs: []netip.Prefix{prefix("242.0.0.0/8")},
				PeerCIDRs:   member.PeerCIDRs,
			},
			code: reason.OutsideGlobalCIDR, particulars: []string{"this cluster's ID is unknown"},
		},
		{
			name: "an address is rejected if it is in the IPv4-mapped range of a peer", ip: addr("242.1.3.4"),
			member: resolver.Membership{
				PeerCIDRs: map[string][]netip.Prefix{"cluster-b": {netip.PrefixFrom(addr("::ffff:242.1.0.0"), 112)}},
			},
			code: reason.OutsideGlobalCIDR, particulars: []string{"cluster-b", "242.1.0.0/16"},
		},
		{
			name: "an address in the range of this cluster is allowed if a peer has a wider range",
			ip:   addr("242.0.3.4"),
			member: resolver.Membership{
				GlobalCIDRs: []netip.Prefix{prefix("242.0.0.0/16")},
				PeerCIDRs:   map[string][]netip.Prefix{"cluster-b": {prefix("0.0.0.0/0")}},
			},
		},
		{
			name: "an address in the range of this cluster is allowed if a peer has the same range",
			ip:   addr("242.0.3.4"),
			member: resolver.Membership{
				GlobalCIDRs: []netip.Prefix{prefix("242.0.0.0/16")},
				PeerCIDRs:   map[string][]netip.Prefix{"cluster-b": {prefix("242.0.0.0/16")}},
			},
		},
		{
			name: "0.0.0.0 is rejected", ip: addr("0.0.0.0"), code: reason.OutsideGlobalCIDR,
			particulars: []string{"unspecified"},
		},
		{name: ":: is rejected", ip: addr("::"), code: reason.OutsideGlobalCIDR, particulars: []string{"unspecified"}},
		{
			name: "127.0.0.1 is rejected", ip: addr("127.0.0.1"), code: reason.OutsideGlobalCIDR,
			particulars: []string{"loopback"},
		},
		{
			name: "IPv4-mapped 127.0.0.1 is rejected", ip: addr("::ffff:127.0.0.1"), code: reason.OutsideGlobalCIDR,
			particulars: []string{"127.0.0.1 is a loopback"},
		},
		{name: "::1 is rejected", ip: addr("::1"), code: reason.OutsideGlobalCIDR, particulars: []string{"loopback"}},
		{
			name: "169.254.1.1 is rejected", ip: addr("169.254.1.1"), code: reason.OutsideGlobalCIDR,
			particulars: []string{"169.254.0.0/16"},
		},
		{
			name: "fe80::1 is rejected", ip: addr("fe80::1"), code: reason.OutsideGlobalCIDR,
			particulars: []string{"fe80::/10"},
		},
		{
			name: "an address with a zone is rejected", ip: addr("2001:db8::1%eth0"), code: reason.OutsideGlobalCIDR,
			particulars: []string{"link-local"},
		},
		{
			name: "224.0.0.1 is rejected", ip: addr("224.0.0.1"), code: reason.OutsideGlobalCIDR,
			particulars: []string{"multicast"},
		},
		{
			name: "ff05::1 is rejected", ip: addr("ff05::1"), code: reason.OutsideGlobalCIDR,
			particulars: []string{"multicast"},
		},
		{
			name: "255.255.255.255 is rejected", ip: addr("255.255.255.255"), code: reason.OutsideGlobalCIDR,
			particulars: []string{"broadcast"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			refusal := resolver.Guard(tt.ip, request, tt.member)
			if tt.code == "" {
				require.Nil(t, refusal)
				return
			}
			requireRefusal(t, refusal, tt.code, tt.particulars...)
		})
	}
}

func TestSpecialPurposeAddressNeedsAConfiguredRange(t *testing.T) {
	for _, address := range []string{
		"0.1.2.3", "10.1.2.3", "100.64.0.7", "172.16.0.7", "192.0.0.7", "192.0.2.7", "192.88.99.7", "192.168.0.7",
		"198.18.0.7",
		"198.51.100.7", "203.0.113.7", "64:ff9b::7", "100::7", "2001::7", "2001:db8::7", "2002::7", "fd00::7",
	} {
		t.Run(address, func(t *testing.T) {
			ip := netip.MustParseAddr(address)
			requireRefusal(t, resolver.Guard(ip, resolver.Request{}, resolver.Membership{}), reason.OutsideGlobalCIDR,
				address, "--global-cidr")
			given := resolver.Membership{GlobalCIDRs: []netip.Prefix{netip.PrefixFrom(ip, ip.BitLen()-8)}}
			require.Nil(t, resolver.Guard(ip, resolver.Request{}, given))
		})
	}
}

func requireRefusal(t *testing.T, refusal *reason.Reason, code reason.Code, particulars ...string) {
	t.Helper()
	require.NotNil(t, refusal)
	require.Equal(t, code, refusal.Code, refusal.Detail)
	for _, p := range particulars {
		require.Contains(t, refusal.Detail, p)
	}
}
