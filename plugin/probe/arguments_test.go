package probe

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestArgumentsAreEitherContextsOrAddresses(t *testing.T) {
	const eks, openShift = "arn:aws:eks:eu-west-1:1:cluster/east", "default/api.example:6443/kube:admin"
	contexts := []string{"east", "west", "north", eks, openShift, "192.0.2.1", "192.0.2.2:6443"}
	for name, c := range map[string]struct {
		args      string
		addresses int
		err       string
	}{
		"two contexts":                           {args: "east west"},
		"contexts with dots, colons and slashes": {args: eks + " " + openShift},
		"contexts that look like addresses":      {args: "192.0.2.1 192.0.2.2:6443"},
		"one address":                            {args: "192.0.2.3", addresses: 1},
		"two addresses":                          {args: "[fd00::1]:3300 rook-ceph/osd.0=192.0.2.3", addresses: 2},
		"an address that is also a context":      {args: "mon=192.0.2.1", addresses: 1},
		"nothing":                                {err: "contexts of two clusters, or a list of addresses"},
		"one context":                            {args: "east", err: "specify the context of the other cluster"},
		"three contexts":                         {args: "east west north", err: "two contexts, not 3"},
		"the same context twice":                 {args: strings.Repeat("east ", 2), err: `both contexts are "east"`},
		"a mix": {
			args: "192.0.2.3 east", err: `"east" is a context in your kubeconfig, but "192.0.2.3" is an address`,
		},
		"a mistyped context": {args: "east wset", err: `"wset" is neither a context in your kubeconfig nor an address`},
		"a mistyped type":    {args: "rgw=192.0.2.3", err: "must be mon, osd, mds or mgr"},
	} {
		t.Run(name, func(t *testing.T) {
			targets, err := parseArguments(strings.Fields(c.args),
				func(name string) bool { return slices.Contains(contexts, name) })
			if c.err != "" {
				require.ErrorContains(t, err, c.err)
				return
			}
			require.NoError(t, err)
			require.Len(t, targets, c.addresses)
		})
	}
}
