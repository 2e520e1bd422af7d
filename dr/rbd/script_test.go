package rbd

import (
	"bytes"
	"encoding/json"
	"io"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"unicode"

	"github.com/stretchr/testify/require"
)

// fakeBindings replaces Ceph's Python bindings. Opening an image fails, with the ID of the process as its message.
const fakeBindings = `
import os, sys
from unittest.mock import MagicMock
rados = sys.modules["rados"] = MagicMock()
rados.Rados().open_ioctx().__enter__().name = "pool"
rados.Rados().mon_command.return_value = (0, "[]", "")
rbd = sys.modules["rbd"] = MagicMock()
rados.Error = rbd.Error = OSError
rbd.Image.side_effect = Exception(os.getpid())
`

// Pyflakes checks one module at a time, so it doesn't notice an import cycle or the import of a name that doesn't
// exist. This test loads all modules.
func TestModulesLoad(t *testing.T) {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("python3 isn't installed")
	}
	var p program
	require.NoError(t, json.Unmarshal(encodeProgram(), &p))
	p.Modules["ops.loader"] = fakeBindings + p.Modules["ops.loader"]
	line, err := json.Marshal(p)
	require.NoError(t, err)

	cmd := exec.CommandContext(t.Context(), "python3", "-c", bootstrap)
	var stderr bytes.Buffer
	cmd.Dir, cmd.Stderr = t.TempDir(), &stderr
	stdin, err := cmd.StdinPipe()
	require.NoError(t, err)
	stdout, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())

	const request = `{"id": 1, "operation": "promote_by_force", "pool": "pool", "args": ["image", 1, true]}`
	_, _ = io.WriteString(stdin, string(line)+"\n"+request+"\n")
	var got answer
	decodeErr := json.NewDecoder(stdout).Decode(&got)
	_ = stdin.Close()
	err = cmd.Wait()
	require.NoError(t, err, stderr.String())
	require.NoError(t, decodeErr)

	require.NotNil(t, got.Error)
	pid, err := strconv.Atoi(got.Error.Message)
	require.NoError(t, err, "the promotion gets as far as opening the image")
	require.Equal(t, cmd.Process.Pid, pid)
}

// Python decodes its standard input according to the locale of the container, which may not be UTF-8.
func TestModulesAreASCII(t *testing.T) {
	var p program
	require.NoError(t, json.Unmarshal(encodeProgram(), &p))

	isNotASCII := func(r rune) bool { return r > unicode.MaxASCII }
	for name, source := range p.Modules {
		for line := range strings.Lines(source) {
			require.False(t, strings.ContainsFunc(line, isNotASCII), "this line of %s isn't ASCII: %s", name, line)
		}
	}
}

func TestRejectedKeyHasItsOwnMessage(t *testing.T) {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("python3 isn't installed")
	}
	var p program
	require.NoError(t, json.Unmarshal(encodeProgram(), &p))
	p.Modules["ops.loader"] = fakeBindings + `
rados.TimedOut = TimeoutError
rados.Rados().connect.side_effect = OSError(13, "RADOS permission denied")
` + p.Modules["ops.loader"]
	line, err := json.Marshal(p)
	require.NoError(t, err)
	for user, want := range map[string]string{"admin": "Restart the toolbox", "agent": "Restart the volume agent"} {
		cmd := exec.CommandContext(t.Context(), "python3", "-c", bootstrap)
		cmd.Dir, cmd.Stdin = t.TempDir(), bytes.NewReader(append(line, '\n'))
		cmd.Env = append(cmd.Environ(), UserVariable+"="+user)
		out, _ := cmd.CombinedOutput()
		require.Regexp(t, "RADOS permission denied.*may have been rotated.*"+want, string(out))
		require.Equal(t, Rejected, cmd.ProcessState.ExitCode())
	}
}
