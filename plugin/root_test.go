package plugin

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"github.com/rook-clusterset/rook-clusterset/internal/manager"
	"github.com/rook-clusterset/rook-clusterset/webhook/addaddress"
)

// wholeProgram returns the commands of the plugin, with those that main adds.
func wholeProgram(version, program string) *cobra.Command {
	root := Root(version, program, manager.Command(version))
	addaddress.AddCommand(root)
	return root
}

// execute runs the program, and returns its exit code.
func execute(t *testing.T, version string, args []string, in io.Reader, out, errOut io.Writer) int {
	t.Helper()
	return Main(t.Context(), wholeProgram(version, args[0]), args, in, out, errOut)
}

// runProgram runs the program, and returns its error instead of printing it.
func runProgram(t *testing.T, version string, args []string, in io.Reader, out, errOut io.Writer) error {
	t.Helper()
	return run(t.Context(), wholeProgram(version, args[0]), args, in, out, errOut)
}

func command(t *testing.T, in string, args ...string) (out, errOut string, err error) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	err = runProgram(t, "v0.0.0-test", append([]string{"rook-clusterset"}, args...), strings.NewReader(in), &stdout,
		&stderr)
	return stdout.String(), stderr.String(), err
}

func TestManagerRejectsInvalidFlags(t *testing.T) {
	for flag, want := range map[string]string{
		"--hold=40s":               "the API server waits at most 30s",
		"--max-held=-1":            "--max-held is -1",
		"--orphan-grace=-1s":       "--orphan-grace is -1s",
		"--tls-min-version=1.1":    `--tls-min-version is "1.1", but it must be 1.3 or 1.2`,
		"--global-cidr=242.0.0.10": `--global-cidr "242.0.0.10" is not a range`,
		"--log-level=loud":         `--log-level is "loud"`,
		"--log-format=xml":         `--log-format is "xml"`,
	} {
		t.Run(flag, func(t *testing.T) {
			_, _, err := command(t, "", "manager", flag)
			require.ErrorContains(t, err, want)
		})
	}
}

func TestEveryFlagOfTheManagerIsDocumented(t *testing.T) {
	help, _, err := command(t, "", "manager", "--help")
	require.NoError(t, err)
	for _, flag := range []string{
		"cluster-id", "global-cidr", "dns-server", "orphan-grace",
		"webhook-port", "cert-dir", "tls-min-version", "metrics-bind-address",
		"health-probe-bind-address", "log-format", "log-level", "version",
	} {
		require.Regexp(t, `--`+flag+`(\[=true\|false\])? .*[a-z]`, help)
	}
	for _, args := range [][]string{{"--version"}, {"manager", "--version"}} {
		out, _, err := command(t, "", args...)
		require.NoError(t, err)
		require.Contains(t, out, "v0.0.0-test")
	}
}

func TestCommandsHaveTheConnectionFlagsOfKubectl(t *testing.T) {
	for _, name := range []string{"manager", "status"} {
		help, _, err := command(t, "", name, "--help")
		require.NoError(t, err)
		for _, flag := range []string{"--kubeconfig", "--context", "--as", "-n, --namespace"} {
			require.Contains(t, help, flag, name)
		}
	}
}

func TestHelpShowsTheNameOfTheCalledProgram(t *testing.T) {
	for program, want := range map[string]string{
		"/usr/local/bin/kubectl-rook_clusterset": "  kubectl rook-clusterset status",
		"kubectl-rook_clusterset.exe":            "  kubectl rook-clusterset status",
		"./rook-clusterset":                      "  rook-clusterset status",
	} {
		var out bytes.Buffer
		require.Zero(t, execute(t, "", []string{program, "status", "--help"}, nil, &out, io.Discard))
		require.Contains(t, out.String(), want)
	}
}
