package resolver

import (
	"net/netip"
	"strings"
)

// ParseCIDRs parses and normalizes CIDRs. It returns the strings that it can't parse separately, and ignores empty
// ones.
func ParseCIDRs(texts ...string) (ranges []netip.Prefix, malformed []string) {
	for _, text := range texts {
		text = strings.TrimSpace(text)
		if prefix, err := netip.ParsePrefix(text); err == nil {
			ranges = append(ranges, prefix)
		} else if text != "" {
			malformed = append(malformed, text)
		}
	}
	return Masked(ranges), malformed
}

// Masked clears the host bits of each range, and converts IPv4-mapped IPv6 ranges to IPv4.
func Masked(ranges []netip.Prefix) []netip.Prefix {
	var plain []netip.Prefix
	for _, r := range ranges {
		if r.Addr().Is4In6() && r.Bits() >= 96 {
			r = netip.PrefixFrom(r.Addr().Unmap(), r.Bits()-96)
		}
		plain = append(plain, r.Masked())
	}
	return plain
}
