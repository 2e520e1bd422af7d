package rbd

import (
	"bytes"
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// evaluator takes the place of ops/server.py. It imports all modules, and prints the value of an expression as JSON.
const evaluator = `
import importlib, json, sys
import ops
from __main__ import PROGRAM

def main():
    for name in PROGRAM["modules"].keys() - {"ops.loader"}:
        importlib.import_module(name)
    print(json.dumps(eval(sys.argv[1])))
`

// evaluate returns the value of a Python expression that can use the package ops. The modules are loaded as in a
// toolbox, but with fakeBindings.
func evaluate[T any](t *testing.T, expression string) (value T) {
	t.Helper()
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("python3 isn't installed")
	}
	var p program
	require.NoError(t, json.Unmarshal(encodeProgram(), &p))
	p.Modules["ops.loader"], p.Modules["ops.server"] = fakeBindings+p.Modules["ops.loader"], evaluator
	line, err := json.Marshal(p)
	require.NoError(t, err)

	cmd := exec.CommandContext(t.Context(), "python3", "-c", bootstrap, expression)
	var stderr strings.Builder
	cmd.Dir, cmd.Stdin, cmd.Stderr = t.TempDir(), bytes.NewReader(line), &stderr
	output, err := cmd.Output()
	require.NoError(t, err, stderr.String())
	require.NoError(t, json.Unmarshal(output, &value))
	return value
}
