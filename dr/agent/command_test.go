package agent

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWrongFlagIsNamed(t *testing.T) {
	for flags, want := range map[string]string{
		"--pool=":                         "--pool is empty",
		"--pool=a --verify-rate=20m":      "--verify-rate",
		"--pool=a --period=10m":           "--period",
		"--pool=a --max-first-copies=0":   "--max-first-copies",
		"--pool=a --verify-interval=-24h": "--verify-interval",
	} {
		t.Run(flags, func(t *testing.T) {
			cmd := Command("test")
			cmd.SetArgs(strings.Fields(flags))
			cmd.SetOut(io.Discard)
			cmd.SetErr(io.Discard)
			require.ErrorContains(t, cmd.Execute(), want)
		})
	}
}
