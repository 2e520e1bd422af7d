package peering

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	storagev1 "k8s.io/api/storage/v1"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
	"github.com/rook-clusterset/rook-clusterset/internal/model/inventory"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

func requireMirrored(t *testing.T, from, to *testSite) {
	t.Helper()
	require.True(t, to.canLogInTo(from), "%s fetches from %s", to.Issuer.Name, from.Issuer.Name)
	require.NotEqual(t, rbd.OnlyReceives, from.peer().Direction, "%s can take mirror snapshots", from.Issuer.Name)
	require.Equal(t, "client.rook-clusterset-peer-data", to.peer().User)
}

func requireCurrent(t *testing.T, east, west *testSite) {
	t.Helper()
	plan, err := east.plan(west, Choices{})
	require.NoError(t, err)
	require.Empty(t, changesOf(plan))
	require.Empty(t, plan.SharedKeyWarnings())
}

func TestConnectLeavesNeitherClusterWithTheSharedKey(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(east, west *testSite)
		wasSeen bool
	}{
		"a new mirror":                {prepare: func(_, _ *testSite) {}},
		"a mirror with Rook's tokens": {func(east, west *testSite) { east.connectWithRook(west) }, true},
		"one import has connected both": {func(east, west *testSite) {
			west.importByHand(east.sharedToken(), "")
			west.importTokens(east)
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			c.prepare(east, west)
			plan := east.connect(west, Choices{})
			require.Equal(t, c.wasSeen, len(plan.SharedKeyWarnings()) == 2)

			// Rook imports the tokens in each reconcile.
			east.importTokens(west)
			west.importTokens(east)
			requireMirrored(t, east, west)
			requireMirrored(t, west, east)
			requireCurrent(t, east, west)
			require.Equal(t, c.wasSeen, len(east.Issuer.RotationWarnings(t.Context())) == 1)
		})
	}
}

func TestIssuedTokenNeverHasRooksKey(t *testing.T) {
	west := newTestSite(t, "west")
	west.create(`{apiVersion: ceph.rook.io/v1, kind: CephCluster, metadata: {name: ceph}}`)
	west.create(`{apiVersion: v1, kind: ConfigMap, metadata: {name: rook-ceph-mon-endpoints},
  data: {data: "a=242.1.0.1:6789,b=242.1.0.2:6789"}}`)
	secret := secretWith("cluster-peer-token-ceph", poolToken)
	secret.Namespace = "rook"
	require.NoError(t, west.Issuer.Client.Create(t.Context(), secret))
	issued, err := ReadIssuedToken(t.Context(), west.Issuer,
		inventory.Snapshot{Cluster: &inventory.Cluster{Name: "ceph"}}, west.Pool)
	require.NoError(t, err)
	require.NotContains(t, fmt.Sprint(issued.Token.fields), testKey)
}

func TestRotationInTheCephClusterReplacesTheKey(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	east.connect(west, Choices{})
	ofEast, ofWest := west.peer().Key, east.peer().Key
	east.KeyGeneration++
	require.Contains(t, changesOf(east.connect(west, Choices{})), "restart rbd-mirror")
	require.NotEqual(t, string(ofEast), string(west.peer().Key))
	require.Equal(t, string(ofWest), string(east.peer().Key))
	require.Empty(t, east.blocked, "a transfer may finish")
	requireMirrored(t, east, west)
	requireCurrent(t, east, west)
}

func TestPeerReadsOnlyThePoolAndItsDataPools(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	for name, parameters := range map[string]map[string]string{
		"coded":           {"clusterID": "rook", "pool": "data", "dataPool": "ec"},
		"another-pool":    {"clusterID": "rook", "pool": "logs", "dataPool": "ec-of-logs"},
		"another-cluster": {"clusterID": "other", "pool": "data", "dataPool": "elsewhere"},
	} {
		class := &storagev1.StorageClass{Name: name, Parameters: parameters}
		require.NoError(t, east.Issuer.Client.Create(t.Context(), class))
	}
	east.needs = `{"dataPools":["by-hand","ec"]}`
	east.connect(west, Choices{DataPools: []string{"by-hand"}})
	east.KeyGeneration++
	east.connect(west, Choices{})

	object, err := east.Issuer.findPeerClient(t.Context(), "data")
	require.NoError(t, err)
	require.Equal(t, []string{"by-hand", "data", "ec"}, rook.ClientPools(object, "osd"))
}
