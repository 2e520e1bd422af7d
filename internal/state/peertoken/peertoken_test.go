package peertoken

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/rook-clusterset/rook-clusterset/api/reason"
	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
)

func TestMonsOf(t *testing.T) {
	for name, c := range map[string]struct{ monHost, want string }{
		"both protocols, as rbd writes them": {
			"[v2:242.0.0.2:3300/0,v1:242.0.0.2:6789/0],[v2:242.0.0.1:3300/0,v1:242.0.0.1:6789/0]",
			"[242.0.0.1:3300 242.0.0.1:6789 242.0.0.2:3300 242.0.0.2:6789]",
		},
		"only msgr2":          {"[v2:242.0.0.1:3300],v2:242.0.0.2:3300/0", "[242.0.0.1:3300 242.0.0.2:3300]"},
		"no protocol":         {"242.0.0.1:6790", "[242.0.0.1:6790]"},
		"no port":             {"242.0.0.1", "[242.0.0.1:3300 242.0.0.1:6789]"},
		"IPv6":                {"[v2:[fd00::1]:3300/0,v1:[fd00::1]:6789/0]", "[[fd00::1]:3300 [fd00::1]:6789]"},
		"IPv6 without a port": {"fd00::1", "[[fd00::1]:3300 [fd00::1]:6789]"},
		"a host name":         {"mon.example:3300", "[]"},
	} {
		t.Run(name, func(t *testing.T) { require.Equal(t, c.want, fmt.Sprint(MonsOf(c.monHost))) })
	}
}

func TestStaleTokensAreFound(t *testing.T) {
	const abc = "242.0.0.1,242.0.0.2,242.0.0.3"
	const listed = "242.0.0.1:6789,242.0.0.2:6789,242.0.0.3:6789"
	for name, c := range map[string]struct {
		token, listed string
		generation    int64
		want          reason.Code
		detail        string
	}{
		"no mon was replaced": {abc, listed, 1, "", ""},
		"one of three mons was replaced": {
			abc, "242.0.0.4:6789,242.0.0.2:6789,242.0.0.3:6789", 1, "", "",
		},
		"two of three mons were replaced": {
			abc, "242.0.0.4:6789,242.0.0.5:6789,242.0.0.3:6789", 1, reason.PeerTokenOutdated,
			"the token of pool a in peer west has a current address for 1 of its 3 mons",
		},
		"all mons were replaced": {
			abc, "242.0.0.4:6789,242.0.0.5:6789,242.0.0.6:6789", 1, reason.PeerTokenOutdated,
			"the token of pool a in peer west has a current address for 0 of its 3 mons",
		},
		"the only mon of the token is still there": {"242.0.0.1", listed, 1, "", ""},
		"new mons at the same addresses only serve msgr2": {
			abc, "242.0.0.1:3300,242.0.0.2:3300,242.0.0.3:3300", 1, "", "",
		},
		"the token only has msgr1, which the mons no longer serve": {
			listed, "242.0.0.1:3300,242.0.0.2:3300,242.0.0.3:6789", 1, reason.PeerTokenOutdated,
			"the token of pool a in peer west has a current address for 1 of its 3 mons",
		},
		"the key was rotated": {
			abc, listed, 2, reason.PeerTokenOutdated,
			"the token of pool a in peer west has key generation 1 instead of 2",
		},
		"the CephCluster has lost its status": {abc, listed, 0, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			record := Record{Peer: "west", Pool: "a", Mons: MonsOf(c.token), KeyGeneration: 1}
			problem := record.Problem(Issuer{Mons: MonsOf(c.listed), KeyGeneration: c.generation})
			require.Equal(t, c.want, problem.Code)
			require.Equal(t, c.detail, problem.Detail)
		})
	}
}

func TestStoredRecordsAreCompared(t *testing.T) {
	c := fake.NewClientBuilder().Build()
	now := Issuer{Mons: []netip.AddrPort{netip.MustParseAddrPort("242.0.0.1:6789")}}
	store := func(peer, monHost string) *corev1.ConfigMap {
		require.NoError(t,
			Store(t.Context(), c, "rook-ceph", Record{Peer: peer, Pool: "a", Mons: MonsOf(monHost)}))
		records := &corev1.ConfigMap{}
		require.NoError(t,
			c.Get(t.Context(), client.ObjectKey{Namespace: "rook-ceph", Name: v1alpha1.PeerTokensName}, records))
		return Trim(records)
	}
	require.Empty(t, State(nil, now), "without a record there is nothing to report")
	require.Equal(t, reason.PeerTokenOutdated, State(store("west", "242.0.0.9"), now).Code)
	require.Contains(t, State(store("north", "242.0.0.8"), now).Detail, "2 tokens are stale")
	require.Contains(t, State(store("north", "242.0.0.1"), now).Detail, "peer west", "the other record stays")

	records := store("west", "242.0.0.1")
	require.Equal(t, reason.PeersUpToDate, State(records, now).Code)
	require.Empty(t, State(records, Issuer{}), "without mon endpoints nothing is known")

	records.Data["edited"] = "{}"
	require.Equal(t, reason.PeerRecordInvalid, State(records, now).Code)
	require.Contains(t, State(records, now).Detail, "key edited of ConfigMap rook-ceph/rook-clusterset-peer-tokens")
}

func TestEachNameOfAContextGivesAValidKey(t *testing.T) {
	for _, peer := range []string{
		"west", "admin@west", "arn:aws:eks:eu-west-1:000000000000:cluster/west", "..", strings.Repeat("w", 300),
	} {
		require.Empty(t, validation.IsConfigMapKey(Record{Peer: peer, Pool: "a"}.Key()), peer)
	}
}
