package plugin

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/outcome"
	"github.com/rook-clusterset/rook-clusterset/internal/plugin/check"
)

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
		require.Equal(t, exitUnknown, code)
		require.Empty(t, out.String())
		require.Equal(t, "error: cannot use the API server: connection refused (https://127.0.0.1:1)\n",
			errOut.String())
	}
}

func TestReportContainsTheRemedy(t *testing.T) {
	report := check.Report{
		{Check: "kinds", Outcome: outcome.Outcome{Verdict: outcome.OK, Found: "all are installed"}},
		{
			Check: "leader", Outcome: outcome.Outcome{Verdict: outcome.Unknown, Found: "forbidden:\nok  leader"},
			Link: "https://page#leader",
		},
	}
	require.NoError(t, checkVerdict(report[:1]))
	require.Equal(t, exitUnknown, exitCode(checkVerdict(report)))
	report = append(report, check.Result{
		Check: "rights", Outcome: outcome.Outcome{Verdict: outcome.Warning, Found: "one is missing", Do: "Add it."},
		Link: "https://page#rights",
	})
	require.Equal(t, exitUnhealthy, exitCode(checkVerdict(report)))
	var out bytes.Buffer
	printReport(&out, report, as(""))
	require.Equal(t, `ok       kinds: all are installed
unknown  leader: forbidden: ok leader
warning  rights: one is missing

leader: See the page below.
rights: Add it.
`+check.Page+"\n", out.String())
}

func TestCheckOutput(t *testing.T) {
	const reinstall = "Apply your installation again."
	report := check.Report{
		{Check: "kubernetes", Outcome: outcome.Outcome{Verdict: outcome.OK, Found: "Kubernetes v1.37.2"}},
		{
			Check: "rights",
			Outcome: outcome.Outcome{
				Verdict: outcome.Failure,
				Found: "rook-clusterset lacks 2 of its 61 rights: list servicecidrs.networking.k8s.io, update " +
					"deployments.apps", Do: reinstall,
			},
		},
		{
			Check: "webhook-configuration",
			Outcome: outcome.Outcome{
				Verdict: outcome.Warning, Found: "no webhook calls /mutate-deployment", Do: reinstall,
			},
		},
		{
			Check: "leader",
			Outcome: outcome.Outcome{
				Verdict: outcome.Unknown, Found: "read Lease rook-clusterset-exporter: forbidden",
			},
		},
	}
	compareText(t, "check", func(w io.Writer) error { printReport(w, report, as("")); return nil })

	var out bytes.Buffer
	printReport(terminal{Writer: &out, width: maxWidth, colours: true}, report[:1], as(""))
	require.Equal(t, "\x1b[32m✓\x1b[0m kubernetes: Kubernetes v1.37.2\n", out.String())
}

func TestCheckInAPodReachesTheClustersetDNS(t *testing.T) {
	t.Setenv("KUBERNETES_SERVICE_HOST", "10.96.0.1")
	c := connect(t.Context(), daemonObjects{}.stored(t), "")
	require.True(t, c.checkEnv().ReachesDNS, "for check and gather")
}
