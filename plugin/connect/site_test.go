package connect

import (
	"encoding/base64"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/dr/obstacle"
	"github.com/rook-clusterset/rook-clusterset/dr/peering"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
	"github.com/rook-clusterset/rook-clusterset/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

const (
	globalIP  = plugintest.GlobalIP
	clusterIP = plugintest.ClusterIP
)

// issuerCase is a namespace with one mon at its global IP, a pool and its token.
type issuerCase struct {
	daemon          plugintest.Mon
	token, settings string
	externalMons    string
	pool            string
}

// issue reads the site and its token, as connect does, and records that west has the token.
func (p issuerCase) issue(t *testing.T) (s site, issued peering.IssuedToken, err error) {
	t.Helper()
	objects := []client.Object{&corev1.ConfigMap{
		Namespace: "rook-clusterset", Name: v1alpha1.SettingsName,
		Data: map[string]string{v1alpha1.SettingsKey: p.settings},
	}}
	pool := kube.Object(kube.CephCluster.WithVersion("v1").GroupVersion().WithKind(string(peering.PoolKind)))
	pool.SetNamespace("rook-ceph")
	pool.SetName("replica-pool")
	objects = append(objects, pool)
	if p.token != "" {
		objects = append(objects, plugintest.PeerToken(p.token))
	}
	api := p.daemon.Stored(t, objects...)
	endpoints := &corev1.ConfigMap{Namespace: "rook-ceph", Name: rook.MonEndpointsName}
	require.NoError(t, api.Patch(t.Context(), endpoints,
		client.RawPatch(types.MergePatchType, []byte(`{"data":{"externalMons":"`+p.externalMons+`"}}`))))
	c := cluster.NewConnection(t.Context(), api, "")
	c.Namespace = "rook-ceph"
	if s, err = readSite(t.Context(), c, "east"); err != nil {
		return s, issued, err
	}
	if issued, err = s.readToken(t.Context(), peering.Resource{Kind: peering.PoolKind, Name: p.pool}); err != nil {
		return s, issued, err
	}
	return s, issued, issued.Record(t.Context(), "west")
}

func newIssuerCase() issuerCase {
	return issuerCase{
		daemon: plugintest.Mon{Export: plugintest.Exported(nil), Valid: "True", Advertised: globalIP, Listed: globalIP},
		token:  globalIP, settings: `{"clusterID": "east"}`, pool: "replica-pool",
	}
}

// recordedTokens returns the records of the namespace as text.
func recordedTokens(t *testing.T, c cluster.Connection) string {
	t.Helper()
	records := &corev1.ConfigMap{}
	err := c.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: "rook-clusterset-peer-tokens"}, records)
	require.NoError(t, client.IgnoreNotFound(err))
	return fmt.Sprint(records.Data)
}

func TestTokenIsCopiedAndRecorded(t *testing.T) {
	s, issued, err := newIssuerCase().issue(t)
	require.NoError(t, err)
	secret, c := issued.Secret(), s.connection
	require.Equal(t, "cluster-peer-token-east-replica-pool", secret.Name)
	require.Equal(t, "replica-pool", string(secret.Data["pool"]))
	decode := func(s *corev1.Secret) string {
		text, err := base64.StdEncoding.DecodeString(string(s.Data["token"]))
		require.NoError(t, err)
		return string(text)
	}
	require.Contains(t, decode(secret), globalIP+":6789")
	require.NotContains(t, decode(secret), "c2VjcmV0", "Rook's key")
	require.Regexp(t, "west.*"+globalIP+":6789", recordedTokens(t, c))
	require.NotContains(t, recordedTokens(t, c), "c2VjcmV0")
}

func TestExternalMonsAreNotRecorded(t *testing.T) {
	p := newIssuerCase()
	p.daemon.Listed += ":6789,far=192.0.2.1"
	p.token += ":6789,192.0.2.1"
	p.externalMons = "far"
	s, _, err := p.issue(t)
	require.NoError(t, err)
	require.Contains(t, recordedTokens(t, s.connection), globalIP)
	require.NotContains(t, recordedTokens(t, s.connection), "192.0.2.1", "it would hide the loss of the other mons")
}

func TestTokenIsNotIssued(t *testing.T) {
	for name, c := range map[string]struct {
		edit  func(*issuerCase)
		waits bool
		says  string
	}{
		"a token with a ClusterIP": {
			func(p *issuerCase) { p.token = clusterIP }, true, "old mons (" + clusterIP + ")",
		},
		"a token that Rook has not written": {
			func(p *issuerCase) { p.token = "" }, true, "hasn't created",
		},
		"a mon that is not created yet": {
			func(p *issuerCase) { p.daemon.Listed += ":6789,b=242.0.0.11" },
			true, `mon "b"`,
		},
		"a drifted mon": {
			func(p *issuerCase) {
				p.daemon.Advertised, p.daemon.Listed, p.token = "242.0.0.11", "242.0.0.11", "242.0.0.11"
			},
			true, `mon "a"`,
		},
		"mon endpoints with a wrong address": {
			func(p *issuerCase) { p.daemon.Listed, p.token = clusterIP, clusterIP },
			true, `mon "a"`,
		},
		"a pool that does not exist": {
			func(p *issuerCase) { p.pool = "typo" }, false, "CephBlockPool typo does not exist",
		},
		"an unknown ID of this cluster": {
			func(p *issuerCase) { p.settings = "{}" }, false, "ID is unknown",
		},
	} {
		t.Run(name, func(t *testing.T) {
			p := newIssuerCase()
			c.edit(&p)
			_, _, err := p.issue(t)
			require.ErrorContains(t, err, c.says)
			require.Equal(t, c.waits, obstacle.IsPending(err))
		})
	}
}
