package mcs

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// maxAddressShown limits how much of an invalid address appears in a message, because a client can write a value of any
// length.
const maxAddressShown = 64

// parseAddress parses an address that was read from the object named by owner. It converts an IPv4-mapped IPv6 address
// to IPv4, so that sources with different notations compare equal.
func parseAddress(text, owner string) (netip.Addr, error) {
	ip, err := netip.ParseAddr(strings.TrimSpace(text))
	if err != nil {
		return netip.Addr{}, reason.Errorf(reason.OutsideGlobalCIDR,
			"%s says %q, which isn't an IP address", owner, reason.Shorten(text, maxAddressShown))
	}
	return ip.Unmap(), nil
}

// oneAddress picks the global IP from the addresses of a ServiceImport, which may be dual-stack. It prefers IPv4,
// because Globalnet doesn't support IPv6 and leaves the ClusterIP in that family. It only prefers IPv6 if all known
// ranges of global IPs are IPv6. It returns an error if there are several addresses of the chosen family.
func oneAddress(texts []string, ranges []netip.Prefix, owner string) (netip.Addr, error) {
	var ips []netip.Addr
	for _, text := range texts {
		ip, err := parseAddress(text, owner)
		if err != nil {
			return netip.Addr{}, err
		}
		if !slices.Contains(ips, ip) {
			ips = append(ips, ip)
		}
	}
	isIPv4 := len(ranges) == 0 || slices.ContainsFunc(ranges, func(r netip.Prefix) bool { return r.Addr().Is4() })
	other := func(ip netip.Addr) bool { return ip.Is4() != isIPv4 }
	if preferred := slices.DeleteFunc(slices.Clone(ips), other); len(preferred) > 0 {
		ips = preferred
	}
	switch len(ips) {
	case 0:
		return netip.Addr{}, reason.Errorf(reason.NoAnswer, "%s has no IP", owner)
	case 1:
		return ips[0], nil
	}
	return netip.Addr{}, reason.Errorf(reason.SourcesDisagree, "%s says %s", owner, resolver.Joined(ips))
}
