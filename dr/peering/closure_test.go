package peering

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/dr/rbd"
)

func (s *testSite) closeWayBack() Closure {
	closure, err := PlanClosure(s.t.Context(), s.Issuer, []string{"data"})
	require.NoError(s.t, err)
	_, err = closure.Apply(s.t.Context(), s.withClientController)
	require.NoError(s.t, err)
	return closure
}

func TestWayBackStaysClosedUntilItIsOpened(t *testing.T) {
	for name, connect := range map[string]func(east, west *testSite){
		"after connect":      func(east, west *testSite) { east.connect(west, Choices{}) },
		"with Rook's tokens": func(east, west *testSite) { east.connectWithRook(west) },
		"after a conversion": func(east, west *testSite) {
			east.connectWithRook(west)
			east.connect(west, Choices{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			connect(east, west)
			usedByEast := east.peer()
			west.images = `[{"name":"x","isPrimary":true},{"name":"copy"}]`
			east.images = west.images

			require.Equal(t, []string{"billing/forgotten"}, west.closeWayBack().Stranded)
			require.Contains(t, west.blocked, usedByEast.User)
			require.False(t, west.access().IsSharedKeyExposed())
			require.Empty(t, west.closeWayBack().Changes())

			// Rook creates its own user again, and imports the tokens.
			west.users[rbd.SharedPeerUser], west.isSharedKeySeen = "another", false
			west.importTokens(east)
			require.False(t, east.canLogInTo(west))
			require.NotEqual(t, "another", string(east.peer().Key))
			require.True(t, west.canLogInTo(east))

			east.connect(west, Choices{})
			require.False(t, east.canLogInTo(west))
			require.NotContains(t, east.secrets(), "cluster-peer-token-west-data")
			requireMirrored(t, east, west)
			requireCurrent(t, east, west)

			opening := east.connect(west, Choices{OpensWayBack: true})
			require.NotContains(t, changesOf(opening), "restart")
			require.NotEqual(t, string(usedByEast.Key), string(east.peer().Key))
			requireMirrored(t, east, west)
			requireMirrored(t, west, east)
			requireCurrent(t, east, west)
		})
	}
}

func TestOneWayMirrorCanBeOpened(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	east.connect(west, Choices{From: "east"})
	_, err := PlanClosure(t.Context(), east.Issuer, []string{"data"})
	require.ErrorContains(t, err, "only sends data")
	east.connect(west, Choices{OpensWayBack: true})
	requireMirrored(t, east, west)
	requireMirrored(t, west, east)
}

func TestWayBackOfSitesWithNamesOfTheirOwnCanBeOpened(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	east.siteName, west.siteName = "Paris", "Berlin"
	east.connect(west, Choices{From: "east"})
	require.Equal(t, rbd.MirrorPeer{Site: "Berlin", Direction: rbd.OnlySends}, east.peer())
	east.connect(west, Choices{OpensWayBack: true})
	require.True(t, east.canLogInTo(west))
}

func TestConnectReplacesAKeyThatWasDeletedByAccident(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	east.connect(west, Choices{})
	require.NoError(t, east.Issuer.revoke(t.Context(), rbd.PeerClient("data"), east.withClientController))
	east.connect(west, Choices{})
	requireMirrored(t, east, west)
	requireMirrored(t, west, east)
	require.Empty(t, east.Issuer.RotationWarnings(t.Context()))
}

func TestConnectRefusesAWayBackThatIsNeitherOpenNorClosed(t *testing.T) {
	for name, c := range map[string]struct {
		change func(east, west *testSite)
		want   string
	}{
		"closing was interrupted": {func(_, west *testSite) { west.isClosed = true }, "--close-way-back"},
		"both clusters have closed it": {func(east, west *testSite) {
			east.closeWayBack()
			west.closeWayBack()
		}, "--open-way-back"},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			east.connect(west, Choices{})
			c.change(east, west)
			_, err := east.plan(west, Choices{})
			require.ErrorContains(t, err, c.want)
		})
	}
}

func TestClosingAgainRevokesTheKeyThatARevertedSecretHasSent(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	east.connectWithRook(west)
	west.closeWayBack()
	west.users[rbd.SharedPeerUser], west.isSharedKeySeen = "another", false
	secret, err := west.Issuer.findSecret(t.Context(), "by-hand")
	require.NoError(t, err)
	delete(secret.Data, directionKey)
	require.NoError(t, west.Issuer.Client.Update(t.Context(), secret))
	west.importTokens(east)
	require.True(t, east.canLogInTo(west))

	plan, err := east.plan(west, Choices{})
	require.NoError(t, err)
	require.Len(t, plan.Links, 1, "connect doesn't open it")
	west.closeWayBack()
	require.False(t, east.canLogInTo(west))
}

func TestUnreadableImagesDoNotStopTheClosure(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	east.connect(west, Choices{})
	west.images = "no JSON"
	require.Error(t, west.closeWayBack().StrandedErr)
	require.False(t, east.canLogInTo(west))
}

func TestRemovalOfTheRevokedTokenEndsAfterAnInterruption(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	east.connect(west, Choices{})
	west.closeWayBack()
	secret := west.Secret()
	secret.Namespace = "rook"
	require.NoError(t, east.Issuer.Client.Delete(t.Context(), secret))
	require.Contains(t, changesOf(east.connect(west, Choices{})), "remove "+secret.Name+" from secretNames")
	requireCurrent(t, east, west)
}

func TestClosingRefusesWhileAnotherPoolNeedsTheSharedKey(t *testing.T) {
	west := newTestSite(t, "west")
	west.peers = `[{"site_name":"f-east","direction":"rx-tx"}]`
	_, err := PlanClosure(t.Context(), west.Issuer, []string{"logs"})
	require.ErrorContains(t, err, "which these pools still use: data")
}
