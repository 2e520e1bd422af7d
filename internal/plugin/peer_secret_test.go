package plugin

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/kubernetes/fake"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
	"github.com/rook-clusterset/rook-clusterset/internal/kube"
	peering "github.com/rook-clusterset/rook-clusterset/internal/plugin/connect"
	"github.com/rook-clusterset/rook-clusterset/internal/rook"
)

// peerToken returns a peer token with one mon, as Rook writes it.
func peerToken(mon string) *corev1.Secret {
	token := base64.StdEncoding.EncodeToString(
		[]byte(`{"fsid":"c9a1","client_id":"rbd-mirror-peer","key":"c2VjcmV0","mon_host":"` + mon + `:6789"}`))
	return &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "rook-ceph", Name: "cluster-peer-token-my-cluster"},
		Type:       "kubernetes.io/rook",
		Data:       map[string][]byte{"token": []byte(token), "cluster": []byte("my-cluster")},
	}
}

// peerSecretCase is a namespace with one mon at its global IP, a pool, a file system and their tokens.
type peerSecretCase struct {
	daemon          daemonObjects
	token, settings string
	labels          map[string]string
	externalMons    string
	what            peering.Mirror
	peer            string
	records         map[string]string
}

func (p peerSecretCase) run(t *testing.T) (c connection, secret *corev1.Secret, warnings string, err error) {
	t.Helper()
	objects := []client.Object{&corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: "rook-clusterset", Name: v1alpha1.SettingsName},
		Data:       map[string]string{v1alpha1.SettingsKey: p.settings},
	}}
	for kind, name := range map[peering.Kind]string{peering.Pool: "replica-pool", peering.Filesystem: "files"} {
		object := kube.Object(kube.CephCluster.WithVersion("v1").GroupVersion().WithKind(string(kind)))
		object.SetNamespace("rook-ceph")
		object.SetName(name)
		objects = append(objects, object)
	}
	if p.token != "" {
		ofFilesystem := peerToken(clusterIP)
		ofFilesystem.Name = "fs-peer-token-files"
		objects = append(objects, peerToken(p.token), ofFilesystem)
	}
	if p.records != nil {
		objects = append(objects, &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: "rook-ceph", Name: v1alpha1.PeerTokensName}, Data: p.records,
		})
	}
	api := p.daemon.stored(t, objects...)
	require.NoError(t,
		api.Update(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "rook-ceph", Labels: p.labels}}))
	endpoints := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: "rook-ceph", Name: rook.MonEndpointsName}}
	require.NoError(t, api.Patch(t.Context(), endpoints,
		client.RawPatch(types.MergePatchType, []byte(`{"data":{"externalMons":"`+p.externalMons+`"}}`))))
	c = connect(t.Context(), api, "")
	c.namespace = "rook-ceph"
	var errOut bytes.Buffer
	cmd := &cobra.Command{}
	cmd.SetContext(t.Context())
	cmd.SetErr(&errOut)
	issued, err := c.peerSecret(cmd, p.what, p.peer, 0)
	return c, issued.Secret(), errOut.String(), err
}

func newPeerSecretCase() peerSecretCase {
	return peerSecretCase{
		daemon: daemonObjects{export: exported(nil), valid: "True", advertised: globalIP, listed: globalIP},
		token:  globalIP, settings: `{"clusterID": "east"}`, peer: "west",
		labels: map[string]string{v1alpha1.EnabledLabel: "true", v1alpha1.CephFSLabel: "true"},
		what:   peering.Mirror{Kind: peering.Pool, Name: "replica-pool"},
	}
}

var filesMirror = peering.Mirror{Kind: peering.Filesystem, Name: "files"}

// recordedTokens returns the records of the namespace as text.
func recordedTokens(t *testing.T, c connection) string {
	t.Helper()
	records := &corev1.ConfigMap{}
	err := c.Get(t.Context(), client.ObjectKey{Namespace: c.namespace, Name: "rook-clusterset-peer-tokens"}, records)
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
	require.JSONEq(t, decode(peerToken(globalIP)), decode(secret))
	require.Regexp(t, "west.*"+globalIP+":6789", recordedTokens(t, c))
	require.NotContains(t, recordedTokens(t, c), "c2VjcmV0")
	secret.Data["token"] = []byte("token")
	compareText(t, "peer-secret", func(w io.Writer) error {
		_, err := as("yaml").print(w, secret, nil, false)
		return err
	})

	p.what = filesMirror
	_, secret, _, err = p.run(t)
	require.NoError(t, err)
	require.Equal(t, "fs-peer-token-east-files", secret.Name)
	require.Contains(t, decode(secret), `"[v2:`+globalIP+`:3300,v1:`+globalIP+`:6789]"`, "not the mon_host of the mgr")

	p = newPeerSecretCase()
	p.daemon.listed += ":6789,far=192.0.2.1"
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
	require.Contains(t, oneLine(warnings), "Renew the token with connect")
}

func TestPeerSecretRefuses(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*peerSecretCase)
		code int
		says string
	}{
		"a token with a ClusterIP": {
			func(p *peerSecretCase) { p.token = clusterIP }, exitUnhealthy, "old mons (" + clusterIP + ")",
		},
		"a token that Rook has not written": {
			func(p *peerSecretCase) { p.token = "" }, exitUnhealthy, "has not written",
		},
		"a mon that is not created yet": {
			func(p *peerSecretCase) {
				p.daemon.listed += ":6789,b=242.0.0.11"
				p.what = filesMirror
			},
			exitUnhealthy, `mon "b"`,
		},
		"a drifted mon": {
			func(p *peerSecretCase) {
				p.daemon.advertised, p.daemon.listed, p.token = "242.0.0.11", "242.0.0.11", "242.0.0.11"
			},
			exitUnhealthy, `mon "a"`,
		},
		"mon endpoints with a wrong address": {
			func(p *peerSecretCase) { p.daemon.listed, p.token = clusterIP, clusterIP }, exitUnhealthy, `mon "a"`,
		},
		"a pool that does not exist": {
			func(p *peerSecretCase) { p.what.Name = "typo" }, exitUnknown, "CephBlockPool typo does not exist",
		},
		"a file system that does not exist": {
			func(p *peerSecretCase) { p.what.Kind = peering.Filesystem },
			exitUnknown, "CephFilesystem replica-pool does not exist",
		},
		"a file system without global IPs": {
			func(p *peerSecretCase) {
				p.what = filesMirror
				delete(p.labels, v1alpha1.CephFSLabel)
			},
			exitUnknown, "lacks the label rook-clusterset.io/cephfs",
		},
		"a namespace that is not enabled": {func(p *peerSecretCase) { p.labels = nil }, exitUnknown, "is not enabled"},
		"an unknown ID of this cluster": {
			func(p *peerSecretCase) { p.settings = "{}" }, exitUnknown, "Set --cluster-id",
		},
		"an unknown peer": {func(p *peerSecretCase) { p.peer = "" }, exitUnknown, "give it with --peer"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPeerSecretCase()
			c.edit(&p)
			connected, _, _, err := p.run(t)
			require.ErrorContains(t, err, c.says)
			require.Equal(t, c.code, exitCode(err))
			require.Equal(t, "map[]", recordedTokens(t, connected))
		})
	}
}

func TestGatherWritesNoSecrets(t *testing.T) {
	secret := peerToken(globalIP)
	c := connect(t.Context(),
		daemonObjects{export: exported(nil), valid: "True", advertised: globalIP, listed: globalIP}.stored(t, secret),
		"")
	c.namespace, c.clients, c.kubernetes = "rook-ceph", fake.NewClientset(), &version.Info{}
	var written bytes.Buffer
	require.NoError(t, c.gather(t.Context(), "v1", &written))
	archive, err := zip.NewReader(bytes.NewReader(written.Bytes()), int64(written.Len()))
	require.NoError(t, err)
	files := map[string]string{}
	for _, file := range archive.File {
		reader, err := file.Open()
		require.NoError(t, err)
		text, err := io.ReadAll(reader)
		require.NoError(t, err)
		files[file.Name] = string(text)
		require.NotContains(t, string(text), string(secret.Data["token"]))
		require.NotContains(t, string(text), base64.StdEncoding.EncodeToString(secret.Data["token"]),
			"a Secret in JSON")
	}
	compareGolden(t, "gather", []byte(strings.Join(slices.Sorted(maps.Keys(files)), "\n")+"\n"))
	require.Contains(t, files["rook-clusterset/status.json"], globalIP)

	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorContains(t, c.gather(interrupted, "v1", io.Discard), "gather was interrupted")
}
