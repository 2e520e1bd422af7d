package resolver

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// Guard returns why the address must not be advertised for the Service, or nil. A mon can never change its address, so a wrong one is
// worse than none.
func Guard(ip netip.Addr, req Request, m Membership, allowClusterIP bool) *reason.Error {
	if !ip.IsValid() {
		return reason.Errorf(reason.Unroutable, "there is none")
	}
	ip = ip.Unmap()
	if kind := unroutable(ip); kind != "" {
		return reason.Errorf(reason.Unroutable, "%s is a %s address", ip, kind)
	}
	isClusterIP := contains(req.ClusterIPs, ip)
	if isClusterIP && !allowClusterIP {
		return reason.Errorf(reason.ServiceAddress,
			"%s; where the networks of the clusters do not overlap, set --allow-cluster-ip", ip)
	}
	own, inside := within(m.GlobalCIDRs, ip)
	for _, peer := range slices.Sorted(maps.Keys(m.PeerCIDRs)) {
		// A peer with a range that is too large must not stop this cluster. If the peer's range is within this cluster's, this cluster
		// has the wrong one.
		if r, ok := within(m.PeerCIDRs[peer], ip); ok && (!inside || r.Bits() > own.Bits()) {
			return reason.Errorf(reason.OutsideGlobalCIDR,
				"%s is in %s of cluster %s, and this one is %s: is --cluster-id right?", ip, r, peer, cmp.Or(m.ClusterID, "not known"))
		}
	}
	switch {
	case inside, isClusterIP:
		// An allowed ClusterIP is in the range of Services, and not in that of global IPs.
		return nil
	case len(m.GlobalCIDRs) > 0:
		return reason.Errorf(reason.OutsideGlobalCIDR, "%s is not in %s: is --global-cidr right?", ip, joined(m.GlobalCIDRs))
	}
	if r, special := within(specialPurpose, ip); special {
		return reason.Errorf(reason.Unroutable,
			"%s is in the special-purpose range %s, and it is not known to be of this cluster's range: set --global-cidr if it is", ip, r)
	}
	return nil
}

// specialPurpose are the ranges of RFC 6890 that peers cannot reach. 240.0.0.0/4 is omitted, because Globalnet's default range is
// 242.0.0.0/8.
var specialPurpose, _ = parseCIDRs("0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24",
	"192.0.2.0/24", "192.88.99.0/24", "192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24",
	"64:ff9b::/96", "100::/64", "2001::/23", "2001:db8::/32", "2002::/16", "fc00::/7", "fe80::/10")

// unroutable returns the kind of an address that no peer can reach, or "".
func unroutable(ip netip.Addr) string {
	switch {
	case ip.IsUnspecified():
		return "unspecified"
	case ip.IsLoopback():
		return "loopback"
	case ip.Zone() != "":
		return "link-local"
	case ip.IsMulticast():
		return "multicast"
	case ip == netip.AddrFrom4([4]byte{255, 255, 255, 255}):
		return "broadcast"
	}
	return ""
}

func contains(ips []netip.Addr, ip netip.Addr) bool {
	return slices.ContainsFunc(ips, func(other netip.Addr) bool { return other.Unmap() == ip })
}

// within returns the narrowest of the ranges that the address is in.
func within(ranges []netip.Prefix, ip netip.Addr) (netip.Prefix, bool) {
	var narrowest netip.Prefix
	for _, r := range masked(ranges) {
		if r.Contains(ip) && (!narrowest.IsValid() || r.Bits() > narrowest.Bits()) {
			narrowest = r
		}
	}
	return narrowest, narrowest.IsValid()
}

// maxAddressShown limits the shown length of an invalid address. Any client can write one of any length.
const maxAddressShown = 64

// parseAddress parses an address in the given object (owner). It converts an IPv4-mapped IPv6 address to IPv4, so that two sources with
// different notations agree.
func parseAddress(text, owner string) (netip.Addr, error) {
	ip, err := netip.ParseAddr(strings.TrimSpace(text))
	if err != nil {
		return netip.Addr{}, reason.Errorf(reason.Unroutable, "%s says %q, which is no IP address", owner, reason.Shorten(text, maxAddressShown))
	}
	return ip.Unmap(), nil
}

// oneAddress returns the global IP from the list of a dual-stack ServiceImport. It prefers IPv4, because Globalnet does not support
// IPv6 and keeps the ClusterIP there, unless all known ranges of global IPs are IPv6. Several addresses of one family are an error.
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
	return netip.Addr{}, reason.Errorf(reason.SourcesDisagree, "%s says %s", owner, joined(ips))
}

func joined[T fmt.Stringer](values []T) string {
	texts := make([]string, 0, len(values))
	for _, value := range values {
		texts = append(texts, value.String())
	}
	return strings.Join(texts, ", ")
}
