package mcsstandin

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPoolReusesReleasedAddresses(t *testing.T) {
	p := newPool(netip.MustParsePrefix("242.0.0.0/16"), false)
	draw := func() string {
		a, err := p.Draw()
		require.NoError(t, err)
		return a.String()
	}
	require.Equal(t, "242.0.255.254", draw())
	a, b := draw(), draw()
	require.Equal(t, []string{"242.0.255.253", "242.0.255.252"}, []string{a, b})
	p.Free(netip.MustParseAddr(b))
	p.Free(netip.MustParseAddr(a))
	require.Equal(t, a, draw(), "the highest free address")
	require.Equal(t, b, draw())
	require.EqualError(t, p.Reserve(netip.MustParseAddr(a)), "requested IP 242.0.255.253 already allocated")
	require.NoError(t, p.Reserve(netip.MustParseAddr("242.0.255.251")))
	require.Equal(t, "242.0.255.250", draw())
}
