package inventory_test

import (
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
)

func TestParseAddressRequest(t *testing.T) {
	noon := time.Date(2026, time.March, 1, 12, 0, 0, 0, time.UTC)
	global := netip.MustParseAddr("242.0.0.9")
	for name, c := range map[string]struct {
		text                          string
		address                       netip.Addr
		at                            time.Time
		isZero, isNextUpdate, isPodIP bool
	}{
		"a missing annotation":       {isZero: true},
		"the leader's global IP":     {text: "242.0.0.9 2026-03-01T12:00:00Z", address: global, at: noon},
		"an address without a time":  {text: "242.0.0.9", address: global},
		"the leader's pod IP":        {text: "pod-ip 2026-03-01T12:00:00Z", at: noon, isPodIP: true},
		"an admin's pod IP":          {text: "pod-ip", isPodIP: true},
		"a pod IP with a suffix":     {text: "pod-ip-2", isPodIP: true},
		"Rook's next update":         {text: "next-update", isNextUpdate: true},
		"next-update with more text": {text: "next-update please"},
		"an admin's own text":        {text: "by-hand-1772366400"},
	} {
		t.Run(name, func(t *testing.T) {
			request := inventory.ParseAddressRequest(c.text)
			require.Equal(t, c.text, request.String())
			require.Equal(t, c.address, request.Address())
			require.Equal(t, c.at, request.Time())
			require.Equal(t, c.isZero, request.IsZero())
			require.Equal(t, c.isNextUpdate, request.IsForNextUpdate())
			require.Equal(t, c.isPodIP, request.IsForPodIP())
		})
	}
}

func TestRequestOfAnAddressChange(t *testing.T) {
	at := time.Date(2026, time.March, 1, 13, 0, 0, 5, time.FixedZone("CET", 3600))
	for name, c := range map[string]struct {
		address netip.Addr
		want    string
	}{
		"a global IP": {netip.MustParseAddr("242.0.0.9"), "242.0.0.9 2026-03-01T12:00:00Z"},
		"the pod IP":  {netip.Addr{}, "pod-ip 2026-03-01T12:00:00Z"},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, c.want, inventory.AddressChange{For: c.address, At: at}.Request().String())
		})
	}
}
