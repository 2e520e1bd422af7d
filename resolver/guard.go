package resolver

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
)

// Resolve looks up a daemon's global IP, and returns it if it is safe to advertise. The address has to pass Guard, and
// then the provider's own checks if it is a Verifier. Every error is a *reason.Reason.
func Resolve(ctx context.Context, provider Provider, req Request) (Answer, error) {
	if selected, isSelected := provider.(Selected); isSelected {
		// Unwrap the provider, because Selected doesn't expose its optional interfaces.
		provider = selected.Provider
	}
	membership, err := provider.Membership(ctx)
	if err != nil {
		return Answer{}, reason.OfSource(err)
	}
	answer, err := provider.Lookup(ctx, req)
	refused := Answer{Source: answer.Source}
	if err != nil {
		return refused, reason.OfSource(err)
	}
	if refusal := Guard(answer.IP, req, membership); refusal != nil {
		return refused, reason.Errorf(refusal.Code, "%s says %s", answer.Source, refusal.Detail)
	}
	if verifier, verifies := provider.(Verifier); verifies {
		if refusal := verifier.Verify(ctx, answer, req); refusal != nil {
			return refused, refusal
		}
	}
	return answer, nil
}

// Guard returns why an address must not be advertised for the Service, or nil if it may. It refuses an address that
// isn't routable, is the Service's ClusterIP, belongs to a peer, or lies outside this cluster's ranges. If those ranges
// are unknown, it refuses private and other special-purpose addresses instead.
//
// The checks are strict because a mon permanently stores the address that it first starts with, so a wrong address is
// worse than none.
func Guard(ip netip.Addr, req Request, m Membership) *reason.Reason {
	if !ip.IsValid() {
		return reason.Errorf(reason.OutsideGlobalCIDR, "there is no address")
	}
	ip = ip.Unmap()
	if kind := unroutable(ip); kind != "" {
		return reason.Errorf(reason.OutsideGlobalCIDR, "%s is a %s address", ip, kind)
	}
	if Contains(req.ClusterIPs, ip) {
		return reason.Errorf(reason.ServiceAddress, "%s, which is the ClusterIP of the Service", ip)
	}
	own, inside := Within(m.GlobalCIDRs, ip)
	for _, peer := range slices.Sorted(maps.Keys(m.PeerCIDRs)) {
		// Where ranges overlap, the narrower one wins. A peer that announces too large a range must not block this
		// cluster, but if the peer's range lies within ours, it is our range that is wrong.
		r, isInPeerRange := Within(m.PeerCIDRs[peer], ip)
		peerWins := !inside || r.Bits() > own.Bits()
		if isInPeerRange && peerWins {
			return reason.Errorf(reason.OutsideGlobalCIDR,
				"%s is in the range %s of cluster %s, but this cluster's ID is %s: check --cluster-id",
				ip, r, peer, cmp.Or(m.ClusterID, "unknown"))
		}
	}
	switch {
	case inside:
		return nil
	case len(m.GlobalCIDRs) > 0:
		return reason.Errorf(reason.OutsideGlobalCIDR,
			"%s is not in %s, so it may belong to another cluster", ip, Joined(m.GlobalCIDRs))
	}
	if r, special := Within(specialPurpose, ip); special {
		return reason.Errorf(reason.OutsideGlobalCIDR,
			"%s is in the special-purpose range %s: set --global-cidr if this cluster really uses that "+
				"range for global IPs", ip, r)
	}
	return nil
}

// specialPurpose lists the ranges from RFC 6890 that peers can't reach. It leaves out 240.0.0.0/4, because that
// contains Globalnet's default range, 242.0.0.0/8.
var specialPurpose, _ = ParseCIDRs("0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "169.254.0.0/16", "172.16.0.0/12",
	"192.0.0.0/24",
	"192.0.2.0/24", "192.88.99.0/24", "192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24",
	"64:ff9b::/96", "100::/64", "2001::/23", "2001:db8::/32", "2002::/16", "fc00::/7", "fe80::/10")

// unroutable returns what kind of address ip is, such as "loopback", if no peer could reach it. Otherwise it returns
// "".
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

// Contains returns whether ips contains ip, either as it is or as an IPv4-mapped IPv6 address.
func Contains(ips []netip.Addr, ip netip.Addr) bool {
	return slices.ContainsFunc(ips, func(other netip.Addr) bool { return other.Unmap() == ip })
}

// Within returns the narrowest of the ranges that contains the address, and whether there is one.
func Within(ranges []netip.Prefix, ip netip.Addr) (netip.Prefix, bool) {
	var narrowest netip.Prefix
	for _, r := range Masked(ranges) {
		isNarrower := !narrowest.IsValid() || r.Bits() > narrowest.Bits()
		if r.Contains(ip) && isNarrower {
			narrowest = r
		}
	}
	return narrowest, narrowest.IsValid()
}

// Joined formats the values as a comma-separated list.
func Joined[T fmt.Stringer](values []T) string {
	texts := make([]string, 0, len(values))
	for _, value := range values {
		texts = append(texts, value.String())
	}
	return strings.Join(texts, ", ")
}
