package cli

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/base64"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/client-go/kubernetes/fake"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/rook-clusterset/rook-clusterset/api/v1alpha1"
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

func TestPeerSecretNeedsATokenWithGlobalIPs(t *testing.T) {
	daemon := daemonObjects{export: exported(nil), valid: "True", advertised: globalIP, listed: globalIP}
	what := mirrored{"pool", "Replica_Pool"}
	peerSecret := func(stored ...client.Object) (*corev1.Secret, error) {
		settings := &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: "rook-clusterset", Name: v1alpha1.SettingsName},
			Data:       map[string]string{v1alpha1.SettingsKey: `{"clusterID": "east"}`},
		}
		c := connect(t.Context(), daemon.stored(t, append(stored, settings)...), "")
		c.namespace = "rook-ceph"
		return c.peerSecret(t.Context(), what)
	}
	right := peerToken(globalIP)
	secret, err := peerSecret(right)
	require.NoError(t, err)
	require.Equal(t, map[string][]byte{"token": right.Data["token"], "pool": []byte("Replica_Pool")}, secret.Data)
	require.Equal(t, right.Type, secret.Type)
	require.Equal(t, "cluster-peer-token-east-replica-pool", secret.Name,
		"a valid name, which is not that of the peer's own token")

	secret.Data["token"] = []byte("token")
	compareText(t, "peer-secret", func(w io.Writer) error {
		_, err := as("yaml").print(w, secret, nil, false)
		return err
	})

	what = mirrored{"fs", "files"}
	token := peerToken(globalIP)
	token.Name = "fs-peer-token-files"
	secret, err = peerSecret(token)
	require.NoError(t, err)
	require.Equal(t, "fs-peer-token-east-files", secret.Name)
	token.Data = peerToken(clusterIP).Data
	_, err = peerSecret(token)
	require.ErrorContains(t, err, "until you restart the mgrs", "Rook alone does not correct this token")
	what = mirrored{"pool", "Replica_Pool"}

	_, err = peerSecret(peerToken(clusterIP))
	require.Equal(t, exitUnhealthy, exitCode(err))
	require.ErrorContains(t, err, "mon="+clusterIP)

	_, err = peerSecret()
	require.Equal(t, exitUnhealthy, exitCode(err), "Rook has not written the token yet")

	daemon.listed += ":6789,b=242.0.0.11"
	_, err = peerSecret(right)
	require.Equal(t, exitUnhealthy, exitCode(err))
	require.ErrorContains(t, err, "lacks rook-ceph-mon-b (242.0.0.11)")
	_, err = peerSecret(peerToken(globalIP + ":6789,242.0.0.11"))
	require.ErrorContains(t, err, "mon=242.0.0.11", "mon b is not created yet")

	c := connect(t.Context(), daemon.stored(t, right), "")
	c.namespace = "rook-ceph"
	_, err = c.peerSecret(t.Context(), what)
	require.Equal(t, exitUnknown, exitCode(err), "waiting does not help")
	require.ErrorContains(t, err, "Set --cluster-id", "the Secrets of two clusters would have the same name")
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
