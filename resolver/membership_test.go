package resolver

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAPeerCannotClaimTheRangeOfThisCluster(t *testing.T) {
	own, _ := ParseCIDRs("242.0.0.0/16")
	west, _ := ParseCIDRs("242.1.0.0/16")
	tooWide, _ := ParseCIDRs("242.0.0.0/8")
	m := Membership{GlobalCIDRs: own, PeerCIDRs: map[string][]netip.Prefix{"west": west, "north": tooWide}}
	require.Equal(t, west, m.PeerRanges())
}
