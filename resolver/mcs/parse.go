package mcs

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// maxAddressShown limits the shown length of an invalid address. Any client can write one of any length.
const maxAddressShown = 64

// parseAddress parses an address in the given object (owner). It converts an IPv4-mapped IPv6 address to IPv4, so that
// two sources with different notations agree.
func parseAddress(text, owner string) (netip.Addr, error) {
	ip, err := netip.ParseAddr(strings.TrimSpace(text))
	if err != nil {
		return netip.Addr{}, reason.Errorf(reason.OutsideGlobalCIDR,
			"%s says %q, which isn't an IP address", owner, reason.Shorten(text, maxAddressShown))
	}
	return ip.Unmap(), nil
}

// oneAddress returns the global IP from the list of a dual-stack ServiceImport. It prefers IPv4, because Globalnet does
// not support IPv6 and keeps the ClusterIP there, unless all known ranges of global IPs are IPv6. Several addresses of
// one family are an error.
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
