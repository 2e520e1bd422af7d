package mcs

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/api/advice"
	"github.com/rook-clusterset/rook-clusterset/api/outcome"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

func TestFallbackOutcome(t *testing.T) {
	global := []netip.Prefix{netip.MustParsePrefix("242.0.0.0/16")}
	for name, c := range map[string]struct {
		global     []netip.Prefix
		setting    []string
		want       outcome.Verdict
		recommends bool
	}{
		"off":                    {global, nil, outcome.Warning, true},
		"the range of Globalnet": {global, []string{"242.0.0.0/16"}, outcome.OK, false},
		"a wider range":          {global, []string{"242.0.0.0/8"}, outcome.OK, false},
		"a part of the range":    {global, []string{"242.0.0.0/24"}, outcome.Warning, true},
		"the range of a peer":    {global, []string{"242.1.0.0/16"}, outcome.Warning, true},
		"a range outside the default pool": {
			[]netip.Prefix{netip.MustParsePrefix("100.96.0.0/16")}, []string{"242.0.0.0/8"}, outcome.Warning, true,
		},
		"off, and without a range": {nil, nil, outcome.OK, false},
	} {
		t.Run(name, func(t *testing.T) {
			allowed, _ := resolver.ParseCIDRs(c.setting...)
			finding := fallbackOutcome(c.global, Options{FallbackCIDRs: allowed}, advice.Installer{})
			require.Equal(t, c.want, finding.Verdict)
			if c.recommends {
				require.Contains(t, finding.Do.Words, "fallback.cidrs to "+c.global[0].String())
			} else {
				require.Empty(t, finding.Do.Words)
			}
		})
	}
}

func TestCheckOfTheClusterset(t *testing.T) {
	own, _ := resolver.ParseCIDRs("242.0.0.0/16")
	west, _ := resolver.ParseCIDRs("242.0.0.0/8")
	for name, c := range map[string]struct {
		membership resolver.Membership
		want       outcome.Verdict
		text       string
	}{
		"all is known":  {resolver.Membership{ClusterID: "east", GlobalCIDRs: own}, outcome.OK, "242.0.0.0/16"},
		"no range":      {resolver.Membership{ClusterID: "east"}, outcome.Warning, "range of global IPs is unknown"},
		"no cluster ID": {resolver.Membership{GlobalCIDRs: own}, outcome.Warning, "which DNS name"},
		"overlapping ranges": {
			resolver.Membership{GlobalCIDRs: own, PeerCIDRs: map[string][]netip.Prefix{"west": west}},
			outcome.Failure, "west",
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := clustersetOutcome(c.membership, advice.Installer{})
			require.Equal(t, c.want, got.Verdict)
			require.Contains(t, got.Found, c.text)
		})
	}
}
