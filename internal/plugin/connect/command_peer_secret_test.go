package connect

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/cluster"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/plugintest"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

const (
	globalIP  = plugintest.GlobalIP
	clusterIP = plugintest.ClusterIP
)

// peerSecretCase is a namespace with one mon at its global IP, a pool, a file system and their tokens.
type peerSecretCase struct {
	daemon          plugintest.Mon
	token, settings string
	labels          map[string]string
	externalMons    string
	what            Mirror
	peer            string
	records         map[string]string
}

func (p peerSecretCase) run(t *testing.T) (c cluster.Connection, secret *corev1.Secret, warnings string, err error) {
	t.Helper()
	objects := []client.Object{&corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: "rook-clusterset", Name: v1alpha1.SettingsName},
		Data:       map[string]string{v1alpha1.SettingsKey: p.settings},
	}}
	for kind, name := range map[Kind]string{Pool: "replica-pool", Filesystem: "files"} {
		object := kube.Object(kube.CephCluster.WithVersion("v1").GroupVersion().WithKind(string(kind)))
		object.SetNamespace("rook-ceph")
		object.SetName(name)
		objects = append(objects, object)
	}
	if p.token != "" {
		ofFilesystem := plugintest.PeerToken(clusterIP)
		ofFilesystem.Name = "fs-peer-token-files"
		objects = append(objects, plugintest.PeerToken(p.token), ofFilesystem)
	}
	if p.records != nil {
		objects = append(objects, &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: "rook-ceph", Name: v1alpha1.PeerTokensName}, Data: p.records,
		})
	}
	api := p.daemon.Stored(t, objects...)
	require.NoError(t,
		api.Update(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "rook-ceph", Labels: p.labels}}))
	endpoints := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "rook-ceph", Name: rook.MonEndpointsName}}
	require.NoError(t, api.Patch(t.Context(), endpoints,
		client.RawPatch(types.MergePatchType, []byte(`{"data":{"externalMons":"`+p.externalMons+`"}}`))))
	c = cluster.NewConnection(t.Context(), api, "")
	c.Namespace = "rook-ceph"
	var errOut bytes.Buffer
	cmd := &cobra.Command{}
	cmd.SetContext(t.Context())
	cmd.SetErr(&errOut)
	issued, err := peerSecret(cmd, c, p.what, p.peer, 0)
	return c, issued.Secret(), errOut.String(), err
}

func newPeerSecretCase() peerSecretCase {
	return peerSecretCase{
		daemon: plugintest.Mon{Export: plugintest.Exported(nil), Valid: "True", Advertised: globalIP, Listed: globalIP},
		token:  globalIP, settings: `{"clusterID": "east"}`, peer: "west",
		labels: map[string]string{v1alpha1.EnabledLabel: "true", v1alpha1.CephFSLabel: "true"},
		what:   Mirror{Kind: Pool, Name: "replica-pool"},
	}
}

var filesMirror = Mirror{Kind: Filesystem, Name: "files"}

// recordedTokens returns the records of the namespace as text.
func recordedTokens(t *testing.T, c cluster.Connection) string {
	t.Helper()
	records := &corev1.ConfigMap{}
	err := c.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: "rook-clusterset-peer-tokens"}, records)
	require.NoError(t, client.IgnoreNotFound(err))
	return fmt.Sprint(records.Data)
}

func TestPeerSecretPrintsAndRecordsTheToken(t *testing.T) {
	p := newPeerSecretCase()
	c, secret, warnings, err := p.run(t)
	require.NoError(t, err)
	require.Empty(t, warnings)
	decode := func(s *corev1.Secret) string {
		text, err := base64.StdEncoding.DecodeString(string(s.Data["token"]))
		require.NoError(t, err)
		return string(text)
	}
	require.JSONEq(t, decode(plugintest.PeerToken(globalIP)), decode(secret))
	require.Regexp(t, "west.*"+globalIP+":6789", recordedTokens(t, c))
	require.NotContains(t, recordedTokens(t, c), "c2VjcmV0")
	secret.Data["token"] = []byte("token")
	plugintest.CompareText(t, "peer-secret", func(w io.Writer) error {
		_, err := plugintest.OutputFlags("yaml").Print(w, secret, nil, false)
		return err
	})

	p.what = filesMirror
	_, secret, _, err = p.run(t)
	require.NoError(t, err)
	require.Equal(t, "fs-peer-token-east-files", secret.Name)
	require.Contains(t, decode(secret), `"[v2:`+globalIP+`:3300,v1:`+globalIP+`:6789]"`, "not the mon_host of the mgr")

	p = newPeerSecretCase()
	p.daemon.Listed += ":6789,far=192.0.2.1"
	p.token += ":6789,192.0.2.1"
	p.externalMons = "far"
	c, _, warnings, err = p.run(t)
	require.NoError(t, err)
	require.Contains(t, warnings, "WARNING: this cluster has external mons")
	require.NotContains(t, recordedTokens(t, c), "192.0.2.1", "an external mon would hide the loss of the others")
}

func TestPeerSecretOnlyRenewsTheRecordOfAPool(t *testing.T) {
	p := newPeerSecretCase()
	p.records = map[string]string{"west.pool.replica-pool": "of the pool", "west.filesystem.files": "of the files"}
	c, _, _, err := p.run(t)
	require.NoError(t, err)
	require.NotContains(t, recordedTokens(t, c), "of the pool")

	p.what = filesMirror
	c, _, warnings, err := p.run(t)
	require.NoError(t, err)
	require.Contains(t, recordedTokens(t, c), "of the files")
	require.Contains(t, output.OneLine(warnings), "Renew the token with connect")
}

func TestPeerSecretRefuses(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*peerSecretCase)
		code int
		says string
	}{
		"a token with a ClusterIP": {
			func(p *peerSecretCase) { p.token = clusterIP }, output.ExitUnhealthy, "old mons (" + clusterIP + ")",
		},
		"a token that Rook has not written": {
			func(p *peerSecretCase) { p.token = "" }, output.ExitUnhealthy, "hasn't created",
		},
		"a mon that is not created yet": {
			func(p *peerSecretCase) {
				p.daemon.Listed += ":6789,b=242.0.0.11"
				p.what = filesMirror
			},
			output.ExitUnhealthy, `mon "b"`,
		},
		"a drifted mon": {
			func(p *peerSecretCase) {
				p.daemon.Advertised, p.daemon.Listed, p.token = "242.0.0.11", "242.0.0.11", "242.0.0.11"
			},
			output.ExitUnhealthy, `mon "a"`,
		},
		"mon endpoints with a wrong address": {
			func(p *peerSecretCase) { p.daemon.Listed, p.token = clusterIP, clusterIP },
			output.ExitUnhealthy, `mon "a"`,
		},
		"a pool that does not exist": {
			func(p *peerSecretCase) { p.what.Name = "typo" }, output.ExitUnknown, "CephBlockPool typo does not exist",
		},
		"a file system that does not exist": {
			func(p *peerSecretCase) { p.what.Kind = Filesystem },
			output.ExitUnknown, "CephFilesystem replica-pool does not exist",
		},
		"a file system without global IPs": {
			func(p *peerSecretCase) {
				p.what = filesMirror
				delete(p.labels, v1alpha1.CephFSLabel)
			},
			output.ExitUnknown, "lacks the label rook-clusterset.io/cephfs",
		},
		"a namespace that is not enabled": {
			func(p *peerSecretCase) { p.labels = nil }, output.ExitUnknown, "is not enabled",
		},
		"an unknown ID of this cluster": {
			func(p *peerSecretCase) { p.settings = "{}" }, output.ExitUnknown, "the --cluster-id flag",
		},
		"an unknown peer": {func(p *peerSecretCase) { p.peer = "" }, output.ExitUnknown, "cluster ID with --peer"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPeerSecretCase()
			c.edit(&p)
			connected, _, _, err := p.run(t)
			require.ErrorContains(t, err, c.says)
			require.Equal(t, c.code, output.ExitCode(err))
			require.Equal(t, "map[]", recordedTokens(t, connected))
		})
	}
}
