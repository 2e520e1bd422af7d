package cluster

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/plugin/plugintest"
)

const kubeconfigWithOIDC = `clusters: [{name: east, cluster: {server: %q, insecure-skip-tls-verify: true}}]
contexts: [{name: east, context: {cluster: east, user: admin}}]
users:
- name: admin
  user:
    auth-provider:
      name: oidc
      config: {idp-issuer-url: "https://issuer.example", client-id: kubectl, id-token: %q}
`

func TestKubeconfigCanUseTheAuthProviderOIDC(t *testing.T) {
	// The client doesn't verify the token, and only asks the issuer for another one when it has expired.
	claims := fmt.Appendf(nil, `{"exp": %d}`, time.Now().Add(time.Hour).Unix())
	token := "header." + base64.RawURLEncoding.EncodeToString(claims) + ".signature"
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer "+token {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		plugintest.WithoutInstall(w, r)
	}))
	defer server.Close()
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	require.NoError(t, os.WriteFile(kubeconfig, fmt.Appendf(nil, kubeconfigWithOIDC, server.URL, token), 0o600))

	_, err := TwoContexts{Kubeconfig: kubeconfig}.Select("east", "").Connect(t.Context(), "", "")
	require.NoError(t, err)
}
