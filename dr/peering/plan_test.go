package peering

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/model/monlist"
)

const (
	testKey     = "AQBzZWNyZXQgb2YgdGhlIHRlc3QgaW4gd2VzdA=="
	currentMons = "242.1.0.1:6789,242.1.0.2:6789"
	oldMons     = "242.1.0.1:6789,242.1.0.9:6789"
)

var (
	poolToken = Token{map[string]any{"fsid": "f-west", "key": testKey, "mon_host": currentMons}}

	ofPool = IssuedToken{Pool: Resource{PoolKind, "data"}, Issuer: Site{Name: "west", ID: "west"}, Token: poolToken}
)

func secretWith(name string, token Token) *corev1.Secret {
	return &corev1.Secret{Name: name, Data: map[string][]byte{
		"token": token.encode(), "direction": []byte("rx-only"),
	}}
}

func peerWith(token Token) *rbd.MirrorPeer {
	return &rbd.MirrorPeer{
		Direction: rbd.SendsAndReceives, User: token.user(), MonHost: token.field(monHostField),
		Key: rbd.CephXKey(token.field(keyField)),
	}
}

// listed returns the state of a cluster whose secretNames has these Secrets, and whose Ceph has the token, if any.
func listed(inCeph *Token, secrets ...*corev1.Secret) importerState {
	s := importerState{secrets: map[string]*corev1.Secret{}}
	if inCeph != nil {
		s.peer = peerWith(*inCeph)
	}
	for _, secret := range secrets {
		s.secretNames = append(s.secretNames, secret.Name)
		s.secrets[secret.Name] = secret
	}
	return s
}

func TestPlan(t *testing.T) {
	const pool = "cluster-peer-token-west-data"
	oldPool := poolToken.WithMonHost(oldMons)
	north := secretWith("north", poolToken.with("fsid", "f-north"))
	interrupted := secretWith(pool, poolToken)
	interrupted.Annotations = map[string]string{v1alpha1.RestartPendingAnnotation: "true"}
	notImported := listed(nil, secretWith(pool, poolToken))
	notImported.lacksPeer = true
	for name, c := range map[string]struct {
		stored importerState
		want   plan
		says   string
	}{
		"a new peer restarts no daemon": {
			listed(nil), plan{writeSecret: true, secretNames: []string{pool}}, "create Secret " + pool,
		},
		"other peers stay": {
			listed(nil, north), plan{writeSecret: true, secretNames: []string{"north", pool}}, "add " + pool,
		},
		"a listed Secret that cannot be read stays": {
			importerState{secretNames: []string{"hidden"}},
			plan{writeSecret: true, secretNames: []string{"hidden", pool}},
			"add " + pool,
		},
		"a current token needs nothing": {listed(&poolToken, secretWith(pool, poolToken), north), plan{}, ""},
		"a current token that Ceph lacks is reported": {
			notImported, plan{}, "Ceph has no such peer",
		},
		"old mons are renewed": {
			listed(&oldPool, secretWith(pool, oldPool)),
			plan{writeSecret: true, restart: true},
			"which has old mons (242.1.0.9)",
		},
		"an old key is renewed, also if Ceph cannot be asked": {
			listed(nil, secretWith(pool, poolToken.with("key", "old"))),
			plan{writeSecret: true, restart: true},
			"which has an old key",
		},
		"a deleted Secret hides no old peer": {
			importerState{secretNames: []string{pool}, peer: peerWith(oldPool)},
			plan{writeSecret: true, restart: true},
			"renew the peer in Ceph",
		},
		"a Secret without a token is overwritten": {
			listed(nil, &corev1.Secret{Name: pool}),
			plan{writeSecret: true},
			"not a JSON object",
		},
		"an old copy under another name leaves the list": {
			listed(nil, secretWith("by-hand", oldPool), north),
			plan{writeSecret: true, secretNames: []string{"north", pool}, restart: true},
			"remove by-hand",
		},
		"a current token under another name stays": {
			listed(&poolToken, secretWith("in-git", poolToken)), plan{}, "",
		},
		"a current peer without any Secret stays": {listed(&poolToken), plan{}, ""},
		"an old peer without any Secret is renewed": {
			listed(&oldPool), plan{writeSecret: true, secretNames: []string{pool}, restart: true}, "old mons",
		},
		"a current token doesn't hide an old one": {
			listed(&poolToken, secretWith("in-git", poolToken), secretWith("by-hand", oldPool)),
			plan{writeSecret: true, secretNames: []string{pool}, restart: true},
			"remove by-hand",
		},
		"an interrupted run is finished": {listed(&poolToken, interrupted), plan{restart: true}, "earlier run"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := makePlan(ofPool, c.stored)
			require.NoError(t, err)
			require.Equal(t, c.says == "", len(got.changes) == 0, "%q", got.changes)
			require.Contains(t, fmt.Sprint(got.changes), c.says)
			require.NotContains(t, fmt.Sprint(got.changes), testKey)
			got.changes = nil
			require.Equal(t, c.want, got)
		})
	}

	_, err := makePlan(ofPool, listed(nil, secretWith(pool, poolToken.with("fsid", "f-north"))))
	require.ErrorContains(t, err, "has the token of another Ceph cluster, with the fsid f-north")
}

func TestOutdatedComparesAddressesAndPorts(t *testing.T) {
	for monHost, want := range map[string]string{
		"242.1.0.2:6789,242.1.0.1:6789": "",
		"[v2:242.1.0.1:3300/0,v1:242.1.0.1:6789/0],[v2:242.1.0.2:3300/0,v1:242.1.0.2:6789/0]": "",

		"242.1.0.1:6789,242.1.0.2:3300":                "old mons (242.1.0.2)",
		"242.1.0.1:6789,242.1.0.2:6789,242.1.0.3:6789": "old mons (242.1.0.3)",
		"242.1.0.1:6789":                               "too few mons (without 242.1.0.2)",
	} {
		require.Equal(t, want, poolToken.WithMonHost(monHost).Outdated(poolToken), monHost)
	}
}

func TestCurrentTokenHasTheMonsOfTheEndpoints(t *testing.T) {
	mons := monlist.StoredMons{
		"a": netip.MustParseAddrPort("242.1.0.1:6789"), "b": netip.MustParseAddrPort("242.1.0.2:6789"),
	}
	token, err := currentToken(secretWith("", poolToken), mons)
	require.NoError(t, err)
	require.Equal(t, poolToken, token)

	_, err = currentToken(secretWith("", poolToken.WithMonHost(oldMons)), mons)
	require.True(t, obstacle.IsPending(err), "Rook corrects the token of a pool")

	_, err = currentToken(secretWith("", poolToken), nil)
	require.True(t, obstacle.IsPending(err), "a token without mons is never issued")
}

func TestNoVerbPrintsTheKey(t *testing.T) {
	require.NotContains(t, fmt.Sprintf("%v %+v %#v %s", ofPool, ofPool, ofPool, poolToken), testKey)
}

func TestCheckDistinct(t *testing.T) {
	member := func(id, cidr string) SiteAddresses {
		return SiteAddresses{Site: Site{Name: "of-" + id, ID: id}, Ranges: []netip.Prefix{netip.MustParsePrefix(cidr)}}
	}
	east := member("east", "242.0.0.0/16")
	require.NoError(t, CheckDistinct(east, member("west", "242.1.0.0/16")))
	require.ErrorContains(t, CheckDistinct(east, member("west", "242.0.8.0/24")), "overlap")
	require.ErrorContains(t, CheckDistinct(east, member("east", "242.1.0.0/16")), "both have the cluster ID east")

	mon := inventory.Daemon{Deployed: true, Address: netip.MustParseAddr("242.0.0.7")}
	mon.Export.GlobalIP = mon.Address
	require.ErrorContains(t, CheckDistinct(east, SiteAddresses{Daemons: []inventory.Daemon{mon}}),
		"(242.0.0.7/32) overlap", "without a range, the daemons count")
}
