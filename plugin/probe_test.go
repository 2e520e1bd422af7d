package plugin

import (
	"bytes"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// probing runs the command, and returns its exit code and its output.
func probing(t *testing.T, args ...string) (int, string) {
	t.Helper()
	var out, errOut bytes.Buffer
	all := append([]string{"rook-clusterset", "probe", "--timeout", "1m"}, args...)
	code := execute(t, "v0", all, nil, &out, &errOut)
	return code, out.String() + errOut.String()
}

// closedPort returns a loopback address with a closed port.
func closedPort(t *testing.T) string {
	t.Helper()
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer func() { require.NoError(t, listener.Close()) }()
	return listener.Addr().String()
}

func TestProbeExitCode(t *testing.T) {
	// A host outside the clusters has no kubeconfig, or one that it can't use.
	broken := filepath.Join(t.TempDir(), "kubeconfig")
	require.NoError(t, os.WriteFile(broken, []byte("{"), 0o600))
	t.Setenv("KUBECONFIG", broken)
	for name, c := range map[string]struct {
		args []string
		code int
		says string
	}{
		"contexts in a broken kubeconfig": {[]string{"east", "west"}, 2, "read the kubeconfig"},
		"a flag for contexts":             {[]string{"-n", "rook-ceph", "mon=127.0.0.1:1"}, 2, "only applies to two"},
		"an unknown format":               {[]string{"-o", "xml", "mon=127.0.0.1:1"}, 2, "one of json, yaml"},
		"a daemon without an address":     {[]string{"osd.0="}, 2, "no_address"},
		"connection refused":              {[]string{"mon=" + closedPort(t)}, 1, "refused"},
		"connection refused, as JSON":     {[]string{"-o", "json", "mon=" + closedPort(t)}, 1, `"verdict": "refused"`},
		"the table contains the remedy":   {[]string{"mon=" + closedPort(t)}, 1, "Service has endpoints"},
	} {
		t.Run(name, func(t *testing.T) {
			code, printed := probing(t, c.args...)
			require.Equal(t, c.code, code, printed)
			require.Contains(t, strings.Join(strings.Fields(printed), " "), c.says)
		})
	}
}
