package connect

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
)

// listInDaemon lets a CephRBDMirror list a Secret with the token, as guides for Rook before 1.7 say.
func (s *testSite) listInDaemon(token Token, pool string) {
	secret := secretWith("of-daemon", token)
	secret.Namespace, secret.Data["pool"] = "rook", []byte(pool)
	require.NoError(s.t, s.Issuer.Client.Create(s.t.Context(), secret))
	s.create(`{apiVersion: ceph.rook.io/v1, kind: CephRBDMirror, metadata: {name: mirror},
  spec: {count: 1, peers: {secretNames: [of-daemon]}}}`)
}

func (s *testSite) listedInDaemon(pool string) []daemonToken {
	tokens, err := s.Issuer.daemonTokens(s.t.Context(), pool)
	require.NoError(s.t, err)
	return tokens
}

func TestTokenInACephRBDMirror(t *testing.T) {
	for name, c := range map[string]struct {
		field, value, pool string
		wantError          string
		wantOwnSecret      bool
		wantListed         bool
	}{
		"a current token stays":       {pool: "data", wantListed: true},
		"an old token leaves":         {field: monHostField, value: oldMons, pool: "data", wantOwnSecret: true},
		"that of another pool stays":  {pool: "other", wantOwnSecret: true, wantListed: true},
		"a third site is no new peer": {field: fsidField, value: "f-north", pool: "data", wantError: "only one peer"},
	} {
		t.Run(name, func(t *testing.T) {
			east, west := newTestSite(t, "east"), newTestSite(t, "west")
			west.listInDaemon(east.Token.with(c.field, c.value), c.pool)
			links, err := PoolLinks(t.Context(), [2]Issued{east.Issued, west.Issued}, "")
			if c.wantError != "" {
				require.ErrorContains(t, err, c.wantError)
				return
			}
			require.NoError(t, err)
			require.NoError(t, links[1].write(t.Context()))
			_, hasOwnSecret := west.secrets()["cluster-peer-token-east-data"]
			require.Equal(t, c.wantOwnSecret, hasOwnSecret)
			require.Equal(t, c.wantListed, len(west.listedInDaemon(c.pool)) > 0)
			require.Equal(t, !c.wantListed, links[1].plan.restart, "the daemon has used the old token")
			require.Contains(t, west.secrets(), "of-daemon")
		})
	}
}

func TestDisconnectTakesTheTokenOutOfACephRBDMirror(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	west.listInDaemon(east.Token, "data")
	require.NoError(t, west.Issuer.KillRBDMirror(t.Context()))
	r, err := NewRemoval(t.Context(), west.Issuer, &east.Issuer, "data")
	require.NoError(t, err)
	require.NoError(t, Disconnect(t.Context(), []*Removal{r}, func(try func(context.Context) error) error {
		return try(t.Context())
	}))
	require.Empty(t, west.listedInDaemon("data"))
}

func TestOnlyTheOldTokenLeavesIfThePoolListsTheCurrentOne(t *testing.T) {
	s := listed(&poolToken, secretWith("in-git", poolToken))
	s.ofDaemons = []daemonToken{{"mirror", secretWith("old", poolToken.WithMonHost(oldMons))}}
	got, err := makePlan(ofPool, s)
	require.NoError(t, err)
	got.changes = nil
	require.Equal(t, plan{unlistFromDaemons: s.ofDaemons}, got)
}

func TestTokenIsRenewedIfOnlyTheReceiverHasADaemon(t *testing.T) {
	east, west := newTestSite(t, "east"), newTestSite(t, "west")
	west.listInDaemon(east.Token.WithMonHost(oldMons), "data")
	require.NoError(t, east.Issuer.KillRBDMirror(t.Context()))
	links, err := PoolLinks(t.Context(), [2]Issued{east.Issued, west.Issued}, "")
	require.NoError(t, err)
	require.Len(t, links, 1)
	require.Contains(t, links[0].Changes(), "restart rbd-mirror")
}
