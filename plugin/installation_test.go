package plugin

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func TestMissingInstallOrNamespaceIsReportedBriefly(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(plugintest.WithoutInstall))
	defer server.Close()
	notInstalled := "error: rook-clusterset isn't installed in this cluster. To install it with Helm or with plain\n" +
		"       manifests, see\n" +
		"       https://github.com/rook-clusterset/rook-clusterset/blob/main/docs/set-up/install.md and first\n" +
		"       check the prerequisites:\n" +
		"    kubectl rook-clusterset check --kubeconfig=" + os.DevNull + " --server=" + server.URL + " --pre\n"
	const notFound = "error: namespace \"typo\" not found\n"
	for command, want := range map[string]struct {
		line string
		code int
	}{
		"status":              {notInstalled, 1},
		"status -n rook-ceph": {notInstalled, 1},
		"status -o json":      {notInstalled, 1},
		"check":               {notInstalled, 1},
		"check -n rook-ceph":  {notInstalled, 1},
		"status -n typo":      {notFound, 2},
		"check -n typo":       {notFound, 2},
		"plan -n typo":        {notFound, 2},
	} {
		t.Run(command, func(t *testing.T) {
			var out, errOut bytes.Buffer
			args := append([]string{"rook-clusterset"}, strings.Fields(command)...)
			code := execute(t, "test", append(args, "--kubeconfig", os.DevNull, "--server", server.URL), nil,
				&out, &errOut)
			require.Equal(t, want.line, errOut.String())
			require.Empty(t, out.String())
			require.Equal(t, want.code, code)
		})
	}

	t.Run("check --pre examines a cluster without rook-clusterset", func(t *testing.T) {
		out, errOut, err := command(t, "", "check", "--pre", "-n", "typo", "--kubeconfig", os.DevNull, "--server",
			server.URL)
		require.Error(t, err)
		require.Empty(t, errOut)
		require.Regexp(t, `(?m)^ok +kubernetes: Kubernetes v1.34.2 is supported$`, out)
	})
}

const nowhere = `apiVersion: v1
kind: Config
clusters: [{name: nowhere, cluster: {server: "https://127.0.0.1:1"}}]
contexts: [{name: nowhere, context: {cluster: nowhere}}]
current-context: nowhere
`

func TestCheckWithoutAnAPIServerIsUnknown(t *testing.T) {
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	require.NoError(t, os.WriteFile(kubeconfig, []byte(nowhere), 0o600))
	for _, command := range []string{"check", "status", "plan"} {
		var out, errOut bytes.Buffer
		code := execute(t, "test", []string{"rook-clusterset", command, "--kubeconfig", kubeconfig},
			strings.NewReader(""), &out, &errOut)
		require.Equal(t, output.ExitUnknown, code)
		require.Empty(t, out.String())
		require.Equal(t, "error: cannot use the API server: connection refused (https://127.0.0.1:1)\n",
			errOut.String())
	}
}

func TestFailedRequestIsNoMissingInstallation(t *testing.T) {
	for args, path := range map[string]string{
		"check": "/mutatingwebhookconfigurations", "status": "/rook-clusterset-settings",
		"check --pre": "/apis/ceph.rook.io/v1", "check --uninstall": "/deployments/rook-clusterset",
	} {
		t.Run(args, func(t *testing.T) {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if strings.HasSuffix(r.URL.Path, path) {
					w.WriteHeader(http.StatusInternalServerError)
					return
				}
				plugintest.WithoutInstall(w, r)
			}))
			defer server.Close()
			out, _, err := command(t, "", append(strings.Fields(args), "--kubeconfig", os.DevNull, "-s", server.URL)...)
			require.Error(t, err)
			require.Equal(t, output.ExitUnknown, output.ExitCode(err), "%s%v", out, err)
		})
	}
}
