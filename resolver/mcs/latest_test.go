package mcs_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/resolver"
)

// A cache can be seconds behind, and a mon stores the address of its first start.
func TestAddressOfANewMonIsReadFromTheAPIServer(t *testing.T) {
	const cached, moved = "242.0.255.253", "242.0.255.9"
	movedIP := strings.ReplaceAll(ingressIP, cached, moved)
	for name, c := range map[string]struct {
		live []client.Object
		want string
		code reason.Code
	}{
		"the cache is current": {append(clientObjects(t, ingressIP), carrying(cached)), cached, ""},
		"the cache is behind":  {append(clientObjects(t, movedIP), carrying(moved)), moved, ""},
		"Globalnet does not route it yet": {
			append(clientObjects(t, movedIP), carrying(cached)), "", reason.GlobalIPNotAllocated,
		},
		"the GlobalIngressIP was deleted": {nil, "", reason.NoAnswer},
	} {
		t.Run(name, func(t *testing.T) {
			r := fakeCluster{objects: objects(t, clusterA, ingressIP), live: c.live}.resolver(t)
			request := monA()
			request.Permanent, request.Latest = true, true
			got, err := resolver.Resolve(t.Context(), r, request)
			if c.code != "" {
				requireRefusal(t, err, c.code)
				return
			}
			require.NoError(t, err)
			require.Equal(t, resolver.Answer{IP: netip.MustParseAddr(c.want), Source: "GlobalIngressIP"}, got)
		})
	}
}

func TestOSDTakesNoAddressThatCanBelongToAnotherService(t *testing.T) {
	const cached, moved = "242.0.255.253", "242.0.255.9"
	ofAnother := strings.ReplaceAll(ingressIP, "rook-ceph-mon-a", "rook-ceph-osd-7")
	for name, c := range map[string]struct {
		cached []string
		live   []client.Object
		want   string
		code   reason.Code
	}{
		"the cache is current": {[]string{ingressIP}, clientObjects(t, ingressIP), cached, ""},
		"the cache is behind": {
			[]string{ingressIP}, clientObjects(t, strings.ReplaceAll(ingressIP, cached, moved)), moved, "",
		},
		"two GlobalIngressIPs have the address": {
			[]string{ingressIP, ofAnother}, clientObjects(t, ingressIP), "", reason.UsedByAnother,
		},
		"the other one has lost the address": {
			[]string{ingressIP, strings.ReplaceAll(ofAnother, "True", "False")},
			clientObjects(t, ingressIP), cached,
			"",
		},
		"only the ServiceImport is left": {[]string{clusterImport}, nil, "", reason.GlobalIPNotAllocated},
		"Globalnet routes that of the ServiceImport": {
			[]string{clusterImport}, []client.Object{carrying(cached)}, cached, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := fakeCluster{objects: objects(t, append(c.cached, clusterA)...), live: c.live}.resolver(t)
			request := monA()
			request.Permanent, request.New, request.Latest = false, true, true
			got, err := resolver.Resolve(t.Context(), r, request)
			if c.code != "" {
				requireRefusal(t, err, c.code)
				return
			}
			require.NoError(t, err)
			require.Equal(t, c.want, got.IP.String())
		})
	}
}

func clientObjects(t *testing.T, documents ...string) []client.Object {
	t.Helper()
	var all []client.Object
	for _, o := range objects(t, documents...) {
		all = append(all, o)
	}
	return all
}
