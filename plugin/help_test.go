package plugin

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/plugin/output"
	"github.com/rook-clusterset/rook-clusterset/plugin/plugintest"
)

func TestHelpOutput(t *testing.T) {
	for _, cmd := range wholeProgram("", "kubectl-rook_clusterset").Commands() {
		plugintest.CompareText(t, "help-"+cmd.Name(), func(w io.Writer) error {
			return runProgram(t, "v0", []string{"kubectl-rook_clusterset", cmd.Name(), "--help"}, nil, w, w)
		})
	}
}

func TestKubectlCompletesThePlugin(t *testing.T) {
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	require.NoError(t, os.WriteFile(kubeconfig, []byte(nowhere), 0o600))
	for args, want := range map[string]string{
		"sta":        "status\t",
		"status -o ": "json\nyaml\nname\njsonpath=TEMPLATE\nwide\n",
		"status --kubeconfig " + kubeconfig + " --context ": "nowhere\n",
	} {
		var out bytes.Buffer
		require.Zero(
			t, execute(t, "",
				append([]string{"/bin/kubectl_complete-rook_clusterset"}, strings.Split(args, " ")...), nil, &out,
				io.Discard))
		require.Contains(t, out.String(), want)
	}
}

func TestExamplesContainTheNameOfTheCalledProgram(t *testing.T) {
	for program, want := range map[string]string{
		"kubectl-rook_clusterset": "\n  kubectl rook-clusterset check --pre\n",
		"rook-clusterset":         "\n  rook-clusterset check --pre\n",
	} {
		var out bytes.Buffer
		require.Zero(t, execute(t, "", []string{program, "check", "--help"}, nil, &out, nil))
		require.Contains(t, out.String(), want)
	}
	for _, cmd := range wholeProgram("", "rook-clusterset").Commands() {
		require.NotContains(t, cmd.Example, output.Program)
	}
}

// Usage errors have their own exit code, so that a script can distinguish them from an unhealthy cluster.
func TestUsageErrors(t *testing.T) {
	for call, want := range map[string]string{
		"check --foo":                   "unknown flag: --foo: see rook-clusterset check --help",
		"check rook-ceph":               `unexpected argument "rook-ceph": see rook-clusterset check --help`,
		"check --kubeconfig /missing":   "find the cluster: stat /missing: no such file or directory",
		"status --foo":                  "unknown flag: --foo: see rook-clusterset status --help",
		"status --kubeconfig /missing":  "find the cluster: stat /missing: no such file or directory",
		"plan rook-ceph":                `unexpected argument "rook-ceph": see rook-clusterset plan --help`,
		"probe --foo":                   "unknown flag: --foo: see rook-clusterset probe --help",
		"probe a --kubeconfig /missing": "read the kubeconfig: stat /missing: no such file or directory",
		"statsu":                        `unknown command "statsu" for "rook-clusterset" Did you mean this? status`,
	} {
		t.Run(call, func(t *testing.T) {
			var out, errOut bytes.Buffer
			code := execute(t, "", append([]string{"rook-clusterset"}, strings.Fields(call)...),
				strings.NewReader(""), &out, &errOut)
			require.Equal(t, 2, code)
			require.Empty(t, out.String())
			require.Equal(t, "error: "+want+"\n", errOut.String())
		})
	}
}

func TestTopLevelHelpSaysWhereToStartInADisaster(t *testing.T) {
	var out bytes.Buffer
	require.Zero(t, execute(t, "", []string{"kubectl-rook_clusterset", "--help"}, nil, &out, nil))
	require.Regexp(t, "If a site is down.*\n  kubectl rook-clusterset volume status LOST SURVIVOR -A\n", out.String())
	require.Contains(t, out.String(), "\n  kubectl rook-clusterset COMMAND [flags]\n")
	require.NotContains(t, out.String(), "[=true|false]")
}
