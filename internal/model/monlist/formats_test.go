package monlist_test

import (
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
)

func TestParseEndpoints(t *testing.T) {
	for name, c := range map[string]struct {
		data string
		want []monlist.Endpoint
		err  string
	}{
		"none": {},
		"one":  {data: "a=10.96.0.1:6789", want: []monlist.Endpoint{{"a", netip.MustParseAddrPort("10.96.0.1:6789")}}},
		"IPv4 and IPv6 in their order": {
			data: "c=[fd00::1]:3300,a=10.96.0.1:6789",
			want: []monlist.Endpoint{
				{"c", netip.MustParseAddrPort("[fd00::1]:3300")}, {"a", netip.MustParseAddrPort("10.96.0.1:6789")},
			},
		},
		"malformed entries are omitted, with an error": {
			data: "a=10.96.0.1,b=10.96.0.2:3300,c,=10.96.0.3:3300,",
			want: []monlist.Endpoint{{"b", netip.MustParseAddrPort("10.96.0.2:3300")}},
			err:  `mon endpoint "a=10.96.0.1" is not of the form ID=IP:PORT: not an ip:port`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			endpoints, err := monlist.Parse(c.data)
			require.Equal(t, c.want, endpoints)
			if c.err != "" {
				require.ErrorContains(t, err, c.err)
				return
			}
			require.NoError(t, err)
			require.Equal(t, c.data, monlist.Format(endpoints))
		})
	}
}

func TestListed(t *testing.T) {
	require.Empty(t, monlist.Listed(nil))
	require.Empty(t, monlist.Listed(&corev1.ConfigMap{}))
	require.Equal(t, map[string]netip.Addr{
		"a": netip.MustParseAddr("10.96.0.9"), "b": netip.MustParseAddr("fd00::1"),
		"c": netip.MustParseAddr("10.96.0.3"),
	},
		monlist.Listed(
			endpointsMap("a=10.96.0.1:6789,b=[fd00::1]:3300,broken,c=[::ffff:10.96.0.3]:6789,a=10.96.0.9:6789")))
}

func TestCorrectEndpoints(t *testing.T) {
	actual := map[string]netip.Addr{
		"a": netip.MustParseAddr("242.0.0.1"), "b": netip.MustParseAddr("242.0.0.2"),
		"six": netip.MustParseAddr("fd42::6"),
	}
	for name, c := range map[string]struct{ data, want, wrong string }{
		"nothing to correct": {data: "a=242.0.0.1:6789,x=10.96.0.9:3300", want: "a=242.0.0.1:6789,x=10.96.0.9:3300"},
		"ports and order stay": {
			data: "b=10.96.0.2:3300,a=10.96.0.1:6789", want: "b=242.0.0.2:3300,a=242.0.0.1:6789",
			wrong: "b=10.96.0.2:3300,a=10.96.0.1:6789",
		},
		"only wrong entries are returned": {
			data: "a=242.0.0.1:6789,b=10.96.0.2:3300", want: "a=242.0.0.1:6789,b=242.0.0.2:3300",
			wrong: "b=10.96.0.2:3300",
		},
		"IPv6 has brackets": {
			data: "six=[fd00::6]:3300", want: "six=[fd42::6]:3300", wrong: "six=[fd00::6]:3300",
		},
		"an IPv4-mapped address is correct": {data: "a=[::ffff:242.0.0.1]:6789", want: "a=[::ffff:242.0.0.1]:6789"},
		"the address of another mon is wrong": {
			data: "a=242.0.0.2:6789", want: "a=242.0.0.1:6789", wrong: "a=242.0.0.2:6789",
		},
		"malformed entries stay": {
			data: "?,a=10.96.0.1:6789,,b=nowhere", want: "?,a=242.0.0.1:6789,b=nowhere", wrong: "a=10.96.0.1:6789",
		},
		"an empty list stays empty": {},
	} {
		t.Run(name, func(t *testing.T) {
			corrected, wrong, err := monlist.Correct(c.data, actual)
			require.Equal(t, c.want, corrected)
			require.Equal(t, c.wrong, monlist.Format(wrong))
			require.Equal(t, name == "malformed entries stay", err != nil)
		})
	}
}
