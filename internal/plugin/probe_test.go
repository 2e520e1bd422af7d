package plugin

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// probing runs the command, and returns its exit code and its output.
func probing(t *testing.T, in string, args ...string) (int, string) {
	t.Helper()
	var out, errOut bytes.Buffer
	all := append([]string{"rook-clusterset", "probe", "--timeout", "1m"}, args...)
	code := execute(t, "v0", all, strings.NewReader(in), &out, &errOut)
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
	const newMon = `{"apiVersion": "status.rook-clusterset.io/v1", "daemons": [{"namespace": "rook-ceph", "type": ` +
		`"osd", "id": "0", "globalIP": ""}]}`
	for name, c := range map[string]struct {
		in   string
		args []string
		code int
		says string
	}{
		"no target": {
			"", nil, 2, "specify exactly one of --token-file, --status or a list of addresses",
		},
		"two kinds of targets": {
			newMon,
			[]string{"--status", "-", "mon=127.0.0.1"},
			2,
			"specify exactly one of --token-file, --status or a list of addresses",
		},
		"a host name":    {"", []string{"mon=mon.example"}, 2, "isn't an IP address"},
		"a missing file": {"", []string{"--status", "missing.json"}, 2, "read the list of daemons"},
		"an invalid range": {
			"", []string{"--global-cidr", "242.0.0.0", "mon=127.0.0.1:1"}, 2, "is not a range of addresses",
		},
		"an unknown format":           {"", []string{"-o", "xml", "mon=127.0.0.1:1"}, 2, "one of json, yaml"},
		"a daemon without an address": {newMon, []string{"--status", "-"}, 2, "no_address"},
		"connection refused":          {"", []string{"mon=" + closedPort(t)}, 1, "refused"},
		"connection refused, as JSON": {"", []string{"-o", "json", "mon=" + closedPort(t)}, 1, `"verdict": "refused"`},
		"the table contains the remedy": {
			"", []string{"mon=" + closedPort(t)}, 1, "other cluster that the daemon is running",
		},
	} {
		t.Run(name, func(t *testing.T) {
			code, printed := probing(t, c.in, c.args...)
			require.Equal(t, c.code, code, printed)
			require.Contains(t, printed, c.says)
		})
	}
}

func TestProbeNeverShowsTheKeyOfAToken(t *testing.T) {
	const key = "AQBzZWNyZXRzZWNyZXRzZWNyZXRzZWNyZXQ="
	for name, monHost := range map[string]string{
		"a token as it should be": "127.0.0.1:3300", "a token with a key in the wrong place": key,
	} {
		text, err := json.Marshal(
			map[string]string{"fsid": "c9a1", "client_id": "rbd-mirror-peer", "key": key, "mon_host": monHost})
		require.NoError(t, err)
		token := base64.StdEncoding.EncodeToString(text)
		for _, outputFlags := range []string{"wide", "json"} {
			t.Run(name+", as "+outputFlags, func(t *testing.T) {
				file := filepath.Join(t.TempDir(), "token")
				require.NoError(t, os.WriteFile(file, []byte(token), 0o600))
				code, printed := probing(t, "", "--token-file", file, "-o", outputFlags)
				require.NotZero(t, code)
				require.NotContains(t, printed, key)
				require.NotContains(t, printed, key[4:20])
				require.NotContains(t, printed, token[:16])
			})
		}
	}
}
