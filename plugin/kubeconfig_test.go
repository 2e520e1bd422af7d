package plugin

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

// twoSites is a kubeconfig whose user logs in with OIDC. The cluster of the context lost is down.
const twoSites = `clusters:
- {name: up, cluster: {server: %q, insecure-skip-tls-verify: true}}
- {name: down, cluster: {server: "https://127.0.0.1:1"}}
contexts:
- {name: east, context: {cluster: up, user: admin, namespace: shop}}
- {name: west, context: {cluster: up, user: admin, namespace: shop}}
- {name: lost, context: {cluster: down, user: admin}}
current-context: east
users:
- name: admin
  user:
    auth-provider:
      name: oidc
      config: {idp-issuer-url: "https://issuer.example", client-id: kubectl, id-token: %q}
`

// useTwoSites makes twoSites the kubeconfig of the test. The handler only gets the requests that have the ID token.
func useTwoSites(t *testing.T, handler http.HandlerFunc) {
	t.Helper()
	// client-go remembers the token for each address, and two servers can get the same port. So it has to be constant.
	claims := fmt.Appendf(nil, `{"exp": %d}`, time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC).Unix())
	token := "header." + base64.RawURLEncoding.EncodeToString(claims) + ".signature"
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer "+token {
			t.Errorf("the request for %s lacks the ID token", r.URL)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		handler(w, r)
	}))
	t.Cleanup(server.Close)
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	require.NoError(t, os.WriteFile(kubeconfig, fmt.Appendf(nil, twoSites, server.URL, token), 0o600))
	t.Setenv("KUBECONFIG", kubeconfig)
}

func TestEachCommandLogsInWithOIDC(t *testing.T) {
	for _, args := range []string{
		"status", "check", "plan", "version", "probe east west",
		"gather -f " + filepath.Join(t.TempDir(), "archive.zip"),
		"connect east west --pool a", "disconnect east west --pool a",
		"volume status east west", "volume protect east west a", "volume failover east west a",
		"volume resync east west a --discard east", "volume unprotect east west a", "volume verify east west a",
	} {
		t.Run(args, func(t *testing.T) {
			var requests atomic.Int32
			useTwoSites(t, func(w http.ResponseWriter, r *http.Request) {
				requests.Add(1)
				plugintest.WithoutInstall(w, r)
			})
			var errOut bytes.Buffer
			execute(t, "test", strings.Fields("rook-clusterset "+args), nil, io.Discard, &errOut)
			require.NotZero(t, requests.Load(), errOut.String())
		})
	}
}

func TestFailedLoginNamesItsCause(t *testing.T) {
	for name, c := range map[string]struct{ config, want string }{
		"the issuer is down": {
			`"https://127.0.0.1:2", refresh-token: old`,
			"the request to https://127.0.0.1:2/.well-known/openid-configuration failed: connection refused",
		},
		"the token can't be refreshed": {
			`"https://127.0.0.1:3"`, "cannot refresh without refresh-token (https://127.0.0.1:1)",
		},
	} {
		t.Run(name, func(t *testing.T) {
			text := fmt.Sprintf(twoSites, "https://127.0.0.1:1", "")
			text = strings.Replace(text, `"https://issuer.example"`, c.config, 1)
			kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
			require.NoError(t, os.WriteFile(kubeconfig, []byte(text), 0o600))
			var errOut bytes.Buffer
			execute(t, "test", []string{"rook-clusterset", "status", "--kubeconfig", kubeconfig}, nil, io.Discard,
				&errOut)
			require.Contains(t, strings.Join(strings.Fields(errOut.String()), " "), c.want)
		})
	}
}

func TestTheShellCompletesNamesFromTheClusters(t *testing.T) {
	names := map[string]string{
		"/api/v1/namespaces":                                        "rook-ceph shop",
		"/api/v1/namespaces/shop/persistentvolumeclaims":            "data logs",
		"/api/v1/namespaces/billing/persistentvolumeclaims":         "invoices",
		"/apis/storage.k8s.io/v1/storageclasses":                    "rook-ceph-block",
		"/apis/ceph.rook.io/v1/namespaces/rook-ceph/cephblockpools": "replicapool",
		"/apis/ceph.rook.io/v1/namespaces/pools/cephblockpools":     "fast slow",
	}
	useTwoSites(t, func(w http.ResponseWriter, r *http.Request) {
		var items []string
		for name := range strings.FieldsSeq(names[r.URL.Path]) {
			items = append(items, fmt.Sprintf(`{"metadata": {"name": %q}}`, name))
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"apiVersion": "meta.k8s.io/v1", "kind": "PartialObjectMetadataList", "items": [%s]}`,
			strings.Join(items, ","))
	})
	for args, want := range map[string]string{
		"connect":                                  "east lost west",
		"connect east":                             "lost west",
		"connect east west":                        "",
		"connect -n":                               "rook-ceph shop",
		"connect east west --from":                 "east west",
		"connect east west -n rook-ceph --pool":    "replicapool",
		"disconnect west -n rook-ceph --pool":      "replicapool",
		"connect east west -n pools --pool fast,":  "fast,slow",
		"check --pre --provider":                   "range mcs",
		"status -n":                                "rook-ceph shop",
		"status --context lost -n":                 "",
		"volume status east":                       "lost west",
		"volume status east west -n":               "rook-ceph shop",
		"volume protect east west":                 "data logs",
		"volume protect east west data":            "logs",
		"volume protect east west --storage-class": "rook-ceph-block",
		"volume failover lost west -n billing":     "invoices",
		"volume resync east west data --discard":   "east west",
	} {
		t.Run(args, func(t *testing.T) {
			var out bytes.Buffer
			call := strings.Fields("kubectl_complete-rook_clusterset " + args)
			if !strings.HasSuffix(args, ",") {
				call = append(call, "")
			}
			require.Zero(t, execute(t, "", call, nil, &out, io.Discard))
			// The last line tells the shell not to offer the names of files.
			require.ElementsMatch(t, strings.Fields(want+" :4"), strings.Fields(out.String()))
		})
	}
}
